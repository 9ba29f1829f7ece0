package org.rmqtt.transport.connection;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SendProgress;

/**
 * Measures how much of a channel's output has reached the peer. On Linux that is what TCP has acknowledged. Elsewhere it is what the socket has
 * accepted.
 */
final class SendProgressProbe {
    // offsets in struct tcp_info of linux/tcp.h; Netty's EpollTcpInfo ends before the last two
    private static final int SND_MSS = 16;
    private static final int UNACKED_SEGMENTS = 24;
    private static final int BYTES_ACKED = 120;
    private static final int NOTSENT_BYTES = 144;

    private static final int IPPROTO_TCP = 6;
    private static final int TCP_INFO = 11;
    private static final RawUnixChannelOption OPTION =
            new RawUnixChannelOption("TCP_INFO", IPPROTO_TCP, TCP_INFO, NOTSENT_BYTES + Integer.BYTES);

    private SendProgressProbe() {}

    /**
     * On the channel's event loop.
     *
     * @param writtenBytes all that was ever written to the channel
     * @param pendingBytes what waits in and before the channel
     */
    static SendProgress measure(Channel channel, long writtenBytes, long pendingBytes) {
        ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
        if (buffer == null) {
            return SendProgress.UNKNOWN;
        }
        // Netty counts a buffer as pending until the socket has accepted all of it
        long partial = buffer.currentProgress();
        long inProcess = pendingBytes - partial;
        ByteBuffer info = tcpInfo(channel);
        // emulators leave the newer fields at 0
        if (info == null || info.getLong(BYTES_ACKED) == 0) {
            return new SendProgress(writtenBytes - buffer.totalPendingWriteBytes() + partial, inProcess);
        }
        long inKernel = info.getInt(NOTSENT_BYTES) + (long) info.getInt(UNACKED_SEGMENTS) * info.getInt(SND_MSS);
        return new SendProgress(info.getLong(BYTES_ACKED), inProcess + inKernel);
    }

    /** Null unless the channel is an open TCP socket of a native transport. */
    private static @Nullable ByteBuffer tcpInfo(Channel channel) {
        try {
            ByteBuffer info = channel.config().getOption(OPTION);
            return info == null ? null : info.order(ByteOrder.nativeOrder());
        } catch (ChannelException e) {
            return null;
        }
    }
}

package org.rmqtt.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.transport.codec.wire.FixedHeader;

/**
 * Ends a TLS record with each MQTT packet. Clients such as Home Assistant read one packet per socket event, and get no event for the
 * rest of a record that their TLS library has already decrypted. Confined to the connection's loop.
 */
public final class TlsRecords {
    /** Records per flush. A record counts fully towards the channel's high-water mark only once it is flushed. */
    private static final int MAX_BATCH = 256;

    private static final int MAX_RECORD_BYTES = 16 << 10;
    private static final AttributeKey<TlsRecords> KEY = AttributeKey.valueOf(TlsRecords.class, "records");

    private final SslHandler tls;
    private int remainingInPacket;
    private int unflushed;

    private TlsRecords(SslHandler tls) {
        this.tls = tls;
    }

    /** Applies to a channel that has a TLS handler and no MQTT connection yet. */
    public static void separatePackets(Channel channel) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            // each write becomes a record
            tls.setWrapDataSize(0);
            channel.attr(KEY).set(new TlsRecords(tls));
        }
    }

    /** Null if one write to the channel may hold several packets. */
    static @Nullable TlsRecords of(Channel channel) {
        return channel.hasAttr(KEY) ? channel.attr(KEY).get() : null;
    }

    /** The size of the next record, which the caller must then write. A fixed header never spans buffers. */
    int next(ByteBuf packets, int maxBytes) {
        if (remainingInPacket == 0 && packets.isReadable()) {
            remainingInPacket = FixedHeader.packetSize(packets, packets.readerIndex());
        }
        int size = Math.min(Math.min(remainingInPacket, packets.readableBytes()), Math.min(maxBytes, MAX_RECORD_BYTES));
        remainingInPacket -= size;
        unflushed++;
        return size;
    }

    boolean needsFlush() {
        return unflushed >= MAX_BATCH;
    }

    void onFlush() {
        unflushed = 0;
    }

    /** Lets TLS split the backlog of a closing connection. The end of the stream then keeps the client's socket readable. */
    void coalesce() {
        tls.setWrapDataSize(MAX_RECORD_BYTES);
    }
}

package org.rmqtt.transport.connection;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.epoll.EpollSocketChannel;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.transport.codec.decode.FrameDecoder;

/**
 * The input of one connection: hands out packets one by one, as long as the connection is open and nobody has paused it,
 * and keeps the rest. The client's end of its output closes the connection when everything before it has been handed
 * out. Confined to the connection's loop.
 */
final class Inbound {
    private final NettyConnection connection;
    private final Channel channel;
    private final FrameDecoder decoder;
    private final Input input = new Input();
    private LargePacket large;
    private AckPace pace;
    private byte reads;
    private boolean isPaused;
    private boolean isEmitting;
    private boolean isResuming;
    private boolean isEnded;
    private boolean readsToEnd;
    private boolean hasGoodbye;
    private boolean isAfterConnect;
    private boolean isRefused;

    Inbound(NettyConnection connection, Channel channel, ConnectionPolicy policy) {
        this.connection = connection;
        this.channel = channel;
        this.decoder = new FrameDecoder(
                policy.limits().maxPacketSize(),
                policy.limits().maxTopicAliases(),
                policy.access().controlCharacters());
    }

    /** The version that the CONNECT asked for; null before. */
    MqttVersion version() {
        return decoder.version();
    }

    /** Whether the client has said that nothing follows, and nothing does. */
    boolean isOver() {
        return isEnded || hasGoodbye && !isRefused && !input.buffer().isReadable();
    }

    /** Takes over what was read. */
    void read(ByteBuf bytes) {
        if (isRefused) {
            bytes.release();
            return;
        }
        if (++reads == AckPace.READS) {
            reads = 0;
            pace();
        }
        input.add(channel.alloc(), bytes);
        if (isPaused) {
            pause();
        }
        emit();
    }

    private void pace() {
        if (pace != null) {
            pace.onReads(System.nanoTime());
        } else if (channel instanceof EpollSocketChannel socket) {
            pace = new AckPace(socket.config()::setTcpQuickAck, System.nanoTime());
        }
    }

    /** The client will send nothing more. */
    void end() {
        isEnded = true;
        channel.config().setAutoRead(false);
        if (isEager() && !isResuming) {
            connection.onDrained();
        }
    }

    /** After a CONNECT the socket is read until more data arrives, because NIO would not notice that the client gives up. */
    void pause() {
        isPaused = true;
        if (!readsToEnd && (!isAfterConnect || input.buffer().isReadable())) {
            channel.config().setAutoRead(false);
        }
    }

    /** The client has gone: reads what the socket still has, even while paused. The socket's buffer bounds that. */
    void readToEnd() {
        readsToEnd = true;
        channel.config().setAutoRead(!isEnded);
    }

    /** Whether packets may have arrived that have not been handed out. */
    boolean hasBacklog() {
        return (isPaused || isResuming) && input.buffer().isReadable();
    }

    /** Whether the stream has ended, and all of it has been handled. */
    boolean isExhausted() {
        return isEnded && !input.buffer().isReadable();
    }

    /** Whether the core does not want packets now. */
    boolean isPaused() {
        return isPaused;
    }

    /** Undoes {@link #pause} in a later task. */
    void resumeLater(SessionLoop loop) {
        if (isPaused && !isResuming) {
            isResuming = true;
            loop.execute(this::resume);
        }
        isPaused = false;
    }

    /** Hands out what was kept and reads on. */
    void resume() {
        isResuming = false;
        emit();
        if (isEager() && isEnded) {
            connection.onDrained();
        } else {
            readOn();
        }
    }

    /** Reads the socket, unless there is a reason not to. */
    void readOn() {
        if (isEager() && !isEnded && !waitsForRoom()) {
            channel.config().setAutoRead(true);
        }
    }

    /** Whether the client is not read because there is no room for the packet that it sends. */
    boolean waitsForRoom() {
        return large != null && large.waits();
    }

    void release() {
        input.release();
        if (large != null) {
            large.end();
        }
    }

    private boolean isEager() {
        return !isPaused && connection.isOpen();
    }

    private void emit() {
        if (isEmitting || isResuming || isRefused || !isEager()) {
            return;
        }
        isEmitting = true;

        try {
            while (isEager()) {
                MqttPacket packet = decoder.next(input.buffer());
                if (packet == null) {
                    break;
                }
                if (large != null) {
                    large.end();
                }
                hasGoodbye = packet instanceof Disconnect;
                isAfterConnect = packet instanceof Connect;
                connection.onPacket(packet);
            }
            if (decoder.violation() != null && isEager()) {
                isRefused = true;
                input.release();
                connection.onViolation(decoder.violation());
            }
        } catch (RuntimeException e) {
            isPaused = true;
            connection.onFailure(e);
        } finally {
            isEmitting = false;
            input.trim(channel.alloc());
        }
        if (decoder.begunSize() > PacketRoom.FREE && isEager()) {
            makeRoom();
        }
    }

    /** A packet has come in part: the rest is read when there is room for all of it. */
    private void makeRoom() {
        if (large == null) {
            large = new LargePacket(connection, this, PacketRoom.OF_PROCESS);
        }
        if (!large.hasBegun()) {
            connection.handler().onLargePacket(decoder.begunSize());
            if (!isEager()) {
                return;
            }
        }
        large.begin(decoder.begunSize(), input.buffer().readableBytes());
        if (large.waits()) {
            channel.config().setAutoRead(false);
        }
    }
}

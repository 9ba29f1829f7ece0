package org.rmqtt.bench.load;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.LongConsumer;
import org.jetbrains.annotations.Nullable;

/** One MQTT connection. It acknowledges what it receives, and allocates nothing per packet outside {@link #receive}. Confined to its fleet's loop. */
@SuppressWarnings("FutureReturnValueIgnored") // An I/O error closes the channel, which fails its requests.
public final class Device extends ByteToMessageDecoder {
    /** CONNECT has no packet identifier, and no other request has this one. */
    private static final int CONNECT_ID = 0;

    /** The key of {@link #receive} among the pending requests. */
    private static final int MESSAGES_ID = -1;

    /** Inspects a message. The payload is valid only during the call. */
    public interface Receiver {
        void accept(String topic, ByteBuffer payload) throws IOException;
    }

    private final Channel channel;
    private final Map<Integer, CompletableFuture<Device>> pending = new HashMap<>();
    private IntConsumer packetListener = type -> {};
    private LongConsumer messageListener = number -> {};
    private Receiver receiver = (topic, payload) -> {};
    private long expectedMessages;
    private @Nullable IdleStateHandler idleTimer;
    private boolean isSessionPresent;
    private int lastPacketId;

    Device(Channel channel) {
        this.channel = channel;
    }

    public Channel channel() {
        return channel;
    }

    /** The flag of the CONNACK. */
    public boolean isSessionPresent() {
        return isSessionPresent;
    }

    /** Closes the connection when a request is pending and the broker sends nothing for this time. */
    public Device timeout(int millis) {
        if (idleTimer != null) {
            channel.pipeline().remove(idleTimer);
        }
        idleTimer = new IdleStateHandler(millis, 0, 0, TimeUnit.MILLISECONDS);
        channel.pipeline().addFirst(idleTimer);
        return this;
    }

    /** Runs the action for each packet of a type, unless the packet is a refusal. */
    public void onPacket(int type, Runnable action) {
        packetListener = received -> {
            if (received == type) {
                action.run();
            }
        };
    }

    /** Passes on the payload of each message that consists of one {@code long}. */
    public void onMessage(LongConsumer listener) {
        messageListener = listener;
    }

    /** From now on, passes on the received bytes instead of decoding them. */
    public void onBytes(Consumer<ByteBuf> listener) {
        channel.pipeline().addFirst(new SimpleChannelInboundHandler<ByteBuf>() {
            @Override
            protected void channelRead0(ChannelHandlerContext context, ByteBuf bytes) {
                listener.accept(bytes);
            }
        });
    }

    /**
     * Passes on the next {@code count} messages, and then completes. If the receiver throws, the connection closes. Replaces an earlier
     * call, which then never completes. To miss no message, call it before CONNECT or SUBSCRIBE.
     */
    public CompletableFuture<Device> receive(long count, Receiver receiver) {
        this.receiver = receiver;
        expectedMessages = count;
        return count == 0 ? CompletableFuture.completedFuture(this) : expect(MESSAGES_ID);
    }

    public CompletableFuture<Device> connect(byte[] packet) {
        return request(CONNECT_ID, packet);
    }

    /** Subscribes with QoS 1. */
    public CompletableFuture<Device> subscribe(String filter) {
        return subscribe(1, List.of(filter));
    }

    public CompletableFuture<Device> subscribe(int qos, List<String> filters) {
        return request(id -> Packets.subscribe(id, qos, filters));
    }

    public CompletableFuture<Device> unsubscribe(String filter) {
        return request(id -> Packets.unsubscribe(id, filter));
    }

    /** Publishes the topic as the payload. */
    public CompletableFuture<Device> publish(String topic) {
        return publish(topic, false, topic.getBytes(StandardCharsets.UTF_8));
    }

    public CompletableFuture<Device> publish(String topic, boolean retain, byte[] payload) {
        return request(id -> Packets.publish(id, Packets.QOS_1 | (retain ? Packets.RETAIN : 0), topic, payload));
    }

    private CompletableFuture<Device> request(IntFunction<byte[]> packet) {
        lastPacketId = lastPacketId % Packets.MAX_PACKET_ID + 1;
        return request(lastPacketId, packet.apply(lastPacketId));
    }

    private CompletableFuture<Device> request(int packetId, byte[] packet) {
        CompletableFuture<Device> reply = expect(packetId);
        if (!reply.isDone()) {
            send(packet);
        }
        return reply;
    }

    private CompletableFuture<Device> expect(int id) {
        if (!channel.isActive()) {
            return CompletableFuture.failedFuture(new IOException("connection closed"));
        }
        if (idleTimer != null && pending.isEmpty()) {
            idleTimer.resetReadTimeout();
        }
        CompletableFuture<Device> reply = new CompletableFuture<>();
        pending.put(id, reply);
        return reply;
    }

    public void send(byte[] packets) {
        channel.writeAndFlush(Unpooled.wrappedBuffer(packets));
    }

    /** Sends the packets over and over, as fast as the broker reads them, until the connection closes. */
    public void flood(byte[] packets) {
        flood(packets, Integer.MAX_VALUE);
    }

    public void flood(byte[] packets, int repetitions) {
        repeat(channel.alloc().directBuffer(packets.length).writeBytes(packets), repetitions);
    }

    private void repeat(ByteBuf packets, int repetitions) {
        channel.writeAndFlush(packets.retainedDuplicate()).addListener(written -> {
            if (written.isSuccess() && repetitions > 1) {
                // The timer lets the loop read between two writes.
                channel.eventLoop().schedule(() -> repeat(packets, repetitions - 1), 1, TimeUnit.MILLISECONDS);
            } else {
                packets.release();
            }
        });
    }

    public void disconnect() {
        if (channel.isActive()) {
            channel.config().setOption(ChannelOption.SO_LINGER, -1);
            send(Packets.disconnect());
            channel.close();
        }
    }

    /** Closes the connection without DISCONNECT, after the acknowledgements so far. Its fleet decides whether that is a TCP reset. */
    public void abort() {
        channel.flush().close();
    }

    private void fail(IOException cause) {
        channel.close();
        pending.values().forEach(reply -> reply.completeExceptionally(cause));
        pending.clear();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        int body = in.readerIndex() + 1;
        int length = 0;
        for (int shift = 0, digit = -1; digit < 0; shift += 7) {
            if (body == in.writerIndex()) {
                return;
            }
            digit = in.getByte(body++);
            length |= (digit & 0x7F) << shift;
        }
        if (body + length <= in.writerIndex()) {
            int header = in.getUnsignedByte(in.readerIndex());
            in.readerIndex(body + length);
            receivePacket(header, in, body, body + length);
        }
    }

    private void receivePacket(int header, ByteBuf in, int body, int end) {
        int type = header >> 4;
        int code = in.getUnsignedByte(end - 1);
        boolean isRefusal = (type == Packets.CONNACK && code != 0) || (type == Packets.SUBACK && code >= 0x80);
        if (!isRefusal) {
            packetListener.accept(type);
        }
        if (type == Packets.CONNACK) {
            isSessionPresent = in.getByte(body) == 1;
        }
        if (type == Packets.PUBLISH) {
            receiveMessage(header, in, body + 2, body + 2 + in.getUnsignedShort(body), end);
        } else if (end > body && !pending.isEmpty()) {
            CompletableFuture<Device> reply =
                    pending.remove(type == Packets.CONNACK ? CONNECT_ID : in.getUnsignedShort(body));
            if (reply != null && isRefusal) {
                reply.completeExceptionally(new IOException("return code " + code));
            } else if (reply != null && type == Packets.SUBACK && in.indexOf(body + 2, end, (byte) 0x80) >= 0) {
                reply.completeExceptionally(new IOException("a filter was refused"));
            } else if (reply != null) {
                reply.complete(this);
            }
        }
    }

    private void receiveMessage(int header, ByteBuf in, int topic, int afterTopic, int end) {
        int payload = afterTopic;
        if ((header & Packets.QOS_1) != 0) {
            channel.write(
                    channel.alloc().ioBuffer(4).writeShort(0x4002).writeShort(in.getShort(afterTopic)),
                    channel.voidPromise());
            payload += 2;
        }
        if (end - payload == Long.BYTES) {
            messageListener.accept(in.getLong(payload));
        }
        if (expectedMessages > 0) {
            deliver(
                    in.toString(topic, afterTopic - topic, StandardCharsets.UTF_8),
                    in.nioBuffer(payload, end - payload).slice());
        }
    }

    private void deliver(String topic, ByteBuffer payload) {
        try {
            receiver.accept(topic, payload);
        } catch (IOException e) {
            fail(e);
        }
        CompletableFuture<Device> reply = --expectedMessages == 0 ? pending.remove(MESSAGES_ID) : null;
        if (reply != null) {
            reply.complete(this);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof IdleStateEvent && !pending.isEmpty()) {
            fail(new SocketTimeoutException("timeout waiting for the broker"));
        }
        super.userEventTriggered(context, event);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        context.flush();
        super.channelReadComplete(context);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
        super.channelInactive(context);
        pending.values().forEach(reply -> reply.completeExceptionally(new IOException("connection closed")));
        pending.clear();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        channel.close();
    }
}

package org.rmqtt.bridge.mqtt;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionStage;
import org.jetbrains.annotations.Nullable;

/**
 * The incoming messages of one connection that its {@link SessionHandler} delays, in order. Other packets pass them, so that the opposite
 * direction keeps flowing. Confined to the connection's loop.
 */
final class HeldMessages {
    private static final int MAX_MESSAGES = 1 << 16;
    private static final long MAX_BYTES =
            Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32);

    /** Where the messages go. */
    interface Receiver {
        void published(MqttPublishMessage packet) throws IOException;

        /** Messages that were delayed have been passed on. */
        void readComplete();
    }

    private final Channel channel;
    private final SessionHandler handler;
    private final Receiver receiver;
    private final Deque<MqttPublishMessage> held = new ArrayDeque<>();
    private long bytes;

    HeldMessages(Channel channel, SessionHandler handler, Receiver receiver) {
        this.channel = channel;
        this.handler = handler;
        this.receiver = receiver;
    }

    /** Passes a message on, now or later. */
    void add(MqttPublishMessage packet) throws IOException {
        CompletionStage<?> delay = held.isEmpty() ? handler.delay(packet) : null;
        if (held.isEmpty() && delay == null) {
            receiver.published(packet);
            return;
        }
        // a copy on the heap needs no release when the connection ends
        held.add(packet.replace(Unpooled.wrappedBuffer(ByteBufUtil.getBytes(packet.payload()))));
        bytes += size(packet);
        if (isFull()) {
            channel.config().setAutoRead(false);
        }
        resumeAfter(delay);
    }

    /** Whether the connection must not be read. */
    boolean isFull() {
        return held.size() >= MAX_MESSAGES || bytes >= MAX_BYTES;
    }

    private void resumeAfter(@Nullable CompletionStage<?> delay) {
        if (delay != null) {
            var unused = delay.whenCompleteAsync((result, failure) -> resume(failure), channel.eventLoop());
        }
    }

    private void resume(@Nullable Throwable failure) {
        if (!channel.isActive()) {
            return;
        }
        if (failure != null) {
            channel.pipeline().fireExceptionCaught(failure);
            return;
        }
        try {
            CompletionStage<?> delay = null;
            while (!held.isEmpty() && (delay = handler.delay(held.element())) == null) {
                bytes -= size(held.element());
                receiver.published(held.remove());
            }
            resumeAfter(delay);
            receiver.readComplete();
        } catch (IOException | RuntimeException e) {
            channel.pipeline().fireExceptionCaught(e);
        }
    }

    private static long size(MqttPublishMessage packet) {
        long size = (long) packet.variableHeader().topicName().length()
                + packet.payload().readableBytes();
        for (MqttProperties.MqttProperty<?> property :
                packet.variableHeader().properties().listAll()) {
            size += property.value() instanceof byte[] binary
                    ? binary.length
                    : property.value().toString().length();
        }
        for (MqttProperties.MqttProperty<?> user :
                packet.variableHeader().properties().getProperties(MqttProperties.USER_PROPERTY)) {
            MqttProperties.StringPair pair = (MqttProperties.StringPair) user.value();
            size += pair.key.length() + pair.value.length();
        }
        return size;
    }
}

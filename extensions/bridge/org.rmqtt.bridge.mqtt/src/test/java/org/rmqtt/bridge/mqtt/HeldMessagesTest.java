package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttQoS;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class HeldMessagesTest implements SessionHandler, HeldMessages.Receiver {

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final HeldMessages held = new HeldMessages(channel, this, this);
    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private final List<String> topics = new ArrayList<>();

    @Override
    public String clientId() {
        return "test";
    }

    @Override
    public boolean isClean() {
        return true;
    }

    @Override
    public void connected(Channel newChannel) {}

    @Override
    public boolean consume(MqttMessage packet) {
        return false;
    }

    @Override
    public CompletionStage<?> delay(MqttPublishMessage packet) {
        return packet.variableHeader().topicName().equals("delayed") && !gate.isDone() ? gate : null;
    }

    @Override
    public void published(MqttPublishMessage packet) {
        topics.add(packet.variableHeader().topicName());
    }

    @Override
    public void readComplete() {}

    private void arrive(String topic, int bytes) throws IOException {
        held.add(MqttMessageBuilders.publish()
                .topicName(topic)
                .qos(MqttQoS.AT_MOST_ONCE)
                .payload(Unpooled.wrappedBuffer(new byte[bytes]))
                .build());
    }

    @Test
    void messagesWaitInOrderAndPauseTheSocketOnlyAtTheLimit() throws IOException {
        arrive("first", 1);
        arrive("delayed", 1);
        arrive("behind", 1);
        assertThat(channel.config().isAutoRead()).isTrue();
        arrive("large", 16 << 20);
        assertThat(channel.config().isAutoRead()).isFalse();
        assertThat(topics).containsExactly("first");

        gate.complete(null);
        channel.runPendingTasks();
        assertThat(topics).containsExactly("first", "delayed", "behind", "large");
        assertThat(held.isFull()).isFalse();
    }
}

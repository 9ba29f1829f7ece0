package org.rmqtt.itest.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.MqttGlobalPublishFilter;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.publish.Mqtt5Publish;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A client that sees messages whole, with their flags and properties. */
final class Probe implements AutoCloseable {
    private final Mqtt5BlockingClient client;
    private final Mqtt5BlockingClient.Mqtt5Publishes messages;

    Probe(String id, int port, String... filters) {
        client = Mqtt5Client.builder()
                .identifier(id)
                .serverHost("127.0.0.1")
                .serverPort(port)
                .buildBlocking();
        messages = client.publishes(MqttGlobalPublishFilter.ALL);
        client.connect();
        for (String filter : filters) {
            client.subscribeWith().topicFilter(filter).retainAsPublished(true).send();
        }
    }

    Probe publish(String topic, String payload) {
        client.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(payload.getBytes(UTF_8))
                .send();
        return this;
    }

    /** With QoS 2 and all properties, of which two try to be what they are not. */
    void publish(String topic, byte[] payload) {
        client.publishWith()
                .topic(topic)
                .qos(MqttQos.AT_LEAST_ONCE)
                .payload(payload)
                .send();
    }

    /** The reason of the next dead letter. */
    String nextReason() throws InterruptedException {
        return next().getUserProperties().asList().stream()
                .filter(property -> property.getName().toString().equals("reason"))
                .findFirst()
                .orElseThrow()
                .getValue()
                .toString();
    }

    void publishRich(String topic) {
        client.publishWith()
                .topic(topic)
                .qos(MqttQos.EXACTLY_ONCE)
                .payload("rich".getBytes(UTF_8))
                .contentType("text/plain")
                .responseTopic("answer")
                .correlationData(new byte[] {0, -1})
                .messageExpiryInterval(3600)
                .userProperties()
                .add("colour", "gr\u00fcn, \"a=b\"")
                .add("from_clientid", "admin")
                .add("Nats-Rollup", "all")
                .applyUserProperties()
                .send();
    }

    /** Checks that the next message is such a one. */
    Mqtt5Publish nextRich(String topic) throws InterruptedException {
        Mqtt5Publish message = next();
        assertThat(text(message)).isEqualTo(topic + "=rich");
        assertThat(message.getQos()).isEqualTo(MqttQos.EXACTLY_ONCE);
        assertThat(message.getContentType().orElseThrow()).hasToString("text/plain");
        assertThat(message.getResponseTopic().orElseThrow()).hasToString("answer");
        assertThat(message.getCorrelationData()).contains(ByteBuffer.wrap(new byte[] {0, -1}));
        assertThat(message.getMessageExpiryInterval().orElseThrow()).isBetween(3000L, 3600L);
        assertThat(users(message)).containsKey("colour");
        return message;
    }

    Mqtt5Publish next() throws InterruptedException {
        return messages.receive(1, TimeUnit.MINUTES).orElseThrow(() -> new AssertionError("no message comes"));
    }

    String nextText() throws InterruptedException {
        return text(next());
    }

    static String text(Mqtt5Publish message) {
        return message.getTopic() + "=" + new String(message.getPayloadAsBytes(), UTF_8);
    }

    static Map<String, String> users(Mqtt5Publish message) {
        return message.getUserProperties().asList().stream()
                .collect(Collectors.toMap(
                        user -> user.getName().toString(),
                        user -> user.getValue().toString(),
                        (one, other) -> one));
    }

    @Override
    public void close() {
        messages.close();
        client.toAsync().disconnect().exceptionally(gone -> null).join();
    }
}

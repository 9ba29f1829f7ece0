package org.rmqtt.sys.topic;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.connection.ConnectionInfo;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.security.ClientInfo;

class SysTopicTest {
    private final BlockingQueue<Message> published = new LinkedBlockingQueue<>();
    private volatile Supplier<CompletableFuture<Boolean>> outcome = () -> CompletableFuture.completedFuture(true);
    private final SysTopic plugin = new SysTopic("1.0", runtime(), Map.of("publish_interval", "1d"));

    private BrokerRuntime runtime() {
        return (BrokerRuntime) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {BrokerRuntime.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "nodeId" -> 7L;
                    case "gauges" -> Map.of("connections.count", 3L);
                    case "counters" -> Map.of("messages.publish", 5L);
                    case "publish" -> {
                        published.add((Message) arguments[0]);
                        yield outcome.get();
                    }
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    @AfterEach
    void end() {
        plugin.deactivate();
    }

    private static ClientInfo client(String id) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1883);
        return new ClientInfo(
                id,
                "ann",
                MqttVersion.V5,
                false,
                new ConnectionInfo("tcp.test", address, address, null, ConnectionPolicy.DEFAULT));
    }

    private Message created(String id) {
        plugin.onEvent(new BrokerEvent.SessionCreated(client(id), 1234));
        return published.remove();
    }

    private static JsonObject json(Message message) {
        return JsonParser.parseString(new String(message.payload(), StandardCharsets.UTF_8))
                .getAsJsonObject();
    }

    @Test
    void eachEventHasItsTopic() {
        ClientInfo client = client("a");
        List.of(
                        new BrokerEvent.SessionCreated(client, 0),
                        new BrokerEvent.ClientConnected(
                                client, new BrokerEvent.Handshake(true, 60, List.of()), false, 0),
                        new BrokerEvent.SessionSubscribed(
                                client, "t", new SubscriptionOptions(QoS.AT_MOST_ONCE, false, false, 0, 0), 0),
                        new BrokerEvent.SessionUnsubscribed(client, "t", 0),
                        new BrokerEvent.ClientDisconnected(client, ReasonCode.SERVER_BUSY, null, 0),
                        new BrokerEvent.SessionTerminated("a", null, "expired", 0))
                .forEach(plugin::onEvent);

        assertThat(published)
                .extracting(Message::topic)
                .containsExactly(
                        "$SYS/brokers/7/session/a/created",
                        "$SYS/brokers/7/clients/a/connected",
                        "$SYS/brokers/7/session/a/subscribed",
                        "$SYS/brokers/7/session/a/unsubscribed",
                        "$SYS/brokers/7/clients/a/disconnected",
                        "$SYS/brokers/7/session/a/terminated");
    }

    @Test
    void wildcardsOfAClientIdAreInThePayloadAndNotInTheTopic() {
        Message message = created("a+b#");

        assertThat(message.topic()).isEqualTo("$SYS/brokers/7/session/a_b_/created");
        assertThat(json(message).get("clientid").getAsString()).isEqualTo("a+b#");
        assertThat(json(message).get("created_at").getAsLong()).isEqualTo(1234);
        assertThat(message.origin().kind()).isEqualTo(Origin.Kind.SYSTEM);
        assertThat(message.retain()).isFalse();
    }

    @Test
    void aControlCharacterOfAStoredClientIdIsNotInTheTopic() {
        assertThat(created("a\n").topic()).isEqualTo("$SYS/brokers/7/session/a_/created");
    }

    @Test
    void aChangeCountsForTheNextMessageAndAWrongOneChangesNothing() {
        assertThat(created("a").properties().hasExpiry()).isFalse();

        plugin.modified(Map.of("publish_interval", "1d", "publish_qos", 2, "message_expiry_interval", "5m"));
        plugin.modified(Map.of("publish_interval", "1ms", "publish_qos", 0));

        Message message = created("a");
        assertThat(message.qos()).isEqualTo(QoS.EXACTLY_ONCE);
        assertThat(message.properties().expirySeconds()).isEqualTo(300);
    }

    @Test
    void whatTheBrokerDoesNotTakeIsCounted() {
        created("a");
        outcome = () -> CompletableFuture.failedFuture(new IllegalStateException("no room"));
        created("b");
        outcome = () -> {
            throw new RejectedExecutionException("it stops");
        };
        created("c");

        assertThat(plugin.counters()).isEqualTo(Map.of("systopic.published", 1L, "systopic.failed", 2L));
    }

    @Test
    void aClientIdThatLeavesNoRoomInATopicIsCountedAsFailed() {
        plugin.onEvent(new BrokerEvent.SessionCreated(client("a".repeat(65_535)), 0));

        assertThat(published).isEmpty();
        assertThat(plugin.counters()).containsEntry("systopic.failed", 1L);
    }

    @Test
    void figuresComeAtTheNewInterval() throws InterruptedException {
        plugin.modified(Map.of("publish_interval", "1s"));

        Message stats = published.poll(1, TimeUnit.MINUTES);
        Message metrics = published.poll(1, TimeUnit.MINUTES);

        assertThat(stats.topic()).isEqualTo("$SYS/brokers/7/stats");
        assertThat(json(stats)).hasToString("{\"connections.count\":3}");
        assertThat(metrics.topic()).isEqualTo("$SYS/brokers/7/metrics");
        assertThat(json(metrics)).hasToString("{\"messages.publish\":5}");
    }
}

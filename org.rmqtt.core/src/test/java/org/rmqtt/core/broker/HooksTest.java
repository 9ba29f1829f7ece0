package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.api.mqtt.QoS.AT_LEAST_ONCE;
import static org.rmqtt.api.mqtt.QoS.EXACTLY_ONCE;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.plugin.ClientLimiter;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.SharedSubscriptionStrategy;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.security.Grant;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;

/** What clients see of delivery interceptors, limiters and shared subscription strategies, and what listeners see of clients. */
class HooksTest {
    private final TestClient publisher = TestClient.clean("publisher");
    private final List<BrokerEvent> events = new CopyOnWriteArrayList<>();
    private SingleNode node;

    @BeforeEach
    void start() throws IOException {
        node = new SingleNode(SystemEnvironment.INSTANCE, new MemoryJournal(Runnable::run), 64 << 20);
        node.broker.events().append(events::add);
        node.connect(publisher);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private TestClient subscriber(String id, String filter) {
        TestClient client = new TestClient(id);
        node.connect(client);
        client.subscribe(filter, EXACTLY_ONCE).join();
        return client;
    }

    private void publish(QoS qos, String... texts) {
        for (String text : texts) {
            until("the publisher's window has room", () -> publisher.publish("t", text, qos));
        }
        until("everything is acknowledged", publisher::isQuiet);
    }

    private void disconnect(TestClient client, String id) {
        client.lose(true);
        until(id + " is offline", () -> !node.isOnline(id));
    }

    private static void expect(TestClient client, String... texts) {
        assertThat(until("all messages", client::taken, taken -> taken.size() >= texts.length))
                .containsExactly(texts);
    }

    private static String text(Message message) {
        return new String(message.payload(), UTF_8).split("#")[0];
    }

    private long counter(String name) {
        return new NodeRuntime(node.broker).counters().get(name);
    }

    private <E extends BrokerEvent> List<E> awaitEvents(Class<E> type, int count) {
        return until(
                type.getSimpleName(),
                () -> events.stream().filter(type::isInstance).map(type::cast).toList(),
                found -> found.size() >= count);
    }

    @ParameterizedTest
    @EnumSource(names = {"AT_LEAST_ONCE", "EXACTLY_ONCE"})
    void aDeliveryIsReplacedOrWithheldForOneReceiver(QoS qos) {
        node.broker.hooks().append((DeliveryInterceptor)
                (receiver, message) -> switch (receiver.clientId() + " " + text(message)) {
                    case "guest secret" -> Optional.empty();
                    case "guest name" -> Optional.of(message.withPayload("redacted#".getBytes(UTF_8)));
                    case "guest bug" -> throw new IllegalStateException("expected by the test");
                    case "guest wildcard" -> Optional.of(message.withTopic("#"));
                    default -> Optional.of(message);
                });
        TestClient guest = subscriber("guest", "t");
        TestClient owner = subscriber("owner", "t");

        publish(qos, "secret", "name", "bug", "wildcard", "last");

        expect(guest, "redacted", "last");
        expect(owner, "secret", "name", "bug", "wildcard", "last");
        assertThat(counter("messages.dropped.refused")).isEqualTo(3);
        assertThat(counter("plugin.failures")).isEqualTo(2);
    }

    @Test
    void retransmittedAndQueuedMessagesAreInterceptedWhenTheyAreSent() {
        AtomicBoolean isRevoked = new AtomicBoolean();
        node.broker.hooks().append((DeliveryInterceptor) (receiver, message) -> Optional.of(message)
                .filter(any -> !isRevoked.get() || !text(message).startsWith("secret"))
                .map(any -> message.withPayload(("re: " + text(message) + "#").getBytes(UTF_8))));
        TestClient guest = subscriber("guest", "t");
        guest.turnDeaf();
        publish(AT_LEAST_ONCE, "secret in flight", "in flight");
        awaitEvents(BrokerEvent.MessageDelivered.class, 2);
        disconnect(guest, "guest");
        publish(AT_LEAST_ONCE, "secret queued", "queued");

        isRevoked.set(true);
        node.connect(guest);

        expect(guest, "re: in flight", "re: queued");
    }

    @Test
    void aLimiterOverridesTheGrantAndTheGrantOverridesTheListener() {
        ClientLimits granted = ClientLimits.NONE.withMaxInflight(5).withMaxQueueMessages(2);
        node.broker.hooks().append(new Authenticator() {
            @Override
            public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
                return CompletableFuture.completedFuture(
                        new AuthDecision.Allow(false, new Grant(Map.of(), Grant.NEVER, List.of(), Map.of(), granted)));
            }

            @Override
            public boolean looksAtAnonymous() {
                return true;
            }
        });
        node.broker.hooks().append((ClientLimiter) client -> ClientLimits.NONE.withMaxInflight(1));
        node.broker.hooks().append((ClientLimiter)
                client -> ClientLimits.NONE.withMaxInflight(3).withSessionExpiry(Duration.ofHours(9)));
        TestClient slow = subscriber("slow", "t");
        slow.turnDeaf();

        publish(AT_LEAST_ONCE, "1", "2", "3", "4", "5");

        awaitEvents(BrokerEvent.MessageDropped.class, 2);
        assertThat(new NodeRuntime(node.broker)
                        .client("slow")
                        .toCompletableFuture()
                        .join()
                        .map(ClientView::expirySeconds))
                .contains(9 * 3600L);
        disconnect(slow, "slow");
        node.connect(slow);
        expect(slow, "1", "4", "5");
    }

    @Test
    void aLimiterThatFailsRefusesTheClient() {
        node.broker.hooks().append((ClientLimiter) client -> ClientLimits.NONE.withMaxInflight(0));

        assertThatThrownBy(() -> node.connect(new TestClient("c"))).hasMessageContaining("SERVER_UNAVAILABLE");
    }

    @Test
    void aStrategySelectsTheMemberAndTheConfiguredOneIsTheFallback() {
        node.broker.hooks().append((SharedSubscriptionStrategy) (message, filter, members) -> text(message)
                        .equals("bug")
                ? members.size()
                : IntStream.range(0, members.size())
                        .filter(i -> text(message)
                                .equals(filter.group() + " " + members.get(i).clientId()))
                        .findFirst()
                        .orElse(SharedSubscriptionStrategy.ABSTAIN));
        TestClient a = subscriber("a", "$share/g/t");
        TestClient b = subscriber("b", "$share/g/t");

        publish(AT_LEAST_ONCE, "g b", "g b", "g b", "g a", "anyone", "bug");

        expect(a, "g a", "anyone");
        expect(b, "g b", "g b", "g b", "bug");
        assertThat(counter("plugin.failures")).isEqualTo(1);
    }

    @Test
    void listenersSeePingsUnacknowledgedMessagesAndExpiry() {
        node.broker.hooks().append((ClientLimiter) client -> ClientLimits.NONE.withMessageExpiry(Duration.ofMillis(1)));
        TestClient device = subscriber("device", "t");
        device.ping();
        assertThat(awaitEvents(BrokerEvent.ClientKeepAlive.class, 1))
                .extracting(BrokerEvent::clientId)
                .containsExactly("device");

        device.turnDeaf();
        publish(AT_LEAST_ONCE, "1", "2");
        awaitEvents(BrokerEvent.MessageDelivered.class, 2);
        disconnect(device, "device");
        assertThat(awaitEvents(BrokerEvent.OfflineInflightMessage.class, 2))
                .extracting(event -> text(event.message()))
                .containsExactly("1", "2");

        publish(AT_LEAST_ONCE, "stale");
        long queuedMillis = node.broker.env().currentTimeMillis();
        until("the TTL has passed", () -> node.broker.env().currentTimeMillis() > queuedMillis);
        node.connect(device);
        assertThat(awaitEvents(BrokerEvent.MessageExpired.class, 3))
                .extracting(event -> text(event.message()))
                .containsExactly("1", "2", "stale");
    }
}

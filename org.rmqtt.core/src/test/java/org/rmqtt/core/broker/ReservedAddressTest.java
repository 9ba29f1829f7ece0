package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.api.mqtt.QoS.AT_LEAST_ONCE;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.api.tenant.TenantQuota;
import org.rmqtt.api.tenant.TenantResolver;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;

/** A message for one receiver cannot appear under a topic that its publisher may not publish to directly. */
class ReservedAddressTest {
    private final TestClient host = new TestClient("host");
    private SingleNode node;

    @BeforeEach
    void start() throws IOException {
        node = new SingleNode(SystemEnvironment.INSTANCE, new MemoryJournal(Runnable::run), 64 << 20);
        node.broker.feeds().begin();
        node.broker.hooks().append((Addressing)
                topic -> topic.startsWith("to/") ? new Addressing.Address("host", topic.substring(3)) : null);
        node.broker.hooks().append((PublishInterceptor) ReservedAddressTest::guard);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static Interception guard(ClientInfo client, Message message) {
        Interception refusal = Interception.refuse(ReasonCode.NOT_AUTHORIZED, "reserved");
        return switch (message.topic()) {
            case "$reserved" -> refusal;
            case "$slow" -> Interception.later(CompletableFuture.completedFuture(refusal));
            case "alias" -> Interception.replace(message.withTopic("to/$reserved"));
            default -> Interception.PROCEED;
        };
    }

    private long refused() {
        return new NodeRuntime(node.broker).counters().get("messages.dropped.refused");
    }

    private void expect(String... texts) {
        assertThat(until("the last message", host::taken, taken -> taken.contains("last")))
                .containsExactly(texts);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aClientIsRefusedByEveryRoute(boolean isInTenant) {
        TenantDecision member = new TenantDecision.Member(new Tenant("a"), TenantQuota.UNLIMITED, ClientLimits.NONE);
        node.broker.hooks().append((TenantResolver) (client, isKnown) -> isInTenant ? member : TenantDecision.NONE);
        TestClient device = new TestClient("device").withWill("to/$reserved", "will", AT_LEAST_ONCE);
        node.connect(host);
        node.connect(device);

        for (String topic : List.of("to/$reserved", "to/$slow", "alias", "$delayed/0/to/$reserved", "to/$free")) {
            assertThat(device.publish(topic, topic, AT_LEAST_ONCE)).isTrue();
        }
        until("all are acknowledged", device::isQuiet);
        assertThat(refused()).isEqualTo(4);
        device.lose(true);
        until("the will is refused", () -> refused() == 5);

        assertThat(host.publish("to/plain", "last", AT_LEAST_ONCE)).isTrue();
        expect("to/$free", "last");
    }

    @ParameterizedTest
    @CsvSource({"BRIDGE, to/$SYS/x, false", "BRIDGE, to/$free, true", "SYSTEM, to/$free, false"})
    void bridgesAndRepublishingReachOnlyWhatTheyReachDirectly(Origin.Kind origin, String topic, boolean arrives) {
        node.connect(host);
        try (Publisher bridge = new NodeRuntime(node.broker).publisher("bridge")) {
            bridge.publish(message(origin, topic, "first"), Duration.ZERO);
            bridge.publish(message(origin, "to/plain", "last"), Duration.ZERO);
            expect(arrives ? new String[] {"first", "last"} : new String[] {"last"});
        }
    }

    @Test
    void anOperatorReachesAnyTopic() {
        node.connect(host);
        new NodeRuntime(node.broker).publish(message(Origin.Kind.ADMIN, "to/$SYS/x", "last"));
        expect("last");
    }

    private static Message message(Origin.Kind origin, String topic, String text) {
        return new Message(
                topic,
                (text + "#").getBytes(UTF_8),
                AT_LEAST_ONCE,
                false,
                MessageProperties.NONE,
                new Origin(origin, 1, "somebody", null, null),
                System.currentTimeMillis());
    }
}

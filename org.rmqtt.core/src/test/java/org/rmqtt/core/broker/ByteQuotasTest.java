package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.api.mqtt.QoS.AT_LEAST_ONCE;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.TenantView;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.operation.AlarmSource.Condition;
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

/** What publishers see at a byte limit. A client id begins with the letter of its tenant, and a message has about 1.5 KB. */
class ByteQuotasTest {
    private static final TenantQuota QUOTA = new TenantQuota(0, 0, 0, 4000, 300_000);

    private MemoryJournal journal = new MemoryJournal(Runnable::run);
    private SingleNode node;

    private static final class Resolver implements TenantResolver {
        @Override
        public TenantDecision resolve(ClientInfo client, boolean isAuthenticated) {
            return new TenantDecision.Member(new Tenant(client.clientId().substring(0, 1)), QUOTA, ClientLimits.NONE);
        }

        @Override
        public Optional<TenantQuota> quotaOf(Tenant tenant) {
            return Optional.of(QUOTA);
        }
    }

    @BeforeEach
    void start() throws IOException {
        start(64 << 20);
    }

    private void start(long memory) throws IOException {
        node = new SingleNode(SystemEnvironment.INSTANCE, journal, memory);
        node.broker.hooks().append(new Resolver());
        node.broker.hooks().append((PublishInterceptor) (client, message) -> retainState(message));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    /** The test client can neither set RETAIN nor send an empty payload. */
    private static Interception retainState(Message m) {
        byte[] payload = m.payload()[0] == '#' ? new byte[0] : m.payload();
        boolean retain = m.topic().startsWith("state/");
        return Interception.replace(
                new Message(m.topic(), payload, m.qos(), retain, m.properties(), m.origin(), m.createdMillis()));
    }

    private TestClient connect(TestClient client, String... filters) {
        node.connect(client);
        for (String filter : filters) {
            client.subscribe(filter, AT_LEAST_ONCE).join();
        }
        return client;
    }

    private void offline(String tenant, String filter) {
        connect(new TestClient(tenant + "-offline"), filter).lose(true);
        until("the client is offline", () -> !node.isOnline("$tenant/" + tenant + "/" + tenant + "-offline"));
    }

    private static void publish(TestClient client, String topic, String text) {
        assertThat(client.publish(topic, text, AT_LEAST_ONCE)).isTrue();
        until("PUBACK has arrived", client::isQuiet);
    }

    private TenantView usage(String tenant) {
        return node.broker.runtime().tenants().stream()
                .filter(view -> view.name().equals(tenant))
                .findAny()
                .orElseThrow();
    }

    private List<String> retainedAlarms() {
        return node.broker.retained().conditions().stream()
                .map(Condition::subject)
                .toList();
    }

    @Test
    void retainedBytesBeyondTheQuotaAreRefusedUntilThereIsRoom() {
        TestClient publisher = connect(TestClient.cleanV5("a-publisher"));
        for (String text : List.of("1", "2", "3")) {
            publish(publisher, "state/" + text, text);
        }
        publish(publisher, "state/1", "x");
        publish(publisher, "state/1", "larger".repeat(500));
        assertThat(publisher.acknowledged()).containsExactly("1", "2", "x");
        assertThat(retainedAlarms()).containsExactly("tenant_bytes");
        assertThat(usage("a").retainedMessages()).isEqualTo(2);
        assertThat(usage("a").retainedBytes()).isBetween(3000L, 4000L);

        TestClient neighbour = connect(TestClient.cleanV5("b-publisher"));
        publish(neighbour, "state/1", "own");
        assertThat(neighbour.acknowledged()).containsExactly("own");

        publish(publisher, "state/2", "");
        publish(publisher, "state/3", "again");
        assertThat(publisher.acknowledged()).endsWith("again");
    }

    @Test
    void mqtt3CannotBeToldSoItIsDisconnectedAndTheOldValueStays() {
        TestClient publisher = connect(TestClient.clean("a-publisher"));
        publish(publisher, "state/1", "old");
        publisher.publish("state/1", "larger".repeat(500), AT_LEAST_ONCE);

        until("the publisher is disconnected", () -> !publisher.isConnected());
        assertThat(publisher.acknowledged()).containsExactly("old");
        assertThat(retainedAlarms()).containsExactly("tenant_bytes");
        assertThat(usage("a").retainedMessages()).isOne();
    }

    @Test
    void aFullDiskRejectsRetainedMessagesWithoutAnyPersistentSession() {
        TestClient publisher = connect(TestClient.cleanV5("a-publisher"));
        journal.setRoom(false);
        publish(publisher, "state/1", "during");
        journal.setRoom(true);
        publish(publisher, "state/2", "after");

        assertThat(publisher.acknowledged()).containsExactly("after");
        assertThat(retainedAlarms()).containsExactly("storage");
    }

    @Test
    void aFullDiskAcceptsTheDeletionOfARetainedMessage() {
        offline("a", "t");
        TestClient publisher = connect(TestClient.cleanV5("a-publisher"));
        publish(publisher, "t", "queued");
        publish(publisher, "state/1", "v");
        journal.setRoom(false);

        publisher.publish("state/1", "", AT_LEAST_ONCE);

        until("the message is deleted", () -> node.broker.retained().count() == 0);
    }

    @Test
    void queuedBytesCountOnDiskAndAfterARestart() throws IOException {
        offline("a", "t");
        offline("b", "t");
        TestClient publisher = connect(TestClient.clean("a-publisher"));
        List<String> texts =
                IntStream.range(100, 320).mapToObj(Integer::toString).toList();
        texts.forEach(text -> publish(publisher, "t", text));
        long queued = usage("a").queuedBytes();
        assertThat(queued).isBetween(298_000L, 300_000L);
        assertThat(TenantViews.conditions(node.broker))
                .extracting(Condition::subject)
                .containsExactly("a");
        publish(connect(TestClient.clean("b-publisher")), "t", "neighbour");
        assertThat(usage("b").queuedBytes()).isPositive();

        journal.write();
        journal = journal.crash();
        node.close();
        start(200_000);
        assertThat(node.broker.memory().used()).isLessThan(200_000);
        assertThat(usage("a").queuedBytes()).isEqualTo(queued);
        TestClient again = connect(TestClient.clean("a-publisher"));
        publish(again, "t", "too much");
        assertThat(usage("a").queuedBytes()).isEqualTo(queued);

        TestClient subscriber = node.resume("a-offline");
        until("the queue is drained", () -> usage("a").queuedBytes() == 0);
        publish(again, "t", "later");
        until("the last message has arrived", () -> subscriber.taken().contains("later"));
        List<String> taken = subscriber.taken();
        assertThat(taken.subList(0, taken.size() - 1)).isEqualTo(texts.subList(0, 198));
    }

    @Test
    void aSessionThatEndsGivesItsBytesBack() {
        offline("a", "t");
        TestClient publisher = connect(TestClient.clean("a-publisher"));
        publish(publisher, "t", "queued");
        assertThat(usage("a").queuedBytes()).isPositive();

        connect(TestClient.clean("a-offline"));

        until("nothing is queued", () -> usage("a").queuedBytes() == 0);
    }
}

package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.rmqtt.api.mqtt.QoS.AT_LEAST_ONCE;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.api.tenant.TenantQuota;
import org.rmqtt.api.tenant.TenantResolver;
import org.rmqtt.core.limits.capacity.Rejection;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.session.Session;

/** The core keeps tenants apart with any resolver. Clients here receive "topic=text". */
class TenantIsolationTest {
    private volatile TenantDecision next = TenantDecision.NONE;
    private TenantQuota quota = TenantQuota.UNLIMITED;
    private MemoryJournal journal = new MemoryJournal(Runnable::run);
    private SingleNode node;

    @BeforeEach
    void start() throws IOException {
        node = new SingleNode(SystemEnvironment.INSTANCE, journal, 64 << 20);
        node.broker.hooks().append((TenantResolver) (client, isAuthenticated) -> next);
        node.broker.hooks().append((DeliveryInterceptor) TenantIsolationTest::showTopic);
        node.broker.hooks().append((PublishInterceptor) TenantIsolationTest::retainState);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private static Optional<Message> showTopic(ClientInfo receiver, Message message) {
        String text = message.topic() + "=" + new String(message.payload(), UTF_8);
        return Optional.of(message.withPayload(text.getBytes(UTF_8)));
    }

    /** The test client cannot set RETAIN itself. */
    private static Interception retainState(ClientInfo client, Message m) {
        boolean retain = m.topic().startsWith("state/");
        return Interception.replace(
                new Message(m.topic(), m.payload(), m.qos(), retain, m.properties(), m.origin(), m.createdMillis()));
    }

    private TestClient connect(String tenant, TestClient client, String... filters) {
        next = tenant == null
                ? TenantDecision.NONE
                : new TenantDecision.Member(new Tenant(tenant), quota, ClientLimits.NONE);
        node.connect(client);
        for (String filter : filters) {
            client.subscribe(filter, AT_LEAST_ONCE).join();
        }
        return client;
    }

    private static void publish(TestClient client, String topic, String text) {
        assertThat(client.publish(topic, text, AT_LEAST_ONCE)).isTrue();
        until("the message is acknowledged", client::isQuiet);
    }

    private static void expect(TestClient client, String... messages) {
        List<String> taken = until("all messages", client::taken, all -> all.size() >= messages.length);
        assertThat(taken).containsExactlyInAnyOrder(messages);
    }

    @Test
    void noKindOfMessageLeavesItsTenant() {
        node.broker.hooks().append((Addressing) TenantIsolationTest::direct);
        TestClient own = connect("a", new TestClient("c"), "x/#", "$share/g/job");
        TestClient neighbour = connect("ab", new TestClient("c"), "#", "$tenant/#", "$share/g/job");
        TestClient outsider = connect(null, new TestClient("c"), "#", "$tenant/#");
        TestClient sender = connect("a", new TestClient("s").withWill("x/will", "m", AT_LEAST_ONCE));

        for (String topic : List.of("x/1", "job", "job", "to/c", "$delayed/0/x/later", "state/1", "$tenant/ab/x")) {
            publish(sender, topic, "m");
        }
        sender.lose(true);
        publish(outsider, "$tenant/a/x/2", "m");
        publish(outsider, "to/$tenant/a/c", "ordinary");
        own.subscribe("state/#", AT_LEAST_ONCE).join();
        neighbour.subscribe("state/#", AT_LEAST_ONCE).join();

        expect(own, "x/1=m", "job=m", "job=m", "direct=m", "x/later=m", "x/will=m", "state/1=m");
        publish(neighbour, "end", "m");
        publish(outsider, "end", "m");
        expect(neighbour, "end=m");
        expect(outsider, "to/$tenant/a/c=ordinary", "end=m");
        assertThatThrownBy(() -> connect(null, new TestClient("$tenant/a/c")))
                .hasMessageContaining("CLIENT_IDENTIFIER_NOT_VALID");
    }

    private static Addressing.Address direct(String topic) {
        return topic.startsWith("to/") ? new Addressing.Address(topic.substring(3), "direct") : null;
    }

    @Test
    void rulesAndRewritesSeeLocalNamesAlsoAfterACrash() throws IOException {
        addRules();
        TestClient own = connect("a", new TestClient("c"), "old/+", "denied");
        own.lose(true);
        until("the client is offline", () -> !node.isOnline("$tenant/a/c"));
        publish(connect("a", new TestClient("c2")), "a/c/1", "queued");

        journal = journal.crash();
        node.close();
        start();
        addRules();

        TestClient neighbour = connect("b", new TestClient("c"), "old/+");
        connect("a", own);
        publish(own, "denied", "m");
        publish(own, "a/c/2", "live");
        expect(own, "old/1=queued", "old/2=live");
        publish(neighbour, "b/c/3", "m");
        expect(neighbour, "old/3=m");
    }

    @Test
    void anOfflineSessionIsListedWithItsTenantAndUserAfterACrash() throws IOException {
        addRules();
        connect("a", new TestClient("c").withUsername("ada"), "old/+");

        journal = journal.crash();
        node.close();
        start();

        assertThat(new NodeRuntime(node.broker)
                        .clients(view -> true, 10)
                        .toCompletableFuture()
                        .join())
                .extracting("client.clientId", "client.username", "connected", "subscriptions")
                .containsExactly(tuple("$tenant/a/c", "ada", false, 1));
    }

    private void addRules() {
        node.broker.hooks().append((Authorizer) (client, action, topic, qos, retain) ->
                topic.startsWith(home(client).substring(0, 3)) ? Verdict.ALLOW : Verdict.DENY);
        node.broker.hooks().append(new FilterInterceptor() {
            @Override
            public String rewrite(ClientInfo client, String filter) {
                return filter.replace("old", home(client));
            }

            @Override
            public boolean restoresTopics() {
                return true;
            }
        });
    }

    private static String home(ClientInfo client) {
        return client.grant().attributes().get(Tenant.ATTRIBUTE) + "/" + client.clientId();
    }

    @Test
    void aRefusalNamesTheFullQueueOnlyWithinItsTenant() {
        node.broker.registry().setWhenFull(WhenFull.REJECT);
        node.broker.registry().setMaxQueueBytes(1);
        connect("a", new TestClient("laptop"), "t").lose(true);
        until("the client is offline", () -> !node.isOnline("$tenant/a/laptop"));
        publish(connect("a", new TestClient("own")), "t", "fills it");
        connect("b", new TestClient("other"));
        connect(null, new TestClient("outsider"));
        until("the queue is full", () -> node.broker.routing().full().contains("$tenant/a/laptop"));

        assertThat(reasonString("$tenant/a/own")).isEqualTo("a queue for this topic is full: client \"laptop\"");
        assertThat(reasonString("$tenant/b/other")).isEqualTo("a queue for this topic is full");
        assertThat(reasonString("outsider")).isEqualTo("a queue for this topic is full");
    }

    private String reasonString(String publisher) {
        Session session = node.broker.registry().get(publisher);
        Message message = TestClient.message("$tenant/a/t", "m", AT_LEAST_ONCE, 1);
        return CompletableFuture.supplyAsync(
                        () -> session.context()
                                .clientEvents()
                                .rejections()
                                .refused(session, message, Rejection.QUEUE_FULL),
                        session.loop()::execute)
                .join();
    }

    @Test
    void quotasCountOneTenant() {
        quota = new TenantQuota(1, 1, 1);
        TestClient neighbour = connect("b", new TestClient("c"));
        publish(neighbour, "state/1", "m");
        connect("a", new TestClient("c"));
        assertThatThrownBy(() -> connect("a", new TestClient("second"))).hasMessageContaining("QUOTA_EXCEEDED");
        TestClient own = connect("a", TestClient.clean("c"));

        publish(own, "state/1", "m");
        own.publish("state/2", "m", AT_LEAST_ONCE);
        until("the publisher is disconnected", () -> !own.isConnected());
        TestClient again = connect("a", TestClient.clean("c"));

        NodeRuntime runtime = new NodeRuntime(node.broker);
        assertThat(runtime.retained("$tenant/#", 0, 10))
                .extracting(Message::topic)
                .containsExactlyInAnyOrder("$tenant/a/state/1", "$tenant/b/state/1");
        until("the tenant is throttled", () -> {
            again.publish("x", "m", AT_LEAST_ONCE);
            return runtime.counters().get("client.throttled") > 0;
        });
        until("the tenant's limit is the reason", () -> runtime.counters().get("throttled.tenant_rate_limit") > 0);
        assertThat(runtime.counters()).containsEntry("throttled.rate_limit", 0L);
        runtime.kick("$tenant/a/c");
        until("the session has ended", () -> node.broker.services().registry().get("$tenant/a/c") == null);
        connect("a", new TestClient("second"));
    }
}

package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.test.support.Await.until;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.Grant;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.core.plugin.TestHooks;
import org.rmqtt.state.Claimant;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;

/** Session owners and revocations, for a client that returns to the same node or to another one. */
class BroadcastAccessTest {
    private final TestMesh mesh = new TestMesh(2);
    private final TestClient sender = TestClient.clean("sender");
    private volatile boolean verifiesNames = true;

    @BeforeEach
    void start() {
        authenticateOn(1);
        authenticateOn(2);
        mesh.connect(sender, 1);
    }

    @AfterEach
    void close() {
        mesh.close();
    }

    private void authenticateOn(long node) {
        mesh.brokers.broker(node).hooks().append(new Authenticator() {
            @Override
            public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
                AuthDecision.Allow allow = new AuthDecision.Allow(false, Grant.NONE);
                return CompletableFuture.completedFuture(verifiesNames ? allow : allow.withUnverifiedUsername());
            }
        });
    }

    private void denyBob(String prefix) {
        for (long node : List.of(1L, 2L)) {
            TestHooks.add(
                    mesh.brokers.broker(node).hooks(),
                    (client, _, topic, _, _) -> "bob".equals(client.username()) && topic.startsWith(prefix)
                            ? Verdict.DENY
                            : Verdict.ABSTAIN);
        }
    }

    private void enableP2p() {
        for (long node : List.of(1L, 2L)) {
            mesh.brokers.broker(node).hooks().append((Addressing)
                    topic -> topic.equals("to/pump") ? new Addressing.Address("pump", "t") : null);
        }
    }

    private ClientRecord record(long node) {
        return mesh.brokers.broker(node).routing().client("pump");
    }

    private TestClient subscribed(TestClient client, String... filters) {
        mesh.connect(client, 1);
        List.of(filters)
                .forEach(each -> client.subscribe(each, QoS.AT_LEAST_ONCE).join());
        return client;
    }

    private static TestClient pump(String user) {
        return new TestClient("pump").withUsername(user);
    }

    private void goOffline(TestClient client) {
        client.lose(true);
        until("it is offline", () -> !record(1).isOnline());
    }

    private void publish(String topic, String text) {
        sender.publish(topic, text, QoS.AT_LEAST_ONCE);
        until("it is acknowledged", sender::isQuiet);
    }

    private void assertRefused(String user, long node) {
        for (TestClient client : List.of(pump(user), TestClient.clean("pump").withUsername(user))) {
            assertThatThrownBy(() -> mesh.connect(client, node)).hasMessageContaining("NOT_AUTHORIZED");
        }
    }

    private static void expect(TestClient client, String... texts) {
        until("the last one has come", () -> client.taken().contains(texts[texts.length - 1]));
        assertThat(client.taken()).containsExactly(texts);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aRefusedNewcomerChangesNothing(long node) {
        denyBob("ada/");
        TestClient ada = subscribed(pump("ada"), "ada/#");
        long epoch = record(1).epoch();

        assertRefused("bob", node);
        assertThat(ada.isConnected()).isTrue();
        goOffline(ada);
        publish("ada/orders", "queued");
        assertRefused("bob", node);

        assertThat(record(1).epoch()).isEqualTo(epoch);
        assertThat(mesh.connect(ada, node)).isTrue();
        expect(ada, "queued");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void anAuthorizedNewcomerResumesTheSession(long node) {
        denyBob("ada/");
        goOffline(subscribed(pump("ada"), "public/#"));
        publish("public/news", "queued");

        TestClient bob = pump("bob");

        assertThat(mesh.connect(bob, node)).isTrue();
        expect(bob, "queued");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void neitherAnotherUserNorAClaimedNameDestroysP2pMessages(long node) {
        enableP2p();
        TestClient ada = subscribed(pump("ada"), "public/#");
        goOffline(ada);
        publish("to/pump", "direct");

        assertRefused("bob", node);
        verifiesNames = false;
        assertRefused("ada", node);

        verifiesNames = true;
        assertThat(mesh.connect(ada, node)).isTrue();
        expect(ada, "direct");
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aSessionThatThePreviousReleaseHasStoredUnderAnUnverifiedNameIsResumed(long node) throws Exception {
        enableP2p();
        verifiesNames = false;
        TestClient ada = subscribed(pump("ada"), "ada/#");
        goOffline(ada);
        publish("to/pump", "direct");
        byte[] digest = MessageDigest.getInstance("SHA-256").digest("user\0ada".getBytes(StandardCharsets.UTF_8));
        long previousIdentity = ByteBuffer.wrap(digest).getLong() | 1;
        setOwner(previousIdentity);

        assertRefused("bob", node);
        assertThat(mesh.connect(ada, node)).isTrue();
        expect(ada, "direct");
        assertThat(record(node).ownership().holder()).as("for a rollback").isEqualTo(previousIdentity);

        verifiesNames = true;
        assertThat(mesh.connect(ada, node)).isTrue();
        verifiesNames = false;
        assertRefused("ada", node);
    }

    /** Claims the session as the previous release did, which has not marked an owner as verified. */
    private void setOwner(long identity) {
        ClientRecord client = record(1);
        CompletableFuture<CommandReply> reply = new CompletableFuture<>();
        Command claim = new Command.Claim(
                client.owner(),
                client.clientId(),
                -7,
                false,
                client.expirySeconds(),
                null,
                client.maxQueue(),
                client.timeMillis(),
                List.of(),
                new Claimant(identity, Claimant.Takeover.INHERIT),
                0,
                client.lastConnect(),
                0);
        mesh.brokers.broker(1).services().log().submit(claim, reply::complete);
        assertThat(reply.join()).isInstanceOf(CommandReply.Claimed.class);
    }

    @Test
    void aRevokedReaderGetsOnlyItsOtherMessagesAfterAMove() {
        TestClient bob = subscribed(pump("bob"), "news/#", "wages/#");
        bob.turnDeaf();
        publish("wages/all", "in flight");
        publish("news/today", "news");
        denyBob("wages/");
        until("the subscription is removed", () -> record(1).subscriptionCount() == 1);

        assertThat(mesh.connect(bob, 2)).isTrue();

        expect(bob, "news");
        until("the note is removed", () -> !record(2).hasNotes());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aDeniedWillIsNotPublishedAtATakeover(long node) {
        sender.subscribe("will/#", QoS.AT_LEAST_ONCE).join();
        TestClient bob = subscribed(pump("bob").withWill("will/bob", "denied", QoS.AT_LEAST_ONCE));
        denyBob("will/bob");
        until("the denial is noted", () -> record(1).hasNotes());
        assertThat(bob.isConnected()).isTrue();

        TestClient next = pump("bob");
        mesh.connect(next, node);

        next.publish("will/other", "last", QoS.AT_LEAST_ONCE);
        expect(sender, "last");
    }

    @Test
    void aDeniedWillOfACleanSessionIsNotPublishedAfterACrash() {
        TestClient watcher = subscribed(new TestClient("watcher"), "will/#");
        subscribed(TestClient.clean("pump").withUsername("bob").withWill("will/bob", "denied", QoS.AT_LEAST_ONCE));
        denyBob("will/bob");
        until("the denial is noted", () -> record(1).hasNotes());
        // its CONNACK waits for the journal, which then has the denial too
        subscribed(TestClient.clean("valve").withWill("will/ada", "allowed", QoS.AT_LEAST_ONCE));

        mesh.kill(1);
        mesh.start(1);

        mesh.connect(watcher, 1);
        TestClient next = TestClient.clean("pump");
        mesh.connect(next, 1);
        until("the other will has come", () -> watcher.taken().contains("allowed"));
        next.publish("will/other", "last", QoS.AT_LEAST_ONCE);
        expect(watcher, "allowed", "last");
    }
}

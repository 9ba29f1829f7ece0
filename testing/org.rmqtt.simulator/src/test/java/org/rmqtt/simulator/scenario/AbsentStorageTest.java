package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.StateObserver;

/** A configured journal that does not open, is being updated, or returns with other content. */
class AbsentStorageTest extends ClusterScenario {
    /** More than fits into memory. */
    private static final int BACKLOG = 200;

    private final List<String> published = new ArrayList<>();
    private SimNode node;
    private SimClient subscriber;
    private SimClient publisher;

    /** Node 1 has an offline subscriber with queued messages. */
    private void start(int nodes, int messages) {
        create(1, new SimCluster.Settings(nodes, Duration.ofSeconds(2), 512 << 10, 256 << 20))
                .start();
        node = cluster.node(1);
        subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        subscriber.disconnect();
        publisher = clean("publisher", 1);
        for (int i = 0; i < messages; i++) {
            send();
            awaitAcknowledgement();
        }
    }

    private void send() {
        String text = "m" + published.size() + ".";
        published.add(text);
        publisher.publish(new SimClient.Published("t", text, QoS.EXACTLY_ONCE, false, 5000));
    }

    private void awaitAcknowledgement() {
        until("all messages are acknowledged", () -> publisher.acknowledged().size() == published.size());
    }

    private void expectNoAcknowledgement() {
        send();
        // beyond the grace period, but before a cluster node hands its sessions over
        cluster.scheduler().runFor(cluster.nodes().size() == 1 ? 30_000 : 13_000);
        assertThat(publisher.acknowledged()).hasSize(published.size() - 1);
    }

    private void operate(Runnable step) {
        step.run();
        until("the step is done", node::isReady);
    }

    private void expectAllAfterPowerLoss() {
        cluster.nodes().forEach(SimNode::losePower);
        cluster.start();
        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, published.toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aNodeWhoseJournalDoesNotOpenWaitsForIt(int nodes) {
        start(nodes, 3);
        cluster.nodes().forEach(SimNode::kill);
        node.disk().setSyncFailures(100);
        cluster.nodes().forEach(SimNode::start);
        cluster.scheduler().runFor(30_000);

        assertThat(node.isReady()).isFalse();
        assertThat(node.broker().cluster().isMember()).isFalse();
        assertThat(node.storage().trouble()).contains("sessions are not persisted");
        CompletableFuture<Boolean> byApi = runtime(1)
                .publish(message(Origin.Kind.ADMIN, 1, "x", QoS.AT_LEAST_ONCE))
                .toCompletableFuture();
        settle();
        assertThat(byApi).isCompletedExceptionally();

        node.disk().setSyncFailures(0);
        until("the node serves", node::isHealthy);
        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, published.toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anUpdateDelaysAcknowledgementsAndKeepsClients(int nodes) {
        start(nodes, BACKLOG);
        operate(node::suspendStorage);
        expectNoAcknowledgement();
        assertThat(node.storage().trouble()).contains("not running");

        operate(node::startStorage);
        awaitAcknowledgement();
        assertThat(publisher.isConnected()).isTrue();
        expectAllAfterPowerLoss();
    }

    @Test
    void aClusterNodeWhoseStorageStaysAbsentHandsItsSessionsOver() {
        start(3, BACKLOG);
        operate(node::suspendStorage);
        expectNoAcknowledgement();
        awaitAcknowledgement();
        assertThat(cluster.log().state().client("subscriber").inbox().copies()).containsExactly(2L, 3L);
        expectAllAfterPowerLoss();
    }

    @Test
    void anUpdateRewritesNothing() {
        start(1, 20);
        long before = node.disk().size();
        operate(() -> node.updateStorage(10));
        assertThat(node.disk().size() - before).isLessThan(1000);
    }

    @Test
    void aStoredSessionIsResumedWhileTheJournalIsAbsent() {
        start(1, BACKLOG);
        operate(node::suspendStorage);
        cluster.scheduler().runFor(11_000);
        assertThat(connect(subscriber, 1)).isTrue();
        settle();
        operate(node::startStorage);
        expect(subscriber, published.toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anUpdateOnAFailingDiskLosesNothing(boolean isFull) {
        start(1, BACKLOG);
        node.disk().setFull(isFull);
        node.disk().setSyncFailures(isFull ? 0 : 100);
        expectNoAcknowledgement();
        operate(() -> node.updateStorage(10));
        settle();
        assertThat(publisher.isQuiet()).isFalse();

        node.disk().setFull(false);
        node.disk().setSyncFailures(0);
        awaitAcknowledgement();
        expectAllAfterPowerLoss();
    }

    @Test
    void unloadingMeansMemoryOnlyUntilThePluginIsLoaded() {
        start(1, BACKLOG);
        operate(node::stopStorage);
        send();
        awaitAcknowledgement();
        node.broker().memory().setLimit(4 << 20);
        SimClient late = persistent("late", 1);
        subscribe(late, "u", QoS.EXACTLY_ONCE);
        late.disconnect();
        publish(clean("other", 1), "u", "meanwhile");

        operate(node::startStorage);
        settle();
        expectAllAfterPowerLoss();
        assertThat(connect(late, 1)).isTrue();
        expect(late, "meanwhile");
    }

    @Test
    void aLoadThatFailsEndsMemoryOnly() {
        start(1, 1);
        operate(node::stopStorage);
        node.disk().setSyncFailures(100);
        operate(node::startStorage);
        publisher.publish("t", "rejected", QoS.AT_LEAST_ONCE);
        settle();
        assertThat(publisher.acknowledged()).hasSize(1);
    }

    @Test
    void aFirstLoadThatFailsDeniesNoStoredSession() {
        start(1, 1);
        node.kill();
        node.disableStorage();
        cluster.start();
        SimClient connected = persistent("connected", 1);
        node.disk().setSyncFailures(100);
        operate(node::startStorage);

        assertThat(attempt(subscriber, 1).reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        connected.subscribe("u", QoS.AT_LEAST_ONCE);
        settle();
        assertThat(connected.isQuiet()).isFalse();

        node.disk().setSyncFailures(0);
        until("the subscription is acknowledged", connected::isQuiet);
        assertThat(connected.isConnected()).isTrue();
        expectAllAfterPowerLoss();
        assertThat(connect(connected, 1)).isTrue();
    }

    @Test
    void aLoopThatLagsBehindALateRecoveryBeginsNoSecondInbox() {
        start(1, 1);
        node.kill();
        node.disableStorage();
        cluster.start();
        persistent("connected", 1);
        node.disk().setSyncFailures(100);
        operate(node::startStorage);

        broker(1).node().standalone().observeWith(recovered -> {
            setStalled(1, true);
            cluster.scheduler().afterMillis(500, () -> setStalled(1, false));
            return new StateObserver() {};
        });
        node.disk().setSyncFailures(0);
        cluster.scheduler().runFor(5000);
        expectAllAfterPowerLoss();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void anotherStorageGetsTheStateFromMemory(int nodes) {
        start(nodes, 3);
        operate(node::suspendStorage);
        expectNoAcknowledgement();
        node.disk().wipe();
        operate(node::startStorage);
        awaitAcknowledgement();
        expectAllAfterPowerLoss();
    }

    @Test
    void anotherStorageIsRefusedWhileOnlyThePreviousOneHasMessages() {
        start(1, BACKLOG);
        cluster.expectDamage();
        operate(node::suspendStorage);
        expectNoAcknowledgement();
        Map<String, byte[]> previous = node.disk().snapshot();
        node.disk().wipe();
        operate(node::startStorage);
        assertThat(node.storage().trouble()).contains("only in the previous storage");

        operate(node::suspendStorage);
        node.disk().restore(previous);
        operate(node::startStorage);
        awaitAcknowledgement();
        expectAllAfterPowerLoss();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aDamagedOrOutdatedJournalRestartsTheNode(boolean isDamaged) {
        start(3, BACKLOG);
        cluster.expectDamage();
        Map<String, byte[]> outdated = node.disk().snapshot();
        send();
        awaitAcknowledgement();
        SimProcess before = node.process();
        operate(node::suspendStorage);
        if (isDamaged) {
            node.disk().flipInside("m100.");
        } else {
            node.disk().restore(outdated);
        }
        node.startStorage();

        until("the node has restarted", () -> node.process() != before && node.isReady());
        assertThat(node.broker().cluster().replicas().identity().isSuspect()).isTrue();
        expectAllAfterPowerLoss();
    }
}

package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.retain.RetainSettings;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A retained message or its deletion is acknowledged only when {@code min_replicas} nodes have fsynced it. */
class RetainedDurabilityTest extends ClusterScenario {
    private static final long BEYOND_TIMEOUTS_MILLIS = 20_000;
    private static final int LARGE = 1_000_000;

    private SimClient publisher;

    private void start(ReplicaPolicy policy) {
        SimCluster.Settings usual = SimCluster.Settings.of(3);
        create(1, new SimCluster.Settings(3, usual.downTimeout(), 24 << 20, usual.journalBytes(), policy))
                .start();
        publisher = clean("publisher", 1);
        retain("old", 0);
        awaitAcknowledgement();
        settle();
    }

    private void retain(String text, int size) {
        publisher.publish(new SimClient.Published("r", text, QoS.AT_LEAST_ONCE, true, size));
    }

    private void awaitAcknowledgement() {
        until("the message is acknowledged", publisher::isQuiet);
    }

    private void expectNoAcknowledgement() {
        assertThat(cluster.scheduler().runUntil(publisher::isQuiet, BEYOND_TIMEOUTS_MILLIS))
                .as("acknowledged")
                .isFalse();
    }

    /** At the PUBACK, all nodes lose power and the publisher's node loses its disk. */
    private void expectToSurvive(String text) {
        awaitAcknowledgement();
        cluster.expectDamage();
        for (SimNode node : cluster.nodes()) {
            node.losePower();
            node.disk().setSlow(0);
            node.disk().setFull(false);
        }
        cluster.node(1).disk().wipe();
        cluster.start();
        cluster.scheduler().runFor(BEYOND_TIMEOUTS_MILLIS);
        for (SimNode node : cluster.nodes()) {
            assertThat(runtime(node.id()).retained("r", 0, 1))
                    .map(message -> SimClient.text(message.payload()))
                    .isEqualTo(text.isEmpty() ? List.of() : List.of(text));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"new", ""})
    void itWaitsForASecondDiskButNotForAThird(String text) {
        start(ReplicaPolicy.DEFAULT);
        cluster.node(2).disk().setFull(true);
        cluster.node(3).disk().setFull(true);
        retain(text, 0);
        expectNoAcknowledgement();
        cluster.node(3).disk().setFull(false);
        expectToSurvive(text);
    }

    @Test
    void aNodeWhoseStorageIsStoppedDoesNotCount() {
        start(ReplicaPolicy.DEFAULT);
        cluster.node(2).suspendStorage();
        cluster.node(3).suspendStorage();
        settle();
        retain("new", 0);
        expectNoAcknowledgement();
        cluster.node(3).startStorage();
        expectToSurvive("new");
    }

    @Test
    void anIsolatedNodeWaitsUntilItHasRejoined() {
        start(ReplicaPolicy.DEFAULT);
        Runnable heal = cluster.partition(List.of(1L));
        retain("new", 0);
        expectNoAcknowledgement();
        heal.run();
        expectToSurvive("new");
    }

    @Test
    void aNodeThatStartsLaterCompletesTheQuorum() {
        start(new ReplicaPolicy(3, 3));
        terminate(3);
        retain("new", 0);
        expectNoAcknowledgement();
        cluster.node(3).start();
        expectToSurvive("new");
    }

    @Test
    void aNodeThatHadNoRoomForTheMessageDoesNotCount() {
        start(ReplicaPolicy.DEFAULT);
        // it confirms nothing, but is not reported as full yet, so node 1 accepts the messages
        cluster.node(3).suspendStorage();
        cluster.node(2).disk().setFull(true);
        retain("reveals that the disk is full", 0);
        settle();
        publisher.publish(new SimClient.Published("other", "uses the overdraft", QoS.AT_LEAST_ONCE, true, LARGE));
        retain("exceeds the overdraft", LARGE);
        until("node 2 refuses it", () -> runtime(2).counters().get("retained.refused.storage") > 0);
        cluster.node(2).disk().setFull(false);
        expectToSurvive("exceeds the overdraft");
    }

    @Test
    void aNodeAtItsCountLimitStillStoresTheMessage() {
        start(ReplicaPolicy.DEFAULT);
        retain("", 0);
        publisher.publish(new SimClient.Published("other", "fills the limit", QoS.AT_LEAST_ONCE, true, 0));
        awaitAcknowledgement();
        terminate(3);
        clean("local", 2);
        broker(2).registry().get("local").context().services().retained().configure(new RetainSettings(1, LARGE, 0));
        retain("new", 0);
        expectToSurvive("new");
    }

    @Test
    void aNodeAtItsMemoryLimitDoesNotCount() {
        start(ReplicaPolicy.DEFAULT);
        retain("", 0);
        awaitAcknowledgement();
        terminate(3);
        MemoryBudget memory = broker(2).memory();
        long rest = memory.free();
        memory.add(Holder.RETAINED, rest);
        retain("new", 0);
        expectNoAcknowledgement();
        // too little for a message of its own clients, but enough for a replica
        memory.add(Holder.RETAINED, -rest * 18 / 100);
        expectToSurvive("new");
    }

    @Test
    void anOlderMessageOfTheSameMillisecondDoesNotWinAfterARestart() {
        start(ReplicaPolicy.DEFAULT);
        publisher = persistent("persistent", 1);
        settle();
        Runnable resume = cluster.node(1).pause();
        retain("older", 0);
        // it is routed only when its packet identifier is committed
        publisher.publish(new SimClient.Published("r", "newer", QoS.EXACTLY_ONCE, true, 0));
        cluster.node(1).disk().setFull(true);
        cluster.scheduler().runFor(200);
        resume.run();
        settle();
        cluster.node(3).kill();
        cluster.node(1).disk().setFull(false);
        expectToSurvive("newer");
    }

    @Test
    void oneDiskIsEnoughIfThePolicySaysSo() {
        start(new ReplicaPolicy(2, 1));
        cluster.partition(List.of(1L));
        retain("new", 0);
        awaitAcknowledgement();
    }

    @Test
    void pendingMessagesAreBounded() {
        start(new ReplicaPolicy(3, 3));
        terminate(3);
        long before = runtime(2).counters().get("retained.replicated");
        for (int i = 0; i < 8; i++) {
            retain("m" + i, LARGE);
            settle();
        }
        assertThat(runtime(2).counters().get("retained.replicated") - before).isBetween(2L, 5L);
        cluster.node(3).start();
        awaitAcknowledgement();
    }
}

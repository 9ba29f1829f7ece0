package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.QueuedPayloads;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptProto;

/** Replicated sessions hold more messages than their nodes have memory for. */
class UnreadCopiesTest extends ScriptedScenario {
    /** Some of the messages fit. */
    private static final long MEMORY = 48 * 1024;

    private static final List<String> MESSAGES =
            IntStream.range(0, 100).mapToObj(i -> i + "x".repeat(1000)).toList();
    private static final List<String> SUBSCRIBERS = CLIENTS.subList(0, 3);

    @BeforeEach
    void fill() {
        create(new SimCluster.Settings(3, ClusterSettings.DEFAULT.nodeDownTimeout(), MEMORY, 256 << 20))
                .start();
        subscribers(SUBSCRIBERS, 1);
        awaitAllReplicas();
        MESSAGES.forEach(text -> await(submit(3, message(text))));
        assertThat(QueuedPayloads.inMemory(broker(1).registry().get("c0"))).isLessThan(MESSAGES.size() / 2);
    }

    private void awaitAllReplicas() {
        awaitReplicas(SUBSCRIBERS);
    }

    private void findAll() {
        SUBSCRIBERS.forEach(client -> find(client, owner(client)));
    }

    private void find(String client, long node) {
        assertThat(receive(client, node).stream().map(UnreadCopiesTest::name))
                .as(client + " at " + node)
                .isEqualTo(MESSAGES.stream().map(UnreadCopiesTest::name).toList());
        assertThat(broker(node).counters().sum(Counter.DROPPED_MEMORY)).isZero();
    }

    private static String name(String message) {
        return message.replace("x", "");
    }

    @Test
    void theyAreThereWhenTheirClientsMove() {
        move(SUBSCRIBERS, 2);
        awaitAllReplicas();
        move(SUBSCRIBERS, 3);
        findAll();
    }

    @Test
    void theyAreThereWhenTheirNodeIsLost() {
        NodeRef lost = incarnation(1);
        isolate(1);
        declareDown(lost);
        awaitAllReplicas();
        findAll();
    }

    @Test
    void aNewSecondNodeGetsThemFromTheDisk() {
        cluster.expectDamage();
        for (long follower = 2; follower <= 3; follower++) {
            cluster.node(follower).kill();
            cluster.node(follower).disk().wipe();
            restart(follower);
            awaitAllReplicas();
        }
        isolate(1);
        declareDown(incarnation(1));
        findAll();
    }

    @Test
    void theyStayWhenTheStorageGoesAndComesBack() {
        cluster.node(1).updateStorage(0);
        until("the storage is back", cluster.node(1)::isHealthy);
        findAll();
    }

    @Test
    void aFollowerWhoseJournalWasEmptiedGetsItsReplicasAgain() {
        cluster.expectDamage();
        for (SimNode follower : List.of(cluster.node(2), cluster.node(3))) {
            follower.suspendStorage();
            until("the storage is stopped", follower::isReady);
            follower.disk().wipe();
            follower.startStorage();
        }
        poll(
                "the replicas are complete",
                () -> replicaRecords(2) + replicaRecords(3) >= (long) SUBSCRIBERS.size() * MESSAGES.size());
        isolate(1);
        declareDown(incarnation(1));
        findAll();
    }

    @Test
    void aNodeThatGoesOnAloneKeepsThemForItself() {
        leave(1, false);
        poll("no replica of the cluster is left", () -> replicaRecords(1) == 0);
        SUBSCRIBERS.forEach(client -> find(client, 1));
    }

    /** The records of a cluster's inboxes: those of sets whose mark names no standalone session. */
    private long replicaRecords(long node) {
        List<KeptCopyProto> records = records(node).stream()
                .filter(KeptProto::hasCopy)
                .map(KeptProto::getCopy)
                .toList();
        Set<Long> standalone = records.stream()
                .filter(record -> record.getOwnerSession() != 0)
                .map(KeptCopyProto::getSet)
                .collect(Collectors.toSet());
        return records.stream()
                .filter(record -> !standalone.contains(record.getSet()))
                .count();
    }
}

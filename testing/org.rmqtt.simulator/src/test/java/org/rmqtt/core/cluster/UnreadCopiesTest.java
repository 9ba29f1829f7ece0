package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptProto;

/** Sessions with copies hold more messages than their nodes have memory for. */
class UnreadCopiesTest {
    /** Some of the messages fit. */
    private static final long MEMORY = 48 * 1024;

    private static final List<String> MESSAGES =
            IntStream.range(0, 100).mapToObj(i -> i + "x".repeat(1000)).toList();
    private static final List<String> CLIENTS = TestCluster.CLIENTS.subList(0, 3);

    private final TestCluster nodes = new TestCluster(3);
    private final Map<Long, TestDisk> disks = new HashMap<>();

    @BeforeEach
    void fill() {
        nodes.all().forEach(node -> {
            node.setMemory(MEMORY);
            disks.put(node.id, nodes.newDisk());
            node.use(disks.get(node.id));
        });
        CLIENTS.forEach(client -> nodes.connect(client, 1));
        awaitCopies();
        for (String message : MESSAGES) {
            CompletableFuture<Void> accepted = nodes.node(3).publish(TestCluster.message(message));
            nodes.until("a message is accepted", accepted::isDone);
        }
    }

    private void awaitCopies() {
        nodes.awaitReplicas(CLIENTS);
    }

    private void findAll() {
        for (String client : CLIENTS) {
            long owner = nodes.owner(client);
            nodes.until(client + " is complete", () -> !nodes.node(owner).isAwaited(client));
            find(client, owner);
        }
    }

    private void find(String client, long node) {
        assertThat(nodes.node(node).take(client).stream().map(UnreadCopiesTest::name))
                .as(client + " at " + node)
                .isEqualTo(MESSAGES.stream().map(UnreadCopiesTest::name).toList());
        assertThat(nodes.node(node).broker.counters().sum(Counter.DROPPED_MEMORY))
                .isZero();
    }

    private static String name(String message) {
        return message.replace("x", "");
    }

    @Test
    void theyAreThereWhenTheirClientsMove() {
        CLIENTS.forEach(client -> nodes.apply(nodes.claim(client, 2)));
        awaitCopies();
        CLIENTS.forEach(client -> nodes.apply(nodes.claim(client, 3)));
        findAll();
    }

    @Test
    void theyAreThereWhenTheirNodeIsLost() {
        NodeRef lost = nodes.ref(1);
        nodes.kill(1);
        nodes.apply(new Command.NodeDown(lost, 1));
        awaitCopies();
        findAll();
    }

    @Test
    void aNewSecondNodeGetsThemFromTheDisk() {
        for (long second = 2; second <= 3; second++) {
            long node = second;
            nodes.restart(node, fresh -> {
                fresh.setMemory(MEMORY);
                fresh.use(nodes.newDisk());
            });
            awaitCopies();
        }
        NodeRef lost = nodes.ref(1);
        nodes.kill(1);
        nodes.apply(new Command.NodeDown(lost, 1));
        findAll();
    }

    @Test
    void theyStayWhenTheStorageGoesAndComesBack() {
        TestDisk disk = disks.get(1L);
        nodes.node(1).leave(disk);
        disk.sync();
        nodes.node(1).use(disk.crash());
        findAll();
    }

    @Test
    void aFollowerWhoseJournalWasEmptiedGetsItsReplicasAgain() {
        for (long follower = 2; follower <= 3; follower++) {
            TestDisk disk = disks.get(follower);
            nodes.node(follower).leave(disk);
            disk.clear();
            disk.sync();
            nodes.node(follower).use(disk);
        }
        nodes.until(
                "the replicas are complete",
                () -> copies(disks.get(2L)) + copies(disks.get(3L)) >= CLIENTS.size() * MESSAGES.size());
        NodeRef lost = nodes.ref(1);
        nodes.kill(1);
        nodes.apply(new Command.NodeDown(lost, 1));
        findAll();
    }

    @Test
    void aNodeThatGoesOnAloneKeepsThemForItself() {
        nodes.node(1).leave(false);
        nodes.until("nothing is kept for a cluster", () -> copies(disks.get(1L)) == 0);
        CLIENTS.forEach(client -> find(client, 1));
    }

    /** The records of a cluster's inboxes: those of sets whose mark names no standalone session. */
    private static long copies(TestDisk disk) {
        List<KeptCopyProto> records = disk.records().stream()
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

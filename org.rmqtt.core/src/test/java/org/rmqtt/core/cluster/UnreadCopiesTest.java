package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;
import org.rmqtt.core.state.InboxPlace;
import org.rmqtt.wire.KeptProto;

/** Sessions with copies hold more messages than their nodes have memory for. */
class UnreadCopiesTest {
    /** Some of the messages fit. */
    private static final long MEMORY = 48 * 1024;

    private static final List<String> MESSAGES =
            IntStream.range(0, 100).mapToObj(i -> i + "x".repeat(1000)).toList();
    private static final List<String> CLIENTS = TestCluster.CLIENTS.subList(0, 3);

    private final TestCluster nodes = new TestCluster(3);
    private final Map<Long, MemoryJournal> disks = new HashMap<>();

    @BeforeEach
    void fill() {
        nodes.all().values().forEach(node -> {
            node.setMemory(MEMORY);
            disks.put(node.id, new MemoryJournal(Runnable::run));
            node.use(disks.get(node.id));
        });
        nodes.keepCopies();
        CLIENTS.forEach(client -> nodes.connect(client, 1));
        awaitCopies();
        for (String message : MESSAGES) {
            CompletableFuture<Void> accepted = nodes.node(3).publish(TestCluster.message(message));
            until("a message is accepted", accepted::isDone);
        }
    }

    @AfterEach
    void close() {
        nodes.close();
    }

    private void awaitCopies() {
        CLIENTS.forEach(client -> until(client + " has two copies", () -> {
            InboxPlace place = nodes.client(client).inbox();
            return place.copies().size() == 2
                    && place.copies().contains(nodes.client(client).owner().id());
        }));
    }

    private void findAll() {
        for (String client : CLIENTS) {
            long owner = nodes.client(client).owner().id();
            until(client + " is complete", () -> !nodes.node(owner).isAwaited(client));
            find(client, owner);
        }
    }

    private void find(String client, long node) {
        assertThat(nodes.node(node).take(client).stream().map(UnreadCopiesTest::name))
                .as(client + " at " + node)
                .isEqualTo(MESSAGES.stream().map(UnreadCopiesTest::name).toList());
        assertThat(nodes.node(node).counters.sum(Counter.DROPPED_MEMORY)).isZero();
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
                fresh.use(new MemoryJournal(Runnable::run));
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
        MemoryJournal disk = disks.get(1L);
        nodes.node(1).leave(disk);
        disk.write();
        nodes.node(1).use(disk.crash());
        findAll();
    }

    @Test
    void aFollowerWhoseJournalWasEmptiedGetsItsReplicasAgain() {
        for (long follower = 2; follower <= 3; follower++) {
            MemoryJournal disk = disks.get(follower);
            disk.clear();
            nodes.node(follower).leave(disk);
            disk.write();
            nodes.node(follower).use(disk);
        }
        until(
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
        until("nothing is kept for a cluster", () -> copies(disks.get(1L)) == 0);
        CLIENTS.forEach(client -> find(client, 1));
    }

    private static int copies(MemoryJournal disk) {
        disk.write();
        List<KeptProto> copies = new ArrayList<>();
        for (byte[] record : disk.kept().values()) {
            try {
                KeptProto kept = KeptProto.parseFrom(record);
                if (kept.hasCopy()) {
                    copies.add(kept);
                }
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }
        return copies.size();
    }
}

package org.rmqtt.cluster.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.lang.reflect.Field;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.journal.TimedStore;
import org.rmqtt.cluster.raft.server.RaftNode;

/** The leader's log hangs, with or without the file of its term and vote. */
class StalledLogTest {
    @TempDir
    Path directory;

    private static Field field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static RaftNode server(Member member) throws ReflectiveOperationException {
        return (RaftNode) ((Supplier<?>) field(member.log, "server").get(member.log)).get();
    }

    private static Object ratisLog(Member member) throws ReflectiveOperationException {
        RaftNode server = server(member);
        return ((RaftServer.Division) field(server, "division").get(server)).getRaftLog();
    }

    private static void beforeEachVote(Member member, Runnable action) throws ReflectiveOperationException {
        Object log = ratisLog(member);
        Field storage = field(log, "storage");
        Object real = storage.get(log);
        storage.set(
                log,
                Proxy.newProxyInstance(
                        RaftStorage.class.getClassLoader(),
                        new Class<?>[] {RaftStorage.class},
                        (proxy, method, arguments) -> {
                            if (method.getName().equals("getMetadataFile")) {
                                action.run();
                            }
                            return method.invoke(real, arguments);
                        }));
    }

    /** Ratis has no injection point for its writes. */
    private static void afterEachFlush(Member member, Runnable action) throws ReflectiveOperationException {
        Object log = ratisLog(member);
        Object worker = field(log, "fileLogWorker").get(log);
        Field callback = field(worker, "submitUpdateCommitEvent");
        Runnable original = (Runnable) callback.get(worker);
        callback.set(worker, (Runnable) () -> {
            original.run();
            action.run();
        });
    }

    private static void writeUntil(Member member, String what, BooleanSupplier condition) {
        until(what, () -> {
            member.log.submit(what.getBytes(UTF_8), failure -> {});
            return condition.getAsBoolean();
        });
    }

    /** What keeps Ratis from transferring the leadership. */
    enum Obstacle {
        NONE,
        PRIORITY,
        CONFIGURATION_CHANGE
    }

    @ParameterizedTest
    @CsvSource({"NONE,true", "PRIORITY,true", "PRIORITY,false", "CONFIGURATION_CHANGE,true"})
    void theStallIsMeasuredAndTheLeaderStepsDownWithoutItsDisk(Obstacle obstacle, boolean voteHangs) throws Exception {
        boolean isPreferred = obstacle == Obstacle.PRIORITY;
        CompletableFuture<Void> disk = new CompletableFuture<>();
        try (Cluster cluster = new Cluster(directory, 3)) {
            cluster.extra.put("leader__id", isPreferred ? 1 : 0);
            cluster.startAll().awaitLogs();
            RaftNode first = server(cluster.get(1));
            until(
                    "the preferred node leads with its priority",
                    () -> !isPreferred
                            || (first.own().orElseThrow().priority() > 0
                                    && first.isStable()
                                    && first.members().stream().allMatch(first::hasConfiguration)
                                    && first.isLeader()));
            Member sick = cluster.leader();
            TimedStore store = (TimedStore) sick.log;
            assertThat(Path.of(store.location())).startsWith(sick.data);
            try {
                CompletableFuture<Void> hung = new CompletableFuture<>();
                afterEachFlush(sick, () -> {
                    hung.complete(null);
                    disk.join();
                });
                writeUntil(sick, "the writer hangs", hung::isDone);
                writeUntil(sick, "the stall is measured", () -> store.latencyMillis() > 1000);
                if (obstacle == Obstacle.CONFIGURATION_CHANGE) {
                    List<RaftNode.Peer> members = server(sick).members();
                    var unused = server(sick)
                            .configure(
                                    members,
                                    members.stream()
                                            .map(peer -> peer.withPriority(peer.nodeId() == sick.id ? 0 : 1))
                                            .toList());
                }
                if (voteHangs) {
                    beforeEachVote(sick, disk::join);
                }
                sick.log.setAbstaining(true);
                until("another node leads", () -> {
                    sick.log.stepDown();
                    return cluster.all().stream().anyMatch(member -> member.id != sick.id && member.isLeader());
                });
                cluster.get(sick.id % 3 + 1).commit("without it");
            } finally {
                disk.complete(null);
            }
            writeUntil(sick, "the disk is fast again", () -> store.latencyMillis() < 1000);
            until("it has given up its priority", () -> {
                sick.log.stepDown();
                return !isPreferred || first.own().orElseThrow().priority() == 0;
            });
            sick.commit("with it");
        }
    }
}

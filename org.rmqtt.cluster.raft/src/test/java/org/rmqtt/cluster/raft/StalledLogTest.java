package org.rmqtt.cluster.raft;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.journal.TimedStore;

/** The thread that writes the log of the leader hangs. */
class StalledLogTest {
    @TempDir
    Path directory;

    private static Field field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    /** Ratis has no injection point for its writes. */
    private static void afterEachFlush(Member member, Runnable action) throws ReflectiveOperationException {
        Object server = ((Supplier<?>) field(member.log, "server").get(member.log)).get();
        Object log = ((RaftServer.Division) field(server, "division").get(server)).getRaftLog();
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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theStallIsMeasuredAndTheLeaderStepsDownWithoutItsDisk(boolean isPreferred)
            throws ReflectiveOperationException {
        CompletableFuture<Void> disk = new CompletableFuture<>();
        try (Cluster cluster = new Cluster(directory, 3)) {
            cluster.extra.put("leader__id", isPreferred ? 1 : 0);
            cluster.startAll().awaitLogs();
            until(
                    "the preferred node leads",
                    () -> !isPreferred || cluster.get(1).isLeader());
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
                until("another node leads", () -> {
                    sick.log.stepDown();
                    return cluster.all().stream().anyMatch(member -> member.id != sick.id && member.isLeader());
                });
                cluster.get(sick.id % 3 + 1).commit("without it");
            } finally {
                disk.complete(null);
            }
            writeUntil(sick, "the disk is fast again", () -> store.latencyMillis() < 1000);
            sick.commit("with it");
        }
    }
}

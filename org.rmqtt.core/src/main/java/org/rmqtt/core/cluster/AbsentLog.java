package org.rmqtt.core.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.core.env.Environment;

/** Stands for the log of a member while its plug-in is being updated: the node is as if it were cut off. Thread-safe. */
final class AbsentLog implements CommandLog {
    /** So long commands wait for the next log, and other nodes do not declare this one down. */
    static final Duration PATIENCE = Duration.ofSeconds(20);

    private static final LogStatus STATUS = new LogStatus(
            "", "down", "the cluster plug-in is stopped or being updated", 0, 0, -1, List.of(), Map.of(), Map.of());

    private final Environment env;
    private final long end;
    private final CompletableFuture<Void> replaced = new CompletableFuture<>();

    AbsentLog(Environment env) {
        this.env = env;
        this.end = env.nanoTime() + PATIENCE.toNanos();
    }

    /** How much is left of the patience with a log; 0 for one that is there. */
    static long millisLeft(CommandLog log) {
        return log instanceof AbsentLog absent ? Math.max(0, (absent.end - absent.env.nanoTime()) / 1_000_000) : 0;
    }

    /** The next log is there and has caught up, or none is to come. */
    void end() {
        replaced.complete(null);
    }

    @Override
    public void submit(byte[] command, Consumer<Failure> onFailure) {
        onFailure.accept(Failure.UNAVAILABLE);
    }

    @Override
    public CompletionStage<Void> barrier() {
        return replaced;
    }

    @Override
    public LogStatus status() {
        return STATUS;
    }

    @Override
    public void inUse() {
        // no plug-in waits for that
    }

    @Override
    public CompletionStage<Void> stepDown() {
        return CompletableFuture.completedFuture(null);
    }
}

package org.rmqtt.bench.neighbors;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import org.jetbrains.annotations.Nullable;

/** How long the well-behaved clients waited, and which of their operations failed. Thread-safe. */
final class Waits {
    private record Sample(Operation operation, long millis) {}

    private final LongSupplier clockMillis;
    private final List<Sample> samples = new ArrayList<>();
    private final Map<Long, CompletableFuture<?>> pending = new HashMap<>();
    private final Map<String, Integer> failures = new TreeMap<>();
    private long nextId;
    private boolean isFinished;

    Waits(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /** Times an operation that has just begun. What is chained to the result runs after the wait is recorded. */
    synchronized <T> CompletableFuture<T> time(Operation operation, CompletableFuture<T> reply) {
        long start = clockMillis.getAsLong();
        long id = nextId++;
        pending.put(id, reply);
        return reply.whenComplete(
                (result, failure) -> complete(id, new Sample(operation, clockMillis.getAsLong() - start), failure));
    }

    private synchronized void complete(long id, Sample sample, @Nullable Throwable failure) {
        pending.remove(id);
        if (isFinished || failure instanceof CancellationException) {
            return;
        }
        samples.add(sample);
        if (failure != null) {
            Throwable cause = Objects.requireNonNullElse(failure.getCause(), failure);
            String outcome = cause instanceof TimeoutException ? " lost" : " refused (" + cause.getMessage() + ")";
            failures.merge(sample.operation + outcome, 1, Integer::sum);
        }
    }

    synchronized boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Counts the pending operations as lost, with the time that they have waited, and ignores later ones. */
    synchronized void finish() {
        List.copyOf(pending.values()).forEach(reply -> reply.completeExceptionally(new TimeoutException()));
        isFinished = true;
    }

    synchronized List<String> failures() {
        return failures.entrySet().stream()
                .map(failure -> failure.getValue() + " " + failure.getKey())
                .toList();
    }

    /** The nearest-rank percentile of all operations in milliseconds, or 0 if there were none. */
    long percentile(int percent) {
        return percentile(percent, EnumSet.allOf(Operation.class));
    }

    synchronized long percentile(int percent, Set<Operation> operations) {
        long[] sorted = samples.stream()
                .filter(sample -> operations.contains(sample.operation))
                .mapToLong(Sample::millis)
                .sorted()
                .toArray();
        return sorted.length == 0 ? 0 : sorted[(sorted.length * percent + 99) / 100 - 1];
    }
}

package org.rmqtt.http.api.node;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Remembers the nodes on which a request has timed out, so that a frozen node does not delay every later request. Requests are still
 * sent to such a node, but fail after a short grace period. One probe at a time is in flight until the node responds. Thread-safe.
 */
final class UnresponsiveNodes {
    /** A failure after this long is a timeout, whichever layer reports it. */
    private static final long SLOW_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Set<Long> nodes = ConcurrentHashMap.newKeySet();
    private final LongSupplier nanos;
    private final Executor afterGrace;
    private final LongFunction<CompletableFuture<?>> probe;

    /** The probe is a cheap request with a timeout. */
    UnresponsiveNodes(LongSupplier nanos, Executor afterGrace, LongFunction<CompletableFuture<?>> probe) {
        this.nanos = nanos;
        this.afterGrace = afterGrace;
        this.probe = probe;
    }

    /** The response to a request that has just been sent. */
    <T> CompletableFuture<T> await(long node, CompletableFuture<T> response) {
        long sent = nanos.getAsLong();
        CompletableFuture<T> result = response.whenComplete((value, failure) -> {
                    if (isTimeout(sent, failure) && nodes.add(node)) {
                        probe(node);
                    }
                })
                .copy();
        if (nodes.contains(node)) {
            afterGrace.execute(() -> {
                if (nodes.contains(node)) {
                    result.completeExceptionally(new IllegalStateException("recent requests timed out"));
                }
            });
        }
        return result;
    }

    private void probe(long node) {
        long sent = nanos.getAsLong();
        probe.apply(node).whenComplete((value, failure) -> {
            if (isTimeout(sent, failure)) {
                probe(node);
            } else {
                nodes.remove(node);
            }
        });
    }

    private boolean isTimeout(long sent, Throwable failure) {
        return failure != null && nanos.getAsLong() - sent >= SLOW_NANOS;
    }
}

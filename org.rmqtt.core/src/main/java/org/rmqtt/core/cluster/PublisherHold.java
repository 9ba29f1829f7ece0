package org.rmqtt.core.cluster;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets the clients of this node not be read for a while; one hold takes the place of another. Thread-safe. */
public final class PublisherHold {
    private static final Logger LOG = LoggerFactory.getLogger(PublisherHold.class);

    private final Consumer<Boolean> holdClients;

    private final AtomicLong last = new AtomicLong();

    /** The hold that there is, or 0. */
    private final AtomicLong current = new AtomicLong();

    private final Object telling = new Object();

    /**
     * A hold that has not begun.
     *
     * @param holdClients stops reading all clients, or goes on; returns when that is done
     */
    public PublisherHold(Consumer<Boolean> holdClients) {
        this.holdClients = holdClients;
    }

    /**
     * Begins a hold; waits until every loop knows. Not on a loop, and not under a lock that a loop may want.
     *
     * @param limit for how long at most
     * @return its number
     */
    long begin(Duration limit) {
        long hold = last.incrementAndGet();
        current.set(hold);
        after(limit).execute(() -> end(hold));
        tell();
        return hold;
    }

    /** Lets a hold that there may be go on for so long; any thread. */
    void keep(Duration limit) {
        long hold = last.incrementAndGet();
        if (current.getAndUpdate(before -> before == 0 ? 0 : hold) != 0) {
            after(limit).execute(() -> end(hold));
        }
    }

    /** Ends a hold unless another one has taken its place; not on a loop. */
    void end(long hold) {
        if (current.compareAndSet(hold, 0)) {
            try {
                tell();
            } catch (RejectedExecutionException e) {
                LOG.debug("the broker has stopped: {}", e.getMessage());
            }
        }
    }

    /** Whoever comes last says how it is now: no loop wants this lock. */
    private void tell() {
        synchronized (telling) {
            holdClients.accept(current.get() != 0);
        }
    }

    /** As {@link #end}, on another thread. */
    void endLater(long hold) {
        after(Duration.ZERO).execute(() -> end(hold));
    }

    private static Executor after(Duration delay) {
        return CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, task -> {
            Thread thread = new Thread(task, "rmqtt-cluster-hold");
            thread.setDaemon(true);
            thread.start();
        });
    }
}

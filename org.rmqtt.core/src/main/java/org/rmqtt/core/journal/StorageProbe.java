package org.rmqtt.core.journal;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.limits.capacity.Capacity;

/** Measures the capacity of this node's storage. A full journal differs from a failed one in that it still completes writes. Not thread-safe. */
public final class StorageProbe {
    private static final long WRITE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Otherwise a node would get the replicas back that have just filled it. */
    private static final long COOLDOWN_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final NodeJournal node;

    /** Null while the journal accepts messages. */
    private @Nullable CompletableFuture<Void> write;

    private long writeNanos;
    private long cooldownEndNanos;

    /** For whichever journal the node has. */
    public StorageProbe(NodeJournal node) {
        this.node = node;
        this.cooldownEndNanos = node.env().nanoTime();
    }

    /** The capacity now; does not block. */
    public Capacity sample() {
        long now = node.env().nanoTime();
        JournalAttachment journal = node.current();
        if (journal == null || !journal.isUnwritable()) {
            write = null;
            return now - cooldownEndNanos < 0 || node.usage().isInReserve() ? Capacity.SATURATED : Capacity.AVAILABLE;
        }
        if (write == null || write.isDone()) {
            CompletableFuture<Void> next = new CompletableFuture<>();
            write = next;
            writeNanos = now;
            journal.whenKept(() -> next.complete(null));
        }
        boolean hasFailed = now - writeNanos >= WRITE_TIMEOUT_NANOS;
        cooldownEndNanos = hasFailed ? now : now + COOLDOWN_NANOS;
        return hasFailed ? Capacity.FAILED : Capacity.FULL;
    }
}

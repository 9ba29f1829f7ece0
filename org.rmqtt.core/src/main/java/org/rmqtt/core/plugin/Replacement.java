package org.rmqtt.core.plugin;

import java.util.concurrent.CompletableFuture;
import org.jetbrains.annotations.Nullable;

/**
 * What has become of a service that was unregistered. A request that began with the old service finds its successor here. Thread-safe.
 *
 * @param <T> the interface of the hook
 */
final class Replacement<T> {
    private final CompletableFuture<Boolean> timedOut = new CompletableFuture<>();
    private final boolean isShipped;

    private volatile @Nullable Guarded<T> successor;
    private volatile boolean isDecided;

    Replacement(boolean isShipped) {
        this.isShipped = isShipped;
    }

    /** Completes with false when it is decided, or with true if the timeout comes first. */
    CompletableFuture<Boolean> timedOut() {
        return timedOut;
    }

    /** Whether the old service is the broker's own, which is known to say correctly what concerns it even after its deactivation. */
    boolean isShipped() {
        return isShipped;
    }

    boolean isDecided() {
        return isDecided;
    }

    /** Null if the service was removed for good, or while that is not decided. */
    @Nullable
    Guarded<T> successor() {
        return successor;
    }

    void decide(@Nullable Guarded<T> next) {
        successor = next;
        isDecided = true;
        timedOut.complete(false);
    }
}

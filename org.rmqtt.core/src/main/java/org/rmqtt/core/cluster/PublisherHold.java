package org.rmqtt.core.cluster;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.rmqtt.core.env.Environment;

/** Stops reading from the clients of this node for a while; a new hold replaces the previous one. Thread-safe; nothing blocks. */
public final class PublisherHold {
    private final Environment env;
    private final Function<BooleanSupplier, CompletableFuture<Void>> tellLoops;
    private final AtomicLong last = new AtomicLong();

    /** The current hold, or 0. */
    private final AtomicLong current = new AtomicLong();

    /** A hold; {@code inEffect} completes when no loop reads any more. */
    record Hold(long number, CompletableFuture<Void> inEffect) {}

    /**
     * No hold has begun.
     *
     * @param tellLoops makes each loop ask whether its clients are held; completes when all have done so
     */
    public PublisherHold(Environment env, Function<BooleanSupplier, CompletableFuture<Void>> tellLoops) {
        this.env = env;
        this.tellLoops = tellLoops;
    }

    /** Begins a hold that lasts at most so long. */
    Hold begin(Duration limit) {
        long hold = last.incrementAndGet();
        current.set(hold);
        env.schedule(() -> end(hold), limit.toMillis());
        return new Hold(hold, tell());
    }

    /** The same without replacing a hold. Each loop is told in either case. */
    Optional<Hold> beginUnlessHeld(Duration limit) {
        long hold = last.incrementAndGet();
        boolean hasBegun = current.compareAndSet(0, hold);
        env.schedule(() -> end(hold), limit.toMillis());
        return Optional.of(new Hold(hold, tell())).filter(begun -> hasBegun);
    }

    /** Ends a hold unless another one has replaced it. */
    void end(long hold) {
        if (current.compareAndSet(hold, 0)) {
            tell();
        }
    }

    private CompletableFuture<Void> tell() {
        return tellLoops.apply(() -> current.get() != 0);
    }
}

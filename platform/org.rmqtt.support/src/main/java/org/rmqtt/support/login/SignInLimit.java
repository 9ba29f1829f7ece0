package org.rmqtt.support.login;

import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.rmqtt.support.toml.Canonical;

/**
 * Limits the rate of failed sign-ins. Correct ones never count: an attempt that exceeds the limit only if those in flight fail waits for
 * their results. Thread-safe; blocks.
 */
public final class SignInLimit {
    /** The burst of failures of one source with one name. */
    public static final int FAILURES_PER_NAME = 10;

    /** The burst of failures of one source. */
    public static final int FAILURES_PER_SOURCE = 60;

    /** Each occupies a thread of the HTTP server. */
    private static final int MAX_WAITING = 128;

    private final LongSupplier nanoClock;

    // guarded by this
    private final FailureBudget byName = new FailureBudget(FAILURES_PER_NAME, Duration.ofSeconds(30));
    private final FailureBudget bySource = new FailureBudget(FAILURES_PER_SOURCE, Duration.ofSeconds(2));
    private int waiting;

    /** The clock must be monotonic. */
    public SignInLimit(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** The source of a client's address. One IPv6 host has a whole /64, and the HTTP server writes all eight groups. */
    public static String network(String address) {
        return address.replaceFirst("(:\\p{XDigit}+){4}(%.*|])?$", "");
    }

    /**
     * Runs a check of credentials. It counts as a failure if it gives nothing, or throws.
     *
     * @throws LimitExceededException without running it
     */
    public <T> Optional<T> attempt(String source, String name, Supplier<Optional<T>> check)
            throws LimitExceededException {
        String key = source + " " + Canonical.digest(name);
        begin(source, key);
        Optional<T> result = Optional.empty();
        try {
            result = check.get();
            return result;
        } finally {
            end(source, key, result.isEmpty());
        }
    }

    private synchronized void begin(String source, String key) throws LimitExceededException {
        long now = nanoClock.getAsLong();
        while (!byName.hasRoom(key, now) || !bySource.hasRoom(source, now)) {
            if (byName.isSpent(key, now) || bySource.isSpent(source, now) || waiting >= MAX_WAITING) {
                throw new LimitExceededException();
            }
            waiting++;
            try {
                wait();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new LimitExceededException();
            } finally {
                waiting--;
            }
            now = nanoClock.getAsLong();
        }
        byName.begin(key);
        bySource.begin(source);
    }

    private synchronized void end(String source, String key, boolean hasFailed) {
        long now = nanoClock.getAsLong();
        byName.end(key, hasFailed, now);
        bySource.end(source, hasFailed, now);
        notifyAll();
    }
}

package org.rmqtt.api.retry;

import java.util.random.RandomGenerator;

/**
 * Decides when a failed message is retried, which receiver may get it, and when it becomes a dead letter. One instance serves one destination: a work
 * queue, or an entry of a bridge.
 *
 * <ul>
 *   <li>The failures of a message count once a later message has succeeded, unless the receiver is down.
 *   <li>A receiver is down when {@value #RETRY_BUDGET} different messages have failed in a row without counting.
 *   <li>A successful retry restarts the counts of the messages that failed in the same run, because that was an outage.
 * </ul>
 *
 * <p>The policy has no clock and does no I/O. Times are in any one unit. Not thread-safe.
 */
public final class FailurePolicy {
    /** A receiver gets one attempt per backoff after this many different messages have failed in a row without counting. */
    public static final int RETRY_BUDGET = 16;

    /** What follows from a failure. */
    public enum Verdict {
        RETRY,
        DEAD_LETTER
    }

    /** The failures between two successes. */
    private static final class Run {
        /** One of its messages has succeeded since. */
        boolean wasOutage;
    }

    /** The history of one message. */
    public static final class Attempts {
        private static final Run NONE = new Run();

        /** The run of its last failure. */
        private Run run = NONE;

        private long sequence;

        /** The attempt with which its count began. */
        private long firstSequence;

        /** The successes before that attempt failed. It may have waited in a window while they happened. */
        private long earlierSuccesses;

        private int failures;

        /** The failures that have counted, after the one with which the count began. */
        private int counted;

        private int backoffExponent;
        private long retryAt;

        /** A message that has not been sent. */
        public Attempts() {}

        /** All failures, whether they count or not. */
        public int failures() {
            return failures;
        }

        /** Whether a failure has counted against the message. */
        public boolean isBlamed() {
            return counted > 0;
        }

        /** The earliest time of the next attempt. Valid after a failed or inconclusive attempt. */
        public long retryAt() {
            return retryAt;
        }
    }

    /** The history of one consumer or server. */
    public static final class Receiver {
        private boolean isWorking;
        private boolean hasFailed;
        private boolean hasSucceeded;
        private long succeededSequence;

        private int failures;
        private int probes;
        private long readyAt;

        /** A receiver that has not been sent anything. */
        public Receiver() {}

        /** How many different messages have failed without counting since its last success. */
        public int failures() {
            return failures;
        }

        /** Whether it has ever accepted a message. */
        public boolean hasSucceeded() {
            return hasSucceeded;
        }

        /** Whether its last attempt has succeeded, and it is still available. */
        public boolean isWorking() {
            return isWorking;
        }

        /** Whether it has ever failed. */
        public boolean hasFailed() {
            return hasFailed;
        }

        /** Whether it has used up its {@linkplain #RETRY_BUDGET retry budget}. */
        public boolean isDown() {
            return failures >= RETRY_BUDGET;
        }

        /** Whether it may be sent a message now. */
        public boolean isReady(long now) {
            return !isDown() || now - readyAt >= 0;
        }
    }

    private final RandomGenerator random;
    private long minBackoff;
    private long maxBackoff;
    private Run run = new Run();
    private long sequence;

    /** The highest sequence number of a successful attempt. */
    private long succeededSequence;

    private long successes;
    private int workingReceivers;

    /** The backoff doubles from its minimum to its maximum, with jitter. */
    public FailurePolicy(long minBackoff, long maxBackoff, RandomGenerator random) {
        this.random = random;
        setBackoff(minBackoff, maxBackoff);
    }

    /** Changes the backoff of future failures. */
    public void setBackoff(long min, long max) {
        if (min < 0 || max < min) {
            throw new IllegalArgumentException("invalid backoff range: " + min + " to " + max);
        }
        minBackoff = min;
        maxBackoff = max;
    }

    /** Whether a receiver may get a message. One that has failed waits for a receiver that is known to work, if there is any. */
    public boolean suits(Attempts message, Receiver receiver) {
        return message.failures == 0 || receiver.isWorking || workingReceivers == 0;
    }

    /** A message is being sent. An attempt that the receiver never gets to needs no further call. */
    public void started(Attempts message, Receiver receiver, long now) {
        message.sequence = ++sequence;
        receiver.probes = receiver.isDown() ? receiver.probes + 1 : 0;
        pause(receiver, now);
    }

    /** The receiver has accepted a message. */
    public void succeeded(Attempts message, Receiver receiver, long now) {
        successes++;
        receiver.hasSucceeded = true;
        receiver.succeededSequence = Math.max(receiver.succeededSequence, message.sequence);
        succeededSequence = Math.max(succeededSequence, message.sequence);
        if (message.failures > 0) {
            message.run.wasOutage = true;
        }
        run = new Run();
        receiver.failures = 0;
        setWorking(receiver, true);
    }

    /** Whether there is evidence against a message, or has been at one of its failures. */
    public boolean isAccused(Attempts message) {
        return message.isBlamed() || hasEvidenceAgainst(message);
    }

    /** Whether a later message has succeeded since this one began to fail, and no outage explains its last failure. */
    public boolean hasEvidenceAgainst(Attempts message) {
        return message.failures > 0
                && !message.run.wasOutage
                && succeededSequence > message.firstSequence
                && successes > message.earlierSuccesses;
    }

    /**
     * The receiver has tried this very message, and has failed.
     *
     * @param maxFailures how many failures make a dead letter, including the first one; 1 needs no evidence
     */
    public Verdict failed(Attempts message, Receiver receiver, int maxFailures, long now) {
        boolean counts = maxFailures <= 1 || (hasEvidenceAgainst(message) && !receiver.isDown());
        boolean isRepeated = message.run == run;
        if (message.failures++ == 0 || message.run.wasOutage) {
            boolean wasSkipped = receiver.succeededSequence > message.sequence;
            message.counted = 0;
            message.firstSequence = message.sequence;
            message.earlierSuccesses = wasSkipped ? 0 : successes;
        }
        message.counted += counts ? 1 : 0;
        message.run = run;
        message.backoffExponent = isRepeated ? message.backoffExponent + 1 : 0;
        message.retryAt = now + backoff(message.backoffExponent);
        receiver.hasFailed = true;
        receiver.failures += counts || isRepeated ? 0 : 1;
        setWorking(receiver, false);
        pause(receiver, now);
        return counts && message.counted >= maxFailures - 1 ? Verdict.DEAD_LETTER : Verdict.RETRY;
    }

    /** An attempt has ended, and the receiver may not have tried the message. Only a message that has failed before gets a backoff. */
    public void inconclusive(Attempts message, long now) {
        message.retryAt = now + (message.failures == 0 ? 0 : backoff(++message.backoffExponent));
    }

    /** A receiver has left or is unresponsive. No message waits for it until it succeeds again. */
    public void unavailable(Receiver receiver) {
        setWorking(receiver, false);
    }

    private void setWorking(Receiver receiver, boolean isWorking) {
        if (receiver.isWorking != isWorking) {
            receiver.isWorking = isWorking;
            workingReceivers += isWorking ? 1 : -1;
        }
    }

    private void pause(Receiver receiver, long now) {
        if (receiver.isDown()) {
            receiver.readyAt = now + backoff(receiver.probes);
        }
    }

    private long backoff(int exponent) {
        if (exponent == 0) {
            return minBackoff;
        }
        long ceiling = (long) Math.min((double) maxBackoff, Math.scalb((double) Math.max(1, minBackoff), exponent));
        return Math.max(minBackoff, ceiling - random.nextLong(ceiling / 2 + 1));
    }
}

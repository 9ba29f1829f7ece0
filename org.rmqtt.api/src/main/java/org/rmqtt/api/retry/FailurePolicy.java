package org.rmqtt.api.retry;

import java.util.random.RandomGenerator;

/**
 * Decides when a failed message is retried, which receiver may get it, and when it becomes a dead letter. One instance serves one destination: a work
 * queue, or an entry of a bridge.
 *
 * <p>A failure counts against a message only if a message that was sent after it has succeeded. It does not count if another message of the same
 * streak of failures succeeds later, which shows an outage. Once a failure has counted, the next ones count until other messages fail too.
 *
 * <p>The policy has no clock and does no I/O. Times are in any one unit. Not thread-safe.
 */
public final class FailurePolicy {
    /** A receiver gets one attempt per backoff after this many consecutive failures that count against no message. */
    public static final int RETRY_BUDGET = 16;

    /** One failure may be a bad message. This many in a row suggest an outage. */
    private static final int OUTAGE_FAILURES = 2;

    /** What follows from a failure. */
    public enum Verdict {
        RETRY,
        DEAD_LETTER
    }

    /** The failures between two successes. */
    private static final class Streak {
        /** How many messages have failed without evidence against them. */
        int unexplained;

        /** One of its messages has succeeded since. */
        boolean wasOutage;
    }

    /** The history of one message. */
    public static final class Attempts {
        private static final Streak NONE = new Streak();

        private Streak streak = NONE;
        private long sequence;

        /** The first failed attempt that no success has followed yet. */
        private long failedSequence;

        private int failures;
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

        /** The earliest time of the next attempt. Valid after a failure. */
        public long retryAt() {
            return retryAt;
        }
    }

    /** The history of one consumer or server. */
    public static final class Receiver {
        private boolean isWorking;
        private int failures;
        private int probes;
        private long readyAt;

        /** A receiver that has not been sent anything. */
        public Receiver() {}

        /** Its consecutive failures that count against no message. */
        public int failures() {
            return failures;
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
    private Streak streak = new Streak();
    private long sequence;

    /** The highest sequence number of a successful attempt. */
    private long succeededSequence;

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
    public void succeeded(Attempts message, Receiver receiver) {
        succeededSequence = Math.max(succeededSequence, message.sequence);
        if (message.failures > 0) {
            message.streak.wasOutage = true;
        }
        streak = new Streak();
        receiver.failures = 0;
        setWorking(receiver, true);
    }

    /** Whether another message has succeeded since this one last failed, and that failure is not explained by an outage. */
    public boolean hasEvidenceAgainst(Attempts message) {
        return message.failures > 0 && succeededSequence > message.failedSequence && !message.streak.wasOutage;
    }

    /**
     * The receiver has tried this very message, and has failed.
     *
     * @param maxFailures how many failures make a dead letter; 1 needs no evidence
     */
    public Verdict failed(Attempts message, Receiver receiver, int maxFailures, long now) {
        boolean hasEvidence = hasEvidenceAgainst(message);
        boolean failsAlone = message.isBlamed() && !message.streak.wasOutage && streak.unexplained < OUTAGE_FAILURES;
        boolean counts = maxFailures <= 1 || ((hasEvidence || failsAlone) && !receiver.isDown());
        if (counts) {
            // the first evidence also confirms the failure before it
            message.counted += message.isBlamed() ? 1 : 2;
        } else {
            streak.unexplained += message.streak == streak ? 0 : 1;
            receiver.failures++;
            setWorking(receiver, receiver.isWorking && receiver.failures < OUTAGE_FAILURES);
            pause(receiver, now);
        }
        message.backoffExponent = hasEvidence || message.failures == 0 ? 0 : message.backoffExponent + 1;
        message.retryAt = now + backoff(message.backoffExponent);
        if (message.failures++ == 0 || succeededSequence > message.failedSequence) {
            message.failedSequence = message.sequence;
        }
        message.streak = streak;
        return counts && message.counted >= maxFailures ? Verdict.DEAD_LETTER : Verdict.RETRY;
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

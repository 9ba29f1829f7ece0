package org.rmqtt.api.retry;

import java.util.random.RandomGenerator;

/**
 * Decides when a failed message is retried, which receiver may get it, and when it becomes a dead letter. One instance serves one destination: a work
 * queue, or an entry of a bridge.
 *
 * <p>While receivers are <em>reliable</em>, a failure counts against a message if a message that was sent after it has succeeded, unless another
 * message of the same streak of failures succeeds later, which shows an outage. Its next failures count as long as no other message is in doubt.
 *
 * <p>A message that succeeds despite such evidence shows that receivers are <em>unreliable</em>. Until they have worked for a while, only
 * <em>strikes</em> count: failures at a receiver that has succeeded since the message's last strike.
 * An outage causes at most one, and a broken receiver none.
 *
 * <p>The policy has no clock and does no I/O. Times are in any one unit. Not thread-safe.
 */
public final class FailurePolicy {
    /** A receiver gets one attempt per backoff after this many consecutive failures that count against no message. */
    public static final int RETRY_BUDGET = 16;

    /** One failure may be a bad message. This many in a row suggest an outage. */
    private static final int OUTAGE_FAILURES = 2;

    /** So many times the limit of failures, in strikes, make a dead letter however unreliable the receivers are. */
    private static final long STRIKE_FACTOR = 3;

    /** Each strike of a message that then succeeds, as under a rate limit, raises that number by this much. */
    private static final long MARGIN_FACTOR = 4;

    private static final long MAX_MARGIN = 64;

    /** What follows from a failure. */
    public enum Verdict {
        RETRY,
        DEAD_LETTER
    }

    /** The failures between two successes. */
    private static final class Streak {
        /** A message without evidence against it was sent, so this may be an outage. */
        boolean isInDoubt;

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
        /** The successes before the receiver got to that attempt, which may have waited in its window. They are no evidence. */
        private long earlierSuccesses;

        private int failures;
        private int counted;
        private int strikes;
        private long successesAtStrike;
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
        /** The number of its last success among those of all receivers; 0 for none. */
        private long lastSuccess;

        private long successesAtFailure;
        private long succeededSequence;

        private int failures;
        private int probes;
        private long readyAt;

        /** A receiver that has not been sent anything. */
        public Receiver() {}

        /** Its consecutive failures that count against no message. */
        public int failures() {
            return failures;
        }

        /** Whether it has ever accepted a message. */
        public boolean hasSucceeded() {
            return lastSuccess > 0;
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
    private final long memory;
    private long minBackoff;
    private long maxBackoff;
    private Streak streak = new Streak();
    private long sequence;

    /** The highest sequence number of a successful attempt. */
    private long succeededSequence;

    private long successes;
    private int workingReceivers;
    /** Whether a message has recently succeeded after a failure. The outage may return: a rate limit is a series of short ones. */
    private boolean mayRelapse;

    private long recoveredAt;
    private boolean isUnreliable;
    private long unreliableUntil;
    /** The further strikes that a dead letter needs. */
    private long margin;

    private long marginUntil;

    /**
     * The backoff doubles from its minimum to its maximum, with jitter.
     *
     * @param memory for how long receivers count as unreliable after the last sign of that
     */
    public FailurePolicy(long minBackoff, long maxBackoff, long memory, RandomGenerator random) {
        this.random = random;
        this.memory = memory;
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
        streak.isInDoubt |= !isAccused(message);
        receiver.probes = receiver.isDown() ? receiver.probes + 1 : 0;
        pause(receiver, now);
    }

    /** The receiver has accepted a message. */
    public void succeeded(Attempts message, Receiver receiver, long now) {
        // only a success ends these, or they could end during an outage
        isUnreliable &= now - unreliableUntil < 0;
        mayRelapse &= now - recoveredAt < memory;
        if (isAccused(message) && message.strikes > 0) {
            unreliable(now);
            raiseMargin(message.strikes, now);
        }
        receiver.lastSuccess = ++successes;
        receiver.succeededSequence = Math.max(receiver.succeededSequence, message.sequence);
        succeededSequence = Math.max(succeededSequence, message.sequence);
        if (message.failures > 0) {
            message.streak.wasOutage = true;
            mayRelapse = true;
            recoveredAt = now;
        }
        streak = new Streak();
        receiver.failures = 0;
        setWorking(receiver, true);
    }

    /** A receiver has failed on a good message in a way that was not reported as a failure. */
    public void unreliable(long now) {
        isUnreliable = true;
        unreliableUntil = now + memory;
    }

    private void raiseMargin(int strikes, long now) {
        long wanted = Math.min(MAX_MARGIN, MARGIN_FACTOR * strikes);
        if (wanted >= margin(now)) {
            margin = wanted;
            marginUntil = now + memory;
        }
    }

    private long margin(long now) {
        return now - marginUntil < 0 ? margin : 0;
    }

    /** Whether there is evidence against a message, or has been at one of its failures. */
    public boolean isAccused(Attempts message) {
        return message.isBlamed() || hasEvidenceAgainst(message);
    }

    /** Whether another message has succeeded since this one last failed, and that failure is not explained by an outage. */
    public boolean hasEvidenceAgainst(Attempts message) {
        return message.failures > 0 && isOvertaken(message) && !message.streak.wasOutage;
    }

    private boolean isOvertaken(Attempts message) {
        return succeededSequence > message.failedSequence && successes > message.earlierSuccesses;
    }

    /**
     * The receiver has tried this very message, and has failed.
     *
     * @param maxFailures how many failures make a dead letter; 1 needs no evidence, and 2 does not wait for an outage to return
     */
    public Verdict failed(Attempts message, Receiver receiver, int maxFailures, long now) {
        boolean isStrike = receiver.lastSuccess > message.successesAtStrike
                && (receiver.failures < OUTAGE_FAILURES || isAccused(message));
        if (isStrike) {
            message.successesAtStrike = successes;
            message.strikes++;
        }
        boolean hasEvidence = hasEvidenceAgainst(message);
        boolean failsAlone = message.isBlamed() && !message.streak.wasOutage && !streak.isInDoubt;
        boolean isBroken = receiver.hasFailed && !receiver.hasSucceeded();
        boolean counts = maxFailures <= 1 || ((hasEvidence || failsAlone) && !isBroken && !receiver.isDown());
        if (counts) {
            // the first evidence also confirms the failure before it
            message.counted += message.isBlamed() ? 1 : 2;
        } else {
            receiver.failures++;
            setWorking(receiver, receiver.isWorking && receiver.failures < OUTAGE_FAILURES);
            pause(receiver, now);
        }
        message.backoffExponent = isStrike || message.failures == 0 ? 0 : message.backoffExponent + 1;
        message.retryAt = now + backoff(message.backoffExponent);
        if (message.failures++ == 0 || (isOvertaken(message) && !(isBroken && hasEvidence))) {
            boolean wasSkipped = receiver.succeededSequence > message.sequence;
            message.failedSequence = message.sequence;
            message.earlierSuccesses = wasSkipped ? 0 : Math.max(receiver.lastSuccess, receiver.successesAtFailure);
        }
        message.streak = streak;
        streak.isInDoubt |= !isAccused(message);
        boolean isDeadLetter = maxFailures <= 1
                || message.strikes >= STRIKE_FACTOR * maxFailures + margin(now)
                || (counts
                        && !isUnreliable
                        && (maxFailures == 2 || !mayRelapse)
                        && confirms(receiver, message, maxFailures));
        receiver.hasFailed = true;
        receiver.successesAtFailure = successes;
        return isDeadLetter ? Verdict.DEAD_LETTER : Verdict.RETRY;
    }

    /** If a message crashes each consumer, only new ones are left to confirm it. They may be broken, so they must outweigh all other failures. */
    private static boolean confirms(Receiver receiver, Attempts message, int maxFailures) {
        int surplus = message.counted - maxFailures;
        return receiver.hasSucceeded()
                ? surplus >= 0
                : message.strikes > 0 && surplus >= message.failures - message.counted;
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

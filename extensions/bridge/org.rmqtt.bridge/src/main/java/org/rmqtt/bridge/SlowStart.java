package org.rmqtt.bridge;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.bridge.Parcel.Stage;

/**
 * Finds the message that breaks a pipelined link. Messages that were in flight at repeated failures are sent in rounds of 1, 2, 4 and so on, until the
 * link fails with a single one in flight. The feed's window bounds a round. Confined to the thread of the bridge.
 */
final class SlowStart {
    private static final int MIN_LINK_FAILURES = 2;

    private final long timeoutNanos;
    private final List<Parcel> round = new ArrayList<>();
    private int roundSize = 1;
    private long deadlineNanos;
    private volatile boolean isActive;

    /** A round ends after the timeout at the latest, because a link may hold a message while its topic is missing. */
    SlowStart(long timeoutNanos) {
        this.timeoutNanos = timeoutNanos;
    }

    /** Whether a message may be waiting for the end of a round; any thread. */
    boolean isActive() {
        return isActive;
    }

    boolean admits(Parcel parcel, long now) {
        if (round.size() >= roundSize || (!round.isEmpty() && !isAffected(parcel))) {
            if (now - deadlineNanos < 0 && round.stream().anyMatch(sent -> sent.stage == Stage.IN_FLIGHT)) {
                return false;
            }
            roundSize = 2 * round.size();
            round.clear();
            isActive = false;
        }
        return true;
    }

    void sent(Parcel parcel, long now) {
        if (isAffected(parcel)) {
            isActive = true;
            round.add(parcel);
            deadlineNanos = now + timeoutNanos;
        }
    }

    void restart() {
        round.clear();
        roundSize = 1;
        isActive = false;
    }

    private static boolean isAffected(Parcel parcel) {
        return parcel.linkFailures >= MIN_LINK_FAILURES;
    }
}

package org.rmqtt.core.session;

import java.util.List;
import java.util.function.Supplier;
import org.rmqtt.api.connection.SendProgress;
import org.rmqtt.api.lease.QueueConsumer.Timeout;

/**
 * Measures how long each message in flight on one connection has waited without progress, for {@code message_retry_interval} and
 * {@code ack_timeout}. A timer restarts when the client acknowledges an earlier packet, and while the bytes up to the message's end are
 * arriving (as in RFC 6298, section 5.3). Progress behind a message does not restart its timer.
 *
 * <p>Sending and acknowledging only note a position; the timers are updated in periodic checks. They count those checks and read no clock, so a
 * pause of the broker makes nothing time out. Confined to the session's loop.
 */
final class AckTimers {
    private static final long NONE = Long.MAX_VALUE;

    private long lastPosition;

    /** The lowest position that was acknowledged since the last update. */
    private long lowestAcknowledged = NONE;

    private long highestAcknowledged;
    private long deliveredBytes;

    /** The timer of one message. Most are acknowledged before a check creates it. */
    static final class Timer {
        private boolean isRestarted = true;
        private long idleMillis;
        private boolean hasArrived;

        /** The message has arrived when so many bytes are delivered. */
        private long endOffset = NONE;
    }

    /** A PUBLISH or PUBREL has been sent, behind all earlier ones. */
    void sent(Inflight inflight) {
        inflight.position = ++lastPosition;
        inflight.timer = null;
    }

    /** The client may still answer the original in its turn, unless it has passed it over. */
    void retransmitted(Inflight inflight) {
        inflight.position = isPassedOver(inflight) ? ++lastPosition : inflight.position;
        inflight.timer = null;
    }

    /** The client has answered the last packet of a message. */
    void acknowledged(Inflight inflight) {
        if (inflight.position == 0) {
            // a held acknowledgement has counted when it arrived
            return;
        }
        lowestAcknowledged = Math.min(lowestAcknowledged, inflight.position);
        highestAcknowledged = Math.max(highestAcknowledged, inflight.position);
        inflight.position = 0;
    }

    /** The client has answered a duplicate. Unless that counted, the messages behind duplicates would be duplicated in turn. */
    void duplicateAcknowledged() {
        lowestAcknowledged = Math.min(lowestAcknowledged, highestAcknowledged);
    }

    long lastPosition() {
        return lastPosition;
    }

    long highestAcknowledged() {
        return highestAcknowledged;
    }

    boolean isPassedOver(Inflight inflight) {
        return inflight.position < highestAcknowledged;
    }

    /**
     * Begins a check: restarts the timers of the messages that have seen progress since the last one.
     *
     * @param awaited all messages that have a position
     * @param transport asked only if a timer is running, because that costs a system call
     */
    void update(List<Inflight> awaited, Supplier<SendProgress> transport) {
        boolean needsTransport = false;
        for (Inflight inflight : awaited) {
            Timer timer = inflight.timer == null ? new Timer() : inflight.timer;
            inflight.timer = timer;
            timer.isRestarted |= inflight.position > lowestAcknowledged;
            timer.hasArrived |= isPassedOver(inflight);
            needsTransport |= !timer.isRestarted && !timer.hasArrived;
        }
        lowestAcknowledged = NONE;
        if (needsTransport) {
            SendProgress progress = transport.get();
            awaited.forEach(inflight -> updateTransit(inflight.timer, progress));
            deliveredBytes = progress.deliveredBytes();
        }
    }

    private void updateTransit(Timer timer, SendProgress progress) {
        if (!timer.hasArrived) {
            boolean wasInTransit = timer.endOffset != NONE || progress.pendingBytes() > 0;
            timer.isRestarted |= wasInTransit && progress.deliveredBytes() > deliveredBytes;
            timer.endOffset = Math.min(timer.endOffset, progress.deliveredBytes() + progress.pendingBytes());
            timer.hasArrived = progress.deliveredBytes() >= timer.endOffset;
        }
    }

    /**
     * Advances the timer of a message by the period of its checks, and returns the milliseconds without progress.
     *
     * @param isReadPaused whether the acknowledgement may be waiting for the broker to read it
     */
    long advance(Inflight inflight, long periodMillis, boolean isReadPaused) {
        Timer timer = inflight.timer;
        if (timer.isRestarted) {
            timer.isRestarted = false;
            timer.idleMillis = 0;
        } else if (!isReadPaused || isPassedOver(inflight)) {
            timer.idleMillis += periodMillis;
        }
        return timer.idleMillis;
    }

    /** Whether a message whose timer is running has reached the client's host. */
    boolean hasArrived(Inflight inflight) {
        return inflight.timer.hasArrived;
    }

    /** What the client has probably done with a message that has timed out. */
    Timeout classify(Inflight inflight) {
        if (isPassedOver(inflight)) {
            return Timeout.PASSED_OVER;
        }
        return inflight.position == highestAcknowledged + 1 && hasArrived(inflight) ? Timeout.OLDEST : Timeout.WAITING;
    }
}

package org.rmqtt.core.session;

import java.util.concurrent.TimeUnit;
import org.rmqtt.api.mqtt.Origin;

/**
 * Orders the live messages of a new subscription behind its retained messages, and also those that the client publishes to itself. They overtake
 * when too many wait, or after a timeout. Live messages stay in order, so any other one takes them along. Confined to the session's loop.
 */
final class RetainedFirst {
    private static final int MAX_MESSAGES = 1000;
    private static final int MAX_BYTES = 1 << 20;
    private static final long TIMEOUT_SECONDS = 5;

    private final Outbound outbound;
    private final RetainedDebt retained;
    private final WaitingLine live;

    /** A bound was reached during the present replays. */
    private boolean isOvertaken;

    private boolean isReleasing;
    private int releases;

    RetainedFirst(Outbound outbound, RetainedDebt retained) {
        this.outbound = outbound;
        this.retained = retained;
        this.live = new WaitingLine(outbound);
    }

    /** Sends a live message, now or later. */
    void accept(Queued entry) {
        if (!isOvertaken && retained.isReplaying() && outbound.isLive()) {
            if (!followsRetained(entry)) {
                sendWaiting();
                send(entry);
                return;
            }
            // half of the session's queue stays free, so that waiting drops nothing
            int room = Math.min(MAX_MESSAGES, outbound.maxQueued() / 2) - outbound.queued() - live.size();
            if (outbound.session().inbox().stores(entry.qos())) {
                // its publisher waits for it to be persisted, and an inbox is sent in the order of its records
                retained.queueAhead(room);
            } else if (room > 0 && live.bytes() < MAX_BYTES && outbound.memory().admits(entry.message())) {
                delay(entry);
                return;
            }
        }
        release();
        send(entry);
    }

    /**
     * A client may publish a marker to itself, to find the end of the retained messages. Nothing overtakes what is queued ahead of a persisted
     * message, so any other such message follows them only if that can delay no other subscription.
     */
    private boolean followsRetained(Queued entry) {
        Session session = outbound.session();
        Origin origin = entry.message().origin();
        if (origin.kind() == Origin.Kind.CUSTOM && session.clientId().equals(origin.clientId())) {
            return true;
        }
        return (!session.inbox().stores(entry.qos()) || session.subscriptions() == 1)
                && retained.mayReplay(entry.message().topic());
    }

    private void delay(Queued entry) {
        if (live.isEmpty()) {
            int before = releases;
            outbound.session().loop().schedule(() -> timeOut(before), TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
        live.put(entry);
    }

    private void timeOut(int releasesBefore) {
        if (releases == releasesBefore) {
            release();
        }
    }

    boolean isEmpty() {
        return live.isEmpty();
    }

    /** Sends the live messages that wait. */
    void release() {
        isOvertaken = retained.isReplaying();
        sendWaiting();
    }

    private void sendWaiting() {
        if (isReleasing) {
            return;
        }
        releases++;
        isReleasing = true;
        try {
            while (!live.isEmpty()) {
                send(live.take());
            }
        } finally {
            isReleasing = false;
        }
    }

    private void send(Queued entry) {
        if (!entry.message().retain()) {
            retained.sendBefore(entry.message());
        }
        outbound.send(entry.message(), entry.qos(), entry.retain(), entry.subscriptionIds(), null, entry.share());
    }
}

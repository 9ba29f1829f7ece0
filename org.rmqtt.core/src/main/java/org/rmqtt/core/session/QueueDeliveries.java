package org.rmqtt.core.session;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.lease.QueueConsumer.Delivery;
import org.rmqtt.api.lease.QueueConsumer.Outcome;
import org.rmqtt.api.lease.QueueConsumer.Timeout;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.routing.LocalSubscription;

/**
 * Sends the messages of work queues to one connection. They share its window and rate with the session's own messages, which go first. They are
 * not in the inbox, and return to their queue when the connection ends. Confined to the session's loop.
 */
final class QueueDeliveries {
    private static final long MIN_CHECK_MILLIS = 100;
    private static final long MAX_CHECK_MILLIS = 1000;
    private static final int CHECKS_PER_TIMEOUT = 100;

    private final Outbound outbound;

    /** At most a window for each queue that the client reads. */
    private final Deque<Entry> unsent = new ArrayDeque<>();

    /** How many messages each subscription has in the window. */
    private final Map<TopicFilter, Integer> inFlightCounts = new LinkedHashMap<>(2);

    /** The period of the checks for timeouts. */
    private long checkMillis = MAX_CHECK_MILLIS;

    private boolean isCheckScheduled;
    private boolean hasProgressed;
    private boolean isClosed;

    /** A delivery, and the subscription that it is for. */
    static final class Entry {
        private final Delivery delivery;
        private final LocalSubscription subscription;

        /** 0 for none. */
        private long timeoutMillis;

        /** How long it has been unsent while no entry before it was sent or answered; -1 before the first check. */
        private long unsentMillis = -1;

        private long sentNanos;
        private boolean hasTimedOut;

        /** Null unless somebody waits for its end or timeout. */
        private @Nullable CompletableFuture<Boolean> settled;

        Entry(Delivery delivery, LocalSubscription subscription) {
            this.delivery = delivery;
            this.subscription = subscription;
        }

        TopicFilter filter() {
            return subscription.share().filter();
        }

        private boolean isTimed() {
            return timeoutMillis > 0 && !hasTimedOut;
        }

        private void timeOutAfter(long idleMillis, Timeout timeout) {
            if (isTimed() && idleMillis >= timeoutMillis) {
                hasTimedOut = true;
                delivery.timedOut(timeout);
                settle();
            }
        }

        void end(Outcome outcome) {
            delivery.end(outcome);
            settle();
        }

        private void settle() {
            if (settled != null) {
                settled.complete(true);
            }
        }
    }

    QueueDeliveries(Outbound outbound) {
        this.outbound = outbound;
        // a client that acknowledges late, on its next connection, should not hit another message
        outbound.inflightMessages().randomizePacketIds();
    }

    void add(Entry entry) {
        unsent.add(entry);
        setTimeout(entry, entry.delivery.timeout());
    }

    boolean hasUnsent() {
        return !unsent.isEmpty();
    }

    /** Sends as much as the client takes. */
    void write() {
        Session session = outbound.session();
        while (hasUnsent() && outbound.mayWrite(QoS.AT_LEAST_ONCE) && outbound.takeToken()) {
            Entry next = unsent.remove();
            hasProgressed = true;
            if (next.subscription.has(session, next.filter().text()) && next.delivery.begin()) {
                write(next, session);
            } else {
                next.end(Outcome.UNSENT);
            }
        }
    }

    private void write(Entry entry, Session session) {
        Environment env = session.context().env();
        Message message = entry.delivery.message();
        if (message.isExpired(env.currentTimeMillis())) {
            entry.end(Outcome.EXPIRED);
            return;
        }
        SubscriptionOptions options = entry.subscription.options();
        QoS qos = QoS.AT_LEAST_ONCE.min(options.qos()).min(message.qos());
        boolean retain = options.retainAsPublished() && message.retain();
        int[] ids = options.subscriptionId() == 0 ? null : new int[] {options.subscriptionId()};
        int packetId = qos == QoS.AT_MOST_ONCE ? 0 : outbound.inflightMessages().nextPacketId();
        Message shown = outbound.isWithheld(message) ? null : outbound.shown(message);
        if (shown == null || !outbound.connection().publish(shown, null, qos, retain, false, packetId, ids)) {
            entry.end(shown == null ? Outcome.FORBIDDEN : Outcome.UNDELIVERABLE);
            return;
        }
        session.context().clientEvents().delivered(session, message, qos, retain, packetId);
        if (packetId == 0) {
            entry.end(Outcome.ACKNOWLEDGED);
            return;
        }
        Inflight sent = new Inflight(packetId, message, qos, retain, ids, null);
        sent.ofQueue = entry;
        entry.sentNanos = env.nanoTime();
        inFlightCounts.merge(entry.filter(), 1, Integer::sum);
        outbound.inflightMessages().add(sent);
    }

    /** An entry has left the window. */
    void removed(Entry entry) {
        inFlightCounts.computeIfPresent(entry.filter(), (filter, count) -> count == 1 ? null : count - 1);
    }

    Set<TopicFilter> filtersInFlight() {
        return inFlightCounts.keySet();
    }

    /** The client has sent the PUBACK of an entry. A window that is being narrowed sends no other in its place. */
    void answered(Entry entry, Outcome outcome) {
        hasProgressed = true;
        entry.end(outcome);
    }

    private List<Inflight> inFlight() {
        return outbound.inflightMessages().window().inOrder().stream()
                .filter(sent -> sent.ofQueue != null)
                .toList();
    }

    /** Whether a message of a subscription is in flight that was sent after some time. */
    boolean hasInFlight(TopicFilter filter, long sinceNanos) {
        return inFlight().stream()
                .anyMatch(sent -> sent.ofQueue.filter().equals(filter) && sent.ofQueue.sentNanos - sinceNanos > 0);
    }

    /** Completes when the messages of a subscription that are in flight now have ended, or timed out with a new timeout. */
    CompletableFuture<Void> whenSettled(TopicFilter filter, Duration timeout) {
        List<CompletableFuture<?>> pending = new ArrayList<>();
        for (Inflight sent : inFlight()) {
            Entry entry = sent.ofQueue;
            if (entry.filter().equals(filter) && !entry.hasTimedOut) {
                entry.settled = entry.settled == null ? new CompletableFuture<>() : entry.settled;
                pending.add(entry.settled);
                setTimeout(entry, timeout);
            }
        }
        return CompletableFuture.allOf(pending.toArray(CompletableFuture<?>[]::new));
    }

    private void setTimeout(Entry entry, Duration timeout) {
        entry.timeoutMillis = timeout.toMillis();
        if (entry.isTimed()) {
            checkMillis = Math.max(MIN_CHECK_MILLIS, Math.min(checkMillis, entry.timeoutMillis / CHECKS_PER_TIMEOUT));
            scheduleCheck();
        }
    }

    private void scheduleCheck() {
        if (!isCheckScheduled) {
            isCheckScheduled = true;
            long period = checkMillis;
            outbound.session().loop().schedule(() -> checkTimeouts(period), period, TimeUnit.MILLISECONDS);
        }
    }

    private void checkTimeouts(long periodMillis) {
        isCheckScheduled = false;
        if (isClosed) {
            return;
        }
        AckTimers timers = outbound.inflightMessages().timers();
        boolean isReadPaused = outbound.session().connection().isReadPaused();
        boolean isAnyTimed = false;
        int abandoned = 0;
        for (Inflight sent : outbound.inflightMessages().updateTimers()) {
            if (sent.ofQueue != null) {
                long idleMillis = timers.advance(sent, periodMillis, isReadPaused);
                sent.ofQueue.timeOutAfter(idleMillis, timers.classify(sent));
                boolean isAbandoned = sent.ofQueue.hasTimedOut && idleMillis >= 2 * sent.ofQueue.timeoutMillis;
                abandoned += isAbandoned ? 1 : 0;
                isAnyTimed |= sent.ofQueue.timeoutMillis > 0 && !isAbandoned;
            }
        }
        if (abandoned >= outbound.inflightMessages().capacity()) {
            // only a PUBACK or a new connection frees the window [MQTT5-3.3.4-9]
            outbound.session()
                    .connection()
                    .expel(
                            ReasonCode.UNSPECIFIED_ERROR,
                            "its in-flight window is full of work queue messages that it has not acknowledged within ack_timeout");
            return;
        }
        // the session's own messages may overtake these for ever, so they do not count as progress
        for (Entry entry : unsent) {
            entry.unsentMillis = hasProgressed || entry.unsentMillis < 0 ? 0 : entry.unsentMillis + periodMillis;
            entry.timeOutAfter(entry.unsentMillis, Timeout.WAITING);
            isAnyTimed |= entry.isTimed();
        }
        hasProgressed = false;
        if (isAnyTimed) {
            scheduleCheck();
        }
    }

    /** The connection has ended. The oldest delivery ends first. */
    void close() {
        isClosed = true;
        boolean hasSentDisconnect = outbound.session().history().leaving() != null;
        for (Inflight sent : inFlight()) {
            outbound.inflightMessages().remove(sent);
            if (hasSentDisconnect) {
                sent.ofQueue.delivery.returned();
                sent.ofQueue.settle();
            } else {
                sent.ofQueue.end(Outcome.DISCONNECTED);
            }
        }
        while (hasUnsent()) {
            unsent.remove().end(Outcome.UNSENT);
        }
    }
}

package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.limits.budget.WorkAccount;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedSlot;

/**
 * The retained messages that a client is owed from when it subscribes until it has caught up. One that is published again
 * meanwhile is left to its live copy; if that is dropped, the client gets what is retained then. Confined to the session's
 * loop.
 */
final class RetainedDebt {
    private static final int MAX_MISSED = 1_000_000;

    /** Replays outlive their UNSUBSCRIBE until there are this many more of them than subscriptions. */
    private static final int MAX_UNSUBSCRIBED = 16;

    /** A live message is compared with this many pending filters, and with the one that equals its topic. */
    private static final int MAX_ORDERED_FILTERS = 1024;

    /** A session that moves cannot yield, so it matches for at most this many rounds of the work budget. */
    private static final int TRANSFER_ROUNDS = 4;

    /** So many topics that are not retained any more may be among those that were missed. */
    private static final int MOST_STALE = 1000;

    /** After this time live copies from other nodes have come whose retained ones have: both take the same lane. */
    private static final long LIVE_COPY_SECONDS = 1;

    /** A read fails while the storage plug-in is stopped, and is repeated at this interval. */
    private static final long RETRY_MILLIS = 1000;

    private final Session session;
    private final RetainedMessages store;
    private final WorkAccount account;
    private final RetainedFirst order;

    /** By {@link RetainedReplay#key}, in the order of the subscriptions. */
    private final Map<Object, RetainedReplay> replays = new LinkedHashMap<>(2);

    /** The first of those, or null if it has to be looked up. */
    private RetainedReplay current;
    /** The live copies that were dropped, the last one of each topic. */
    private final Map<String, Missed> missed = new LinkedHashMap<>(0);

    /** Whether something was left to a live copy that may not have come here yet. */
    private boolean leftToLive;

    private int waits;

    /** A retained message may pass through the queue, which is then drained while this is sending. */
    private boolean isSending;

    private boolean isReading;

    /** Set only while a finished read is being sent, so that a slow client holds no payloads; the rest is in the cache, or read again. */
    private Map<String, Message> justRead = Map.of();

    private record Missed(long number, QoS qos, int[] subscriptionIds) {}

    /** The message with a number in a slot, to be sent with at most a QoS. */
    record Pending(RetainedSlot slot, long number, QoS maxQos, int[] subscriptionIds) {}

    RetainedDebt(Session session, WorkAccount account) {
        this.account = account;
        this.session = session;
        this.store = session.context().services().retained();
        this.order = new RetainedFirst(session.outbound(), this);
    }

    /** A message has been routed to the session. */
    void acceptLive(Queued entry) {
        order.accept(entry);
    }

    /** Lets the live messages that wait overtake. */
    void releaseLive() {
        if (!order.isEmpty()) {
            order.release();
        }
    }

    boolean isReplaying() {
        return !replays.isEmpty();
    }

    /** Whether a pending replay may match a topic. With too many of them to compare, it may. */
    boolean mayReplay(String topic) {
        return replays.size() > MAX_ORDERED_FILTERS
                || replays.values().stream().anyMatch(replay -> replay.mayMatch(topic));
    }

    /** Queues up to so many pending messages now, as far as they are in memory and the loop's overdraft allows. */
    void queueAhead(int messages) {
        if (isSending) {
            return;
        }
        WorkAccount overdraft = session.context().delivery().budget().overdraft();
        isSending = true;
        try {
            for (int i = 0; i < messages; i++) {
                Pending next = peek(overdraft, session.context().env().currentTimeMillis());
                Message message = next == null ? null : next.slot().cached();
                if (message == null
                        || message.number() != next.number()
                        || !session.outbound().memory().admits(message)) {
                    return;
                }
                sent();
                overdraft.charge(Steps.STATE_CHANGE + Steps.ofDelivery(message));
                session.context().counters().add(Counter.DELIVERED_RETAINED);
                session.outbound().acceptRetained(message, next.maxQos().min(message.qos()), next.subscriptionIds());
            }
        } finally {
            isSending = false;
        }
    }

    /** The client has subscribed. The repeats of a filter whose replay is pending share one further replay. */
    void add(RetainedReplay replay) {
        RetainedReplay pending = replays.putIfAbsent(replay.key(), replay);
        if (pending != null) {
            pending.repeat = replay;
        }
    }

    void unsubscribed(String filter) {
        // they could be older than what a later subscription replays
        releaseLive();
        if (replays.size() > session.subscriptions() + MAX_UNSUBSCRIBED) {
            removeReplay(filter);
        }
    }

    /** Queues the pending retained message of a topic ahead of a newer message that does not replace it [MQTT-4.6.0-6]. */
    void sendBefore(Message live) {
        RetainedSlot slot = isSending || replays.isEmpty() ? null : store.current(live.topic());
        Message retained = slot == null ? null : slot.cached();
        if (retained == null) {
            return;
        }
        long now = session.context().env().currentTimeMillis();
        List<Pending> older = Stream.concat(
                        Stream.ofNullable(replays.get(live.topic())),
                        replays.values().stream().limit(MAX_ORDERED_FILTERS))
                .map(replay -> replay.take(slot, now))
                .filter(Objects::nonNull)
                .toList();
        for (Pending each : older) {
            session.context().counters().add(Counter.DELIVERED_RETAINED);
            session.outbound().acceptRetained(retained, each.maxQos().min(retained.qos()), each.subscriptionIds());
        }
    }

    private RetainedReplay currentReplay() {
        if (current == null) {
            current = replays.values().iterator().next();
        }
        return current;
    }

    private void removeReplay(Object key) {
        replays.remove(key);
        current = null;
    }

    /** A message that the client was to have was dropped, but not because it is too large. */
    void missed(Queued dropped) {
        Message message = dropped.message();
        if (!message.retain() || message.payload().length == 0) {
            return;
        }
        if (missed.size() >= store.count() + MOST_STALE) {
            missed.keySet().removeIf(topic -> store.current(topic) == null);
        }
        if (missed.size() < MAX_MISSED) {
            missed.put(message.topic(), new Missed(message.number(), dropped.qos(), dropped.subscriptionIds()));
        }
    }

    /** What is to go to another node with the session. */
    List<SessionContent.Owed> left() {
        List<SessionContent.Owed> left = new ArrayList<>();
        long now = session.context().env().currentTimeMillis();
        long steps =
                (long) TRANSFER_ROUNDS * session.context().delivery().budget().roundSteps();
        for (RetainedReplay replay : replays.values()) {
            steps = replay.left(left, steps, now);
        }
        missed.forEach((topic, copy) -> {
            RetainedSlot slot = store.current(topic);
            if (slot != null && slot.number() == copy.number()) {
                left.add(new SessionContent.Owed(List.of(topic), copy.qos(), copy.subscriptionIds()));
            }
        });
        left.removeIf(owed -> owed.topics().isEmpty());
        return left;
    }

    /** Sends as many messages as the client accepts; true when nothing is pending any more. */
    boolean send() {
        if (isSending) {
            return false;
        }
        isSending = true;
        try {
            boolean isSent = sendAll();
            if (!isReplaying()) {
                order.release();
            }
            return isSent && order.isEmpty() && session.outbound().queue().isEmpty() && missed.isEmpty() && isSettled();
        } finally {
            isSending = false;
        }
    }

    private boolean sendAll() {
        Outbound outbound = session.outbound();
        boolean isLink = session.kind().isSiteLink();
        long now = session.context().env().currentTimeMillis();
        for (Pending next = peek(account, now); next != null; next = peek(account, now)) {
            Message message = next.slot().cached();
            if (message != null && message.number() != next.number()) {
                // replaced this moment
                continue;
            }
            message = message == null ? justRead.get(next.slot().topic()) : message;
            if (message == null || message.number() != next.number()) {
                if (outbound.mayWrite(next.maxQos().min(next.slot().qos()))) {
                    read(
                            replays.isEmpty()
                                    ? List.of(next.slot())
                                    : currentReplay().batch());
                }
                return false;
            }
            QoS qos = next.maxQos().min(message.qos());
            if (!outbound.mayWrite(qos) || !outbound.takeToken()) {
                return false;
            }
            sent();
            account.charge(Steps.PACKET + Steps.ofDelivery(message));
            session.context().counters().add(Counter.DELIVERED_RETAINED);
            if (session.inbox().stores(qos)) {
                outbound.acceptRetained(message, qos, next.subscriptionIds());
                // QoS 2 messages wait in the queue for their commit, and a window of them can share one
                if (outbound.queued()
                        >= Math.max(
                                1, Math.min(outbound.inflightMessages().unusedWindow(), outbound.maxQueued() / 4))) {
                    return false;
                }
            } else if (!isLink || !LinkIds.hasCrossed(message.origin())) {
                outbound.write(message, qos, true, next.subscriptionIds(), null, null, null, 0);
            }
        }
        if (!replays.isEmpty() && account.suspend(WorkAccount.sourceOf(session.client()), outbound::drain)) {
            session.context().services().throttled().report(session.client(), ThrottleReason.RETAINED_MATCHING);
        }
        return replays.isEmpty();
    }

    /** Reads messages that are only in the journal, and goes on sending when they have come. */
    private void read(List<RetainedSlot> slots) {
        if (isReading) {
            return;
        }
        isReading = true;
        SessionLoop loop = session.loop();
        store.reader().read(slots, true, loop).whenComplete((found, failure) -> {
            if (failure == null) {
                loop.execute(() -> resume(found));
            } else {
                loop.schedule(() -> resume(Map.of()), RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }

    private void resume(Map<String, Message> found) {
        isReading = false;
        justRead = found;
        try {
            if (!session.isEnded()) {
                session.outbound().drain();
            }
        } finally {
            justRead = Map.of();
        }
    }

    /** What goes to the client next, and stays that until {@link #sent}; null if there is nothing now. */
    private Pending peek(WorkAccount payer, long now) {
        while (!replays.isEmpty()) {
            RetainedReplay replay = currentReplay();
            Pending next = replay.peek(now, payer);
            if (next != null || !replay.isDone()) {
                return next;
            }
            leftToLive |= replay.hasReplaced();
            removeReplay(replay.key());
            if (replay.repeat != null) {
                add(replay.repeat);
            }
        }
        for (Iterator<Map.Entry<String, Missed>> each = missed.entrySet().iterator(); each.hasNext(); each.remove()) {
            Map.Entry<String, Missed> entry = each.next();
            RetainedSlot slot = store.current(entry.getKey());
            Missed copy = entry.getValue();
            if (slot != null && slot.number() != copy.number()) {
                leftToLive = true;
            } else if (slot != null && !slot.isExpired(now)) {
                return new Pending(slot, copy.number(), copy.qos(), copy.subscriptionIds());
            }
        }
        return null;
    }

    /** What was next is on its way. */
    void sent() {
        if (replays.isEmpty()) {
            Iterator<String> first = missed.keySet().iterator();
            first.next();
            first.remove();
        } else {
            currentReplay().sent();
        }
    }

    /**
     * Whether the client has caught up; only when nothing is next and nothing waits in its queue. What was left to live copies
     * is not settled before they have come, and have not been dropped.
     */
    boolean isSettled() {
        if (leftToLive) {
            leftToLive = false;
            waits++;
            LoopDelivery here = session.context().delivery();
            session.loop().schedule(() -> here.whenHandedOver(this::handedOver), LIVE_COPY_SECONDS, TimeUnit.SECONDS);
        }
        return waits == 0;
    }

    private void handedOver() {
        session.completeDeferred();
        waits--;
        if (waits == 0) {
            session.outbound().drain();
        }
    }
}

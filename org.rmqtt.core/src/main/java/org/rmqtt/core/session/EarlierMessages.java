package org.rmqtt.core.session;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.limits.memory.LoopMemory;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.topic.DirectTopics;

/**
 * What was published before a client subscribed, from whoever keeps such messages. Everything newer waits until that has been said.
 * Confined to the session's loop.
 */
public final class EarlierMessages {
    /** For so long, the live copy of a stored message may still be in flight from another node. */
    private static final long IN_FLIGHT_MILLIS = 10_000;

    /** One subscription gets at most so many stored messages, which are in memory together. */
    private static final int MAX_MESSAGES = 100_000;

    private final Session session;

    /** The numbers of such messages that the client has got from the store. */
    private Set<Long> given = Set.of();

    /** How many commands and questions are under way. */
    private int awaited;

    EarlierMessages(Session session) {
        this.session = session;
    }

    /**
     * A client is about to subscribe: what comes by the new subscription is not to overtake what is older.
     *
     * @return to be run, on the loop, when the outcome has been dealt with
     */
    public static Runnable await(Session session) {
        if (!session.context().delivery().backlog().isOn()) {
            return () -> {};
        }
        EarlierMessages earlier = session.earlier();
        earlier.hold();
        return earlier::release;
    }

    /** A client has resumed a session, which may come from another node or process; the filters are as subscribed. */
    public static void resumed(Session session, List<String> filters) {
        if (isTracked(session)) {
            // so that the store hears of the session's end
            session.earlier();
            filters.forEach(text -> TopicFilter.parse(text)
                    .ifPresent(filter ->
                            session.context().delivery().backlog().resumed(session.clientId(), session, filter)));
        }
    }

    /** A client has acknowledged a message, or has been sent one with QoS 0. */
    static void received(Session session, Message message, Share share) {
        if (share == null && isTracked(session) && !DirectTopics.is(message.topic())) {
            session.context().delivery().backlog().received(session.clientId(), session, message);
        }
    }

    private static boolean isTracked(Session session) {
        return session.context().delivery().backlog().isOn()
                && !session.outbound().isFeed();
    }

    /** Whether the client has already got a live message from the store. */
    boolean hasGiven(Message message) {
        return !given.isEmpty() && given.contains(message.number());
    }

    private void hold() {
        awaited++;
        session.outbound().hold();
    }

    private void release() {
        awaited--;
        if (awaited == 0 && !session.residence().isRecovering()) {
            session.outbound().release();
        }
    }

    /**
     * The client has subscribed.
     *
     * @param isNew whether it did not subscribe to the filter before
     * @param index the index of the command
     * @param retained gives it the retained messages afterwards; null if it gets none
     */
    public void ask(TopicFilter filter, SubscriptionOptions options, boolean isNew, long index, Runnable retained) {
        LoopDelivery delivery = session.context().delivery();
        hold();
        int room = Math.min(
                MAX_MESSAGES,
                session.outbound().maxQueued() - session.outbound().queued());
        Share share = filter.isShared() ? new Share(filter) : null;
        // another node's store knows only what the client has acknowledged
        Set<Long> pending =
                isNew && share == null ? new OutboundContent(session.outbound()).unacknowledged() : Set.of();
        delivery.backlog()
                .subscribed(new MessageStore.Subscribed(
                        session.clientId(), session, filter, isNew, delivery.moment(index), Math.max(0, room)))
                // one that was routed while the subscription was made may come both ways: that of another loop is to be
                // here first
                .thenAccept(found -> session.loop()
                        .execute(() ->
                                delivery.whenHandedOver(() -> answered(found, pending, share, options, retained))));
    }

    private void answered(
            List<Message> found, Set<Long> pending, Share share, SubscriptionOptions options, Runnable retained) {
        if (session.isEnded()) {
            return;
        }
        session.completeDeferred();
        long now = session.context().env().currentTimeMillis();
        int[] ids = options.subscriptionId() == 0 ? null : new int[] {options.subscriptionId()};
        Set<Long> live = session.outbound().heldNumbers(share);
        live.addAll(pending);
        Set<Long> inFlight = new HashSet<>();
        for (Message message : affordable(found)) {
            boolean isOwn = options.noLocal()
                    && session.clientId().equals(message.origin().clientId());
            if (!isOwn
                    && live.add(message.number())
                    && !message.isExpired(now)
                    && (retained == null || !isRetained(message))) {
                session.outbound().acceptEarlier(message, options.qos().min(message.qos()), ids, share);
                if (share == null
                        && message.origin().nodeId()
                                != session.context().services().node().id()
                        && now - message.createdMillis() < IN_FLIGHT_MILLIS) {
                    inFlight.add(message.number());
                }
            }
        }
        rememberGiven(inFlight);
        release();
        if (retained != null) {
            retained.run();
        }
    }

    /** Without a journal, only the newest messages that fill half of the session's share; more would disconnect a clean session each time. */
    private List<Message> affordable(List<Message> found) {
        if (session.inbox().mayEvict()) {
            return found;
        }
        long bytes = session.context().delivery().memory().budget().free() / 4;
        int first = found.size();
        while (first > 0 && (bytes -= LoopMemory.weigh(found.get(first - 1))) >= 0) {
            first--;
        }
        found.subList(0, first)
                .forEach(message -> session.context().clientEvents().droppedForMemory(session, message));
        return found.subList(first, found.size());
    }

    private void rememberGiven(Set<Long> numbers) {
        if (numbers.isEmpty()) {
            return;
        }
        if (given.isEmpty()
                || given.size() > Math.min(MAX_MESSAGES, session.outbound().maxQueued())) {
            given = numbers;
        } else {
            given.addAll(numbers);
        }
        int size = given.size();
        // a later answer has its own timer
        session.loop()
                .schedule(
                        () -> given = given.size() == size ? Set.of() : given, IN_FLIGHT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** The session is over, and some messages have not reached the client. */
    void end(Set<Long> missed) {
        session.context().delivery().backlog().ended(session.clientId(), session, missed);
    }

    private boolean isRetained(Message message) {
        return session.context().services().retained().isCurrent(message);
    }
}

package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.delivery.PersistenceTracker;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.Subscription;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The policy {@link WhenFull#REJECT} for one session. At its limit the session subscribes to the note {@link Subscription#FULL}, by which every
 * node rejects publishers before it routes their messages. The messages that are in flight by then are queued above the limit. Confined to the
 * session's loop.
 */
final class QueueLimit {
    private static final Logger LOG = LoggerFactory.getLogger(QueueLimit.class);

    /** A full queue accepts messages again at this part of its limit. */
    private static final double RESUME = 0.9;

    private static final Command.Filter NOTE = new Command.Filter(
            TopicFilter.parse(Subscription.FULL).orElseThrow(), SubscriptionOptions.of(QoS.AT_MOST_ONCE));

    private final Outbound outbound;

    /** The publishers that wait until the note is committed; null unless it is being added. */
    private @Nullable List<PendingMessage> publishers;

    private boolean isSubmitted;
    private boolean isLogged;

    QueueLimit(Outbound outbound) {
        this.outbound = outbound;
    }

    private Session session() {
        return outbound.session();
    }

    /** Adds or removes the note if the queue has reached or left its limit. */
    void update() {
        WhenFull policy = outbound.queuePolicy().whenFull();
        if (isSubmitted
                || policy == null
                || session().isEnded()
                || session().residence().isRecovering()) {
            return;
        }
        boolean isNoted = session().rejectsPublishers();
        boolean isFull = policy == WhenFull.REJECT && (isNoted ? usage() > RESUME : usage() >= 1);
        if (isFull != isNoted) {
            isSubmitted = true;
            publishers = isFull ? new ArrayList<>() : null;
            // a standalone log would change the routing table amid a delivery
            session().loop().execute(() -> submit(isFull));
        }
    }

    /** The queue in relation to its nearest limit. */
    private double usage() {
        double usage = outbound.queuePolicy().usage();
        return usage == 0 || session().inbox().mayEvict() || outbound.queued() == 0
                ? usage
                : Math.max(usage, outbound.memory().usage());
    }

    /** The publisher of a message that is being routed waits for the note, so that no more than its window exceeds the limit. */
    void delayPublisher(Message message) {
        PendingMessage pending = publishers == null ? null : persistence().pending(message);
        if (publishers != null && pending != null) {
            pending.add();
            publishers.add(pending);
        }
    }

    private PersistenceTracker persistence() {
        return session().context().delivery().persistence();
    }

    private void submit(boolean isFull) {
        Session session = session();
        SessionServices services = session.context().services();
        if (isFull && !isLogged) {
            isLogged = true;
            LOG.warn(
                    "The queue of client {} is full: publishers of its topics are rejected until it drains",
                    session.clientId());
        }
        long number = session.nextCommandNumber();
        Command command = isFull
                ? new Command.Subscribe(
                        services.node(), session.clientId(), session.epoch(), number, List.of(NOTE), false)
                : new Command.Unsubscribe(
                        services.node(), session.clientId(), session.epoch(), number, List.of(Subscription.FULL));
        services.log().submit(command, reply -> session.loop().execute(() -> committed(reply)));
    }

    /** After a refusal, the next message or the periodic review tries again. */
    private void committed(CommandReply reply) {
        List<PendingMessage> waiting = publishers;
        publishers = null;
        isSubmitted = false;
        if (reply instanceof CommandReply.Subscribed subscribed) {
            session().setSubscriptions(subscribed.total());
        } else if (reply instanceof CommandReply.Unsubscribed unsubscribed) {
            session().setSubscriptions(unsubscribed.total());
        }
        if (waiting != null) {
            waiting.forEach(pending -> pending.done(persistence().journal()));
        }
    }
}

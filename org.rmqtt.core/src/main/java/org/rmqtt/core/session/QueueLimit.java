package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.PersistenceTracker;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.FullMarker;
import org.rmqtt.core.routing.DrainReserve;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes one session {@link Capacity#FULL}: at its limit with the policy {@link WhenFull#REJECT}, while it feeds a full node, by {@link MemoryOverflow}, or by {@link SessionSpace}. It
 * commits the {@link FullMarker}, by which every node rejects publishers. The messages that are in flight by then are queued above the limit.
 * Confined to the session's loop.
 */
final class QueueLimit {
    private static final Logger LOG = LoggerFactory.getLogger(QueueLimit.class);

    /** A full queue accepts messages again at this part of its limit. */
    private static final double RESUME = 0.9;

    /** The excess is lowered when the queue is this part of a reserve below it. */
    private static final double HYSTERESIS = 0.25;

    private final Outbound outbound;

    /** The publishers that wait until the marker is committed; null unless it is being added, or its excess raised. */
    private @Nullable List<PendingMessage> publishers;

    private boolean isSubmitted;
    private boolean isLogged;
    private boolean isMarkedAsLarge;
    private boolean isMarkedForMemory;

    /** The size of the queue at its limit; negative unless it is full. */
    private double limitMessages = -1;

    private double limitBytes;

    QueueLimit(Outbound outbound) {
        this.outbound = outbound;
    }

    private Session session() {
        return outbound.session();
    }

    /** Adds or removes the marker if the queue has reached or left its limit, and updates the excess in it. */
    void update() {
        // the queue for a peer in a broadcast cluster has no configured policy
        WhenFull policy = session().kind() instanceof SessionKind.PeerQueue
                ? WhenFull.DROP_OLDEST
                : outbound.queuePolicy().whenFull();
        if (isSubmitted || session().isEnded() || session().residence().isRecovering()) {
            return;
        }
        boolean isNoted = session().rejectsPublishers();
        boolean isLarge = SessionSpace.isQueueTooLarge(session());
        boolean lacksMemory = outbound.capacity().memoryUsage() >= (isNoted ? RESUME : 1);
        isMarkedAsLarge = isLarge || (isNoted && isMarkedAsLarge);
        isMarkedForMemory = lacksMemory || (isNoted && isMarkedForMemory);
        if (policy == null && !isMarkedAsLarge && !isMarkedForMemory) {
            // only the plug-in of the feed knows its other limits
            return;
        }
        boolean isFull = isLarge
                || lacksMemory
                || (policy == WhenFull.REJECT && (isNoted ? usage() > RESUME : usage() >= 1))
                || (policy != null && outbound.capacity().feedsFullNode());
        limitMessages = isFull ? limitMessages : -1;
        int noted = isNoted ? notedExcess() : FullMarker.NO_EXCESS;
        int excess = isFull ? excess(noted) : FullMarker.NO_EXCESS;
        if (isFull != isNoted || excess != noted) {
            isSubmitted = true;
            publishers = isFull && (!isNoted || excess > noted) ? new ArrayList<>() : null;
            // a standalone log would change the routing table amid a delivery
            session().loop().execute(() -> submit(isFull, excess));
        }
    }

    private int notedExcess() {
        return session()
                .context()
                .delivery()
                .routing()
                .full()
                .reportedExcess(session().clientId());
    }

    /** By how many whole {@linkplain DrainReserve reserves} the full queue exceeds its limit. */
    private int excess(int noted) {
        if (!session().inbox().isPersistent() || !persistence().journal().node().isOn()) {
            return FullMarker.NO_EXCESS;
        }
        double messages = (double) SessionSpace.queuedMessages(session());
        double bytes = (double) SessionSpace.queuedBytes(session());
        if (limitMessages < 0) {
            // after a restart or failover, it may be far above its limit already
            double usage = Math.max(1, outbound.queuePolicy().usage());
            limitMessages = messages / usage;
            limitBytes = bytes / usage;
        }
        double reserves = Math.max(
                (messages - limitMessages) / DrainReserve.MAX_MESSAGES, (bytes - limitBytes) / DrainReserve.MAX_BYTES);
        return Math.max(0, (int) (reserves < noted ? reserves + HYSTERESIS : reserves));
    }

    /** The queue in relation to its nearest limit. */
    private double usage() {
        double usage = outbound.queuePolicy().usage();
        return usage == 0 || session().inbox().mayEvict() || outbound.queued() == 0
                ? usage
                : Math.max(usage, outbound.memory().usage());
    }

    /** The publisher of a message that is being routed waits for the marker, so that no more than its window exceeds the limit. */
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

    private void submit(boolean isFull, int excess) {
        Session session = session();
        SessionServices services = session.context().services();
        if (isFull && !isLogged) {
            isLogged = true;
            LOG.warn(
                    "The queue of client {} {}: publishers of its topics are rejected until it drains",
                    session.clientId(),
                    outbound.capacity().feedsFullNode()
                            ? "needs a node whose storage is full"
                            : isMarkedAsLarge
                                    ? "has more than a tenth of a store that is nearly full (GET /api/v1/space)"
                                    : isMarkedForMemory
                                            ? "is full, because it has no session storage and has used up its share of mqtt.max_memory_percent"
                                            : "is full");
        }
        long number = session.nextCommandNumber();
        Command command = FullMarker.command(
                isFull ? Capacity.FULL : Capacity.AVAILABLE,
                excess,
                services.node(),
                session.clientId(),
                session.epoch(),
                number);
        services.log().submit(command, reply -> session.loop().execute(() -> committed(reply)));
    }

    /** After a refusal, the next message or the periodic review tries again. */
    private void committed(CommandReply reply) {
        List<PendingMessage> waiting = publishers;
        publishers = null;
        isSubmitted = false;
        switch (reply) {
            case CommandReply.Subscribed subscribed -> session().setSubscriptions(subscribed.total());
            case CommandReply.Unsubscribed unsubscribed -> session().setSubscriptions(unsubscribed.total());
            default -> {}
        }
        if (waiting != null) {
            waiting.forEach(pending -> pending.done(persistence().journal()));
        }
    }
}

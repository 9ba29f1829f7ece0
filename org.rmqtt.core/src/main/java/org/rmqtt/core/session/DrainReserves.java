package org.rmqtt.core.session;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.routing.CapacityTable;
import org.rmqtt.core.routing.DrainReserve;
import org.rmqtt.core.routing.FullSessions;
import org.rmqtt.core.routing.RoutingTable;

/**
 * Lets a client that drains a full queue or disk publish above the limits. Its acknowledgements wait behind its messages, so pausing it would be
 * a deadlock. Called on the session's loop.
 *
 * <p>A persisted queue holds such a client back only while it is further above its limit than the client's own queue. A pipeline thus stops one
 * {@link DrainReserve} above the limit, while among queues that feed each other the consumers of one always continue. A disk, or a queue that is only
 * in memory, lends a single reserve.
 */
public final class DrainReserves {
    private DrainReserves() {}

    /** What happens to a message for a full queue or disk. */
    public enum Verdict {
        /** It is accepted above the limit. */
        ACCEPT,
        /** Its publisher is paused or refused like any other. */
        BACKPRESSURE,
        /** A reserve is used up, and pausing the publisher would be a deadlock: it is refused or disconnected. */
        REFUSE
    }

    /** What {@link #borrow} would return. */
    public static Verdict check(Session session, Message message, boolean isDelayed) {
        return decide(session, message, isDelayed, new HashSet<>());
    }

    /** Decides on a message, and charges an accepted one to the reserve of everything full that it goes to. */
    public static Verdict borrow(Session session, Message message, boolean isDelayed) {
        Set<DrainReserve> targets = new HashSet<>();
        Verdict verdict = decide(session, message, isDelayed, targets);
        if (verdict == Verdict.ACCEPT) {
            targets.forEach(reserve -> reserve.borrow(FeedQueue.bytesOf(message)));
        }
        return verdict;
    }

    /** Adds the reserves that the message needs to {@code targets}. */
    private static Verdict decide(Session session, Message message, boolean isDelayed, Set<DrainReserve> targets) {
        Set<DrainReserve> sources = sources(session);
        boolean drainsStorage = drainsStorage(session);
        if (sources.isEmpty() && !drainsStorage) {
            return Verdict.BACKPRESSURE;
        }
        LoopDelivery delivery = session.context().delivery();
        DrainReserve storage = delivery.routing().capacity().storageReserve();
        targets.addAll(delivery.reservesFor(session.clientId(), message.topic(), isDelayed || message.retain()));
        boolean feedsItself = !Collections.disjoint(sources, targets);
        if (feedsItself && drainsStorage) {
            // the routes do not show that a follower of its queue is full
            targets.add(storage);
        }
        if (targets.contains(storage)) {
            // the count does not survive a restart, and misses what was in flight when the journal became full
            storage.raiseTo(journal(session).excessBytes());
        }
        int ownExcess = sources.stream().mapToInt(DrainReserve::excess).max().orElse(0);
        List<DrainReserve> usedUp = targets.stream()
                .filter(target -> target.excess() > (target.isPersisted() ? ownExcess : 0))
                // the consumer's own queue may have grown on another thread meanwhile
                .filter(target -> !(target.isPersisted() && sources.contains(target)))
                .toList();
        if (usedUp.isEmpty()) {
            return Verdict.ACCEPT;
        }
        return drainsStorage
                        || usedUp.stream().anyMatch(target -> target.excess() <= ownExcess)
                        || (feedsItself && usedUp.contains(storage))
                ? Verdict.REFUSE
                : Verdict.BACKPRESSURE;
    }

    /** The reserves of the full queues that a client consumes from. A worker that has unsubscribed may still have jobs in flight. */
    private static Set<DrainReserve> sources(Session session) {
        FullSessions full = session.context().delivery().routing().full();
        Set<DrainReserve> sources = new HashSet<>();
        if (!full.isEmpty()) {
            full.consumedBy(session.clientId()).forEach(sources::add);
            session.outbound()
                    .queuesInFlight()
                    .forEach(queue -> full.reserveOf(queue).forEach(sources::add));
        }
        return sources;
    }

    private static boolean drainsStorage(Session session) {
        return isAnyStorageFull(session)
                && session.outbound().inflightMessages().window().anyMatch(sent -> isOnFullStorage(session, sent));
    }

    private static boolean isAnyStorageFull(Session session) {
        NodeJournal journal = journal(session);
        return journal.isUnwritable() || !journal.clusterCapacity().isAvailable();
    }

    private static boolean isOnFullStorage(Session session, Inflight sent) {
        NodeJournal journal = journal(session);
        CapacityTable capacity = session.context().delivery().routing().capacity();
        if (sent.ofQueue != null) {
            return journal.isReplicated() ? capacity.isOnFullNode(sent.ofQueue.filter()) : journal.isUnwritable();
        }
        return sent.stored != null && (journal.isUnwritable() || capacity.isOnFullNode(session.clientId()));
    }

    private static NodeJournal journal(Session session) {
        return session.context().delivery().persistence().journal().node();
    }

    /** The client has acknowledged a message, which makes room where it was stored. */
    static void repay(Session session, Inflight sent) {
        RoutingTable routing = session.context().delivery().routing();
        FullSessions full = routing.full();
        if (!full.isEmpty()) {
            (sent.ofQueue == null ? full.reserveOf(session.clientId()) : full.reserveOf(sent.ofQueue.filter()))
                    .forEach(reserve -> reserve.repay(FeedQueue.bytesOf(sent.message)));
        }
        DrainReserve storage = routing.capacity().storageReserve();
        if (storage.isUsed()) {
            if (!isAnyStorageFull(session)) {
                storage.clear();
            } else if (isOnFullStorage(session, sent)) {
                storage.repay(FeedQueue.bytesOf(sent.message));
            }
        }
    }
}

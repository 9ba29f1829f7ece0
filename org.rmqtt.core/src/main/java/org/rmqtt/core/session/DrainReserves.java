package org.rmqtt.core.session;

import java.util.Set;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.routing.CapacityTable;
import org.rmqtt.core.routing.DrainReserve;
import org.rmqtt.core.routing.FullSessions;
import org.rmqtt.core.routing.RoutingTable;

/**
 * Lets a client that drains a full queue or disk publish above the limits. Its acknowledgements wait behind its messages, so pausing it would be
 * a deadlock. It need not drain the queue that it publishes to, because two full queues may feed each other. Called on the session's loop.
 */
public final class DrainReserves {
    private DrainReserves() {}

    /** Whether {@link #borrow} would succeed. */
    public static boolean mayBorrow(Session session, Message message, boolean isDelayed) {
        return available(session, message, isDelayed) != null;
    }

    /** Charges a message to the reserve of everything full that it goes to; false if the client drains nothing, or a reserve is used up. */
    public static boolean borrow(Session session, Message message, boolean isDelayed) {
        Set<DrainReserve> reserves = available(session, message, isDelayed);
        if (reserves != null) {
            reserves.forEach(reserve -> reserve.borrow(FeedQueue.bytesOf(message)));
        }
        return reserves != null;
    }

    private static @Nullable Set<DrainReserve> available(Session session, Message message, boolean isDelayed) {
        LoopDelivery delivery = session.context().delivery();
        if (!delivery.routing().full().isConsumer(session.clientId()) && !drainsStorage(session)) {
            return null;
        }
        Set<DrainReserve> reserves = delivery.reservesFor(message.topic(), isDelayed || message.retain());
        return reserves.stream().allMatch(DrainReserve::hasRoom) ? reserves : null;
    }

    private static boolean drainsStorage(Session session) {
        return isAnyStorageFull(session)
                && session.outbound().inflightMessages().window().inOrder().stream()
                        .anyMatch(sent -> isOnFullStorage(session, sent));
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

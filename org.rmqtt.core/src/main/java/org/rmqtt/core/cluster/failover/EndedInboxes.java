package org.rmqtt.core.cluster.failover;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.replication.ReplicaSet;
import org.rmqtt.core.cluster.replication.ReplicaStore;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.InboxPlace;

/**
 * A session that ends passes its shared messages on to other members, but its primary may still lack them. The other nodes therefore
 * retain their replicas of such an inbox until the primary releases them. Thread-safe.
 */
final class EndedInboxes {
    /** A primary that has crashed releases nothing, so a replica is dropped when nothing was fetched from it for so long. */
    private static final long IDLE_MINUTES = 10;

    private final long ownNode;
    private final ReplicaStore store;
    private final ContentLink link;
    private final ScheduledExecutorService timer;
    private final Map<Long, ScheduledFuture<?>> timeouts = new ConcurrentHashMap<>();

    EndedInboxes(long ownNode, ReplicaStore store, ContentLink link, ScheduledExecutorService timer) {
        this.ownNode = ownNode;
        this.store = store;
        this.link = link;
        this.timer = timer;
    }

    /** Whether the primary of an inbox may lack entries. */
    static boolean mayLackEntries(InboxPlace place, long primary) {
        return place.isBackfilling() || !place.copies().contains(primary);
    }

    /** A session of another node is ending. */
    void retain(InboxPlace last) {
        if (last.validUpTo(ownNode) > 0 && store.has(last.id())) {
            store.retain(last);
            restartTimeout(last.id());
        }
    }

    /** The last place of an inbox from which its primary fetches; null if it is not retained. */
    @Nullable
    InboxPlace fetchedFrom(long inbox) {
        InboxPlace last = store.retained(inbox);
        if (last != null) {
            restartTimeout(inbox);
        }
        return last;
    }

    private void restartTimeout(long inbox) {
        cancel(timeouts.put(inbox, timer.schedule(() -> release(inbox), IDLE_MINUTES, TimeUnit.MINUTES)));
    }

    private static void cancel(@Nullable ScheduledFuture<?> timeout) {
        if (timeout != null) {
            timeout.cancel(false);
        }
    }

    void release(long inbox) {
        cancel(timeouts.remove(inbox));
        store.release(inbox);
    }

    /** A session of this node has been removed at a log index: releases the other replicas when it has read its queue. */
    void releaseWhenDrained(Session session, InboxPlace last, long index) {
        SessionLoop loop = session.loop();
        Runnable release = () -> last.holders().stream()
                .filter(node -> node != ownNode)
                .forEach(node -> link.release(loop, node, session.clientId(), last, index));
        loop.execute(() -> {
            ReplicaSet replicas = LocalPrimaries.replicasOf(session);
            if (replicas == null) {
                release.run();
            } else {
                replicas.whenEnded(release);
            }
        });
    }
}

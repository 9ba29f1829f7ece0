package org.rmqtt.core.cluster.failover;

import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.TreeMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.cluster.replication.ReplicaSet;
import org.rmqtt.core.cluster.replication.ReplicaStore;
import org.rmqtt.core.inbox.Owner;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.session.DropCause;
import org.rmqtt.core.session.GroupHandover;
import org.rmqtt.core.session.GroupHandovers;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.StateObserver.Removal;
import org.rmqtt.wire.BackfillProto;

/**
 * Fails a {@link GroupHandover} over. When a session ends, the nodes that have a replica of its inbox stand by until the active node
 * releases them. That is the primary at first, and it reports its progress. If it is gone or lacks entries, another one continues from the
 * last report. Two active nodes cause duplicates, but no loss. Thread-safe; nothing blocks.
 */
final class EndedInboxes implements GroupHandovers.Replicas {
    /** A primary of an earlier release reports nothing, so a replica is dropped when nothing was fetched from it for so long. */
    private static final long IDLE_MILLIS = TimeUnit.MINUTES.toMillis(10);

    /** The nodes that stand by take their turns so far apart, and stay as they are if an earlier one has reported. */
    private static final long TURN_MILLIS = 2000;

    /** A node that joins waits so long for the report of a node that has continued meanwhile. */
    private static final long JOIN_MILLIS = 5000;

    /** An active node reports every second. One that has not for so long may be standing by itself. */
    private static final long SILENCE_MILLIS = 60_000;

    /** So many finished hand-overs are repeated to a node that comes up. */
    private static final int MAX_FINISHED = 256;

    private static final int MAX_REPLAYED = 4096;

    private final long ownNode;
    private final ReplicaStore store;
    private final ContentLink link;
    private final PeerHub hub;
    private final GroupHandovers handovers;
    private final ScheduledExecutorService timer;

    // guarded by this
    private final Map<Long, Standby> standbys = new TreeMap<>();
    private final Queue<Long> finished = new ArrayDeque<>();

    /** The last sessions that have ended while this node was not a member, although it had a replica. */
    private final SequencedMap<Long, Standby> replayed = new LinkedHashMap<>();

    /** The log index of the last end. A node that gets a report must have applied that. */
    private volatile long endIndex;

    /** An inbox for which another node is active, or may be. Its records are in the store or in a hand-over. */
    private static final class Standby {
        final long inbox;
        final String clientId;
        final DropCause cause;
        final Owner.Role role;

        /** The node that is active; 0 if none is known. */
        long active;

        long passedUpTo;
        boolean hasReport;

        @Nullable
        ScheduledFuture<?> timeout;

        Standby(long inbox, String clientId, DropCause cause, Owner.Role role) {
            this.inbox = inbox;
            this.clientId = clientId;
            this.cause = cause;
            this.role = role;
        }

        void setTimeout(@Nullable ScheduledFuture<?> next) {
            if (timeout != null) {
                timeout.cancel(false);
            }
            timeout = next;
        }
    }

    EndedInboxes(
            long ownNode,
            ReplicaStore store,
            ContentLink link,
            PeerHub hub,
            GroupHandovers handovers,
            ScheduledExecutorService timer) {
        this.ownNode = ownNode;
        this.store = store;
        this.link = link;
        this.hub = hub;
        this.handovers = handovers;
        this.timer = timer;
    }

    // ---- the end of a session

    /** A session is ending at a log index, before the store drops its replica; the applier. */
    synchronized void onRemoved(ClientRecord client, InboxPlace last, Removal why, long index) {
        endIndex = index;
        // a backfill waits for the answer of every holder, even of an empty one
        boolean mayBackfill =
                last.isBackfilling() || !last.copies().contains(client.owner().id());
        if (last.validUpTo(ownNode) > 0 && (mayBackfill ? store.has(last.id()) : store.mayHaveEntries(last.id()))) {
            store.retain(last);
            Standby standby = standbyOf(client, last, why);
            standbys.put(last.id(), standby);
            awaitFirstReport(standby);
        }
    }

    /** The same while this node is not a member. Its journal may not be recovered yet. */
    synchronized void onReplayed(ClientRecord client, InboxPlace last, Removal why) {
        if (last.validUpTo(ownNode) > 0) {
            replayed.put(last.id(), standbyOf(client, last, why));
            if (replayed.size() > MAX_REPLAYED) {
                replayed.pollFirstEntry();
            }
        }
    }

    private Standby standbyOf(ClientRecord client, InboxPlace last, Removal why) {
        DropCause cause = switch (why) {
            case CLEAN_START -> DropCause.SESSION_REPLACED;
            case EXPIRED -> DropCause.SESSION_EXPIRED;
            case EVICTED -> DropCause.SESSION_EVICTED;
            case TERMINATED -> DropCause.DELETED;
            case DISCONNECTED, NODE_LEFT, LOST -> DropCause.SESSION_ENDED;
        };
        Owner.Role role = last.copies().contains(ownNode) ? Owner.Role.STANDBY : Owner.Role.DONOR;
        Standby standby = new Standby(last.id(), client.clientId(), cause, role);
        standby.active = client.owner().id();
        return standby;
    }

    private void awaitFirstReport(Standby standby) {
        standby.setTimeout(timer.schedule(() -> release(standby.inbox), IDLE_MILLIS, TimeUnit.MILLISECONDS));
    }

    /** The session that has been removed was on this node. Called after its loop has been told to end it. */
    void onRemovedHere(@Nullable Session session, InboxPlace last) {
        SessionLoop loop = session == null ? hub.loop(0) : session.loop();
        loop.execute(() -> loop.afterInput(() -> {
            ReplicaSet replicas = session == null ? null : LocalPrimaries.replicasOf(session);
            if (replicas == null) {
                // it has ended before its recovery
                onPrimaryLacks(last, loop);
            } else {
                replicas.whenEnded(() -> releaseUnlessHandedOver(last, replicas, loop));
            }
        }));
    }

    private synchronized void onPrimaryLacks(InboxPlace last, SessionLoop loop) {
        Standby standby = standbys.get(last.id());
        if (standby != null && standby.role == Owner.Role.STANDBY) {
            takeOver(standby);
        } else {
            send(loop, last.holders(), last.id(), BackfillProto.newBuilder().setResigns(true));
            onResigned(ownNode, last.id());
        }
    }

    private void releaseUnlessHandedOver(InboxPlace last, ReplicaSet replicas, SessionLoop loop) {
        if (!replicas.isHandedOver()) {
            release(last.id());
            send(loop, last.holders(), last.id(), BackfillProto.newBuilder().setRelease(true));
        }
    }

    // ---- this node is active

    @Override
    public void onProgress(GroupHandover handover, long upTo) {
        sendToAll(
                handover.loop(),
                handover.id(),
                BackfillProto.newBuilder().setHandsOver(true).setPassedUpTo(upTo));
    }

    @Override
    public synchronized void onFinished(GroupHandover handover, boolean isComplete) {
        forget(handover.id());
        if (isComplete) {
            noteFinished(handover.id());
        }
        sendToAll(
                handover.loop(),
                handover.id(),
                BackfillProto.newBuilder().setRelease(isComplete).setResigns(!isComplete));
    }

    private void noteFinished(long inbox) {
        finished.add(inbox);
        if (finished.size() > MAX_FINISHED) {
            finished.remove();
        }
    }

    /** A node that has restarted no longer knows which others have a replica. */
    private void sendToAll(SessionLoop loop, long inbox, BackfillProto.Builder report) {
        send(loop, hub.peers().stream().map(NodeRef::id).toList(), inbox, report);
    }

    private void send(SessionLoop loop, List<Long> nodes, long inbox, BackfillProto.Builder report) {
        long index = Math.max(endIndex, hub.applied());
        nodes.stream()
                .filter(node -> node != ownNode)
                .forEach(node -> link.reportHandover(loop, node, inbox, report.build(), index));
    }

    /** A node has come up, and does not know what has become of its replicas. */
    synchronized void onNodeUp(long node) {
        List<Long> inboxes = List.copyOf(finished);
        if (!inboxes.isEmpty()) {
            SessionLoop loop = hub.loop(0);
            loop.execute(() -> inboxes.forEach(inbox ->
                    send(loop, List.of(node), inbox, BackfillProto.newBuilder().setRelease(true))));
        }
    }

    /** This node has dropped inboxes whose end it has not observed. If it was their primary, a follower waits for its report. */
    void resign(List<Long> inboxes) {
        if (!inboxes.isEmpty()) {
            SessionLoop loop = hub.loop(0);
            loop.execute(() -> inboxes.forEach(
                    inbox -> sendToAll(loop, inbox, BackfillProto.newBuilder().setResigns(true))));
        }
    }

    // ---- this node stands by

    /** The last place of an inbox from which its primary fetches; null if it is not retained. */
    synchronized @Nullable InboxPlace fetchedFrom(long inbox) {
        Standby standby = standbys.get(inbox);
        if (standby != null && !standby.hasReport && standby.active != 0) {
            awaitFirstReport(standby);
        }
        return store.retained(inbox);
    }

    /** Another node is active, and has passed on the entries up to a number. Of two active nodes, the one with the lower id stays. */
    synchronized void onReport(long node, long inbox, long upTo) {
        GroupHandover handover = handovers.get(inbox);
        if (handover != null && !standbys.containsKey(inbox) && node < ownNode) {
            standbys.put(inbox, standbyOf(handover));
        }
        Standby standby = standbys.getOrDefault(inbox, replayed.get(inbox));
        if (standby == null) {
            return;
        }
        if (handover != null) {
            handover.standBy(upTo);
        } else if (!standby.hasReport) {
            store.markRetained(Owner.ofEnded(inbox, standby.role));
        }
        standby.active = node;
        standby.hasReport = true;
        standby.passedUpTo = Math.max(standby.passedUpTo, upTo);
        standby.setTimeout(timer.schedule(() -> onResigned(node, inbox), SILENCE_MILLIS, TimeUnit.MILLISECONDS));
    }

    private static Standby standbyOf(GroupHandover handover) {
        return new Standby(handover.id(), GroupHandovers.UNKNOWN_CLIENT, DropCause.SESSION_ENDED, handover.role());
    }

    /** Nothing of an inbox is left to pass on. */
    synchronized void release(long inbox) {
        Standby standby = standbys.get(inbox);
        GroupHandover handover = handovers.get(inbox);
        if ((handover != null || (standby != null && standby.hasReport)) && !finished.contains(inbox)) {
            // the node that has finished may restart before a third one returns
            noteFinished(inbox);
        }
        forget(inbox);
        store.release(inbox);
        if (handover != null) {
            handover.cancel();
        }
    }

    private void forget(long inbox) {
        replayed.remove(inbox);
        Standby standby = standbys.remove(inbox);
        if (standby != null) {
            standby.setTimeout(null);
        }
    }

    /** A node has passed on what it had of an inbox, which may not be everything. */
    synchronized void onResigned(long node, long inbox) {
        Standby standby = standbys.get(inbox);
        if (standby != null && standby.active == node) {
            awaitTurn(standby, 0);
        }
    }

    /** An incarnation of another node has ended. */
    synchronized void onNodeGone(long node) {
        List.copyOf(standbys.keySet()).forEach(inbox -> onResigned(node, inbox));
    }

    @Override
    public synchronized void onRestored(GroupHandover handover) {
        awaitReport(standbys.computeIfAbsent(handover.id(), inbox -> standbyOf(handover)));
    }

    /** This node has joined, or has skipped commands, so it may have missed anything. Called before the store follows the new state. */
    synchronized void onStateInstalled() {
        for (Standby standby : replayed.values()) {
            if (store.mayHaveEntries(standby.inbox)) {
                standbys.putIfAbsent(standby.inbox, standby);
            }
        }
        replayed.clear();
        handovers.all().forEach(handover -> standbys.computeIfAbsent(handover.id(), inbox -> standbyOf(handover)));
        for (Standby standby : List.copyOf(standbys.values())) {
            GroupHandover handover = handoverOf(standby);
            if (handover == null) {
                forget(standby.inbox);
            } else {
                handover.standBy(standby.passedUpTo);
                awaitReport(standby);
            }
        }
    }

    /** The node that was active has dropped what it has passed on, so it goes first. */
    private void awaitReport(Standby standby) {
        awaitTurn(standby, standby.role == Owner.Role.ACTIVE ? JOIN_MILLIS : 3 * JOIN_MILLIS);
    }

    private void awaitTurn(Standby standby, long delayMillis) {
        long gone = standby.active;
        long before = hub.peers().stream()
                .filter(peer -> peer.id() != gone && (peer.id() < ownNode || standby.role == Owner.Role.DONOR))
                .count();
        standby.active = 0;
        standby.setTimeout(
                timer.schedule(() -> onTurn(standby), delayMillis + before * TURN_MILLIS, TimeUnit.MILLISECONDS));
    }

    private synchronized void onTurn(Standby standby) {
        if (standby.active == 0) {
            takeOver(standby);
        }
    }

    private void takeOver(Standby standby) {
        // a session of this node may still be turning its records into the replica
        store.afterSurrender(standby.inbox, () -> activate(standby));
    }

    private synchronized void activate(Standby standby) {
        if (standby.equals(standbys.get(standby.inbox))) {
            GroupHandover handover = handoverOf(standby);
            forget(standby.inbox);
            if (handover != null) {
                handover.standBy(standby.passedUpTo);
                handover.activate();
            } else if (standby.active == ownNode) {
                SessionLoop loop = hub.loop(0);
                loop.execute(() -> sendToAll(
                        loop, standby.inbox, BackfillProto.newBuilder().setResigns(true)));
            }
        }
    }

    /** Moves the records from the store to a hand-over, unless one has them; null if there are none. */
    private @Nullable GroupHandover handoverOf(Standby standby) {
        Owner owner = Owner.ofEnded(standby.inbox, standby.role);
        store.markRetained(owner);
        RecordSet records = store.takeRetained(standby.inbox);
        return records == null
                ? handovers.get(standby.inbox)
                : handovers.adopt(owner, records, standby.clientId, standby.cause);
    }
}

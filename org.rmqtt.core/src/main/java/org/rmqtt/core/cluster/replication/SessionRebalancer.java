package org.rmqtt.core.cluster.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.log.StateLog;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.InnerIds;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives a new or returning node its share of this node's offline sessions, in one pass over the state. It does not run otherwise, since
 * clients that always connect to one node would move their sessions back each time. Confined like its {@link ReplicaPlacement}.
 */
final class SessionRebalancer {
    private static final Logger LOG = LoggerFactory.getLogger("org.rmqtt.core.replication.SessionRebalancer");
    private static final int RECORDS_PER_ROUND = 50_000;

    private final Function<String, ClientRecord> client;
    private final Supplier<Collection<ClientRecord>> clients;
    private final StateLog log;
    private final AtomicInteger commandsInFlight = new AtomicInteger();

    /** The sessions whose new owner does not have all their messages yet. */
    private final Set<String> moving = new HashSet<>();

    private boolean isRequested;
    private Iterator<ClientRecord> remaining = Collections.emptyIterator();
    private Map<Long, Integer> surplus = new TreeMap<>();

    SessionRebalancer(Function<String, ClientRecord> client, Supplier<Collection<ClientRecord>> clients, StateLog log) {
        this.client = client;
        this.clients = clients;
        this.log = log;
    }

    /** The next round begins a pass. */
    void request() {
        isRequested = true;
    }

    /** The nodes have changed, so a pass that is in progress begins again. */
    void replan() {
        isRequested |= remaining.hasNext();
    }

    /** Moves sessions until a number of them are in progress. */
    void round(NodeRef own, Placement placement, int limit, int minDifference) {
        if (commandsInFlight.get() > 0) {
            return;
        }
        moving.removeIf(clientId -> !isMoving(client.apply(clientId), own));
        if (isRequested) {
            isRequested = false;
            plan(placement, minDifference);
        }
        Map<Long, List<Command.Inbox>> byTarget = new TreeMap<>();
        for (int i = 0; i < RECORDS_PER_ROUND && moving.size() < limit && remaining.hasNext(); i++) {
            // the iterator may be one of a state that a snapshot has replaced
            ClientRecord next = client.apply(remaining.next().clientId());
            InboxPlace place = next == null ? null : next.inbox();
            if (place == null || !mayMove(next, place, own, placement)) {
                continue;
            }
            long home = placement.home(next.clientId());
            if (surplus.getOrDefault(home, 0) > 0) {
                surplus.merge(home, -1, Integer::sum);
                moving.add(next.clientId());
                byTarget.computeIfAbsent(home, node -> new ArrayList<>())
                        .add(new Command.Inbox(next.clientId(), place.configuration()));
            }
        }
        commandsInFlight.set(byTarget.size());
        byTarget.forEach((node, inboxes) ->
                log.submit(new Command.Promote(own, node, inboxes), reply -> commandsInFlight.decrementAndGet()));
    }

    private void plan(Placement placement, int minDifference) {
        Map<Long, Integer> load = new HashMap<>();
        for (ClientRecord each : clients.get()) {
            NodeRef owner = each.owner();
            if (owner != null && each.inbox() != null) {
                load.merge(owner.id(), 1, Integer::sum);
            }
        }
        surplus = placement.surplus(load, minDifference);
        remaining =
                surplus.isEmpty() ? Collections.emptyIterator() : clients.get().iterator();
        if (!surplus.isEmpty()) {
            LOG.info(
                    "Rebalancing offline sessions to nodes {}; this node owns {} persistent sessions",
                    surplus.keySet(),
                    load.get(placement.primary()));
        }
    }

    /** An internal session follows its reader instead. */
    private static boolean mayMove(ClientRecord session, InboxPlace place, NodeRef own, Placement placement) {
        return own.equals(session.owner())
                && !session.isOnline()
                && !InnerIds.isReserved(session.clientId())
                && isComplete(place, own)
                && placement.nodes().containsAll(place.copies());
    }

    private static boolean isMoving(@Nullable ClientRecord session, NodeRef own) {
        if (session == null) {
            return false;
        }
        InboxPlace place = session.inbox();
        NodeRef owner = session.owner();
        return place != null && owner != null && !owner.equals(own) && !isComplete(place, owner);
    }

    private static boolean isComplete(InboxPlace place, NodeRef owner) {
        return place.copies().contains(owner.id()) && !place.isBackfilling();
    }

    void clear() {
        isRequested = false;
        remaining = Collections.emptyIterator();
        moving.clear();
    }
}

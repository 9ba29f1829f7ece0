package org.rmqtt.core.cluster.peer;

import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds the nodes to which connections work in one direction only, even through a third node, as behind a firewall that blocks the node
 * port. It counts rounds of probes, and so ignores the time in which this node is paused. Thread-safe.
 */
public final class OneWayLinks {
    private final Map<Long, Link> links = new ConcurrentHashMap<>();

    /** Who opens a connection, seen from this node. */
    public enum Direction {
        INBOUND,
        OUTBOUND
    }

    private static final class Link {
        final AtomicInteger inboundMissed = new AtomicInteger(Detours.MAX_MISSED);
        final AtomicInteger outboundMissed = new AtomicInteger(Detours.MAX_MISSED);
        final AtomicInteger inboundBlocked = new AtomicInteger();
        final AtomicInteger outboundBlocked = new AtomicInteger();

        /** The node has reported this one as unreachable since its last answer. One whose loops are busy answers no probe either, but blames nobody. */
        volatile boolean isMissed;
    }

    private Link link(long node) {
        return links.computeIfAbsent(node, id -> new Link());
    }

    /** Data has arrived on a connection that the node has opened. */
    void onInbound(long node) {
        link(node).inboundMissed.set(0);
    }

    /** The node has answered on a connection that this one has opened. */
    void onOutbound(long node) {
        Link link = link(node);
        link.outboundMissed.set(0);
        link.isMissed = false;
    }

    /** A heartbeat of the node does not list this one as reachable. */
    void onMissedBy(long node) {
        link(node).isMissed = true;
    }

    /** Called with each round of probes. */
    void onRound(Collection<Long> nodes) {
        links.keySet().retainAll(nodes);
        for (Link link : links.values()) {
            boolean inbound = works(link.inboundMissed);
            boolean outbound = works(link.outboundMissed);
            link.inboundBlocked.updateAndGet(rounds -> outbound && !inbound ? rounds + 1 : 0);
            link.outboundBlocked.updateAndGet(rounds -> inbound && !outbound ? rounds + 1 : 0);
        }
    }

    private static boolean works(AtomicInteger missed) {
        return missed.updateAndGet(rounds -> Math.min(rounds, Detours.MAX_MISSED) + 1) <= Detours.MAX_MISSED;
    }

    /** Whether only the opposite direction has worked for this long. */
    public boolean isBlocked(long node, Direction direction, long millis) {
        Link link = links.get(node);
        return link != null
                && (direction == Direction.INBOUND || link.isMissed)
                && (direction == Direction.INBOUND ? link.inboundBlocked : link.outboundBlocked).get()
                                * PeerHub.TICK_MILLIS
                        >= millis;
    }
}

package org.rmqtt.queue;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.rmqtt.api.lease.QueueConsumer.Outcome;
import org.rmqtt.queue.Dispatcher.Assignment;

/**
 * A dispatcher's links to the agents of all nodes, its own included. Confined to the queue's loop.
 *
 * <p>Consumers may still work on deliveries of an earlier dispatcher, or of a lost link. An ordered queue therefore starts, and takes such
 * deliveries back, only when their node reports {@link Frame.Op#CLEAR} or is down, or when {@code ack_timeout} has passed and its agent does
 * not answer.
 */
final class AgentLinks {
    private final QueueDefinition definition;
    private final Link.Context context;
    private final Dispatcher dispatcher;
    private final LongSupplier linkIds;
    private final Map<Long, Peer> peers = new TreeMap<>();
    private final List<Lost> lost = new ArrayList<>();
    private final long startsAt;
    private boolean hasStarted;
    private long lastDelivery;

    private static final class Peer {
        final Link link;
        final Map<Long, Worker> workers = new LinkedHashMap<>();
        final Map<Long, Assignment> assignments = new LinkedHashMap<>();
        boolean isClear;

        Peer(Link link) {
            this.link = link;
        }

        /** An agent that answers times the earlier deliveries itself, and sees their progress. */
        boolean isAwaited(boolean isOverdue) {
            return !isClear && (!isOverdue || link.hasAnswered());
        }
    }

    /** A closed link whose deliveries are not taken back yet. */
    private record Lost(Peer peer, long returnsAt) {}

    AgentLinks(QueueDefinition definition, Link.Context context, Dispatcher dispatcher, LongSupplier linkIds) {
        this.definition = definition;
        this.context = context;
        this.dispatcher = dispatcher;
        this.linkIds = linkIds;
        this.startsAt = context.ticks().after(definition.ackTimeout());
    }

    /** Opens and closes links, given the nodes that are up. */
    void tick(Set<Long> nodes) {
        for (Peer peer : List.copyOf(peers.values())) {
            if (!nodes.contains(peer.link.node()) || peer.link.hasTimedOut()) {
                close(peer);
            }
        }
        for (long node : nodes) {
            peers.computeIfAbsent(node, id -> new Peer(new Link(context, id, linkIds.getAsLong(), true)))
                    .link
                    .tick();
        }
        takeBack();
    }

    private void close(Peer peer) {
        peers.remove(peer.link.node());
        peer.link.close();
        peer.workers.values().forEach(dispatcher::leave);
        if (definition.isOrdered() && !peer.assignments.isEmpty()) {
            lost.add(new Lost(peer, context.ticks().after(definition.ackTimeout())));
        } else {
            takeBack(peer);
        }
    }

    /** Only when each node that is up has a link. */
    private void takeBack() {
        long now = context.ticks().now();
        hasStarted |= peers.values().stream().noneMatch(peer -> peer.isAwaited(now >= startsAt));
        for (Lost each : List.copyOf(lost)) {
            Peer successor = peers.get(each.peer.link.node());
            if (successor == null || !successor.isAwaited(now >= each.returnsAt)) {
                lost.remove(each);
                takeBack(each.peer);
            }
        }
    }

    private void takeBack(Peer peer) {
        peer.assignments.values().forEach(dispatcher::lost);
    }

    void onFrame(long node, Frame frame) {
        Peer peer = peers.get(node);
        if (peer == null || peer.link.id() != frame.link()) {
            if (frame.sequence() != Frame.CLOSE) {
                context.close(node, frame.link(), true);
            }
        } else if (peer.link.accept(frame)) {
            frame.entries().forEach(entry -> apply(peer, entry));
        } else {
            close(peer);
        }
    }

    private void apply(Peer peer, Frame.Entry entry) {
        switch (entry.op()) {
            case JOIN -> {
                Worker worker = new Worker(
                        peer.link, (int) entry.id(), entry.first(), definition.maxInflight(), entry.second() == 1);
                peer.workers.put(entry.id(), worker);
                dispatcher.join(worker);
            }
            case LEAVE -> dispatcher.leave(requireNonNull(peer.workers.remove(entry.id())));
            case TIMEOUT -> dispatcher.timedOut(requireNonNull(peer.assignments.get(entry.id())), progressOf(entry));
            case END -> end(requireNonNull(peer.assignments.remove(entry.id())), entry);
            case CLEAR -> peer.isClear = true;
            case DELIVER -> throw new IllegalArgumentException("an agent does not deliver");
        }
    }

    private void end(Assignment assignment, Frame.Entry entry) {
        switch (entry.second()) {
            case Frame.FORBIDDEN -> dispatcher.ended(assignment, Outcome.FORBIDDEN);
            case Frame.RETURNED -> dispatcher.returned(assignment);
            case Frame.EXPELLED -> dispatcher.expelled(assignment);
            default -> dispatcher.ended(assignment, Frame.OUTCOMES.get(entry.first()));
        }
    }

    private static Dispatcher.Progress progressOf(Frame.Entry timeout) {
        if (timeout.first() == 0) {
            return Dispatcher.Progress.UNSENT;
        }
        return timeout.second() == 1 ? Dispatcher.Progress.SENT : Dispatcher.Progress.TRIED;
    }

    /** Sends what consumers have room for. */
    void flush() {
        if (hasStarted || !definition.isOrdered()) {
            dispatcher.dispatch(this::send);
        }
        peers.values().forEach(peer -> peer.link.flush());
    }

    private void send(Assignment assignment) {
        Link link = assignment.worker.link;
        long id = ++lastDelivery | ((long) assignment.doublings << Frame.DOUBLINGS_SHIFT);
        requireNonNull(peers.get(link.node())).assignments.put(id, assignment);
        link.deliver(id, assignment.worker.id, assignment.job.deliveries, assignment.job.message);
    }

    /** This node no longer dispatches the queue. */
    void close() {
        peers.values().forEach(peer -> peer.link.close());
    }
}

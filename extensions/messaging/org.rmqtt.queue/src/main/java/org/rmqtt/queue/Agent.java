package org.rmqtt.queue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import org.rmqtt.api.lease.QueueConsumer;
import org.rmqtt.api.lease.QueueConsumer.Outcome;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.TopicFilter;

/**
 * Serves the consumers of one queue that are connected to this node, for any node that dispatches it. There are two such nodes while one drains
 * what it had queued before it joined the cluster. Confined to the queue's loop.
 */
final class Agent implements Handover.Listener {
    private final QueueDefinition definition;
    private final List<TopicFilter> groups;
    private final WorkQueues core;
    private final LongPredicate mayDispatch;
    private final Link.Context context;
    private final QueueCounters counters;
    private final Executor loop;
    private final Runnable flushSoon;

    private final Map<Long, Link> links = new TreeMap<>();

    /** The links that have reported {@link Frame.Op#CLEAR}, and that know the consumers. */
    private final Set<Link> cleared = new LinkedHashSet<>();

    private final Map<QueueConsumer, Member> members = new LinkedHashMap<>();
    private final Map<Integer, Member> membersById = new HashMap<>();

    /** Those that have neither ended nor timed out. */
    private final LinkedSet<Handover> active = new LinkedSet<>();

    /** The timeouts and ends of deliveries, from the consumers' loops. */
    private final Queue<Runnable> reports = new ConcurrentLinkedQueue<>();

    private int lastId;

    /** A consumer; one that has subscribed with {@code $share} is treated as MQTT 5.0 section 4.8.2 demands. */
    record Member(int id, QueueConsumer consumer, boolean isShared) {}

    Agent(
            QueueDefinition definition,
            WorkQueues core,
            LongPredicate mayDispatch,
            Link.Context context,
            QueueCounters counters,
            Executor loop,
            Runnable flushSoon) {
        this.definition = definition;
        this.groups = definition.groups();
        this.core = core;
        this.mayDispatch = mayDispatch;
        this.context = context;
        this.counters = counters;
        this.loop = loop;
        this.flushSoon = flushSoon;
    }

    void tick() {
        flush();
        updateMembers();
        closeStale();
        links.values().forEach(Link::tick);
    }

    private void closeStale() {
        links.values().stream()
                .filter(link -> link.hasTimedOut() || !mayDispatch.test(link.node()))
                .toList()
                .forEach(this::close);
    }

    private void updateMembers() {
        Set<QueueConsumer> gone = new LinkedHashSet<>(members.keySet());
        for (TopicFilter group : groups) {
            for (QueueConsumer consumer : core.consumers(group)) {
                if (!gone.remove(consumer)) {
                    Member member =
                            new Member(++lastId, consumer, !group.group().startsWith(WorkQueues.GROUP_PREFIX));
                    members.put(consumer, member);
                    membersById.put(member.id, member);
                    cleared.forEach(link -> announce(link, member));
                }
            }
        }
        gone.forEach(this::remove);
    }

    private static void announce(Link link, Member member) {
        link.add(Frame.Op.JOIN, member.id, member.consumer.window(), member.isShared ? 1 : 0);
    }

    private void remove(QueueConsumer consumer) {
        Member member = members.remove(consumer);
        if (member != null) {
            membersById.remove(member.id);
            cleared.forEach(link -> link.add(Frame.Op.LEAVE, member.id, 0, 0));
        }
    }

    /** An ordered queue waits for the deliveries of earlier links. */
    private void awaitClear(Link link) {
        CompletableFuture<?>[] earlier = members.keySet().stream()
                .filter(consumer -> definition.isOrdered())
                .map(consumer -> consumer.whenSettled(definition.ackTimeout()).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(earlier).thenRunAsync(() -> reportClear(link), loop);
    }

    private void reportClear(Link link) {
        if (link.isOpen()) {
            cleared.add(link);
            members.values().forEach(member -> announce(link, member));
            link.add(Frame.Op.CLEAR, 0, 0, 0);
            flushSoon.run();
        }
    }

    void onFrame(long node, Frame frame) {
        Link link = links.get(node);
        boolean isKnown = link != null && link.id() == frame.link();
        if (!mayDispatch.test(node)) {
            // its messages may have been processed since, and would be out of order
            closeStale();
        } else if (frame.sequence() == 0) {
            if (!isKnown) {
                open(node, frame);
            }
        } else if (link != null && isKnown) {
            if (link.accept(frame)) {
                deliver(link, frame);
            } else {
                close(link);
            }
        } else if (frame.sequence() != Frame.CLOSE) {
            context.close(node, frame.link(), false);
        }
    }

    private void open(long node, Frame first) {
        Link before = links.get(node);
        if (before != null) {
            close(before);
        }
        closeStale();
        updateMembers();
        Link link = new Link(context, node, first.link(), false);
        link.accept(first);
        links.put(node, link);
        link.tick();
        awaitClear(link);
    }

    private void deliver(Link link, Frame frame) {
        Map<Integer, List<Handover>> batches = new LinkedHashMap<>();
        Iterator<Message> messages = frame.messages().iterator();
        for (Frame.Entry entry : frame.entries()) {
            Message message = messages.next();
            Member member = membersById.get(entry.first());
            if (member == null) {
                link.end(entry.id(), Outcome.UNSENT);
            } else {
                Handover handover = new Handover(link, entry, message, member, definition.ackTimeout(), this);
                active.add(handover);
                batches.computeIfAbsent(member.id, id -> new ArrayList<>()).add(handover);
            }
        }
        batches.values().forEach(batch -> batch.get(0).member.consumer.send(batch));
    }

    @Override
    public void timedOut(Handover handover, QueueConsumer.Timeout where) {
        boolean wasSent = !handover.withdraw();
        reports.add(() -> reportTimeout(handover, wasSent, where == QueueConsumer.Timeout.WAITING));
        flushSoon.run();
    }

    @Override
    public void ended(Handover handover, Outcome outcome) {
        reports.add(() -> reportEnd(handover, outcome));
        flushSoon.run();
    }

    private void reportTimeout(Handover handover, boolean wasSent, boolean wasWaiting) {
        if (!active.remove(handover)) {
            return;
        }
        counters.add(QueueCounters.Name.TIMEOUTS, wasSent ? 1 : 0);
        if (wasSent && handover.member.isShared) {
            // another member may get the message only when this connection is lost
            handover.member.consumer.disconnect(
                    "it has not acknowledged a message of the queue " + definition.name() + " within ack_timeout");
        } else {
            handover.link.add(Frame.Op.TIMEOUT, handover.id, wasSent ? 1 : 0, wasWaiting ? 1 : 0);
        }
    }

    private void reportEnd(Handover handover, Outcome outcome) {
        boolean wasActive = active.remove(handover);
        if (outcome == Outcome.DISCONNECTED || (outcome == Outcome.UNSENT && wasActive)) {
            // first, or the message would be sent to it again
            remove(handover.member.consumer);
        }
        if (handover.isReturned) {
            handover.link.disconnected(handover.id, Frame.RETURNED);
        } else if (outcome == Outcome.DISCONNECTED && handover.member.isShared && !wasActive) {
            handover.link.disconnected(handover.id, Frame.EXPELLED);
        } else {
            handover.link.end(handover.id, outcome);
        }
    }

    /** Reports the deliveries that have timed out or ended. */
    void flush() {
        for (Runnable next = reports.poll(); next != null; next = reports.poll()) {
            next.run();
        }
        links.values().forEach(Link::flush);
    }

    private void close(Link link) {
        links.remove(link.node());
        cleared.remove(link);
        link.close();
        for (Handover handover :
                active.stream().filter(each -> each.link == link).toList()) {
            handover.withdraw();
            active.remove(handover);
        }
    }

    /** The plug-in stops, or the queue is reconfigured. */
    void close() {
        flush();
        List.copyOf(links.values()).forEach(this::close);
    }
}

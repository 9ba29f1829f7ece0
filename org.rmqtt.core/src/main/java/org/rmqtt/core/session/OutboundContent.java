package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.inbox.EndedInbox;
import org.rmqtt.core.inbox.EvictedQueue;
import org.rmqtt.core.inbox.Inbox;
import org.rmqtt.core.inbox.InboxEntry;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.RecoveredContent;
import org.rmqtt.wire.KeptOwedProto;

/**
 * Operations on everything that a session holds for its client: restoring it, persisting it, handing it over and dropping it.
 * Confined to the session's loop.
 */
record OutboundContent(Outbound outbound) {
    private Session session() {
        return outbound.session();
    }

    private InflightMessages inflight() {
        return outbound.inflightMessages();
    }

    private OutboundWindow window() {
        return inflight().window();
    }

    private ClientQueue queue() {
        return outbound.queue();
    }

    /** Takes the recovered content of the inbox; before the first connection. */
    void restore(RecoveredContent content) {
        session().inbox().positions().newGeneration();
        // what came before the journal did is newer
        List<Queued> newer = new ArrayList<>();
        while (!queue().isEmpty()) {
            newer.add(queue().take());
        }
        List<Inflight> sent = new ArrayList<>();
        for (InboxEntry entry : content.released()) {
            Inflight released = inflightOf(entry);
            released.state = InflightState.RELEASED;
            released.isReleasing = !entry.maySend(() -> inflight().released(released));
            sent.add(released);
        }
        int inFlight = countInFlight(content);
        int place = 0;
        for (InboxEntry entry : content.entries()) {
            boolean mayBeSent = place++ < inFlight;
            if (mayBeSent && entry.packetId() != 0) {
                sent.add(inflightOf(entry));
            } else if (mayBeSent) {
                // QoS 0 is sent at most once, and the next recovery counts on no other entry among those in flight
                entry.settle();
            } else {
                // recovery has seen to it that there is memory
                queue().put(Queued.of(entry));
                session().context().clientEvents().queued(session(), entry.message(), entry.qos());
            }
        }
        if (content.evicted() != null) {
            queue().put(content.evicted());
        }
        window().restore(sent, content.lastPacketId());
        inflight().recovered();
        sent.forEach(outbound.memory()::sent);
        newer.forEach(queued -> queue().put(persisted(queued.at(outbound.nextPosition(queued.qos())))));
        // a backlog is known only by its numbers, so its QoS 0 messages would push out acknowledged ones
        if (!session().inbox().log().hasBacklog()) {
            queue().trim();
        }
        session().inbox().setQueueSize(queue().size(), queue().bytes());
        outbound.capacity().updateQuota();
        if (!queue().isEmpty()) {
            session().context().counters().queued(queue().size());
        }
        for (KeptOwedProto pending : content.pendingRetained()) {
            replay(new SessionContent.Owed(
                    pending.getTopicsList(),
                    QoS.of(pending.getQos()),
                    pending.getSubscriptionIdsCount() == 0
                            ? null
                            : pending.getSubscriptionIdsList().stream()
                                    .mapToInt(Integer::intValue)
                                    .toArray()));
        }
    }

    /** How many of the oldest entries may have been sent. One that repeats a packet identifier waits for it, and so do all behind it. */
    private static int countInFlight(RecoveredContent content) {
        Set<Integer> packetIds = new HashSet<>();
        content.released().forEach(entry -> packetIds.add(entry.packetId()));
        int count = 0;
        for (int i = 0; i < content.sent(); i++) {
            int packetId = content.entries().get(i).packetId();
            if (packetId != 0) {
                if (!packetIds.add(packetId)) {
                    break;
                }
                count = i + 1;
            }
        }
        return count;
    }

    static Inflight inflightOf(InboxEntry entry) {
        Inflight inflight = new Inflight(
                entry.packetId(), entry.message(), entry.qos(), entry.retain(), entry.subscriptionIds(), entry.share());
        inflight.stored = entry;
        return inflight;
    }

    private void replay(SessionContent.Owed pending) {
        outbound.replay(RetainedReplay.of(session(), pending));
    }

    /** Gives an inbox entry to each message that needs one and has none. */
    void persistAll() {
        Inbox inbox = session().inbox();
        if (!inbox.isPersistent()) {
            return;
        }
        if (outbound.connection() != null || window().size() > 0) {
            inflight().persistSent();
        }
        for (Inflight sent : window().inOrder()) {
            if (sent.stored == null && sent.state == InflightState.RELEASED) {
                sent.stored = inbox.released(sent.packetId, 0);
            } else if (sent.stored == null && sent.ofQueue == null) {
                sent.stored = inbox.hold(sent.message, sent.qos, sent.retain, sent.subscriptionIds, sent.share);
                inbox.append(sent.stored, sent.packetId, true);
            }
        }
        if (outbound.isFeed() && outbound.feed().leases() != null) {
            outbound.feed().leases().replaceAll(this::persisted);
        }
        queue().replaceAll(this::persisted);
    }

    private Queued persisted(Queued queued) {
        Inbox inbox = session().inbox();
        if (queued.stored() != null || !inbox.stores(queued.qos())) {
            return queued;
        }
        InboxEntry entry = entryOf(queued);
        inbox.append(entry, inflight().nextPacketId(), true);
        return queued.storedAs(entry);
    }

    private InboxEntry entryOf(Queued queued) {
        return session()
                .inbox()
                .hold(queued.message(), queued.qos(), queued.retain(), queued.subscriptionIds(), queued.share());
    }

    /** Another node is the primary: writes everything to the inbox, QoS 0 messages included, and forgets it. */
    void surrender() {
        Inbox inbox = session().inbox();
        outbound.release();
        for (Inflight sent : window().inOrder()) {
            sent.stored.write();
            outbound.memory().settled(sent);
        }
        for (Queued queued : queue()) {
            InboxEntry entry = queued.stored();
            if (entry == null) {
                entry = entryOf(queued);
                inbox.append(entry, 0, true);
            }
            entry.write();
        }
        for (InboxEntry entry : outbound.passing()) {
            // the next primary delivers what it finds, and only QoS 1 may reach two members
            if (entry.qos() == QoS.EXACTLY_ONCE) {
                entry.settle();
            } else {
                entry.write();
            }
        }
        for (SessionContent.Owed pending : outbound.takePendingRetained()) {
            KeptOwedProto.Builder proto = KeptOwedProto.newBuilder()
                    .addAllTopics(pending.topics())
                    .setQos(pending.qos().value());
            if (pending.subscriptionIds() != null) {
                Arrays.stream(pending.subscriptionIds()).forEach(proto::addSubscriptionIds);
            }
            inbox.appendPendingRetained(proto.build());
        }
        queue().letGo();
        window().clear();
    }

    // ---- between the nodes of a broadcast cluster

    /** Adds content behind what has arrived before. Queued messages are stored first, so that they can be evicted. */
    void append(SessionContent content) {
        outbound.bound(Math.max(outbound.maxQueued(), content.maxQueue()));
        session().persist();
        List<Inflight> sent = content.underWay();
        window().restore(sent, queue().isEmpty() ? content.lastPacketId() : 0);
        sent.forEach(outbound.memory()::sent);
        if (!sent.isEmpty()) {
            persistAll();
        }
        content.waiting().forEach(queued -> outbound.enqueue(persisted(queued)));
        content.retained().forEach(this::replay);
        session().context().delivery().persistence().journal().appendAll();
    }

    // ---- the end

    /** The content is on another node now, or nowhere. */
    void clear() {
        outbound.detach();
        SharedCopies.settled(session(), window().inOrder(), queue());
        settleAll();
        queue().clear();
        outbound.dropHeld();
    }

    /**
     * The session ends; other members of shared groups get what came by their subscriptions.
     *
     * @param missed gets the numbers of the other messages that the client has not acknowledged; null if nobody asks
     * @param done runs when all messages are passed on or dropped
     */
    void end(Consumer<Set<Long>> missed, Runnable done) {
        outbound.detach();
        outbound.release();
        Set<Long> numbers = missed == null ? Set.of() : unacknowledged();
        Runnable finished = () -> {
            if (missed != null) {
                missed.accept(numbers);
            }
            done.run();
        };
        Consumer<Message> unread = message -> {
            if (missed != null && numbers.size() < MessageStore.MAX_MISSED) {
                numbers.add(message.number());
            }
        };
        if (hasStoredShares()) {
            handOver(new EndDrops(session(), unread, finished));
            return;
        }
        SharedCopies.passOn(session(), window().inOrder(), queue());
        settleAll();
        queue().end(
                        missed != null || session().context().clientEvents().wantsDropped(),
                        evicted -> {
                            session().context().clientEvents().droppedByEnd(session(), List.of(evicted.message()));
                            unread.accept(evicted.message());
                            evicted.settle();
                        },
                        finished);
    }

    /** Whether the inbox has messages that other members may get, and for which no publisher waits any more. */
    private boolean hasStoredShares() {
        InboxLog log = session().inbox().log();
        if (log == null || !log.isOpen()) {
            return false;
        }
        EvictedQueue evicted = queue().evicted();
        boolean hasAny = (queue().hasUnread() && evicted.hasShares())
                || !outbound.passing().isEmpty()
                || window().anyMatch(OutboundContent::staysStored);
        for (Iterator<Queued> rest = queue().iterator(); !hasAny && rest.hasNext(); ) {
            hasAny = staysStored(rest.next());
        }
        return hasAny;
    }

    private static boolean staysStored(Inflight sent) {
        return SharedCopies.mayPassOn(sent) && sent.stored != null && !sent.stored.isAwaited();
    }

    private static boolean staysStored(Queued queued) {
        return queued.share() != null
                && queued.stored() != null
                && !queued.stored().isAwaited();
    }

    /** Leaves those messages and the evicted ones to a {@link GroupHandover}, and disposes of the others at once. */
    private void handOver(GroupHandover.Drops drops) {
        List<Inflight> otherSent = new ArrayList<>();
        for (Inflight sent : window().inOrder()) {
            if (staysStored(sent)) {
                sent.stored.write();
                sent.stored = null;
                SharedCopies.settled(session(), sent.share);
            } else {
                otherSent.add(sent);
            }
        }
        List<Queued> otherQueued = new ArrayList<>();
        for (Queued queued : queue()) {
            if (staysStored(queued)) {
                queued.stored().write();
                SharedCopies.settled(session(), queued.share());
            } else {
                otherQueued.add(queued);
            }
        }
        outbound.passing().forEach(InboxEntry::write);
        SharedCopies.passOn(session(), otherSent, otherQueued);
        window().inOrder().forEach(inflight()::remove);
        otherQueued.forEach(Queued::settle);
        outbound.dropPendingRetained();
        queue().letGo();
        session().context().services().registry().handovers().begin(session(), drops);
    }

    /** Counts what a hand-over drops for the session that has ended. */
    private record EndDrops(Session session, Consumer<Message> unread, Runnable done) implements GroupHandover.Drops {
        @Override
        public void dropped(List<EndedInbox.Entry> entries, int unreadable) {
            entries.stream().filter(entry -> entry.share().isEmpty()).forEach(entry -> unread.accept(entry.message()));
            List<Message> messages =
                    entries.stream().map(EndedInbox.Entry::message).toList();
            session.context().clientEvents().droppedByEnd(session, messages);
            session.context().clientEvents().droppedUnread(session, DropReason.STORAGE_FAILURE, unreadable);
        }

        @Override
        public void finished() {
            done.run();
        }
    }

    /** The numbers of the queued and in-flight messages in memory, without those of shared subscriptions. */
    Set<Long> unacknowledged() {
        Set<Long> numbers = new HashSet<>();
        for (Queued queued : queue()) {
            if (queued.share() == null) {
                numbers.add(queued.message().number());
            }
        }
        for (Inflight sent : window().inOrder()) {
            if (sent.share == null && sent.message != null) {
                numbers.add(sent.message.number());
            }
        }
        return numbers;
    }

    /** Settles everything that is in memory. */
    private void settleAll() {
        window().inOrder().forEach(inflight()::remove);
        queue().forEach(Queued::settle);
        outbound.dropPendingRetained();
    }
}

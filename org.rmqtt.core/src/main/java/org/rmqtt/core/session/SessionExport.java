package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.EvictedQueue;
import org.rmqtt.core.inbox.InboxEntry;
import org.rmqtt.core.inbox.QueuePositions;
import org.rmqtt.core.journal.Portion;
import org.rmqtt.core.limits.memory.LoopMemory;
import org.rmqtt.core.session.SessionContent.Entry;

/**
 * A cursor that copies the messages of an offline session for another node, a page at a time: those in flight, and then the queued ones.
 * Evicted messages stay evicted. Confined to the session's loop.
 */
public final class SessionExport {
    /** The size of a page of messages that are in memory. */
    private static final int PAGE_BYTES = 1 << 20;

    private final Session session;
    private final Environment env;
    private final QueuePositions positions;
    private final long generation;
    private final Portion portion;

    // the last message that was copied: in flight, and in each series of the queue
    private long lastSent;
    private long lastEven;
    private long lastOdd;

    /**
     * The next messages.
     *
     * @param isLast whether the queue has no further message now
     */
    public record Page(SessionContent content, boolean isLast) {}

    SessionExport(Session session) {
        this.session = session;
        this.env = session.context().env();
        this.positions = session.inbox().positions();
        this.generation = positions.generation(env);
        this.portion = new Portion(env);
    }

    private ClientQueue queue() {
        return session.outbound().queue();
    }

    private OutboundWindow window() {
        return session.outbound().inflightMessages().window();
    }

    /** Whether the queue is worth more than one page. */
    public boolean isLong() {
        return queue().hasUnread() || queue().bytes() > PAGE_BYTES;
    }

    /** Copies the next page; null if the session has ended, or its journal is absent. */
    public void next(Consumer<@Nullable Page> taker) {
        session.completeDeferred();
        if (session.isEnded() || generation != positions.generation(env)) {
            taker.accept(null);
            return;
        }
        List<Entry> entries = new ArrayList<>();
        for (Inflight sent : window().inOrder(each -> each.sequence > lastSent)) {
            entries.add(new Entry(sent));
            lastSent = sent.sequence;
        }
        if (!addAll(queue().beforeEvicted(this::hasPassed), entries)) {
            taker.accept(page(entries, false));
            return;
        }
        List<EvictedQueue.Slot> slots = queue().evictedAfter(this::hasPassed, portion.count());
        if (slots.isEmpty()) {
            boolean isLast = addAll(queue().behindEvicted(this::hasPassed), entries);
            taker.accept(page(entries, isLast));
        } else if (!queue().evicted().peek(slots, found -> taker.accept(withEvicted(slots, found, entries)))) {
            taker.accept(null);
        }
    }

    /** Returns false if the page is full first. */
    private boolean addAll(Iterable<Queued> messages, List<Entry> entries) {
        long bytes = 0;
        for (Queued each : messages) {
            if (bytes >= env.batchLimit(PAGE_BYTES)) {
                return false;
            }
            bytes += LoopMemory.weigh(each.message());
            entries.add(new Entry(each));
            pass(each.position());
        }
        return true;
    }

    /** A message that was not found has been dropped meanwhile, or its record is damaged. */
    private Page withEvicted(List<EvictedQueue.Slot> slots, Map<Long, InboxEntry> found, List<Entry> entries) {
        long bytes = 0;
        for (EvictedQueue.Slot slot : slots) {
            InboxEntry entry = found.get(slot.number());
            if (entry != null) {
                bytes += LoopMemory.weigh(entry.message());
                entries.add(new Entry(Queued.of(entry)));
            }
            pass(slot.position());
        }
        portion.learn(found.size(), bytes);
        return page(entries, false);
    }

    private Page page(List<Entry> entries, boolean isLast) {
        return new Page(
                new SessionContent(
                        entries,
                        List.of(),
                        window().lastId(),
                        session.outbound().maxQueued(),
                        List.of()),
                isLast);
    }

    private boolean hasPassed(int position) {
        return positions.expand(position) <= (QueuePositions.isEven(position) ? lastEven : lastOdd);
    }

    private void pass(int position) {
        if (QueuePositions.isEven(position)) {
            lastEven = positions.expand(position);
        } else {
            lastOdd = positions.expand(position);
        }
    }

    /**
     * Copies all remaining messages that pass a test, and the other content of the session.
     *
     * @param taker gets them before a further message is queued; null if a page fails, or they exceed half of the memory budget
     */
    public void rest(Predicate<Entry> wanted, Consumer<@Nullable SessionContent> taker) {
        rest(
                wanted,
                new ArrayList<>(),
                session.context().delivery().memory().budget().limit() / 2,
                taker);
    }

    private void rest(
            Predicate<Entry> wanted, List<Entry> entries, long room, Consumer<@Nullable SessionContent> taker) {
        next(page -> {
            if (page == null) {
                taker.accept(null);
                return;
            }
            SessionContent more = page.content().only(wanted);
            entries.addAll(more.entries());
            if (page.isLast()) {
                taker.accept(new SessionContent(
                        entries,
                        session.unreleased().toList(),
                        more.lastPacketId(),
                        more.maxQueue(),
                        session.outbound().pendingRetained()));
            } else if (more.weight() > room) {
                taker.accept(null);
            } else {
                session.loop().execute(() -> rest(wanted, entries, room - more.weight(), taker));
            }
        });
    }
}

package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.UnaryOperator;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.limits.memory.LoopMemory;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.topic.DirectTopics;

/**
 * The messages that have left the head of a work queue and are not acknowledged. They have no packet identifiers, so any number of later ones can
 * pass them. To the inbox they are still queued. Confined to the session's loop.
 */
public final class LeaseWindow {
    private static final int MEMORY_PARTS = 4;

    private final Outbound outbound;

    /** The oldest first. */
    private final Set<Slot> slots = new LinkedHashSet<>();

    private Consumer<Slot> reader = slot -> {};
    private int limit;
    private long maxBytes;
    private long bytes;
    private long weight;

    /** One leased message. */
    public static final class Slot {
        private final LoopMemory.Holding holding;
        private Queued queued;
        private volatile boolean isOpen = true;

        private Slot(Queued queued, LoopMemory.Holding holding) {
            this.queued = queued;
            this.holding = holding;
        }

        /** As it is stored. */
        public Message message() {
            return queued.message();
        }

        /** Whether it is still in the window; any thread. */
        public boolean isOpen() {
            return isOpen;
        }
    }

    LeaseWindow(Outbound outbound) {
        this.outbound = outbound;
    }

    /** Sets how many messages may be leased, and who gets them; the reader must not call back. */
    public void open(int newLimit, long newMaxBytes, Consumer<Slot> newReader) {
        maxBytes = newMaxBytes;
        limit = newLimit;
        reader = newReader;
    }

    int size() {
        return slots.size();
    }

    /** Of topics and payloads. */
    long bytes() {
        return bytes;
    }

    /** When the oldest one was published; 0 if there is none. */
    long oldestMillis() {
        return slots.isEmpty() ? 0 : slots.iterator().next().message().createdMillis();
    }

    /** The messages whose positions fail a test, the oldest first. */
    Iterable<Queued> after(IntPredicate isPassed) {
        return () -> slots.stream()
                .map(slot -> slot.queued)
                .filter(queued -> !isPassed.test(queued.position()))
                .iterator();
    }

    /** Leases the first queued message; false if there is none, or no room. */
    boolean leaseNext() {
        Queued next = outbound.queue().peek();
        MemoryBudget budget = outbound.session().context().delivery().memory().budget();
        if (next == null
                || slots.size() >= limit
                || bytes >= maxBytes
                || (weight > 0 && weight >= Math.min(budget.limit() / MEMORY_PARTS, budget.free()))
                || (next.stored() != null && !next.stored().maySend(outbound::drain))) {
            return false;
        }
        outbound.queue().take();
        Message message = next.message();
        if (DirectTopics.is(message.topic()) && !DirectTopics.isAppended(message.topic())) {
            // a client can address any session, but that is no way into a queue
            outbound.drop(next, DropReason.REFUSED);
            return true;
        }
        Slot slot = new Slot(next, outbound.memory().hold(message));
        slots.add(slot);
        bytes += FeedQueue.bytesOf(message);
        weight += LoopMemory.weigh(message);
        reader.accept(slot);
        return true;
    }

    /** Deletes a message, unless it has left the window. */
    public void acknowledge(Slot slot) {
        if (remove(slot)) {
            SharedCopies.settled(outbound.session(), slot.queued.share());
            slot.queued.settle();
        }
    }

    private boolean remove(Slot slot) {
        if (!slots.remove(slot)) {
            return false;
        }
        slot.isOpen = false;
        bytes -= FeedQueue.bytesOf(slot.message());
        weight -= LoopMemory.weigh(slot.message());
        outbound.memory().release(slot.message(), slot.holding);
        return true;
    }

    /** Puts all messages back at the head of the queue. */
    void withdraw() {
        List<Slot> all = new ArrayList<>(slots);
        for (int i = all.size() - 1; i >= 0; i--) {
            remove(all.get(i));
            outbound.queue().putFirst(all.get(i).queued);
        }
    }

    /** The reader has gone. */
    void close() {
        open(0, 0, slot -> {});
        withdraw();
    }

    /** Replaces the entries with others of the same messages, the oldest first. */
    void replaceAll(UnaryOperator<Queued> operator) {
        slots.forEach(slot -> slot.queued = operator.apply(slot.queued));
    }
}

package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.inbox.EvictedQueue;
import org.rmqtt.core.inbox.InboxEntry;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.Portion;
import org.rmqtt.core.limits.memory.LoopMemory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that wait for the client of a session, bounded in number and size. If memory is short, only the first and the newest ones are in it,
 * and the journal has the others until the client comes to them. QoS 0 messages are dropped then, the oldest first; without a journal, see {@link MemoryOverflow}.
 * A full queue drops a new QoS 0 message; for QoS 1 and 2 it drops its oldest QoS 0 message, or else its oldest one, unless it has a {@link QueueLimit}.
 * Confined to the session's loop.
 */
final class ClientQueue implements Iterable<Queued> {
    private static final Logger LOG = LoggerFactory.getLogger(ClientQueue.class);

    /** So many messages stay in memory if they can, for a client that comes back. */
    private static final int FIRST = 32;

    /** For each one that comes, so many go to the journal: a whole group at once would hold up the other clients of the loop. */
    private static final int LEFT_AT_ONCE = 2;

    /** A queue that is far above its byte limit shrinks by so many messages for each new one. */
    private static final int MAX_DROPS_AT_ONCE = 1024;

    private static final int MAX_TRIMMED_PER_TURN = 4096;

    private final Outbound outbound;
    private final boolean isForJournal;
    private WaitingLine near;

    /** Null as long as all messages are in memory. */
    private Far far;

    /** Null unless it is a work queue, or has rejected publishers. */
    private ExpirySweep sweep;

    /** What comes behind the first messages. */
    private final class Far {
        EvictedQueue shelf;
        WaitingLine late;
        Reading reading;
        final Portion portion = new Portion(journal().node().env());
        /** Of those that have been left to the journal; for a feed that drops, an estimate from the recovery does not count. */
        long bytes;

        /** The average size of the recovered messages, if {@link #bytes} leaves them out. */
        long uncountedAverage;

        /** Whether a start has left the messages in the journal, which it does even if there is memory. */
        boolean isRecovered;

        /** What comes next when something has been read. */
        Runnable whenRead;

        Far(EvictedQueue shelf, WaitingLine late) {
            this.shelf = shelf;
            this.late = late;
        }

        void tellWaiting() {
            Runnable next = whenRead;
            whenRead = null;
            if (next != null) {
                next.run();
            }
        }

        /** {@link #bytes} includes the messages that were dropped during a read, until that ends. */
        long averageBytes() {
            return bytes / Math.max(1, shelf.size() + (reading == null ? 0 : reading.count));
        }

        /** How many are not in memory. */
        int unread() {
            return shelf.size() + (reading == null ? 0 : reading.count - reading.dropped);
        }
    }

    /** Messages that were the first on the shelf, on their way into memory. */
    private static final class Reading {
        final int count;
        int qos0Count;
        /** So many of the oldest are not wanted any more. */
        int dropped;

        /** Takes them if the queue is not there any more. */
        Consumer<List<InboxEntry>> heir;

        Reading(int count) {
            this.count = count;
        }
    }

    /**
     * An empty queue.
     *
     * @param isForJournal whether messages may be left to the journal; not those that are held back for a moment
     */
    ClientQueue(Outbound outbound, boolean isForJournal) {
        this.outbound = outbound;
        this.isForJournal = isForJournal;
        this.near = new WaitingLine(outbound);
    }

    private LoopJournal journal() {
        return outbound.session().context().delivery().persistence().journal();
    }

    boolean isEmpty() {
        return size() == 0;
    }

    int size() {
        return near.size() + (far == null ? 0 : far.unread() + far.late.size());
    }

    /** QoS 0 messages in the journal cannot be dropped first, so they must not push out others. */
    private int limitedSize() {
        return far == null
                ? size()
                : size() - far.shelf.qos0Count() - (far.reading == null ? 0 : far.reading.qos0Count);
    }

    /** How many have QoS 1 or 2. */
    int acknowledgedSize() {
        return limitedSize() - near.qos0Count() - (far == null ? 0 : far.late.qos0Count());
    }

    /** Of topics and payloads. */
    long bytes() {
        return near.bytes() + (far == null ? 0 : far.bytes + far.late.bytes());
    }

    /** The same with all that were recovered, even if their size is an estimate. No message is dropped because of it. */
    long estimatedBytes() {
        return near.bytes()
                + (far == null ? 0 : Math.max(far.bytes, far.uncountedAverage * far.unread()) + far.late.bytes());
    }

    /** {@link #estimatedBytes} without QoS 0 messages. */
    long storedBytes() {
        return estimatedBytes() - near.qos0Bytes() - (far == null ? 0 : far.late.qos0Bytes());
    }

    /** The oldest message, which stays; null if there is none, or if it is to be read first. */
    Queued peek() {
        if (near.isEmpty() && far != null && far.unread() == 0 && far.reading == null) {
            near = far.late;
            far = null;
        }
        return near.peek();
    }

    /** Takes out the message that {@link #peek} gives. */
    Queued take() {
        return near.take();
    }

    /** Takes out the oldest QoS 0 message; null if there is none. */
    Queued takeQos0() {
        Queued entry = near.takeQos0();
        return entry == null && far != null ? far.late.takeQos0() : entry;
    }

    private WaitingLine last() {
        return far == null ? near : far.late;
    }

    // ---- what comes

    /** Takes in a message; false if it is dropped. */
    boolean add(Queued entry) {
        if (limitedSize()
                                - (entry.stored() == null
                                        ? 0
                                        : outbound.inflightMessages().unusedWindow())
                        >= outbound.maxQueued()
                || isAtByteLimit()) {
            if (entry.isBestEffort() || isEmpty()) {
                outbound.drop(entry, DropReason.QUEUE_FULL);
                return false;
            }
            if (outbound.redirect(entry)) {
                return false;
            }
            if (!outbound.capacity().rejectsWhenFull() && !outbound.capacity().mayExceedLimit(entry.message())) {
                int dropped = 0;
                do {
                    dropOldest();
                } while (++dropped < MAX_DROPS_AT_ONCE && isAtByteLimit());
            }
        }
        if (!makeRoomFor(entry)) {
            return false;
        }
        put(entry);
        return true;
    }

    /** As in Mosquitto, the last message may exceed the limit, so no message is too large for an empty queue. */
    boolean isAtByteLimit() {
        long max = outbound.capacity().maxBytes();
        return max > 0
                && near.bytes() + (far == null ? 0 : far.averageBytes() * far.unread() + far.late.bytes()) >= max;
    }

    /** Makes room for a message; false if it has been dropped or redirected instead. */
    private boolean makeRoomFor(Queued entry) {
        SessionMemory memory = outbound.memory();
        long weight = LoopMemory.weigh(entry.message());
        long freed = 0;
        while (!memory.admits(entry.message())) {
            if (leaveOne()) {
                continue;
            }
            // what is not persisted yet will be soon, and its publisher waits for that
            boolean isStoredSoon = entry.stored() != null && (mayLeave() || !isForJournal);
            if (memory.isSmall(weight) || (isStoredSoon && !entry.isBestEffort())) {
                return true;
            }
            if (freed >= 2 * weight) {
                // a session above its share comes down to it without losing everything at once
                return true;
            }
            Queued qos0 = takeQos0();
            if (qos0 == null) {
                return freed >= weight || overflow(entry);
            }
            freed += LoopMemory.weigh(qos0.message());
            outbound.dropForMemory(qos0);
        }
        return true;
    }

    /** A message exceeds the session's share, and no QoS 0 message is left to drop; returns whether it is queued all the same. */
    private boolean overflow(Queued entry) {
        if (outbound.redirect(entry)) {
            return false;
        }
        if (!entry.isBestEffort()
                && MemoryOverflow.of(outbound.session()) == MemoryOverflow.REJECT
                && outbound.memory().fits(entry.message())) {
            return true;
        }
        outbound.discardForMemory(entry);
        return false;
    }

    /** The memory that the session holds apart from QoS 0 messages, in relation to half of its share. */
    double memoryUsage() {
        return outbound.memory().usageWithout(near.qos0Weight() + (far == null ? 0 : far.late.qos0Weight()));
    }

    /** Brings back a message of an earlier process, the oldest first. */
    void put(Queued entry) {
        noteExpiry(entry.message());
        last().put(entry);
    }

    /** Takes back a message that is older than all others. */
    void putFirst(Queued entry) {
        noteExpiry(entry.message());
        near.putFirst(entry);
    }

    /** Brings back the newest messages of an earlier process, which stay in the journal for now. */
    void put(EvictedQueue shelf) {
        far = new Far(shelf, new WaitingLine(outbound));
        far.isRecovered = true;
        boolean counts = shelf.isRecoveredSizeExact() || outbound.queuePolicy().countsRecovered();
        far.bytes = counts ? shelf.recoveredBytes() : 0;
        far.uncountedAverage = (shelf.recoveredBytes() - far.bytes) / Math.max(1, shelf.size());
    }

    /** An earlier process may have had another bound. A queue that is far above it shrinks over several turns. */
    void trim() {
        Session session = outbound.session();
        for (int left = session.context().env().batchLimit(MAX_TRIMMED_PER_TURN); needsTrim(); left--) {
            if (left == 0) {
                session.loop().afterInput(this::trim);
                return;
            }
            dropOldest();
        }
    }

    private boolean needsTrim() {
        return limitedSize() > Math.max(1, outbound.maxQueued())
                && outbound.queuePolicy().mayTrim()
                && !outbound.capacity().rejectsWhenFull()
                && (!outbound.session().rejectsPublishers() || isLinkThatDrops())
                && !outbound.session().slowsLinks();
    }

    /** The marker that rejects publishers outlasts an edit of the link's policy, until its removal is committed. */
    private boolean isLinkThatDrops() {
        return outbound.session().kind().isSiteLink() && outbound.queuePolicy().whenFull() == WhenFull.DROP_OLDEST;
    }

    private void dropOldest() {
        Queued qos0 = takeQos0();
        if (qos0 != null) {
            outbound.drop(qos0, DropReason.QUEUE_FULL);
        } else if (peek() != null) {
            outbound.drop(near.take(), DropReason.QUEUE_FULL);
        } else if (far.reading != null && far.reading.dropped < far.reading.count) {
            far.reading.dropped++;
        } else if (far.shelf.isEmpty()) {
            // all messages of the pending read are dropped already
            outbound.drop(far.late.take(), DropReason.QUEUE_FULL);
        } else if (far.reading == null && (outbound.asksForDropped() || mayLoadToDrop(far)) && read()) {
            far.reading.dropped++;
        } else {
            far.bytes -= far.averageBytes();
            far.shelf.drop(1);
            outbound.droppedUnread(1);
        }
    }

    /** Whether recovered messages are read before they are dropped: the drop record needs a topic, and a shared group the message. */
    private boolean mayLoadToDrop(Far part) {
        return part.isRecovered
                && !outbound.session().isReplicated()
                && journal().node().readable() != null
                && memory().budget().hasPlenty();
    }

    // ---- expired messages behind the head

    /** Starts to drop them, if there may be any. */
    void sweepExpired() {
        if (!outbound.session().residence().isRecovering()) {
            sweep = sweep == null ? new ExpirySweep(outbound) : sweep;
            sweep.startIfDue();
        }
    }

    private void noteExpiry(Message message) {
        if (sweep != null) {
            sweep.note(message);
        }
    }

    /** Takes out the messages in memory that pass a test, up to a limit. */
    List<Queued> takeIf(Predicate<Queued> test, int max) {
        List<Queued> taken = new ArrayList<>();
        near.takeIf(test, taken, max);
        if (far != null) {
            far.late.takeIf(test, taken, max);
        }
        return taken;
    }

    /** The messages that are only in the journal; may be null if there are none. */
    EvictedQueue evicted() {
        return far == null ? null : far.shelf;
    }

    /** A message has been taken out of {@link #evicted}. */
    void evictedRemoved(Message message) {
        far.bytes = far.unread() == 0 ? 0 : Math.max(0, far.bytes - FeedQueue.bytesOf(message));
    }

    // ---- browsing: the three parts of the queue, each without the messages whose positions pass a test

    Iterable<Queued> beforeEvicted(IntPredicate isPassed) {
        return near.after(isPassed);
    }

    List<EvictedQueue.Slot> evictedAfter(IntPredicate isPassed, int max) {
        return far == null ? List.of() : far.shelf.after(isPassed, far.reading == null ? 0 : far.reading.dropped, max);
    }

    Iterable<Queued> behindEvicted(IntPredicate isPassed) {
        return far == null ? List.of() : far.late.after(isPassed);
    }

    // ---- what does not fit into memory

    /** Others need memory: what the session has beyond its part is left to the journal, or dropped if it may be. */
    void shed() {
        while (outbound.memory().isTooMuch()) {
            if (leaveOne()) {
                continue;
            }
            if (outbound.memory().isSmall(0)) {
                return;
            }
            Queued qos0 = takeQos0();
            if (qos0 != null) {
                outbound.dropForMemory(qos0);
                continue;
            }
            WaitingLine line = near.isEmpty() ? last() : near;
            if (line.isEmpty() || mayLeave() && line.peek().stored() != null) {
                // the journal has it soon
                return;
            }
            if (MemoryOverflow.of(outbound.session()) == MemoryOverflow.REJECT) {
                return;
            }
            outbound.dropForMemory(line.take());
        }
    }

    /** How many are in memory. */
    int inMemory() {
        return near.size() + (far == null ? 0 : far.late.size());
    }

    /**
     * Leaves to the journal some of what comes behind the first messages, although there is memory.
     *
     * @param mayDrop whether one of QoS 0 goes that is in the way
     */
    void leaveLate(boolean mayDrop) {
        if (mayLeave()) {
            far = far == null ? new Far(new EvictedQueue(outbound.session().inbox()), new WaitingLine(outbound)) : far;
            if (mayDrop) {
                leave(far.late, false);
            }
            boolean goesOn = true;
            for (int i = 0; i < LEFT_AT_ONCE && goesOn && !far.late.isEmpty(); i++) {
                goesOn = far.late.peek().stored() != null && leave(far.late, false);
            }
        }
    }

    /** Whether the journal has messages of this session, and may be the only one that has. */
    private boolean mayLeave() {
        return isForJournal && outbound.session().inbox().mayEvict();
    }

    /** Leaves a message to the journal; false if there is none that it has. */
    private boolean leaveOne() {
        if (!mayLeave()) {
            return false;
        }
        if (far == null && near.size() > FIRST) {
            WaitingLine all = near;
            near = new WaitingLine(outbound);
            while (near.size() < FIRST) {
                near.put(all.take());
            }
            far = new Far(new EvictedQueue(outbound.session().inbox()), all);
        }
        return far != null && leave(far.late, false) || leaveFirst();
    }

    private boolean leaveFirst() {
        if (near.isEmpty() || far != null && far.reading != null) {
            return false;
        }
        far = far == null ? new Far(new EvictedQueue(outbound.session().inbox()), new WaitingLine(outbound)) : far;
        return leave(near, true);
    }

    private LoopMemory memory() {
        return outbound.session().context().delivery().memory();
    }

    /** Leaves the first message of a line, or the last one to be the next on the shelf. */
    private boolean leave(WaitingLine line, boolean isNext) {
        Queued entry = isNext ? line.peekLast() : line.peek();
        if (entry == null) {
            return false;
        }
        if (entry.stored() == null || !far.shelf.add(entry.stored(), entry.position(), isNext)) {
            if (entry.qos() != QoS.AT_MOST_ONCE) {
                return false;
            }
            // it is in the way, but older QoS 0 messages go first
            outbound.dropForMemory(takeQos0());
            return true;
        }
        if (isNext) {
            line.takeLast();
        } else {
            line.take();
        }
        far.bytes += FeedQueue.bytesOf(entry.message());
        return true;
    }

    /** The client is there: what it gets soon is read if it is not in memory. */
    void readAhead() {
        if (hasUnread() && far.reading == null && near.size() <= far.portion.count() / 2) {
            read();
        }
    }

    /** Whether some messages are only in the journal. */
    boolean hasUnread() {
        return far != null && (far.reading != null || !far.shelf.isEmpty());
    }

    private boolean isJournalThere() {
        return journal().node().isOn();
    }

    /** Begins to read the next messages; false if that cannot be now. */
    private boolean read() {
        Far from = far;
        Journal journal = journal().node().current();
        int count = from.shelf.readable(from.portion.count(), outbound::drain);
        if (count == 0) {
            return false;
        }
        Reading reading = new Reading(count);
        from.reading = reading;
        int qos0Before = from.shelf.qos0Count();
        from.shelf.read(count, journal, entries -> {
            if (reading.heir == null) {
                taken(from, reading, entries);
            } else {
                reading.heir.accept(entries);
                from.tellWaiting();
            }
        });
        reading.qos0Count = qos0Before - from.shelf.qos0Count();
        return true;
    }

    private void taken(Far from, Reading reading, List<InboxEntry> entries) {
        from.reading = null;
        long bytes = 0;
        int dropped = reading.dropped;
        for (InboxEntry entry : entries) {
            bytes += LoopMemory.weigh(entry.message());
            from.bytes = Math.max(0, from.bytes - FeedQueue.bytesOf(entry.message()));
            if (dropped > 0) {
                dropped--;
                outbound.drop(Queued.of(entry), DropReason.QUEUE_FULL);
            } else {
                noteExpiry(entry.message());
                near.put(Queued.of(entry));
            }
        }
        if (entries.size() < reading.count) {
            outbound.droppedUnread(reading.count - entries.size(), DropReason.STORAGE_FAILURE);
        }
        from.portion.learn(entries.size(), bytes);
        from.tellWaiting();
        outbound.drain();
    }

    /**
     * Brings everything back into memory.
     *
     * @param done told whether there is room for it; if not, the rest stays where it is
     */
    void bringBack(Consumer<Boolean> done) {
        if (!hasUnread()) {
            done.accept(true);
        } else if (far.reading == null
                && (!isJournalThere() || !memory().budget().hasPlenty())) {
            done.accept(false);
        } else if (far.reading != null || read()) {
            far.whenRead = () -> bringBack(done);
        } else {
            done.accept(false);
        }
    }

    /** There is another journal, which does not have what only the one before had. Other replicas may have it, so they decide. */
    void forgetUnread() {
        if (hasUnread() && !outbound.session().isReplicated()) {
            int count = far.unread();
            LOG.warn(
                    "Lost {} queued messages for client {}: they were only in a session storage that was removed",
                    count,
                    outbound.session().clientId());
            outbound.droppedUnread(count, DropReason.STORAGE_FAILURE);
            far.shelf.drop(far.shelf.size());
            far = new Far(new EvictedQueue(outbound.session().inbox()), far.late);
        }
    }

    // ---- how it ends

    /** Forgets all messages, but drops none of their records. */
    void letGo() {
        near.clear();
        if (far != null) {
            far.late.clear();
            far.shelf.forget();
            if (far.reading != null) {
                far.shelf.cancelRead();
                far.reading.heir = entries -> {};
            }
            far = null;
        }
    }

    /** Another node has the messages: deletes those that are only in the journal, and reports no drop. */
    void discardEvicted() {
        if (far != null) {
            far.shelf.discard(false);
            if (far.reading != null) {
                far.reading.dropped = far.reading.count;
            }
        }
    }

    /** Deletes all messages, without reading those that are only in the journal. */
    void purge() {
        List<Queued> loaded = new ArrayList<>(inMemory());
        forEach(loaded::add);
        boolean hasUnread = hasUnread();
        int unread = size() - loaded.size();
        letGo();
        loaded.forEach(outbound::missed);
        if (hasUnread) {
            outbound.queuePolicy().dropped(unread);
            outbound.inflightMessages().purgeEvicted(unread);
        }
    }

    /** Puts others in the places of all messages; they hold the same. */
    void replaceAll(UnaryOperator<Queued> operator) {
        near.replaceAll(operator);
        if (far != null) {
            far.late.replaceAll(operator);
        }
    }

    /** Forgets all messages; the journal forgets those that only it has. */
    void clear() {
        end(false, unread -> unread.stored().settle(), () -> {});
    }

    /**
     * Forgets all messages.
     *
     * @param isAsked whether somebody wants those that only the journal has
     * @param unread gets them if so; they are still kept
     * @param done called afterwards
     */
    void end(boolean isAsked, Consumer<Queued> unread, Runnable done) {
        Far left = far;
        far = null;
        near.clear();
        if (left == null) {
            done.run();
            return;
        }
        left.late.clear();
        if (isAsked && isJournalThere()) {
            readAll(left, unread, done);
            return;
        }
        // the drop record has only the last topic
        int toRead = left.reading == null && !left.shelf.isEmpty() && mayLoadToDrop(left) ? 1 : 0;
        int count = left.unread() - toRead;
        if (left.reading != null) {
            left.reading.heir = entries -> entries.forEach(InboxEntry::settle);
        }
        left.shelf.discard(toRead > 0);
        outbound.session().context().clientEvents().droppedUnread(outbound.session(), DropReason.SESSION_ENDED, count);
        if (toRead == 0) {
            done.run();
        } else {
            readAll(left, unread, done);
        }
    }

    private void readAll(Far left, Consumer<Queued> unread, Runnable done) {
        int count = left.reading == null ? Math.min(left.portion.count(), left.shelf.size()) : left.reading.count;
        Consumer<List<InboxEntry>> taker = entries -> {
            if (entries.size() < count) {
                outbound.session()
                        .context()
                        .clientEvents()
                        .droppedUnread(outbound.session(), DropReason.SESSION_ENDED, count - entries.size());
            }
            entries.forEach(entry -> unread.accept(Queued.of(entry)));
            readAll(left, unread, done);
        };
        if (left.reading != null) {
            left.reading.heir = taker;
            left.reading = null;
        } else if (left.shelf.isEmpty()) {
            done.run();
        } else {
            left.shelf.read(count, isJournalThere() ? journal().node().current() : null, taker);
        }
    }

    /** The messages that are in memory, the oldest first. */
    @Override
    public Iterator<Queued> iterator() {
        if (far == null) {
            return near.iterator();
        }
        List<Queued> all = new ArrayList<>(near.size() + far.late.size());
        near.forEach(all::add);
        far.late.forEach(all::add);
        return all.iterator();
    }
}

package org.rmqtt.core.journal;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;

/**
 * Stores a message once for the whole node, however many inboxes and replicas hold it. A payload is appended before its first
 * entry and dropped after its last one. Thread-safe.
 *
 * <p>Only recent payloads are indexed by their header, and count their references without a lock. Of an older one, only its
 * {@linkplain ReferenceCounts count} is in memory, so a message that arrives again that late is stored again.
 */
public final class PayloadStore {
    /** The index has one slot for so many bytes of the heap. */
    private static final int HEAP_BYTES_PER_SLOT = 4096;

    private static final int MIN_SLOTS = 1024;
    private static final int MAX_SLOTS = 1 << 19;

    /** An indexed payload with its header, its map node and its cached message. */
    private static final int INDEXED_BYTES = 220;

    /** What the next start holds of each payload during its scan; more if the duplicate filter needs the message's number. */
    private static final int SCAN_BYTES = 3;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private final Environment env;
    private final Journal journal;

    /** Changed under the lock. */
    private final Map<MessageHeader, Indexed> index = new ConcurrentHashMap<>();

    /** Guarded by this. All references of an indexed payload count as one here. */
    private final ReferenceCounts counts = new ReferenceCounts();

    /** Has no slot until the first payload. */
    private volatile Slots slots = new Slots(0);

    /** The losses of the journal when the index was last emptied. */
    private volatile long losses;

    /** Its count is 0 once the payload is dropped, or is counted in {@link #counts} alone. */
    private record Indexed(Payload payload, MessageHeader header, AtomicInteger references) {
        /** Changes the count unless it is 0; returns the previous one. */
        int change(int delta) {
            int before = references.get();
            while (before > 0 && !references.compareAndSet(before, before + delta)) {
                before = references.get();
            }
            return before;
        }
    }

    private record Decoded(long number, WeakReference<Message> message) {}

    /** Two direct-mapped caches by the number of a payload. */
    private static final class Slots {
        final AtomicReferenceArray<@Nullable Indexed> indexed;
        final AtomicReferenceArray<@Nullable Decoded> decoded;

        Slots(int count) {
            indexed = new AtomicReferenceArray<>(count);
            decoded = new AtomicReferenceArray<>(count);
        }

        /** Numbers that are near to each other never share a slot. */
        int of(long number) {
            return (int) Math.unsignedMultiplyHigh(number * GOLDEN_RATIO, indexed.length());
        }
    }

    PayloadStore(Environment env, Journal journal) {
        this.env = env;
        this.losses = journal.losses();
        this.journal = journal;
    }

    /** Adds a reference to a message, and appends its record unless it is in the index. */
    public Payload acquire(MessageHeader header, Supplier<JournalRecord> record) {
        long lossesNow = journal.losses();
        if (lossesNow != losses) {
            // any stored payload may be the damaged one, and a repaired replica must not share it
            index.clear();
            losses = lossesNow;
        }

        Payload known = retainIndexed(header);
        return known == null ? append(header, record.get()) : known;
    }

    private @Nullable Payload retainIndexed(MessageHeader header) {
        Indexed known = index.get(header);
        return known != null && known.change(1) > 0 ? known.payload() : null;
    }

    /** Under the lock, so that the numbers ascend. */
    private synchronized Payload append(MessageHeader header, JournalRecord record) {
        Payload known = retainIndexed(header);
        return known == null ? add(header, journal.append(record)) : known;
    }

    /** Adds a payload that the journal has, with one reference, and with a number above all others. */
    public synchronized Payload add(MessageHeader header, long number) {
        if (slots.indexed.length() == 0) {
            slots = new Slots(
                    env.batchLimit(Math.clamp(env.maxHeapBytes() / HEAP_BYTES_PER_SLOT, MIN_SLOTS, MAX_SLOTS)));
        }

        Indexed added = new Indexed(new Payload(this, number), header, new AtomicInteger(1));
        counts.add(number, header.isOnce());
        Indexed displaced = slots.indexed.getAndSet(slots.of(number), added);
        if (displaced != null) {
            index.remove(displaced.header(), displaced);
            int references = displaced.references().getAndSet(0);
            if (references > 1) {
                counts.change(displaced.payload().number(), references - 1);
            }
        }
        index.put(header, added);
        return added.payload();
    }

    /** Adds a reference to a payload that has one. */
    public void retain(Payload payload) {
        Indexed indexed = indexed(payload.number());
        if (indexed == null || indexed.change(1) == 0) {
            synchronized (this) {
                counts.change(payload.number(), 1);
            }
        }
    }

    /** Removes a reference, and drops the record with the last one. */
    public void release(Payload payload) {
        long number = payload.number();
        Indexed indexed = indexed(number);
        if (indexed != null && indexed.change(-1) > 1) {
            return;
        }

        synchronized (this) {
            if (!counts.change(number, -1)) {
                return;
            }
            if (indexed != null) {
                index.remove(indexed.header(), indexed);
                slots.indexed.compareAndSet(slots.of(number), indexed, null);
            }
        }
        if (decoded(number) != null) {
            slots.decoded.set(slots.of(number), null);
        }
        journal.drop(number);
    }

    private @Nullable Indexed indexed(long number) {
        Indexed found = slots.indexed.get(slots.of(number));
        return found != null && found.payload().number() == number ? found : null;
    }

    private @Nullable Decoded decoded(long number) {
        Decoded found = slots.decoded.get(slots.of(number));
        return found != null && found.number() == number ? found : null;
    }

    @Nullable
    Message cached(long number) {
        Decoded found = decoded(number);
        return found == null ? null : found.message().get();
    }

    void cache(long number, Message message) {
        slots.decoded.set(slots.of(number), new Decoded(number, env.weakReference(message)));
    }

    /** How many payloads the journal has. */
    public synchronized int size() {
        return counts.size();
    }

    /** The heap that they take now, and that the next start needs in addition. */
    public synchronized long weight() {
        return (long) Math.min(counts.size(), slots.indexed.length()) * INDEXED_BYTES
                + counts.heapBytes()
                + (long) counts.size() * SCAN_BYTES
                + (long) counts.once() * Long.BYTES;
    }
}

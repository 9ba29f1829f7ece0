package org.rmqtt.core.inbox;

import java.util.PriorityQueue;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.journal.LongList;
import org.rmqtt.core.journal.PackedLongs;
import org.rmqtt.wire.KeptEntryProto;

/** What recovery has to know about each entry of an inbox, in packed columns of a few bits each: there may be more entries than fit into memory. */
final class EntryIndex {
    private static final int ONCE = 1;
    private static final int SHARED_SUBSCRIPTION = 2;
    private static final int QOS2 = 4;
    private static final int QOS0 = 8;

    private static final int FLAG_BITS = 4;

    private final LongList records = new LongList();
    private final LongList orders = new LongList();
    private final LongList packetIdsAndFlags = new LongList();

    /** Null while no entry has a number for the duplicate filter. */
    private LongList filterNumbers;

    /** The filter numbers of the entries before this one have been removed. */
    private int filterNumbersFrom;

    private boolean hasShares;

    boolean hasShares() {
        return hasShares;
    }

    int size() {
        return records.size();
    }

    void add(long record, KeptEntryProto entry, long filterNumber, boolean isOnce) {
        add(
                record,
                entry.getOrder(),
                entry.getPacketId(),
                flagsOf(entry.getFlags(), entry.getShare(), isOnce),
                filterNumber);
    }

    void add(ScannedRecord entry, long filterNumber, boolean isOnce) {
        add(entry.number, entry.order, entry.packetId, flagsOf(entry.flags, entry.share, isOnce), filterNumber);
    }

    private static int flagsOf(int entryFlags, String share, boolean isOnce) {
        return (isOnce ? ONCE : 0)
                | (share.isEmpty() ? 0 : SHARED_SUBSCRIPTION)
                | ((entryFlags & InboxEntry.QOS_MASK) == QoS.EXACTLY_ONCE.value() ? QOS2 : 0)
                | ((entryFlags & InboxEntry.QOS_MASK) == QoS.AT_MOST_ONCE.value() ? QOS0 : 0);
    }

    /** Adds the entries of another index whose records pass a test. */
    void addAll(EntryIndex other, LongPredicate which) {
        for (int i = 0; i < other.size(); i++) {
            if (which.test(other.record(i))) {
                add(other.record(i), other.order(i), other.packetId(i), other.flags(i), other.filterNumber(i));
            }
        }
    }

    private void add(long record, long order, int packetId, int flags, long filterNumber) {
        if (filterNumber != 0 && filterNumbers == null) {
            filterNumbers = new LongList();
            while (filterNumbers.size() < size()) {
                filterNumbers.add(0);
            }
        }
        if (filterNumbers != null) {
            filterNumbers.add(filterNumber);
        }
        hasShares |= (flags & SHARED_SUBSCRIPTION) != 0;
        records.add(record);
        orders.add(order);
        packetIdsAndFlags.add(((long) packetId << FLAG_BITS) | flags);
    }

    /**
     * Removes the filter numbers of all but about so many of the newest entries, because those of several publishers do not compress.
     *
     * @param once gets the removed numbers of the messages that are delivered once
     */
    void removeFilterNumbers(int keep, LongConsumer once) {
        while (filterNumbers != null && size() - filterNumbersFrom - PackedLongs.BLOCK >= keep) {
            for (int i = filterNumbersFrom; i < filterNumbersFrom + PackedLongs.BLOCK; i++) {
                if (isOnce(i) && filterNumber(i) != 0) {
                    once.accept(filterNumber(i));
                }
            }
            filterNumbers.clearBlock(filterNumbersFrom / PackedLongs.BLOCK);
            filterNumbersFrom += PackedLongs.BLOCK;
        }
    }

    /** Entries that follow each other in the index and in the queue. */
    private final class Run implements Comparable<Run> {
        final int end;
        int next;

        Run(int next, int end) {
            this.next = next;
            this.end = end;
        }

        @Override
        public int compareTo(Run other) {
            int byOrder = Long.compare(order(next), order(other.next));
            return byOrder == 0 ? Integer.compare(next, other.next) : byOrder;
        }
    }

    /** The indexes of the entries whose records pass a test, in the order of the queue. The index is nearly sorted, so its runs are merged. */
    LongList inOrder(LongPredicate exists) {
        PriorityQueue<Run> runs = new PriorityQueue<>(1);
        int start = 0;
        for (int i = 1; i <= size(); i++) {
            if (i == size() || order(i) < order(i - 1)) {
                runs.add(new Run(start, i));
                start = i;
            }
        }

        LongList indexes = new LongList();
        for (Run run = runs.poll(); run != null; run = runs.poll()) {
            if (exists.test(record(run.next))) {
                indexes.add(run.next);
            }
            if (++run.next < run.end) {
                runs.add(run);
            }
        }
        return indexes;
    }

    long record(int i) {
        return records.get(i);
    }

    long order(int i) {
        return orders.get(i);
    }

    int packetId(int i) {
        return (int) (packetIdsAndFlags.get(i) >> FLAG_BITS);
    }

    private int flags(int i) {
        return (int) packetIdsAndFlags.get(i) & ((1 << FLAG_BITS) - 1);
    }

    long filterNumber(int i) {
        return filterNumbers == null ? 0 : filterNumbers.get(i);
    }

    boolean isOnce(int i) {
        return (flags(i) & ONCE) != 0;
    }

    boolean isQos0(int i) {
        return (flags(i) & QOS0) != 0;
    }

    boolean isQos2(int i) {
        return (flags(i) & QOS2) != 0;
    }

    boolean isBySharedSubscription(int i) {
        return (flags(i) & SHARED_SUBSCRIPTION) != 0;
    }
}

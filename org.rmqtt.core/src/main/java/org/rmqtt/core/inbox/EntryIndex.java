package org.rmqtt.core.inbox;

import java.util.Arrays;
import java.util.function.LongPredicate;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.wire.KeptEntryProto;

/** What recovery has to know about each entry of an inbox, in 15 bytes: there may be more entries than fit into memory. */
final class EntryIndex {
    private static final int ONCE = 1;
    private static final int SHARED_SUBSCRIPTION = 2;
    private static final int QOS2 = 4;
    private static final int QOS0 = 8;

    /** Short queues, which most sessions have, grow in few steps up to this length. */
    private static final int SHORT_QUEUE = 16;

    private long[] records = new long[1];

    /** Relative to {@link #firstOrder}. */
    private int[] orders = new int[1];

    private char[] packetIds = new char[1];
    private byte[] flags = new byte[1];

    /** Null while no entry has a number for the duplicate filter. */
    private long[] filterNumbers;

    private long firstOrder;
    private int size;

    int size() {
        return size;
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
        for (int i = 0; i < other.size; i++) {
            if (which.test(other.records[i])) {
                add(other.records[i], other.order(i), other.packetIds[i], other.flags[i], other.filterNumber(i));
            }
        }
    }

    private void add(long record, long order, int packetId, int itsFlags, long filterNumber) {
        firstOrder = size == 0 ? order : firstOrder;
        if (size == records.length) {
            int capacity = size < SHORT_QUEUE ? 4 * size : size + size / 4;
            records = Arrays.copyOf(records, capacity);
            orders = Arrays.copyOf(orders, capacity);
            packetIds = Arrays.copyOf(packetIds, capacity);
            flags = Arrays.copyOf(flags, capacity);
            filterNumbers = filterNumbers == null ? null : Arrays.copyOf(filterNumbers, capacity);
        }
        records[size] = record;
        orders[size] = (int) (order - firstOrder);
        packetIds[size] = (char) packetId;
        flags[size] = (byte) itsFlags;
        if (filterNumber != 0) {
            filterNumbers = filterNumbers == null ? new long[records.length] : filterNumbers;
            filterNumbers[size] = filterNumber;
        }
        size++;
    }

    /** The indexes of the entries whose records pass a test, in the order of the queue. */
    int[] inOrder(LongPredicate exists) {
        int[] indexes = new int[size];
        int count = 0;
        boolean isSorted = true;
        for (int i = 0; i < size; i++) {
            if (exists.test(records[i])) {
                isSorted &= count == 0 || orders[indexes[count - 1]] <= orders[i];
                indexes[count++] = i;
            }
        }
        if (isSorted) {
            return count == size ? indexes : Arrays.copyOf(indexes, count);
        }
        return Arrays.stream(indexes, 0, count)
                .mapToLong(i -> (long) orders[i] << Integer.SIZE | i)
                .sorted()
                .mapToInt(key -> (int) key)
                .toArray();
    }

    long record(int i) {
        return records[i];
    }

    long order(int i) {
        return firstOrder + orders[i];
    }

    int packetId(int i) {
        return packetIds[i];
    }

    long filterNumber(int i) {
        return filterNumbers == null ? 0 : filterNumbers[i];
    }

    boolean isOnce(int i) {
        return (flags[i] & ONCE) != 0;
    }

    boolean isQos0(int i) {
        return (flags[i] & QOS0) != 0;
    }

    boolean isQos2(int i) {
        return (flags[i] & QOS2) != 0;
    }

    boolean isBySharedSubscription(int i) {
        return (flags[i] & SHARED_SUBSCRIPTION) != 0;
    }
}

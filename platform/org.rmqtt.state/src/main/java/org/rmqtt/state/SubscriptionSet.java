package org.rmqtt.state;

import java.util.AbstractCollection;
import java.util.Arrays;
import java.util.Iterator;
import java.util.NoSuchElementException;
import org.rmqtt.api.mqtt.SubscriptionOptions;

/**
 * The subscriptions of one client by the text of their filters, in the order in which they were made. It takes about
 * twelve bytes for each; a list of a few is searched from end to end, a longer one has an index of hashes.
 *
 * <p>The applier writes under the lock of this set, and reads without it. Other threads read under the lock.
 */
final class SubscriptionSet extends AbstractCollection<Subscription> {
    private static final int[] NO_INDEX = {};
    private static final int FEW = 8;
    private static final int TOMBSTONE = -1;

    private Subscription[] slots = new Subscription[1];
    private int end;
    private int size;
    private int textLength;
    private int notes;

    /**
     * The places in {@link #slots} by hash, each plus one, below as many bits of the hash as there is room for, so that
     * hardly any other subscription is looked at; 0 for never used. Empty as long as there are few slots.
     */
    private int[] index = NO_INDEX;

    @Override
    public int size() {
        return size;
    }

    synchronized boolean hasAny() {
        return size > 0;
    }

    synchronized int sizeWithoutNotes() {
        return size - notes;
    }

    synchronized boolean hasNotes() {
        return notes > 0;
    }

    Subscription get(String text) {
        int place = find(text);
        return place < 0 ? null : slots[place];
    }

    synchronized SubscriptionOptions options(String text) {
        Subscription found = get(text);
        return found == null ? null : found.options();
    }

    synchronized long cost() {
        return CommandCost.ofFilters(size, Integer.toUnsignedLong(textLength));
    }

    /** Adds one whose text is not there yet. */
    synchronized void append(Subscription subscription) {
        if (end == slots.length) {
            pack(Math.max(size + 1, size + (size >> 1)));
        }
        slots[end++] = subscription;
        size++;
        textLength += subscription.text().length();
        notes += subscription.text().startsWith(Subscription.NOTE) ? 1 : 0;
        if (index.length > 0) {
            enter(subscription, end);
        }
    }

    /** Takes one out; null if it is not there. */
    synchronized Subscription remove(String text) {
        int place = find(text);
        if (place < 0) {
            return null;
        }
        Subscription removed = slots[place];
        if (index.length > 0) {
            index[indexOf(spread(text.hashCode()), place + 1)] = TOMBSTONE;
        }
        slots[place] = null;
        size--;
        textLength -= text.length();
        notes -= text.startsWith(Subscription.NOTE) ? 1 : 0;
        if (size * 2 < end && end > FEW) {
            pack(size + (size >> 1) + 1);
        }
        return removed;
    }

    private int find(String text) {
        if (index.length == 0) {
            for (int i = 0; i < end; i++) {
                if (slots[i] != null && slots[i].text().equals(text)) {
                    return i;
                }
            }
            return -1;
        }
        int mask = index.length - 1;
        int hash = spread(text.hashCode());
        for (int i = hash & mask; index[i] != 0; i = (i + 1) & mask) {
            int entry = index[i];
            int place = (entry & placeMask()) - 1;
            if (entry != TOMBSTONE
                    && entry == entry(hash, place + 1)
                    && slots[place].text().equals(text)) {
                return place;
            }
        }
        return -1;
    }

    /** The bits of a place plus one, which is no more than the length of the index; so no entry is all ones. */
    private int placeMask() {
        return index.length * 2 - 1;
    }

    private int entry(int hash, int placePlusOne) {
        return hash & ~placeMask() | placePlusOne;
    }

    private int indexOf(int hash, int placePlusOne) {
        int mask = index.length - 1;
        int entry = entry(hash, placePlusOne);
        int i = hash & mask;
        while (index[i] != entry) {
            i = (i + 1) & mask;
        }
        return i;
    }

    private void enter(Subscription subscription, int placePlusOne) {
        int mask = index.length - 1;
        int hash = spread(subscription.text().hashCode());
        int i = hash & mask;
        while (index[i] != 0) {
            i = (i + 1) & mask;
        }
        index[i] = entry(hash, placePlusOne);
    }

    /** Closes the gaps, with so many slots from then on. */
    private void pack(int capacity) {
        int places = capacity <= FEW ? 0 : Integer.highestOneBit(capacity + (capacity >> 1)) << 1;
        if (size == end && places == index.length) {
            // all stay in their places, and their texts are far apart in memory
            slots = Arrays.copyOf(slots, capacity);
            return;
        }
        Subscription[] packed = new Subscription[capacity];
        int n = 0;
        for (int i = 0; i < end; i++) {
            if (slots[i] != null) {
                packed[n++] = slots[i];
            }
        }
        slots = packed;
        end = n;
        index = places == 0 ? NO_INDEX : new int[places];
        for (int i = 0; i < end && places > 0; i++) {
            enter(slots[i], i + 1);
        }
    }

    private static int spread(int hash) {
        int mixed = hash * 0x9E3779B9;
        return mixed ^ (mixed >>> 16);
    }

    /** In the order in which they were made; not to be used across a change. */
    @Override
    public Iterator<Subscription> iterator() {
        return new Iterator<>() {
            private int next = after(0);

            private int after(int from) {
                int i = from;
                while (i < end && slots[i] == null) {
                    i++;
                }
                return i;
            }

            @Override
            public boolean hasNext() {
                return next < end;
            }

            @Override
            public Subscription next() {
                if (next >= end) {
                    throw new NoSuchElementException();
                }
                Subscription found = slots[next];
                next = after(next + 1);
                return found;
            }
        };
    }
}

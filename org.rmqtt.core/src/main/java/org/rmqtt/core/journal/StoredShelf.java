package org.rmqtt.core.journal;

import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.memory.LoopMemory;

/** The shelf of a session that only this node has: 8 bytes for each message, and a little more for one that other sessions hold, too. */
public final class StoredShelf implements SessionShelf {
    /** What a message takes here, with room for more. */
    private static final int PLACE = 12;

    /** What is known of a message that has a record of its own. */
    private static final int MESSAGE = 72;

    private static final int LEAST_ROOM = 8;

    private final LoopMemory memory;
    private long[] entries = new long[LEAST_ROOM];

    /** Null as long as each message is in the record of its entry. */
    private StoredMessage[] messages;

    private int first;
    private int size;
    private boolean hasShares;

    /** An empty one. */
    public StoredShelf(LoopMemory memory) {
        this.memory = memory;
    }

    @Override
    public int size() {
        return size;
    }

    @Override
    public boolean hasShares() {
        return hasShares;
    }

    @Override
    public boolean put(Kept message, boolean isNext) {
        return message instanceof KeptEntry entry && entry.moveTo(this, isNext);
    }

    void addLast(long entry, StoredMessage message, boolean isShared) {
        makeRoom();
        put((first + size) % entries.length, entry, message, isShared);
    }

    void addFirst(long entry, StoredMessage message, boolean isShared) {
        makeRoom();
        first = (first + entries.length - 1) % entries.length;
        put(first, entry, message, isShared);
    }

    private void put(int place, long entry, StoredMessage message, boolean isShared) {
        entries[place] = entry;
        if (message != null && messages == null) {
            messages = new StoredMessage[entries.length];
        }
        if (messages != null) {
            messages[place] = message;
        }
        hasShares |= isShared;
        size++;
        memory.weigh(message != null && message.shelve() ? PLACE + MESSAGE : PLACE);
    }

    private void makeRoom() {
        if (size < entries.length) {
            return;
        }
        int room = size + size / 2;
        entries = inOrder(entries, new long[room]);
        messages = messages == null ? null : inOrder(messages, new StoredMessage[room]);
        first = 0;
    }

    /** Copies a full ring into an array, the oldest first. */
    private <T> T inOrder(T ring, T array) {
        int untilEnd = size - first;
        System.arraycopy(ring, first, array, 0, untilEnd);
        System.arraycopy(ring, 0, array, untilEnd, first);
        return array;
    }

    /** Takes out the oldest messages, to be read. */
    private StoredEntries take(int count) {
        long[] some = new long[count];
        StoredMessage[] theirs = new StoredMessage[count];
        for (int i = 0; i < count; i++) {
            some[i] = entries[first];
            if (messages != null) {
                theirs[i] = messages[first];
                messages[first] = null;
            }
            memory.weigh(theirs[i] != null && theirs[i].unshelve() ? -PLACE - MESSAGE : -PLACE);
            first = (first + 1) % entries.length;
            size--;
        }
        if (size == 0) {
            entries = Arrays.copyOf(entries, LEAST_ROOM);
            messages = null;
            first = 0;
            hasShares = false;
        }
        return new StoredEntries(some, theirs);
    }

    @Override
    public void read(int count, Journal journal, LoopJournal loop, Consumer<List<? extends Kept>> taker) {
        take(count).read(journal, loop, found -> loop.loop()
                .execute(() -> taker.accept(found.stream()
                        .map(each -> KeptEntry.restored(loop, each.session(), each))
                        .toList())));
    }

    @Override
    public void letGo() {
        take(size);
    }

    @Override
    public void lose() {
        take(size);
    }

    @Override
    public void stay(Journal journal, LongConsumer records) {
        for (int i = 0; i < size; i++) {
            int place = (first + i) % entries.length;
            records.accept(entries[place]);
            if (messages != null && messages[place] != null) {
                messages[place].stay(journal, records);
            }
        }
    }

    @Override
    public void drop(int count, LoopJournal loop) {
        Journal journal = loop.node().current();
        StoredEntries dropped = take(count);
        if (journal != null) {
            dropped.drop(journal);
        }
    }
}

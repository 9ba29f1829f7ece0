package org.rmqtt.core.journal;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.memory.LoopMemory;

/**
 * The shelf of a session that only this node has: 8 bytes for each message, and a little more for one that other sessions hold, too.
 * Records whose numbers follow each other share a place, so a flood into one queue leaves the collector next to nothing to copy.
 */
public final class StoredShelf implements SessionShelf {
    /** What a message takes here, with room for more. */
    private static final int PLACE = 12;

    /** What is known of a message that has a record of its own. */
    private static final int MESSAGE = 72;

    private static final int LEAST_ROOM = 8;

    /** A long queue grows by boards of this size: an array of millions would stop all clients each time that it is copied. */
    private static final int MOST_ROOM = 4096;

    private final LoopMemory memory;

    /** Both null if there is no message; no board is empty. */
    private Board first;

    private Board last;
    private int size;
    private boolean hasShares;

    /** Some messages in a row, at the places from {@code from} to before {@code to}. */
    private static final class Board {
        final long[] entries;

        /** Null as long as each message is in the record of its entry. */
        StoredMessage[] messages;

        /** How many more records follow that of a place; null as long as none does. */
        int[] followers;

        int from;
        int to;
        Board next;

        Board(int room) {
            entries = new long[room];
        }

        StoredMessage message(int place) {
            return messages == null ? null : messages[place];
        }

        int followers(int place) {
            return followers == null ? 0 : followers[place];
        }

        /** Lets the last place stand for one more record, if that is the next in its row. */
        boolean extend(long entry) {
            int place = to - 1;
            if (entry != entries[place] + followers(place) + 1 || message(place) != null) {
                return false;
            }
            followers = followers == null ? new int[entries.length] : followers;
            followers[place]++;
            return true;
        }
    }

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
        if (last != null && message == null && last.extend(entry)) {
            count(null, isShared);
            return;
        }
        if (last == null) {
            last = newBoard();
            first = last;
        } else if (last.to == last.entries.length) {
            last.next = newBoard();
            last = last.next;
        }
        put(last, last.to++, entry, message, isShared);
    }

    void addFirst(long entry, StoredMessage message, boolean isShared) {
        if (first == null || first.from == 0) {
            Board board = newBoard();
            board.from = board.entries.length;
            board.to = board.from;
            board.next = first;
            first = board;
            last = last == null ? board : last;
        }
        put(first, --first.from, entry, message, isShared);
    }

    private Board newBoard() {
        return new Board(Math.max(LEAST_ROOM, Math.min(MOST_ROOM, size / 2)));
    }

    private void put(Board board, int place, long entry, StoredMessage message, boolean isShared) {
        board.entries[place] = entry;
        if (message != null) {
            board.messages = board.messages == null ? new StoredMessage[board.entries.length] : board.messages;
            board.messages[place] = message;
        }
        count(message, isShared);
    }

    private void count(StoredMessage message, boolean isShared) {
        hasShares |= isShared;
        size++;
        memory.weigh(message != null && message.shelve() ? PLACE + MESSAGE : PLACE);
    }

    /** Takes out the oldest messages, to be read. */
    StoredEntries take(int count) {
        long[] some = new long[count];
        StoredMessage[] theirs = new StoredMessage[count];
        for (int i = 0; i < count; i++) {
            int place = first.from;
            some[i] = first.entries[place];
            theirs[i] = first.message(place);
            if (first.followers(place) > 0) {
                first.entries[place]++;
                first.followers[place]--;
            } else {
                first.from++;
            }
            if (theirs[i] != null) {
                first.messages[place] = null;
            }
            memory.weigh(theirs[i] != null && theirs[i].unshelve() ? -PLACE - MESSAGE : -PLACE);
            size--;
            if (first.from == first.to) {
                first = first.next;
            }
        }
        if (size == 0) {
            last = null;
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
        for (Board board = first; board != null; board = board.next) {
            for (int place = board.from; place < board.to; place++) {
                for (int i = 0; i <= board.followers(place); i++) {
                    records.accept(board.entries[place] + i);
                }
                if (board.message(place) != null) {
                    board.message(place).stay(journal, records);
                }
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

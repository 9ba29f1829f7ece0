package org.rmqtt.core.journal;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.rmqtt.api.journal.Journal;

/** Messages that a session holds and that only the journal of its node has, the oldest first. Confined to the session's loop. */
public interface SessionShelf {
    /** How many messages there are. */
    int size();

    /** Whether there is none. */
    default boolean isEmpty() {
        return size() == 0;
    }

    /** How many of the oldest can be read now: all, unless they are being moved. */
    default int readable() {
        return size();
    }

    /** Whether messages are being moved. */
    default boolean isMoving() {
        return false;
    }

    /** Whether any of them may have come by a shared subscription. */
    boolean hasShares();

    /**
     * Takes a message that is in memory; false if that would lose it.
     *
     * @param isNext whether it is older than what is there, and not newer
     */
    boolean put(Kept message, boolean isNext);

    /**
     * Takes out the oldest messages and reads them back; as many as are {@linkplain #readable readable} at most.
     *
     * @param journal the journal that has them
     * @param taker gets them on the loop; without those that cannot be read any more
     */
    void read(int count, Journal journal, LoopJournal loop, Consumer<List<? extends Kept>> taker);

    /** The oldest messages are of no use any more. */
    void drop(int count, LoopJournal loop);

    /** Another node goes on with the session, and with what its copies have: forgets the messages, which stay in the journal. */
    void letGo();

    /** There is another journal, without these messages: they are lost. */
    void lose();

    /** The journal is back after it had gone: names the records that must stay, since nothing else has the messages. */
    void stay(Journal journal, LongConsumer records);
}

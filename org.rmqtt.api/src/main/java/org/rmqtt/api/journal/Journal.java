package org.rmqtt.api.journal;

import java.io.IOException;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Keeps records on stable storage: each is appended once and dropped once. The journal knows nothing of what they say.
 *
 * <p><b>What a crash leaves.</b> Appends and drops take effect in the order in which they were made, and all that belong to
 * one write take effect together: after a crash there is what there was at some moment between two writes, and never before
 * the last one that {@link #whenKept} has told of.
 *
 * <p>Thread-safe; only {@link #recover} blocks. A record that is dropped before it was written is never written.
 */
@ConsumerType
public interface Journal {
    /** The id of the condition that the storage plug-in registers. Its property {@code ram} says that no journal will be offered. */
    String TYPE_CONDITION = "rmqtt.storage.type";

    /** Takes what {@link #recover} finds. */
    @FunctionalInterface
    interface Visitor {
        /**
         * One record that is kept.
         *
         * @param number the number that {@link #append} gave for it
         */
        void visit(long number, byte[] record);
    }

    /**
     * Gives every record that is kept, the oldest first. Called once, before anything else.
     *
     * @throws IOException if the journal cannot be used; the message says what to do about it, with the file
     */
    void recover(Visitor visitor) throws IOException;

    /** Keeps a record; gives its number, which is above 0 and above that of every record before, also of earlier processes. */
    long append(JournalRecord record);

    /** Keeps a record no longer. */
    void drop(long number);

    /**
     * Calls back once everything that was appended and dropped before this call is on stable storage. While the storage is
     * full or fails, nothing is called: the journal tries again by itself. On the journal's thread, so the action must be
     * quick; actions are called in the order in which they came.
     */
    void whenKept(Runnable action);

    /**
     * Runs an action; all that it appends and drops, and all that others do meanwhile, takes effect together. The action must not
     * wait for the journal.
     */
    default void atOnce(Runnable action) {
        action.run();
    }

    /**
     * Reads records back, in the order of the numbers given, also those that are not written yet. On a thread of the journal; a record
     * that is dropped or damaged is left out.
     *
     * @param done called after the last one
     */
    void read(long[] numbers, Visitor visitor, Runnable done);

    /** Whether there is room for more. Without room, publishers are paused; if there is {@link #trouble}, MQTT 5.0 messages are rejected. */
    boolean hasRoom();

    /** Why there is no room, or why nothing can be written, in words for operators; empty if all is well. Any thread. */
    default String trouble() {
        return "";
    }

    /**
     * How often the storage was found to have lost records that were on stable storage, over all processes. A node of a cluster does not
     * trust its replicas after this has risen. Valid after {@link #recover}; any thread.
     */
    default long losses() {
        return 0;
    }

    /** When the storage was restored from a backup, in milliseconds since the epoch; 0 for never. Valid after {@link #recover}; any thread. */
    default long restoredMillis() {
        return 0;
    }

    /** The heap that the journal uses to locate its records, in bytes. Valid after {@link #recover}; any thread. */
    default long indexBytes() {
        return 0;
    }

    /** The size of the storage in bytes. It is called for queued messages, and must be quick; any thread. */
    default long usedBytes() {
        return 0;
    }

    /** The value of {@link #usedBytes} at which there is no room; 0 if it is unknown. It must be as quick; any thread. */
    default long limitBytes() {
        return 0;
    }

    /** What {@link #limitBytes} would be if no other files used the disk. It must be as quick; any thread. */
    default long quotaBytes() {
        return limitBytes();
    }

    /** About how much of {@link #usedBytes} is dropped records that compaction can free. It is not called on an event loop. */
    default long reclaimableBytes() {
        return 0;
    }

    /** Forgets every record, those not written yet included. */
    void clear();
}

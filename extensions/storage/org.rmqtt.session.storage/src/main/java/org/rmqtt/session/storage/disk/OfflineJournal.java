package org.rmqtt.session.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.rmqtt.api.journal.Journal;

/** The folder of a journal that no broker has open, for tools. For one thread. */
public final class OfflineJournal implements Closeable {
    private static final long SEGMENT_BYTES = 64L * 1024 * 1024;

    /** Less is not worth a file. */
    private static final long LEAST_BYTES = 64 * 1024;

    private final SegmentStore store;
    private final long last;

    private OfflineJournal(Folder folder, Consumer<String> damages) throws IOException {
        store = new SegmentStore(folder, new Counts(damages));
        try {
            last = store.open();
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /**
     * Looks at a journal and changes nothing.
     *
     * @param damages is told of each place that cannot be read, in words
     * @throws IOException if the folder is not there or in use, or has a newer format; the message says so
     */
    public static OfflineJournal look(Path folder, Consumer<String> damages) throws IOException {
        return new OfflineJournal(new ReadOnlyFolder(folder), damages);
    }

    /** Opens a journal to change it, as a broker does: what is torn at its end is cut off. */
    public static OfflineJournal open(Path folder, Consumer<String> damages) throws IOException {
        new ReadOnlyFolder(folder).close();
        return new OfflineJournal(new DiskFolder(folder, 0), damages);
    }

    /** Gives all records, the oldest first. */
    public void visit(Journal.Visitor visitor) throws IOException {
        store.visit(visitor);
    }

    /** How many records there are. */
    public long records() {
        return store.segments().records();
    }

    /** How many files there are. */
    public int files() {
        return store.segments().count();
    }

    /** What the files take. */
    public long bytes() {
        return store.segments().bytes();
    }

    /** A number that no record has had, nor one that any record speaks of, and none above it. */
    public long last() {
        return last;
    }

    /** Gives back all that dropped records take. */
    public void compact() throws IOException {
        long dropped = store.segments().uses().stream()
                .mapToLong(use -> use.bytes() - use.liveBytes())
                .sum();
        if (dropped < LEAST_BYTES) {
            return;
        }
        // the file that is written to stays as it is, so that is to be one without records
        store.write(Group.empty(last), 0);
        while (store.compact(SEGMENT_BYTES, true)) {
            // one step after the other
        }
    }

    @Override
    public void close() throws IOException {
        store.close();
    }
}

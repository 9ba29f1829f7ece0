package org.rmqtt.session.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Writes a new journal whose records have their numbers already, into a folder that is empty or not there. Nobody takes it for a
 * journal before {@link #finish}; without that no file is left. For one thread.
 */
public final class JournalFiller implements Closeable {
    private static final long SEGMENT_BYTES = 64L * 1024 * 1024;

    /** What is written at once. */
    private static final long GROUP_BYTES = 8L * 1024 * 1024;

    private final DiskFolder folder;
    private final SegmentStore store;
    private Group group = new Group();
    private long last;
    private boolean isFinished;

    /**
     * Takes the folder.
     *
     * @throws IOException if it has a journal or is in use; the message says so
     */
    public JournalFiller(Path path) throws IOException {
        folder = new DiskFolder(path, 0);
        store = new SegmentStore(folder, new Counts(damage -> {}));
        try {
            SegmentStore.beginFilling(folder);
        } catch (IOException e) {
            folder.close();
            throw e;
        }
    }

    /** Adds a record, whose number is above that of the one before. */
    public void add(long number, byte[] record) throws IOException {
        if (number <= last) {
            throw new IllegalArgumentException("record " + number + " comes after " + last);
        }
        if (group.bytes() > GROUP_BYTES || group.count() > 0 && number - group.first() > Integer.MAX_VALUE) {
            write();
        }
        group.add(number, record);
        last = number;
    }

    private void write() throws IOException {
        if (group.count() > 0) {
            store.write(group, SEGMENT_BYTES);
            group = new Group();
        }
    }

    /**
     * Ends it: from now on it is a journal.
     *
     * @param itsLast no new record gets this number or one below it
     */
    public void finish(long itsLast) throws IOException {
        write();
        store.finish(Math.max(last, itsLast));
        SegmentStore.endFilling(folder);
        isFinished = true;
    }

    @Override
    public void close() throws IOException {
        if (!isFinished) {
            SegmentStore.giveUpFilling(folder);
        }
        store.close();
    }
}

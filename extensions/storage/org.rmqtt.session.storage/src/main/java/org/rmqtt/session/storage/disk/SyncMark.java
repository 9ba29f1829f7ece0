package org.rmqtt.session.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A small file that says how much of the journal was synced. Without it, a segment that has lost its end looks like a torn write, and
 * a missing segment is not noticed at all. It is written after each fsync of a segment but not synced itself, so it may lag behind
 * the segments and is never ahead of them. A mark that is missing or torn says nothing. Thread-safe.
 */
final class SyncMark implements Closeable {
    static final String NAME = "synced";

    private static final Logger LOG = LoggerFactory.getLogger(SyncMark.class);
    private static final int BYTES = 5 * Long.BYTES + Integer.BYTES;

    private final Folder folder;
    private final Segments segments;
    private final ByteBuffer buffer = ByteBuffer.allocate(BYTES);
    private StoredFile file;

    /** What the last process has synced; null if that is not known. */
    private Segments.End synced;

    /** How many segments are about to be removed. */
    private int leaving;

    private volatile long losses;

    /** Identifies the damage inside segments that {@link #losses} counts already; it is found again at each start. */
    private long knownDamage;

    private boolean needsSync;

    /** Whether the mark of the last process covers the end of the last segment. */
    private boolean coversEnd;

    SyncMark(Folder folder, Segments segments) {
        this.folder = folder;
        this.segments = segments;
    }

    /** Reads the mark of the last process. */
    synchronized void open() throws IOException {
        if (folder.names().contains(NAME)) {
            file = folder.open(NAME);
            file.read(buffer.clear(), 0);
            if (!buffer.hasRemaining() && buffer.getInt(BYTES - Integer.BYTES) == sum()) {
                synced = new Segments.End(buffer.flip().getLong(), buffer.getLong(), (int) buffer.getLong());
                losses = buffer.getLong();
                knownDamage = buffer.getLong();
            }
        }
    }

    /**
     * Compares the segments with the mark of the last process.
     *
     * @param damage identifies the damage that was found inside them; 0 if there is none
     * @return what is missing, in words for operators; empty if that is nothing
     */
    synchronized String verify(long damage) throws IOException {
        String missing = synced == null ? "" : missing(synced.id(), synced.length(), synced.count());
        if (!missing.isEmpty() || damage != 0 && damage != knownDamage) {
            losses++;
            needsSync = true;
        }
        knownDamage = damage;
        return missing;
    }

    private String missing(long lastId, long length, long count) {
        Segment last = segments.last();
        if (last == null || last.header.covers() < lastId || segments.count() < count) {
            return folder.where("") + " lacks a segment file: the records in it are lost";
        }
        coversEnd = last.header.id() == lastId && last.length == length;
        return last.header.id() == lastId && last.length < length
                ? folder.where(last.header.name()) + " is truncated: of " + length + " synced bytes, " + last.length
                        + " are readable"
                : "";
    }

    /** Whether {@link #verify} has found that the last segment was synced to its end. */
    synchronized boolean coversEnd() {
        return coversEnd;
    }

    long losses() {
        return losses;
    }

    /** A record has been found damaged while the journal is open. */
    synchronized void lose() {
        losses++;
        needsSync = true;
    }

    /** Makes a loss durable before anything is written that would hide it. */
    synchronized void beforeWrite() throws IOException {
        if (needsSync) {
            sync();
        }
    }

    /** So many segments are about to be removed, which the next process must not take for a loss. */
    synchronized void removing(int count) throws IOException {
        leaving = count;
        sync();
    }

    /** They are gone. */
    synchronized void removed() {
        leaving = 0;
    }

    synchronized void sync() throws IOException {
        write();
        file.force();
        needsSync = false;
    }

    /** Notes how far the segments are synced now. If that fails, the mark lags behind. */
    synchronized void advance() {
        try {
            write();
        } catch (IOException e) {
            LOG.debug("Cannot write {}: {}", folder.where(NAME), e.getMessage());
        }
    }

    private void write() throws IOException {
        Segments.End end = segments.end();
        buffer.clear()
                .putLong(end.id())
                .putLong(end.length())
                .putLong(end.count() - leaving)
                .putLong(losses)
                .putLong(knownDamage);
        buffer.putInt(sum());
        file = file == null ? folder.create(NAME) : file;
        file.write(buffer.flip(), 0);
    }

    private int sum() {
        CRC32C sum = new CRC32C();
        sum.update(buffer.array(), 0, BYTES - Integer.BYTES);
        return (int) sum.getValue();
    }

    @Override
    public synchronized void close() throws IOException {
        if (file != null) {
            file.close();
        }
    }
}

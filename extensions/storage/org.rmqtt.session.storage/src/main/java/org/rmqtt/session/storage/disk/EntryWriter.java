package org.rmqtt.session.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.rmqtt.api.journal.IoTimer;

/** Writes entries to a segment file, one behind the other. Amid many of them it lets other threads of its processor go first. */
final class EntryWriter {
    private static final int BUFFER_BYTES = 256 * 1024;

    /** A longer body is written without being copied. */
    private static final int COPIED_BYTES = BUFFER_BYTES / 4;

    /** Encoding and writing so much takes some 50 µs: no longer does a loop wait that is woken on the same processor. */
    private static final int PIECE_BYTES = 12 * 1024;

    /** On a machine that is full, entries that belong together give way no more once that has taken so long. */
    private static final long MOST_GIVEN_NANOS = 1_000_000;

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final EntrySums sums = new EntrySums();
    private final EntrySums.Chain chain = new EntrySums.Chain();
    private final Entries entries = new Entries();
    private final IoTimer timer;
    private StoredFile file;
    private Header header;
    private long start;

    /** Where the buffer begins in the file. */
    private long flushed;

    /** How long other threads have had the processor since {@link #begin}. */
    private long givenNanos;

    private int unsyncedBytes;

    /** The timer restarts with each fsync within a large write. */
    EntryWriter(IoTimer timer) {
        this.timer = timer;
    }

    /** Begins entries that belong together. */
    void begin(StoredFile target, Header itsHeader, long position) {
        file = target;
        header = itsHeader;
        start = position;
        flushed = position;
        givenNanos = 0;
        buffer.clear();
        chain.reset();
        entries.clear();
    }

    void record(long number, byte[] body) throws IOException {
        add(EntrySums.RECORD, (int) (number - header.first()), body, body.length);
    }

    void drops(Drops dropped) throws IOException {
        for (byte[] part : dropped.encoded()) {
            add(EntrySums.DROPS, 0, part, part.length);
        }
    }

    /** Ends entries that belong together; the file is not forced yet. Gives where the next ones begin. */
    long end(long last) throws IOException {
        ByteBuffer body = ByteBuffer.allocate(EntrySums.END_BYTES);
        body.putLong(start).putLong(last).putInt(chain.value());
        add(EntrySums.END, 0, body.array(), body.capacity());
        flush();
        if (flushed - start >= PIECE_BYTES && givenNanos < MOST_GIVEN_NANOS) {
            giveWay();
        }
        return flushed;
    }

    private void add(int kind, int relative, byte[] body, int length) throws IOException {
        int form = EntrySums.form(kind, length);
        if (buffer.position() >= PIECE_BYTES && givenNanos < MOST_GIVEN_NANOS) {
            flush();
            giveWay();
        }
        if (buffer.remaining() < EntrySums.HEAD_BYTES + Math.min(length, COPIED_BYTES)) {
            flush();
        }
        int bodySum = sums.body(ByteBuffer.wrap(body, 0, length));
        int headSum = sums.head(header.salt(), form, relative, bodySum);
        entries.add(form, relative, headSum, flushed + buffer.position());
        chain.add(headSum);
        buffer.putInt(form).putInt(relative).putInt(bodySum).putInt(headSum);
        if (length <= COPIED_BYTES) {
            buffer.put(body, 0, length);
        } else {
            flush();
            write(ByteBuffer.wrap(body, 0, length));
        }
    }

    private void giveWay() {
        long before = System.nanoTime();
        Thread.yield();
        givenNanos += System.nanoTime() - before;
    }

    private void flush() throws IOException {
        write(buffer.flip());
        buffer.clear();
    }

    private void write(ByteBuffer bytes) throws IOException {
        int end = bytes.limit();
        for (int from = 0; from < end; ) {
            if (unsyncedBytes == StoredFile.MAX_UNSYNCED_BYTES) {
                force();
                timer.start();
            }
            int length = Math.min(end - from, StoredFile.MAX_UNSYNCED_BYTES - unsyncedBytes);
            file.write(bytes.limit(from + length).position(from), flushed);
            from += length;
            flushed += length;
            unsyncedBytes += length;
        }
    }

    /** Syncs the file. */
    void force() throws IOException {
        timer.syncs(unsyncedBytes);
        unsyncedBytes = 0;
        file.force();
    }

    /** What was written since {@link #begin}. */
    Entries entries() {
        return entries;
    }
}

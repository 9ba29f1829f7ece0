package org.rmqtt.session.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Reads entries of segment files, one behind the other. For one thread. */
final class EntryReader {
    private final ByteBuffer buffer;
    private final EntrySums sums = new EntrySums();
    private StoredFile file;
    private long salt;

    /** What may be read ends here. */
    private long end;

    /** Where the buffer begins in the file. */
    private long start;

    private long position;
    private int form;
    private int relative;
    private int bodySum;
    private int headSum;

    /** A reader that reads so much at once. */
    EntryReader(int bufferBytes) {
        buffer = ByteBuffer.allocateDirect(bufferBytes);
    }

    /** Reads a file, up to its last whole entry. */
    void begin(StoredFile source, long itsSalt, long to) {
        if (file != source) {
            buffer.limit(0);
        }
        file = source;
        salt = itsSalt;
        end = to;
    }

    /** Reads the head of the entry at a place; false if there is none. */
    boolean at(long place) throws IOException {
        position = place;
        if (!has(place, EntrySums.HEAD_BYTES)) {
            return false;
        }
        int offset = (int) (place - start);
        form = buffer.getInt(offset);
        relative = buffer.getInt(offset + 4);
        bodySum = buffer.getInt(offset + 8);
        headSum = buffer.getInt(offset + 12);
        return kind() != EntrySums.NOTHING
                && place + EntrySums.HEAD_BYTES + length() <= end
                && headSum == sums.head(salt, form, relative, bodySum);
    }

    /** Whether there is so much to read; it is in the buffer then. */
    private boolean has(long from, int count) throws IOException {
        if (from >= start && from + count <= start + buffer.limit()) {
            return true;
        }
        if (from + count > end) {
            return false;
        }
        if (count > buffer.capacity()) {
            return false;
        }
        buffer.clear().limit((int) Math.min(buffer.capacity(), end - from));
        start = from;
        file.read(buffer, from);
        buffer.flip();
        return buffer.limit() >= count;
    }

    /** The first entry that begins at a place or behind it, or -1. */
    long find(long from) throws IOException {
        for (long place = from; place + EntrySums.HEAD_BYTES <= end; place++) {
            if (at(place)) {
                return place;
            }
        }
        return -1;
    }

    int kind() {
        return EntrySums.kind(form);
    }

    int length() {
        return EntrySums.length(form);
    }

    int form() {
        return form;
    }

    int relative() {
        return relative;
    }

    int headSum() {
        return headSum;
    }

    /** Where the next entry begins. */
    long next() {
        return position + EntrySums.HEAD_BYTES + length();
    }

    /** Whether the body is as it was written. */
    boolean isWhole() throws IOException {
        long from = position + EntrySums.HEAD_BYTES;
        if (length() > buffer.capacity()) {
            return body() != null;
        }
        if (!has(from, length())) {
            return false;
        }
        int offset = (int) (from - start);
        int limit = buffer.limit();
        buffer.limit(offset + length()).position(offset);
        int found = sums.body(buffer);
        buffer.limit(limit).position(0);
        return found == bodySum;
    }

    /** The body; null if it is not as it was written. */
    byte[] body() throws IOException {
        byte[] body = new byte[length()];
        long from = position + EntrySums.HEAD_BYTES;
        if (length() > buffer.capacity()) {
            ByteBuffer target = ByteBuffer.wrap(body);
            file.read(target, from);
            if (target.hasRemaining()) {
                return null;
            }
        } else if (has(from, length())) {
            buffer.get((int) (from - start), body);
        } else {
            return null;
        }
        return sums.body(body) == bodySum ? body : null;
    }
}

package org.rmqtt.cluster.raft.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The bytes of one segment of Ratis' log: a header, then for each entry its length as a varint, the entry, and a CRC-32C over
 * both. Behind the last entry are zeros that Ratis has written in advance, or nothing.
 */
final class RatisSegment {
    private static final byte[] HEADER = "RaftLog1".getBytes(US_ASCII);
    private static final int CHECK_SUM = 4;
    private static final int TERM = 1 << 3;
    private static final int INDEX = 2 << 3;

    private final byte[] bytes;
    private final CRC32C checkSum = new CRC32C();
    private int wholeEnd;
    private long next;
    private long term;

    /** An entry that is whole: the byte behind it, and what it says of itself. */
    private record Entry(int end, long term, long index) {}

    private RatisSegment(byte[] bytes, long first) {
        this.bytes = bytes;
        next = first;
        if (Arrays.mismatch(bytes, HEADER) == HEADER.length || Arrays.equals(bytes, HEADER)) {
            wholeEnd = HEADER.length;
            Entry entry;
            while ((entry = entryAt(wholeEnd)) != null && entry.index == next && entry.term >= term) {
                wholeEnd = entry.end;
                term = entry.term;
                next++;
            }
        }
    }

    /** Reads a segment that begins with a certain entry. */
    static RatisSegment read(Path file, long first) throws IOException {
        return new RatisSegment(Files.readAllBytes(file), first);
    }

    /** Where the entries end that are whole and follow one another from the first on. */
    int wholeEnd() {
        return wholeEnd;
    }

    /** The entry that would follow them. */
    long next() {
        return next;
    }

    /** The term of the last of them; 0 if there is none. */
    long lastTerm() {
        return term;
    }

    /** Where the bytes end that are no zeros; not behind {@link #wholeEnd} if there is nothing but whole entries. */
    int usedEnd() {
        int end = bytes.length;
        while (end > wholeEnd && bytes[end - 1] == 0) {
            end--;
        }
        return end;
    }

    /** The last entry that is whole although one before it is not, or -1. */
    long lastBehindTheGap() {
        long last = -1;
        int end = usedEnd();
        for (int at = wholeEnd + 1; at < end; at++) {
            Entry entry = entryAt(at);
            if (entry != null && entry.term >= term && entry.index > next) {
                last = Math.max(last, entry.index);
                at = entry.end - 1;
            }
        }
        return last;
    }

    byte[] bytes(int from, int to) {
        return Arrays.copyOfRange(bytes, from, to);
    }

    /** The entry that begins at a byte, or null if none does; what it says of itself is looked at first, since that is quick. */
    private Entry entryAt(int at) {
        ByteBuffer in = ByteBuffer.wrap(bytes).position(at);
        long length = varint(in);
        long end = in.position() + length + CHECK_SUM;
        if (length <= 0 || end > bytes.length) {
            return null;
        }
        // the very first entry does not say its index, which is 0
        long itsTerm = in.get(in.position()) == TERM ? varint(in.position(in.position() + 1)) : -1;
        long itsIndex =
                in.hasRemaining() && in.get(in.position()) == INDEX ? varint(in.position(in.position() + 1)) : 0;
        if (itsTerm < 0 || itsIndex < 0 || in.position() > end - CHECK_SUM) {
            return null;
        }
        checkSum.reset();
        checkSum.update(bytes, at, (int) end - CHECK_SUM - at);
        return in.getInt((int) end - CHECK_SUM) == (int) checkSum.getValue()
                ? new Entry((int) end, itsTerm, itsIndex)
                : null;
    }

    /** Reads a number, or -1 if there is none. */
    private static long varint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && in.hasRemaining(); shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        return -1;
    }
}

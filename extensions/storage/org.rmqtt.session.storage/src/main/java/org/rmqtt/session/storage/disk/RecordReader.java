package org.rmqtt.session.storage.disk;

import java.io.IOException;

/** Finds records in segment files; growing numbers are read in one go. For one thread. */
final class RecordReader {
    /**
     * Where a record is.
     *
     * @param segment its segment
     * @param relative its number, counted from that of the segment
     * @param from an entry that is not behind it
     * @param to an entry behind it, or the end
     * @param length the end of the last whole entry
     */
    record Location(Segment segment, int relative, long from, long to, long length) {}

    private final EntryReader reader;
    private Segment segment;
    private int found;

    RecordReader(int bufferBytes) {
        reader = new EntryReader(bufferBytes);
    }

    /** The record if it is intact and directly follows the one that was read last, which saves locating it; otherwise null. */
    byte[] readNext(Segment source, int relative) throws IOException {
        if (segment != source || relative != found + 1) {
            return null;
        }
        if (!reader.at(reader.next())) {
            // a damaged head does not say where the next entry begins
            segment = null;
            return null;
        }
        if (reader.kind() != EntrySums.RECORD || reader.relative() != relative) {
            return null;
        }
        found = relative;
        return reader.body();
    }

    /** The record; null if it is damaged. */
    byte[] read(Location location) throws IOException {
        boolean isBehind = segment == location.segment() && Integer.compareUnsigned(found, location.relative()) < 0;
        long place = isBehind ? Math.max(reader.next(), location.from()) : location.from();
        segment = location.segment();
        reader.begin(segment.file, segment.header.salt(), location.length());
        while (place < location.to()) {
            place = reader.find(place);
            if (place < 0) {
                break;
            }
            if (reader.kind() == EntrySums.RECORD && reader.relative() == location.relative()) {
                found = reader.relative();
                return reader.body();
            }
            place = reader.next();
        }
        segment = null;
        return null;
    }
}

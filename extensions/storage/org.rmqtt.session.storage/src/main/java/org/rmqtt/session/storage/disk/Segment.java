package org.rmqtt.session.storage.disk;

import java.util.ArrayList;
import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.PeekableIntIterator;
import org.roaringbitmap.RoaringBitmap;

/** A file with records, and what is known of them in memory: some bits each. Guarded by the lock of {@link SegmentStore}. */
final class Segment {
    /** Entries with dropped numbers that are so near to each other are found from one place. */
    static final int NEAR = 4096;

    private static final int BOXED_BYTES = 24;
    private static final long MOST_RELATIVE = (1L << Integer.SIZE) - 1;

    final Header header;
    final StoredFile file;

    /** Where the last whole entry ends. */
    long length;

    /** The records that have failed to be read, and are counted as lost. */
    final RoaringBitmap unreadable = new RoaringBitmap();

    /** The size of its {@link IndexFile}; 0 without one. */
    volatile long indexFileBytes;

    /** Where the excerpts end in that file. */
    long indexBlockBytes;

    /** The losses of the journal when it was last indexed, or that was tried; -1 before. */
    long indexedAtLosses = -1;

    private final SegmentIndex places = new SegmentIndex();

    /** Records that are in the file; numbers are counted from that of the header. */
    private final RoaringBitmap present = new RoaringBitmap();

    /** Those of them that are not dropped. */
    private final RoaringBitmap live = new RoaringBitmap();

    private final List<Long> dropPlaces = new ArrayList<>();
    private long liveBytes;
    private long needed;
    private boolean hasChanged;

    /** Between which numbers records were dropped since {@link #liveBytes} was found; none if the first is the higher one. */
    private long droppedFrom = Long.MAX_VALUE;

    private long droppedTo = -1;

    Segment(Header header, StoredFile file) {
        this.header = header;
        this.file = file;
        length = Header.BYTES;
    }

    /** Null if it has no index file any more. */
    void setIndex(@Nullable IndexFile index) {
        indexFileBytes = index == null ? 0 : index.bytes();
        indexBlockBytes = index == null ? 0 : index.blockBytes();
    }

    /** Knows the records among some entries, as far as they can be read. */
    void add(Entries entries) {
        for (int i = 0; i < entries.count(); i++) {
            if (entries.kind(i) == EntrySums.RECORD) {
                int number = entries.relative(i);
                places.add(number, entries.position(i), entries.bytes(i));
                present.add(number);
                live.add(number);
            } else if (entries.kind(i) == EntrySums.DROPS) {
                addDropPlace(entries.position(i));
            }
        }
        hasChanged = true;
    }

    private void addDropPlace(long position) {
        if (dropPlaces.isEmpty() || position - dropPlaces.get(dropPlaces.size() - 1) >= NEAR) {
            dropPlaces.add(position);
        }
    }

    /** Records from one number to another are dropped. */
    void drop(long from, long to) {
        long first = Math.max(0, from - header.first());
        long end = Math.min(MOST_RELATIVE + 1, to - header.first() + 1);
        if (first >= end) {
            return;
        }
        hasChanged = true;
        droppedFrom = Math.min(droppedFrom, first);
        droppedTo = Math.max(droppedTo, end - 1);
        if (first + 1 == end) {
            live.remove((int) first);
        } else {
            live.remove(first, end);
        }
    }

    /** Some records are dropped; their numbers are counted from that of the header. */
    void drop(RoaringBitmap dropped) {
        live.andNot(dropped);
        hasChanged = true;
        droppedFrom = 0;
        droppedTo = MOST_RELATIVE;
    }

    boolean isLive(long number) {
        return number >= header.first() && reaches(number) && live.contains((int) (number - header.first()));
    }

    /** Whether a number is small enough to be counted from that of the header. */
    boolean reaches(long number) {
        return number - header.first() <= MOST_RELATIVE;
    }

    /** The place from which a record is to be looked for; it is there, or it never was. */
    long from(long number) {
        return places.position(places.block((int) (number - header.first())));
    }

    /** Where the search for a record ends. */
    long to(long number) {
        return places.end(places.block((int) (number - header.first())), length);
    }

    long indexBytes() {
        return places.heapBytes()
                + present.getLongSizeInBytes()
                + live.getLongSizeInBytes()
                + (long) BOXED_BYTES * dropPlaces.size();
    }

    RoaringBitmap live() {
        return live;
    }

    boolean isDead() {
        return live.isEmpty();
    }

    boolean hasDropped() {
        return live.getLongCardinality() < present.getLongCardinality();
    }

    /** Adds the records from one number to another that are in the file. */
    void addHeld(long from, long to, Drops held) {
        long first = Math.max(0, from - header.first());
        long last = Math.min(MOST_RELATIVE, to - header.first());
        PeekableIntIterator each = present.getIntIterator();
        if (first > last) {
            return;
        }
        each.advanceIfNeeded((int) first);
        while (each.hasNext()) {
            long number = Integer.toUnsignedLong(each.next());
            if (number > last) {
                break;
            }
            held.add(header.first() + number);
        }
    }

    /** Adds all dropped records that are in the file. */
    void addDropped(Drops dropped) {
        IntIterator each = RoaringBitmap.andNot(present, live).getIntIterator();
        while (each.hasNext()) {
            dropped.add(header.first() + Integer.toUnsignedLong(each.next()));
        }
    }

    /** Where entries with dropped numbers begin, at most {@link #NEAR} bytes before the entry. */
    List<Long> dropPlaces() {
        return List.copyOf(dropPlaces);
    }

    /** All that the file has now has to be there. */
    void isNew() {
        needed = length - liveBytes();
    }

    /** What it had to have besides live records when it was written; 0 if that is not known. */
    long needed() {
        return needed;
    }

    /** The largest number of a record in the file, or a smaller one if there is none. */
    long lastNumber() {
        return header.first() + (present.isEmpty() ? 0 : Integer.toUnsignedLong(present.last()));
    }

    /** What live records take in the file, about. */
    long liveBytes() {
        if (hasChanged) {
            liveBytes = places.bytes(live, droppedFrom, droppedTo, length);
            droppedFrom = Long.MAX_VALUE;
            droppedTo = -1;
            hasChanged = false;
        }
        return liveBytes;
    }
}

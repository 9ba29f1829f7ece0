package org.rmqtt.session.storage.disk;

import java.util.ArrayList;
import java.util.List;
import org.roaringbitmap.RoaringBitmap;

/**
 * The segments of a journal, the oldest first; the last one is written to. Numbers of records grow from one to the next.
 * Thread-safe; no file is touched here.
 */
final class Segments {
    private final List<Segment> segments = new ArrayList<>();

    /** The copy that is being written; null if there is none. */
    private Copying copying;

    /**
     * The records from one number to another are being copied.
     *
     * @param dropped those that have been dropped meanwhile, relative to {@code first}
     */
    private record Copying(long first, long last, RoaringBitmap dropped) {
        void drop(long from, long to) {
            if (from <= last && to >= first) {
                dropped.add(Math.max(from, first) - first, Math.min(to, last) - first + 1);
            }
        }
    }

    synchronized void add(Segment segment) {
        segments.add(segment);
    }

    /** The one that is written to; null if there is none. */
    synchronized Segment last() {
        return segments.isEmpty() ? null : segments.get(segments.size() - 1);
    }

    synchronized List<Segment> all() {
        return List.copyOf(segments);
    }

    /** A group is on stable storage. */
    synchronized void written(Segment segment, Entries entries, long length, Drops drops) {
        segment.add(entries);
        segment.length = length;
        drops.forEach(this::drop);
    }

    /** Records from one number to another are dropped. */
    synchronized void drop(long from, long to) {
        if (copying != null) {
            copying.drop(from, to);
        }
        for (int i = indexOf(to); i >= 0; i--) {
            Segment segment = segments.get(i);
            segment.drop(from, to);
            if (segment.header.first() <= from) {
                break;
            }
        }
    }

    /** The place of the segment that a record is in if it is there; -1 if there is none. */
    private int indexOf(long number) {
        int low = 0;
        int high = segments.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (segments.get(middle).header.first() <= number) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    /** Where a record is; null if it is dropped or unknown. */
    synchronized RecordReader.Location locate(long number) {
        int index = indexOf(number);
        if (index < 0 || !segments.get(index).isLive(number)) {
            return null;
        }
        Segment segment = segments.get(index);
        int relative = (int) (number - segment.header.first());
        return new RecordReader.Location(segment, relative, segment.from(number), segment.to(number), segment.length);
    }

    /** False if the record is known to be unreadable already. */
    synchronized boolean markUnreadable(RecordReader.Location location) {
        return location.segment().unreadable.checkedAdd(location.relative());
    }

    /** The number of the first live record behind a number; 0 if there is none. */
    synchronized long nextLive(long after) {
        for (int i = Math.max(0, indexOf(after + 1)); i < segments.size(); i++) {
            Segment segment = segments.get(i);
            long next = segment.reaches(after + 1)
                    ? segment.live().nextValue((int) Math.max(0, after + 1 - segment.header.first()))
                    : -1;
            if (next >= 0) {
                return segment.header.first() + next;
            }
        }
        return 0;
    }

    /** From now on it is noted what is dropped in some segments. */
    synchronized void beginCopy(List<Segment> some) {
        copying = new Copying(some.getFirst().header.first(), some.getLast().lastNumber(), new RoaringBitmap());
    }

    /** Puts one segment in place of some, without what has been dropped since {@link #beginCopy}. */
    synchronized void replace(List<Segment> some, Segment copy) {
        int index = segments.indexOf(some.get(0));
        segments.subList(index, index + some.size()).clear();
        copy.drop(copying.dropped());
        copying = null;
        segments.add(index, copy);
    }

    synchronized void remove(Segment segment) {
        segments.remove(segment);
    }

    /** Nothing was copied. */
    synchronized void giveUpCopy() {
        copying = null;
    }

    /**
     * Adds those dropped records from one number to another that are in a file all the same: nobody may forget yet that they are
     * dropped.
     *
     * @param but files that are about to go
     */
    synchronized void addHeld(long from, long to, List<Segment> but, Drops held) {
        for (int i = indexOf(to); i >= 0; i--) {
            Segment segment = segments.get(i);
            if (!but.contains(segment)) {
                segment.addHeld(from, to, held);
            }
            if (segment.header.first() <= from) {
                break;
            }
        }
    }

    /** Adds all dropped records that the files before a segment still have. */
    synchronized void addDroppedBefore(Segment segment, Drops held) {
        segments.subList(0, segments.indexOf(segment)).forEach(earlier -> earlier.addDropped(held));
    }

    /** The records of a segment that are live at this moment. */
    synchronized RoaringBitmap live(Segment segment) {
        return segment.live().clone();
    }

    /** What a segment takes at this moment. */
    synchronized Use use(Segment segment) {
        return new Use(segment, segment.length, segment.liveBytes(), segment.isDead(), segment.hasDropped());
    }

    /** What each segment takes at this moment, the oldest first. */
    synchronized List<Use> uses() {
        return segments.stream().map(this::use).toList();
    }

    /**
     * What a segment takes.
     *
     * @param bytes on the disk
     * @param liveBytes of live records, about
     * @param isDead whether no record is live
     * @param hasDropped whether there are dropped ones
     */
    record Use(Segment segment, long bytes, long liveBytes, boolean isDead, boolean hasDropped) {}

    /** Where the synced entries end; there must be a segment. */
    synchronized End end() {
        return new End(last().header.id(), last().length, segments.size());
    }

    /** The last segment, its length, and how many there are. */
    record End(long id, long length, int count) {}

    /** What the files take on the disk. */
    synchronized long bytes() {
        return segments.stream()
                .mapToLong(segment -> segment.length + segment.indexFileBytes)
                .sum();
    }

    /** About how much compaction could free now. */
    synchronized long reclaimableBytes() {
        return segments.stream()
                .limit(Math.max(0, segments.size() - 1))
                .mapToLong(segment -> Math.max(0, segment.length - segment.liveBytes() - segment.needed()))
                .sum();
    }

    synchronized long indexBytes() {
        return segments.stream().mapToLong(Segment::indexBytes).sum();
    }

    /** How many records are live. */
    synchronized long records() {
        return segments.stream()
                .mapToLong(segment -> segment.live().getLongCardinality())
                .sum();
    }

    synchronized int count() {
        return segments.size();
    }
}

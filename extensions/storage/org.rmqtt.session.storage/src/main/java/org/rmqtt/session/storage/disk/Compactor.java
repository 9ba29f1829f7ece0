package org.rmqtt.session.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.List;
import java.util.stream.Stream;
import org.rmqtt.api.journal.IoTimer;
import org.roaringbitmap.IntIterator;
import org.roaringbitmap.RoaringBitmap;

/**
 * Gives back what dropped records take. Segments without a live record are deleted; some that lie side by side and have few are
 * written anew as one, beside them, which then takes the name of the first and says that it covers the others. So a crash at any
 * moment leaves either, and what a later start finds covered it deletes.
 *
 * <p>That a record is dropped is written down behind it. It may be forgotten only when the record itself is gone for good, so
 * nothing is taken for gone before the folder is forced. One thread at a time, beside the one that writes.
 */
final class Compactor {
    private static final String UNFINISHED = ".new";
    private static final int READ_BYTES = 256 * 1024;

    /** Records that are written before the next end. */
    private static final int GROUP_BYTES = 1024 * 1024;

    /** A part of a segment: what a file counts more than it has, so that there are never many small ones. */
    private static final int FILE_PART = 256;

    /** A part of a segment: less is not worth it. */
    private static final int LEAST_PART = 64;

    private final Folder folder;
    private final Segments segments;
    private final Counts counts;
    private final SyncMark mark;
    private final SecureRandom random = new SecureRandom();

    /** The files of segments that are no longer in use; null unless a step still has to complete. */
    private List<String> obsolete;

    Compactor(Folder folder, Segments segments, Counts counts, SyncMark mark) {
        this.mark = mark;
        this.folder = folder;
        this.segments = segments;
        this.counts = counts;
    }

    /** Whether a file is what a compaction has left that did not come to its end. */
    static boolean isUnfinished(String name) {
        return name.endsWith(UNFINISHED);
    }

    /**
     * Makes some room.
     *
     * @param segmentBytes how long a segment is about
     * @param isTight whether every bit of room is needed
     * @return false if there is nothing that is worth it
     */
    boolean step(long segmentBytes, boolean isTight) throws IOException {
        completeStep();
        List<Segments.Use> all = segments.uses();
        List<Segments.Use> uses = all.subList(0, Math.max(0, all.size() - 1));
        Segment dead = dead(uses);
        if (dead != null) {
            delete(dead);
            return true;
        }
        long filePart = segmentBytes / FILE_PART;
        long live = uses.stream().mapToLong(Segments.Use::liveBytes).sum();
        long dropped = uses.stream().mapToLong(use -> gain(use, filePart)).sum();
        if (!isTight && dropped < live + segmentBytes) {
            return false;
        }
        List<Segment> some = best(uses, segmentBytes, filePart);
        if (some.isEmpty()) {
            return false;
        }
        replace(some);
        return true;
    }

    /** A segment that can simply go: what it says of dropped records is said of none that is still there. */
    private static Segment dead(List<Segments.Use> uses) {
        for (Segments.Use use : uses) {
            if (use.isDead()) {
                return use.segment();
            } else if (use.hasDropped()) {
                return null;
            }
        }
        return null;
    }

    private static long gain(Segments.Use use, long filePart) {
        return Math.max(0, use.bytes() - use.liveBytes() - use.segment().needed()) + filePart;
    }

    /** Those side by side that give back most, and whose live records fit one segment. */
    private static List<Segment> best(List<Segments.Use> uses, long segmentBytes, long filePart) {
        long most = segmentBytes / LEAST_PART;
        List<Segments.Use> best = List.of();
        int first = 0;
        long live = 0;
        long gain = -filePart;
        for (int i = 0; i < uses.size(); i++) {
            live += uses.get(i).liveBytes();
            gain += gain(uses.get(i), filePart);
            while (first < i && (live > segmentBytes || !isNear(uses.get(first), uses.get(i)))) {
                live -= uses.get(first).liveBytes();
                gain -= gain(uses.get(first), filePart);
                first++;
            }
            if (gain > most) {
                most = gain;
                best = uses.subList(first, i + 1);
            }
        }
        return best.stream().map(Segments.Use::segment).toList();
    }

    /** Whether numbers of both can be counted from that of the first. */
    private static boolean isNear(Segments.Use first, Segments.Use last) {
        return last.segment().lastNumber() - first.segment().header.first() < 1L << Integer.SIZE;
    }

    private void delete(Segment segment) throws IOException {
        mark.removing(1);
        segments.remove(segment);
        obsolete = files(List.of(segment), 0);
        segment.file.close();
        completeStep();
    }

    /** The index files of some segments, and their own files from an index on. */
    private static List<String> files(List<Segment> some, int from) {
        return Stream.concat(
                        some.stream().filter(each -> each.indexFileBytes > 0).map(IndexFile::name),
                        some.stream().skip(from).map(each -> each.header.name()))
                .toList();
    }

    /**
     * Makes a step durable and deletes its obsolete files. If that fails, it is repeated before the next step, which may forget the
     * drops of the records in those files.
     */
    private void completeStep() throws IOException {
        if (obsolete == null) {
            return;
        }
        // a copy must have its name before the files that it covers are gone
        folder.force();
        for (String name : obsolete) {
            folder.delete(name);
        }
        folder.force();
        mark.removed();
        obsolete = null;
    }

    private void replace(List<Segment> some) throws IOException {
        Header first = some.get(0).header;
        long covers = some.get(some.size() - 1).header.covers();
        Header header = new Header(first.id(), covers, random.nextLong(), first.first(), first.lengths());
        String unfinished = header.name() + UNFINISHED;
        StoredFile file = folder.create(unfinished);
        Segment copy = new Segment(header, file);
        segments.beginCopy(some);
        try {
            header.write(file);
            copy(some, copy);
            header.withLength(copy.length).write(file);
            file.force();
            mark.removing(some.size() - 1);
            folder.rename(unfinished, header.name());
        } catch (IOException | RuntimeException e) {
            segments.giveUpCopy();
            try (file) {
                // it may hold the last free bytes of the disk
                folder.delete(unfinished);
            } catch (IOException again) {
                e.addSuppressed(again);
            }
            throw e;
        }
        // the next start may find the copy, so it is in effect even if syncing the directory fails
        segments.replace(some, copy);
        obsolete = files(some, 1);
        counts.compactedBytes.add(copy.length);
        for (Segment each : some) {
            each.file.close();
        }
        completeStep();
    }

    private void copy(List<Segment> some, Segment copy) throws IOException {
        RecordReader reader = new RecordReader(READ_BYTES);
        EntryWriter writer = new EntryWriter(new IoTimer(System::nanoTime));
        writer.begin(copy.file, copy.header, copy.length);
        long last = copy.header.first() - 1;
        long written = 0;
        for (Segment segment : some) {
            RoaringBitmap live = segments.live(segment);
            for (IntIterator each = live.getIntIterator(); each.hasNext(); ) {
                long number = segment.header.first() + Integer.toUnsignedLong(each.next());
                RecordReader.Location location = segments.locate(number);
                byte[] record = location == null ? null : reader.read(location);
                if (record != null) {
                    writer.record(number, record);
                    written += record.length;
                    last = number;
                } else if (location != null) {
                    mark.lose();
                    counts.damage(
                            "record " + number + " in " + folder.where(segment.header.name()) + " is damaged and lost");
                }
                if (written > GROUP_BYTES) {
                    end(writer, copy, last);
                    written = 0;
                }
            }
        }
        writer.drops(stillNeeded(some));
        end(writer, copy, last);
        copy.isNew();
    }

    private static void end(EntryWriter writer, Segment copy, long last) throws IOException {
        long end = writer.end(last);
        copy.add(writer.entries());
        copy.length = end;
        writer.begin(copy.file, copy.header, end);
    }

    /** Of the dropped records that these segments tell of, those that are still in others. */
    private Drops stillNeeded(List<Segment> some) throws IOException {
        Drops needed = new Drops();
        EntryReader reader = new EntryReader(READ_BYTES);
        for (Segment segment : some) {
            reader.begin(segment.file, segment.header.salt(), segment.length);
            for (long from : segment.dropPlaces()) {
                for (long place = from; place < Math.min(from + Segment.NEAR, segment.length); place = reader.next()) {
                    if (!reader.at(place) || reader.kind() == EntrySums.DROPS && !reader.isWhole()) {
                        // drops may be damaged, which no scan has reported; memory still knows them all
                        segments.addDroppedBefore(some.get(0), needed);
                        return needed;
                    }
                    if (reader.kind() == EntrySums.DROPS) {
                        Drops.decode(ByteBuffer.wrap(reader.body()), (a, b) -> segments.addHeld(a, b, some, needed));
                    }
                }
            }
        }
        return needed;
    }
}

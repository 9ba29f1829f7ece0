package org.rmqtt.session.storage.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.rmqtt.api.journal.IoTimer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.journal.SummaryVisitor;
import org.roaringbitmap.IntIterator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The segment files of a journal. One thread writes; others may read meanwhile, and one may make room. */
final class SegmentStore implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentStore.class);
    private static final int SCAN_BYTES = 1024 * 1024;

    /** For the records between those that have an excerpt. */
    private static final int SPARSE_BYTES = 16 * 1024;

    /** A file that is there while a folder is being filled. */
    private static final String PARTIAL = "partial";

    private final Folder folder;
    private final SecureRandom random = new SecureRandom();
    private final EntryWriter writer;

    private final Segments segments = new Segments();

    private final Counts counts;
    private final Compactor compactor;
    private final SyncMark mark;

    /** Null for the tools, which verify every byte. */
    private SegmentIndexer indexer;

    /** Identifies the damage that opening has found inside segments. */
    private long damage;

    /** The end of the last file may have something that does not count. */
    private boolean isSpoiled;

    /** Where the entry begins with which the last process has closed the last segment; 0 if there is none. */
    private long closedAt;

    SegmentStore(Folder folder, Counts counts) {
        this(folder, counts, new IoTimer(System::nanoTime));
    }

    /** A store that reports the progress of {@link #write} to a timer. */
    SegmentStore(Folder folder, Counts counts, IoTimer writeTimer) {
        this.writer = new EntryWriter(writeTimer);
        this.folder = folder;
        this.counts = counts;
        mark = new SyncMark(folder, segments);
        compactor = new Compactor(folder, segments, counts, mark);
    }

    /** Before {@link #open}: sealed segments get index files while there is room, and are not scanned if they have one. */
    void useIndexes(Function<byte[], Optional<byte[]>> summarizer, BooleanSupplier hasRoom) {
        indexer = new SegmentIndexer(folder, segments, mark, summarizer, hasRoom);
    }

    /**
     * Finds what is there; gives a number that no record has had of which anything is on the disk, be it in another record, and none
     * above it.
     */
    long open() throws IOException {
        long damagesBefore = counts.damages();
        List<String> names = new ArrayList<>(folder.names());
        if (names.contains(PARTIAL)) {
            throw new IOException(folder.where("") + " is incomplete: the backup or import that was writing it did not"
                    + " finish. Remove the directory and repeat the operation");
        }
        if (!names.isEmpty()) {
            // a process that was killed may have left names that are on no disk yet
            folder.force();
        }
        for (String name : names) {
            if (Compactor.isUnfinished(name)) {
                folder.delete(name);
            }
        }
        List<String> allNames = List.copyOf(names);
        names.removeIf(name -> !Header.isName(name));
        names.sort(Comparator.comparingLong(Header::id));
        long covered = -1;
        boolean hasCovered = false;
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            if (Header.id(name) <= covered) {
                folder.delete(name);
                hasCovered = true;
                continue;
            }
            Segment segment = open(name, i == names.size() - 1);
            if (segment != null) {
                segments.add(segment);
                covered = segment.header.covers();
            }
        }
        if (hasCovered) {
            // or they might come back when the file that covers them has gone
            folder.force();
        }
        mark.open();
        if (indexer != null) {
            indexer.begin(allNames);
        }
        long last = 0;
        EntryReader reader = new EntryReader(SCAN_BYTES);
        List<Segment> all = segments.all();
        for (int i = 0; i < all.size(); i++) {
            long damages = counts.damages();
            last = Math.max(last, scan(all.get(i), reader, i == all.size() - 1));
            if (i < all.size() - 1 && counts.damages() == damages) {
                checkLength(all.get(i), all.get(i + 1).header);
            }
        }
        String missing = mark.verify(damage);
        if (!missing.isEmpty() && counts.damages() == damagesBefore) {
            counts.damage(missing);
        }
        if (closedAt > 0 && !mark.coversEnd()) {
            // if its fsync has failed, a power loss would leave a hole before what is appended now
            writeAgain(segments.last(), closedAt);
        }
        return last;
    }

    /** A segment that is truncated between two groups looks complete by itself. */
    private void checkLength(Segment segment, Header next) {
        long expected = segment.header.minLength(next);
        if (segment.length < expected) {
            damaged(
                    segment.header.name(),
                    segment.length,
                    " is truncated: of " + expected + " synced bytes, " + segment.length + " are readable");
        }
    }

    /** See {@link Journal#losses}. */
    long losses() {
        return mark.losses();
    }

    private void damaged(String name, long position, String what) {
        damage = 31 * (31 * damage + name.hashCode()) + position | 1;
        counts.damage(folder.where(name) + what);
    }

    /** Null if nothing in the file can be read. */
    private Segment open(String name, boolean isLast) throws IOException {
        StoredFile file = folder.open(name);
        long size = file.size();
        Header header = Header.read(file, folder.where(name));
        boolean isWhole = !isLast || size >= Header.BYTES;
        if (header != null && isWhole) {
            Segment segment = new Segment(header, file);
            segment.length = size;
            return segment;
        }
        boolean isNew = isLast && size <= Header.BYTES;
        file.close();
        if (isNew) {
            folder.delete(name);
        } else {
            folder.rename(name, name + ".damaged");
            damaged(
                    name,
                    0,
                    " has lost its header: its records are lost, and the file was renamed to " + name + ".damaged");
        }
        return null;
    }

    private long scan(Segment segment, EntryReader reader, boolean isLast) throws IOException {
        if (indexer != null && !isLast) {
            return indexer.open(segment, new Found(segment));
        }
        long size = segment.length;
        SegmentScan scan = new SegmentScan(reader, segment, size, new Found(segment));
        segment.length = scan.run(isLast);
        if (segment.length < size) {
            segment.file.truncate(segment.length);
        }
        if (isLast && !scan.isClosed()) {
            // with the header, if nothing was forced after it
            writeAgain(segment, scan.lastBegin() == Header.BYTES ? 0 : Math.min(scan.lastBegin(), segment.length));
        } else if (isLast) {
            closedAt = scan.lastBegin();
        }
        return scan.last();
    }

    /**
     * Brings to the disk what is about to count: it may be in the memory of the system only. It is written once more, since after a
     * force that has failed the system takes for written what is not.
     */
    private static void writeAgain(Segment segment, long from) throws IOException {
        ByteBuffer part = ByteBuffer.allocate(SCAN_BYTES);
        for (long place = from; place < segment.length; place += part.limit()) {
            part.clear().limit((int) Math.min(part.capacity(), segment.length - place));
            segment.file.read(part, place);
            segment.file.write(part.flip(), place);
        }
        segment.file.force();
    }

    private final class Found implements SegmentScan.Findings {
        private final Segment segment;

        Found(Segment segment) {
            this.segment = segment;
        }

        @Override
        public void entries(Entries entries) {
            segment.add(entries);
        }

        @Override
        public void drops(long from, long to) {
            segments.drop(from, to);
        }

        @Override
        public void damage(long from, long to) {
            damaged(
                    segment.header.name(),
                    from,
                    " is damaged from byte " + from + " to " + to + ": the records there are lost");
        }
    }

    /** Gives all records or their summaries, the oldest first. Before anything is written. */
    void visit(Journal.Visitor visitor) throws IOException {
        RecordReader dense = new RecordReader(SCAN_BYTES);
        RecordReader sparse = new RecordReader(SPARSE_BYTES);
        for (Segment segment : segments.all()) {
            try (ExcerptReader excerpts = segment.indexBlockBytes == 0
                    ? null
                    : new ExcerptReader(segment, folder.open(IndexFile.name(segment)))) {
                IntIterator each = segments.live(segment).getIntIterator();
                while (each.hasNext()) {
                    long relative = Integer.toUnsignedLong(each.next());
                    long number = segment.header.first() + relative;
                    if (excerpts == null || !visit(visitor, number, excerpts.find(relative))) {
                        visit(visitor, segment, number, excerpts == null ? dense : sparse);
                    }
                }
            }
        }
    }

    /** False if the record itself is needed; the excerpt may be null. */
    private static boolean visit(Journal.Visitor visitor, long number, ExcerptReader.Excerpt excerpt) {
        if (excerpt != null && !excerpt.isSummary) {
            visitor.visit(number, excerpt.bytes);
            return true;
        }
        return excerpt != null
                && visitor instanceof SummaryVisitor summaries
                && summaries.visitSummary(number, excerpt.bytes);
    }

    private void visit(Journal.Visitor visitor, Segment segment, long number, RecordReader reader) throws IOException {
        byte[] next = reader.readNext(segment, (int) (number - segment.header.first()));
        if (next != null) {
            visitor.visit(number, next);
            return;
        }
        RecordReader.Location location = segments.locate(number);
        byte[] record = location == null ? null : reader.read(location);
        if (record != null) {
            visitor.visit(number, record);
        } else if (location != null) {
            lose(number, location, "is damaged and lost");
            // as after a scan, which would not have found it
            segments.drop(number, number);
        }
    }

    /** A record; null if it is dropped, damaged or unknown. */
    byte[] read(long number, RecordReader reader) throws IOException {
        while (true) {
            RecordReader.Location location = segments.locate(number);
            try {
                byte[] record = location == null ? null : reader.read(location);
                if (record == null && location != null) {
                    lose(number, location, "is damaged and lost");
                }
                return record;
            } catch (ClosedChannelException e) {
                if (segments.locate(number) == null || segments.locate(number).segment() == location.segment()) {
                    throw e;
                }
                // its segment has been written anew meanwhile
            } catch (IOException e) {
                lose(number, location, "cannot be read: " + e.getMessage());
                return null;
            }
        }
    }

    /** Counts an unreadable record, once. */
    private void lose(long number, RecordReader.Location location, String why) {
        if (segments.markUnreadable(location)) {
            mark.lose();
            counts.damage("record " + number + " in "
                    + folder.where(location.segment().header.name()) + " " + why);
        }
    }

    /**
     * Writes a group; it is on stable storage when this returns, and does not count if it throws.
     *
     * @param segmentBytes a segment that is longer is not written to any more
     */
    void write(Group group, long segmentBytes) throws IOException {
        Segment segment = segmentFor(group, segmentBytes);
        mark.beforeWrite();
        isSpoiled = true;
        writer.begin(segment.file, segment.header, segment.length);
        for (int i = 0; i < group.end(); i++) {
            if (group.record(i) != null) {
                byte[] body = bytes(group.number(i), group.record(i));
                if (body != null) {
                    writer.record(group.number(i), body);
                }
            }
        }
        writer.drops(group.drops());
        long end = writer.end(group.last());
        long before = System.nanoTime();
        writer.force();
        isSpoiled = false;
        counts.forceNanos.add(System.nanoTime() - before);
        counts.groups.increment();
        counts.records.add(group.count());
        counts.bytes.add(end - segment.length);
        segments.written(segment, writer.entries(), end, group.drops());
        mark.advance();
    }

    /** A synced write that changes no record; the writer's thread. */
    void syncMark() throws IOException {
        if (segments.last() == null) {
            folder.force();
        } else {
            mark.sync();
        }
    }

    private static byte[] bytes(long number, JournalRecord record) {
        try {
            byte[] bytes = record.bytes();
            if (bytes.length <= EntrySums.MOST_BYTES) {
                return bytes;
            }
            LOG.error("Record {} was not persisted: it is too large ({} bytes)", number, bytes.length);
        } catch (RuntimeException e) {
            LOG.error("Record {} was not persisted: it cannot be serialized", number, e);
        }
        return null;
    }

    /** The last segment, without what a failed write may have left, or a new one. */
    private Segment segmentFor(Group group, long segmentBytes) throws IOException {
        Segment latest = segments.last();
        if (latest != null && isSpoiled) {
            latest.file.truncate(latest.length);
            latest.file.force();
            isSpoiled = false;
        }
        if (latest != null
                && latest.header.isCurrent()
                && latest.length < segmentBytes
                && latest.reaches(group.last())) {
            return latest;
        }
        long id = latest == null ? 1 : latest.header.covers() + 1;
        Header header = new Header(
                id,
                id,
                random.nextLong(),
                group.first(),
                latest == null ? Header.Lengths.NONE : Header.Lengths.after(latest));
        StoredFile file = folder.create(header.name());
        try {
            header.write(file);
            file.force();
            folder.force();
        } catch (IOException e) {
            file.close();
            throw e;
        }
        Segment segment = new Segment(header, file);
        segments.add(segment);
        return segment;
    }

    /** Makes some room, see {@link Compactor#step}. */
    boolean compact(long segmentBytes, boolean isTight) throws IOException {
        return compactor.step(segmentBytes, isTight);
    }

    /** See {@link SegmentIndexer#step}; on the thread that compacts. */
    boolean index(Predicate<Segments.Use> isWorthIt) throws IOException {
        return indexer.step(isWorthIt);
    }

    Segments segments() {
        return segments;
    }

    /**
     * Copies all that is on stable storage at this moment into an empty folder, while others write; nobody may make room meanwhile.
     *
     * @return how many bytes the copy has
     */
    long backUp(Folder target) throws IOException {
        beginFilling(target);
        List<Segments.Use> uses = segments.uses();
        for (int i = 0; i < uses.size(); i++) {
            Segment segment = uses.get(i).segment();
            if (i < uses.size() - 1) {
                folder.link(segment.header.name(), target);
            } else {
                Folder.copy(segment.file, uses.get(i).bytes(), segment.header.name(), target);
            }
        }
        endFilling(target);
        return uses.stream().mapToLong(Segments.Use::bytes).sum();
    }

    /** Until {@link #endFilling} nobody takes the folder for a journal. */
    static void beginFilling(Folder target) throws IOException {
        if (target.names().stream().anyMatch(name -> name.equals(PARTIAL) || Header.isName(name))) {
            throw new IOException(target.where("") + " already contains a journal; specify an empty or new directory");
        }
        if (target.names().contains(SyncMark.NAME)) {
            target.delete(SyncMark.NAME);
        }
        target.create(PARTIAL).close();
        target.force();
    }

    /** Removes what there is of a journal that was not filled. */
    static void giveUpFilling(Folder target) throws IOException {
        for (String name : target.names()) {
            if (Header.isName(name) || name.equals(SyncMark.NAME)) {
                target.delete(name);
            }
        }
        target.force();
        target.delete(PARTIAL);
    }

    static void endFilling(Folder target) throws IOException {
        target.force();
        target.delete(PARTIAL);
        target.force();
    }

    /** Says that all is written, so that the next start takes nothing for a torn end. */
    void finish(long last) throws IOException {
        write(Group.empty(last), Long.MAX_VALUE);
    }

    @Override
    public void close() throws IOException {
        for (Segment segment : segments.all()) {
            segment.file.close();
        }
        mark.close();
        folder.close();
    }
}

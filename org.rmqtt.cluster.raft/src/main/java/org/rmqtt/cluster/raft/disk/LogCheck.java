package org.rmqtt.cluster.raft.disk;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.protocol.TermIndex;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a log fit for Ratis after the power was cut or the process killed, while no server uses it.
 *
 * <p>What the last sync did not cover may be on the disk in part: any sector of it, in any order. Nobody has been told that
 * it is stored, so it may go, and it must, since Ratis refuses to read it. All that was synced is whole, so the first entry
 * that is not whole is the first that may go. Unless the disk itself is damaged: then the node must stay out, since it has
 * vouched for what it no longer has. It is damage if the entry
 *
 * <ul>
 *   <li>is in a closed segment, which is synced as a whole;
 *   <li>is not behind the {@link CommitMark};
 *   <li>has so many entries behind it that one of them belongs to a later sync; or any at all, if there is no mark, as in
 *       logs of a release that wrote none.
 * </ul>
 *
 * <p>A gap between segments is damage too. So is a log that ends before the mark, unless a snapshot from the leader has replaced it.
 */
public final class LogCheck {
    /** Ratis syncs after so many entries at the latest. */
    public static final int MOST_UNSYNCED = 128;

    private static final Logger LOG = LoggerFactory.getLogger(LogCheck.class);
    private static final Pattern NAME = Pattern.compile("log_(\\d+)-(\\d+)|log_inprogress_(\\d+)");
    private static final long OPEN = -1;
    private static final int COPIES = 5;

    private final Path group;
    private final Disk disk;
    private final long committed;

    /**
     * The range of a log.
     *
     * @param needed the entry that a snapshot must reach; -1 if the log has everything
     * @param lastIndex the last entry, or -1
     * @param lastTerm its term, or 0
     * @param committed the commit mark
     */
    public record Extent(long needed, long lastIndex, long lastTerm, long committed) {}

    private LogCheck(Path group, Disk disk) throws IOException {
        this.group = group;
        this.disk = disk;
        committed = CommitMark.read(group);
    }

    /**
     * Looks at the log in the folder of a group and cuts off what was torn.
     *
     * @throws DamagedStorageException if the log is damaged; the message names the file
     */
    public static Extent run(Path group) throws IOException {
        return run(group, Disk.REAL);
    }

    static Extent run(Path group, Disk disk) throws IOException {
        return new LogCheck(group, disk).run();
    }

    /** A segment by its name: its first entry, and its last one unless it is open. */
    private record Place(Path file, long first, long last) {
        static Place of(Path file) {
            Matcher name = NAME.matcher(file.getFileName().toString());
            if (!name.matches() || (name.group(1) == null && file.toFile().length() == 0)) {
                return null; // Ratis deletes an open one that is empty
            }
            return name.group(1) == null
                    ? new Place(file, Long.parseLong(name.group(3)), OPEN)
                    : new Place(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2)));
        }

        RatisSegment read() throws IOException {
            return RatisSegment.read(file, first);
        }
    }

    private static List<Place> segments(Path group) throws IOException {
        List<Place> segments = new ArrayList<>();
        for (Path file : Folders.list(group.resolve("current"))) {
            Place place = Place.of(file);
            if (place != null) {
                segments.add(place);
            }
        }
        segments.sort(Comparator.comparingLong(Place::first));
        return segments;
    }

    private Extent run() throws IOException {
        if (CommitMark.isLost(group)) {
            throw new DamagedStorageException("the commit mark in " + group + " and its copy are missing or corrupt");
        }
        List<Place> segments = segments(group);
        long first = segments.isEmpty() ? 0 : segments.get(0).first;
        long next = first;
        long lastTerm = 0;
        for (int i = 0; i < segments.size(); i++) {
            Place place = segments.get(i);
            if (place.first != next) {
                throw new DamagedStorageException("log segment " + place.file
                        + " does not follow the previous segment, which ends at log entry " + (next - 1));
            }
            RatisSegment segment = place.read();
            if (place.last != OPEN) {
                requireWhole(place, segment, place.last);
            } else if (i == segments.size() - 1) {
                open(place, segment);
            } else {
                close(place, segment, segments.get(i + 1).first - 1);
            }
            next = place.last == OPEN ? segment.next() : place.last + 1;
            lastTerm = Math.max(lastTerm, segment.lastTerm());
        }
        // Only a snapshot from the leader is beyond the mark. One at the mark is this node's own, and does not explain
        // a short log.
        return new Extent(next <= committed ? committed + 1 : first - 1, next - 1, lastTerm, committed);
    }

    /**
     * Copies the intact entries that follow a snapshot without a gap to the directory of another group.
     *
     * @return the last entry that the snapshot and the copied log have
     */
    public static TermIndex salvage(Path group, Path target, TermIndex snapshot) throws IOException {
        TermIndex last = snapshot;
        for (Place place : segments(group)) {
            RatisSegment segment = place.read();
            long wanted = last.getIndex() + 1;
            boolean follows = last.equals(snapshot) ? place.first <= wanted : place.first == wanted;
            if (follows && segment.next() > wanted) {
                last = TermIndex.valueOf(segment.lastTerm(), segment.next() - 1);
                Path file = target.resolve("current/log_" + place.first + "-" + last.getIndex());
                Disk.REAL.force(Files.write(file, segment.bytes(0, segment.wholeEnd())));
            }
        }
        return last;
    }

    /** Deletes all segments, the oldest first, so that an interruption leaves no gap. */
    public static void purge(Path group) throws IOException {
        for (Place place : segments(group)) {
            Files.delete(place.file);
        }
        Disk.REAL.force(group.resolve("current"));
    }

    private static void requireWhole(Place place, RatisSegment segment, long last) throws IOException {
        if (segment.next() <= last) {
            throw damaged(place, segment);
        }
    }

    /** Ratis closes a segment by giving it another name, and does not sync that before it begins the next one. */
    private void close(Place place, RatisSegment segment, long last) throws IOException {
        requireWhole(place, segment, last);
        disk.move(place.file, place.file.resolveSibling("log_" + place.first + "-" + last));
        disk.force(group.resolve("current"));
    }

    private void open(Place place, RatisSegment segment) throws IOException {
        int used = segment.usedEnd();
        if (used > segment.wholeEnd()) {
            long behind = segment.lastBehindTheGap();
            long laterSync = committed == CommitMark.NONE ? segment.next() : segment.next() + MOST_UNSYNCED;
            if (segment.next() <= committed || behind >= laterSync) {
                throw damaged(place, segment);
            }
            cut(place.file, segment, used);
        }
        // what a killed process has written but not synced counts as stored from now on
        disk.force(place.file);
    }

    private static IOException damaged(Place place, RatisSegment segment) {
        return new DamagedStorageException("log segment " + place.file + " is corrupt at log entry " + segment.next()
                + ", byte " + segment.wholeEnd());
    }

    private void cut(Path file, RatisSegment segment, int used) throws IOException {
        Path copies = Files.createDirectories(group.resolve("torn"));
        Path copy = copies.resolve(file.getFileName() + ".from-entry-" + segment.next());
        try (OutputStream out = disk.write(copy)) {
            out.write(segment.bytes(segment.wholeEnd(), used));
        }
        disk.force(copy);
        disk.force(copies);
        disk.truncate(file, segment.wholeEnd());
        LOG.warn(
                "Torn write in {}, possibly after a power failure: truncated {} bytes starting at log entry {}. They had not been"
                        + " acknowledged; a copy is saved in {}",
                file,
                used - segment.wholeEnd(),
                segment.next(),
                copy);
        forgetOldCopies(copies);
    }

    private static void forgetOldCopies(Path copies) throws IOException {
        List<Path> all = new ArrayList<>(Folders.list(copies));
        all.sort(Comparator.comparingLong(copy -> copy.toFile().lastModified()));
        for (Path old : all.subList(0, Math.max(0, all.size() - COPIES))) {
            Files.deleteIfExists(old);
        }
    }
}

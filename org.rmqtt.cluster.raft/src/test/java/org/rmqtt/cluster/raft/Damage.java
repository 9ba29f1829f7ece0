package org.rmqtt.cluster.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.rmqtt.cluster.raft.disk.Folders;

/** The ways in which a disk damages a file of a stopped node. */
enum Damage {
    MISSING,
    EMPTY,
    SHORTENED,
    STALE,
    FLIPPED_BIT;

    /**
     * Damages a file, and returns whether that has changed it.
     *
     * @param earlier the same file in an earlier copy of the disk; it need not exist
     */
    boolean apply(Path file, Path earlier, Random random) throws IOException {
        byte[] before = Files.readAllBytes(file);
        if (this == MISSING || (this == STALE && Files.notExists(earlier))) {
            Files.delete(file);
            return true;
        }
        byte[] after = switch (this) {
            case MISSING, EMPTY -> new byte[0];
            case SHORTENED -> Arrays.copyOf(before, random.nextInt(before.length));
            case STALE -> Files.readAllBytes(earlier);
            case FLIPPED_BIT -> {
                byte[] flipped = before.clone();
                flipped[random.nextInt(flipped.length)] ^= (byte) (1 << random.nextInt(8));
                yield flipped;
            }
        };
        Files.write(file, after);
        return !Arrays.equals(before, after);
    }

    /** The Raft files in use whose names match a regular expression, relative to the disk. */
    static List<Path> files(Path disk, String names) throws IOException {
        try (Stream<Path> files = Files.walk(disk)) {
            return files.filter(
                            file -> Files.isRegularFile(file) && file.toFile().length() > 0)
                    .map(disk::relativize)
                    .filter(file -> !file.startsWith("raft/former") && !file.endsWith("in_use.lock"))
                    .filter(file -> file.getFileName().toString().matches(names))
                    .sorted()
                    .toList();
        }
    }

    static Path openSegment(Path disk) throws IOException {
        return disk.resolve(files(disk, "log_inprogress_.*").get(0));
    }

    /** Replaces a directory with a copy of another one. */
    static void copy(Path from, Path to) throws IOException {
        Folders.delete(to);
        Files.createDirectories(to.getParent());
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}

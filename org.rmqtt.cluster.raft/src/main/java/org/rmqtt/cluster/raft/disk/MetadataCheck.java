package org.rmqtt.cluster.raft.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.Properties;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.AtomicFileOutputStream;
import org.rmqtt.lib.ratis.VerifiedCopy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies Ratis' files with the vote and the membership, and restores each from its {@link VerifiedCopy}. The copy wins, unless the file is
 * valid and newer: an earlier release, which does not maintain the copy, has then run in between.
 */
public final class MetadataCheck {
    /** The file with the term and the vote, relative to the directory of a group. */
    public static final String VOTE = "current/raft-meta";

    /** The file with the last applied Raft configuration. */
    public static final String CONFIGURATION = "current/raft-meta.conf";

    private static final Logger LOG = LoggerFactory.getLogger(MetadataCheck.class);

    private MetadataCheck() {}

    private record Vote(long term, String candidate) {
        static Optional<Vote> parse(byte[] bytes) {
            String text = new String(bytes, UTF_8);
            Properties properties = new Properties();
            try {
                properties.load(new StringReader(text));
                long term = Long.parseLong(properties.getProperty("term", ""));
                return Optional.ofNullable(properties.getProperty("votedFor"))
                        .filter(candidate -> text.endsWith("\n") && candidate.matches("(\\d+-\\w+)?"))
                        .map(candidate -> new Vote(term, candidate));
            } catch (IOException | IllegalArgumentException e) {
                return Optional.empty();
            }
        }

        boolean isAfter(Vote other) {
            return term > other.term || (term == other.term && other.candidate.isEmpty() && !candidate.isEmpty());
        }
    }

    /**
     * Checks the term and the vote.
     *
     * @param lastTerm the term of the last log entry
     * @param self this node's peer id
     * @throws DamagedStorageException if they are lost
     */
    public static void checkVote(Path group, long lastTerm, String self) throws IOException {
        Path file = group.resolve(VOTE);
        byte[] content = newest(file, Vote::parse, Vote::isAfter);
        Vote vote = Vote.parse(content).orElseThrow(() -> lost(file));
        if (vote.term >= lastTerm) {
            restore(file, content);
        } else if (Arrays.equals(read(file), readCopy(file))) {
            // Ratis accepts a leader's entries after a full disk has kept it from persisting the term
            writeVote(group, lastTerm, self);
        } else {
            throw new DamagedStorageException(
                    file + " is stale: it has term " + vote.term + ", but the log has term " + lastTerm);
        }
    }

    /**
     * Checks the Raft configuration.
     *
     * @param isLogComplete whether the log has never been purged, and so has every configuration
     * @throws DamagedStorageException if it is lost
     */
    public static void checkConfiguration(Path group, boolean isLogComplete) throws IOException {
        Path file = group.resolve(CONFIGURATION);
        byte[] content = newest(file, MetadataCheck::parseConfiguration, MetadataCheck::isLaterConfiguration);
        if (parseConfiguration(content).isPresent()) {
            restore(file, content);
        } else if (isLogComplete) {
            Files.deleteIfExists(file);
        } else {
            throw lost(file);
        }
    }

    private static Optional<LogEntryProto> parseConfiguration(byte[] bytes) {
        try {
            return Optional.of(LogEntryProto.parseFrom(bytes)).filter(LogEntryProto::hasConfigurationEntry);
        } catch (IOException e) {
            return Optional.empty();
        }
    }

    /** If only the index differs, it may be corrupt, and the earlier entry has the same members anyway. */
    private static boolean isLaterConfiguration(LogEntryProto entry, LogEntryProto other) {
        return entry.getIndex() > other.getIndex()
                && (entry.getTerm() > other.getTerm()
                        || !entry.getConfigurationEntry().equals(other.getConfigurationEntry()));
    }

    private static <T> byte[] newest(Path file, Function<byte[], Optional<T>> parser, BiPredicate<T, T> isAfter)
            throws IOException {
        byte[] content = read(file);
        byte[] copy = readCopy(file);
        Optional<T> stored = parser.apply(content);
        Optional<T> copied = parser.apply(copy);
        return copied.isEmpty() || (stored.isPresent() && isAfter.test(stored.get(), copied.get())) ? content : copy;
    }

    private static void restore(Path file, byte[] content) throws IOException {
        if (!Arrays.equals(content, read(file))) {
            write(file, content);
            LOG.warn("Restored {} from its copy: the file was missing, corrupt or stale", file);
        } else if (!Arrays.equals(content, readCopy(file))) {
            VerifiedCopy.write(file, content);
        }
    }

    private static DamagedStorageException lost(Path file) {
        return new DamagedStorageException(file + " is missing or corrupt, and has no valid copy");
    }

    private static byte[] read(Path file) throws IOException {
        return Files.notExists(file) ? new byte[0] : Files.readAllBytes(file);
    }

    private static byte[] readCopy(Path file) throws IOException {
        return VerifiedCopy.read(file).orElse(new byte[0]);
    }

    /** Persists a vote in Ratis' format; the candidate is empty if there is none. */
    public static void writeVote(Path group, long term, String candidate) throws IOException {
        write(group.resolve(VOTE), ("term=" + term + "\nvotedFor=" + candidate + "\n").getBytes(UTF_8));
    }

    /** Persists a configuration in Ratis' format. */
    public static void writeConfiguration(Path group, LogEntryProto entry) throws IOException {
        write(group.resolve(CONFIGURATION), entry.toByteArray());
    }

    private static void write(Path file, byte[] content) throws IOException {
        try (OutputStream out = new AtomicFileOutputStream(file.toFile())) {
            out.write(content);
        }
    }
}

package org.rmqtt.http.api.node;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.http.api.http.MirrorFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether this node has the accounts and tokens of its Raft cluster. With an empty data directory, or without one of their files, it
 * knows only its configuration, which may have a replaced token or none. Thread-safe; blocks while the node applies the log.
 */
public final class FirstJoin {
    private static final Logger LOG = LoggerFactory.getLogger(FirstJoin.class);
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(10);

    private final Path marker;
    private final ScopeLog log;
    private final BooleanSupplier usesLog;
    private final Predicate<Duration> applyLog;
    private final List<MirrorFile<?>> files;
    private volatile boolean isComplete;

    /** Null until this instance has written the marker. */
    private volatile @Nullable Set<String> persisted;

    /**
     * @param applyLog applies the log's accounts and tokens within a timeout, and tells whether that has succeeded
     * @param files persist them
     */
    public FirstJoin(
            Path data, ScopeLog log, BooleanSupplier usesLog, Predicate<Duration> applyLog, List<MirrorFile<?>> files) {
        this.marker = data.resolve("http-api-joined");
        this.log = log;
        this.usesLog = usesLog;
        this.applyLog = applyLog;
        this.files = List.copyOf(files);
        isComplete = hasRecordedFiles();
    }

    /** The marker names the files that had the cluster's state, one per line. */
    private boolean hasRecordedFiles() {
        try {
            List<String> recorded = Files.readAllLines(marker);
            return existingFiles().containsAll(recorded);
        } catch (IOException e) {
            return false;
        }
    }

    private List<String> existingFiles() {
        return files.stream()
                .map(MirrorFile::path)
                .filter(Files::exists)
                .map(path -> String.valueOf(path.getFileName()))
                .toList();
    }

    /** Also true for a node that has run without a cluster since its start. */
    public boolean check() {
        if (!isComplete && (!usesLog.getAsBoolean() || (log.isAvailable() && applyLog.test(APPLY_TIMEOUT)))) {
            isComplete = true;
            persist();
        }
        return isComplete;
    }

    /** The result of the last {@link #check}. Does not block. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Keeps the marker up to date; to be called periodically. */
    public void reconcile() {
        if (check()) {
            persist();
        }
    }

    /** A file that is deleted while the node runs stays in the marker. */
    private void persist() {
        Set<String> names = new TreeSet<>(existingFiles());
        Set<String> before = persisted;
        if (before != null) {
            names.addAll(before);
        }
        if (names.equals(before)
                || !log.isAvailable()
                || files.stream().anyMatch(file -> file.failure().isPresent())) {
            return;
        }
        try {
            OwnerFile.write(marker, String.join("\n", names).getBytes(StandardCharsets.UTF_8));
            persisted = names;
        } catch (IOException e) {
            LOG.debug("Failed to write {}; retrying", marker, e);
        }
    }
}

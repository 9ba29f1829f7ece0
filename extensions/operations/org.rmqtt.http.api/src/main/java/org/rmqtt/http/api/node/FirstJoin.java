package org.rmqtt.http.api.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.http.api.http.MirrorFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells whether this node has ever had the accounts and tokens of its Raft cluster. With an empty data directory it knows only its files,
 * which may have a replaced token or none. Thread-safe; blocks while the node applies the log.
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
    private volatile boolean isPersisted;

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
        isPersisted = Files.exists(marker);
        isComplete = isPersisted;
    }

    /** Also true for a node that has run without a cluster since its start. Call it periodically, so that it is persisted. */
    public boolean check() {
        if (!isComplete && (!usesLog.getAsBoolean() || (log.isAvailable() && applyLog.test(APPLY_TIMEOUT)))) {
            isComplete = true;
        }
        if (isComplete && !isPersisted && log.isAvailable()) {
            persist();
        }
        return isComplete;
    }

    private void persist() {
        try {
            if (files.stream().allMatch(file -> file.failure().isEmpty())) {
                Files.writeString(marker, "");
                isPersisted = true;
            }
        } catch (IOException e) {
            LOG.debug("Failed to create {}; retrying", marker, e);
        }
    }
}

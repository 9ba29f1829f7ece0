package org.rmqtt.support.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a lost file from one that was never written, by an empty marker beside it. It is for files whose loss gives access back. Thread-safe.
 */
public final class ExpectedFile {
    private static final Logger LOG = LoggerFactory.getLogger(ExpectedFile.class);

    private final Path file;
    private final Path marker;

    /** Exists if the file was written again without its earlier content. */
    private final Path lossMarker;

    private final String consequence;
    private final BooleanSupplier hasReplicas;

    /** A file that returns later is not read, so its content stays lost. */
    private final boolean wasMissingAtStart;

    private volatile boolean isLost;
    private volatile boolean isAccepted;

    /**
     * To be created before the file is written. Blocks.
     *
     * @param consequence what a start without the file does, as in "lifts its bans"
     * @param hasReplicas whether the node gets the content from other nodes
     */
    public ExpectedFile(Path file, String consequence, BooleanSupplier hasReplicas) {
        this.file = file;
        this.hasReplicas = hasReplicas;
        this.marker = file.resolveSibling(file.getFileName() + ".expected");
        this.consequence = consequence;
        this.lossMarker = file.resolveSibling(file.getFileName() + ".lost");
        wasMissingAtStart = Files.exists(marker) && (Files.notExists(file) || Files.exists(lossMarker));
    }

    /** Inspects the file; to be called at the start, and periodically. Blocks. */
    public void check() {
        boolean wasLost = isLost;
        boolean isExpected = Files.exists(marker);
        isAccepted |= !isExpected;
        boolean isUnread = wasMissingAtStart && !isAccepted && !hasReplicas.getAsBoolean();
        isLost = isExpected && (isUnread || Files.notExists(file));
        if (isLost && !wasLost) {
            LOG.warn(description());
        }
        try {
            if (!isLost && (wasLost || !isExpected)) {
                Files.deleteIfExists(lossMarker);
            }
            if (!isExpected && Files.exists(file)) {
                Files.createFile(marker);
            } else if (isUnread && Files.exists(file) && Files.notExists(lossMarker)) {
                Files.createFile(lossMarker);
            }
        } catch (IOException e) {
            LOG.debug("Failed to update the markers of {}", file, e);
        }
    }

    /** The text of the alarm, while the content is lost. Does not block. */
    public Optional<String> loss() {
        return isLost ? Optional.of(description()) : Optional.empty();
    }

    private String description() {
        return "The file " + file + " has gone missing, and a start without it " + consequence
                + ". Stop the node and restore it. Then, or to accept the loss, delete " + marker.getFileName();
    }
}

package org.rmqtt.support.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a lost file from one that was never written, by an empty marker beside it. It is for files whose loss gives access back. Thread-safe.
 */
public final class ExpectedFile {
    private static final Logger LOG = LoggerFactory.getLogger(ExpectedFile.class);

    private final Path file;
    private final Path marker;
    private final String consequence;
    private volatile boolean isLost;

    /** {@code consequence} says what the loss does, as in "its bans no longer apply". */
    public ExpectedFile(Path file, String consequence) {
        this.file = file;
        this.marker = file.resolveSibling(file.getFileName() + ".expected");
        this.consequence = consequence;
    }

    /** Inspects the file; to be called at the start, and periodically. Blocks. */
    public void check() {
        boolean wasLost = isLost;
        boolean isExpected = Files.exists(marker);
        isLost = isExpected && Files.notExists(file);
        if (isLost && !wasLost) {
            LOG.warn(description());
        }
        if (!isExpected && Files.exists(file)) {
            try {
                Files.createFile(marker);
            } catch (IOException e) {
                LOG.debug("Failed to create {}; retrying", marker, e);
            }
        }
    }

    /** The text of the alarm, while the file is missing. Does not block. */
    public Optional<String> loss() {
        return isLost ? Optional.of(description()) : Optional.empty();
    }

    private String description() {
        return "The file " + file + " is missing, so " + consequence + ". Restore it and restart the node, or delete "
                + marker + " to accept the loss";
    }
}

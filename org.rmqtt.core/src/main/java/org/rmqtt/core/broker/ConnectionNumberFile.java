package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.api.config.OwnerFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file {@code connection-number} in the data directory, with a limit that no connection number of this node has reached. */
final class ConnectionNumberFile {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectionNumberFile.class);
    private static final long MAX_LIMIT = 1L << 53;

    private final Path file;
    private final Executor writer;
    private final AtomicLong limit = new AtomicLong();
    private final AtomicBoolean isQueued = new AtomicBoolean();

    /** Confined to the writer. */
    private boolean hasFailed;

    /** {@code writer} has one thread. */
    ConnectionNumberFile(Path dataDir, Executor writer) {
        this.file = dataDir.resolve("connection-number");
        this.writer = writer;
    }

    /** The stored limit, or 0. */
    long read() {
        try {
            long stored = Long.parseLong(Files.readString(file, US_ASCII).strip());
            if (stored < 0 || stored >= MAX_LIMIT) {
                throw new NumberFormatException(stored + " is out of range");
            }
            return stored;
        } catch (NoSuchFileException e) {
            return 0;
        } catch (IOException | NumberFormatException e) {
            LOG.warn("Failed to read {} ({}); connection numbers continue from the system clock", file, e.toString());
            return 0;
        }
    }

    /** Persists a limit in the background. */
    void write(long newLimit) {
        limit.accumulateAndGet(newLimit, Math::max);
        if (isQueued.compareAndSet(false, true)) {
            writer.execute(this::flush);
        }
    }

    private void flush() {
        isQueued.set(false);
        try {
            OwnerFile.write(file, (limit.get() + "\n").getBytes(US_ASCII));
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) {
                LOG.warn(
                        "Failed to write {} ({}); after a restart, connection numbers depend on the system clock",
                        file,
                        e.toString());
            }
            hasFailed = true;
        }
    }
}

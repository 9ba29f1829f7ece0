package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.core.env.ClockCheckpoint;
import org.rmqtt.core.env.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code clock}, with the latest {@link ClockCheckpoint}. It has a fixed size of less than a sector and is overwritten in place,
 * which is atomic and works on a full disk. Thread-safe.
 */
final class ClockFile {
    private static final Logger LOG = LoggerFactory.getLogger(ClockFile.class);
    private static final long CLOSE_MILLIS = 2000;

    private final Path file;
    private final Environment env;
    private final ExecutorService writer;
    private final AtomicReference<@Nullable ClockCheckpoint> pending = new AtomicReference<>();

    // confined to the writer
    private @Nullable ClockCheckpoint written;
    private boolean hasFailed;

    ClockFile(Path directory, Environment env) {
        this.file = directory.resolve("clock");
        this.env = env;
        this.writer = env.newExecutor("rmqtt-clock", 1);
    }

    /** Empty if the file is missing or unreadable. */
    Optional<ClockCheckpoint> read() {
        Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            properties.load(in);
            return Optional.of(new ClockCheckpoint(
                    Long.parseLong(properties.getProperty("system", "").strip()),
                    Long.parseLong(properties.getProperty("offset", "").strip())));
        } catch (NoSuchFileException e) {
            LOG.debug("{} does not exist; the broker's time starts at the system clock", file);
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn("Cannot read {} ({}); the broker's time starts at the system clock", file, e.toString());
        }
        return Optional.empty();
    }

    /** Writes in the background. A checkpoint that is still queued is replaced. */
    void persist(ClockCheckpoint checkpoint) {
        if (pending.getAndSet(checkpoint) == null) {
            writer.execute(this::writePending);
        }
    }

    /** Completes when the checkpoints until now are written, or have failed. */
    CompletableFuture<Void> flush() {
        return CompletableFuture.runAsync(() -> {}, writer);
    }

    /** The thread that writes this file. {@link #close} also waits for other tasks on it. */
    Executor writer() {
        return writer;
    }

    private void writePending() {
        ClockCheckpoint checkpoint = pending.getAndSet(null);
        if (checkpoint == null) {
            return;
        }
        try {
            write(checkpoint);
            written = checkpoint;
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) {
                LOG.warn("Failed to write {}, retrying every 10 s: {}", file, e.toString());
            }
            hasFailed = true;
        }
    }

    private void write(ClockCheckpoint checkpoint) throws IOException {
        byte[] content = String.format(
                        Locale.ROOT,
                        "system=%+020d\noffset=%+020d\n",
                        checkpoint.systemMillis(),
                        checkpoint.offsetMillis())
                .getBytes(US_ASCII);
        if (!Files.exists(file) || Files.size(file) != content.length) {
            OwnerFile.write(file, content);
            return;
        }
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            ByteBuffer buffer = ByteBuffer.wrap(content);
            while (buffer.hasRemaining()) {
                channel.write(buffer);
            }
            // losing a checkpoint with the same offset expires nothing early
            if (written == null || written.offsetMillis() != checkpoint.offsetMillis()) {
                channel.force(false);
            }
        }
    }

    /** Waits for the last write, unless the disk hangs. */
    void close() {
        if (!writer.isShutdown()) {
            env.await(flush(), CLOSE_MILLIS);
        }
        writer.shutdown();
    }
}

package org.rmqtt.core.broker;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.rmqtt.api.config.OwnerFile;
import org.rmqtt.core.cluster.Countdown;
import org.rmqtt.core.cluster.LevelStore;
import org.rmqtt.state.BrokerState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code level} in the data directory, with the level and the {@link Countdown}. The launcher writes it without a countdown when it
 * finds that another build has run there, so a directory without it is a new installation.
 */
final class LevelFile implements LevelStore {
    private static final Logger LOG = LoggerFactory.getLogger(LevelFile.class);

    private final Path file;
    private final Executor writer;
    private volatile int level;
    private volatile Countdown countdown = Countdown.NOT_STARTED;

    /** When this build first started. Only earlier releases use it, and they cannot read the file without it. */
    private volatile long sinceMillis;

    /** Reads the file, or creates it in the background. {@code writer} has one thread. */
    LevelFile(Path dataDir, Executor writer, long nowMillis) {
        this.level = BrokerState.LEVEL;
        this.file = dataDir.resolve("level");
        this.writer = writer;
        this.sinceMillis = nowMillis;
        try {
            read();
            return;
        } catch (NoSuchFileException e) {
            LOG.debug("{} does not exist; starting at level {}", file, level);
        } catch (IOException | IllegalArgumentException e) {
            LOG.warn(
                    "Replacing {}, which cannot be read ({}); the last update counts as not finalized",
                    file,
                    e.toString());
            level = BrokerState.ROLLBACK_LEVEL;
        }
        var unused = persist(level);
    }

    private void read() throws IOException {
        Properties properties = new Properties();
        try (InputStream in = Files.newInputStream(file)) {
            properties.load(in);
        }
        level = Integer.parseInt(properties.getProperty("level", "").strip());
        sinceMillis = Long.parseLong(properties.getProperty("since", "").strip());
        if (properties.containsKey("delay")) {
            countdown = new Countdown(
                    Long.parseUnsignedLong(properties.getProperty("delay", "").strip()),
                    Long.parseUnsignedLong(properties.getProperty("left", "").strip()));
        }
    }

    @Override
    public int level() {
        return level;
    }

    /** Whether the file {@code clock} is current. A release that ran on data of a lower level may have left an outdated one. */
    boolean isClockFileValid() {
        return level >= BrokerState.HAS_CLOCK_OFFSET;
    }

    @Override
    public Countdown countdown() {
        return countdown;
    }

    @Override
    public CompletionStage<Void> persist(int newLevel) {
        return CompletableFuture.runAsync(() -> write(newLevel, countdown), writer);
    }

    @Override
    public CompletionStage<Void> persist(Countdown newCountdown) {
        return CompletableFuture.runAsync(() -> write(level, newCountdown), writer);
    }

    private void write(int newLevel, Countdown newCountdown) {
        String text = "level=" + newLevel + "\nsince=" + sinceMillis + "\n";
        if (!newCountdown.equals(Countdown.NOT_STARTED)) {
            text += "delay=" + newCountdown.delayMillis() + "\nleft=" + newCountdown.leftMillis() + "\n";
        }
        try {
            OwnerFile.write(file, text.getBytes(US_ASCII));
        } catch (IOException e) {
            throw new UncheckedIOException("failed to write " + file + ": " + e.getMessage(), e);
        }
        level = newLevel;
        countdown = newCountdown;
    }
}

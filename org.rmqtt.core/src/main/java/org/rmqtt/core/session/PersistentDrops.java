package org.rmqtt.core.session;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.rmqtt.core.env.Environment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Persists the drop records of a node, on a thread of its own. A drop is written within a second. While drops continue, the pause between
 * two writes doubles up to a limit, which spares flash storage.
 */
public final class PersistentDrops implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PersistentDrops.class);
    private static final int MAX_PAUSE_SECONDS = 30;
    private static final long CLOSE_MILLIS = 2000;

    private final Environment env;
    private final SessionRegistry registry;
    private final DropRecordFile file;
    private final ScheduledExecutorService writer;

    // confined to the writer
    private int pauseSeconds = 1;
    private int secondsLeft;
    private boolean hasFailed;

    /** Restores the records of earlier processes; before the first session is recovered. */
    public PersistentDrops(Environment env, SessionRegistry registry, Path dataDir) {
        this.env = env;
        this.registry = registry;
        this.file = new DropRecordFile(dataDir);
        this.writer = env.newExecutor("rmqtt-drops", 1);
        file.read().forEach(row -> registry.drops().add(row.clientId(), row.cause(), row.tally()));
        boolean unused = registry.drops().pollChanged();
    }

    /** Begins to write. */
    public void start() {
        var unused = writer.scheduleWithFixedDelay(this::tick, 1, 1, TimeUnit.SECONDS);
    }

    private void tick() {
        if (--secondsLeft <= 0) {
            boolean hasWritten = writeIfChanged();
            secondsLeft = hasWritten ? pauseSeconds : 0;
            pauseSeconds = hasWritten ? Math.min(MAX_PAUSE_SECONDS, 2 * pauseSeconds) : 1;
        }
    }

    /** Returns whether there was anything to write. */
    private boolean writeIfChanged() {
        if (!registry.drops().pollChanged() && !hasFailed) {
            return false;
        }
        // in this order, a session that ends meanwhile is not counted twice; its end causes another write
        DropHistory all = new DropHistory();
        registry.drops().rows().forEach(row -> all.add(row.clientId(), row.cause(), row.tally()));
        for (Session session : registry.all()) {
            session.currentDrops().forEach((cause, tally) -> all.add(session.clientId(), cause, tally));
        }
        try {
            file.write(all.rows());
            hasFailed = false;
        } catch (IOException e) {
            if (!hasFailed) {
                LOG.warn("Failed to write {} ({}); a restart would lose the latest drop records", file, e.toString());
            }
            hasFailed = true;
        }
        return true;
    }

    /** Writes the last drops, unless the disk hangs. */
    @Override
    public void close() {
        if (!writer.isShutdown()) {
            env.await(CompletableFuture.runAsync(this::writeIfChanged, writer), CLOSE_MILLIS);
            writer.shutdown();
        }
    }
}

package org.rmqtt.session.storage.redis;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.session.storage.JournalContract;

/** The journal in Redis keeps the promises. */
@Tag("long")
class RedisJournalTest extends JournalContract {
    private static final long WAITING_BYTES = 1 << 20;

    @TempDir
    static Path directory;

    private static RedisServer server;
    private static int tests;

    @BeforeAll
    static void startRedis() throws IOException {
        server = new RedisServer(directory);
    }

    @AfterAll
    static void endRedis() {
        server.close();
    }

    @BeforeEach
    void takeAnotherPrefix() {
        tests++;
    }

    @Override
    protected Journal begin() {
        RedisStore store = new RedisStore(
                List.of(RedisAddress.parse(server.url())),
                10_000,
                "test-" + tests,
                new RedisStore.User("folder", "a test"),
                WAITING_BYTES,
                Replicas.AUTO);
        return new RedisJournal(store, WAITING_BYTES, () -> {});
    }

    @Override
    protected void end(Journal journal) throws IOException {
        ((Closeable) journal).close();
    }
}

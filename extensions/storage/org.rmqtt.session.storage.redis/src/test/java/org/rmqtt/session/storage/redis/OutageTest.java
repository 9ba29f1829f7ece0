package org.rmqtt.session.storage.redis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.test.support.Seeds;

/** Redis goes, comes back, forgets, or has two masters. */
@Tag("long")
class OutageTest {
    private static final long MUCH = 1 << 20;

    @TempDir
    Path directory;

    private final Semaphore losses = new Semaphore(0);
    private final List<RedisJournal> journals = new ArrayList<>();
    private RedisServer server;

    @BeforeEach
    void startRedis() throws IOException {
        server = new RedisServer(directory);
    }

    @AfterEach
    void end() {
        journals.forEach(RedisJournal::giveUp);
        journals.forEach(RedisJournal::close);
        server.close();
    }

    private RedisJournal journal(String folder) {
        RedisStore store = new RedisStore(
                List.of(RedisAddress.parse(server.url())),
                5000,
                "sessions",
                new RedisStore.User(folder, "the node of " + folder),
                MUCH,
                Replicas.AUTO);
        RedisJournal journal = new RedisJournal(store, MUCH, losses::release);
        journals.add(journal);
        return journal;
    }

    private static Map<Long, String> recover(RedisJournal journal) throws IOException {
        Map<Long, String> found = new LinkedHashMap<>();
        journal.recover((number, record) -> found.put(number, new String(record, UTF_8)));
        return found;
    }

    private static long append(RedisJournal journal, String text) {
        return journal.append(() -> text.getBytes(UTF_8));
    }

    private static CompletableFuture<Void> kept(RedisJournal journal) {
        CompletableFuture<Void> kept = new CompletableFuture<>();
        journal.whenKept(() -> kept.complete(null));
        return kept.orTimeout(1, TimeUnit.MINUTES);
    }

    private static void awaitTrouble(RedisJournal journal, String text) {
        until("the journal reports " + text, journal::trouble, trouble -> trouble.contains(text));
    }

    @Test
    void saysThatNothingIsKeptAndGoesOnWhenRedisIsBack() throws IOException {
        RedisJournal journal = journal("one");
        recover(journal);
        long before = append(journal, "before");
        kept(journal).join();
        server.kill();

        long meanwhile = append(journal, "meanwhile");
        CompletableFuture<Void> kept = kept(journal);
        awaitTrouble(journal, "127.0.0.1:" + server.port());
        assertThat(journal.hasRoom()).isFalse();
        journal.drop(before);
        long dropped = append(journal, "dropped");
        journal.drop(dropped);
        assertThat(kept).isNotDone();

        server.start();
        kept.join();
        kept(journal).join();
        assertThat(journal.hasRoom()).isTrue();
        journal.close();
        assertThat(recover(journal("one"))).containsExactly(Map.entry(meanwhile, "meanwhile"));
    }

    @Test
    void sendsAgainWhatRedisHasLostOfTheLastMoment() throws Exception {
        RedisJournal journal = journal("one");
        recover(journal);
        long first = append(journal, "first");
        kept(journal).join();
        Path log = lastLog();
        long size = Files.size(log);
        long second = append(journal, "second");
        journal.drop(first);
        kept(journal).join();
        long third = append(journal, "third");
        kept(journal).join();

        server.kill();
        try (var file = Files.newByteChannel(log, StandardOpenOption.WRITE)) {
            file.truncate(size);
        }
        server.start();
        long fourth = append(journal, "fourth");
        kept(journal).join();
        assertThat(losses.availablePermits()).isZero();
        journal.close();
        assertThat(recover(journal("one")))
                .containsExactly(Map.entry(second, "second"), Map.entry(third, "third"), Map.entry(fourth, "fourth"));
    }

    private Path lastLog() throws IOException {
        try (var files = Files.walk(directory)) {
            return files.filter(file -> file.toString().endsWith(".incr.aof"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Whatever has reached Redis when a connection breaks, each record is there once or, if it was dropped, not at all. */
    @Test
    void losesAndRepeatsNothingWhileConnectionsBreak() throws Exception {
        long seed = Seeds.first();
        Random random = new Random(seed);
        RedisJournal journal = journal("one");
        recover(journal);
        Map<Long, String> expected = new TreeMap<>();
        for (int round = 0; round < 20; round++) {
            for (int i = 0; i < 500; i++) {
                String text = "x".repeat(random.nextInt(2000)) + i;
                expected.put(append(journal, text), text);
                List<Long> numbers = List.copyOf(expected.keySet());
                long victim = numbers.get(random.nextInt(numbers.size()));
                if (random.nextInt(3) > 0) {
                    journal.drop(victim);
                    expected.remove(victim);
                }
            }
            if (random.nextInt(8) == 0) {
                journal.clear();
                expected.clear();
            }
            CompletableFuture<Void> kept = kept(journal);
            server.call("CLIENT", "KILL", "TYPE", "normal");
            if (random.nextBoolean()) {
                kept.join();
            }
        }
        kept(journal).join();
        journal.close();
        assertThat(recover(journal("one"))).as("seed " + seed).isEqualTo(expected);
        assertThat(losses.availablePermits()).isZero();
    }

    @Test
    void tellsWhenEverythingIsLost() throws Exception {
        RedisJournal journal = journal("one");
        recover(journal);
        append(journal, "first");
        kept(journal).join();
        server.call("FLUSHALL");
        long second = append(journal, "second");
        CompletableFuture<Void> confirmed = kept(journal);

        assertThat(losses.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
        assertThat(journal.hasRoom()).isFalse();
        assertThat(journal.trouble()).contains("lost");
        assertThat(journal.suspend().appended()).containsOnlyKeys(second);
        assertThat(confirmed).isNotDone();
        assertThat(recover(journal)).isEmpty();
        assertThat(journal.hasRoom()).isTrue();
    }

    @Test
    void aPrefixHasOneUser() throws Exception {
        RedisJournal first = journal("one");
        recover(first);
        long number = append(first, "first");
        kept(first).join();

        RedisJournal second = journal("two");
        CompletableFuture<Map<Long, String>> found = CompletableFuture.supplyAsync(() -> {
            try {
                return recover(second);
            } catch (IOException e) {
                throw new IllegalStateException(e);
            }
        });
        awaitTrouble(second, "the prefix sessions in Redis is in use by the node of one");
        append(first, "more");
        kept(first).join();
        assertThat(found).isNotDone();
        first.close();
        assertThat(found.orTimeout(1, TimeUnit.MINUTES).join()).containsEntry(number, "first");
    }

    /** As after kill -9: the one before has not given the keys back. */
    @Test
    void aNodeComesBackAtOnceAndWhatItWasIsHeardNoMore() throws Exception {
        RedisJournal before = journal("one");
        recover(before);
        append(before, "before");
        kept(before).join();
        RedisJournal after = journal("one");
        assertThat(recover(after)).containsValue("before");
        append(after, "after");
        kept(after).join();

        append(before, "late");
        awaitTrouble(before, "in use by the node of one");
        before.giveUp();
        after.close();
        assertThat(recover(journal("one")).values()).containsExactly("before", "after");
    }

    @Test
    void aFullRedisAppliesBackpressureAndRecoversByDraining() throws Exception {
        server.call("CONFIG", "SET", "maxmemory", "3mb");
        RedisJournal journal = journal("one");
        recover(journal);
        List<Long> numbers = new ArrayList<>();
        while (journal.hasRoom()) {
            numbers.add(append(journal, "x".repeat(100_000)));
            kept(journal).join();
        }
        assertThat(journal.trouble()).contains("maxmemory");
        // the buffers of the last write counted too, and are freed with its connection
        server.call("CONFIG", "SET", "maxmemory", "2500kb");
        // a write in front of the deletes, and a restart of the broker, while Redis is full
        long last = append(journal, "last");
        journal.close();
        RedisJournal restarted = journal("one");
        assertThat(recover(restarted)).hasSize(numbers.size() + 1);
        awaitTrouble(restarted, "maxmemory");
        numbers.forEach(restarted::drop);
        until("Redis has room", restarted::hasRoom);
        restarted.close();
        assertThat(recover(journal("one"))).containsExactly(Map.entry(last, "last"));
    }
}

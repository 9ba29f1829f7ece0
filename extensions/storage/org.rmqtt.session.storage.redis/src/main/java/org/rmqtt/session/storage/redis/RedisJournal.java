package org.rmqtt.session.storage.redis;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.journal.ResumableJournal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A journal in Redis. Threads of the broker hand over what is to be kept and go on; one thread sends all that has come meanwhile, and
 * tells those who wait once Redis has confirmed it. While it does, the next changes gather. While Redis is away, it is tried again
 * until it is back.
 */
public final class RedisJournal implements ResumableJournal, Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(RedisJournal.class);

    /** What nobody waits for is sent this much later: most messages are acknowledged by then, and never sent. */
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** Redis hears of us so often, also if there is nothing to say. */
    private static final long BEAT_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long RETRY_MILLIS = 1000;
    private static final long CLOSE_MILLIS = 15_000;
    private static final String FULL = "Redis has reached its maxmemory";
    private static final int READ_AT_ONCE = 100;

    /** Of what may wait, for what is sent again if Redis has lost it. */
    private static final int REMEMBERED_PART = 4;

    /** More numbers than can have been given and lost when the process ended. */
    private static final long LOST_NUMBERS = 1 << 24;

    private final RedisStore store;
    private final long mostWaitingBytes;
    private final Runnable whenLost;
    private final ExecutorService readers;

    /** Nobody waits for Redis any more. */
    private final CountDownLatch closed = new CountDownLatch(1);

    private Thread writer;

    /** Why nothing can be kept; empty if all is well. */
    private volatile String trouble = "";

    /** Redis has lost what it had, and has not got it again yet. */
    private volatile boolean isOutdated;

    /** Redis is at its {@code maxmemory}. It still stores what the broker has accepted. */
    private volatile boolean isFull;

    /** When it was last found full; confined to the writer. */
    private long fullNanos;

    /** What is not confirmed yet. Written under the lock. */
    private volatile long bytes;

    // guarded by this
    private Changes waiting = new Changes(0);
    private Changes sending = waiting;

    /** How many are about to do something that belongs together. */
    private int held;
    /** The last number of the changes that Redis has confirmed. */
    private long persisted;

    private long recovered;

    /** Whether the thread that writes waits for anything to do. */
    private boolean sleeps;

    private boolean isEnding;

    /**
     * A journal that has not begun.
     *
     * @param mostWaitingBytes there is no room for more while so much is not confirmed yet
     * @param whenLost told when Redis has lost what it had: then everything has to be written anew. Must be quick; null if
     *     that does not matter
     */
    RedisJournal(RedisStore store, long mostWaitingBytes, Runnable whenLost) {
        this.store = store;
        this.mostWaitingBytes = mostWaitingBytes;
        this.whenLost = whenLost;
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                1, 1, 10, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), task -> thread(task, "rmqtt-redis-read"));
        pool.allowCoreThreadTimeOut(true);
        readers = pool;
    }

    /**
     * A journal of a plug-in, which has not begun. If Redis loses what it had, that is not written again, and it does not wait for replicas.
     *
     * @param settings those of the plug-in, for messages
     * @param key what its keys about Redis begin with
     * @param urls one server, or some of a cluster
     * @param prefix what the names of all keys in Redis begin with; <code>{node}</code> is the number of the node
     * @param timeoutMillis how long an answer may take; 0 for ever
     * @param data the data folder of the node
     * @param mostWaitingBytes there is no room for more while so much is not confirmed yet
     * @throws IllegalArgumentException if a setting is wrong
     */
    public static RedisJournal of(
            Settings settings,
            String key,
            List<String> urls,
            String prefix,
            long timeoutMillis,
            String node,
            Path data,
            long mostWaitingBytes)
            throws IOException {
        RedisPlace place = RedisPlace.of(settings, key, urls, prefix, timeoutMillis, node);
        RedisStore store = new RedisStore(
                place.servers(),
                place.timeoutMillis(),
                place.prefix(),
                RedisPlace.user(data, node),
                mostWaitingBytes / REMEMBERED_PART,
                0);
        return new RedisJournal(store, mostWaitingBytes, null);
    }

    private static Thread thread(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    // ---- begin

    /**
     * Returns when Redis is there and nobody else uses the keys.
     *
     * @throws IOException if nobody is to wait any more
     */
    void await() throws IOException {
        persist(store::claim);
        try {
            store.remarks().forEach(LOG::warn);
        } catch (IOException e) {
            LOG.debug("Failed to query the Redis persistence and memory settings", e);
        }
    }

    /** If it runs already, it ends and begins anew. Waits for Redis if that is away. */
    @Override
    public void recover(Visitor visitor) throws IOException {
        end(0);
        isOutdated = false;
        long last = persist(store::claim);
        synchronized (this) {
            persisted = last;
            recovered = last;
            waiting = new Changes(last + LOST_NUMBERS);
            sending = waiting;
        }
        RedisStore.Position position = new RedisStore.Position();
        Visitor counting = (number, record) -> {
            if (number <= last) {
                visitor.visit(number, record);
            } else {
                // of changes that were not sent in whole
                drop(number);
            }
        };
        while (persist(() -> store.scan(position, counting))) {
            // there may be more
        }
        writer = thread(this::write, "rmqtt-redis");
        writer.start();
    }

    @Override
    public synchronized Position recoveredPosition() {
        return new Position(store.prefix(), recovered);
    }

    @Override
    public synchronized void continueAfter(long number) {
        waiting.continueAfter(number);
    }

    @Override
    public Handover suspend() {
        end(CLOSE_MILLIS);
        synchronized (this) {
            // no journal continues one that Redis has lost
            Position position = new Position(isOutdated ? "" : store.prefix(), persisted);
            Handover rest = new Handover(position, new TreeMap<>(), new ArrayList<>(), new ArrayList<>());
            if (sending != waiting) {
                sending.addTo(rest);
            }
            waiting.addTo(rest);
            waiting = new Changes(waiting.last());
            sending = waiting;
            return rest;
        }
    }

    @FunctionalInterface
    private interface Request<T> {
        T send() throws IOException;
    }

    /** Asks Redis until it answers. */
    private <T> T persist(Request<T> request) throws IOException {
        while (true) {
            try {
                T answer = request.send();
                setTrouble("");
                return answer;
            } catch (IOException e) {
                setTrouble(e.getMessage());
                pause(e);
            }
        }
    }

    /** Waits a while before the next try; throws if there is to be none. */
    private void pause(IOException failure) throws IOException {
        try {
            long millis = failure instanceof RedisLink.MovedException ? 0 : RETRY_MILLIS;
            if (closed.await(millis, TimeUnit.MILLISECONDS)) {
                throw failure;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failure;
        }
    }

    private void setTrouble(String text) {
        if (!text.equals(trouble)) {
            if (text.isEmpty()) {
                LOG.info("Redis is persisting sessions again");
            } else {
                LOG.error("{}; retrying every second, and publishers are paused", text);
            }
            trouble = text;
        }
    }

    // ---- any thread

    @Override
    public synchronized long append(JournalRecord record) {
        long number = waiting.append(record);
        changed(false);
        return number;
    }

    @Override
    public synchronized void drop(long number) {
        waiting.drop(number);
        changed(false);
    }

    @Override
    public synchronized void clear() {
        waiting.clear();
        changed(false);
    }

    @Override
    public synchronized void whenKept(Runnable action) {
        waiting.call(action);
        changed(true);
    }

    private void changed(boolean isAwaited) {
        bytes = waiting.bytes() + (sending == waiting ? 0 : sending.bytes());
        if (sleeps || isAwaited) {
            sleeps = false;
            notifyAll();
        }
    }

    @Override
    public void atOnce(Runnable action) {
        synchronized (this) {
            held++;
        }
        try {
            action.run();
        } finally {
            synchronized (this) {
                held--;
                notifyAll();
            }
        }
    }

    @Override
    public boolean hasRoom() {
        return trouble.isEmpty() && !isOutdated && !isFull && bytes <= mostWaitingBytes;
    }

    @Override
    public String trouble() {

        if (!trouble.isEmpty()) {
            return trouble;
        }
        return isOutdated ? "Redis has lost its data, and the broker is rewriting it" : isFull ? FULL : "";
    }

    // ---- read

    @Override
    public void read(long[] numbers, Visitor visitor, Runnable done) {
        readers.execute(() -> {
            for (int from = 0; from < numbers.length; ) {
                from += read(Arrays.copyOfRange(numbers, from, Math.min(numbers.length, from + READ_AT_ONCE)), visitor);
            }
            call(done);
        });
    }

    /** Gives as many of the first records as come at a time; returns how many these were. */
    private int read(long[] numbers, Visitor visitor) {
        List<Long> sent = new ArrayList<>();
        JournalRecord[] unsent = new JournalRecord[numbers.length];
        synchronized (this) {
            for (int i = 0; i < numbers.length; i++) {
                unsent[i] = waiting.records()
                        .getOrDefault(numbers[i], sending.records().get(numbers[i]));
                boolean isDropped = waiting.hasDropped(numbers[i]) || sending.hasDropped(numbers[i]);
                if (unsent[i] == null || isDropped) {
                    unsent[i] = null;
                    sent.add(isDropped ? -1 : numbers[i]);
                }
            }
        }
        List<byte[]> found = sent.isEmpty() ? List.of() : read(sent);
        int next = 0;
        for (int i = 0; i < numbers.length; i++) {
            if (unsent[i] == null && next == found.size()) {
                return i;
            }
            byte[] record = unsent[i] == null ? found.get(next++) : Steps.bytes(numbers[i], unsent[i]);
            if (record != null) {
                long number = numbers[i];
                call(() -> visitor.visit(number, record));
            }
        }
        return numbers.length;
    }

    /** Tries again until Redis answers; gives nothing if nobody waits any more. */
    private List<byte[]> read(List<Long> numbers) {
        while (true) {
            try {
                return store.read(numbers);
            } catch (IOException e) {
                try {
                    pause(e);
                } catch (IOException last) {
                    return Collections.nCopies(numbers.size(), null);
                }
            }
        }
    }

    private static void call(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            LOG.error("A journal callback failed", e);
        }
    }

    // ---- the thread that writes

    private void write() {
        try {
            boolean isDone;
            do {
                isDone = isLast();
                Changes changes = take();
                send(changes);
                synchronized (this) {
                    if (sending != changes) {
                        // suspend() has given up waiting for this write
                        return;
                    }
                    persisted = changes.last();
                    sending = waiting;
                    changed(false);
                }
                changes.calls().forEach(RedisJournal::call);
            } while (!isDone);
        } catch (RedisStore.LostException e) {
            whenLost.run();
        } catch (InterruptedException | IOException e) {
            LOG.error("Failed to persist the last journal writes, which were not acknowledged: {}", trouble);
        } catch (RuntimeException e) {
            trouble = "persistence to Redis stopped because of an internal error: " + e;
            LOG.error("{}", trouble, e);
        }
    }

    private synchronized boolean isLast() {
        return isEnding;
    }

    /** Takes what has come, once somebody waits for it or it has waited for a while; or nothing, if Redis is to hear of us. */
    private synchronized Changes take() throws InterruptedException {
        long now = System.nanoTime();
        long end = now + (isFull ? TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS) : BEAT_NANOS);
        while (!isEnding && !waiting.hasChanges() && waiting.calls().isEmpty() && end - now > 0) {
            sleeps = true;
            TimeUnit.NANOSECONDS.timedWait(this, end - now);
            now = System.nanoTime();
        }
        sleeps = false;
        end = now + LINGER_NANOS;
        while (!isEnding && waiting.hasChanges() && waiting.calls().isEmpty() && end - now > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, end - now);
            now = System.nanoTime();
        }
        while (held > 0) {
            wait();
        }
        sending = waiting;
        waiting = new Changes(sending.last());
        return sending;
    }

    /** Returns when Redis has confirmed everything. */
    private void send(Changes changes) throws IOException {
        Steps steps = new Steps(changes);
        while (true) {
            try {
                store.change(steps);
                setTrouble("");
                setFull(store.isFull());
                return;
            } catch (RedisStore.LostException e) {
                isOutdated = whenLost != null;
                setTrouble(e.getMessage());
                persist(store::claim);
                if (isOutdated) {
                    // these changes mean nothing without the earlier ones, so they must not be confirmed
                    throw e;
                }
                steps = new Steps(changes);
            } catch (IOException e) {
                setTrouble(e.getMessage());
                pause(e);
            }
        }
    }

    /** The state is held for a moment, so that a Redis at its limit does not flood the log. */
    private void setFull(boolean isFullNow) {
        long now = System.nanoTime();
        if (isFullNow) {
            fullNanos = now;
            if (!isFull) {
                isFull = true;
                LOG.error(
                        "{}; messages that must be persisted are rejected until queues drain or maxmemory is raised",
                        FULL);
            }
        } else if (isFull && now - fullNanos >= TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS)) {
            isFull = false;
            LOG.info("Redis is below its maxmemory again; accepting messages");
        }
    }

    // ---- end

    /** Nobody waits for Redis any more. */
    public void giveUp() {
        closed.countDown();
    }

    /** Writes all that there is, if Redis is there or comes back soon, and gives the keys back. */
    @Override
    public void close() {
        end(CLOSE_MILLIS);
        giveUp();
        if (trouble.isEmpty()) {
            store.release();
        }
        readers.shutdown();
        store.close();
    }

    /**
     * Ends the thread that writes, once everything is kept.
     *
     * @param millis how long Redis is waited for; 0 for ever
     */
    private void end(long millis) {
        if (writer == null) {
            return;
        }
        synchronized (this) {
            isEnding = true;
            notifyAll();
        }
        try {
            writer.join(millis);
            if (writer.isAlive()) {
                giveUp();
            }
            writer.join(CLOSE_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        writer = null;
        synchronized (this) {
            isEnding = false;
        }
    }
}

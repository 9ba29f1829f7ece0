package org.rmqtt.message.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.topic.TopicIndexes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps messages for clients that subscribe later. Session loops hand over what they have to say and go on; one thread does all the
 * work, in the order in which it comes.
 */
final class Store implements MessageStore, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Store.class);

    /** The messages that wait for the thread may take so much of what those that are kept may. */
    private static final int QUEUE_PART = 8;

    /** What one subscription reads from the archive may take so much of the memory. */
    private static final int READ_PART = 4;

    private static final long TIDY_SECONDS = 10;
    private static final long CLOSE_SECONDS = 10;

    /** Figures of the broker, which are published again and again. */
    private static final String SYSTEM = "$SYS/";

    private final Thread thread = new Thread(this::work, "rmqtt-message-storage");

    /** What is to be done; only messages are counted, for the rest there is no more than there are sessions. */
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    private final Runnable whenReady;
    private volatile boolean isReady;
    private volatile boolean isClosing;
    private final Shelf shelf = new Shelf();
    private final Archive archive;
    private final Receipts receipts;
    private final Retrieval retrieval;

    /** Subscriptions of sessions that were here before the end of those that they replace was told. */
    private final Map<String, List<Runnable>> early = new HashMap<>();

    private volatile Bounds bounds;

    private final AtomicInteger waiting = new AtomicInteger();
    private final AtomicLong waitingBytes = new AtomicLong();
    private final LongAdder stored = new LongAdder();
    private final LongAdder expired = new LongAdder();
    private final LongAdder displaced = new LongAdder();
    private final LongAdder dropped = new LongAdder();
    private volatile long count;
    private volatile long bytes;
    private volatile long memoryBytes;

    /**
     * A store that has not {@linkplain #use started}.
     *
     * @param whenReady run when it has what an earlier process has kept; nobody may use it before
     */
    Store(Bounds bounds, Archive archive, Runnable whenReady) {
        this.bounds = bounds;
        this.archive = archive;
        this.whenReady = whenReady;
        receipts = new Receipts(archive);
        retrieval = new Retrieval(archive, tasks::add);
        thread.setDaemon(true);
    }

    /** The first call starts the store, and a later one rebuilds its index. */
    synchronized void use(TopicIndexes indexes) {
        if (thread.getState() == Thread.State.NEW) {
            shelf.use(indexes.newTopicIndex());
            thread.start();
        } else {
            tasks.add(() -> shelf.use(indexes.newTopicIndex()));
        }
    }

    /** Other bounds count from now on. */
    void setBounds(Bounds newBounds) {
        bounds = newBounds;
    }

    // ---- called by session loops

    @Override
    public long count() {
        return count;
    }

    @Override
    public void routed(Message message, long moment) {
        if (message.topic().startsWith(SYSTEM)) {
            return;
        }
        long weight = Stored.bytes(message);
        if (waiting.get() >= bounds.queue() || waitingBytes.get() + weight > bounds.memoryBytes() / QUEUE_PART) {
            dropped.increment();
            return;
        }
        waiting.incrementAndGet();
        waitingBytes.addAndGet(weight);
        tasks.add(() -> {
            waiting.decrementAndGet();
            waitingBytes.addAndGet(-weight);
            take(message, moment);
        });
    }

    @Override
    public CompletionStage<List<Message>> subscribed(Subscribed subscription) {
        CompletableFuture<List<Message>> answer = new CompletableFuture<>();
        tasks.add(() -> answer(subscription, answer));
        return answer;
    }

    @Override
    public void unsubscribed(String clientId, Object session, TopicFilter filter) {
        tasks.add(() -> receipts.end(clientId, session, filter, shelf.last()));
    }

    @Override
    public void ended(String clientId, Object session, Set<Long> missed) {
        tasks.add(() -> {
            receipts.endAll(clientId, session, shelf.last(), missed);
            List<Runnable> waiters = early.remove(clientId);
            if (waiters != null) {
                waiters.forEach(Runnable::run);
            }
        });
    }

    // ---- on the thread of the store

    private void recover() {
        try {
            archive.recover(new Archive.Finder() {
                @Override
                public void message(long record, Message message) {
                    // older than every subscription of this process
                    add(message, record, Long.MIN_VALUE);
                    shelf.evictDownTo(bounds.memoryBytes());
                }

                @Override
                public void receipt(long record, String clientId, String filter, boolean isOver) {
                    receipts.restore(clientId, filter, record, isOver ? shelf.last() : Receipts.GOES_ON);
                }
            });
            receipts.restored(shelf.last());
            makeRoom();
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.error("Messages are stored in memory only and are not persisted: {}", e.getMessage());
        }
    }

    private void work() {
        recover();
        isReady = true;
        if (!isClosing) {
            whenReady.run();
        }
        long tidied = System.nanoTime();
        while (!isClosing || !tasks.isEmpty()) {
            try {
                Runnable next = tasks.poll(TIDY_SECONDS, TimeUnit.SECONDS);
                if (next != null) {
                    next.run();
                }
                if (System.nanoTime() - tidied > TimeUnit.SECONDS.toNanos(TIDY_SECONDS)) {
                    tidy();
                    tidied = System.nanoTime();
                }
            } catch (InterruptedException e) {
                return;
            } catch (RuntimeException e) {
                LOG.error("Unexpected error in the message store", e);
            }
        }
    }

    private void take(Message message, long moment) {
        long memoryLeft = bounds.memoryBytes() - Stored.bytes(message);
        if (shelf.memoryBytes() > memoryLeft) {
            archive.awaitRoom();
        }
        long record = archive.keep(message);
        if (record == 0 && shelf.bytes() > shelf.memoryBytes() && !shelf.evictDownTo(memoryLeft)) {
            // displacing messages that are only in the archive would free next to no memory
            dropped.increment();
            return;
        }
        add(message, record, moment);
        stored.increment();
        makeRoom();
    }

    private void add(Message message, long record, long moment) {
        long end = Long.MAX_VALUE;
        if (message.properties().hasExpiry()) {
            end = message.createdMillis() + message.properties().expirySeconds() * 1000;
        } else if (bounds.lifetimeMillis() > 0) {
            end = message.createdMillis() + bounds.lifetimeMillis();
        }
        shelf.add(message, record, moment, end);
    }

    private void makeRoom() {
        removeExpired();
        while (shelf.count() > bounds.messages()
                || shelf.bytes() > bounds.bytes()
                || !shelf.evictDownTo(bounds.memoryBytes())) {
            archive.drop(shelf.removeFirst().record);
            displaced.increment();
        }
        count = shelf.count();
        bytes = shelf.bytes();
        memoryBytes = shelf.memoryBytes();
    }

    private void removeExpired() {
        long now = System.currentTimeMillis();
        while (shelf.count() > 0 && shelf.first().endMillis <= now) {
            archive.drop(shelf.removeFirst().record);
            expired.increment();
        }
    }

    private void answer(Subscribed subscription, CompletableFuture<List<Message>> answer) {
        if (receipts.hasEarlier(subscription.clientId(), subscription.session())) {
            // what has reached the client is known when its session before has ended, which is about to happen
            early.computeIfAbsent(subscription.clientId(), id -> new ArrayList<>())
                    .add(() -> answer(subscription, answer));
            return;
        }
        try {
            retrieval.answer(find(subscription), bounds.memoryBytes() / READ_PART, answer);
        } catch (RuntimeException e) {
            answer.completeExceptionally(e);
        }
    }

    private List<Stored> find(Subscribed subscription) {
        removeExpired();
        String client = subscription.clientId();
        TopicFilter filter = subscription.filter();
        List<Stored> found = subscription.isNew()
                ? shelf.find(
                        filter.filter(),
                        each -> each.moment < subscription.moment() && !receipts.has(client, filter, each),
                        subscription.most())
                : List.of();
        receipts.begin(client, subscription.session(), filter, found);
        return found;
    }

    private void tidy() {
        makeRoom();
        receipts.forgetBefore(receipts.ended() > bounds.messages() ? Long.MAX_VALUE : shelf.oldest());
    }

    // ---- figures

    Map<String, Long> counters() {
        Map<String, Long> counters = new LinkedHashMap<>();
        counters.put("message.storage.stored", stored.sum());
        counters.put("message.storage.given", retrieval.given());
        counters.put("message.storage.skipped", retrieval.skipped());
        counters.put("message.storage.expired", expired.sum());
        counters.put("message.storage.displaced", displaced.sum());
        counters.put("message.storage.dropped.queue.full", dropped.sum());
        return counters;
    }

    Map<String, Long> gauges() {
        Map<String, Long> gauges = new LinkedHashMap<>();
        gauges.put("message.storage.messages", count);
        gauges.put("message.storage.bytes", bytes);
        gauges.put("message.storage.bytes.memory", memoryBytes);
        gauges.put("message.storage.waiting", (long) waiting.get());
        return gauges;
    }

    /** Answers whoever has asked, and ends. Nobody may ask any more. */
    @Override
    public void close() {
        isClosing = true;
        tasks.add(() -> {});
        if (!isReady) {
            // it waits for Redis
            archive.close();
        }
        try {
            thread.join(TimeUnit.SECONDS.toMillis(CLOSE_SECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        archive.close();
    }
}

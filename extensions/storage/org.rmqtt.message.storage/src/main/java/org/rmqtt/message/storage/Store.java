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
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.wire.GroupMessageProto;
import org.rmqtt.wire.ReceiptProto;
import org.rmqtt.wire.StoredCursorProto;
import org.rmqtt.wire.StoredPageProto;
import org.rmqtt.wire.StoredQueryProto;
import org.rmqtt.wire.StoredTransferProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps messages for clients that subscribe later. Session loops hand over what they have to say and go on; one thread does all the
 * work, in the order in which it comes, apart from the {@link SearchQueue}.
 */
final class Store implements MessageStore, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Store.class);

    /** What one subscription reads from the archive may take so much of the memory. */
    private static final int READ_PART = 4;

    /** The receipts from other nodes may take so much of the memory, and so may those for other nodes. */
    private static final int RECEIPT_PART = 8;

    /** A page for another node ends with the message that reaches this size. */
    static final int PAGE_BYTES = 256 * 1024;

    private static final int PAGE_MESSAGES = 1000;

    private static final long PERSIST_SECONDS = 1;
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
    private final RemoteReceipts remoteReceipts;
    private final Retrieval retrieval;

    /** The groups of the last message that had any; most messages share that list. */
    private List<String> lastGroups = List.of();

    /** Subscriptions of sessions that were here before the end of those that they replace was told. */
    private final Map<String, List<Runnable>> early = new HashMap<>();

    private volatile Bounds bounds;

    private final IntakeQuota intake = new IntakeQuota();
    private final SearchQueue searches = new SearchQueue(tasks::add);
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
        remoteReceipts = new RemoteReceipts(archive);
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

    long maxReadBytes() {
        return bounds.memoryBytes() / READ_PART;
    }

    long maxReceiptBytes() {
        return bounds.memoryBytes() / RECEIPT_PART;
    }

    /** Whether a message is of a kind that is stored. */
    static boolean accepts(Message message) {
        return !message.topic().startsWith(SYSTEM);
    }

    // ---- called by session loops

    @Override
    public long count() {
        return count;
    }

    @Override
    public void routed(Message message, long moment) {
        routed(message, moment, List.of());
    }

    @Override
    public void routed(Message message, long moment, List<String> groups) {
        if (!accepts(message)) {
            return;
        }
        if (!intake.acquire(message, bounds)) {
            dropped.increment();
            return;
        }
        tasks.add(() -> {
            intake.release(message);
            take(message, moment, groups);
        });
    }

    @Override
    public CompletionStage<List<Message>> subscribed(Subscribed subscription) {
        CompletableFuture<List<Message>> answer = new CompletableFuture<>();
        boolean isSearch =
                subscription.isNew() && Topics.hasWildcard(subscription.filter().filter());
        long asked = System.nanoTime();
        tasks.add(() -> searches.run(subscription.clientId(), isSearch, () -> answer(subscription, asked, answer)));
        return answer;
    }

    @Override
    public void unsubscribed(String clientId, Object session, TopicFilter filter) {
        inOrder(clientId, last -> receipts.end(clientId, session, filter, last));
    }

    /** Runs a task behind the client's searches, with the number of the last message that was routed before this call. */
    private void inOrder(String clientId, LongConsumer task) {
        tasks.add(() -> {
            long last = shelf.last();
            searches.run(clientId, false, () -> task.accept(last));
        });
    }

    @Override
    public void ended(String clientId, Object session, Set<Long> missed) {
        inOrder(clientId, last -> {
            receipts.endAll(clientId, session, last, missed);
            List<Runnable> waiters = early.remove(clientId);
            if (waiters != null) {
                waiters.forEach(Runnable::run);
            }
        });
    }

    // ---- called for other nodes

    /** The next page of messages for a subscription on another node. */
    CompletionStage<StoredPageProto> page(StoredQueryProto query) {
        long asked = System.nanoTime();
        return CompletableFuture.completedFuture(query)
                .thenComposeAsync(
                        same -> SearchQueue.isOverdue(asked)
                                ? CompletableFuture.failedFuture(
                                        new TimeoutException("the message store is overloaded"))
                                : readPage(query),
                        task -> tasks.add(
                                () -> searches.run(query.getClientId(), Topics.hasWildcard(query.getFilter()), task)));
    }

    /** Records what clients have received on another node. */
    CompletionStage<Void> addReceipts(List<ReceiptProto> news) {
        return CompletableFuture.runAsync(
                () -> news.forEach(receipt -> remoteReceipts.add(receipt, 0, shelf.last(), maxReceiptBytes())),
                tasks::add);
    }

    /** Moves all messages to another node. */
    CompletionStage<Void> transferTo(long node, PeerNetwork network) {
        return CompletableFuture.supplyAsync(
                        () -> new StoreTransfer(shelf, archive, receipts, remoteReceipts, tasks::add, node, network),
                        tasks::add)
                .thenComposeAsync(StoreTransfer::run, tasks::add)
                .thenRunAsync(this::makeRoom, tasks::add);
    }

    /** Stores the messages of a node that is being drained; completes when they are durable. */
    CompletionStage<Void> adopt(StoredTransferProto page) {
        return CompletableFuture.completedFuture(page).thenComposeAsync(this::storePage, tasks::add);
    }

    // ---- on the thread of the store

    private CompletionStage<Void> storePage(StoredTransferProto page) {
        try {
            for (GroupMessageProto each : page.getMessagesList()) {
                Message message = WireMessages.decode(each.getMessage());
                archive.awaitRoom();
                long record = archive.keep(message, each.getGroupsList());
                if (record == 0 && archive.isOpen()) {
                    throw new IOException("its storage is full or unreachable");
                }
                add(message, record, Long.MIN_VALUE, each.getGroupsList());
                makeRoom();
            }
            return archive.sync();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void recover() {
        try {
            archive.recover(new Archive.Finder() {
                @Override
                public void message(long record, Message message, List<String> groups) {
                    // older than every subscription of this process
                    add(message, record, Long.MIN_VALUE, groups);
                    shelf.evictDownTo(bounds.memoryBytes());
                }

                @Override
                public void receipt(long record, String clientId, String filter, boolean isOver) {
                    receipts.restore(clientId, filter, record, isOver ? shelf.last() : Receipts.GOES_ON);
                }

                @Override
                public void remoteReceipt(long record, ReceiptProto receipt) {
                    remoteReceipts.add(receipt, record, shelf.last(), maxReceiptBytes());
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
        long persisted = tidied;
        while (!isClosing || !tasks.isEmpty()) {
            try {
                Runnable next = tasks.poll(PERSIST_SECONDS, TimeUnit.SECONDS);
                if (next != null) {
                    next.run();
                }
                if (System.nanoTime() - persisted > TimeUnit.SECONDS.toNanos(PERSIST_SECONDS)) {
                    remoteReceipts.persist();
                    persisted = System.nanoTime();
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
        remoteReceipts.persist();
    }

    private void take(Message message, long moment, List<String> groups) {
        long memoryLeft = bounds.memoryBytes() - Stored.bytes(message);
        if (shelf.memoryBytes() > memoryLeft) {
            archive.awaitRoom();
        }
        long record = archive.keep(message, groups);
        if (record == 0 && shelf.bytes() > shelf.memoryBytes() && !shelf.evictDownTo(memoryLeft)) {
            // displacing messages that are only in the archive would free next to no memory
            dropped.increment();
            return;
        }
        add(message, record, moment, groups);
        stored.increment();
        makeRoom();
    }

    private void add(Message message, long record, long moment, List<String> groups) {
        long end = Long.MAX_VALUE;
        if (message.properties().hasExpiry()) {
            end = message.createdMillis() + message.properties().expirySeconds() * 1000;
        } else if (bounds.lifetimeMillis() > 0) {
            end = message.createdMillis() + bounds.lifetimeMillis();
        }
        Stored added = shelf.add(message, record, moment, end);
        if (!groups.isEmpty()) {
            lastGroups = groups.equals(lastGroups) ? lastGroups : List.copyOf(groups);
            added.groups = lastGroups;
        }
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
        long now = BrokerTime.millis();
        while (shelf.count() > 0 && shelf.first().endMillis <= now) {
            archive.drop(shelf.removeFirst().record);
            expired.increment();
        }
    }

    private void answer(Subscribed subscription, long askedNanos, CompletableFuture<List<Message>> answer) {
        if (receipts.hasEarlier(subscription.clientId(), subscription.session())) {
            // what has reached the client is known when its session before has ended, which is about to happen
            early.computeIfAbsent(subscription.clientId(), id -> new ArrayList<>())
                    .add(() -> answer(subscription, askedNanos, answer));
            return;
        }
        try {
            retrieval.answer(find(subscription, askedNanos), maxReadBytes(), answer);
        } catch (RuntimeException e) {
            answer.completeExceptionally(e);
        }
    }

    private List<Stored> find(Subscribed subscription, long askedNanos) {
        removeExpired();
        String client = subscription.clientId();
        TopicFilter filter = subscription.filter();
        List<Stored> found = subscription.isNew() && !SearchQueue.isOverdue(askedNanos)
                ? shelf.find(
                        filter.filter(),
                        each -> each.moment < subscription.moment() && !isReceived(client, filter, each),
                        subscription.most())
                : List.of();
        receipts.begin(client, subscription.session(), filter, found);
        return found;
    }

    private boolean isReceived(String clientId, TopicFilter filter, Stored message) {
        return receipts.has(clientId, filter, message) || !filter.isShared() && remoteReceipts.has(clientId, message);
    }

    private CompletionStage<StoredPageProto> readPage(StoredQueryProto query) {
        TopicFilter filter = TopicFilter.parse(query.getFilter())
                .orElseThrow(() -> new IllegalArgumentException("the query has an invalid topic filter"));
        removeExpired();
        StoredCursorProto range = query.hasCursor()
                ? query.getCursor()
                : StoredCursorProto.newBuilder()
                        .setAfter(filter.isShared() ? receipts.takeForGroup(filter, shelf.last()) : 0)
                        .setBefore(shelf.last() + 1)
                        .build();
        Predicate<Stored> isWanted = filter.isShared()
                ? each -> !each.groups.contains(filter.text())
                : each -> !isReceived(query.getClientId(), filter, each);
        int limit = Math.min(query.getLimit(), PAGE_MESSAGES);
        List<Stored> found = shelf.find(
                filter.filter(),
                each -> each.number > range.getAfter() && each.number < range.getBefore() && isWanted.test(each),
                limit);
        int from = found.size();
        for (long size = 0; from > 0 && size < PAGE_BYTES; from--) {
            size += found.get(from - 1).bytes();
        }
        StoredPageProto.Builder page = StoredPageProto.newBuilder();
        if (from > 0 || limit > 0 && found.size() == limit) {
            page.setCursor(range.toBuilder().setBefore(found.get(from).number));
        }
        CompletableFuture<List<Message>> read = new CompletableFuture<>();
        retrieval.answer(found.subList(from, found.size()), Long.MAX_VALUE, read);
        return read.thenApply(messages -> page.addAllMessages(
                        messages.stream().map(WireMessages::encode).toList())
                .build());
    }

    private void tidy() {
        makeRoom();
        long oldest = shelf.oldest();
        receipts.forgetBefore(receipts.ended() > bounds.messages() ? Long.MAX_VALUE : oldest);
        remoteReceipts.forgetBefore(oldest);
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
        counters.put("message.storage.receipts.dropped", remoteReceipts.evicted());
        return counters;
    }

    Map<String, Long> gauges() {
        Map<String, Long> gauges = new LinkedHashMap<>();
        gauges.put("message.storage.messages", count);
        gauges.put("message.storage.bytes", bytes);
        gauges.put("message.storage.bytes.memory", memoryBytes);
        gauges.put("message.storage.waiting", intake.count());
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

package org.rmqtt.message.storage;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.cluster.Drainable;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.wire.ReceiptsProto;
import org.rmqtt.wire.StoredPageProto;
import org.rmqtt.wire.StoredQueryProto;
import org.rmqtt.wire.StoredTransferProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Joins the stores of all nodes. A message is stored on the node where it was published. A new subscription queries every node, and the
 * subscriber's node reports to the storing node what the client has received. Without a cluster, it only delegates to the local store.
 */
final class ClusterStore implements MessageStore, Drainable, AutoCloseable {
    /** The interval at which receipts are sent, and unreachable nodes are probed. */
    static final long TICK_MILLIS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterStore.class);
    private static final long CLOSE_SECONDS = 5;

    private final Store store;
    private final ScheduledExecutorService thread;
    private final SessionFilters filters = new SessionFilters();
    private final ReceiptLedger ledger;
    private final Gatherings gatherings;

    /** Confined to the cluster thread. */
    private final Map<Long, PeerStore> peers = new HashMap<>();

    private volatile Set<Long> peerIds = Set.of();
    private volatile @Nullable PeerNetwork network;
    private volatile boolean isDraining;

    /** The last transfer to another node; guarded by this. */
    private CompletableFuture<Void> transfer = CompletableFuture.completedFuture(null);

    private Future<?> ticks = CompletableFuture.completedFuture(null);

    /** Takes ownership of an executor with one thread, the <i>cluster thread</i>. */
    ClusterStore(Store store, ScheduledExecutorService thread) {
        this.store = store;
        this.thread = thread;
        this.ledger = new ReceiptLedger(store::maxReceiptBytes);
        this.gatherings = new Gatherings(thread, ledger, this::currentPeers, store::maxReadBytes);
    }

    /** Its thread starts with the first task, so a single node does not have it. */
    static ScheduledExecutorService newThread() {
        ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(
                1,
                task -> {
                    Thread thread = new Thread(task, "rmqtt-message-storage-cluster");
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        return executor;
    }

    /** Sets the network to the other nodes, or null; only after the store has recovered. */
    synchronized void use(@Nullable PeerNetwork next) {
        PeerNetwork previous = network;
        network = next;
        peerIds = next == null ? Set.of() : Set.copyOf(next.peers());
        if (previous != null) {
            previous.answerLater(PeerStore.QUERY, null);
            previous.answerLater(PeerStore.RECEIPTS, null);
            previous.answerLater(PeerStore.TRANSFER, null);
            ticks.cancel(false);
            thread.execute(peers::clear);
        }
        if (next != null) {
            next.answerLater(PeerStore.QUERY, this::onQuery);
            next.answerLater(PeerStore.RECEIPTS, this::onReceipts);
            next.answerLater(PeerStore.TRANSFER, this::onTransfer);
            ticks = thread.scheduleWithFixedDelay(this::tick, TICK_MILLIS, TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Tries the other nodes in turn. */
    @Override
    public synchronized CompletionStage<Void> drain() {
        isDraining = true;
        PeerNetwork current = network;
        if (current != null && transfer.isDone()) {
            transfer = CompletableFuture.failedFuture(new IllegalStateException("there is none"));
            for (long node : new TreeSet<>(current.peers())) {
                transfer = transfer.exceptionallyCompose(failure -> store.transferTo(node, current));
            }
            transfer = transfer.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                    new IllegalStateException("no other node accepts the messages of rmqtt-message-storage ("
                            + failure.getMessage() + ")")));
        }
        return transfer;
    }

    /** The network or the plug-in is about to stop: moves what has been published since the drain. Blocks. */
    void finishDrain() {
        if (isDraining
                && network != null
                && !drain().handle((done, failure) -> failure == null)
                        .toCompletableFuture()
                        .completeOnTimeout(false, CLOSE_SECONDS, TimeUnit.SECONDS)
                        .join()) {
            LOG.warn("Failed to move the last {} stored messages to another node", store.count());
        }
    }

    // ---- called on the session loops

    @Override
    public long count() {
        return store.count();
    }

    @Override
    public void routed(Message message, long moment) {
        store.routed(message, moment);
    }

    @Override
    public void routed(Message message, long moment, List<String> groups) {
        store.routed(message, moment, groups);
    }

    @Override
    public void received(String clientId, Object session, Message message) {
        if (peerIds.contains(message.origin().nodeId()) && Store.accepts(message)) {
            ledger.add(clientId, filters.filterOf(session, message.topic()), message);
        }
    }

    @Override
    public CompletionStage<List<Message>> subscribed(Subscribed subscription) {
        filters.add(subscription.session(), subscription.filter());
        CompletionStage<List<Message>> local = store.subscribed(subscription);
        if (network == null || !subscription.isNew() || subscription.most() == 0) {
            return local;
        }
        CompletableFuture<List<Message>> result = new CompletableFuture<>();
        thread.execute(() -> gatherings.add(subscription, local, result));
        return result;
    }

    @Override
    public void unsubscribed(String clientId, Object session, TopicFilter filter) {
        filters.remove(session, filter);
        store.unsubscribed(clientId, session, filter);
    }

    @Override
    public void ended(String clientId, Object session, Set<Long> missed) {
        filters.end(session);
        store.ended(clientId, session, missed);
    }

    // ---- called by the network

    private CompletionStage<byte[]> onQuery(PeerNetwork.Question question) {
        try {
            StoredQueryProto query = StoredQueryProto.parseFrom(question.bytes());
            return store.page(query).thenApply(page -> withReceipts(query, page).toByteArray());
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private StoredPageProto withReceipts(StoredQueryProto query, StoredPageProto page) {
        return query.hasCursor()
                ? page
                : page.toBuilder()
                        .addAllReceipts(ledger.of(query.getClientId()))
                        .build();
    }

    private CompletionStage<byte[]> onReceipts(PeerNetwork.Question question) {
        try {
            return store.addReceipts(ReceiptsProto.parseFrom(question.bytes()).getReceiptsList())
                    .thenApply(done -> new byte[0]);
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletionStage<byte[]> onTransfer(PeerNetwork.Question question) {
        try {
            return isDraining
                    ? CompletableFuture.failedFuture(new IllegalStateException("it is being drained too"))
                    : store.adopt(StoredTransferProto.parseFrom(question.bytes()))
                            .thenApply(done -> new byte[0]);
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    // ---- on the cluster thread

    private Collection<PeerStore> currentPeers() {
        PeerNetwork current = network;
        if (current == null) {
            return List.of();
        }
        Set<Long> ids = Set.copyOf(current.peers());
        peerIds = ids;
        peers.keySet().retainAll(ids);
        ids.forEach(id -> peers.computeIfAbsent(id, node -> new PeerStore(node, current, thread)));
        return List.copyOf(peers.values());
    }

    private void tick() {
        try {
            currentPeers();
            Map<Long, List<ReceiptLedger.Unconfirmed>> due = ledger.sweep(peers.entrySet().stream()
                    .filter(peer -> peer.getValue().acceptsReceipts())
                    .map(Map.Entry::getKey)
                    .collect(Collectors.toSet()));
            peers.forEach((node, peer) -> peer.send(due.getOrDefault(node, List.of())));
        } catch (RuntimeException e) {
            LOG.error("Failed to send receipts to the message stores of other nodes", e);
        }
    }

    // ---- any thread

    Map<String, Long> counters() {
        Map<String, Long> counters = store.counters();
        counters.merge("message.storage.receipts.dropped", ledger.dropped(), Long::sum);
        counters.put("message.storage.incomplete", gatherings.incomplete());
        return counters;
    }

    /** Answers the waiting subscriptions, and closes the local store. */
    @Override
    public void close() {
        finishDrain();
        try {
            if (network != null) {
                // the last receipts; their answers are not awaited
                CompletableFuture.runAsync(this::tick, thread).join();
                use(null);
            }
            store.close();
            thread.execute(gatherings::finishAll);
            thread.shutdown();
            thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

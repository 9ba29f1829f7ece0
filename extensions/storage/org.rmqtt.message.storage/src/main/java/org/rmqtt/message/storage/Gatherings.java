package org.rmqtt.message.storage;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.rmqtt.api.backlog.MessageStore.Subscribed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.overload.FairQueue;

/** Bounds the number and the memory of the subscriptions that query other nodes. Confined to the cluster thread. */
final class Gatherings implements Gathering.Host {
    static final int MAX_RUNNING = 16;
    private static final int MAX_QUEUED = 10_000;

    private final ScheduledExecutorService thread;
    private final ReceiptLedger ledger;
    private final Supplier<Collection<PeerStore>> peers;
    private final LongSupplier maxBytes;
    private final FairQueue<Gathering> turns = new FairQueue<>(MAX_QUEUED, Long.MAX_VALUE, Gathering::skipPeers);
    private final Map<Gathering, FairQueue.Ticket> queued = new HashMap<>();
    private final Set<Gathering> running = new HashSet<>();
    private final LongAdder incomplete = new LongAdder();
    private long bytes;

    Gatherings(
            ScheduledExecutorService thread,
            ReceiptLedger ledger,
            Supplier<Collection<PeerStore>> peers,
            LongSupplier maxBytes) {
        this.thread = thread;
        this.ledger = ledger;
        this.peers = peers;
        this.maxBytes = maxBytes;
    }

    /** How many subscriptions may have missed stored messages of a node; any thread. */
    long incomplete() {
        return incomplete.sum();
    }

    void add(Subscribed subscription, CompletionStage<List<Message>> local, CompletableFuture<List<Message>> result) {
        Gathering gathering = new Gathering(this, subscription, result);
        gathering.begin(local);
        queued.put(gathering, turns.offer(List.of(subscription.clientId()), gathering, 0));
        startQueued();
    }

    private void startQueued() {
        while (running.size() < MAX_RUNNING && !turns.isEmpty()) {
            Gathering next = Objects.requireNonNull(turns.poll());
            queued.remove(next);
            running.add(next);
            next.ask(peers.get());
        }
    }

    /** Answers all subscriptions with what has arrived. */
    void finishAll() {
        List.copyOf(queued.keySet()).forEach(Gathering::finish);
        List.copyOf(running).forEach(Gathering::finish);
    }

    @Override
    public ScheduledExecutorService thread() {
        return thread;
    }

    @Override
    public ReceiptLedger ledger() {
        return ledger;
    }

    @Override
    public boolean charge(long more) {
        bytes += more;
        return bytes < maxBytes.getAsLong();
    }

    @Override
    public void finished(Gathering gathering, boolean isComplete) {
        incomplete.add(isComplete ? 0 : 1);
        Optional.ofNullable(queued.remove(gathering)).ifPresent(FairQueue.Ticket::cancel);
        if (running.remove(gathering) && !queued.isEmpty()) {
            // not recursively: with every peer unresponsive, each one finishes immediately
            thread.execute(this::startQueued);
        }
    }
}

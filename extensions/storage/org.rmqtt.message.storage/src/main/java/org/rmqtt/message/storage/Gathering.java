package org.rmqtt.message.storage;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.backlog.MessageStore.Subscribed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.wire.ReceiptProto;
import org.rmqtt.wire.StoredPageProto;
import org.rmqtt.wire.StoredQueryProto;
import org.rmqtt.wire.codec.WireMessages;

/** Collects the stored messages of all nodes for one new subscription, page by page. Confined to the cluster thread. */
final class Gathering {
    static final long PAGE_TIMEOUT_MILLIS = 2000;

    /** The core waits for five seconds. */
    static final long DEADLINE_MILLIS = 4000;

    /** What all gatherings of a node share. */
    interface Host {
        ScheduledExecutorService thread();

        ReceiptLedger ledger();

        /** Adds to the size of all gathered messages, and returns whether there is room for more. */
        boolean charge(long bytes);

        /** The gathering is over, and lacks messages of some nodes or of none. */
        void finished(Gathering gathering, boolean isComplete);
    }

    private final Host host;
    private final Subscribed subscription;
    private final CompletableFuture<List<Message>> result;

    /** The messages of each node, the oldest first. */
    private final List<Deque<Message>> sources = new ArrayList<>();

    /** By the node that stores the messages. */
    private final Map<Long, FilterMap<ReceiptWindow>> receipts = new HashMap<>();

    private Future<?> deadline = CompletableFuture.completedFuture(null);

    /** The unfinished sources. At first these are the local store and the peers as a whole. */
    private int pending = 2;

    private boolean isComplete = true;
    private long bytes;

    Gathering(Host host, Subscribed subscription, CompletableFuture<List<Message>> result) {
        this.host = host;
        this.subscription = subscription;
        this.result = result;
    }

    /** Starts the deadline, and waits for the answer of this node's store. */
    void begin(CompletionStage<List<Message>> local) {
        deadline = host.thread().schedule(this::finish, DEADLINE_MILLIS, TimeUnit.MILLISECONDS);
        local.whenCompleteAsync(
                (messages, failure) -> {
                    if (failure == null && !result.isDone()) {
                        sources.add(new ArrayDeque<>(messages));
                    }
                    sourceDone(failure == null);
                },
                host.thread());
    }

    void ask(Collection<PeerStore> peers) {
        for (PeerStore peer : peers) {
            if (peer.isUnresponsive()) {
                isComplete = false;
            } else {
                pending++;
                Deque<Message> source = new ArrayDeque<>();
                sources.add(source);
                request(peer, source, query(source));
            }
        }
        sourceDone(true);
    }

    /** Instead of {@link #ask}: only this node's messages are delivered. */
    void skipPeers() {
        sourceDone(false);
    }

    private StoredQueryProto.Builder query(Deque<Message> source) {
        return StoredQueryProto.newBuilder()
                .setClientId(subscription.clientId())
                .setFilter(subscription.filter().text())
                .setLimit(subscription.most() - source.size());
    }

    private void request(PeerStore peer, Deque<Message> source, StoredQueryProto.Builder query) {
        Future<?> timeout = host.thread()
                .schedule(
                        () -> {
                            peer.timedOut();
                            sourceDone(false);
                        },
                        PAGE_TIMEOUT_MILLIS,
                        TimeUnit.MILLISECONDS);
        peer.query(query.build())
                .whenCompleteAsync(
                        (answer, failure) -> {
                            if (!timeout.cancel(false) || result.isDone()) {
                                return;
                            }
                            if (failure != null) {
                                peer.failed(failure);
                                sourceDone(false);
                                return;
                            }
                            try {
                                onPage(peer, source, StoredPageProto.parseFrom(answer));
                            } catch (InvalidProtocolBufferException e) {
                                peer.failed(e);
                                sourceDone(false);
                            }
                        },
                        host.thread());
    }

    private void onPage(PeerStore peer, Deque<Message> source, StoredPageProto page)
            throws InvalidProtocolBufferException {
        List<Message> messages = new ArrayList<>();
        for (ByteString each : page.getMessagesList()) {
            messages.add(WireMessages.decode(each));
        }
        peer.answered();
        page.getReceiptsList().forEach(this::addReceipt);
        long size = 0;
        for (int i = messages.size() - 1; i >= 0; i--) {
            source.addFirst(messages.get(i));
            size += Stored.bytes(messages.get(i));
        }
        bytes += size;
        boolean hasRoom = host.charge(size);
        boolean wantsMore = page.hasCursor() && source.size() < subscription.most();
        if (wantsMore && hasRoom) {
            request(peer, source, query(source).setCursor(page.getCursor()));
        } else {
            sourceDone(!wantsMore);
        }
    }

    private void addReceipt(ReceiptProto receipt) {
        FilterMap<ReceiptWindow> filters = receipts.computeIfAbsent(receipt.getNode(), node -> new FilterMap<>());
        ReceiptWindow window = filters.get(receipt.getFilter());
        if (window == null) {
            window = new ReceiptWindow();
            filters.put(receipt.getFilter(), window);
        }
        window.merge(receipt);
    }

    private void sourceDone(boolean isWhole) {
        isComplete &= isWhole;
        if (--pending == 0) {
            finish();
        }
    }

    /** Answers with what has arrived. */
    void finish() {
        if (result.isDone()) {
            return;
        }
        deadline.cancel(false);
        host.ledger().of(subscription.clientId()).forEach(this::addReceipt);
        List<Message> merged = merge();
        sources.clear();
        host.charge(-bytes);
        host.finished(this, isComplete && pending == 0);
        result.complete(merged);
    }

    /** The newest messages that fit, by creation time. A drain appends old messages to a store, and may leave one in two stores. */
    private List<Message> merge() {
        Set<List<Long>> seen = new HashSet<>();
        List<Message> merged = sources.stream()
                .flatMap(Deque::stream)
                .filter(message -> subscription.filter().isShared() || !isReceived(message))
                .filter(message ->
                        message.number() == 0 || seen.add(List.of(message.number(), message.createdMillis())))
                .sorted(Comparator.comparingLong(Message::createdMillis))
                .toList();
        return List.copyOf(merged.subList(Math.max(0, merged.size() - subscription.most()), merged.size()));
    }

    private boolean isReceived(Message message) {
        FilterMap<ReceiptWindow> filters = receipts.get(message.origin().nodeId());
        return filters != null
                && filters.matching(message.topic()).stream()
                        .anyMatch(window -> window.contains(message.number(), message.createdMillis()));
    }
}

package org.rmqtt.core.cluster;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.cluster.flow.BulkWindow;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.cluster.peer.RetainedCopies;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedReader;
import org.rmqtt.core.retain.RetainedReplica;
import org.rmqtt.core.retain.RetainedSlot;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.RetainedProto;
import org.rmqtt.wire.RetainedRepairProto;
import org.rmqtt.wire.RetainedWatermarksProto;

/**
 * One anti-entropy pass that sends another node the retained messages it lacks. The peer names the buckets whose digests differ, is
 * offered the versions in them batch by batch, and gets only the messages it asks for. One request is in flight at a time. A pass
 * that fails just ends, and the next digest mismatch starts another. Confined to one loop.
 */
final class RetainedRepair {
    private static final int BATCH_TOPICS = 1000;
    private static final long BATCH_BYTES = 2 << 20;
    private static final long PAUSE_MILLIS = 5;
    private static final long CHECK_MILLIS = 500;
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final RetainedMessages retained;
    private final PeerHub hub;
    private final SessionLoop loop;
    private final long node;
    private final @Nullable NodeRef peer;
    private final LongSupplier requests;
    private final Consumer<RetainedRepair> onEnd;

    private final BulkWindow window;
    /** Chunks that wait for the window or are in flight. Their lane retransmits them, so they need no timeout. */
    private int pendingChunks;

    private List<String> topics = List.of();
    private int next;
    private long windowBytes = BATCH_BYTES;
    private long request;
    private @Nullable Consumer<List<Integer>> awaitedReply;
    private long progressNanos;
    private boolean isEnded;
    private boolean isComplete;
    private RetainedWatermarksProto watermarks = RetainedWatermarksProto.getDefaultInstance();

    RetainedRepair(
            RetainedMessages retained,
            PeerHub hub,
            SessionLoop loop,
            long node,
            LongSupplier requests,
            Consumer<RetainedRepair> onEnd) {
        this.retained = retained;
        this.hub = hub;
        this.loop = loop;
        this.node = node;
        this.peer = hub.peer(node);
        this.requests = requests;
        this.onEnd = onEnd;
        this.window = hub.lanes(loop).bulkWindow(node);
    }

    void start(RetainedWatermarksProto current) {
        watermarks = current;
        progressNanos = hub.env().nanoTime();
        watch();
        ask(RetainedRepairProto.newBuilder().addAllDigests(retained.replica().bucketDigests()), differing -> {
            BitSet buckets = new BitSet();
            differing.stream()
                    .filter(bucket -> bucket >= 0 && bucket < RetainedMessages.BUCKETS)
                    .forEach(buckets::set);
            begin(retained.replica().topics(buckets));
        });
    }

    private void watch() {
        boolean isStalled = pendingChunks == 0 && hub.env().nanoTime() - progressNanos > TIMEOUT_NANOS;
        if (hasPeerGone() || isStalled) {
            end();
        } else if (!isEnded) {
            loop.schedule(this::watch, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private boolean hasPeerGone() {
        return peer == null || !peer.equals(hub.peer(node)) || window.isClosed();
    }

    /** Whether the peer has been sent everything that this node had at the start. */
    boolean isComplete() {
        return isComplete;
    }

    private void complete() {
        isComplete = true;
        end();
    }

    void end() {
        if (!isEnded) {
            isEnded = true;
            onEnd.accept(this);
        }
    }

    private void ask(RetainedRepairProto.Builder step, Consumer<List<Integer>> onReply) {
        request = requests.getAsLong();
        awaitedReply = onReply;
        ItemProto item = ItemProto.newBuilder()
                .setRetainedRepair(step.setRequest(request))
                .build();
        whenReady(() -> sendChunk(List.of(item)));
    }

    private void whenReady(Runnable sender) {
        pendingChunks++;
        window.whenReady(() -> {
            pendingChunks--;
            progressNanos = hub.env().nanoTime();
            if (!isEnded && !hasPeerGone()) {
                sender.run();
            }
        });
    }

    private void sendChunk(List<ItemProto> items) {
        if (items.isEmpty()) {
            return;
        }
        pendingChunks++;
        Runnable release = window.onSent(
                items.stream().mapToLong(ItemProto::getSerializedSize).sum());
        int last = items.size() - 1;
        items.subList(0, last).forEach(item -> hub.lanes(loop).send(node, item));
        hub.lanes(loop)
                .send(
                        node,
                        items.get(last),
                        applied -> loop.execute(() -> {
                            pendingChunks--;
                            progressNanos = hub.env().nanoTime();
                            release.run();
                        }));
    }

    private static ItemProto item(RetainedProto change) {
        return ItemProto.newBuilder().setRetained(change).build();
    }

    void onReply(RetainedRepairProto reply) {
        Consumer<List<Integer>> awaited = awaitedReply;
        if (awaited != null && reply.getRequest() == request && !isEnded) {
            awaitedReply = null;
            windowBytes = Math.max(1, Math.min(BATCH_BYTES, reply.getWindowBytes()));
            progressNanos = hub.env().nanoTime();
            awaited.accept(reply.getWantedList());
        }
    }

    /** All nodes repair a new one at the same time. In random order, each message is sent by about one of them. */
    private void begin(List<String> found) {
        topics = found;
        for (int i = found.size() > BATCH_TOPICS ? found.size() - 1 : 0; i > 0; i--) {
            Collections.swap(found, i, hub.env().randomInt(i + 1));
        }
        offerNext();
    }

    private void offerNext() {
        RetainedRepairProto.Builder step = RetainedRepairProto.newBuilder();
        List<String> offered = new ArrayList<>();
        int end = Math.min(topics.size(), next + BATCH_TOPICS);
        for (long bytes = 0; next < end && bytes < windowBytes; next++) {
            String topic = topics.get(next);
            RetainedReplica.Offer offer = retained.replica().offer(topic);
            RetainedReplica.Copy removal = offer == null ? retained.replica().copy(topic, null) : null;
            if (offer != null) {
                step.addOffers(RetainedCopies.encode(offer));
                offered.add(topic);
                bytes += offer.weight();
            } else if (removal != null && removal.message() == null) {
                step.addRemovals(RetainedCopies.encode(removal));
                bytes += topic.length();
            }
        }
        ask(
                step.setLast(next == topics.size()),
                wanted -> transfer(wanted.stream()
                        .filter(index -> index >= 0 && index < offered.size())
                        .map(offered::get)
                        .toList()));
    }

    private void transfer(List<String> wanted) {
        transfer(wanted.stream().map(retained::slot).filter(Objects::nonNull).toList(), 0);
    }

    private void transfer(List<RetainedSlot> slots, int from) {
        if (isEnded) {
            return;
        }
        if (hub.lanes(loop).isFull(node)) {
            loop.schedule(() -> transfer(slots, from), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        } else if (from < slots.size()) {
            List<RetainedSlot> batch = RetainedReader.batch(slots, from);
            CompletableFuture<Map<String, Message>> read = retained.reader().read(batch, false, loop);
            // a task of its own, so that a failure in it reaches the loop instead of a future
            var unused = read.whenComplete((found, failure) -> loop.execute(() -> {
                if (failure == null) {
                    whenReady(() -> send(batch.iterator(), found, () -> transfer(slots, from + batch.size())));
                } else {
                    end();
                }
            }));
        } else if (next < topics.size()) {
            offerNext();
        } else {
            ask(RetainedRepairProto.newBuilder().setLast(true).setWatermarks(watermarks), none -> complete());
        }
    }

    private void send(Iterator<RetainedSlot> slots, Map<String, Message> found, Runnable done) {
        List<ItemProto> chunk = new ArrayList<>();
        for (int room = window.chunkBytes(); room > 0 && slots.hasNext(); ) {
            String topic = slots.next().topic();
            RetainedReplica.Copy copy = retained.replica().copy(topic, found.get(topic));
            if (copy != null) {
                ItemProto item = item(RetainedCopies.encode(copy));
                chunk.add(item);
                room -= item.getSerializedSize();
            }
        }
        sendChunk(chunk);
        if (slots.hasNext()) {
            whenReady(() -> send(slots, found, done));
        } else {
            done.run();
        }
    }
}

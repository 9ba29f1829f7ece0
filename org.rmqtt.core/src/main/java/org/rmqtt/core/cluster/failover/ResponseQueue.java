package org.rmqtt.core.cluster.failover;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.flow.BulkWindow;
import org.rmqtt.core.cluster.peer.LaneSet;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.ItemProto;

/**
 * Sends the records that one incarnation of a node has requested, at the pace of its {@link BulkWindow}. The oldest request goes first, so
 * that sessions resume one after the other instead of all at the end. An inbox has one response here at most. Confined to one loop.
 */
final class ResponseQueue {
    private final long node;
    private final LaneSet lanes;
    private final BulkWindow window;
    private final int smallBytes;
    /** The responses that are queued or in flight. */
    private final Map<Key, Response> active = new HashMap<>();
    /** Those with unsent parts, by rank. */
    private final NavigableMap<Long, Response> queued = new TreeMap<>();

    private long lastRank;
    private boolean awaitsWindow;

    private record Key(long inbox, long term, boolean isBackfill) {
        Key(ContentsProto contents) {
            this(contents.getInbox(), contents.getTerm(), contents.hasBackfill());
        }
    }

    private record Response(
            Key key, int question, long rank, Queue<ItemProto> parts, BooleanSupplier isWanted, Runnable arrived) {}

    ResponseQueue(PeerHub hub, SessionLoop loop, long node) {
        this.node = node;
        this.lanes = hub.lanes(loop);
        this.window = lanes.bulkWindow(node);
        this.smallBytes = hub.env().batchLimit(BulkWindow.SMALL_TRANSFER_BYTES);
    }

    /** Whether the incarnation has ended. The next one must not get the rest of a response. */
    boolean isClosed() {
        return window.isClosed() || !window.equals(lanes.bulkWindow(node));
    }

    int partBytes() {
        return window.chunkBytes();
    }

    /** The position in the queue for a request that has just arrived. */
    long nextRank() {
        return ++lastRank;
    }

    /** Whether the response to an equal request is queued or in flight. */
    boolean isSending(ContentsProto request) {
        return active.containsKey(new Key(request));
    }

    /** Queues consecutive parts of a response. Of two responses for one inbox, the one to the later request is dropped. */
    void add(long rank, List<ItemProto> parts, BooleanSupplier isWanted, Runnable arrived) {
        ContentsProto first = parts.get(0).getContents();
        Response response =
                new Response(new Key(first), first.getQuestion(), rank, new ArrayDeque<>(parts), isWanted, arrived);
        Response other = active.get(response.key());
        if (other != null && other.rank() < rank) {
            return;
        } else if (other != null) {
            drop(other);
        }
        active.put(response.key(), response);
        queued.put(rank, response);
        parts.forEach(part -> charge(part.getSerializedSize()));
        if (parts.size() == 1 && first.getSerializedSize() <= smallBytes) {
            sendPart(response, false);
        } else {
            awaitWindow();
        }
    }

    /** Drops what has not been sent of the response to a request. */
    void cancel(ContentsProto request) {
        Response response = active.get(new Key(request));
        if (response != null && response.question() == request.getQuestion()) {
            drop(response);
        }
    }

    private void drop(Response response) {
        active.remove(response.key());
        queued.remove(response.rank());
        response.parts().forEach(part -> charge(-part.getSerializedSize()));
        response.parts().clear();
    }

    private void awaitWindow() {
        if (!awaitsWindow && !queued.isEmpty()) {
            awaitsWindow = true;
            window.whenReady(() -> {
                awaitsWindow = false;
                if (!queued.isEmpty()) {
                    sendPart(queued.firstEntry().getValue(), true);
                }
                awaitWindow();
            });
        }
    }

    private void sendPart(Response response, boolean isBulk) {
        if (isClosed() || !response.isWanted().getAsBoolean()) {
            drop(response);
            return;
        }
        ItemProto part = response.parts().remove();
        charge(-part.getSerializedSize());
        boolean isLast = response.parts().isEmpty();
        if (isLast) {
            queued.remove(response.rank());
        }
        Runnable release = isBulk ? window.onSent(part.getSerializedSize()) : () -> {};
        lanes.sendContents(node, part, applied -> {
            if (isLast && active.remove(response.key(), response)) {
                response.arrived().run();
            }
            release.run();
        });
    }

    private void charge(long bytes) {
        lanes.delivery().memory().lanes().add(bytes);
    }
}

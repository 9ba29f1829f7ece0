package org.rmqtt.core.cluster.failover;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.cluster.replication.ReplicaSnapshot;
import org.rmqtt.core.cluster.replication.ReplicaStore;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.BackfillProto;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.CopyRecordProto;
import org.rmqtt.wire.ItemProto;

/** Asks other nodes for what sessions hold, and tells them what this one has. */
final class ContentLink {

    private final long ownNode;
    private final PeerHub hub;
    private final ReplicaStore store;
    private final Function<String, InboxPlace> places;
    private final LongFunction<InboxRecovery> waiting;
    /** By node and loop. */
    private final Map<Long, ResponseQueue> responses = new ConcurrentHashMap<>();

    /**
     * The way of one node.
     *
     * @param places where the inbox of a client is kept, or null
     * @param waiting the session that waits for what an inbox has, or null
     */
    ContentLink(
            long ownNode,
            PeerHub hub,
            ReplicaStore store,
            Function<String, InboxPlace> places,
            LongFunction<InboxRecovery> waiting) {
        this.ownNode = ownNode;
        this.hub = hub;
        this.store = store;
        this.places = places;
        this.waiting = waiting;
    }

    /** The other nodes that answer. */
    List<Long> heard() {
        return hub.peers().stream().map(NodeRef::id).filter(hub::hears).toList();
    }

    /** All nodes that are up, this one included. */
    List<Long> nodesUp() {
        return Stream.concat(Stream.of(ownNode), hub.peers().stream().map(NodeRef::id))
                .toList();
    }

    /** Asks a node for what a session holds; one without a copy asks on. */
    void askFor(Session session, InboxPlace place, long node, int question, boolean listsBacklog) {
        ContentsProto.Builder asks = ContentsProto.newBuilder()
                .setInbox(place.id())
                .setTerm(place.term())
                .setClientId(session.clientId())
                .setQuestion(question)
                .setListsBacklog(listsBacklog)
                .setAsks(true);
        if (!place.copies().contains(node)) {
            asks.setReceiver(ownNode);
        }
        send(session.loop(), node, asks.build());
    }

    /** Tells the node that was asked to stop the answer to which a part belongs. */
    void cancel(SessionLoop loop, long node, ContentsProto part) {
        ContentsProto.Builder cancel = ContentsProto.newBuilder()
                .setInbox(part.getInbox())
                .setTerm(part.getTerm())
                .setQuestion(part.getQuestion())
                .setReceiver(part.getGiver())
                .setCancel(true);
        send(loop, node, cancel.build());
    }

    /** A part of an answer has arrived that is no longer needed. */
    void reject(SessionLoop loop, long fromNode, ContentsProto part) {
        if (part.getRecordsCount() > 0 && !part.getLast()) {
            cancel(loop, fromNode, part);
        }
    }

    void requestBackfill(
            SessionLoop loop, long node, String clientId, InboxPlace place, BackfillProto request, Runnable arrived) {
        hub.lanes(loop).sendContents(node, item(clientId, place, request), applied -> arrived.run());
    }

    /** Tells a node, once that has applied a log index, what has become of the inbox of a session that has ended. */
    void reportHandover(SessionLoop loop, long node, long inbox, BackfillProto report, long index) {
        ContentsProto.Builder contents =
                ContentsProto.newBuilder().setInbox(inbox).setBackfill(report);
        hub.lanes(loop)
                .sendContents(
                        node,
                        ItemProto.newBuilder()
                                .setIndex(index)
                                .setContents(contents)
                                .build(),
                        applied -> {});
    }

    /** The reply replaces a queued one, whose request has timed out. */
    void replyToBackfill(SessionLoop loop, long node, String clientId, InboxPlace place, BackfillProto reply) {
        ItemProto item = item(clientId, place, reply);
        ResponseQueue queue = responses(loop, node);
        queue.cancel(item.getContents());
        queue.add(
                queue.nextRank(),
                List.of(item),
                () -> isTerm(clientId, place.term()) || store.retained(place.id()) != null,
                () -> {});
    }

    private boolean isTerm(String clientId, long term) {
        InboxPlace place = places.apply(clientId);
        return place != null && place.term() == term;
    }

    private ResponseQueue responses(SessionLoop loop, long node) {
        return responses.compute(
                PeerHub.laneKey(node, loop.index()),
                (key, queue) -> queue == null || queue.isClosed() ? new ResponseQueue(hub, loop, node) : queue);
    }

    private static ItemProto item(String clientId, InboxPlace place, BackfillProto message) {
        ContentsProto contents = ContentsProto.newBuilder()
                .setInbox(place.id())
                .setTerm(place.term())
                .setClientId(clientId)
                .setBackfill(message)
                .build();
        // a donor has to know how far its records count
        return item(contents).toBuilder().setIndex(place.configuration()).build();
    }

    private void send(SessionLoop loop, long node, ContentsProto contents) {
        hub.lanes(loop).sendContents(node, item(contents), applied -> {});
    }

    private static ItemProto item(ContentsProto contents) {
        return ItemProto.newBuilder()
                .setIndex(contents.getTerm())
                .setContents(contents)
                .build();
    }

    /** An answer of another node, or a question. */
    void onContents(long fromNode, ContentsProto contents, SessionLoop loop) {
        if (contents.getAsks()) {
            onQuestion(fromNode, contents, loop);
            return;
        }
        if (contents.getReceiver() != 0 && contents.getReceiver() != ownNode) {
            send(
                    loop,
                    contents.getReceiver(),
                    contents.toBuilder().setGiver(fromNode).build());
            return;
        }
        if (contents.getCancel()) {
            hub.forEachLoop(
                    lanes -> responses(lanes.delivery().loop(), fromNode).cancel(contents));
            return;
        }
        InboxRecovery loading = waiting.apply(contents.getInbox());
        if (loading != null) {
            loading.session().loop().execute(() -> loading.take(fromNode, contents));
        } else {
            reject(loop, fromNode, contents);
        }
    }

    private void onQuestion(long fromNode, ContentsProto question, SessionLoop loop) {
        InboxPlace place = places.apply(question.getClientId());
        if (place == null || place.term() != question.getTerm()) {
            return;
        }
        ResponseQueue queue = responses(loop, fromNode);
        if (queue.isSending(question)) {
            return;
        }
        if (isSource(place)) {
            long rank = queue.nextRank();
            store.snapshot(
                    question.getInbox(),
                    question.getListsBacklog(),
                    parts -> loop.execute(() -> answer(queue, rank, question, parts, loop)));
        } else if (question.getReceiver() == fromNode) {
            place.copies().stream().filter(hub::hears).findFirst().ifPresent(copy -> send(loop, copy, question));
        }
    }

    private boolean isSource(InboxPlace place) {
        return place.copies().contains(ownNode) || place.copies().isEmpty();
    }

    /** Sends a portion of a replica, and the next one when that has arrived. */
    private void answer(
            ResponseQueue queue, long rank, ContentsProto question, ReplicaSnapshot snapshot, SessionLoop loop) {
        ContentsProto.Builder answer = question.toBuilder().setAsks(false);
        if (snapshot == null) {
            queue.add(rank, List.of(item(answer.setMissing(true).setLast(true).build())), () -> true, () -> {});
            return;
        }
        snapshot.next((records, isLast) -> loop.execute(() ->
                queue.add(rank, split(answer, records, isLast, queue.partBytes()), () -> mayAnswer(question), () -> {
                    if (!isLast) {
                        answer(queue, rank, question, snapshot, loop);
                    }
                })));
    }

    /** This node may have ceased to be a replica since the question, and the asker may not know that yet. */
    private boolean mayAnswer(ContentsProto question) {
        InboxPlace place = places.apply(question.getClientId());
        return place != null && place.term() == question.getTerm() && isSource(place);
    }

    private List<ItemProto> split(
            ContentsProto.Builder part, List<StoredRecord> records, boolean isLast, int partBytes) {
        List<ItemProto> parts = new ArrayList<>();
        int maxBytes = hub.env().batchLimit(partBytes);
        int bytes = 0;
        for (StoredRecord stored : records) {
            CopyRecordProto record = stored.toWire().build();
            if (bytes > 0 && bytes + record.getSerializedSize() > maxBytes) {
                parts.add(item(part.build()));
                part.clearRecords();
                bytes = 0;
            }
            part.addRecords(record);
            bytes += record.getSerializedSize();
        }
        parts.add(item(part.setLast(isLast).build()));
        return parts;
    }
}

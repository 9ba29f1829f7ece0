package org.rmqtt.core.cluster.failover;

import java.util.List;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.peer.PeerHub;
import org.rmqtt.core.replication.ReplicaSnapshot;
import org.rmqtt.core.replication.ReplicaStore;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.BackfillProto;
import org.rmqtt.wire.ContentsProto;
import org.rmqtt.wire.CopyRecordProto;
import org.rmqtt.wire.ItemProto;

/** Asks other nodes for what sessions hold, and tells them what this one has. */
final class ContentLink {
    private static final int MAX_PART_BYTES = 512 * 1024;

    private final long ownNode;
    private final PeerHub hub;
    private final ReplicaStore store;
    private final Function<String, InboxPlace> places;
    private final LongFunction<InboxRecovery> waiting;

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

    /** Sends a request of a backfill, or the reply to one. */
    void backfill(SessionLoop loop, long node, String clientId, InboxPlace place, BackfillProto message) {
        ContentsProto contents = ContentsProto.newBuilder()
                .setInbox(place.id())
                .setTerm(place.term())
                .setClientId(clientId)
                .setBackfill(message)
                .build();
        // a donor has to know how far its records count
        ItemProto item =
                item(contents).toBuilder().setIndex(place.configuration()).build();
        hub.lanes(loop).sendContents(node, item, applied -> {});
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
        InboxRecovery loading = waiting.apply(contents.getInbox());
        if (loading != null) {
            loading.session().loop().execute(() -> loading.take(fromNode, contents));
        }
    }

    private void onQuestion(long fromNode, ContentsProto question, SessionLoop loop) {
        InboxPlace place = places.apply(question.getClientId());
        if (place == null || place.term() != question.getTerm()) {
            return;
        }
        if (isSource(place)) {
            store.snapshot(
                    question.getInbox(),
                    question.getListsBacklog(),
                    parts -> loop.execute(() -> answer(fromNode, question, parts, loop)));
        } else if (question.getReceiver() == fromNode) {
            place.copies().stream().filter(hub::hears).findFirst().ifPresent(copy -> send(loop, copy, question));
        }
    }

    private boolean isSource(InboxPlace place) {
        return place.copies().contains(ownNode) || place.copies().isEmpty();
    }

    /** Sends what a copy has; more of it when the other node has taken that. */
    private void answer(long toNode, ContentsProto question, ReplicaSnapshot parts, SessionLoop loop) {
        ContentsProto answer = question.toBuilder().setAsks(false).build();
        if (parts == null) {
            send(loop, toNode, answer.toBuilder().setMissing(true).setLast(true).build());
            return;
        }
        parts.next((records, isLast) -> loop.execute(() -> {
            // this node may have ceased to be a replica during the read, and the asker may not know that yet
            InboxPlace place = places.apply(question.getClientId());
            if (place == null || !isSource(place)) {
                return;
            }
            ContentsProto.Builder part = answer.toBuilder();
            int bytes = 0;
            for (StoredRecord stored : records) {
                // release b10a2f72 reads the flag
                CopyRecordProto record = stored.toWire().setUnsure(true).build();
                if (bytes > 0 && bytes + record.getSerializedSize() > hub.env().batchLimit(MAX_PART_BYTES)) {
                    hub.lanes(loop).sendContents(toNode, item(part.build()), applied -> {});
                    part.clearRecords();
                    bytes = 0;
                }
                part.addRecords(record);
                bytes += record.getSerializedSize();
            }
            hub.lanes(loop).sendContents(toNode, item(part.setLast(isLast).build()), applied -> {
                if (!isLast) {
                    answer(toNode, question, parts, loop);
                }
            });
        }));
    }
}

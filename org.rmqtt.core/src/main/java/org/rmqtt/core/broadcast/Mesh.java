package org.rmqtt.core.broadcast;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.PeerListener;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.client.LoopContexts;
import org.rmqtt.core.cluster.flow.TransferRate;
import org.rmqtt.core.delivery.BroadcastGroups;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.wire.AnnouncementProto;
import org.rmqtt.wire.RelayProto;
import org.rmqtt.wire.RequestProto;
import org.rmqtt.wire.ResponseProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node among the others, as long as it has one network. Confined to the thread of the package but for what the network calls. */
final class Mesh implements PeerListener, BroadcastGroups {
    private static final Logger LOG = LoggerFactory.getLogger(Mesh.class);
    private static final long TICK_MILLIS = 250;
    private static final long BACKLOG_POLL_MILLIS = 5;

    final OwnNode host;
    final LoopContexts gate;
    final PeerNetwork network;
    final Inventory inventory;
    final ClientTurns turns;
    final SessionGiver giver;
    final Flushes flushes = new Flushes(this);
    final TransferRate bulkRate;
    private final LongFunction<PeerNode.Known> known;
    private final Map<Long, PeerNode> peers = new ConcurrentSkipListMap<>();
    private final Set<PeerNode> flushing = new HashSet<>();

    /** The peers that have told their time since they came up, which earlier releases do not. */
    private final Set<Long> sharingClock = ConcurrentHashMap.newKeySet();

    private final Future<?> ticks;
    private final Future<?> clockTicks;
    private volatile Broadcast.Terms terms;

    Mesh(
            OwnNode host,
            LoopContexts gate,
            PeerNetwork network,
            Broadcast.Terms terms,
            Inventory inventory,
            LongFunction<PeerNode.Known> known) {
        this.host = host;
        this.gate = gate;
        this.network = network;
        this.inventory = inventory;
        this.known = known;
        turns = new ClientTurns(host.thread());
        giver = new SessionGiver(this);
        bulkRate = new TransferRate(host.env(), () -> terms().bulkRate());
        update(terms);
        RetainedMessages retained = host.services().retained();
        retained.replica().replicate(host.id());
        // what this node has acknowledged alone may be nowhere else
        retained.replica().trustStore();
        retained.replica().whenChanged(topic -> peers.values().forEach(peer -> peer.retainedChanged(topic)));
        host.services().cluster().setFetcher(new SessionTaker(this));
        host.services().cluster().setLeftBehind(Set.of());
        host.nodeDelivery().setBroadcastGroups(this);
        network.listen(this);
        network.answerLater(
                Broadcast.PLUGIN,
                question -> CompletableFuture.completedFuture(question)
                        .thenComposeAsync(this::answer, host.thread())
                        .thenApply(response -> response.toBuilder()
                                .setConnectionNumber(host.connectionNumbers().now())
                                .build()
                                .toByteArray()));
        host.cluster().shareClock(network);
        clockTicks = host.thread()
                .scheduleWithFixedDelay(
                        () -> {
                            var unused = measureClocks();
                        },
                        0,
                        1,
                        TimeUnit.SECONDS);
        ticks = host.thread().scheduleWithFixedDelay(this::tick, 0, TICK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Completes when the reachable nodes have told their time, or after a second. */
    CompletableFuture<?> measureClocks() {
        return CompletableFuture.allOf(peers().map(this::measureClock).toArray(CompletableFuture<?>[]::new));
    }

    private CompletableFuture<?> measureClock(PeerNode peer) {
        if (!peer.isUp()) {
            sharingClock.remove(peer.id);
            return CompletableFuture.completedFuture(false);
        }
        return host.cluster().measureClock(network, peer.id).thenAccept(hasAnswered -> {
            if (hasAnswered) {
                sharingClock.add(peer.id);
            }
        });
    }

    /** Why an update cannot be finalized now; empty if it can. Any thread. */
    String finalizationObstacle() {
        return peers().filter(peer -> !peer.isUp() || !sharingClock.contains(peer.id))
                .findFirst()
                .map(peer -> "node " + peer.id + (peer.isUp() ? " runs an earlier release" : " is down"))
                .orElse("");
    }

    /** Takes other terms, and the peers that the network has now. */
    void update(Broadcast.Terms next) {
        // a node that is added to a running cluster has none of its subscribers or sessions
        boolean isFirst = terms == null;
        boolean isOther = !next.equals(terms);
        terms = next;
        Collection<Long> listed = network.peers();
        peers().filter(peer -> !listed.contains(peer.id))
                .forEach(peer -> peers.remove(peer.id).close());
        if (isOther) {
            peers().forEach(PeerNode::open);
        }
        listed.stream()
                .filter(id -> id != host.id() && !peers.containsKey(id))
                .forEach(id -> peers.put(id, new PeerNode(this, id, known.apply(id), isFirst)));
    }

    void close() {
        ticks.cancel(false);
        clockTicks.cancel(false);
        // the plug-in may be back in a moment: no second session is begun meanwhile
        if (!host.cluster().isMember()) {
            host.services()
                    .cluster()
                    .setLeftBehind(peers().filter(PeerNode::isUp)
                            .flatMap(peer -> peer.announced.clients.entrySet().stream())
                            .filter(client -> client.getValue().getPersistent())
                            .map(Map.Entry::getKey)
                            .collect(Collectors.toSet()));
            peers().forEach(PeerNode::forgetInventory);
        }
        host.services().cluster().setFetcher(null);
        host.nodeDelivery().setBroadcastGroups(BroadcastGroups.NONE);
        host.services().retained().replica().whenChanged(topic -> {});
        network.answerLater(Broadcast.PLUGIN, null);
        giver.thaw(true);
        peers().forEach(PeerNode::close);
    }

    /** Any thread. */
    Broadcast.Terms terms() {
        return terms;
    }

    /** Any thread. */
    Stream<PeerNode> peers() {
        return peers.values().stream();
    }

    private void tick() {
        try {
            giver.thaw(false);
            for (PeerNode peer : peers.values()) {
                peer.tick();
                endForwards(peer);
                if (!peer.isQuick()) {
                    // else that follows from what it is told
                    peer.subscribe(peer.announced.groups);
                }
            }
        } catch (RuntimeException e) {
            LOG.error("Periodic check of the peer nodes failed", e);
        }
    }

    /** Forwarding for a peer ends when it has heard from all nodes where the sessions are now, and has then sent its backlog. */
    private void endForwards(PeerNode peer) {
        int forwards = peer.inflow.forwards();
        if (forwards > 0 && peer.isQuick() && flushing.add(peer)) {
            flushes.next()
                    .thenCompose(missed ->
                            missed.values().stream().allMatch(nodes -> nodes != null && !nodes.contains(peer.id))
                                    ? peer.ask(PeerNode.request(RequestProto.Kind.FLUSH))
                                    : CompletableFuture.completedFuture(null))
                    .whenCompleteAsync(
                            (answer, failure) -> {
                                flushing.remove(peer);
                                if (answer != null && !answer.getUnflushedList().contains(host.id())) {
                                    peer.endForwards(forwards);
                                }
                            },
                            host.thread());
        }
    }

    /** Done when the nodes that answer know all that this one has now. */
    CompletableFuture<?> told() {
        return OwnNode.all(peers().filter(PeerNode::isQuick)
                .map(peer -> host.env()
                        .withTimeout(
                                peer.announcer.told(),
                                null,
                                PeerNode.PATIENCE_MILLIS - peer.announcer.waitedMillis())));
    }

    /** Completes when the nodes that answer have all that was announced and routed here until now, with the others. */
    CompletableFuture<List<Long>> flush() {
        return OwnNode.all(peers().map(peer -> host.env()
                        .withTimeout(
                                peer.isQuick() ? peer.flush() : CompletableFuture.completedFuture(false),
                                false,
                                terms.downTimeout().toMillis() / 2)
                        .thenApply(isDone -> isDone ? null : peer.id)))
                .thenApply(ids -> ids.stream().filter(Objects::nonNull).toList());
    }

    boolean hasConnectedMembers(String group) {
        return inventory.hasConnectedMembers(group) || hasRoomOnPeer(group);
    }

    @Override
    public boolean hasRoomOnPeer(String group) {
        return peers().anyMatch(peer -> peer.hasConnectedMembers(group));
    }

    @Override
    public void reportFull(SharedPick member, boolean isFull) {
        inventory.setFull(member.clientId(), member.filter(), isFull);
    }

    /** Nodes with connected members get the messages of a group; the others only while there is no such node. */
    void regroup(Collection<String> filters) {
        List<String> groups = filters.stream().filter(PeerLink::isGroup).toList();
        if (!groups.isEmpty()) {
            peers().forEach(peer -> peer.subscribe(groups));
        }
    }

    // ---- what other nodes ask

    private CompletableFuture<ResponseProto> answer(PeerNetwork.Question question) {
        PeerNode peer = peers.get(question.fromNode());
        RequestProto request;
        try {
            request = RequestProto.parseFrom(question.bytes());
        } catch (InvalidProtocolBufferException e) {
            return CompletableFuture.failedFuture(e);
        }
        if (peer == null || ticks.isCancelled()) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("the target node is not a peer of this node"));
        }
        host.connectionNumbers().synchronize(request.getConnectionNumber());
        if (!peer.isQuick() && request.getKind() != RequestProto.Kind.PING) {
            peer.announcer.tell();
        }
        return switch (request.getKind()) {
            case ANNOUNCE ->
                peer.opening().thenComposeAsync(open -> onAnnouncement(peer, request.getAnnouncement()), host.thread());
            case PING, RETAIN -> {
                request.getRetainedList().forEach(copy -> host.retained().merge(copy, taken -> {}));
                CompletableFuture<ResponseProto> stored = new CompletableFuture<>();
                answerWhenStored(stored, request.getRetainedCount() > 0);
                yield stored;
            }
            case FLUSH ->
                flush().thenApply(missed ->
                        ResponseProto.newBuilder().addAllUnflushed(missed).build());
            case FREEZE -> giver.freeze(peer, request.getClientId(), request.getMove());
            case CONTENT -> giver.content(request.getMove(), request.getUnflushedList());
            case BACKLOG -> giver.backlog(request.getMove());
            case TAKEN -> giver.taken(request.getMove());
            case THAW -> CompletableFuture.completedFuture(giver.thaw(request.getMove()));
            case END -> giver.end(request.getClientId());
            case DESCRIBE -> giver.describe(request.getClientId());
            case UNRECOGNIZED ->
                CompletableFuture.completedFuture(
                        ResponseProto.newBuilder().setRefused(true).build());
        };
    }

    /** The sender of retained messages waits while the journal lags behind. */
    private void answerWhenStored(CompletableFuture<ResponseProto> answer, boolean hasRetained) {
        if (hasRetained && host.services().retained().isBacklogged()) {
            host.thread().schedule(() -> answerWhenStored(answer, true), BACKLOG_POLL_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            answer.complete(ResponseProto.getDefaultInstance());
        }
    }

    private CompletableFuture<ResponseProto> onAnnouncement(PeerNode peer, AnnouncementProto news) {
        if (!peer.announced.follows(news)) {
            return CompletableFuture.completedFuture(
                    ResponseProto.newBuilder().setRefused(true).build());
        }
        Set<String> changed = peer.announced.take(news);
        news.getClientsMap().keySet().forEach(clientId -> giver.contest(peer, clientId));
        if (news.getComplete()) {
            changed.addAll(peer.onInventoryComplete());
        }
        CompletableFuture<Void> subscribed = peer.subscribe(changed);
        regroup(changed);
        if (news.getComplete() && !peer.met.isDone()) {
            subscribed
                    .thenComposeAsync(done -> peer.announcer.told(), host.thread())
                    .thenAccept(peer.met::complete);
        }
        // what was retained before a filter was known here is there before its SUBACK; but a full disk is no silence
        return (changed.isEmpty()
                        ? subscribed
                        : host.env()
                                .withTimeout(
                                        subscribed.thenComposeAsync(done -> peer.retainer.told(), host.thread()),
                                        null,
                                        PeerNode.PATIENCE_MILLIS / 2))
                .thenApply(done -> ResponseProto.newBuilder()
                        .setRetainedDigest(host.services().retained().replica().digest())
                        .setStateFree(host.stateBudget().ownLimit()
                                - host.stateBudget().used())
                        .setIndexFull(host.stateBudget().isIndexFull())
                        .setStorageFull(host.nodeDelivery().journal().isStorageFull())
                        .build());
    }

    // ---- the network calls

    private void withFrame(long fromNode, byte[] bytes, BiConsumer<PeerNode, RelayProto> taker) {
        PeerNode peer = peers.get(fromNode);
        try {
            if (peer != null) {
                taker.accept(peer, RelayProto.parseFrom(bytes));
            }
        } catch (InvalidProtocolBufferException e) {
            host.counters().add(Counter.PEER_BAD_ITEM);
            LOG.error("Cannot parse a frame from node {}: {}", fromNode, e.getMessage());
        }
    }

    @Override
    public void onFrame(long fromNode, int lane, byte[] bytes) {
        withFrame(
                fromNode,
                bytes,
                (peer, frame) -> peer.inflow.onFrame(frame, reply -> network.reply(fromNode, lane, reply)));
    }

    @Override
    public void onReply(long fromNode, int lane, byte[] bytes) {
        withFrame(fromNode, bytes, (peer, frame) -> {
            PeerLink link = peer.link();
            if (frame.getStream() == link.stream) {
                if (frame.getStorageFull()) {
                    link.setPeerFull(true);
                }
                link.acknowledge(frame.getNumber(), frame.getGap());
            }
        });
    }

    @Override
    public void onReady(long toNode, int lane, boolean opened) {
        Optional.ofNullable(peers.get(toNode)).ifPresent(peer -> peer.link().ready(opened));
    }

    @Override
    public void onLost(long toNode, int lane, String why) {
        LOG.debug("Lost the lane to node {}: {}", toNode, why);
    }
}

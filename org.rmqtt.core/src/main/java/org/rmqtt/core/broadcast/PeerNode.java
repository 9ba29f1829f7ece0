package org.rmqtt.core.broadcast;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.limits.memory.PeerLimit;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedSlot;
import org.rmqtt.core.routing.SharedGroup;
import org.rmqtt.state.Command;
import org.rmqtt.state.InnerIds;
import org.rmqtt.wire.AnnouncementProto;
import org.rmqtt.wire.DemandProto;
import org.rmqtt.wire.PresenceProto;
import org.rmqtt.wire.RelayProto;
import org.rmqtt.wire.RelayedProto;
import org.rmqtt.wire.RequestProto;
import org.rmqtt.wire.ResponseProto;
import org.rmqtt.wire.RetainedProto;
import org.rmqtt.wire.codec.WireMessages;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Another node: whether it answers, what it is told, and the queue for it. Confined to the thread of the package. */
final class PeerNode {
    /** What can go on without a node waits so long for it, once; and one whose port is closed for so long is away. */
    static final long PATIENCE_MILLIS = 1000;

    /** The lane of messages, which the network opens by itself. */
    static final int LANE = 0;

    private static final String ALL_TOPICS = "#";

    private static final Logger LOG = LoggerFactory.getLogger(PeerNode.class);

    /** What a process knows of a node beyond the life of the plug-in. */
    record Known(Announced announced, Inflow inflow, Set<String> forwardedFilters) {}

    final long id;
    final Announced announced;
    final Inflow inflow;
    final Teller announcer;
    final Teller retainer;

    /** Done when each has told the other all that it has, or the node has not answered. */
    final CompletableFuture<Void> met = new CompletableFuture<>();

    private final Mesh mesh;
    private final PeerRequests requests;
    private final OwnNode host;
    private final Inventory.Reader untold;
    private final Untold<Boolean> retained;

    /** The filters of the link, each with whether it is on standby; null while the link opens. */
    private Map<String, Boolean> subscribed;

    private CompletableFuture<Void> opening;
    private volatile PeerLink link;
    private volatile boolean isUp;
    private volatile PeerLimit limit = PeerLimit.NONE;

    /** Whether the peer may have filters and sessions that it has had no chance to announce to this node. */
    private boolean isInventoryUnknown;

    private boolean isFailing = true;
    private boolean isClosed;
    private long failingSince;
    private long row;

    /** The digests of both sides when they were compared last, and when all was sent last. */
    private List<Long> compared;

    private List<Long> repaired;
    private long comparedSince;

    PeerNode(Mesh mesh, long id, Known known, boolean isInventoryUnknown) {
        this.isInventoryUnknown = isInventoryUnknown;
        this.mesh = mesh;
        this.host = mesh.host;
        this.id = id;
        requests = new PeerRequests(mesh, id);
        announced = known.announced;
        inflow = known.inflow;
        announcer = new Teller(host.env(), host.thread(), this::hasNews, this::announce);
        retainer = new Teller(host.env(), host.thread(), this::hasRetained, this::retain);
        untold = new Inventory.Reader(
                new Untold<>(announcer::wake), new Untold<>(announcer::wake), known.forwardedFilters);
        retained = new Untold<>(retainer::wake);
        open();
    }

    /** Any thread. */
    boolean isUp() {
        return isUp;
    }

    /** The limit that the node's memory sets; any thread. */
    PeerLimit limit() {
        return isUp ? limit : limit.unreachable();
    }

    /** The node holds the clients and filters of this one, so it grows by about as much as the state here. */
    private void noteMemory(ResponseProto answer) {
        long capacity = Math.max(1, host.stateBudget().replicated() + answer.getStateFree());
        limit = PeerLimit.of(id, capacity, answer.getIndexFull());
    }

    /** Whether the peer has a persistent session of a client, or cannot be ruled out and the terms ask for caution. */
    boolean mayHaveSession(String clientId) {
        PresenceProto presence = announced.clients.get(clientId);
        return (presence != null && presence.getPersistent())
                || (isInventoryUnknown && mesh.terms().refusesAbsent());
    }

    /** The peer has announced all that it has; returns the filters that the queue may no longer need. */
    List<String> onInventoryComplete() {
        List<String> outdated = isInventoryUnknown ? List.of(ALL_TOPICS) : List.of();
        isInventoryUnknown = false;
        return outdated;
    }

    /** This node stops listening to announcements. */
    void forgetInventory() {
        isInventoryUnknown = true;
        if (queuesAllTopics()) {
            var unused = link.change(List.of(PeerLink.filter(ALL_TOPICS, false)), List.of());
        }
    }

    /** Any message may have a subscriber on such a peer. A queue with a limit would drop wanted messages for the others. */
    private boolean queuesAllTopics() {
        Broadcast.Terms terms = mesh.terms();
        return isInventoryUnknown && terms.maxMessages() == Integer.MAX_VALUE && terms.maxBytes() == Long.MAX_VALUE;
    }

    /** Not before it has been asked once. */
    boolean isAway() {
        return !isUp && met.isDone();
    }

    /** Whether it is worth waiting for. */
    boolean isQuick() {
        return !isFailing && announcer.waitedMillis() < PATIENCE_MILLIS;
    }

    /** Any thread. */
    PeerLink link() {
        return link;
    }

    void tick() {
        if (link.isClosed()) {
            open();
        }
        link.flow(isUp);
        announcer.tell();
    }

    void close() {
        isClosed = true;
        forget();
        link.release();
        met.complete(null);
    }

    /** Asks; completes on the thread, with null if there is no answer in time. */
    CompletableFuture<ResponseProto> ask(RequestProto.Builder request, long millis) {
        return parse(host.env().failOnTimeout(requests.send(request.build()), millis));
    }

    private CompletableFuture<ResponseProto> parse(CompletableFuture<byte[]> response) {
        return response.handleAsync(
                (bytes, failure) -> {
                    try {
                        if (bytes == null || isClosed) {
                            return null;
                        }
                        ResponseProto parsed = ResponseProto.parseFrom(bytes);
                        host.connectionNumbers().synchronize(parsed.getConnectionNumber());
                        return parsed;
                    } catch (InvalidProtocolBufferException e) {
                        LOG.error("Cannot parse a response from node {}: {}", id, e.getMessage());
                        return null;
                    }
                },
                host.thread());
    }

    CompletableFuture<ResponseProto> ask(RequestProto.Builder request) {
        return parse(requests.send(request.build(), () -> false));
    }

    /**
     * A step of a transfer, which would start over after a timeout. It therefore waits while the node answers other requests.
     *
     * @param bulkBytes its expected size if it is paced as a bulk transfer, and otherwise 0
     */
    CompletableFuture<ResponseProto> transfer(RequestProto.Builder request, int bulkBytes) {
        Supplier<CompletableFuture<ResponseProto>> exchange = () -> isFailing || isClosed
                ? CompletableFuture.completedFuture(null)
                : parse(requests.send(request.build(), () -> !isFailing && !isClosed));
        return bulkBytes == 0 ? exchange.get() : requests.paced(bulkBytes, exchange);
    }

    static RequestProto.Builder request(RequestProto.Kind kind) {
        return RequestProto.newBuilder().setKind(kind);
    }

    // ---- what it is told

    private boolean hasNews() {
        return !untold.filters().isEmpty() || !untold.clients().isEmpty();
    }

    private CompletionStage<Boolean> announce() {
        long asked = host.env().nanoTime();
        if (isFailing) {
            return ask(request(RequestProto.Kind.PING)).thenApply(answer -> !heard(answer, asked));
        }
        boolean isFirst = untold.filters().hasEnded() || untold.clients().hasEnded();
        if (isFirst) {
            row = host.env().randomLong() | 1;
            mesh.inventory.read(untold);
            retained.begin(Map.of());
            compared = null;
        }
        AnnouncementProto.Builder news =
                AnnouncementProto.newBuilder().setRow(row).setFirst(isFirst);
        boolean isAll = untold.filters().take((filter, demand) -> {
                    news.putFilters(filter, demand);
                    return filter.length();
                })
                & untold.clients().take((client, presence) -> {
                    news.putClients(client, presence);
                    return client.length();
                });
        mesh.regroup(news.getFiltersMap().keySet());
        return ask(request(RequestProto.Kind.ANNOUNCE).setAnnouncement(news.setComplete(isAll)))
                .thenApply(answer -> {
                    if (!heard(answer, asked)) {
                        return true;
                    }
                    if (answer.getRefused()) {
                        // it is another process
                        forget();
                        return false;
                    }
                    noteMemory(answer);
                    link.setPeerFull(answer.getStorageFull());
                    compare(answer.getRetainedDigest());
                    return isAll;
                });
    }

    private boolean heard(ResponseProto answer, long askedNanos) {
        if (answer == null) {
            failingSince = isFailing ? failingSince : askedNanos;
            forget();
            met.complete(null);
        }
        isFailing = answer == null;
        boolean wasUp = isUp;
        isUp = !isFailing
                || isUp && host.env().nanoTime() - failingSince < TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
        if (isUp != wasUp && !isClosed) {
            link.flow(isUp);
            mesh.regroup(announced.groups);
            if (isUp) {
                LOG.info("Node {} is reachable", id);
            } else {
                LOG.warn("Node {} is unreachable; queueing messages for it", id);
            }
        }
        return !isFailing;
    }

    private void forget() {
        untold.filters().end();
        untold.clients().end();
        retained.end();
    }

    /** Any thread. */
    void retainedChanged(String topic) {
        retained.add(topic, true);
    }

    private boolean hasRetained() {
        return !retained.isEmpty();
    }

    /** All retained messages go there if the two differ when they meet, or while neither changes; the newer version wins. */
    private void compare(long theirs) {
        long ours = host.services().retained().replica().digest();
        List<Long> both = List.of(ours, theirs);
        // announcements may follow each other more quickly than a change takes
        comparedSince = both.equals(compared) ? comparedSince : host.env().nanoTime();
        boolean stands = host.env().nanoTime() - comparedSince > TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS)
                && !both.equals(repaired)
                && retainer.told().isDone();
        if (retained.hasEnded() || ours != theirs && (compared == null || stands)) {
            repaired = both;
            retained.begin(Map.of());
            retained.begin(host.services().retained().replica().topics().stream()
                    .collect(Collectors.toMap(topic -> topic, topic -> true, (same, again) -> true)));
            retainer.told();
        }
        compared = both;
    }

    private CompletionStage<Boolean> retain() {
        RetainedMessages store = host.services().retained();
        List<String> topics = new ArrayList<>();
        List<RetainedSlot> slots = new ArrayList<>();
        boolean isAll = retained.take((topic, changed) -> {
            RetainedSlot slot = store.slot(topic);
            topics.add(topic);
            if (slot != null) {
                slots.add(slot);
            }
            return slot == null ? topic.length() : slot.weight();
        });
        return store.reader()
                .read(slots, false, host.thread())
                .thenCompose(found -> {
                    RequestProto.Builder request = request(RequestProto.Kind.RETAIN);
                    for (String topic : topics) {
                        RetainedProto copy = host.retained().current(topic, found.get(topic));
                        if (copy != null && copy.getSerializedSize() <= PeerNetwork.MAX_FRAME_BYTES / 2) {
                            request.addRetained(copy);
                        }
                    }
                    return transfer(request, isAll ? 0 : request.build().getSerializedSize());
                })
                .handle((answer, unreadable) -> {
                    if (answer == null) {
                        retained.end();
                    }
                    return isAll || answer == null;
                });
    }

    // ---- sessions that have moved without its knowledge

    /** A session leaves, and the peer may not know its new node: the peer's messages for it continue to come here, and are forwarded. */
    CompletableFuture<Void> forward(Command.Import session) {
        return inflow.forward(session.clientId(), session.filters())
                .thenAccept(filters -> mesh.inventory.hold(untold, filters));
    }

    /** The peer knows the new nodes of so many subscriptions, and its backlog for them has arrived. */
    void endForwards(int count) {
        inflow.endForwards(count, () -> mesh.inventory.release(untold));
    }

    // ---- the queue for it

    /** Connects to the queue, also in the place of a connection with other terms. */
    void open() {
        PeerLink next = new PeerLink(host, mesh.gate, id, mesh.terms(), this::carry);
        link = next;
        subscribed = null;
        opening = next.opened()
                .thenCompose(done -> host.client(InnerIds.link(host.id(), id)))
                .thenComposeAsync(
                        stored -> {
                            if (link != next || stored == null) {
                                return CompletableFuture.completedFuture(null);
                            }
                            subscribed = new HashMap<>();
                            for (Command.Filter each : stored.filters()) {
                                subscribed.put(
                                        each.filter().text(), each.options().retainHandling() == SharedGroup.STANDBY);
                            }
                            if (!announced.hasSpoken()) {
                                subscribed.keySet().forEach(filter -> announced.put(filter, DemandProto.SUBSCRIBERS));
                            }
                            next.flow(isUp);
                            Set<String> all = new HashSet<>(subscribed.keySet());
                            all.addAll(announced.filters.keySet());
                            all.add(ALL_TOPICS);
                            return subscribe(all);
                        },
                        host.thread());
    }

    /** Whether the peer has received the announcements and the messages until now. */
    CompletableFuture<Boolean> flush() {
        return announcer
                .told()
                .thenCompose(told -> isFailing ? CompletableFuture.completedFuture(false) : link.flush());
    }

    /** Done when the queue is open. */
    CompletableFuture<Void> opening() {
        return opening.copy();
    }

    /** Lets the queue have those of some filters that the node wants, and not the others. */
    CompletableFuture<Void> subscribe(Collection<String> filters) {
        if (subscribed == null) {
            return opening();
        }
        List<Command.Filter> added = new ArrayList<>();
        List<String> removed = new ArrayList<>();
        for (String filter : filters) {
            if (announced.filters.containsKey(filter) || (filter.equals(ALL_TOPICS) && queuesAllTopics())) {
                // not unsubscribed: the group would be empty for a moment after its connected members leave
                Boolean isStandby =
                        PeerLink.isGroup(filter) && !hasConnectedMembers(filter) && mesh.hasConnectedMembers(filter);
                if (!isStandby.equals(subscribed.put(filter, isStandby))) {
                    added.add(PeerLink.filter(filter, isStandby));
                }
            } else if (subscribed.remove(filter) != null) {
                removed.add(filter);
            }
        }
        return added.isEmpty() && removed.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : link.change(added, removed);
    }

    boolean hasConnectedMembers(String group) {
        return isUp && announced.filters.get(group) == DemandProto.CONNECTED_MEMBERS;
    }

    /** On the loop of the link. */
    private boolean carry(PeerLink from, PeerLink.Frame frame, boolean isOldest) {
        RelayProto.Builder relay = RelayProto.newBuilder()
                .setStream(from.stream)
                .setNumber(frame.number)
                .setOldest(isOldest)
                .setProbe(frame.probe);
        for (PeerLink.Item item : frame.items) {
            Message message = item.message();
            RelayedProto.Builder relayed = RelayedProto.newBuilder()
                    .setMessage(WireMessages.encode(message))
                    .setGroup(item.group());
            // it is retained there before it is delivered, see RetainedOrder
            RetainedSlot newest = message.retain() ? host.services().retained().slot(message.topic()) : null;
            if (message.retain() && (newest == null || newest.number() == message.number())) {
                Optional.ofNullable(host.retained().current(message.topic(), message))
                        .ifPresent(relayed::setRetained);
            }
            relay.addMessages(relayed);
        }
        return mesh.network.send(id, LANE, relay.build().toByteArray());
    }
}

package org.rmqtt.core.broadcast;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionContent;
import org.rmqtt.core.session.SessionExport;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandCodec;
import org.rmqtt.state.CommandReply;
import org.rmqtt.wire.PresenceProto;
import org.rmqtt.wire.ResponseProto;
import org.rmqtt.wire.SessionPartProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives sessions to the nodes that their clients have come to, and ends those of which a newer one is elsewhere. On the thread. */
final class SessionGiver {
    private static final Logger LOG = LoggerFactory.getLogger(SessionGiver.class);
    private static final String TAKEN_OVER = "the client has connected to another node";
    private static final ResponseProto REFUSED =
            ResponseProto.newBuilder().setRefused(true).build();
    private static final ResponseProto DONE = ResponseProto.getDefaultInstance();

    /** A session that is not asked for again within so many time-outs stays. */
    private static final int LEASE_TIMEOUTS = 6;

    private static final long LEAST_EXPIRY_SECONDS = 60;

    private final Mesh mesh;
    private final OwnNode host;
    private final Map<Long, Frozen> frozen = new HashMap<>();

    /** A session whose client is elsewhere. It goes on taking messages until the other node has all on its disk. */
    private static final class Frozen {
        PeerNode taker;
        Runnable turn;
        Session session;
        Command.Import described;
        long askedNanos;
        SessionExport export;

        /** The parts that have been read and not sent; null before the first request. */
        Iterator<SessionPartProto> parts;
    }

    SessionGiver(Mesh mesh) {
        this.mesh = mesh;
        this.host = mesh.host;
    }

    /** Lets sessions go on here whose takers have gone; all of them if {@code isEnd}. */
    void thaw(boolean isEnd) {
        long lease = LEASE_TIMEOUTS * mesh.terms().downTimeout().toNanos();
        Map.copyOf(frozen).forEach((move, each) -> {
            if (isEnd || !each.taker.isUp() || host.env().nanoTime() - each.askedNanos > lease) {
                thaw(move);
            }
        });
    }

    ResponseProto thaw(long move) {
        Optional.ofNullable(frozen.remove(move)).ifPresent(each -> each.turn.run());
        return DONE;
    }

    /** Tells whether there is a session, and with which subscriptions. */
    CompletableFuture<ResponseProto> describe(String clientId) {
        return host.client(clientId).thenApply(client -> client == null ? DONE : response(client, 0));
    }

    private static ResponseProto response(Command.Import session, long stamp) {
        return ResponseProto.newBuilder()
                .setStamp(stamp)
                .setSession(ByteString.copyFrom(CommandCodec.encode(new CommandCodec.Entry(session, 0, 0))))
                .build();
    }

    /** The session of an answer; null if it has none. */
    static Command.Import session(ResponseProto answer) {
        try {
            return answer == null || answer.getSession().isEmpty()
                    ? null
                    : (Command.Import) CommandCodec.decode(answer.getSession().toByteArray())
                            .command();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot parse the session received from another node", e);
        }
    }

    /** Takes a session from its connection, as a CONNECT here would, and describes it. */
    CompletableFuture<ResponseProto> freeze(PeerNode taker, String clientId, long move) {
        PresenceProto presence = mesh.inventory.of(clientId);
        Session session = host.services().registry().get(clientId);
        if (!mesh.turns.isFree(clientId) || presence != null && (session == null || !taker.isUp())) {
            return CompletableFuture.completedFuture(REFUSED);
        }
        if (presence == null || !presence.getPersistent()) {
            return end(clientId);
        }
        Frozen leaving = new Frozen();
        leaving.taker = taker;
        leaving.askedNanos = host.env().nanoTime();
        leaving.session = session;
        leaving.turn = host.env().join(mesh.turns.take(clientId));
        frozen.put(move, leaving);
        return host.client(clientId)
                .thenCompose(client -> takeOver(client, session))
                .thenApplyAsync(
                        done -> {
                            leaving.export = session.transfer().export();
                            return leaving.export.isLong();
                        },
                        session.loop()::execute)
                .thenCompose(isLong -> describeFrozen(leaving, move, presence.getStamp(), isLong));
    }

    private CompletableFuture<ResponseProto> describeFrozen(Frozen leaving, long move, long stamp, boolean isLong) {
        return host.client(leaving.session.clientId())
                .thenApplyAsync(
                        client -> {
                            if (client == null) {
                                return thaw(move);
                            }
                            leaving.described = client;
                            return response(client, stamp).toBuilder()
                                    .setLongQueue(isLong)
                                    .build();
                        },
                        host.thread());
    }

    private CompletableFuture<?> takeOver(Command.Import client, Session session) {
        if (client == null) {
            return CompletableFuture.completedFuture(null);
        }
        // its time must not run out on the way
        return afterInput(session)
                .thenCompose(read ->
                        claim(session, Math.max(client.expirySeconds(), LEAST_EXPIRY_SECONDS), client.maxQueue()));
    }

    /** As if the client connected and left again: its will is seen to, and the time of its session begins anew. */
    CompletableFuture<CommandReply> claim(Session session, long expirySeconds, int maxQueue) {
        long now = host.env().currentTimeMillis();
        return host.submit(new Command.Claim(
                        host.services().node(),
                        session.clientId(),
                        Inventory.MOVE,
                        false,
                        expirySeconds,
                        null,
                        maxQueue,
                        now))
                .thenComposeAsync(
                        reply -> {
                            if (!(reply instanceof CommandReply.Claimed claim)) {
                                throw new IllegalStateException("the node cannot accept the session now");
                            }
                            session.takeOver(claim.epoch());
                            return host.submit(new Command.Disconnected(
                                    host.services().node(),
                                    session.clientId(),
                                    claim.epoch(),
                                    claim.sessionPresent() ? expirySeconds : 0,
                                    false,
                                    now));
                        },
                        session.loop()::execute);
    }

    /** A DISCONNECT that has come counts, even if nobody has read it yet. */
    private static CompletableFuture<Void> afterInput(Session session) {
        CompletableFuture<Void> read = new CompletableFuture<>();
        session.loop().execute(() -> session.loop().afterInput(() -> read.complete(null)));
        return read;
    }

    /** The next part of a long queue. The last one has reached its end, behind which further messages are queued. */
    CompletableFuture<ResponseProto> backlog(long move) {
        return nextPart(move, leaving -> {
            CompletableFuture<SessionExport.Page> page = new CompletableFuture<>();
            leaving.session.loop().execute(() -> leaving.export.next(page::complete));
            return page;
        });
    }

    /** The next part of what else a frozen session holds. */
    CompletableFuture<ResponseProto> content(long move, List<Long> unflushed) {
        return nextPart(
                move,
                leaving -> OwnNode.all(mesh.peers()
                                .filter(peer -> unflushed.contains(peer.id))
                                .map(peer -> peer.forward(leaving.described)))
                        .thenCompose(noted -> host.<SessionContent>behindMessages(
                                leaving.session.loop(), done -> leaving.export.rest(entry -> true, done::complete)))
                        .thenApply(rest -> rest == null ? null : new SessionExport.Page(rest, true)));
    }

    /** {@code reader} gives the next page when all parts have been sent; null if it fails. */
    private CompletableFuture<ResponseProto> nextPart(
            long move, Function<Frozen, CompletableFuture<SessionExport.Page>> reader) {
        Frozen leaving = frozen.get(move);
        if (leaving == null) {
            return CompletableFuture.completedFuture(REFUSED);
        }
        leaving.askedNanos = host.env().nanoTime();
        if (leaving.parts != null && leaving.parts.hasNext()) {
            // the taker's other sessions wait for their turn
            frozen.values().stream()
                    .filter(each -> each.taker == leaving.taker && each.parts != null)
                    .forEach(each -> each.askedNanos = leaving.askedNanos);
            return CompletableFuture.completedFuture(
                    ResponseProto.newBuilder().setPart(leaving.parts.next()).build());
        }
        String clientId = leaving.session.clientId();
        return reader.apply(leaving)
                .thenComposeAsync(
                        page -> {
                            if (page == null) {
                                LOG.warn(
                                        "Cannot transfer the session of {} to node {}: it has ended, the session storage"
                                                + " is stopped, or its messages do not fit in memory",
                                        clientId,
                                        leaving.taker.id);
                                return CompletableFuture.completedFuture(REFUSED);
                            }
                            leaving.parts = SessionParts.of(clientId, 0, page.content(), page.isLast())
                                    .iterator();
                            return nextPart(move, reader);
                        },
                        host.thread());
    }

    /** The other node has the session on its disk. */
    CompletableFuture<ResponseProto> taken(long move) {
        Frozen left = frozen.remove(move);
        if (left == null) {
            return CompletableFuture.completedFuture(REFUSED);
        }
        host.counters().add(Counter.SESSION_HANDED_OVER);
        Session session = left.session;
        return host.<Void>behindMessages(
                        session.loop(),
                        done -> left.export.rest(SessionGiver::isForOneNode, late -> {
                            leave(session, late == null ? List.of() : late.entries());
                            done.complete(null);
                        }))
                .thenCompose(done -> terminate(session))
                .thenApply(done -> {
                    left.turn.run();
                    return DONE;
                });
    }

    /** Ends a session whose transfer to this node has failed. */
    CompletableFuture<CommandReply> discard(Session session) {
        return host.<Void>behindMessages(session.loop(), done -> {
                    leave(session, List.of());
                    done.complete(null);
                })
                .thenCompose(done -> terminate(session));
    }

    /** Whether a message is for its client alone or for a group, so that the session on the other node has not got it. */
    private static boolean isForOneNode(SessionContent.Entry entry) {
        return entry.message() != null
                && (entry.share() != null || DirectTopics.is(entry.message().topic()));
    }

    /** Empties a session that goes on elsewhere, and sends on what only it has got; on its loop. */
    private void leave(Session session, List<SessionContent.Entry> late) {
        LoopDelivery delivery = host.nodeDelivery().on(session.loop());
        List<SessionContent.Entry> entries = new ArrayList<>(late);
        session.transfer().leave().stream().filter(SessionGiver::isForOneNode).forEach(entries::add);
        for (SessionContent.Entry entry : entries) {
            if (entry.share() == null) {
                delivery.route(entry.message());
            } else {
                delivery.shared().passOn(entry.message(), entry.share().filter(), session, null);
            }
        }
    }

    private CompletableFuture<CommandReply> terminate(Session session) {
        return host.submit(new Command.Terminated(
                host.services().node(),
                session.clientId(),
                session.epoch(),
                host.env().currentTimeMillis()));
    }

    /** Ends the session of a client, if there is one. */
    CompletableFuture<ResponseProto> end(String clientId) {
        // not waited for: two nodes may ask each other at the same time
        return mesh.turns.isFree(clientId) ? endIf(clientId, () -> true) : CompletableFuture.completedFuture(REFUSED);
    }

    private CompletableFuture<ResponseProto> endIf(String clientId, BooleanSupplier condition) {
        return mesh.turns.take(clientId).thenCompose(turn -> {
            Session session = host.services().registry().get(clientId);
            CompletableFuture<?> ended = session == null || !condition.getAsBoolean()
                    ? CompletableFuture.completedFuture(null)
                    : afterInput(session)
                            .thenComposeAsync(
                                    read -> {
                                        session.end(ReasonCode.SESSION_TAKEN_OVER, TAKEN_OVER);
                                        return terminate(session);
                                    },
                                    session.loop()::execute);
            return ended.handle((done, failure) -> {
                turn.run();
                return DONE;
            });
        });
    }

    /**
     * Another node has a session of a client. Of two the newer one stays, and nothing of the other; a connected one is made the newer.
     * Stamps only grow, so never both end.
     */
    void contest(PeerNode other, String clientId) {
        if (isOlder(other, clientId)) {
            endIf(clientId, () -> {
                if (!isOlder(other, clientId)) {
                    return false;
                }
                PresenceProto own = mesh.inventory.of(clientId);
                if (own != null
                        && own.getOnline()
                        && !other.announced.clients.get(clientId).getOnline()) {
                    mesh.inventory.renew(clientId, 0);
                    return false;
                }
                LOG.info("Discarding the session of {}: node {} has a newer one", clientId, other.id);
                return true;
            });
        }
    }

    private boolean isOlder(PeerNode other, String clientId) {
        PresenceProto own = mesh.inventory.of(clientId);
        PresenceProto theirs = other.announced.clients.get(clientId);
        return own != null
                && theirs != null
                && (own.getStamp() == theirs.getStamp() ? host.id() < other.id : own.getStamp() < theirs.getStamp());
    }
}

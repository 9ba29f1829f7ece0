package org.rmqtt.core.broadcast;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionContent;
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
        SessionContent copied;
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
                .thenCompose(done -> host.client(clientId))
                .thenApplyAsync(
                        client -> {
                            if (client == null) {
                                return thaw(move);
                            }
                            leaving.described = client;
                            return response(leaving.described, presence.getStamp());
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

    /** The next part of what a frozen session holds. */
    CompletableFuture<ResponseProto> content(long move, List<Long> unflushed) {
        Frozen leaving = frozen.get(move);
        if (leaving == null) {
            return CompletableFuture.completedFuture(REFUSED);
        }
        leaving.askedNanos = host.env().nanoTime();
        if (leaving.parts != null) {
            // the taker's other sessions wait for their turn
            frozen.values().stream()
                    .filter(each -> each.taker == leaving.taker && each.parts != null)
                    .forEach(each -> each.askedNanos = leaving.askedNanos);
            return CompletableFuture.completedFuture(
                    ResponseProto.newBuilder().setPart(leaving.parts.next()).build());
        }
        Session session = leaving.session;
        return OwnNode.all(mesh.peers()
                        .filter(peer -> unflushed.contains(peer.id))
                        .map(peer -> peer.forward(leaving.described)))
                .thenCompose(noted -> host.<SessionContent>behindMessages(
                        session.loop(), done -> session.transfer().copy(done::complete)))
                .thenComposeAsync(
                        copy -> {
                            if (copy == null) {
                                LOG.warn(
                                        "Cannot transfer the session of {} to node {}: its messages do"
                                                + " not fit in memory",
                                        session.clientId(),
                                        leaving.taker.id);
                                return CompletableFuture.completedFuture(REFUSED);
                            }
                            leaving.copied = copy;
                            leaving.parts = SessionParts.of(session.clientId(), 0, copy, true)
                                    .iterator();
                            return content(move, unflushed);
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
        return discard(left.session, SessionTaker.lacking(left.copied)).thenApply(done -> {
            left.turn.run();
            return DONE;
        });
    }

    /** Ends a session that goes on elsewhere. What only it has got, for its client alone or for a group, is sent on. */
    CompletableFuture<CommandReply> discard(Session session, Predicate<SessionContent.Entry> isOnlyHere) {
        LoopDelivery delivery = host.nodeDelivery().on(session.loop());
        return host.<SessionContent>behindMessages(
                        session.loop(),
                        done -> session.transfer().copy(copy -> {
                            SessionContent left = session.transfer().leave();
                            for (SessionContent.Entry entry :
                                    left.only(isOnlyHere).entries()) {
                                if (entry.share() != null) {
                                    delivery.shared()
                                            .passOn(
                                                    entry.message(),
                                                    entry.share().filter(),
                                                    session,
                                                    null);
                                } else if (DirectTopics.is(entry.message().topic())) {
                                    delivery.route(entry.message());
                                }
                            }
                            done.complete(left);
                        }))
                .thenCompose(left -> terminate(session));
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

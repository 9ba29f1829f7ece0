package org.rmqtt.core.broadcast;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.env.Backoff;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionContent;
import org.rmqtt.core.session.SessionFetcher;
import org.rmqtt.core.session.SessionTransfer;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.wire.PresenceProto;
import org.rmqtt.wire.RequestProto;
import org.rmqtt.wire.ResponseProto;
import org.rmqtt.wire.SessionPartProto;

/**
 * Brings the session of a client that connects here from the node that has it. On the thread of the package.
 *
 * <pre>
 * freeze     the other node closes the connection, and goes on queueing
 * backlog    only for a long queue: a session here, which has no subscriptions yet, stores it part by part
 * flush      all that the client has had, or has published, has passed every node
 * subscribe  the session here holds new messages, and all nodes know it
 * flush      all that was routed without knowing it is in the old session
 * copy       the rest of its content
 * flush      whatever of that comes here too has come
 * keep       the content, then what is here and not in it; the other node lets go when that is on the disk
 * </pre>
 */
final class SessionTaker implements SessionFetcher {

    /** So many clients at a time make this node ask others. The rest are bounded by the listeners. */
    private static final int AT_ONCE = 128;

    private static final int FIRST_RETRY_MILLIS = 25;
    private static final int MAX_RETRY_MILLIS = 500;

    /** The time of a session that has not arrived completely. It is also its highest stamp, so any other session is newer. */
    private static final long INCOMPLETE = 1;

    private final Mesh mesh;
    private final OwnNode host;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int underWay;

    private record Offer(PeerNode peer, ResponseProto answer) {}

    private record Identity(long number, TopicFilter group) {
        Identity(SessionContent.Entry entry) {
            this(
                    entry.message().number(),
                    entry.share() == null ? null : entry.share().filter());
        }
    }

    SessionTaker(Mesh mesh) {
        this.mesh = mesh;
        this.host = mesh.host;
    }

    /** Tells the messages that a content does not have. */
    private static Predicate<SessionContent.Entry> lacking(SessionContent content) {
        Set<Identity> had = content.entries().stream()
                .filter(entry -> entry.message() != null)
                .map(Identity::new)
                .collect(Collectors.toSet());
        return entry -> entry.message() != null && !had.contains(new Identity(entry));
    }

    @Override
    public CompletionStage<Runnable> fetch(String clientId, boolean cleanStart) {
        CompletableFuture<Runnable> result = new CompletableFuture<>();
        long deadline = host.env().nanoTime() + 2 * mesh.terms().downTimeout().toNanos();
        Backoff backoff = new Backoff(host.env(), FIRST_RETRY_MILLIS, MAX_RETRY_MILLIS);
        host.thread().execute(() -> attempt(clientId, cleanStart, deadline, backoff, result));
        return result;
    }

    @Override
    public CompletableFuture<Optional<Command.Import>> describe(String clientId) {
        if (holders(clientId).isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        RequestProto.Builder request =
                PeerNode.request(RequestProto.Kind.DESCRIBE).setClientId(clientId);
        return CompletableFuture.completedFuture(clientId)
                .thenComposeAsync(
                        id -> inLine(() -> OwnNode.all(holders(id).stream()
                                .filter(PeerNode::isQuick)
                                .map(peer -> peer.ask(request, PeerNode.PATIENCE_MILLIS)))),
                        host.thread())
                .thenApply(answers -> answers.stream()
                        .map(SessionGiver::session)
                        .filter(Objects::nonNull)
                        .findFirst())
                .exceptionally(failure -> Optional.empty());
    }

    private List<PeerNode> holders(String clientId) {
        return mesh.peers()
                .filter(peer -> peer.announced.clients.containsKey(clientId))
                .toList();
    }

    @Override
    public void whenAnnounced(SessionLoop loop, Runnable then) {
        host.thread().execute(() -> mesh.told().thenRunAsync(then, loop::execute));
    }

    private void attempt(
            String clientId, boolean cleanStart, long deadline, Backoff backoff, CompletableFuture<Runnable> result) {
        mesh.turns
                .take(clientId)
                .thenAccept(turn -> (cleanStart ? endElsewhere(clientId) : resume(clientId, deadline))
                        .whenCompleteAsync(
                                (isDone, failure) -> {
                                    if (failure == null && isDone) {
                                        result.complete(turn);
                                        return;
                                    }
                                    turn.run();
                                    if (failure != null || host.env().nanoTime() - deadline > 0) {
                                        host.counters().add(Counter.HANDOVER_TIMEOUT);
                                        result.completeExceptionally(
                                                failure != null
                                                        ? failure
                                                        : new IllegalStateException(
                                                                "session transfer from another node timed out"));
                                    } else {
                                        host.thread()
                                                .schedule(
                                                        () -> attempt(clientId, cleanStart, deadline, backoff, result),
                                                        backoff.nextNanos(),
                                                        TimeUnit.NANOSECONDS);
                                    }
                                },
                                host.thread()));
    }

    private <T> CompletableFuture<T> inLine(Supplier<CompletableFuture<T>> step) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        if (underWay++ < AT_ONCE) {
            turn.complete(null);
        } else {
            waiting.add(() -> turn.complete(null));
        }
        return turn.thenCompose(now -> step.get())
                .whenCompleteAsync(
                        (done, failure) -> {
                            underWay--;
                            Optional.ofNullable(waiting.poll()).ifPresent(Runnable::run);
                        },
                        host.thread());
    }

    /** A session that is not known here, or whose node does not answer, ends when that hears of the new one. */
    private CompletableFuture<Boolean> endElsewhere(String clientId) {
        List<PeerNode> holders = holders(clientId);
        return holders.isEmpty()
                ? CompletableFuture.completedFuture(true)
                : inLine(() -> OwnNode.all(holders.stream()
                                .filter(PeerNode::isQuick)
                                .map(peer -> peer.ask(
                                        PeerNode.request(RequestProto.Kind.END).setClientId(clientId),
                                        PeerNode.PATIENCE_MILLIS)))
                        .thenApply(answers ->
                                answers.stream().noneMatch(answer -> answer != null && answer.getRefused())));
    }

    /** False if it is to be tried again. */
    private CompletableFuture<Boolean> resume(String clientId, long deadline) {
        PresenceProto own = mesh.inventory.of(clientId);
        if (own != null && own.getStamp() > INCOMPLETE) {
            return CompletableFuture.completedFuture(true);
        }
        Optional<PeerNode> absent = mesh.peers()
                .filter(peer -> mesh.terms().refusesAbsent() && peer.isAway() && peer.mayHaveSession(clientId))
                .findFirst();
        if (absent.isPresent()) {
            return CompletableFuture.failedFuture(new IllegalStateException("node " + absent.get().id
                    + ", which may have the session, is unreachable. Start it, or remove it from node_grpc_addrs"));
        }
        if (own != null) {
            // a crash has interrupted a transfer, so this session counts only if the other node has let go
            holders(clientId).forEach(holder -> mesh.giver.contest(holder, clientId));
            return CompletableFuture.completedFuture(
                    mesh.peers().noneMatch(peer -> !peer.isAway() && peer.mayHaveSession(clientId)));
        }
        return inLine(
                () -> host.env().nanoTime() - deadline > 0 ? CompletableFuture.completedFuture(false) : ask(clientId));
    }

    /** All are asked, since the news of a session may be slower than its client. */
    private CompletableFuture<Boolean> ask(String clientId) {
        long move = host.env().randomLong();
        RequestProto.Builder freeze =
                PeerNode.request(RequestProto.Kind.FREEZE).setClientId(clientId).setMove(move);
        return OwnNode.all(mesh.peers()
                        .filter(peer -> peer.isQuick() || !peer.isAway() && peer.mayHaveSession(clientId))
                        .map(peer -> (peer.mayHaveSession(clientId)
                                        ? peer.ask(freeze)
                                        : peer.ask(freeze, PeerNode.PATIENCE_MILLIS))
                                .thenApply(answer -> new Offer(peer, answer))))
                .thenCompose(offers -> {
                    boolean isSure = offers.stream()
                            .noneMatch(offer -> offer.answer == null
                                    ? offer.peer.mayHaveSession(clientId)
                                    : offer.answer.getRefused());
                    List<Offer> open = offers.stream()
                            .filter(offer -> offer.answer == null
                                    || !offer.answer.getSession().isEmpty())
                            .toList();
                    return open.stream()
                            .filter(offer -> isSure && offer.answer != null)
                            .max(Comparator.comparingLong(offer -> offer.answer.getStamp()))
                            .map(offer -> new Move(offer, move).run())
                            .orElse(CompletableFuture.completedFuture(isSure))
                            .whenCompleteAsync(
                                    (done, failure) -> open.forEach(
                                            offer -> offer.peer.ask(PeerNode.request(RequestProto.Kind.THAW)
                                                    .setMove(move))),
                                    host.thread());
                });
    }

    /** The way of one frozen session. Until its last step the other node has all of it. */
    private final class Move {
        private final PeerNode giver;
        private final long number;
        private final long stamp;
        private final boolean isLong;
        private final Command.Import described;
        private final Session session;
        private final Set<Long> unflushed = new HashSet<>();
        private final List<SessionPartProto> parts = new ArrayList<>();

        Move(Offer offer, long number) {
            this.giver = offer.peer;
            this.stamp = offer.answer.getStamp();
            this.isLong = offer.answer.getLongQueue();
            this.number = number;
            this.described = SessionGiver.session(offer.answer);
            session = host.shells().apply(described.clientId());
            session.loop().execute(() -> session.replicated(described.filters().size(), described.maxQueue()));
        }

        CompletableFuture<Boolean> run() {
            List<Supplier<CompletableFuture<?>>> plan = new ArrayList<>();
            plan.addAll(
                    isLong
                            ? List.of(() -> open(List.of()), this::copyBacklog, this::flush, this::subscribe)
                            : List.of(this::flush, () -> open(described.filters())));
            plan.addAll(List.of(this::announce, this::flush, this::copy, this::flush, this::keep));
            CompletableFuture<?> steps = CompletableFuture.completedFuture(null);
            for (Supplier<CompletableFuture<?>> step : plan) {
                steps = steps.thenComposeAsync(done -> step.get(), host.thread());
            }
            return steps.handleAsync(
                            (done, failure) -> failure == null
                                    ? finish()
                                    : mesh.giver
                                            .discard(session)
                                            .thenCompose(ended -> CompletableFuture.<Boolean>failedFuture(failure)),
                            host.thread())
                    .thenCompose(Function.identity());
        }

        private void require(boolean condition) {
            if (!condition) {
                throw new IllegalStateException("node " + giver.id + " did not transfer the session");
            }
        }

        private CompletableFuture<?> flush() {
            return mesh.flushes.next().thenAccept(missed -> {
                mesh.peers()
                        .map(peer -> peer.id)
                        .filter(node -> missed.get(node) == null
                                || !Collections.disjoint(missed.get(node), List.of(giver.id, host.id())))
                        .forEach(unflushed::add);
                require(!unflushed.contains(giver.id) && !missed.get(host.id()).contains(giver.id));
            });
        }

        private CompletableFuture<?> announce() {
            return OwnNode.all(mesh.peers()
                            .filter(peer -> peer == giver || peer.isQuick())
                            .map(peer -> peer.announcer.told()))
                    .thenRun(
                            () -> mesh.peers().filter(peer -> !peer.isQuick()).forEach(peer -> unflushed.add(peer.id)));
        }

        private CompletableFuture<?> open(List<Command.Filter> filters) {
            return host.behindMessages(session.loop(), done -> {
                        session.transfer().begin();
                        done.complete(null);
                    })
                    .thenCompose(done -> {
                        require(host.services().registry().getOrMake(session.clientId(), id -> session) == session);
                        // older than the one that it comes from, if both are there after a crash
                        return host.submit(new Command.Import(
                                host.services().node(),
                                session.clientId(),
                                Inventory.MOVE,
                                false,
                                INCOMPLETE,
                                BrokerState.NEVER_EXPIRES,
                                null,
                                0,
                                filters,
                                false,
                                described.maxQueue(),
                                host.env().currentTimeMillis(),
                                described.ownership(),
                                described.lastConnect(),
                                0));
                    })
                    .thenAcceptAsync(
                            reply -> {
                                require(reply instanceof CommandReply.Imported);
                                session.rebase(((CommandReply.Imported) reply).epoch());
                                session.persist();
                            },
                            session.loop()::execute);
        }

        private CompletableFuture<?> subscribe() {
            return host.<CommandReply>behindMessages(
                            session.loop(),
                            done -> host.services()
                                    .log()
                                    .submit(
                                            new Command.Subscribe(
                                                    host.services().node(),
                                                    session.clientId(),
                                                    session.epoch(),
                                                    session.nextCommandNumber(),
                                                    described.filters(),
                                                    false),
                                            done::complete))
                    .thenAccept(reply -> require(reply instanceof CommandReply.Subscribed subscribed
                            && !subscribed.grants().contains(CommandReply.Grant.LIMIT_REACHED)));
        }

        /** {@code previous} is null for the first part, which is not paced. */
        private CompletableFuture<SessionPartProto> fetch(RequestProto.Kind kind, SessionPartProto previous) {
            int bulkBytes = previous == null ? 0 : Math.max(PeerRequests.CHUNK_BYTES, previous.getSerializedSize());
            RequestProto.Builder request =
                    PeerNode.request(kind).setMove(number).addAllUnflushed(unflushed);
            return giver.transfer(request, bulkBytes).thenApply(answer -> {
                require(answer != null && !answer.getRefused());
                return answer.getPart();
            });
        }

        private CompletableFuture<?> copyBacklog() {
            CompletableFuture<Void> copied = new CompletableFuture<>();
            copyBacklog(null, copied);
            return copied;
        }

        /** Composing the futures of all parts would retain them, and overflow the stack at the end. */
        private void copyBacklog(SessionPartProto previous, CompletableFuture<Void> copied) {
            var unused = fetch(RequestProto.Kind.BACKLOG, previous)
                    .thenCompose(part -> {
                        SessionContent page = parse(part);
                        return store(transfer -> transfer.append(page)).thenApply(stored -> part);
                    })
                    .whenCompleteAsync(
                            (part, failure) -> {
                                if (failure != null) {
                                    copied.completeExceptionally(failure);
                                } else if (part.getLast()) {
                                    copied.complete(null);
                                } else {
                                    copyBacklog(part, copied);
                                }
                            },
                            host.thread());
        }

        private CompletableFuture<Void> copy() {
            return fetch(RequestProto.Kind.CONTENT, parts.isEmpty() ? null : parts.getLast())
                    .thenCompose(part -> {
                        parts.add(part);
                        return part.getLast() ? CompletableFuture.completedFuture(null) : copy();
                    });
        }

        private CompletableFuture<?> keep() {
            SessionPartProto.Builder whole = SessionPartProto.newBuilder();
            parts.forEach(whole::mergeFrom);
            parts.clear();
            SessionContent content = parse(whole.build());
            Predicate<SessionContent.Entry> isNewer = lacking(content);
            return store(transfer -> transfer.complete(content, isNewer));
        }

        /** Completes when a change is committed, and fails if the change returns false. */
        private CompletableFuture<Void> store(Predicate<SessionTransfer> change) {
            return host.behindMessages(session.loop(), done -> {
                if (change.test(session.transfer())) {
                    session.inbox().whenCommitted(() -> done.complete(null));
                } else {
                    done.completeExceptionally(new IllegalStateException(
                            "this node has no room for the session, which stays on node " + giver.id));
                }
            });
        }

        private SessionContent parse(SessionPartProto part) {
            try {
                return SessionParts.content(part);
            } catch (InvalidProtocolBufferException e) {
                throw new IllegalStateException("cannot parse the session received from node " + giver.id, e);
            }
        }

        /** If the other node does not hear this, it ends its session when it hears of the newer one. */
        private CompletableFuture<Boolean> finish() {
            host.counters().add(Counter.SESSION_ARRIVED);
            return mesh.giver
                    .claim(session, described.expirySeconds(), described.maxQueue())
                    .thenComposeAsync(
                            claimed -> {
                                mesh.inventory.renew(session.clientId(), stamp);
                                return giver.ask(PeerNode.request(RequestProto.Kind.TAKEN)
                                        .setMove(number));
                            },
                            host.thread())
                    .thenApply(answer -> true);
        }
    }
}

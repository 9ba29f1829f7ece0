package org.rmqtt.cluster.raft.server;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.cluster.raft.formation.Greeting;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way of commands to a leader elsewhere: a question over the network between nodes, with the term in which this node
 * knows that leader, so that none is taken that comes after that. The answer is the index that they have got in the log. One
 * question waits for its answer at a time, so that the order is kept. Used by one thread, but for {@link #relay}.
 *
 * <p>A leader that has died does not answer, and it takes an election time-out until another one is known. Who is told that
 * the outcome is unknown submits again, a few times only; so he is not told before another leader is known, or a way to this
 * one is found, or that time is over. If the link to the leader is cut, another node passes questions on.
 */
final class Forwarding {
    /** What a leader answers that has not appended. */
    static final long NO_PLACE = -1;

    /** What a node answers that does not reach the leader either. */
    private static final byte[] NO_WAY = {};

    private static final Logger LOG = LoggerFactory.getLogger(Forwarding.class);
    private static final long BACK_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A question that waits for longer may be on a link that silently drops traffic. */
    private static final long OVERDUE_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long PROBE_MILLIS = 700;

    private final Supplier<PeerNetwork> networks;
    private volatile CompletableFuture<Long> asked = CompletableFuture.completedFuture(NO_PLACE);
    private volatile boolean silent;
    private volatile boolean probing;
    /** The outcome whose request has failed last. */
    private volatile CompletableFuture<Long> failed;

    private PeerNetwork network;
    private RaftNode node;
    private long leader;
    private volatile long term;
    private volatile long sent;
    private long probed = System.nanoTime();
    private int probes;

    /** The node that passes questions on, or the leader itself. */
    private volatile long via;

    /** The way over a network; null while there is none. */
    Forwarding(Supplier<PeerNetwork> networks) {
        this.networks = networks;
    }

    /**
     * Sends commands to the node that leads.
     *
     * @return the log index they have got, {@link #NO_PLACE} if there is none, or a failure if that is unknown
     */
    CompletableFuture<Long> send(RaftNode current, long currentTerm, byte[] batch) {
        PeerNetwork now = networks.get();
        long leads = current.leader();
        if (now == null || leads == 0 || !now.peers().contains(leads)) {
            return CompletableFuture.completedFuture(NO_PLACE);
        }
        if (now != network || leads != leader || currentTerm != term) {
            via = leads;
        }
        network = now;
        node = current;
        leader = leads;
        term = currentTerm;
        silent = false;
        sent = System.nanoTime();
        CompletableFuture<Long> place = new CompletableFuture<>();
        asked = place;
        network.ask(via, via == leader ? Submitter.SUBJECT : Submitter.RELAY, question(batch))
                .thenApply(Forwarding::place)
                .whenComplete((index, failure) -> {
                    if (failure == null) {
                        place.complete(index);
                    } else {
                        LOG.debug(
                                "Node {} did not report the outcome of forwarded commands: {}",
                                via,
                                failure.toString());
                        if (asked == place) {
                            failed = place;
                        }
                    }
                });
        return place;
    }

    /** An answer with a place, or {@link #NO_PLACE}. */
    static byte[] answer(long place) {
        return ByteBuffer.allocate(Long.BYTES).putLong(place).array();
    }

    private static long place(byte[] answer) {
        if (answer.length == 0) {
            throw new IllegalStateException("the forwarding node cannot reach the leader");
        }
        return ByteBuffer.wrap(answer).getLong();
    }

    /**
     * Reads the term of a question; its commands follow.
     *
     * @throws IllegalArgumentException if there is none
     */
    static long term(ByteBuffer question) {
        if (question.remaining() < Long.BYTES) {
            throw new IllegalArgumentException("the forwarded request contains no commands");
        }
        return question.getLong();
    }

    private byte[] question(byte[] batch) {
        return ByteBuffer.allocate(Long.BYTES + batch.length)
                .putLong(term)
                .put(batch)
                .array();
    }

    /** Looks whether there is still something to wait for, and for a better way; now and then. */
    void look() {
        if (asked.isDone()) {
            if (node != null && !probing && via != leader && System.nanoTime() - probed > BACK_NANOS) {
                probe(leader);
            }
        } else if (!node.isAlive() || node.leader() != leader || node.term() != term) {
            unknown(asked, "the leader changed");
        } else if (isSilent()
                && System.nanoTime() - sent
                        > node.settings().raft().timeoutMax().toNanos()) {
            unknown(asked, "the leader is unreachable");
        } else if (isSilent() && !probing) {
            probe(nextWay());
        } else if (!probing && System.nanoTime() - sent > OVERDUE_NANOS && System.nanoTime() - probed > OVERDUE_NANOS) {
            checkWay();
        }
    }

    /** Tells a leader that is slow from a way that is silent. */
    private void checkWay() {
        CompletableFuture<Long> place = asked;
        reaches(via).thenAccept(isReached -> {
            if (!isReached && asked == place) {
                sent = System.nanoTime();
                silent = true;
            }
        });
    }

    private static void unknown(CompletableFuture<Long> place, String why) {
        place.completeExceptionally(new IllegalStateException(why));
    }

    /** The leader, and the others in turn. */
    private long nextWay() {
        List<Long> ways = new ArrayList<>(network.peers());
        ways.remove(leader);
        ways.add(0, leader);
        return ways.get(probes++ % ways.size());
    }

    private void probe(long way) {
        CompletableFuture<Long> place = asked;
        long inTerm = term;
        reaches(way).thenAccept(isReached -> {
            if (isReached && term == inTerm && !isInFlightOn(way)) {
                go(way);
                unknown(place, "timeout waiting for the leader");
            }
        });
    }

    private boolean isInFlightOn(long way) {
        return way == via && !asked.isDone() && failed != asked;
    }

    private boolean isSilent() {
        return silent || failed == asked;
    }

    /** Whether the leader answers that way. One at a time. */
    private CompletableFuture<Boolean> reaches(long way) {
        probing = true;
        probed = System.nanoTime();
        return (way == leader ? network.ask(leader, Greeting.SUBJECT, new byte[0]) : askThrough(way))
                .handle((answer, failure) -> failure == null && answer.length > 0)
                .thenApply(isReached -> {
                    // also after the probe's timeout: the way is slow, and the commands must not be sent again
                    if (isReached && isInFlightOn(way)) {
                        silent = false;
                    }
                    return isReached;
                })
                .toCompletableFuture()
                .copy()
                .completeOnTimeout(false, PROBE_MILLIS, TimeUnit.MILLISECONDS)
                .whenComplete((isReached, failure) -> probing = false);
    }

    private CompletionStage<byte[]> askThrough(long way) {
        EarlyElection election = node.earlyElection();
        long leads = leader;
        long inTerm = term;
        PeerNetwork peers = network;
        return peers.ask(way, Submitter.RELAY, question(new byte[0])).whenComplete((answer, failure) -> {
            if (failure == null && answer.length == 0) {
                election.suspect(leads, inTerm, peers);
            }
        });
    }

    private void go(long way) {
        if (via != way) {
            LOG.info("Forwarding commands for the leader to node {}", way);
            via = way;
        }
    }

    /** Passes a question of another node on to the leader of its term; one without commands asks whether that is reached. */
    CompletionStage<byte[]> relay(RaftNode current, PeerNetwork.Question question) {
        PeerNetwork now = networks.get();
        long leads = current == null || !current.isAlive() ? 0 : current.leader();
        ByteBuffer bytes = ByteBuffer.wrap(question.bytes());
        long itsTerm = term(bytes);
        boolean isSameTerm = itsTerm == (leads == 0 ? 0 : current.term());
        if (now == null
                || !isSameTerm
                || leads == question.fromNode()
                || !now.peers().contains(leads)) {
            return CompletableFuture.completedFuture(NO_WAY);
        }
        return (bytes.hasRemaining()
                        ? now.ask(leads, Submitter.SUBJECT, question.bytes())
                        : now.ask(leads, Greeting.SUBJECT, new byte[0]))
                .exceptionally(failure -> {
                    LOG.debug("Node {} did not respond to a forwarded request: {}", leads, failure.toString());
                    current.earlyElection().suspect(leads, itsTerm, now);
                    return NO_WAY;
                });
    }
}

package org.rmqtt.core.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.env.ClusterClock;
import org.rmqtt.core.env.ClusterClock.Rank;
import org.rmqtt.core.env.Futures;
import org.rmqtt.core.journal.StorageIdentity;
import org.rmqtt.core.node.Operations;
import org.rmqtt.wire.HeartbeatProto;
import org.rmqtt.wire.WitnessProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What nodes know about each other's clocks and storage. Heartbeats say it, and a node that is about to join asks for it. */
final class Witnesses {
    private static final Logger LOG = LoggerFactory.getLogger(Witnesses.class);
    private static final String SUBJECT = "rmqtt.witness";
    private static final long ANSWER_MILLIS = 1000;

    /** Only another node can reveal an outdated journal, and a busy machine may not answer in time. */
    private static final long FIRST_ANSWER_MILLIS = 10_000;

    private final ClusterClock clock;
    private final StorageIdentity storage;
    /** The nodes whose clocks are being measured. */
    private final Set<Long> measuring = ConcurrentHashMap.newKeySet();

    private volatile PeerNetwork network;

    Witnesses(ClusterClock clock, StorageIdentity storage) {
        this.clock = clock;
        this.storage = storage;
    }

    /** Answers on a network from now on; null for none. */
    void use(PeerNetwork newNetwork) {
        network = newNetwork;
        if (newNetwork != null) {
            answerOn(newNetwork);
        }
    }

    void answerOn(PeerNetwork peers) {
        peers.answer(SUBJECT, question -> answer(question.fromNode()));
    }

    private byte[] answer(long node) {
        StorageIdentity.Version known = storage.witnessed(node);
        return WitnessProto.newBuilder()
                .setWallMillis(clock.currentTimeMillis())
                .setClusterMillis(clock.agreedMillis())
                .setHasSessions(clock.hasSessions())
                .setStore(known.store())
                .setStoreVersion(known.version())
                .build()
                .toByteArray();
    }

    /** Adds this node's clock and storage to a heartbeat; the cluster's thread. */
    void describe(HeartbeatProto.Builder heartbeat) {
        StorageIdentity.Version own = storage.advance();
        heartbeat.setWallMillis(clock.currentTimeMillis()).setStore(own.store()).setStoreVersion(own.version());
    }

    /** A heartbeat has come; any thread. */
    void onHeartbeat(long node, HeartbeatProto heartbeat) {
        PeerNetwork current = network;
        if (heartbeat.getWallMillis() != 0 && !clock.confirm(node, heartbeat.getWallMillis()) && current != null) {
            measureOnce(current, node);
        }
        storage.witness(node, new StorageIdentity.Version(heartbeat.getStore(), heartbeat.getStoreVersion()));
    }

    private void measureOnce(PeerNetwork current, long node) {
        if (measuring.add(node)) {
            measure(current, node).whenComplete((witness, failure) -> measuring.remove(node));
        }
    }

    /** Measures a node's clock. The result is false if the node has not answered in time. */
    CompletableFuture<Boolean> measure(PeerNetwork current, long node) {
        return ask(current, node, clock.withTimeout(new CompletableFuture<>(), true, ANSWER_MILLIS))
                .thenApply(witness -> witness.getWallMillis() != 0);
    }

    /** Asks all other nodes. Completes when each has answered or failed, or after a timeout; later answers are ignored.
     *
     * @param loggedMillis the time of the shared state
     */
    CompletableFuture<Void> consult(long loggedMillis) {
        clock.lastLogged(loggedMillis);
        PeerNetwork current = network;
        if (current == null) {
            return Operations.DONE;
        }
        CompletableFuture<Boolean> answered = new CompletableFuture<>();
        CompletableFuture<?> timeout = CompletableFuture.allOf(
                clock.withTimeout(new CompletableFuture<>(), true, ANSWER_MILLIS),
                clock.withTimeout(answered, false, FIRST_ANSWER_MILLIS));
        return Futures.forAll(
                List.copyOf(current.peers()),
                (node, done) -> ask(current, node, timeout)
                        .thenAccept(witness -> {
                            storage.compare(
                                    node, new StorageIdentity.Version(witness.getStore(), witness.getStoreVersion()));
                            if (witness.getWallMillis() != 0) {
                                answered.complete(true);
                            }
                        })
                        .whenComplete((learnt, failure) -> done.run()));
    }

    /** Measures a node's clock. The round trip bounds the error, and may exceed the timeout in an overloaded process. */
    private CompletableFuture<WitnessProto> ask(PeerNetwork current, long node, CompletableFuture<?> timeout) {
        long start = clock.nanoTime();
        CompletableFuture<byte[]> response = current.ask(node, SUBJECT, new byte[0])
                .exceptionally(failure -> new byte[0])
                .toCompletableFuture();
        return response.applyToEither(timeout.thenApply(over -> new byte[0]), bytes -> {
            WitnessProto witness = parse(node, bytes);
            if (clock.nanoTime() - start <= TimeUnit.MILLISECONDS.toNanos(ANSWER_MILLIS)) {
                observe(node, witness);
            }
            return witness;
        });
    }

    /** Earlier releases send their system clock as {@code wall_millis}, so {@code cluster_millis} has precedence. */
    private void observe(long node, WitnessProto witness) {
        if (witness.getClusterMillis() != 0) {
            clock.observe(node, witness.getClusterMillis(), Rank.SYNCHRONIZED);
        } else {
            Rank rank = witness.getHasSessions() ? Rank.STARTING_WITH_SESSIONS : Rank.STARTING;
            clock.observe(node, witness.getWallMillis(), rank);
        }
    }

    /** The response is empty if the request has failed. */
    private static WitnessProto parse(long node, byte[] response) {
        try {
            return WitnessProto.parseFrom(response);
        } catch (InvalidProtocolBufferException e) {
            LOG.error("Cannot parse the response from node {}: {}", node, e.getMessage());
            return WitnessProto.getDefaultInstance();
        }
    }
}

package org.rmqtt.core.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.cluster.failover.ReplicaManager;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.DiskReplyProto;
import org.rmqtt.wire.DiskReportProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node with a slow disk asks the others whether they can do without it. It cannot tell by itself, because its state stops with its log.
 * Unlike heartbeats, these requests continue after it has been declared down. Thread-safe.
 */
final class DiskReports {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReports.class);
    private static final String SUBJECT = "rmqtt.disk";
    private static final long EXPIRY_MILLIS = 3000;

    /** A disk is much faster if its latency is at most this part. */
    private static final int FASTER = 4;

    private final Environment env;
    private final StateReplica replica;
    private final PeerHub hub;
    private final ReplicaManager replicas;
    private final LongPredicate isServingWithin;
    private final Map<Long, Received<DiskReportProto>> reports = new ConcurrentHashMap<>();
    private final Map<Long, Received<DiskReplyProto>> replies = new ConcurrentHashMap<>();
    private final Set<Long> inFlight = ConcurrentHashMap.newKeySet();
    private final Set<NodeRef> declaring = ConcurrentHashMap.newKeySet();
    private volatile @Nullable PeerNetwork network;

    private record Received<T>(T message, long nanos) {}

    /** {@code isServingWithin} tells whether this node is a serving member whose disks have at most a given latency, in ms. */
    DiskReports(
            Environment env,
            StateReplica replica,
            PeerHub hub,
            ReplicaManager replicas,
            LongPredicate isServingWithin) {
        this.env = env;
        this.replica = replica;
        this.hub = hub;
        this.replicas = replicas;
        this.isServingWithin = isServingWithin;
    }

    void use(@Nullable PeerNetwork newNetwork) {
        network = newNetwork;
        if (newNetwork != null) {
            newNetwork.answer(SUBJECT, this::onRequest);
        }
    }

    private <T> Map<Long, T> recent(Map<Long, Received<T>> received) {
        long now = env.nanoTime();
        received.values().removeIf(each -> TimeUnit.NANOSECONDS.toMillis(now - each.nanos()) > EXPIRY_MILLIS);
        Map<Long, T> messages = new TreeMap<>();
        received.forEach((node, each) -> messages.put(node, each.message()));
        return messages;
    }

    // ---- on the slow node

    /** Sends a report to each node that has none in flight. */
    void send(DiskReportProto report) {
        PeerNetwork current = network;
        if (current == null) {
            return;
        }
        for (long node : current.peers()) {
            if (inFlight.add(node)) {
                // an empty reply says no
                CompletableFuture<byte[]> reply = current.ask(node, SUBJECT, report.toByteArray())
                        .exceptionally(failure -> new byte[0])
                        .toCompletableFuture();
                Future<?> unused =
                        env.withTimeout(reply, new byte[0], EXPIRY_MILLIS).thenAccept(bytes -> onReply(node, bytes));
            }
        }
    }

    private void onReply(long node, byte[] bytes) {
        inFlight.remove(node);
        try {
            replies.put(node, new Received<>(DiskReplyProto.parseFrom(bytes), env.nanoTime()));
        } catch (InvalidProtocolBufferException e) {
            LOG.error("Cannot parse the response from node {}: {}", node, e.getMessage());
        }
    }

    /** The replies of the members with much faster disks. */
    Map<Long, DiskReplyProto> fasterNodes() {
        Map<Long, DiskReplyProto> faster = recent(replies);
        faster.values().removeIf(reply -> !reply.getIsFaster());
        return faster;
    }

    // ---- on the other nodes

    private byte[] onRequest(PeerNetwork.Question request) {
        try {
            return onReport(request.fromNode(), DiskReportProto.parseFrom(request.bytes()))
                    .toByteArray();
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalArgumentException("invalid disk report", e);
        }
    }

    private DiskReplyProto onReport(long node, DiskReportProto report) {
        reports.put(node, new Received<>(report, env.nanoTime()));
        long limitMillis = report.getLatencyMillis() / FASTER;
        if (!isServingWithin.test(limitMillis)) {
            return DiskReplyProto.getDefaultInstance();
        }
        NodeRef withdrawn = new NodeRef(node, report.getWithdrawnIncarnation());
        if (withdrawn.equals(hub.peer(node)) && declaring.add(withdrawn)) {
            LOG.warn("Node {} is declared down: {}", node, report.getFailure());
            ReplyHandler done = reply -> declaring.remove(withdrawn);
            replica.submit(new Command.NodeDown(withdrawn, env.currentTimeMillis()), done);
        }
        return DiskReplyProto.newBuilder()
                .setIsFaster(true)
                .setHasReplicas(hasReplicasWithout(node, limitMillis))
                .build();
    }

    private boolean hasReplicasWithout(long slowNode, long limitMillis) {
        Map<Long, DiskReportProto> slow = recent(reports);
        slow.values().removeIf(report -> report.getLatencyMillis() <= limitMillis);
        Set<Long> fast = Stream.concat(
                        Stream.of(replicas.ownNode()), hub.peers().stream().map(NodeRef::id))
                .filter(node -> !slow.containsKey(node))
                .collect(Collectors.toSet());
        ClusterCapacity capacity = replicas.journal().clusterCapacity();
        return fast.stream().filter(node -> !capacity.of(node).rejects()).count()
                        >= replicas.policy().minReplicas()
                && replica.copies().keySet().stream()
                        .filter(nodes -> nodes.contains(slowNode))
                        .allMatch(nodes -> nodes.stream().anyMatch(fast::contains));
    }

    boolean hasReports() {
        return !recent(reports).isEmpty();
    }

    /** The failed disks of other nodes. Only the first healthy member lists them, so that each raises one alarm. */
    Map<Long, String> failures() {
        Map<Long, String> failures = new TreeMap<>();
        recent(reports).forEach((node, report) -> failures.put(node, report.getFailure()));
        failures.values().removeIf(String::isEmpty);
        boolean isFirst = hub.peers().stream()
                .allMatch(peer -> peer.id() > replicas.ownNode() || failures.containsKey(peer.id()));
        return isFirst ? failures : Map.of();
    }
}

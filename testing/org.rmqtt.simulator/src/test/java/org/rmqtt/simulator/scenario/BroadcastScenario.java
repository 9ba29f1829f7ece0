package org.rmqtt.simulator.scenario;

import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.PeerListener;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.core.broadcast.BroadcastNode;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** Steps for scenarios on a broadcast cluster. */
abstract class BroadcastScenario extends ClusterScenario {
    private static final Broadcast.Terms TERMS =
            new Broadcast.Terms("test", Duration.ofSeconds(30), false, 8, 100_000, 1L << 30, Duration.ofDays(1));

    /** Those with which nodes join. */
    Broadcast.Terms terms = TERMS;

    private final Map<Long, Port> ports = new TreeMap<>();

    /** Whether frames are lost without notice. */
    boolean dropsFrames;

    /** The pairs of nodes between which requests wait, each with the end of that wait. Frames still pass. */
    private final Map<Set<Long>, CompletableFuture<Void>> delays = new HashMap<>();

    /** The pairs of nodes that cannot reach each other. */
    private final Set<Set<Long>> partitions = new HashSet<>();

    /** Starts a broadcast cluster of three nodes. */
    final void startBroadcast(long seed) {
        create(seed, SimCluster.Settings.of(3));
        startBroadcast();
    }

    /** The same on three machines that have been created. */
    final void startBroadcast() {
        cluster.nodes().forEach(SimNode::startStandalone);
        cluster.start();
        List<Long> nodes = List.of(1L, 2L, 3L);
        nodes.forEach(node -> broadcast(node).join(ports.computeIfAbsent(node, Port::new), terms));
        ports.values().forEach(port -> port.peers().forEach(port::reconnect));
        until(
                "all nodes have met",
                () -> nodes.stream().allMatch(node -> broadcast(node).gauges().get("cluster.nodes") == 3));
    }

    final void delayRequests(long one, long other) {
        delays.put(Set.of(one, other), new CompletableFuture<>());
    }

    final void releaseRequests(long one, long other) {
        delays.remove(Set.of(one, other)).complete(null);
    }

    final void partition(long one, long other) {
        partitions.add(Set.of(one, other));
    }

    final void heal(long one, long other) {
        partitions.remove(Set.of(one, other));
        if (ports.containsKey(one) && ports.containsKey(other)) {
            ports.get(one).reconnect(other);
            ports.get(other).reconnect(one);
        }
    }

    final void leave(long node) {
        broadcast(node).leave();
        ports.remove(node);
    }

    /** Starts the plug-in of a running node. */
    final void enter(long node) {
        Port port = new Port(node);
        ports.put(node, port);
        broadcast(node).join(port, terms);
        port.peers().forEach(peer -> heal(node, peer));
        settle();
    }

    /** Shuts a node down gracefully. */
    final void stop(long node) {
        leave(node);
        terminate(node);
    }

    /** Starts a process without the plug-in. */
    final void boot(long node) {
        cluster.node(node).startStandalone();
        until("node " + node + " is ready", cluster.node(node)::isReady);
    }

    final BroadcastNode broadcast(long node) {
        return broker(node).broadcast();
    }

    /** The network of the broadcast plug-in on one node: reliable unless the scenario says otherwise. */
    private final class Port implements PeerNetwork {
        private final long id;
        private final SimExecutor thread;
        private PeerListener listener;
        private final Map<String, Function<Question, CompletionStage<byte[]>>> answerers = new HashMap<>();

        Port(long id) {
            this.id = id;
            this.thread = cluster.node(id).process().newThread("network");
        }

        private boolean deliver(long node, Consumer<Port> arrival) {
            Port other = ports.get(node);
            if (other == null || ports.get(id) != this || partitions.contains(Set.of(id, node))) {
                return false;
            }
            other.thread.execute(() -> arrival.accept(other));
            return true;
        }

        @Override
        public void listen(PeerListener newListener) {
            listener = newListener;
        }

        @Override
        public Collection<Long> peers() {
            return cluster.nodes().stream()
                    .map(SimNode::id)
                    .filter(node -> node != id)
                    .toList();
        }

        @Override
        public boolean send(long node, int lane, byte[] frame) {
            return dropsFrames || deliver(node, other -> other.listener.onFrame(id, lane, frame));
        }

        @Override
        public boolean reply(long node, int lane, byte[] frame) {
            return deliver(node, other -> other.listener.onReply(id, lane, frame));
        }

        @Override
        public void reconnect(long node) {
            deliver(node, other -> thread.execute(() -> listener.onReady(node, 0, true)));
        }

        @Override
        public CompletionStage<byte[]> ask(long node, String subject, byte[] question) {
            CompletableFuture<Void> delay = delays.get(Set.of(id, node));
            if (delay != null) {
                return delay.thenCompose(released -> ask(node, subject, question));
            }
            CompletableFuture<Port> arrived = new CompletableFuture<>();
            if (!deliver(node, arrived::complete)) {
                arrived.completeExceptionally(new IOException("node " + node + " is unreachable"));
            }
            return arrived.thenCompose(other -> other.answerers.get(subject).apply(new Question(id, question)));
        }

        @Override
        public void answerLater(String subject, Function<Question, CompletionStage<byte[]>> newAnswerer) {
            answerers.put(subject, newAnswerer);
        }
    }
}

package org.rmqtt.simulator.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.simulator.kernel.SimLoop;
import org.rmqtt.simulator.world.Pace;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.KeptProto;

/**
 * A scenario in which the script decides when a node is declared down, because no node leads the log. Its clients read their sockets only
 * while the script {@linkplain #receive receives}, so that messages stay in their sessions. {@code -Drmqtt.test.seed=N} gives another
 * order of events.
 */
abstract class ScriptedScenario extends ClusterScenario {
    /** Enough clients that each other node holds replicas of some. */
    static final List<String> CLIENTS =
            IntStream.range(0, 20).mapToObj(i -> "c" + i).toList();

    /** Longer than a few round trips and the opening of a lane, and far shorter than any timeout. */
    private static final long PROPAGATION_MILLIS = 150;

    private static final long TIMEOUT_MILLIS = 60_000;

    private final Map<String, SimClient> clients = new HashMap<>();

    /** How many deliveries of each client {@link #receive} has returned. */
    private final Map<String, Integer> consumed = new HashMap<>();

    /** What heals each isolated node, and each muted path. */
    private final Map<List<Long>, Runnable> repairs = new HashMap<>();

    // ---- nodes

    /** Creates machines with a session storage, on which nothing runs yet. */
    final SimCluster create(SimCluster.Settings settings) {
        create(Long.getLong("rmqtt.test.seed", 1), settings);
        cluster.network().setSpikes(false);
        cluster.log().useExternalLeader();
        return cluster;
    }

    /** The same without a session storage. */
    final SimCluster create(int nodes) {
        create(SimCluster.Settings.of(nodes)).nodes().forEach(SimNode::disableStorage);
        return cluster;
    }

    /** Starts a cluster without a session storage. */
    final void start(int nodes) {
        create(nodes).start();
        propagate();
    }

    /** Lets everything arrive that is in flight. */
    final void propagate() {
        cluster.scheduler().runFor(PROPAGATION_MILLIS);
    }

    /** As {@link #until}, for a condition that is expensive or runs events itself. */
    final void poll(String what, BooleanSupplier condition) {
        long deadline = cluster.scheduler().millis() + TIMEOUT_MILLIS;
        while (!condition.getAsBoolean()) {
            assertThat(cluster.scheduler().millis()).as("waiting until " + what).isLessThan(deadline);
            propagate();
        }
    }

    /** Cuts a node off from the log and from all other nodes. Its process keeps running. */
    final void isolate(long node) {
        List<Runnable> cuts =
                List.of(cluster.partition(List.of(node)), cluster.log().disconnect(node));
        repairs.put(List.of(node), () -> cuts.forEach(Runnable::run));
    }

    /** Undoes {@link #isolate}. */
    final void reconnect(long node) {
        repairs.remove(List.of(node)).run();
    }

    /** Silently drops what one node sends to another. */
    final void mute(long from, long to) {
        repairs.put(List.of(from, to), cluster.network().cutLanes(from, to));
    }

    /** Undoes {@link #mute}. */
    final void unmute(long from, long to) {
        repairs.remove(List.of(from, to)).run();
    }

    /** Kills the process of a node, and starts another one. */
    final void beginRestart(long node) {
        cluster.node(node).kill();
        if (repairs.containsKey(List.of(node))) {
            reconnect(node);
        }
        cluster.node(node).start();
        until("node " + node + " has booted", () -> cluster.node(node).applier() != null);
    }

    /** The same, and waits until the node is a member. */
    final void restart(long node) {
        beginRestart(node);
        awaitMember(node);
    }

    /** Stops the cluster plug-in of a node, and waits until the node has left. */
    final void leave(long node, boolean drains) {
        until("node " + node + " is ready", cluster.node(node)::isReady);
        cluster.node(node).stopPlugin(drains);
        until("node " + node + " has left", cluster.node(node)::isReady);
    }

    /** Whether a node is a member, with the incarnation that the log has for it. */
    final boolean isMember(long node) {
        return broker(node) != null
                && broker(node).cluster().isMember()
                && broker(node).cluster().isSettled()
                && broker(node).cluster().hub().own().equals(incarnation(node));
    }

    final void awaitMember(long node) {
        until("node " + node + " is a member", () -> isMember(node));
    }

    /** The records that are durable on the disk of a node. */
    final List<KeptProto> records(long node) {
        return cluster.node(node).disk().durableRecords().stream()
                .map(MemoryJournal::parse)
                .toList();
    }

    // ---- the log

    /** The time for a command that no node submits. */
    final long now() {
        return cluster.log().state().stampMillis();
    }

    /** Commits {@code NodeDown}, and returns before any node has applied it. */
    final void commitDown(NodeRef node) {
        cluster.log().append(new Command.NodeDown(node, now()));
    }

    /** The same, and lets the nodes react. */
    final void declareDown(NodeRef node) {
        commitDown(node);
        propagate();
    }

    /** Waits until a node has applied all that is committed now. */
    final void awaitApplied(long node) {
        long index = cluster.log().state().applied();
        until(
                "node " + node + " has applied " + index,
                () -> broker(node).cluster().stateMachine().applied() >= index);
    }

    /** The committed state of a client, or null. */
    final ClientRecord state(String client) {
        return cluster.log().state().client(client);
    }

    final long owner(String client) {
        return state(client).owner().id();
    }

    /** Those of {@link #CLIENTS} that a node owns. */
    final List<String> ownedBy(long node) {
        return CLIENTS.stream().filter(client -> owner(client) == node).toList();
    }

    /** Waits until each session has two replicas, one of them on its primary, and none on an isolated node. */
    final void awaitReplicas(List<String> ids) {
        for (String client : ids) {
            until(client + " has two replicas", () -> {
                List<Long> replicas = state(client).inbox().copies();
                return replicas.size() == 2
                        && replicas.contains(owner(client))
                        && replicas.stream().noneMatch(node -> repairs.containsKey(List.of(node)));
            });
        }
        propagate();
    }

    // ---- clients

    /** The client with an identifier. A new one has a persistent session. */
    final SimClient client(String id) {
        return client(id, false);
    }

    final SimClient client(String id, boolean isClean) {
        return clients.computeIfAbsent(
                id, key -> new SimClient(cluster, id, isClean).withLatency(100).withRetryInterval(Duration.ofHours(1)));
    }

    /** Clients connect to a node, subscribe, and stop reading. */
    final void subscribers(List<String> ids, long node, String filter, QoS qos) {
        for (String id : ids) {
            client(id).connect(cluster.node(node), 0);
            client(id).setPace(Pace.UNLIMITED);
            client(id).subscribe(filter, qos);
        }
        for (String id : ids) {
            until(id + " has a SUBACK", client(id)::isQuiet);
            client(id).setPace(Pace.STALLED);
        }
    }

    /** The same for the topic {@code t} with QoS 1. */
    final void subscribers(List<String> ids, long node) {
        subscribers(ids, node, "t", QoS.AT_LEAST_ONCE);
    }

    final void subscriber(String id, long node) {
        subscribers(List.of(id), node);
    }

    /** A subscriber with a clean session. */
    final void cleanSubscriber(String id, long node, String filter, QoS qos) {
        subscribers(List.of(client(id, true).id()), node, filter, qos);
    }

    /** The same with QoS 2. */
    final void cleanSubscriber(String id, long node, String filter) {
        cleanSubscriber(id, node, filter, QoS.EXACTLY_ONCE);
    }

    /** Clients connect to a node and read nothing. Returns when their claims are committed; the sessions may still be in transit. */
    final void move(List<String> ids, long node) {
        long before = cluster.log().state().applied();
        ids.forEach(id -> beginMove(id, node));
        ids.forEach(id -> until(
                id + " is at node " + node, () -> owner(id) == node && state(id).epoch() > before));
    }

    final void move(String id, long node) {
        move(List.of(id), node);
    }

    final void beginMove(String id, long node) {
        client(id).setPace(Pace.STALLED);
        client(id).connect(cluster.node(node), 0);
    }

    /** Clients disconnect, and the log knows it. */
    final void disconnect(List<String> ids) {
        ids.forEach(id -> client(id).disconnect());
        ids.forEach(id -> until(id + " is offline", () -> !state(id).isOnline()));
        propagate();
    }

    final boolean hasSession(String id, long node) {
        return broker(node).registry().get(id) != null;
    }

    /** Whether a session, or its content, has yet to arrive at a node. */
    final boolean isRecovering(String id, long node) {
        return !hasSession(id, node)
                || broker(node).registry().get(id).residence().isRecovering();
    }

    /** Waits until a session is complete at its primary. */
    final void awaitSession(String id) {
        until(id + " has its session", () -> !isRecovering(id, owner(id)));
    }

    /**
     * A client reads and acknowledges what its session at a node holds, and returns the payloads. It connects there if it has to, but
     * only when the session is complete, so that the CONNECT repairs nothing.
     */
    final List<String> receive(String id, long node) {
        until(id + " is complete on node " + node, () -> !isRecovering(id, node));
        SimClient client = client(id);
        if (!isAttached(client, node)) {
            until("node " + node + " accepts clients", cluster.node(node)::isReady);
            beginMove(id, node);
        }
        client.setPace(Pace.UNLIMITED);
        until(id + " is connected", client::isConnected);
        int count;
        do {
            count = client.deliveries().size();
            propagate();
        } while (client.deliveries().size() > count);
        client.setPace(Pace.STALLED);
        List<String> fresh = client.received().subList(consumed.getOrDefault(id, 0), count);
        consumed.put(id, count);
        return fresh;
    }

    private boolean isAttached(SimClient client, long node) {
        if (!client.hasSocket() || client.isBrokerSilent()) {
            return false;
        }
        SimClient.Visit visit = client.visits().get(client.visits().size() - 1);
        return visit.node() == node
                && visit.brokerEndMillis() > cluster.scheduler().millis();
    }

    /** A client gets exactly these further messages from its session at a node. */
    final void expectAt(String id, long node, String... texts) {
        List<String> received = new ArrayList<>();
        poll(id + " has received " + List.of(texts) + " at node " + node, () -> {
            received.addAll(receive(id, node));
            return received.size() >= texts.length;
        });
        assertThat(received).as(id).containsExactly(texts);
    }

    // ---- messages

    /** A QoS 1 message for the topic {@code t}. */
    final Message message(String text) {
        return message(text, QoS.AT_LEAST_ONCE, Origin.Kind.CUSTOM, 0);
    }

    /** A message for the topic {@code t}; with the number 0 it gets one when it is routed. */
    final Message message(String text, QoS qos, Origin.Kind kind, long number) {
        Origin origin = new Origin(kind, 1, "p", null, null);
        return new Message("t", text.getBytes(UTF_8), qos, false, MessageProperties.NONE, origin, now(), number);
    }

    private <T> CompletableFuture<T> onLoop(long node, Function<LoopDelivery, T> action) {
        SimLoop loop = cluster.node(node).process().loop(0);
        return CompletableFuture.supplyAsync(
                () -> action.apply(broker(node).nodeDelivery().on(loop)), loop);
    }

    /** Routes a message as the next task of a node's first loop; completes when its publisher would be acknowledged. */
    final CompletableFuture<Void> submit(long node, Message message) {
        CompletableFuture<Void> accepted = new CompletableFuture<>();
        SimLoop loop = cluster.node(node).process().loop(0);
        loop.execute(() -> {
            Ticket ticket = broker(node).nodeDelivery().on(loop).route(message).ticket();
            if (ticket == null) {
                accepted.complete(null);
            } else {
                ticket.whenDone(() -> accepted.complete(null));
            }
        });
        return accepted;
    }

    /** Routes a message, which may never be acknowledged, and lets it reach all reachable nodes. */
    final void route(long node, Message message) {
        var unused = submit(node, message);
        propagate();
    }

    final void route(long node, String text) {
        route(node, message(text));
    }

    /** The same on node 1. */
    final void route(String text) {
        route(1, text);
    }

    /** Routes a QoS 2 message, and returns the members of shared groups that are to get it. */
    final List<SharedPick> pick(long node, Message message) {
        return await(onLoop(node, delivery -> delivery.route(message).picked()));
    }

    /** The publisher of a QoS 2 message retransmits it to a node; these members were picked for it. */
    final void repeat(long node, Message message, List<SharedPick> picked) {
        await(onLoop(node, delivery -> {
            delivery.follow(picked);
            return delivery.routeAgain(message);
        }));
    }
}

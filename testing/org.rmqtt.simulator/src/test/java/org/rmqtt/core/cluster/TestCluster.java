package org.rmqtt.core.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;

/** Real brokers on one {@link Scheduler}, joined by a {@link TestNet}. Simulated time passes only while a test waits. */
final class TestCluster {
    /** Enough clients that each other node holds replicas of some. */
    static final List<String> CLIENTS =
            IntStream.range(0, 20).mapToObj(i -> "c" + i).toList();

    final Scheduler scheduler = TestScheduler.create();
    private final SimProcess infrastructure = new SimProcess(scheduler, "infrastructure", 0);
    private final Map<Long, TestNode> nodes = new TreeMap<>();
    private final TestNet net = new TestNet(scheduler, infrastructure);
    private long claims;

    private TestCluster() {}

    /** So many members, numbered from 1. */
    TestCluster(int size) {
        start(size);
        nodes.keySet().forEach(this::join);
        hop();
    }

    /** So many nodes that follow the log and have not joined. */
    static TestCluster unjoined(int size) {
        TestCluster cluster = new TestCluster();
        cluster.start(size);
        return cluster;
    }

    private void start(int size) {
        LongStream.rangeClosed(1, size).forEach(this::put);
    }

    private void put(long id) {
        nodes.put(id, new TestNode(scheduler, id));
        net.add(node(id));
    }

    TestNet net() {
        return net;
    }

    Collection<TestNode> all() {
        return nodes.values();
    }

    TestNode node(long id) {
        return nodes.get(id);
    }

    /** An empty disk, which outlives the processes that use it. */
    TestDisk newDisk() {
        return new TestDisk(infrastructure.newThread("disk"));
    }

    /** The incarnation of a node; null unless it is a member. */
    NodeRef ref(long id) {
        return node(id).cluster.member();
    }

    /** What the committed log says of a client, or null. */
    ClientRecord client(String id) {
        return net.committed.client(id);
    }

    long owner(String client) {
        return client(client).owner().id();
    }

    /** Those of {@link #CLIENTS} that a node owns. */
    List<String> ownedBy(long node) {
        return CLIENTS.stream().filter(client -> owner(client) == node).toList();
    }

    // ---- clients

    /** A client with a persistent session connects to a node and subscribes to {@code t}. */
    void connect(String client, long node) {
        apply(claim(client, node));
        subscribe(client, "t", QoS.AT_LEAST_ONCE);
    }

    /** The command of a CONNECT with a persistent session. */
    Command claim(String client, long node) {
        node(node).open(client);
        return new Command.Claim(ref(node), client, ++claims, false, BrokerState.NEVER_EXPIRES, null, 100, 1);
    }

    /** A client with a clean session connects to a node and subscribes with QoS 2. */
    void connectClean(String client, long node, String filter) {
        connectClean(client, node, filter, QoS.EXACTLY_ONCE);
    }

    void connectClean(String client, long node, String filter, QoS qos) {
        node(node).open(client);
        apply(new Command.Claim(ref(node), client, ++claims, true, 0, null, 100, 1));
        subscribe(client, filter, qos);
    }

    void subscribe(String client, String filter, QoS qos) {
        List<Command.Filter> filters =
                List.of(new Command.Filter(TopicFilter.parse(filter).orElseThrow(), SubscriptionOptions.of(qos)));
        ClientRecord record = client(client);
        apply(new Command.Subscribe(
                record.owner(), client, record.epoch(), record.subscriptions().size() + 1, filters, false));
    }

    /** A client with a persistent session disconnects. */
    void disconnect(String client) {
        ClientRecord record = client(client);
        apply(new Command.Disconnected(record.owner(), client, record.epoch(), BrokerState.NEVER_EXPIRES, false, 1));
    }

    /** A QoS 1 message to {@code t}. */
    static Message message(String text) {
        return message(text, QoS.AT_LEAST_ONCE, Origin.Kind.CUSTOM, 0);
    }

    /** A message to {@code t}; with the number 0 it gets one when it is routed. */
    static Message message(String text, QoS qos, Origin.Kind kind, long number) {
        Origin origin = new Origin(kind, 1, "p", null, null);
        return new Message("t", text.getBytes(UTF_8), qos, false, MessageProperties.NONE, origin, 1, number);
    }

    /** Publishes a message on node 1; returns when it has reached all reachable nodes, and so have their answers. */
    void route(String text) {
        route(1, text);
    }

    /** The same on any node. */
    void route(long nodeId, String text) {
        node(nodeId).publish(message(text));
        hop();
    }

    /** Publishes a message on node 1 right after that has applied a command, before its loop is told. */
    void routeAt(Command command, String text) {
        node(1).loop().thread().setStalled(true);
        node(1).publish(message(text));
        net.commit(command);
        net.awaitApplied();
        node(1).loop().thread().setStalled(false);
        settle();
    }

    /** Checks that a session on a node gets exactly these messages, and consumes them. */
    void awaitHeld(String client, long node, String... texts) {
        until(client + " is complete on node " + node, () -> !node(node).isAwaited(client));
        List<String> held = new ArrayList<>();
        until(client + " has got " + List.of(texts) + " on node " + node, () -> {
            held.addAll(node(node).take(client));
            return held.size() >= texts.length;
        });
        hop();
        held.addAll(node(node).take(client));
        assertThat(held).as(client).containsExactly(texts);
    }

    /** Returns when each session has two replicas, one of them on its primary. */
    void awaitReplicas(List<String> clients) {
        for (String client : clients) {
            until(client + " has two replicas", () -> {
                List<Long> replicas = client(client).inbox().copies();
                return replicas.size() == 2
                        && replicas.contains(owner(client))
                        && replicas.stream().noneMatch(node -> net.place(node).isDead);
            });
        }
        hop();
    }

    // ---- the log

    /** Applies a command on all nodes that follow the log. What it sets off may still be in flight. */
    void apply(Command command) {
        net.commit(command);
        settle();
    }

    /** Applies a command; one node does so after the others have sent what follows from it, and its loop later still. */
    void applyLateOn(long nodeId, Command command) {
        SimExecutor loop = node(nodeId).loop().thread();
        loop.setStalled(true);
        net.place(nodeId).isDead = true;
        net.commit(command);
        hop();
        net.onApplier(() -> {
            net.place(nodeId).isDead = false;
            net.applyMissed(nodeId, Integer.MAX_VALUE / 2);
        });
        loop.setStalled(false);
        settle();
    }

    // ---- waiting

    /** Returns when what was submitted has been applied, and each loop has run the tasks that it had then. */
    void settle() {
        net.awaitApplied();
        all().stream().filter(node -> node.process.isRunning()).forEach(TestNode::settle);
    }

    /** Returns when only timers are left. */
    void hop() {
        TestScheduler.runUntil(
                scheduler,
                "all nodes are idle",
                () -> infrastructure.isIdle() && all().stream().allMatch(node -> node.process.isIdle()));
    }

    void until(String what, BooleanSupplier condition) {
        TestScheduler.poll(scheduler, what, condition);
    }

    <T> T await(CompletionStage<T> stage) {
        return TestScheduler.await(scheduler, stage);
    }

    /** Runs a part of a test while a call blocks. The call cannot return before that part has ended. */
    void during(Runnable blockingCall, Runnable meanwhile) {
        boolean[] hasRun = new boolean[1];
        scheduler.after(0, () -> {
            meanwhile.run();
            hasRun[0] = true;
        });
        blockingCall.run();
        assertThat(hasRun[0]).as("the call has blocked").isTrue();
    }

    // ---- nodes

    /** Returns when the node is a member. */
    void join(long nodeId) {
        net.connect(nodeId);
        awaitMember(nodeId);
    }

    void awaitMember(long nodeId) {
        until("node " + nodeId + " is a member", () -> ref(nodeId) != null);
    }

    /** Returns when a node that was declared down is a member again. */
    void awaitReturn(NodeRef before) {
        until(
                "node " + before.id() + " is back",
                () -> ref(before.id()) != null && !ref(before.id()).equals(before));
    }

    /** See {@link TestNet#kill}. */
    void kill(long nodeId) {
        net.kill(nodeId);
    }

    /** Replaces the process of a node; returns when the new one is a member. */
    void restart(long nodeId) {
        restart(nodeId, fresh -> {});
    }

    /** The same; the new process is prepared before it joins. */
    void restart(long nodeId, Consumer<TestNode> prepare) {
        beginRestart(nodeId, prepare);
        awaitMember(nodeId);
    }

    /** The same, but returns when the new process begins to join. */
    void beginRestart(long nodeId, Consumer<TestNode> prepare) {
        kill(nodeId);
        node(nodeId).process.kill();
        put(nodeId);
        prepare.accept(node(nodeId));
        net.revive(nodeId);
        net.connect(nodeId);
    }
}

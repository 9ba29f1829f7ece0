package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.state.BrokerState;
import org.rmqtt.core.state.ClientRecord;
import org.rmqtt.core.state.Command;
import org.rmqtt.core.state.Command.NodeRef;

/** Nodes with real cores that share a log in memory: a test says when whose commands come and what comes right behind. */
final class TestCluster implements AutoCloseable {
    /** So many that some of them find each of the nodes that are left as their adopter. */
    static final List<String> CLIENTS =
            IntStream.range(0, 20).mapToObj(i -> "c" + i).toList();

    /** To the lane, into it, to the other loop, into its session, to its lane, back, and to the publisher; lanes take two. */
    private static final int HOPS = 12;

    private final Map<Long, TestNode> nodes = new ConcurrentSkipListMap<>();
    private final TestNet net = new TestNet();
    private final AtomicLong claims = new AtomicLong();

    TestCluster(int size) {
        for (long id = 1; id <= size; id++) {
            put(id);
        }
        nodes.keySet().forEach(net::join);
    }

    private void put(long id) {
        TestNode node = new TestNode(id);
        nodes.put(id, node);
        net.add(id, node.cluster, List.of(node.loop()));
    }

    /** The log and the network of the nodes. */
    TestNet net() {
        return net;
    }

    Map<Long, TestNode> all() {
        return nodes;
    }

    TestNode node(long id) {
        return nodes.get(id);
    }

    NodeRef ref(long id) {
        return node(id).cluster.member();
    }

    ClientRecord client(String id) {
        return node(1).cluster.replica.with(state -> state.client(id));
    }

    /** Who has a client as far as a node knows. */
    NodeRef ownerSeenBy(long node, String client) {
        return node(node).cluster.replica.with(state -> state.client(client).owner());
    }

    /** From now on each session has copies on two nodes. */
    void keepCopies() {
        net.keepCopies();
    }

    /** What a node keeps copies of inboxes in; 0 if it has not said so. */
    long store(long node) {
        return net.store(node);
    }

    /** Those of {@link #CLIENTS} that a node owns. */
    List<String> ownedBy(long node) {
        return CLIENTS.stream()
                .filter(client -> client(client).owner().id() == node)
                .toList();
    }

    /** A client with a lasting session connects to a node and subscribes to {@code t}. */
    void connect(String client, long node) {
        apply(claim(client, node));
        apply(new Command.Subscribe(
                ref(node),
                client,
                client(client).epoch(),
                1,
                List.of(new Command.Filter(
                        TopicFilter.parse("t").orElseThrow(), SubscriptionOptions.of(QoS.AT_LEAST_ONCE))),
                false));
    }

    static Message message(String text) {
        return new Message(
                "t",
                text.getBytes(),
                QoS.AT_LEAST_ONCE,
                false,
                MessageProperties.NONE,
                new Origin(Origin.Kind.CUSTOM, 1, "p", null, null),
                1,
                0);
    }

    /** Everything that a client is going to get on a node; returns when what answers to that has come to the others too. */
    void awaitHeld(String client, long node, String... texts) {
        until(client + " is complete on node " + node, () -> !node(node).isAwaited(client));
        List<String> held = new ArrayList<>();
        until(client + " has got " + List.of(texts) + " on node " + node, () -> {
            held.addAll(node(node).take(client));
            return held.size() >= texts.length;
        });
        assertThat(held).as(client).containsExactly(texts);
        hop();
    }

    /** What a CONNECT says; the session is there before. */
    Command claim(String client, long node) {
        node(node).open(client);
        return new Command.Claim(
                ref(node), client, claims.incrementAndGet(), false, BrokerState.NEVER_EXPIRES, null, 100, 1);
    }

    /** What comes right before a command. */
    void before(Function<Command, Command> first) {
        net.before(first);
    }

    /** What comes right behind a command, and behind that, before any node does anything else. */
    void behind(Function<Command, Command> next) {
        net.behind(next);
    }

    /** Applies a command on all nodes before this returns. */
    void apply(Command command) {
        net.apply(command);
    }

    /** A message is published on node 1; returns when it has come to all that can be reached, and so have their answers. */
    void route(String text) {
        route(1, text);
    }

    /** The same on another node. */
    void route(long nodeId, String text) {
        node(nodeId).route(message(text));
        hop();
    }

    /** Returns when what answers to what has come everywhere. */
    void hop() {
        for (int hop = 0; hop < HOPS; hop++) {
            settle();
        }
    }

    /** A message is published on node 1 right when that has applied a command, before its loop is told of anything. */
    void routeAt(Command command, String text) {
        CountDownLatch applied = TestNet.block(node(1).loop());
        node(1).route(message(text));
        net.commit(command);
        net.awaitApplied();
        applied.countDown();
        settle();
    }

    /** Applies a command; to one node it comes when the others have sent what follows from it, and its loop later still. */
    void applyLateOn(long nodeId, Command command) {
        TestNode late = node(nodeId);
        CountDownLatch applied = TestNet.block(late.loop());
        net.place(nodeId).isDead = true;
        net.commit(command);
        net.awaitApplied();
        nodes.values().stream().filter(node -> node != late).forEach(TestNode::settle);
        net.onApplier(() -> {
            net.place(nodeId).isDead = false;
            net.applyMissed(nodeId, 1);
        });
        applied.countDown();
        settle();
    }

    /** Returns when all that was submitted has been applied and the loops have come round. */
    void settle() {
        net.settle();
    }

    /** Nobody hears of a node any more, nor it of anybody. */
    void kill(long nodeId) {
        net.kill(nodeId);
    }

    /** A node that has {@linkplain TestNode#leave left} comes again, with its process. */
    void rejoin(long nodeId) {
        net.join(nodeId);
        settle();
    }

    /** The process of a node dies, and another one takes its place. */
    void restart(long nodeId) {
        restart(nodeId, fresh -> {});
    }

    /** The same; something happens to the new process before it joins. */
    void restart(long nodeId, Consumer<TestNode> before) {
        kill(nodeId);
        node(nodeId).close();
        put(nodeId);
        before.accept(node(nodeId));
        net.beginToRevive(nodeId);
        net.revive(nodeId);
        net.join(nodeId);
    }

    @Override
    public void close() {
        net.close();
        nodes.values().forEach(TestNode::close);
    }
}

package org.rmqtt.simulator.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.core.broker.Broker;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.simulator.kernel.SimLoop;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.Command.NodeRef;

/** The steps from which scenarios are written. The property {@code rmqtt.narrate} prints what happens. */
abstract class ClusterScenario {
    /** Long enough for every reaction that needs no timeout. */
    private static final long SETTLE_MILLIS = 1000;

    SimCluster cluster;

    /** Creates machines on which nothing runs yet. */
    final SimCluster create(long seed, SimCluster.Settings settings) {
        cluster = new SimCluster(seed, settings);
        if (Boolean.getBoolean("rmqtt.narrate")) {
            cluster.narrateTo(System.out::println);
        }
        return cluster;
    }

    final void until(String what, BooleanSupplier condition) {
        cluster.await(what, condition);
    }

    final <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        until("a future completes", future::isDone);
        return future.join();
    }

    final void settle() {
        cluster.scheduler().runFor(SETTLE_MILLIS);
    }

    final Broker broker(long node) {
        return cluster.node(node).broker();
    }

    final BrokerRuntime runtime(long node) {
        return broker(node).runtime();
    }

    /** Connects to the first loop of a node, and waits for the CONNACK. */
    final SimClient.Visit attempt(SimClient client, long node) {
        client.connect(cluster.node(node), 0);
        SimClient.Visit visit = client.visits().get(client.visits().size() - 1);
        until(client.id() + " has a CONNACK from node " + node, () -> visit.reason() != null);
        return visit;
    }

    /** The same, and the node must accept; returns Session Present. */
    final boolean connect(SimClient client, long node) {
        SimClient.Visit visit = attempt(client, node);
        assertThat(visit.reason()).isEqualTo(ReasonCode.SUCCESS);
        return visit.isSessionPresent();
    }

    /** A new client with a persistent session, connected to a node. */
    final SimClient persistent(String id, long node) {
        SimClient client = new SimClient(cluster, id, false);
        connect(client, node);
        return client;
    }

    /** A new client with a clean session, connected to a node. */
    final SimClient clean(String id, long node) {
        SimClient client = new SimClient(cluster, id, true);
        connect(client, node);
        return client;
    }

    final void subscribe(SimClient client, String filter, QoS qos) {
        client.subscribe(filter, qos);
        until(client.id() + " has a SUBACK", client::isQuiet);
    }

    /** Publishes with QoS 2, and waits for PUBCOMP. */
    final void publish(SimClient client, String topic, String text) {
        client.publish(topic, text, QoS.EXACTLY_ONCE);
        until(text + " is acknowledged", client::isQuiet);
    }

    /** A client receives these messages in this order, and no late duplicate follows. */
    final void expect(SimClient client, String... texts) {
        until("all messages have arrived", () -> client.deliveries().size() >= texts.length && client.isQuiet());
        settle();
        assertThat(client.received()).containsExactly(texts);
    }

    /** Sends the PUBACK for a message on the client's current connection. */
    static void acknowledge(SimClient client, Publish message) {
        client.acknowledge(client.visits().get(client.visits().size() - 1), message.packetId(), ReasonCode.SUCCESS);
    }

    /** Stops or continues all session loops of a node. */
    final void setStalled(long node, boolean isStalled) {
        cluster.node(node)
                .process()
                .all()
                .forEach(loop -> loop.unwrap(SimLoop.class).thread().setStalled(isStalled));
    }

    /** Shuts a node down gracefully. */
    final void terminate(long id) {
        SimNode node = cluster.node(id);
        node.terminate();
        until("node " + id + " has shut down", () -> node.process() == null);
    }

    /** Starts the cluster plug-in of a node, and waits until the node is a member. */
    final void join(long node) {
        cluster.node(node).startPlugin();
        awaitService(node);
    }

    /** Waits until a node is a member that admits clients. */
    final void awaitService(long node) {
        until(
                "node " + node + " serves its cluster",
                () -> cluster.node(node).isReady()
                        && broker(node).cluster().isMember()
                        && broker(node).cluster().isSettled());
    }

    /** These nodes found the cluster with the plug-in that the action starts. The others are added afterwards. */
    final void found(LongConsumer start, Long... founders) {
        cluster.log().setMembers(founders);
        List.of(founders).forEach(start::accept);
        List.of(founders).forEach(this::awaitService);
        cluster.nodes().forEach(node -> cluster.log().addMember(node.id()));
    }

    /** The same with new processes. */
    final void found(Long... founders) {
        found(node -> cluster.node(node).start(), founders);
    }

    /** The incarnation of a node in the committed state; null if it is down. */
    final NodeRef incarnation(long node) {
        return incarnation(cluster.log().state(), node);
    }

    static NodeRef incarnation(StateReplica replica, long node) {
        return replica.with(state ->
                state.nodes().stream().filter(ref -> ref.id() == node).findAny().orElse(null));
    }

    /** A message for the topic {@code t} that comes from no connection. */
    final Message message(Origin.Kind kind, long node, String text, QoS qos) {
        return new Message(
                "t",
                text.getBytes(UTF_8),
                qos,
                false,
                MessageProperties.NONE,
                new Origin(kind, node, "somebody", null, null),
                cluster.node(node).process().currentTimeMillis());
    }
}

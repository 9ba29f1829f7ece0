package org.rmqtt.simulator.scenario;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** What the HTTP API and the shell have confirmed is as durable as what a client has got PUBACK for. */
class OperatorWritesTest extends ClusterScenario {
    private static final int MEMORY = 4 << 20;

    private void start(int nodes) {
        create(1, new SimCluster.Settings(nodes, Duration.ofSeconds(2), MEMORY, 256 << 20))
                .start();
        settle();
    }

    private CompletableFuture<Boolean> send(String text, QoS qos, boolean retain) {
        return runtime(1)
                .publish(new Message(
                        "t",
                        text.getBytes(UTF_8),
                        qos,
                        retain,
                        MessageProperties.NONE,
                        new Origin(Origin.Kind.ADMIN, 1, "api", null, null),
                        cluster.node(1).process().currentTimeMillis()))
                .toCompletableFuture();
    }

    /** At the answer all nodes lose power. In a cluster, node 1 also loses its disk. */
    private void crashAt(CompletionStage<Boolean> answer) {
        await(answer);
        cluster.expectDamage();
        cluster.nodes().forEach(SimNode::losePower);
        if (cluster.nodes().size() > 1) {
            cluster.node(1).disk().wipe();
        }
        cluster.start();
        cluster.scheduler().runFor(20_000);
    }

    private SimClient offlineSubscriber() {
        SimClient subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        subscriber.disconnect();
        settle();
        return subscriber;
    }

    private void expectRefusal(CompletionStage<Boolean> answer, String reason) {
        assertThatThrownBy(() -> await(answer))
                .hasCauseInstanceOf(IllegalStateException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @CsvSource({"1, AT_LEAST_ONCE", "3, EXACTLY_ONCE"})
    void aQueuedMessageSurvives(int nodes, QoS qos) {
        start(nodes);
        SimClient subscriber = offlineSubscriber();
        crashAt(send("a", qos, false));
        connect(subscriber, 1);
        expect(subscriber, "a");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRetainedMessageAndItsDeletionSurvive(int nodes) {
        start(nodes);
        crashAt(send("a", QoS.AT_MOST_ONCE, true));
        assertThat(runtime(1).retained("t", 0, 1)).hasSize(1);
        crashAt(runtime(1).deleteRetained("t"));
        assertThat(runtime(1).retained("t", 0, 1)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFullDiskRefusesFurtherMessages(boolean retain) {
        start(1);
        if (!retain) {
            offlineSubscriber();
        }
        cluster.node(1).disk().setFull(true);
        CompletableFuture<Boolean> first = send("a", QoS.AT_LEAST_ONCE, retain);
        settle();
        assertThat(first).isNotDone();
        expectRefusal(send("b".repeat(100), QoS.AT_LEAST_ONCE, retain), "storage is full");
        cluster.node(1).disk().setFull(false);
        await(first);
    }

    @Test
    void pendingMessagesAreBounded() {
        start(3);
        Runnable heal = cluster.partition(List.of(1L));
        CompletableFuture<Boolean> large = send("a".repeat(MEMORY / 4), QoS.AT_MOST_ONCE, true);
        settle();
        expectRefusal(send("b", QoS.AT_LEAST_ONCE, false), "not durable yet");
        heal.run();
        await(large);
        await(send("b", QoS.AT_LEAST_ONCE, false));
    }

    @Test
    void aNodeWithoutItsClusterConfirmsNothing() {
        start(3);
        cluster.node(2).kill();
        cluster.node(3).kill();
        CompletableFuture<Boolean> pending = send("a", QoS.AT_LEAST_ONCE, true);
        settle();
        terminate(1);
        expectRefusal(pending, "may not be durable");
        cluster.node(1).start();
        settle();
        expectRefusal(send("b", QoS.AT_LEAST_ONCE, false), "the node is starting");
    }
}

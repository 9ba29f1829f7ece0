package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.Limits;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** Work that has yielded is not lost. Here a round has room for one delivery. */
class YieldedWorkTest extends ClusterScenario {
    private void start(int nodes) {
        SimCluster.Settings usual = SimCluster.Settings.of(nodes);
        Limits limits = new Limits(
                usual.limits().segmentBytes(),
                usual.limits().frameItems(),
                usual.limits().windowFrames(),
                4096);
        create(
                        1,
                        new SimCluster.Settings(
                                nodes,
                                usual.downTimeout(),
                                usual.memoryBytes(),
                                usual.journalBytes(),
                                usual.policy(),
                                limits))
                .start();
    }

    private SimClient nearby(String id, long node) {
        SimClient client = new SimClient(cluster, id, false).withLatency(10);
        connect(client, node);
        return client;
    }

    @Test
    void aLargeFanOutIsAcknowledgedOnlyWhenEverySessionHasPersistedIt() {
        start(1);
        List<SimClient> fleet =
                IntStream.range(0, 40).mapToObj(i -> nearby("device" + i, 1)).toList();
        fleet.forEach(device -> subscribe(device, "all", QoS.AT_LEAST_ONCE));
        fleet.forEach(SimClient::disconnect);
        SimClient publisher = nearby("publisher", 1);
        settle();
        publisher.publish("all", "update", QoS.AT_LEAST_ONCE);
        until("the message is acknowledged", publisher::isQuiet);
        cluster.node(1).losePower();
        cluster.start();
        fleet.forEach(device -> connect(device, 1));
        settle();

        assertThat(fleet).extracting(SimClient::received).containsOnly(List.of("update"));
    }

    @Test
    void aSessionThatMovesWhileItsFilterIsBeingMatchedGetsAllRetainedMessages() {
        start(3);
        List<String> texts = IntStream.range(0, 400).mapToObj(Integer::toString).toList();
        SimClient filler = nearby("filler", 1);
        texts.forEach(
                text -> filler.publish(new SimClient.Published("site/" + text, text, QoS.AT_LEAST_ONCE, true, 10)));
        until("all messages are retained", filler::isQuiet);
        SimClient device = nearby("device", 1);
        subscribe(device, "site/+", QoS.AT_LEAST_ONCE);
        device.disconnect();
        settle();
        assertThat(device.received()).hasSizeLessThan(50);

        assertThat(connect(device, 2)).isTrue();
        cluster.scheduler().runFor(5000);
        assertThat(device.received()).containsAll(texts);
    }
}

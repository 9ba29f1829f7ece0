package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.retain.RetainSettings;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;

/** A message that cannot be retained leaves the old one, and is not acknowledged unless the operator's limit says so. */
class RetainedRefusalTest extends ClusterScenario {
    private SimClient publisher;
    private int readers;

    private void start(int nodes) {
        create(1, SimCluster.Settings.of(nodes)).start().network().setSpikes(false);
        publisher = clean("publisher", 1);
        retain("t", "old", 0);
        assertThat(publisher.acknowledged()).hasSize(1);
    }

    private void retain(String topic, String text, int size) {
        publisher.publish(new Published(topic, text, QoS.AT_LEAST_ONCE, true, size));
        cluster.scheduler().runFor(3000);
    }

    private SimClient expectRetained(long node, String topic, String text) {
        SimClient reader = clean("reader" + readers++, node);
        subscribe(reader, topic, QoS.AT_LEAST_ONCE);
        expect(reader, text);
        return reader;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void noSizeIsLimitedByDefault(int nodes) {
        start(nodes);
        retain("t", "large", 1_500_000);
        expectRetained(nodes, "t", "large");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aMessageAboveTheConfiguredSizeIsDeliveredAndLeavesTheOldOne(int nodes) {
        start(nodes);
        BrokerAccess.retained(broker(1)).configure(new RetainSettings(0, 100, 0));
        SimClient live = expectRetained(nodes, "t", "old");
        retain("t", "large", 101);
        expect(live, "old", "large");
        expectRetained(1, "t", "old");
        expectRetained(nodes, "t", "old");
    }

    @Test
    void anMqtt3PublisherIsPausedUntilThereIsMemory() {
        start(1);
        MemoryBudget memory = broker(1).memory();
        long rest = memory.free();
        memory.add(Holder.RETAINED, rest);
        retain("other", "new", 0);
        assertThat(publisher.acknowledged()).hasSize(1);

        memory.add(Holder.RETAINED, -rest);
        until("it is acknowledged", publisher::isQuiet);
        expectRetained(1, "other", "new");
    }

    @Test
    void anMqtt3PublisherIsPausedUntilTheJournalHasSpace() {
        start(1);
        cluster.node(1).disk().setFull(true);
        clean("revealer", 1).publish(new Published("full", "reveals it", QoS.AT_LEAST_ONCE, true, 0));
        until("the journal is full", cluster.node(1)::isStorageFull);
        retain("t", "new", 1_500_000);
        assertThat(publisher.acknowledged()).hasSize(1);
        expectRetained(1, "t", "old");

        cluster.node(1).disk().setFull(false);
        until("it is acknowledged", publisher::isQuiet);
        expectRetained(1, "t", "new");
    }

    @Test
    void withoutTheRetainerMqtt3IsDisconnectedAndAnOperatorIsRefused() {
        start(1);
        BrokerAccess.retained(broker(1)).setAvailable(false);
        retain("t", "new", 0);
        assertThat(publisher.isConnected()).isFalse();
        assertThat(publisher.acknowledged()).hasSize(1);

        Message plain = message(Origin.Kind.ADMIN, 1, "new", QoS.AT_LEAST_ONCE);
        for (String topic : new String[] {"t", "$delayed/1/t"}) {
            Message retained = new Message(
                    topic,
                    plain.payload(),
                    plain.qos(),
                    true,
                    plain.properties(),
                    plain.origin(),
                    plain.createdMillis());
            assertThatThrownBy(() -> await(runtime(1).publish(retained)))
                    .hasMessageContaining("retained messages are disabled");
        }
        BrokerAccess.retained(broker(1)).setAvailable(true);
        expectRetained(1, "t", "old");
    }
}

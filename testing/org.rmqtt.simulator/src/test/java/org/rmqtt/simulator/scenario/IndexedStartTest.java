package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.simulator.world.Limits;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimDisk;
import org.rmqtt.simulator.world.SimNode;

/** A start takes the queued messages of sealed segments from their index files, and reads them only to deliver them. */
class IndexedStartTest extends ClusterScenario {
    private static final int SEGMENT_BYTES = 64 << 10;

    /** Longer than the pause before the first scrub. */
    private static final long EXPIRY_SECONDS = 3600;

    private final List<String> published = new ArrayList<>();

    /** Returns the offline subscriber of node 1. */
    private SimClient queue(int nodes, int messages, int messageBytes) {
        SimCluster.Settings usual = SimCluster.Settings.of(nodes);
        Limits limits = new Limits(SEGMENT_BYTES, Limits.STANDARD.frameItems(), Limits.STANDARD.windowFrames(), 64);
        create(
                        1,
                        new SimCluster.Settings(
                                nodes,
                                usual.downTimeout(),
                                usual.memoryBytes(),
                                usual.journalBytes(),
                                ReplicaPolicy.DEFAULT,
                                limits))
                .start();
        SimClient subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        subscriber.disconnect();
        SimClient publisher = new SimClient(cluster, "publisher", true).withMqtt5(10);
        connect(publisher, 1);
        for (int i = 0; i < messages; i++) {
            String text = "message " + i + ".";
            published.add(text);
            publisher.publish(
                    new SimClient.Published("t", text, QoS.EXACTLY_ONCE, false, messageBytes, EXPIRY_SECONDS));
            until(text + " is acknowledged", publisher::isQuiet);
        }
        return subscriber;
    }

    /** A message of 4 KB or more has a record of its own, and a smaller one is inside its entry. */
    @ParameterizedTest
    @CsvSource({"10000, 5", "3500, 12"})
    void aStartAfterAKillReadsLittleOfTheMessages(int messageBytes, int percent) {
        int messages = 700;
        SimClient subscriber = queue(1, messages, messageBytes);
        SimDisk disk = cluster.node(1).disk();
        cluster.node(1).kill();
        long before = disk.bytesRead();

        cluster.start();

        assertThat(disk.bytesRead() - before).isLessThan((long) messages * messageBytes * percent / 100);
        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, published.toArray(String[]::new));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void damageThatTheStartDoesNotReadIsRepaired(boolean isNeeded) {
        SimClient subscriber = queue(3, 50, 10_000);
        long store = store();
        cluster.nodes().forEach(SimNode::kill);
        cluster.node(1).disk().flipInside(published.get(20));
        cluster.expectDamage();
        cluster.start();
        assertThat(store()).isEqualTo(store);

        if (isNeeded) {
            attempt(subscriber, 1);
        }
        // otherwise the scrub finds it
        cluster.scheduler().runUntil(() -> store() != store, isNeeded ? 60_000 : 700_000);

        assertThat(store()).isNotEqualTo(store);
        cluster.scheduler().runFor(20_000);
        subscriber.close();
        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, published.toArray(String[]::new));
    }

    private long store() {
        return cluster.log().state().with(state -> state.store(1));
    }
}

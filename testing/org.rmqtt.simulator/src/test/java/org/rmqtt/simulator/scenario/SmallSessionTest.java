package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A session with a few small messages loses none because others have taken the free memory. */
class SmallSessionTest extends ClusterScenario {
    private static final long LIMIT = 32 << 20;

    @ParameterizedTest
    @CsvSource({"HANDOVER, 90", "LANES, 90", "EVENTS, 90", "SESSIONS, 90", "HANDOVER, 110"})
    void aSlowClientWithoutAJournalGetsEverything(Holder holder, int percent) {
        create(1, SimCluster.Settings.of(1)).start();
        MemoryBudget budget = broker(1).memory();
        budget.setLimit(LIMIT);
        SimClient slow = new SimClient(cluster, "slow", true).withMqtt5(1);
        Queue<Publish> unacknowledged = new ArrayDeque<>();
        slow.acknowledgeManually(unacknowledged::add);
        connect(slow, 1);
        subscribe(slow, "t", QoS.AT_LEAST_ONCE);
        SimClient publisher = clean("publisher", 1);
        IntStream.range(0, 3).forEach(i -> publish(publisher, "t", "m" + i));

        budget.add(holder, LIMIT / 100 * percent);
        cluster.scheduler().runFor(5000);
        IntStream.range(3, 6).forEach(i -> publish(publisher, "t", "m" + i));
        budget.add(holder, -LIMIT / 100 * percent);

        for (int i = 0; i < 6; i++) {
            until("the next message arrives", () -> !unacknowledged.isEmpty());
            Publish next = unacknowledged.remove();
            assertThat(SimClient.text(next.payload())).isEqualTo("m" + i);
            acknowledge(slow, next);
        }
    }
}

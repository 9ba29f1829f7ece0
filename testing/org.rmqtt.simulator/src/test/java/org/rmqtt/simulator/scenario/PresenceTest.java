package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerEvent.ClientConnected;
import org.rmqtt.api.event.BrokerEvent.ClientDisconnected;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.PresenceCheck;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A service that follows the presence events knows who is online. */
class PresenceTest extends BroadcastScenario {
    private static final long YEAR_MILLIS = Duration.ofDays(365).toMillis();

    private PresenceCheck service;

    private void start(long seed, int nodes) {
        service = new PresenceCheck(create(seed, SimCluster.Settings.of(nodes)));
        cluster.start();
    }

    private List<ClientDisconnected> disconnects(String id) {
        return service.eventsOf(id).stream()
                .filter(ClientDisconnected.class::isInstance)
                .map(ClientDisconnected.class::cast)
                .toList();
    }

    private List<Long> numbers(String id) {
        return service.eventsOf(id).stream()
                .filter(ClientConnected.class::isInstance)
                .map(event -> ((ClientConnected) event).connectionNumber())
                .toList();
    }

    @Seeded
    void aCleanStartOnAnotherLoopIsReportedAfterTheConnectionThatItReplaces(long seed) {
        start(seed, 1);
        for (int loop = 0; loop < 6; loop++) {
            SimClient device = new SimClient(cluster, "device", true);
            device.connect(cluster.node(1), loop);
            until("the device is connected", device::isConnected);
            settle();
        }

        assertThat(disconnects("device")).hasSize(5).allMatch(event -> event.reason() == ReasonCode.SESSION_TAKEN_OVER);
        List<BrokerEvent> events = service.eventsOf("device");
        assertThat(events.get(events.size() - 1)).isInstanceOf(ClientConnected.class);
    }

    @Seeded
    void aShutdownReportsEachClientOnce(long seed) {
        start(seed, 3);
        clean("clean", 1);
        persistent("persistent", 1);

        terminate(1);
        cluster.scheduler().runFor(2 * cluster.settings().downTimeout().toMillis());

        for (String id : List.of("clean", "persistent")) {
            assertThat(disconnects(id))
                    .extracting(ClientDisconnected::reason)
                    .containsExactly(ReasonCode.SERVER_SHUTTING_DOWN);
        }
    }

    @Seeded
    void oneNodeReportsEachClientOfAFailedNode(long seed) {
        start(seed, 3);
        clean("clean", 1);
        persistent("persistent", 1);
        settle();

        cluster.node(1).kill();
        until("node 1 is down", () -> incarnation(1) == null);
        until("both are reported", () -> !service.isOnline("clean") && !service.isOnline("persistent"));
        settle();

        for (String id : List.of("clean", "persistent")) {
            assertThat(disconnects(id))
                    .extracting(ClientDisconnected::failedNode)
                    .containsExactly(1L);
        }
    }

    private void assertReportedOnceForNodeOne(String id) {
        until("node 1 is down", () -> incarnation(1) == null);
        settle();
        assertThat(disconnects(id)).singleElement().satisfies(event -> {
            assertThat(event.failedNode()).isEqualTo(1);
            assertThat(event.connectionNumber()).isEqualTo(numbers(id).get(0));
        });
    }

    @Seeded
    void aClientThatReconnectsBeforeTheFailoverIsReportedFirstAsDisconnected(long seed) {
        start(seed, 3);
        clean("device", 1);
        settle();

        cluster.node(1).kill();
        until(
                "node 1 is unresponsive",
                () -> BrokerAccess.silentNodes(broker(2)).contains(1L));
        clean("device", 2);

        assertReportedOnceForNodeOne("device");
        assertThat(service.eventsOf("device")).last().isInstanceOf(ClientConnected.class);
    }

    @Seeded
    void aConnectionThatEndsBeforeItsNodeIsSuspectedIsReportedAtTheFailover(long seed) {
        start(seed, 3);
        clean("clean", 1);
        persistent("persistent", 1);
        clean("kicked", 1);
        settle();

        cluster.node(1).pause();
        CompletionStage<Boolean> kick = runtime(2).kick("kicked");
        clean("clean", 2);
        persistent("persistent", 3);
        await(kick);

        List.of("clean", "persistent", "kicked").forEach(this::assertReportedOnceForNodeOne);
        assertThat(service.isOnline("clean")).isTrue();
        assertThat(service.isOnline("persistent")).isTrue();
    }

    @Seeded
    void aTakeOverThatItsNodeHasReportedIsNotRepeatedAtTheFailover(long seed) {
        start(seed, 3);
        clean("device", 1);
        clean("device", 2);
        cluster.scheduler().runFor(cluster.settings().downTimeout().toMillis());

        cluster.node(1).kill();
        until("node 1 is down", () -> incarnation(1) == null);
        settle();

        assertThat(disconnects("device"))
                .extracting(ClientDisconnected::failedNode)
                .containsExactly(0L);
    }

    @Seeded
    void aConnectionThatOutlivesTheFailoverIsReportedAgain(long seed) {
        start(seed, 3);
        SimClient device = clean("device", 1);
        settle();

        Runnable resume = cluster.node(1).pause();
        until("the device is reported as lost", () -> !service.isOnline("device"));
        resume.run();
        until("the device is reported again", () -> service.isOnline("device"));

        assertThat(device.visits()).hasSize(1);
        assertThat(device.isConnected()).isTrue();
    }

    @Seeded
    void numbersGrowAcrossARestartWithAClockThatIsBehind(long seed) {
        start(seed, 1);
        SimNode node = cluster.node(1);
        clean("device", 1);
        settle();

        node.kill();
        node.start();
        node.process().setClockOffset(-YEAR_MILLIS);
        until("the node is ready", node::isReady);
        clean("device", 1);
        settle();

        assertThat(numbers("device")).hasSize(2).isSorted().doesNotHaveDuplicates();
    }

    @Seeded
    void numbersGrowAcrossABroadcastClusterWithWrongClocks(long seed) {
        service = new PresenceCheck(create(seed, SimCluster.Settings.of(3)));
        startBroadcast();
        cluster.node(2).process().setClockOffset(YEAR_MILLIS);

        for (long node : List.of(1L, 2L, 3L, 1L)) {
            clean("device", node);
            settle();
        }

        assertThat(numbers("device")).hasSize(4).isSorted().doesNotHaveDuplicates();
        assertThat(service.isOnline("device")).isTrue();
    }
}

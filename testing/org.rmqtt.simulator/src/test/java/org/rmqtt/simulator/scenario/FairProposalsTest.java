package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.Unsubscribe;
import org.rmqtt.core.log.ProposalWindow;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandCost;

/** Clients share the log fairly, and what changes nothing stays out of it. */
class FairProposalsTest extends ClusterScenario {
    private static final int WINDOW = ProposalWindow.CAPACITY / CommandCost.BASE;

    private final List<Command> commands = new ArrayList<>();

    @BeforeEach
    void start() {
        create(1, new SimCluster.Settings(3, Duration.ofSeconds(60), 64 << 20, 256 << 20))
                .start();
        cluster.log().onCommit(commands::add);
    }

    private static Subscribe request(int packetId, String... filters) {
        return new Subscribe(
                packetId,
                Arrays.stream(filters)
                        .map(filter -> new Subscribe.Entry(filter, SubscriptionOptions.of(QoS.AT_LEAST_ONCE)))
                        .toList(),
                PropertySet.NONE);
    }

    private static void subscribeToMany(SimClient client, int count) {
        IntStream.rangeClosed(1, count).forEach(i -> client.pipeline(request(i, "t/" + i)));
    }

    private long count(Class<? extends Command> type) {
        return commands.stream().filter(type::isInstance).count();
    }

    private int positionOfClaim(String clientId) {
        return IntStream.range(0, commands.size())
                .filter(i -> commands.get(i) instanceof Command.Claim claim
                        && claim.clientId().equals(clientId))
                .findFirst()
                .orElse(-1);
    }

    /** Stops the commands of node 1, and lets clients send twice as many as it proposes at a time. */
    private void fillWindow() {
        List<SimClient> greedy =
                IntStream.range(0, 64).mapToObj(i -> clean("greedy" + i, 1)).toList();
        commands.clear();
        cluster.log().setHeld(1, true);
        greedy.forEach(client -> subscribeToMany(client, 2 * WINDOW / greedy.size()));
        settle();
    }

    private void releaseLog() {
        settle();
        cluster.log().setHeld(1, false);
        settle();
    }

    @Test
    void aConnectOvertakesTheBacklogOfOtherClients() {
        fillWindow();
        new SimClient(cluster, "visitor", true).connect(cluster.node(1), 0);
        releaseLog();
        assertThat(positionOfClaim("visitor")).isBetween(0, WINDOW + 128);
        until("the backlog is committed too", () -> count(Command.Subscribe.class) == 2 * WINDOW);
    }

    @Test
    void aClientThatHasLeftIsNotClaimed() {
        fillWindow();
        SimClient impatient = new SimClient(cluster, "impatient", true);
        impatient.connect(cluster.node(1), 0);
        settle();
        impatient.close();
        releaseLog();
        clean("visitor", 1);
        assertThat(positionOfClaim("impatient")).isNegative();
    }

    @Test
    void aSubscribeBeforeADisconnectTakesEffectAlthoughItHasToWait() {
        SimClient device = persistent("device", 1);
        fillWindow();
        device.pipeline(request(1, "cmd"));
        device.disconnect();
        releaseLog();
        assertThat(await(runtime(1).subscriptions("device"))).hasSize(1);
    }

    @Test
    void theBacklogOfAnExpelledClientIsCancelled() {
        SimClient device = persistent("device", 1);
        cluster.log().setHeld(1, true);
        subscribeToMany(device, 1000);
        settle();
        await(broker(1).gate().access().disconnect(client -> true, "test"));
        releaseLog();
        assertThat(count(Command.Subscribe.class)).isEqualTo(128);
    }

    @Test
    void aSubscribeLoopStopsWritingToTheLog() {
        SimClient device = clean("device", 1);
        List<Integer> ids = IntStream.rangeClosed(1, 2000).boxed().toList();
        ids.forEach(id -> device.pipeline(request(id, "cmd")));
        until("all are acknowledged", () -> device.subAcks().size() == ids.size());
        assertThat(device.subAcks()).isEqualTo(ids);
        assertThat(count(Command.Subscribe.class)).isLessThan(150);
    }

    @Test
    void aResumedSessionGetsItsRetainedMessagesWithoutALogEntry() {
        SimClient device = persistent("device", 1);
        device.publish(new SimClient.Published("cmd", "on", QoS.AT_LEAST_ONCE, true, 0));
        subscribe(device, "cmd", QoS.AT_LEAST_ONCE);
        expect(device, "on");
        device.disconnect();
        connect(device, 1);
        commands.clear();
        device.pipeline(request(1, "cmd"));
        device.pipeline(new Unsubscribe(2, List.of("other"), PropertySet.NONE));
        expect(device, "on", "on");
        assertThat(count(Command.Subscribe.class) + count(Command.Unsubscribe.class))
                .isZero();
    }

    @Test
    void aSubscribeBehindAnUnsubscribeIsNotRedundant() {
        SimClient device = clean("device", 1);
        subscribe(device, "cmd", QoS.AT_LEAST_ONCE);
        cluster.log().setHeld(1, true);
        device.pipeline(new Unsubscribe(1, List.of("cmd"), PropertySet.NONE));
        device.pipeline(request(2, "cmd"));
        releaseLog();
        assertThat(await(runtime(1).subscriptions("device"))).hasSize(1);
    }

    @Test
    void aRepeatedSubscribeWaitsForANodeThatLacksTheFirst() {
        SimClient device = persistent("device", 1);
        cluster.node(3).applier().setStalled(true);
        device.pipeline(request(1, "cmd"));
        until("it is committed", () -> count(Command.Subscribe.class) == 1);
        device.close();
        connect(device, 1);
        device.pipeline(request(2, "cmd"));
        cluster.scheduler().runFor(500);
        assertThat(device.subAcks()).isEmpty();
        cluster.node(3).applier().setStalled(false);
        until("it is acknowledged", () -> device.subAcks().contains(2));
    }

    private SimClient largeSession() {
        SimClient device = persistent("device", 1);
        device.pipeline(request(
                1, IntStream.range(0, 100).mapToObj(i -> i + "x".repeat(32_000)).toArray(String[]::new)));
        until("it has subscribed", () -> !device.subAcks().isEmpty());
        return device;
    }

    @Test
    void aLargeSessionReconnectsToItsNodeWithoutAPause() {
        SimClient device = largeSession();
        long start = cluster.scheduler().millis();

        for (int i = 0; i < 3; i++) {
            assertThat(connect(device, 1)).isTrue();
        }
        clean("device", 1);

        assertThat(cluster.scheduler().millis() - start).isLessThan(500);
    }

    @Test
    void aClientAloneSubscribesToMoreThanAWindowInOrder() {
        SimClient backend = clean("backend", 1);
        long start = cluster.scheduler().millis();

        subscribeToMany(backend, WINDOW + 1);

        until("all are acknowledged", () -> backend.subAcks().size() == WINDOW + 1);
        assertThat(backend.subAcks()).isSorted();
        assertThat(cluster.scheduler().millis() - start).isLessThan(2000);
    }

    @Test
    void aLargeSessionCannotMoveInATightLoop() {
        SimClient device = largeSession();
        commands.clear();
        long end = cluster.scheduler().millis() + 2000;
        for (int i = 1; i < 10 && cluster.scheduler().millis() < end; i++) {
            assertThat(connect(device, i % 2 + 1)).isTrue();
        }
        assertThat(count(Command.Claim.class)).isBetween(3L, 6L);
    }
}

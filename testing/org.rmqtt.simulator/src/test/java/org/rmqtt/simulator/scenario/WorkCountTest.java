package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.state.Command;

/** Pins the work per operation: log commands, frames between nodes and fsyncs. */
class WorkCountTest extends ClusterScenario {

    private final List<Command> commands = new ArrayList<>();

    private record Work(long commands, long frames, long fsyncs) {

        /** Frames and fsyncs are shared if they coincide, so they have only an upper bound. */
        void assertWithin(long expectedCommands, long maxFrames, long maxFsyncs) {
            assertThat(commands).as("commands").isEqualTo(expectedCommands);
            assertThat(frames).as("frames").isBetween(1L, maxFrames);
            assertThat(fsyncs).as("fsyncs").isBetween(1L, maxFsyncs);
        }
    }

    private void start(int nodes) {
        create(1, SimCluster.Settings.of(nodes)).start();
        cluster.log().onCommit(commands::add);
    }

    private Work total() {
        settle();
        return new Work(
                // the commit probe submits Done periodically
                commands.stream()
                        .filter(command -> !(command instanceof Command.Done))
                        .count(),
                cluster.network().frames(0, PeerHub.COPY_LANES + 2),
                cluster.nodes().stream().mapToLong(node -> node.disk().fsyncs()).sum());
    }

    private Work measure(Runnable operation) {
        Work before = total();
        operation.run();
        Work after = total();
        return new Work(
                after.commands() - before.commands(),
                after.frames() - before.frames(),
                after.fsyncs() - before.fsyncs());
    }

    /** Some seconds after a write, the nodes persist the new version of that storage. */
    private void awaitWitnesses() {
        settle();
        settle();
    }

    private SimClient nearby(String id, long node) {
        SimClient client = new SimClient(cluster, id, false).withLatency(200);
        connect(client, node);
        return client;
    }

    private List<SimClient> pairs(int count, long subscriberNode) {
        return IntStream.range(0, count)
                .mapToObj(i -> {
                    subscribe(nearby("sub" + i, subscriberNode), "t/" + i, QoS.EXACTLY_ONCE);
                    return nearby("pub" + i, 1);
                })
                .toList();
    }

    private Work publishOnEach(List<SimClient> publishers, int messages, QoS qos) {
        return measure(() -> {
            for (int i = 0; i < publishers.size(); i++) {
                for (int message = 0; message < messages; message++) {
                    publishers.get(i).publish("t/" + i, i + " " + message, qos);
                }
            }
            until("all are acknowledged", () -> publishers.stream().allMatch(SimClient::isQuiet));
        });
    }

    @Test
    void aConnectCostsOneCommand() {
        start(3);

        assertThat(measure(() -> clean("clean", 1))).isEqualTo(new Work(1, 0, 0));
        measure(() -> nearby("persistent", 1)).assertWithin(1, 3, 4);
    }

    @Test
    void aNewDeviceCostsThreeCommandsAndDoesNotNeedTheClusterThread() {
        start(3);
        clean("bystander", 1);
        // with access rules, a CONNECT checks the subscriptions of its session
        Authorizer rule = (client, action, topic, qos, retain) -> Verdict.ABSTAIN;
        broker(1).registry().get("bystander").context().services().hooks().append(rule);

        Work work = measure(() -> {
            cluster.node(1).process().setStalled("rmqtt-cluster", true);
            assertThat(cluster.node(1).process().hasStalledThread()).isTrue();
            SimClient device = nearby("device", 1);
            subscribe(device, "commands/#", QoS.AT_LEAST_ONCE);
            device.drop(true);
            cluster.node(1).process().setStalled("rmqtt-cluster", false);
        });

        assertThat(work.commands()).isEqualTo(3);
    }

    @Test
    void aQos1MessageForAConnectedClientCostsOneFrameAndItsAcknowledgement() {
        start(3);

        List<SimClient> publishers = pairs(1, 2);
        publishOnEach(publishers, 1, QoS.AT_LEAST_ONCE);

        awaitWitnesses();
        assertThat(publishOnEach(publishers, 1, QoS.AT_LEAST_ONCE)).isEqualTo(new Work(0, 2, 0));
    }

    @Test
    void aLoneQos2MessageCostsNoCommand() {
        start(3);
        List<SimClient> publishers = pairs(1, 2);
        publishOnEach(publishers, 1, QoS.EXACTLY_ONCE);

        publishOnEach(publishers, 1, QoS.EXACTLY_ONCE).assertWithin(0, 12, 13);
    }

    @Test
    void tenThousandQos2MessagesShareFsyncsOnASingleNode() {
        start(1);

        assertThat(publishOnEach(pairs(100, 1), 100, QoS.EXACTLY_ONCE).fsyncs()).isBetween(1L, 50L);
    }

    @Test
    void theMessagesOfAFleetShareFrames() {
        start(3);
        List<SimClient> publishers = pairs(100, 2);
        publishOnEach(publishers, 1, QoS.AT_LEAST_ONCE);
        int messages = 1000;

        Work work = measure(() -> {
            for (int i = 0; i < messages; i++) {
                int pair = i % publishers.size();
                String text = "fleet " + i;
                cluster.scheduler()
                        .after(
                                i * Scheduler.MILLIS / 2,
                                () -> publishers.get(pair).publish("t/" + pair, text, QoS.AT_LEAST_ONCE));
            }
        });

        assertThat(publishers).allMatch(publisher -> publisher.acknowledged().size() == 11);
        assertThat(work.frames())
                .as("frames and acknowledgements at 2,000 messages/s")
                .isBetween(1L, 250L);
    }

    @Test
    void aDeviceThatReturnsUnchangedCostsOneCommandAndNoReplication() {
        start(3);
        SimClient device = nearby("device", 1);
        subscribe(device, "commands/#", QoS.AT_LEAST_ONCE);
        awaitWitnesses();
        assertThat(measure(() -> device.drop(true))).isEqualTo(new Work(1, 0, 0));

        assertThat(measure(() -> {
                    assertThat(connect(device, 1)).isTrue();
                    subscribe(device, "commands/#", QoS.AT_LEAST_ONCE);
                }))
                .isEqualTo(new Work(1, 0, 0));
    }

    @Test
    void aReturningFleetSharesTheFramesAndFsyncsOfItsRetainedStatuses() {
        start(3);
        List<SimClient> fleet = IntStream.range(0, 100)
                .mapToObj(i -> new SimClient(cluster, "device" + i, false)
                        .withWill(QoS.AT_LEAST_ONCE)
                        .withLatency(200))
                .toList();
        connectAndAnnounce(fleet);
        fleet.forEach(device -> device.drop(true));

        measure(() -> connectAndAnnounce(fleet)).assertWithin(fleet.size(), 40, 20);
    }

    private void connectAndAnnounce(List<SimClient> fleet) {
        fleet.forEach(device -> device.connect(cluster.node(1)));
        until("all are connected", () -> fleet.stream().allMatch(SimClient::isConnected));
        for (SimClient device : fleet) {
            device.subscribe("commands/" + device.id(), QoS.AT_LEAST_ONCE);
            device.publish(new SimClient.Published("status/" + device.id(), "online", QoS.AT_LEAST_ONCE, true, 0));
        }
        until("all are acknowledged", () -> fleet.stream().allMatch(SimClient::isQuiet));
    }
}

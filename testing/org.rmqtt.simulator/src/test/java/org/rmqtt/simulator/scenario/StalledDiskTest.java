package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.journal.TimedStore;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.session.storage.disk.DiskJournal;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimDisk;
import org.rmqtt.simulator.world.SimVolume;

/** Disks that neither fail nor finish, with the default {@code node.disk_timeout} of 10 s. */
class StalledDiskTest extends ClusterScenario {
    private long sick;
    private long healthy;
    private SimClient archive;
    private SimClient bystander;
    private SimClient sensor;

    /** The sick node gets an offline session with one message, and a connected client. */
    private void start(SimCluster.Settings settings, boolean isLeader) {
        create(1, settings).start();
        long leader = cluster.log().leader();
        sick = isLeader ? leader : leader % settings.nodes() + 1;
        healthy = sick % settings.nodes() + 1;
        archive = persistent("archive", sick);
        subscribe(archive, "t", QoS.EXACTLY_ONCE);
        archive.close();
        bystander = clean("bystander", sick);
        sensor = clean("sensor", healthy);
        subscribe(sensor, "commands", QoS.AT_LEAST_ONCE);
        publish(sensor, "t", "before");
    }

    private List<SimVolume> volumes(long node, String store) {
        SimVolume journal = cluster.node(node).disk().volume();
        SimVolume log = cluster.log().volume(node);
        return store.equals("both") ? List.of(journal, log) : List.of(store.equals("log") ? log : journal);
    }

    private void slowDown(long node, String store) {
        volumes(node, store).forEach(volume -> volume.setSyncMillis(2000));
    }

    private List<String> alarms(long node) {
        return broker(node).cluster().disks().conditions().stream()
                .map(Condition::text)
                .toList();
    }

    private long millisOf(Runnable action) {
        long start = cluster.scheduler().millis();
        action.run();
        return cluster.scheduler().millis() - start;
    }

    private void assertThatNobodyWithdraws() {
        sensor.publish("t", "after", QoS.EXACTLY_ONCE);
        assertThat(cluster.scheduler()
                        .runUntil(
                                () -> cluster.nodes().stream()
                                        .anyMatch(
                                                node -> node.broker().cluster().isWithdrawn()),
                                60_000))
                .isFalse();
        assertThat(bystander.hasSocket()).isTrue();
        assertThat(sensor.isQuiet()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"journal,false", "log,false", "both,false", "journal,true", "log,true", "both,true"})
    void healthyNodesAcknowledgeWithin20SecondsAndNothingIsLost(String store, boolean isLeader) {
        start(SimCluster.Settings.of(3), isLeader);
        volumes(sick, store).forEach(volume -> volume.hang(90_000));
        assertThat(millisOf(() -> {
                    publish(sensor, "t", "during");
                    until("the node is down", () -> incarnation(sick) == null);
                    publish(sensor, "t", "after");
                    subscribe(clean("app", healthy), "reply", QoS.AT_LEAST_ONCE);
                }))
                .isLessThan(20_000);

        cluster.scheduler().runFor(30_000);
        assertThat(incarnation(sick)).isNull();
        assertThat(cluster.log().leader()).isNotEqualTo(sick);
        assertThat(cluster.log().isAbstaining(sick)).isTrue();
        assertThat(bystander.hasSocket()).isFalse();
        assertThat(attempt(bystander, sick).reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        String failure = (store.equals("log") ? "simulated-raft/" : "simulated/") + " is stalled";
        assertThat(await(broker(sick).cluster().view()).logReason()).contains(failure);
        assertThat(alarms(sick)).anyMatch(text -> text.contains(failure));
        assertThat(alarms(sick == 1 ? 2 : 1)).singleElement().asString().contains("node " + sick, failure);

        until("the node is back", () -> !broker(sick).cluster().isWithdrawn());
        assertThat(connect(archive, sick)).isTrue();
        expect(archive, "before", "during", "after");
        assertThat(alarms(sick)).isEmpty();
        assertThat(cluster.log().isAbstaining(sick)).isFalse();
    }

    @Test
    void aWithdrawnNodeStandsForElectionWhenTheQuorumNeedsIt() {
        start(SimCluster.Settings.of(3), false);
        cluster.node(sick).disk().volume().hang(90_000);
        sensor.publish("t", "during", QoS.EXACTLY_ONCE);
        until("the node is down", () -> incarnation(sick) == null);

        cluster.node(cluster.log().leader()).kill();
        until("it is eligible", () -> !cluster.log().isAbstaining(sick));
        assertThat(broker(sick).cluster().isWithdrawn()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"journal,false", "log,false", "both,true"})
    void aSlowNodeDelaysNobodyAndReturnsWhenAnotherOneFails(String store, boolean isLeader) {
        start(SimCluster.Settings.of(3), isLeader);
        slowDown(sick, store);
        sensor.publish("t", "slow", QoS.EXACTLY_ONCE);
        cluster.scheduler().runFor(15_000);
        assertThat(millisOf(() -> {
                    subscribe(sensor, "reply", QoS.AT_LEAST_ONCE);
                    publish(sensor, "t", "fast");
                }))
                .isLessThan(500);
        assertThat(cluster.scheduler().runUntil(() -> incarnation(sick) != null, 60_000))
                .isFalse();

        cluster.node(healthy % 3 + 1).kill();
        publish(sensor, "t", "needed");
        assertThat(incarnation(sick)).isNotNull();
        assertThat(connect(archive, healthy)).isTrue();
        expect(archive, "before", "slow", "fast", "needed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"journal", "both"})
    void nobodyWithdrawsWhenAllDisksAreSlow(String store) {
        start(SimCluster.Settings.of(3), false);
        LongStream.rangeClosed(1, 3).forEach(node -> slowDown(node, store));
        assertThatNobodyWithdraws();
    }

    @Test
    void aSingleNodeOnASlowCardStaysReady() {
        start(SimCluster.Settings.of(1), false);
        slowDown(1, "journal");
        assertThatNobodyWithdraws();
        assertThat(broker(1).cluster().disks().journalStall()).isEmpty();
        assertThat(alarms(1)).singleElement().asString().contains("is slow");
    }

    @Test
    void aSingleNodeReportsAStallAndRejectsNothing() {
        start(SimCluster.Settings.of(1), false);
        cluster.node(1).disk().volume().hang(30_000);
        sensor.publish("t", "during", QoS.EXACTLY_ONCE);
        until(
                "the stall is reported",
                () -> !broker(1).cluster().disks().journalStall().isEmpty());
        until("the alarm has ended", () -> alarms(1).isEmpty());
        connect(archive, 1);
        expect(archive, "before", "during");
    }

    @Test
    void oneShortStallChangesNothing() {
        start(SimCluster.Settings.of(3), true);
        volumes(sick, "both").forEach(volume -> volume.hang(8000));
        assertThatNobodyWithdraws();
        assertThat(cluster.coverage().reached()).noneMatch(line -> line.contains("disk_timeout"));
    }

    @Test
    void aSlowLeaderWithTheOnlyReplicaOnlyGivesUpItsRole() {
        start(new SimCluster.Settings(3, Duration.ofSeconds(5), 64 << 20, 256 << 20, new ReplicaPolicy(1, 1)), true);
        slowDown(sick, "both");
        assertThatNobodyWithdraws();
        assertThat(cluster.log().leader()).isNotEqualTo(sick);
    }

    @Test
    void aTimeoutOfZeroTurnsItOff() {
        start(SimCluster.Settings.of(3), false);
        broker(sick).cluster().disks().configure(Duration.ofSeconds(1), Duration.ZERO);
        cluster.node(sick).disk().volume().hang(40_000);
        assertThatNobodyWithdraws();
    }

    @Test
    void anIdleDiskIsNotProbed() {
        start(SimCluster.Settings.of(3), false);
        cluster.scheduler().runFor(10_000);
        long before = cluster.node(sick).disk().fsyncs();
        cluster.scheduler().runFor(30_000);
        assertThat(cluster.node(sick).disk().fsyncs()).isEqualTo(before);
    }

    @Test
    void anEmptyJournalCanBeProbed() throws IOException {
        create(1, SimCluster.Settings.of(1));
        SimDisk disk = cluster.node(1).disk();
        DiskJournal journal = disk.openJournal(new SimProcess(cluster.scheduler(), "store", 0), 1 << 20, 1 << 16);
        journal.recover((number, record) -> {});
        disk.volume().setSyncMillis(2000);
        journal.probe();
        until("the probe has finished", () -> journal.latencyMillis() >= 2000);
    }

    private record PluginStore(String location, LongSupplier latency) implements TimedStore {
        @Override
        public long latencyMillis() {
            return latency.getAsLong();
        }

        @Override
        public void probe() {}
    }

    @Test
    void theStoreOfAPluginOnlyRaisesTheAlarmEvenIfAnotherOneThrows() {
        start(SimCluster.Settings.of(3), false);
        broker(sick).cluster().disks().add(new PluginStore("broken", () -> {
            throw new IllegalStateException();
        }));
        broker(sick).cluster().disks().add(new PluginStore("messages", () -> 20_000));
        assertThatNobodyWithdraws();
        assertThat(alarms(sick)).singleElement().asString().contains("messages is stalled");
    }
}

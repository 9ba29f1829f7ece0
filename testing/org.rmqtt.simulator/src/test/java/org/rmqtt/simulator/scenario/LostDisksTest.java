package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimDisk;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.InboxPlace;

/** Disks that are lost, damaged or outdated. */
class LostDisksTest extends ClusterScenario {
    private SimClient subscriber;
    private SimClient publisher;

    /** The subscriber is offline, and its session is on node 1 and on {@link #follower}. */
    private void start(long seed, SimCluster.Settings settings) {
        create(seed, settings).start();
        subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        subscriber.disconnect();
        settle();
        publisher = clean("publisher", bystander());
    }

    private List<Long> replicas() {
        return cluster.log().state().client("subscriber").inbox().copies();
    }

    private long follower() {
        return replicas().stream().filter(node -> node != 1).findFirst().orElseThrow();
    }

    private long bystander() {
        return cluster.nodes().stream()
                .map(SimNode::id)
                .filter(node -> !replicas().contains(node))
                .findFirst()
                .orElseThrow();
    }

    private void killAll() {
        cluster.nodes().forEach(SimNode::kill);
    }

    private long total(String counter) {
        return cluster.nodes().stream()
                .mapToLong(node -> node.broker().runtime().counters().get(counter))
                .sum();
    }

    @Seeded
    void aPrimaryThatHearsNobodyAcknowledgesNothingFromItsOwnDisk(long seed) {
        start(seed, SimCluster.Settings.of(3));
        SimClient local = clean("local", 1);
        cluster.network().cutLanes(1, 2);
        cluster.network().cutLanes(1, 3);

        local.publish("t", "one", QoS.AT_LEAST_ONCE);
        cluster.scheduler().runFor(4000);

        assertThat(local.acknowledged()).isEmpty();
        assertThat(replicas()).hasSize(2);
    }

    @Seeded
    void aNodeDoesNotBlameItsFollowerForItsOwnPause(long seed) {
        start(seed, SimCluster.Settings.of(3));
        InboxPlace before = cluster.log().state().client("subscriber").inbox();
        cluster.node(follower()).disk().setSlow(200);
        publisher.publish("t", "one", QoS.AT_LEAST_ONCE);
        until(
                "the primary has the message",
                () -> broker(1).registry().get("subscriber").outbound().queued() == 1);
        cluster.scheduler().runFor(1);

        Runnable resume = cluster.node(1).pause();
        Runnable heal = cluster.network().cutLanes(follower(), 1);
        cluster.scheduler().runFor(2000);
        resume.run();
        cluster.scheduler().runFor(50);
        heal.run();
        until("the message is acknowledged", publisher::isQuiet);
        settle();

        assertThat(cluster.log().state().client("subscriber").inbox()).isEqualTo(before);
    }

    @Seeded
    void withThreeReplicasAnyTwoNodesMayFailTogether(long seed) {
        SimCluster.Settings usual = SimCluster.Settings.of(5);
        start(
                seed,
                new SimCluster.Settings(
                        5, usual.downTimeout(), usual.memoryBytes(), usual.journalBytes(), new ReplicaPolicy(3, 2)));
        publish(publisher, "t", "one");

        List.of(1L, follower()).forEach(node -> cluster.node(node).losePower());
        publish(publisher, "t", "two");

        assertThat(connect(subscriber, publisher.visits().get(0).node())).isTrue();
        expect(subscriber, "one", "two");
    }

    @ParameterizedTest
    @CsvSource({"FLIP, true", "FLIP, false", "TRUNCATE, true", "TRUNCATE, false", "REMOVE, true", "REMOVE, false"})
    void aDamagedReplicaNeverBeatsAnIntactOne(SimDisk.Rot how, boolean isPrimary) {
        for (long seed = 1; seed <= 5; seed++) {
            start(seed, SimCluster.Settings.of(3));
            String[] texts = IntStream.range(0, 30).mapToObj(String::valueOf).toArray(String[]::new);
            Arrays.stream(texts).forEach(text -> publish(publisher, "t", text));
            long damaged = isPrimary ? 1 : follower();

            killAll();
            cluster.node(damaged).disk().rot(how);
            cluster.expectDamage();
            cluster.start();

            assertThat(connect(subscriber, damaged)).isTrue();
            expect(subscriber, texts);
            until("the session has two replicas again", () -> replicas().size() == 2);
        }
    }

    /** Queues messages after a while, and flips a bit in one of them on a disk. */
    private String[] damageWhileRunning(long seed, boolean isPrimary, int minutes) {
        start(seed, new SimCluster.Settings(3, Duration.ofSeconds(2), 512 << 10, 256 << 20, ReplicaPolicy.DEFAULT));
        cluster.scheduler().runFor(TimeUnit.MINUTES.toMillis(minutes));
        String[] texts = IntStream.range(0, 700)
                .mapToObj(i -> "message " + i + ".".repeat(1000))
                .toArray(String[]::new);
        Arrays.stream(texts).forEach(text -> publish(publisher, "t", text));
        settle();
        cluster.expectDamage();
        cluster.node(isPrimary ? 1 : follower()).disk().flipInside("message 650.");
        return texts;
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void damageThatARecoveryFindsLosesNothing(boolean isPrimary) {
        for (long seed = 1; seed <= 3; seed++) {
            String[] texts = damageWhileRunning(seed, isPrimary, 0);
            long node = isPrimary ? bystander() : follower();
            long bystander = bystander();
            if (!isPrimary) {
                cluster.node(1).kill();
                cluster.node(1).start();
            }

            attempt(subscriber, node);
            cluster.scheduler().runFor(10_000);
            if (!subscriber.isConnected()) {
                connect(subscriber, bystander);
            }

            expect(subscriber, texts);
            assertThat(total("session.salvaged")).isZero();
        }
    }

    @Test
    void aFollowerThatReplaysItsLogConfirmsNothing() {
        start(1, new SimCluster.Settings(3, Duration.ofSeconds(60), 64 << 20, 256 << 20));
        long follower = follower();
        SimClient local = clean("local", 1);
        cluster.node(bystander()).kill();
        // its state stays empty, and it cannot rejoin
        cluster.log().setHeld(follower, true);
        cluster.node(follower).applier().setStalled(true);
        broker(follower).cluster().stateMachine().reset();

        local.publish("t", "one", QoS.AT_LEAST_ONCE);
        settle();

        assertThat(local.acknowledged()).isEmpty();
    }

    @Test
    void aDamagedNodeWaitsForAnIntactReplicaThatIsDown() {
        create(1, new SimCluster.Settings(3, Duration.ofSeconds(2), 256 << 10, 256 << 20));
        cluster.log().limitVoters(1);
        cluster.start();
        subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "t", QoS.AT_LEAST_ONCE);
        subscriber.disconnect();
        publisher = clean("publisher", 1);
        String[] texts = IntStream.range(0, 100).mapToObj(i -> "m" + i + ".").toArray(String[]::new);
        for (String text : texts) {
            publisher.publish(new SimClient.Published("t", text, QoS.AT_LEAST_ONCE, false, 3900));
        }
        until("all are acknowledged", publisher::isQuiet);
        cluster.node(2).kill();
        cluster.node(3).kill();
        until("both are declared down", () -> incarnation(2) == null && incarnation(3) == null);
        settle();
        cluster.expectDamage();
        cluster.node(1).disk().flipInside("m60.");

        connect(subscriber, 1);
        settle();
        cluster.start();
        until("the damaged node has given the session up", () -> !subscriber.isConnected());
        connect(subscriber, 2);

        until("all have arrived", () -> Arrays.stream(texts).allMatch(subscriber::hasReceived));
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void theScrubRepairsDamageThatNobodyReads(boolean isPrimary) {
        String[] texts = damageWhileRunning(1, isPrimary, 9);
        long intact = isPrimary ? follower() : 1;

        cluster.scheduler().runFor(TimeUnit.MINUTES.toMillis(2));
        cluster.node(intact).losePower();
        cluster.node(intact).disk().wipe();

        assertThat(connect(subscriber, publisher.visits().get(0).node())).isTrue();
        expect(subscriber, texts);
    }

    @Seeded
    void aDirectoryFromAnOldSnapshotNeverBeatsAnIntactOne(long seed) {
        start(seed, SimCluster.Settings.of(3));
        publish(publisher, "t", "one");
        retain("old");
        Map<String, byte[]> snapshot = cluster.node(1).disk().snapshot();
        publish(publisher, "t", "two");
        retain("");
        cluster.scheduler().runFor(3500);

        killAll();
        cluster.node(1).disk().restore(snapshot);
        cluster.expectDamage();
        cluster.start();

        assertThat(runtime(1).retained("r", 0, 10)).isEmpty();
        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, "one", "two");
        cluster.scheduler().runFor(30_000);
        assertThat(cluster.nodes())
                .allMatch(node -> node.broker().runtime().retained("r", 0, 10).isEmpty());
    }

    @Seeded
    void anOldSnapshotIsNoticedAlthoughTheOtherNodesAnswerLate(long seed) {
        start(seed, SimCluster.Settings.of(3));
        publish(publisher, "t", "one");
        Map<String, byte[]> snapshot = cluster.node(1).disk().snapshot();
        publish(publisher, "t", "two");
        cluster.scheduler().runFor(3500);

        cluster.node(1).kill();
        cluster.node(1).disk().restore(snapshot);
        cluster.expectDamage();
        cluster.node(1).start();
        List<SimNode> others = cluster.nodes().subList(1, 3);
        others.forEach(node -> node.process().setStalled("timer", true));
        until(
                "the node is joining",
                () -> broker(1) != null && broker(1).cluster().isJoining());
        cluster.scheduler().runFor(3000);
        others.forEach(node -> node.process().setStalled("timer", false));

        until("the node is ready", cluster.node(1)::isReady);
        assertThat(cluster.coverage().reached()).anyMatch(line -> line.contains("not trusted as a replica"));
    }

    private void retain(String text) {
        publisher.publish(new SimClient.Published("r", text, QoS.AT_LEAST_ONCE, true, 0));
        until("the message is retained", publisher::isQuiet);
        settle();
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aNodeThatDiesWithoutItsJournalIsNoReplica(boolean isDiskFull) {
        for (long seed = 1; seed <= 3; seed++) {
            start(seed, SimCluster.Settings.of(3));
            publish(publisher, "t", "one");
            cluster.scheduler().runFor(3000);
            cluster.node(1).disk().setFull(isDiskFull);
            cluster.node(1).stopStorage();
            cluster.scheduler().runFor(5000);
            publish(publisher, "t", "two");

            killAll();
            cluster.node(1).disk().setFull(false);
            cluster.expectDamage();
            cluster.start();

            assertThat(connect(subscriber, 1)).isTrue();
            expect(subscriber, "one", "two");
        }
    }

    @Seeded
    void aConnectedClientGetsItsBacklogWhenTheJournalIsBack(long seed) {
        start(seed, new SimCluster.Settings(3, Duration.ofSeconds(2), 512 << 10, 256 << 20, ReplicaPolicy.DEFAULT));
        String[] texts =
                IntStream.range(0, 100).mapToObj(i -> i + ".".repeat(10_000)).toArray(String[]::new);
        Arrays.stream(texts).forEach(text -> publish(publisher, "t", text));
        cluster.node(1).stopStorage();
        settle();
        connect(subscriber, 1);
        settle();
        assertThat(subscriber.deliveries()).hasSizeLessThan(texts.length);

        cluster.node(1).startStorage();

        expect(subscriber, texts);
    }

    @Seeded
    void anOutdatedReplicaIsTheLastResortAndIsReported(long seed) {
        start(seed, SimCluster.Settings.of(3));
        publish(publisher, "t", "one");
        Map<String, byte[]> snapshot = cluster.node(1).disk().snapshot();
        publish(publisher, "t", "two");
        cluster.scheduler().runFor(3500);

        killAll();
        cluster.node(1).disk().restore(snapshot);
        cluster.node(follower()).disk().wipe();
        cluster.expectDamage();
        cluster.expectLoss();
        cluster.start();

        assertThat(connect(subscriber, 2)).isTrue();
        expect(subscriber, "one");
        assertThat(total("session.salvaged")).isEqualTo(1);
        assertThat(total("session.lost")).isZero();
    }

    @Seeded
    void theNewerOfTwoOutdatedReplicasIsTheLastResort(long seed) {
        start(seed, SimCluster.Settings.of(3));
        long follower = follower();
        publish(publisher, "t", "one");
        Map<String, byte[]> older = cluster.node(1).disk().snapshot();
        publish(publisher, "t", "two");
        Map<String, byte[]> newer = cluster.node(follower).disk().snapshot();
        publish(publisher, "t", "three");
        cluster.scheduler().runFor(3500);

        killAll();
        cluster.node(1).disk().restore(older);
        cluster.node(follower).disk().restore(newer);
        cluster.expectDamage();
        cluster.expectLoss();
        cluster.start();

        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, "one", "two");
    }

    @Seeded
    void aSessionWithoutAnyReplicaEndsAndIsReported(long seed) {
        start(seed, SimCluster.Settings.of(3));
        publish(publisher, "t", "one");

        killAll();
        replicas().forEach(node -> cluster.node(node).disk().wipe());
        cluster.expectLoss();
        cluster.start();
        until("the session has ended", () -> cluster.log().state().client("subscriber") == null);

        assertThat(connect(subscriber, 1)).isFalse();
        assertThat(total("session.lost")).isEqualTo(1);
        assertThat(cluster.nodes())
                .anyMatch(node -> node.broker().runtime().gauges().get("cluster.copies.lost") == 1);
    }
}

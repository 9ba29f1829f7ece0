package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.cluster.Broadcast;
import org.rmqtt.api.cluster.ClusterTerms;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.core.cluster.peer.PeerSettings;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.InboxPlace;

/** A slow node is not sent anything twice, and bulk transfers leave room for live messages. */
class NarrowLinkTest extends BroadcastScenario {
    private static final int KB = 1024;

    private final List<SimClient> subscribers = new ArrayList<>();
    private SimClient publisher;
    private long queuedBytes;
    private long startBytes;
    private long startMillis;

    private void start() {
        create(1, SimCluster.Settings.of(3)).start();
        cluster.network().setSpikes(false);
        publisher = clean("publisher", 1);
    }

    private void joinBroadcast(long node, long bulkRate) {
        broadcast(node)
                .join(
                        cluster.network().openPort(cluster.node(node)),
                        new Broadcast.Terms(
                                "test",
                                Duration.ofSeconds(5),
                                false,
                                128,
                                100_000,
                                1L << 30,
                                Duration.ofDays(1),
                                bulkRate));
    }

    private void startStandalone() {
        create(1, SimCluster.Settings.of(2)).nodes().forEach(SimNode::startStandalone);
        cluster.start();
        publisher = clean("publisher", 1);
    }

    private void formBroadcast(long bulkRate) {
        joinBroadcast(1, bulkRate);
        joinBroadcast(2, bulkRate);
        settle();
    }

    private void setRates(long bulkRate, long backfillRate) {
        ClusterSettings usual = ClusterSettings.DEFAULT;
        PeerSettings lanes = usual.peers();
        ClusterSettings settings = new ClusterSettings(
                usual.nodeDownTimeout(),
                false,
                true,
                usual.subscribeAckLimit(),
                usual.handoverLimit(),
                new PeerSettings(lanes.batchSize(), lanes.windowFrames(), lanes.suspectNanos(), bulkRate, backfillRate),
                usual.replicas(),
                false);
        cluster.nodes().forEach(node -> node.broker().cluster().configure(settings));
    }

    private void send(String topic, int size, boolean retain) {
        publisher.publish(new SimClient.Published(topic, "m" + queuedBytes, QoS.AT_LEAST_ONCE, retain, size));
        queuedBytes += size;
    }

    /** Creates offline sessions on node 1. */
    private void queue(int sessions, int messages, int size) {
        for (int i = 0; i < sessions; i++) {
            SimClient subscriber = persistent("s" + i, 1);
            subscribers.add(subscriber);
            subscribe(subscriber, subscriber.id(), QoS.AT_LEAST_ONCE);
            subscriber.disconnect();
            for (int n = 0; n < messages; n++) {
                send(subscriber.id(), size, false);
                until("the message is acknowledged", publisher::isQuiet);
            }
        }
        settle();
    }

    private void retain(int topics, int size) {
        IntStream.range(0, topics).forEach(i -> send("r/" + i, size, true));
        until("the messages are retained", publisher::isQuiet);
    }

    private long retainedCount(long node) {
        return runtime(node).gauges().get("retaineds.count");
    }

    private void narrow(long bytesPerSecond) {
        cluster.network().limitBandwidth(bytesPerSecond);
        startBytes = cluster.network().sentBytes();
        startMillis = cluster.scheduler().millis();
    }

    private double sentPerByte() {
        cluster.scheduler().runFor(10_000);
        return (double) (cluster.network().sentBytes() - startBytes) / (double) queuedBytes;
    }

    private long bytesPerSecond() {
        return 1000 * queuedBytes / (cluster.scheduler().millis() - startMillis);
    }

    private InboxPlace place(SimClient client) {
        return cluster.log().state().client(client.id()).inbox();
    }

    private long follower(SimClient client) {
        return place(client).copies().contains(2L) ? 2 : 3;
    }

    private void moveToNodesWithoutReplica() {
        subscribers.forEach(client -> client.connect(cluster.node(follower(client) == 2 ? 3 : 2)));
    }

    private void awaitDeliveries(int messages) {
        until(
                "all messages have arrived",
                () -> subscribers.stream()
                        .allMatch(client -> client.deliveries().size() == messages));
    }

    private SimClient liveSubscriber(long node) {
        SimClient client = clean("live" + node, node);
        subscribe(client, "live", QoS.AT_LEAST_ONCE);
        return client;
    }

    /** The longest wait for the PUBACK of a small message. */
    private long liveLatencyMillisUntil(BooleanSupplier isDone) {
        long longest = 0;
        for (int i = 0; i < 500 && !isDone.getAsBoolean(); i++) {
            long sent = cluster.scheduler().millis();
            send("live", 10, false);
            until("the live message is acknowledged", publisher::isQuiet);
            longest = Math.max(longest, cluster.scheduler().millis() - sent);
            cluster.scheduler().runFor(100);
        }
        assertThat(isDone.getAsBoolean()).isTrue();
        return longest;
    }

    @Test
    void movingSessionsCrossTheLinkOncePerReplicaAndYieldToLiveMessages() {
        start();
        liveSubscriber(2);
        queue(10, 30, 10 * KB);
        narrow(512 * KB);
        moveToNodesWithoutReplica();

        assertThat(liveLatencyMillisUntil(() -> subscribers.stream().allMatch(SimClient::isConnected)))
                .isLessThan(700);
        awaitDeliveries(30);
        assertThat(sentPerByte()).isLessThan(2.2);
    }

    @Test
    void theBulkRateLimitsAMove() {
        start();
        setRates(256 * KB, ClusterTerms.DEFAULT_BACKFILL_RATE);
        queue(4, 30, 10 * KB);
        narrow(100_000 * KB);
        moveToNodesWithoutReplica();

        awaitDeliveries(30);
        assertThat(bytesPerSecond()).isBetween(200L * KB, 280L * KB);
    }

    @Test
    void aTransferContinuesFromAnotherReplicaWhenItsSourceFails() {
        start();
        queue(1, 30, 10 * KB);
        narrow(128 * KB);
        moveToNodesWithoutReplica();
        settle();
        cluster.node(1).losePower();

        awaitDeliveries(30);
    }

    @Test
    void aMessageThatTakesSecondsIsSentOnceAndItsFollowerIsNotReplaced() {
        start();
        queue(1, 0, 0);
        InboxPlace before = place(subscribers.get(0));
        narrow(128 * KB);
        send("s0", 900 * KB, false);

        until("the message is acknowledged", publisher::isQuiet);
        assertThat(sentPerByte()).isLessThan(1.1);
        assertThat(place(subscribers.get(0))).isEqualTo(before);
    }

    @Test
    void aPausedNodeIsProbedInsteadOfBeingSentEverythingAgain() {
        start();
        SimClient subscriber = liveSubscriber(2);
        publish(publisher, "live", "opens the lane");
        narrow(100_000 * KB);
        Runnable resume = cluster.node(2).pause();
        send("live", 500 * KB, false);
        cluster.scheduler().runFor(1800);
        resume.run();

        assertThat(sentPerByte()).isLessThan(1.1);
        assertThat(subscriber.deliveries()).hasSize(2);
    }

    @Test
    void aReplacementReplicaGetsItsBacklogOnceAndYieldsToLiveMessages() {
        start();
        queue(1, 250, 10 * KB);
        SimClient subscriber = subscribers.get(0);
        long failed = follower(subscriber);
        liveSubscriber(failed == 2 ? 3 : 2);
        narrow(100 * KB);
        cluster.node(failed).kill();

        assertThat(liveLatencyMillisUntil(() ->
                        follower(subscriber) != failed && !place(subscriber).isBackfilling()))
                .isLessThan(1500);
        assertThat(sentPerByte()).isLessThan(1.2);
    }

    @Test
    void aBacklogIsFetchedOnce() {
        start();
        queue(1, 250, 10 * KB);
        narrow(100 * KB);
        moveToNodesWithoutReplica();

        awaitDeliveries(250);
        assertThat(sentPerByte()).isLessThan(1.5);
    }

    @Test
    void theBackfillRateLimitsTheCopyOfABacklog() {
        start();
        setRates(ClusterTerms.DEFAULT_BULK_RATE, 256 * KB);
        queue(1, 250, 10 * KB);
        SimClient subscriber = subscribers.get(0);
        cluster.node(follower(subscriber)).kill();
        until("the backfill has begun", () -> place(subscriber).isBackfilling());
        narrow(100_000 * KB);

        until("the backfill has ended", () -> !place(subscriber).isBackfilling());
        assertThat(bytesPerSecond()).isBetween(256L * KB, 512L * KB);
    }

    @Test
    void theRepairOfRetainedMessagesYieldsToLiveMessages() {
        start();
        liveSubscriber(2);
        terminate(3);
        retain(150, 10 * KB);
        narrow(100 * KB);
        cluster.node(3).start();
        settle();

        assertThat(liveLatencyMillisUntil(() -> retainedCount(3) == 150)).isLessThan(1500);

        assertThat(sentPerByte()).isLessThan(2.3);
    }

    @Test
    void aBroadcastClusterSendsALargeMessageOnce() {
        startStandalone();
        formBroadcast(ClusterTerms.DEFAULT_BULK_RATE);
        subscribers.add(liveSubscriber(2));
        narrow(128 * KB);
        send("live", 900 * KB, false);

        awaitDeliveries(1);
        assertThat(sentPerByte()).isLessThan(1.1);
    }

    @Test
    void aBroadcastClusterMovesSessionsOnce() {
        startStandalone();
        formBroadcast(ClusterTerms.DEFAULT_BULK_RATE);
        queue(8, 30, 10 * KB);
        narrow(256 * KB);
        subscribers.forEach(client -> client.connect(cluster.node(2)));

        awaitDeliveries(30);
        assertThat(sentPerByte()).isLessThan(1.1);
    }

    @Test
    void aBroadcastClusterSynchronizesRetainedMessagesOverASlowLink() {
        startStandalone();
        retain(150, 10 * KB);
        narrow(100 * KB);
        formBroadcast(ClusterTerms.DEFAULT_BULK_RATE);

        until("node 2 has all", () -> retainedCount(2) == 150);
        assertThat(sentPerByte()).isLessThan(1.3);
    }

    @Test
    void theBulkRateLimitsABroadcastCluster() {
        startStandalone();
        retain(150, 10 * KB);
        narrow(100_000 * KB);
        formBroadcast(256 * KB);

        until("node 2 has all", () -> retainedCount(2) == 150);
        assertThat(bytesPerSecond()).isBetween(200L * KB, 320L * KB);
    }

    @Test
    void aBroadcastClusterRetransmitsWhatAProbeShowsToBeLost() {
        startBroadcast(1);
        publisher = clean("publisher", 1);
        subscribers.add(liveSubscriber(2));
        // the receiver knows the stream only in the second round
        for (int round = 1; round <= 2; round++) {
            dropsFrames = true;
            send("live", 10, false);
            settle();
            dropsFrames = false;
            awaitDeliveries(round);
        }
    }
}

package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A broker without a cluster. */
class SingleNodeTest extends ClusterScenario {
    @Seeded
    void aWillSurvivesAPowerLossRightAfterItsConnAck(long seed) {
        SimNode node = create(seed, SimCluster.Settings.of(1)).start().node(1);
        SimClient subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "will/#", QoS.EXACTLY_ONCE);
        node.disk().setSlow(2000);
        SimClient device = new SimClient(cluster, "device", true).withWill(QoS.EXACTLY_ONCE);
        connect(device, 1);

        node.losePower();
        cluster.start();

        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, device.willText(0));
    }

    /** Otherwise the first connection would stay open without a session in the state, after its will has been published. */
    @Test
    void aConnectThatALaterConnectionHasOvertakenIsRefusedEvenIfThatIsGone() {
        SimNode node = create(1, SimCluster.Settings.of(1)).start().node(1);
        assertThat(node.process().all()).as("loops").hasSizeGreaterThan(1);
        SimExecutor firstLoop = node.process().loop(0).thread();
        node.disk().setSlow(2000);
        SimClient first = new SimClient(cluster, "device", true).withWill(QoS.AT_LEAST_ONCE);
        first.connect(node, 0);
        cluster.scheduler().runFor(100);
        firstLoop.setStalled(true);
        node.disk().setSlow(0);
        SimClient second = new SimClient(cluster, "device", true);
        second.connect(node, 1);
        until("the second connection is accepted", second::isConnected);
        second.disconnect();
        settle();

        firstLoop.setStalled(false);
        settle();

        assertThat(first.visits().get(0).reason()).isEqualTo(ReasonCode.SERVER_BUSY);
    }

    @Seeded
    void aQos2MessageThatIsRetransmittedAfterACrashDoesNotReachACleanSubscriberAgain(long seed) {
        SimNode node = create(seed, SimCluster.Settings.of(1)).start().node(1);
        SimClient before = clean("before", 1);
        subscribe(before, "t", QoS.EXACTLY_ONCE);
        SimClient publisher = persistent("publisher", 1);
        publisher.turnDeaf();
        publisher.publish("t", "once", QoS.EXACTLY_ONCE);
        expect(before, "once");
        cluster.scheduler().runFor(3000);

        node.losePower();
        cluster.start();
        SimClient after = clean("after", 1);
        subscribe(after, "t", QoS.EXACTLY_ONCE);
        assertThat(connect(publisher, 1)).isTrue();
        publisher.publish("t", "next", QoS.EXACTLY_ONCE);

        expect(after, "next");
    }

    @Seeded
    void aWillOutlivesAShutdownWhileTheDiskIsFull(long seed) {
        create(seed, SimCluster.Settings.of(1)).start();
        SimClient away = persistent("away", 1);
        subscribe(away, "#", QoS.EXACTLY_ONCE);
        away.disconnect();
        SimClient mortal = new SimClient(cluster, "mortal", true).withWill(QoS.EXACTLY_ONCE);
        connect(mortal, 1);
        SimNode node = cluster.node(1);
        node.disk().setFull(true);
        mortal.publish("t", "stuck", QoS.AT_LEAST_ONCE);
        settle();
        mortal.drop(true);
        settle();

        cluster.scheduler().afterMillis(3990, () -> node.disk().setFull(false));
        terminate(1);
        cluster.start();

        connect(away, 1);
        expect(away, "stuck", mortal.willText(0));
    }

    @Seeded
    void aDelayedMessageOutlivesAShutdownWhileItsLoopIsStalled(long seed) {
        create(seed, SimCluster.Settings.of(1)).start();
        SimClient away = persistent("away", 1);
        subscribe(away, "t", QoS.EXACTLY_ONCE);
        away.disconnect();
        SimClient publisher = persistent("publisher", 1);
        SimProcess process = cluster.node(1).process();
        List<SimExecutor> loops = IntStream.range(0, process.all().size())
                .mapToObj(i -> process.loop(i).thread())
                .toList();
        loops.forEach(loop -> loop.setStalled(true));
        publisher.publish("$delayed/30/t", "later", QoS.EXACTLY_ONCE);
        settle();

        cluster.scheduler().afterMillis(20_000, () -> loops.forEach(loop -> loop.setStalled(false)));
        terminate(1);
        cluster.start();

        connect(publisher, 1);
        connect(away, 1);
        expect(away, "later");
    }

    @Test
    void aDelayedMessageOverTheLimitArrivesOnceIfItsRepeatFindsRoom() {
        SimNode node = create(1, SimCluster.Settings.of(1)).start().node(1);
        SimClient subscriber = persistent("subscriber", 1);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        SimClient publisher = persistent("publisher", 1);
        broker(1).registry().get("publisher").context().services().delayed().configure(0, true);
        publisher.turnDeaf();
        publisher.publish("$delayed/1/t", "once", QoS.EXACTLY_ONCE);
        expect(subscriber, "once");

        node.kill();
        cluster.start();
        connect(subscriber, 1);
        connect(publisher, 1);
        until("the repeat is acknowledged", publisher::isQuiet);
        cluster.scheduler().runFor(2000);

        expect(subscriber, "once");
    }
}

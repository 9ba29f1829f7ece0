package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** A step of the system clock changes no duration. */
class ClockStepTest extends ClusterScenario {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final long EXPIRY_SECONDS = 120;

    private SimClient subscriber;

    private void startAll(int nodes) {
        create(1, SimCluster.Settings.of(nodes)).start();
    }

    private void queue(String text) {
        subscriber = new SimClient(cluster, "subscriber", false).withMqtt5(10).withSessionExpiry(3600);
        connect(subscriber, 1);
        subscribe(subscriber, "t", QoS.AT_LEAST_ONCE);
        subscriber.disconnect();
        settle();
        send(new SimClient.Published("t", text, QoS.AT_LEAST_ONCE, false, 0, EXPIRY_SECONDS));
    }

    private void send(SimClient.Published message) {
        SimClient publisher = new SimClient(cluster, "publisher", true).withMqtt5(10);
        connect(publisher, 1);
        publisher.publish(message);
        until("the message is acknowledged", publisher::isQuiet);
        publisher.disconnect();
    }

    private void stepAll(long days) {
        cluster.nodes().forEach(node -> node.process().setClockOffset(days * DAY_MILLIS));
        cluster.scheduler().runFor(10_000);
    }

    @ParameterizedTest
    @CsvSource({"1, 30", "1, -30", "3, 9000", "3, -9000"})
    void aMessageExpiresNeitherEarlyNorLate(int nodes, long days) {
        startAll(nodes);
        queue("old");
        cluster.scheduler().runFor(EXPIRY_SECONDS * 1000 - 5000);
        send(new SimClient.Published("t", "new", QoS.AT_LEAST_ONCE, false, 0, EXPIRY_SECONDS));

        stepAll(days);

        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, "new");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theOffsetSurvivesACrash(int nodes) {
        startAll(nodes);
        queue("a");
        stepAll(30);

        for (SimNode node : cluster.nodes()) {
            node.kill();
            node.stepClock(30 * DAY_MILLIS);
        }
        cluster.start();

        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, "a");
    }

    @Test
    void aGatewayThatBootsInThePastLosesNothingWhenNtpCorrectsIt() {
        startAll(1);
        queue("a");
        long before = cluster.node(1).brokerMillis();
        terminate(1);

        cluster.node(1).stepClock(-20_000 * DAY_MILLIS);
        cluster.start();
        cluster.node(1).stepClock(20_000 * DAY_MILLIS);

        assertThat(cluster.node(1).brokerMillis() - before).isBetween(0L, 10_000L);
        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, "a");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void oneNodeThatBootsInTheFutureExpiresNothing(int wrong) {
        startAll(3);
        queue("a");

        cluster.nodes().forEach(SimNode::kill);
        cluster.node(wrong).stepClock(365 * DAY_MILLIS);
        cluster.start();

        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, "a");
    }

    @ParameterizedTest
    @ValueSource(ints = {30, -30})
    void aNewClusterContinuesTheTimeOfTheNodeThatHasTheSessions(long days) {
        create(1, SimCluster.Settings.of(3)).node(1).stepClock(days * DAY_MILLIS);
        cluster.node(1).startStandalone();
        until("node 1 is ready", cluster.node(1)::isReady);
        cluster.node(1).stepClock(-days * DAY_MILLIS);
        queue("a");
        long before = cluster.node(1).brokerMillis();
        terminate(1);

        cluster.start();

        assertThat(connect(subscriber, 2)).isTrue();
        expect(subscriber, "a");
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(node.brokerMillis() - before).isBetween(0L, 60_000L));
    }

    @Test
    void retainedMessagesAreReplicatedAfterAllClocksWereSetBack() {
        startAll(3);
        send(new SimClient.Published("door", "open", QoS.AT_LEAST_ONCE, true, 0));
        stepAll(-1);

        send(new SimClient.Published("door", "closed", QoS.AT_LEAST_ONCE, true, 0));

        settle();
        assertThat(cluster.nodes())
                .allSatisfy(node -> assertThat(runtime(node.id()).retained("door", 0, 1))
                        .extracting(message -> SimClient.text(message.payload()))
                        .containsExactly("closed"));
    }

    @Test
    void aPluginMayStampItsMessagesWithTheSystemClock() {
        startAll(1);
        stepAll(-30);
        Message stamped = message(Origin.Kind.SYSTEM, 1, "a", QoS.AT_LEAST_ONCE);

        await(runtime(1)
                .publish(new Message(
                        "r",
                        stamped.payload(),
                        stamped.qos(),
                        true,
                        stamped.properties(),
                        stamped.origin(),
                        stamped.createdMillis())));

        assertThat(cluster.node(1).brokerMillis()
                        - runtime(1).retained("r", 0, 1).get(0).createdMillis())
                .isBetween(0L, 1000L);
    }
}

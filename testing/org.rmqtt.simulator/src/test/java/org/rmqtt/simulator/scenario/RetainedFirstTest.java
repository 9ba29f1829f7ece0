package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;

/** A new subscription has more retained messages than its window holds, and live messages arrive meanwhile. */
class RetainedFirstTest extends ClusterScenario {
    private static final int RETAINED = 40;
    private static final int MAX_QUEUED = 100;

    private final List<Publish> unacknowledged = new ArrayList<>();
    private SimClient publisher;
    private SimClient subscriber;

    private void start(boolean isClean) {
        start(isClean, "commands", "t/#");
    }

    private void start(boolean isClean, String... filters) {
        create(1, SimCluster.Settings.of(1)).start();
        publisher = clean("publisher", 1);
        IntStream.range(0, RETAINED)
                .forEach(
                        i -> publisher.publish(new SimClient.Published("t/" + i, "r" + i, QoS.AT_LEAST_ONCE, true, 0)));
        until("all are retained", publisher::isQuiet);
        subscriber = new SimClient(cluster, "subscriber", isClean).withMaxQueued(MAX_QUEUED);
        subscriber.acknowledgeManually(unacknowledged::add);
        connect(subscriber, 1);
        for (String filter : filters) {
            subscribe(subscriber, filter, QoS.AT_LEAST_ONCE);
        }
    }

    private void receive(int count) {
        subscriber.acknowledgeManually(message -> acknowledge(subscriber, message));
        unacknowledged.forEach(message -> acknowledge(subscriber, message));
        until("all have arrived", () -> subscriber.deliveries().size() == count);
    }

    @ParameterizedTest
    @CsvSource({"true, AT_MOST_ONCE", "true, AT_LEAST_ONCE", "false, AT_MOST_ONCE", "false, AT_LEAST_ONCE"})
    void liveMessagesFollowAndTheirPublisherDoesNotWait(boolean isClean, QoS qos) {
        start(isClean, "t/#");
        publisher.publish("t/live", "first", QoS.AT_MOST_ONCE);
        publisher.publish("t/live", "second", qos);
        settle();
        assertThat(publisher.isQuiet()).isTrue();

        receive(RETAINED + 2);
        assertThat(subscriber.received()).endsWith("first", "second");
    }

    @ParameterizedTest
    @CsvSource({"true, AT_MOST_ONCE", "true, AT_LEAST_ONCE", "false, AT_MOST_ONCE", "false, AT_LEAST_ONCE"})
    void aMessageOfAnotherSubscriptionWaitsOnlyForTheWindow(boolean isClean, QoS qos) {
        start(isClean);
        settle();
        int window = subscriber.deliveries().size();
        publisher.publish("commands", "stop", qos);
        settle();
        publisher.publish("t/live", "later", isClean ? qos : QoS.AT_MOST_ONCE);
        settle();

        receive(RETAINED + 2);
        assertThat(subscriber.received().indexOf("stop")).isEqualTo(window).isLessThan(RETAINED);
        assertThat(subscriber.received()).endsWith("later");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void liveMessagesOfDifferentSubscriptionsStayInOrderAndWaitOnlyForTheWindow(boolean isClean) {
        start(isClean);
        settle();
        int window = subscriber.deliveries().size();
        publisher.publish("t/live", "first", QoS.AT_LEAST_ONCE);
        publisher.publish("commands", "second", QoS.AT_LEAST_ONCE);
        settle();

        receive(RETAINED + 2);
        assertThat(subscriber.received()).containsSequence("first", "second");
        assertThat(subscriber.received().indexOf("first")).isEqualTo(window).isLessThan(RETAINED);
    }

    @ParameterizedTest
    @CsvSource({"true, AT_MOST_ONCE", "true, AT_LEAST_ONCE", "false, AT_MOST_ONCE", "false, AT_LEAST_ONCE"})
    void aClientsOwnMarkerOnAnotherSubscriptionFollows(boolean isClean, QoS qos) {
        start(isClean);
        subscriber.publish("commands", "marker", qos);
        settle();

        receive(RETAINED + 1);
        assertThat(subscriber.received()).endsWith("marker");
    }

    @Test
    void aLiveMessageWaitsFiveSecondsAtMost() {
        start(true);
        publisher.publish("t/live", "alarm", QoS.AT_MOST_ONCE);
        cluster.scheduler().runFor(5500);

        assertThat(subscriber.received()).endsWith("alarm");
        receive(RETAINED + 1);
    }

    @Test
    void manyLiveMessagesOvertakeInsteadOfBeingDropped() {
        start(true);
        List<String> texts =
                IntStream.range(0, 2 * MAX_QUEUED).mapToObj(i -> "m" + i).toList();
        texts.forEach(text -> publisher.publish("t/live", text, QoS.AT_MOST_ONCE));
        settle();

        assertThat(subscriber.received()).containsSequence(texts);
        receive(RETAINED + texts.size());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aMessageRightBehindItsOwnSubscribeFollowsTheRetainedOne(int nodes) {
        create(1, SimCluster.Settings.of(nodes)).start();
        SimClient client = new SimClient(cluster, "client", false).withLatency(10);
        connect(client, 1);
        client.publish(new SimClient.Published("t/state", "retained", QoS.AT_LEAST_ONCE, true, 0));
        settle();
        client.subscribe("t/#", QoS.AT_LEAST_ONCE);
        client.publish("t/marker", "marker", QoS.AT_MOST_ONCE);

        expect(client, "retained", "marker");
    }
}

package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A bridge between two independent servers, each of which has an old session of it, in simulated time. */
class FailoverTest {
    private static final int QOS_2_IDS = 256;

    private final SimulatedUplink uplink = new SimulatedUplink(1000, 200, "topics=down/# in 1");
    private final ModelServer first = uplink.server;
    private final ModelServer second = new ModelServer(uplink::seconds);

    private void failOver(ModelServer server) {
        uplink.failOver(server == first ? "first" : "second", server);
    }

    @ParameterizedTest
    @CsvSource({"1, 0.0", "2, 0.0", "2, 0.15"})
    void unacknowledgedMessagesArePublishedAnew(int qos, double secondsAfterArrival) {
        uplink.run(2);
        failOver(second);
        uplink.run(2);
        List<String> topics = uplink.publish("m", 10, qos, 10);
        uplink.runUntil(() -> second.accepted.size() == topics.size());
        // the later time is between PUBREC and PUBCOMP
        uplink.run(secondsAfterArrival);
        failOver(first);
        uplink.run(10);

        assertThat(first.accepted).isEqualTo(topics);
        assertThat(uplink.failures).hasSize(2);
    }

    @Test
    void anIdentifierThatAnEarlierVisitLeftOpenSwallowsNoMessage() {
        uplink.publish("open", 10, 2, 10);
        uplink.runUntil(() -> first.accepted.size() == 10);
        failOver(second);
        uplink.publish("between", QOS_2_IDS - 10, 2, 10);
        uplink.run(60);
        failOver(first);
        List<String> topics = uplink.publish("reused", 10, 2, 10);
        uplink.run(10);

        assertThat(first.accepted).containsAll(topics);
    }

    @Test
    void onlyAFailoverSubscribesAgain() {
        first.retained = 1;
        uplink.run(2);
        uplink.reset();
        uplink.run(2);
        assertThat(uplink.driver.received).hasSize(1);

        failOver(second);
        uplink.run(2);
        failOver(first);
        uplink.run(2);
        assertThat(uplink.driver.received).hasSize(2);
    }
}

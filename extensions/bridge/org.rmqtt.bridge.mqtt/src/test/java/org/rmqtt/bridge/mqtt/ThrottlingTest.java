package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Servers with a rate limit, and their innocent twins, in simulated time. */
class ThrottlingTest {
    @ParameterizedTest
    @CsvSource({
        "v4, 1, 2, 100",
        "v4, 1, 100, 100",
        "v4, 1, 3000, 100",
        "v4, 1, 100, 10",
        "v5, 1, 2, 100",
        "v5, 2, 100, 100",
        "v5, 1, 3000, 100",
        "v5, 1, 100, 10"
    })
    void aBacklogPassesARateLimit(String version, int qos, int roundTripMillis, int rate) {
        boolean isSilent = version.equals("v4");
        SimulatedUplink uplink = new SimulatedUplink(8000, roundTripMillis, "mqtt_ver=" + version);
        uplink.server.messagesPerSecond = rate;
        List<String> topics = uplink.publish("m", 8000, qos, 10);
        uplink.runUntil(() -> uplink.driver.site.queue().messages() == 0);
        assertThat(uplink.failures).isEmpty();
        assertThat(uplink.server.accepted.size())
                .isEqualTo(Set.copyOf(uplink.server.accepted).size())
                .isEqualTo(topics.size());
        assertThat((double) uplink.server.publishes / topics.size()).isLessThan(isSilent ? 1.35 : 1.25);
        assertThat(topics.size() / uplink.seconds() / rate).isGreaterThan(0.65);
    }

    @ParameterizedTest
    @CsvSource({"2000, 100", "300, 10"})
    void aServerThatDiscardsCostsOneTimeoutAndNoReconnect(int messages, int rate) {
        SimulatedUplink uplink = new SimulatedUplink(8000, 2);
        uplink.server.messagesPerSecond = rate;
        uplink.publish("m", messages, 1, 10);
        uplink.runUntil(() -> uplink.driver.site.queue().messages() == 0);
        assertThat(uplink.failures).isEmpty();
        assertThat(uplink.seconds()).isLessThan(15 + 1.5 * messages / rate);
    }

    @ParameterizedTest
    @ValueSource(strings = {"v4", "v5"})
    void aConfiguredRatePreservesTheOrder(String version) {
        SimulatedUplink uplink = new SimulatedUplink(8000, 100, "mqtt_ver=" + version, "max_publishes_per_second=100");
        uplink.server.messagesPerSecond = 100;
        List<String> topics = uplink.publish("m", 2000, 1, 10);
        uplink.run(21);
        assertThat(uplink.server.accepted).isEqualTo(topics);
        assertThat(uplink.server.publishes).isEqualTo(topics.size());
    }

    @ParameterizedTest
    @CsvSource({"v4, false", "v5, false", "v4, true", "v5, true"})
    void aRetryIsRetainedUnlessALaterValueHasOvertakenIt(String version, boolean isOvertaken) {
        SimulatedUplink uplink = new SimulatedUplink(
                8000, 3000, "mqtt_ver=" + version, "entries.0.remote.topic=state", "entries.0.remote.retain=true");
        uplink.server.messagesPerSecond = 1;
        uplink.run(5);
        uplink.publish("accepted", 1, 1, 1);
        uplink.publish("throttled", 1, 1, 2);
        uplink.run(2);
        uplink.publish("later", isOvertaken ? 1 : 0, 1, 3);
        uplink.runUntil(() -> uplink.driver.site.queue().messages() == 0);
        assertThat(uplink.server.publishes).isEqualTo(uplink.server.accepted.size() + 1);
        assertThat(uplink.server.retainedSizes).containsEntry("state", isOvertaken ? 3 : 2);
    }

    @Test
    void acknowledgementsOutOfOrderAreNoThrottling() {
        SimulatedUplink uplink = new SimulatedUplink(128, 100);
        for (int i = 0; i < 100; i++) {
            uplink.publish("late", 9, 1, 100);
            uplink.publish("m", 1, 1, 100);
        }
        uplink.run(9);
        assertThat(uplink.server.publishes).isEqualTo(1000);
        assertThat(uplink.driver.site.queue().messages()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1.5, 100, 100", "14, 100, 100", "14, 10, 3", "1.5, 3000, 100"})
    void anAcknowledgementWithinTheTimeoutIsNoThrottling(double slowSeconds, int perSecond, int oneSlowIn) {
        SimulatedUplink uplink = new SimulatedUplink(8000, 100);
        uplink.server.slowSeconds = slowSeconds;
        List<String> topics = new ArrayList<>();
        for (int second = 0; second < 30; second++) {
            for (int i = 0; i < perSecond; i++) {
                topics.addAll(uplink.publish(topics.size() % oneSlowIn == 0 ? "slow" : "m", 1, 1, 10));
            }
            uplink.run(1);
        }
        assertThat(uplink.failures).isEmpty();
        assertThat(uplink.server.accepted.size()).isEqualTo(topics.size());
        assertThat(uplink.server.accepted).isEqualTo(topics);
    }

    @ParameterizedTest
    @ValueSource(strings = {"v4", "v5"})
    void throttlingInAQuietPeriodDoesNotSlowDownALaterBacklog(String version) {
        SimulatedUplink uplink = new SimulatedUplink(8000, 100, "mqtt_ver=" + version);
        uplink.server.messagesPerSecond = 1;
        uplink.run(1);
        uplink.publish("m", 2, 1, 10);
        uplink.run(0.5);
        uplink.server.messagesPerSecond = 1e9;
        uplink.publish("m", 1, 1, 10);
        uplink.runUntil(() -> uplink.driver.site.queue().messages() == 0);

        uplink.publish("m", 5000, 1, 10);
        uplink.run(7);

        assertThat(uplink.driver.site.queue().messages()).isZero();
    }

    @Test
    void anExhaustedQuotaIsAnOutageAndMakesNoDeadLetter() {
        SimulatedUplink uplink = new SimulatedUplink(8000, 100, "mqtt_ver=v5");
        uplink.server.messagesPerSecond = 0;
        List<String> topics = uplink.publish("m", 2000, 1, 10);
        uplink.run(20);
        assertThat(uplink.failures).containsOnly("the server rejected a message: quota exceeded");
        uplink.server.messagesPerSecond = 1e9;
        uplink.run(7);
        assertThat(uplink.server.accepted).isEqualTo(topics);
    }

    @Test
    void anIgnoredMessageBecomesADeadLetterWhileOthersPass() {
        SimulatedUplink uplink = new SimulatedUplink(128, 100);
        uplink.publish("ignored", 1, 1, 10);
        for (int second = 0; second < 120; second++) {
            uplink.publish("m", 10, 1, 10);
            uplink.run(1);
        }
        assertThat(uplink.failures).as("one timeout confirms the rejection").hasSize(1);
        assertThat(uplink.driver.deadLetters).hasSize(1);
        assertThat(uplink.server.accepted.size()).isEqualTo(1200);
    }
}

package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.test.support.Seeds;
import org.rmqtt.test.support.UplinkCase;

/** The bounds of an MQTT bridge with default settings on generated links, in simulated time. */
class GeneratedUplinksTest {
    static Stream<UplinkCase> cases() {
        return Seeds.rounds("rmqtt.seeds", 40).stream().map(UplinkCase::of);
    }

    @ParameterizedTest
    @MethodSource("cases")
    void aBacklogIsSentOnceAndFillsTheLink(UplinkCase link) {
        SimulatedUplink uplink =
                new SimulatedUplink(link.kbit(), link.roundTripMillis(), link.isV5() ? "mqtt_ver=v5" : "mqtt_ver=v4");
        uplink.server.receiveMaximum = UplinkCase.RECEIVE_MAXIMUM;
        List<String> good = uplink.publish("m", link.messages() / 2, link.qos(), link.payloadBytes());
        List<String> bad =
                uplink.publish("bad", link.hasRejection() ? 1 : 0, link.qos(), Math.min(2000, link.payloadBytes()));
        good.addAll(uplink.publish("m", link.messages() - good.size(), link.qos(), link.payloadBytes()));

        uplink.runUntil(() -> uplink.server.accepted.size() >= good.size());
        double seconds = uplink.seconds();
        uplink.runUntil(() -> uplink.driver.site.queue().messages() == 0);

        assertThat(uplink.server.accepted.equals(good))
                .as("each message once, in order")
                .isTrue();
        assertThat(uplink.driver.deadLetters).hasSameSizeAs(bad);
        assertThat(link.traffic(uplink.up.bytes)).isLessThan(UplinkCase.MAX_TRAFFIC);
        assertThat(link.utilization(seconds - link.reconnectSeconds())).isGreaterThan(UplinkCase.MIN_UTILIZATION);
        assertThat(uplink.failures).noneMatch(failure -> failure.contains("time"));
    }
}

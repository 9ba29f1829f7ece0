package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NotificationsTest {
    @ParameterizedTest
    @CsvSource({
        "client_id=site,",
        "client_id=site#1 notifications=true, $SYS/broker/connection/site_1/state",
        "notification_topic=state, state",
        "notification_topic=state notifications=true, state",
        "notification_topic=state notifications=false,",
        "notifications=true notifications_local_only=true,"
    })
    void theSettingsSelectTheTopicOfStateAndWill(String settings, String topic) {
        SimulatedUplink uplink = new SimulatedUplink(32, 3000, settings.split(" ", -1));
        uplink.run(60);
        assertThat(uplink.server.accepted).isEqualTo(Stream.ofNullable(topic).toList());
        assertThat(uplink.server.connect.payload().willTopic()).isEqualTo(topic);
        assertThat(uplink.server.connect.variableHeader().isWillRetain()).isEqualTo(topic != null);
        assertThat(uplink.link.warning()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"v4, ignored, no acknowledgement", "v5, bad, not authorized"})
    void aRefusedNotificationRaisesAWarningAndStopsNothing(String version, String topic, String reason) {
        SimulatedUplink uplink = new SimulatedUplink(32, 100, "mqtt_ver=" + version, "notification_topic=" + topic);
        List<String> topics = uplink.publish("m", 3, 1, 10);
        uplink.run(60);
        assertThat(uplink.server.accepted).isEqualTo(topics);
        assertThat(uplink.failures).isEmpty();
        assertThat(uplink.link.warning()).contains(reason, "notification_topic");
    }

    @Test
    void aDisconnectAtTheNotificationNamesTheSetting() {
        SimulatedUplink uplink = new SimulatedUplink(32, 100, "notification_topic=bad");
        uplink.run(2);
        assertThat(uplink.failures).isNotEmpty().allMatch(failure -> failure.contains("notification_topic"));
    }
}

package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Message;

/** Each timeout of the MQTT link against a slow peer and a dead one, in simulated time. */
class TimeoutsTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anUploadMayOutlastTimeoutAndKeepAlive(int qos) {
        SimulatedUplink uplink = new SimulatedUplink(32, 3000);
        List<String> topics = uplink.publish("photo", 1, qos, 600_000);
        topics.addAll(uplink.publish("m", 600, qos, 1000));
        topics.addAll(uplink.publish("last", 1, 1, 10));
        uplink.run(600);
        assertThat(uplink.failures).isEmpty();
        assertThat(uplink.server.accepted).isEqualTo(topics);
    }

    @Test
    void anAcknowledgementMayWaitBehindADownload() {
        SimulatedUplink uplink = new SimulatedUplink(32, 3000, "topics=a/# in 1");
        uplink.run(10);
        uplink.server.publish("a/firmware", 600_000);
        uplink.publish("m", 1, 1, 10);
        uplink.run(300);
        assertThat(uplink.failures).isEmpty();
        assertThat(uplink.driver.received).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 0, 90", "3000, 1, 100, 16", "3000, 2, 100, 16", "3000, 0, 100, 107", "5, 1, 204800, 116"})
    void aDeadLinkIsNoticed(int count, int qos, int bytes, int seconds) {
        SimulatedUplink uplink = new SimulatedUplink(8000, 100);
        uplink.publish("earlier", 1, 1, 600_000);
        uplink.run(2);
        uplink.isDead = true;
        uplink.publish("m", count, qos, bytes);
        uplink.run(seconds - 4);
        assertThat(uplink.failures).isEmpty();
        uplink.run(4);
        assertThat(uplink.failures).singleElement().asString().contains("timeout");
    }

    @Test
    void aSilentServerFailsTheConnect() {
        SimulatedUplink uplink = new SimulatedUplink(32, 100);
        uplink.isDead = true;
        uplink.run(21);
        assertThat(uplink.failures).containsExactly("timed out waiting for the server");
    }

    @ParameterizedTest
    @CsvSource({"a, 15s", "ignored, 20s"})
    void incomingTrafficDoesNotHideAMissingPubAckOrSubAck(String filter, String timeout) {
        SimulatedUplink uplink = new SimulatedUplink(32, 100, "topics=" + filter + " in 1", "keepalive=2s");
        uplink.publish("ignored", 1, 1, 10);
        for (uplink.run(1); uplink.failures.isEmpty() && uplink.seconds() < 30; uplink.run(1)) {
            uplink.server.publish("a", 10);
        }
        assertThat(uplink.failures).containsExactly("timeout: no acknowledgement from the server for " + timeout);
    }

    @Test
    void aSubAckMayWaitBehindRetainedMessages() {
        SimulatedUplink uplink = new SimulatedUplink(32, 3000, "topics=a/# in 1,b/# in 1");
        uplink.server.retained = 230;
        uplink.run(200);
        assertThat(uplink.failures).isEmpty();
        uplink.reset();
        uplink.run(200);
        assertThat(uplink.driver.received)
                .as("a complete download is not repeated")
                .hasSize(460);
    }

    @Test
    void anInterruptedDownloadOfRetainedMessagesIsRepeated() {
        SimulatedUplink uplink = new SimulatedUplink(32, 100, "topics=a/# in 1");
        uplink.server.retained = 230;
        uplink.run(10);
        uplink.reset();
        uplink.run(100);
        assertThat(uplink.driver.received.stream().map(Message::topic).distinct())
                .hasSize(230);
    }

    @Test
    void aBacklogIsPipelinedAgainAfterRepeatedDisconnects() {
        SimulatedUplink uplink = new SimulatedUplink(128, 3000);
        uplink.publish("m", 4000, 1, 500);
        for (int i = 0; i < 3; i++) {
            uplink.run(20);
            uplink.reset();
        }
        uplink.run(150);
        assertThat(uplink.driver.site.queue().messages()).isZero();
        assertThat(uplink.driver.deadLetters).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"500, false", "1500, true"})
    void onlyWritesOfTheAwaitedMessageAreProgress(long offset, boolean isSilent) {
        AtomicLong now = new AtomicLong();
        ResponseTimer timer = new ResponseTimer(now::get, Duration::ofNanos);
        timer.requested(1000);
        timer.requested(2000);
        now.set(5000);
        timer.written(offset);
        assertThat(timer.isSilentFor(Duration.ZERO)).isEqualTo(isSilent);
    }
}

package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.bridge.ModelJournal;
import org.rmqtt.test.support.Seeds;

/** QoS 2 through crashes of the bridge's process, in simulated time. */
class CrashTest {
    private final Random random = new Random(Seeds.first());
    private final ModelJournal journal = new ModelJournal();

    private SimulatedUplink start(String... settings) throws Exception {
        SimulatedUplink uplink = new SimulatedUplink(1000, 20, settings);
        uplink.persist(journal);
        return uplink;
    }

    private void disturb(SimulatedUplink uplink) throws Exception {
        uplink.run(0.01 * random.nextDouble());
        journal.write(random.nextInt(100));
        switch (random.nextInt(60)) {
            case 0, 1 -> uplink.crash(journal);
            case 2 -> uplink.reset();
            default -> {}
        }
    }

    private void settle(SimulatedUplink uplink) {
        for (int i = 0; i < 100 || !journal.isEmpty(); i++) {
            assertThat(i)
                    .as("the journal is not emptied; seed %d", Seeds.first())
                    .isLessThan(10_000);
            journal.write(Integer.MAX_VALUE);
            uplink.run(0.02);
            uplink.link.trouble();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"v4", "v5"})
    void eachEntryForwardsEachMessageOnce(String version) throws Exception {
        SimulatedUplink uplink = start(
                "mqtt_ver=" + version,
                "entries.0.remote.topic=${local.topic}",
                "entries.1.local.topic_filter=up/#",
                "entries.1.remote.topic=copy/${local.topic}");
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 1500; i++) {
            for (String topic : uplink.publish("m", random.nextInt(2), 2, 1)) {
                expected.addAll(List.of(topic, "copy/" + topic));
            }
            disturb(uplink);
        }
        settle(uplink);

        assertThat(uplink.server.accepted).as("seed %d", Seeds.first()).isEqualTo(expected);
    }

    @Test
    void eachIncomingMessageIsPublishedOnceAlthoughIdentifiersAndContentsRepeat() throws Exception {
        SimulatedUplink uplink = start("topics=down/# in 2");
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 1500; i++) {
            if (uplink.link.ready().isDone() && uplink.server.isConnected()) {
                expected.add("down/" + random.nextInt(2));
                uplink.server.publishOnce(expected.getLast());
            }
            disturb(uplink);
        }
        settle(uplink);

        assertThat(uplink.driver.received.stream().map(Message::topic))
                .as("seed %d", Seeds.first())
                .isNotEmpty()
                .isEqualTo(expected);
    }

    @Test
    void aStalledDiskIsNotBlamedOnTheServer() throws Exception {
        SimulatedUplink uplink = start();
        List<String> topics = uplink.publish("m", 3, 2, 1);
        uplink.run(300);
        assertThat(uplink.server.accepted).isEmpty();
        settle(uplink);

        assertThat(uplink.server.accepted).isEqualTo(topics);
        assertThat(uplink.failures).isEmpty();
    }
}

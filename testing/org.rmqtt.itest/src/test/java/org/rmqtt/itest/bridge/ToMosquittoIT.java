package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.entry;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.process.ChildProcess;

/** Bridges to mosquitto, which keeps its sessions only if it ends in order. */
@Tag("long")
class ToMosquittoIT extends MqttOutages {
    private final int securePort = BrokerProcess.freePort();

    ToMosquittoIT() throws IOException {}

    @Override
    ChildProcess server() throws Exception {
        Certificates.AUTHORITY.files(folder);
        Files.writeString(
                folder.resolve("mosquitto.conf"), """
user %s
allow_anonymous true
persistence true
max_queued_messages 0
max_packet_size 10000
set_tcp_nodelay true
listener %d 127.0.0.1
listener %d 127.0.0.1
certfile node.pem
keyfile node.key
""".formatted(System.getProperty("user.name"), port, securePort));
        return ChildProcess.in(folder, "mosquitto", "-c", "mosquitto.conf").readyOnOutput(" running");
    }

    @Override
    void crash() throws Exception {
        server.stop();
    }

    @Test
    void propertiesAndQos2GoThereAndBack() throws Exception {
        broker.set(
                egress,
                bridge("rich", "mqtt_ver = 'v5'")
                        + entry(
                                "local.topic_filter = 'a/#'; remote.topic = 'r/${local.topic}'; remote.skip_levels = 1"));
        broker.set(
                ingress,
                bridge("rich", "mqtt_ver = 'v5'")
                        + entry("remote.topic = 'r/#'; remote.qos = 2; local.topic = 'back/${remote.topic}'")
                        + entry("remote.topic = 'r/b'; remote.qos = 2; local.topic = 'back/too'"));
        broker.await(ingress + "/rich", "state", "connected");
        try (Probe here = new Probe("p", broker.port(), "back/#");
                Probe there = new Probe("p", port, "r/#")) {
            here.publishRich("a/b");
            here.publishRich("a/c");
            there.nextRich("r/b");
            for (String topic : List.of("back/r/b", "back/too", "back/r/c")) {
                here.nextRich(topic);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"v3", "v4", "v5"})
    void aTopicLineGoesBothWaysWithRetainedStateAndNoEcho(String version) throws Exception {
        String near = "near/" + version + "/";
        String far = "far/" + version + "/";
        try (Client here = Client.clean("h", broker.port());
                Client there = Client.clean("t", port)) {
            here.retain(near + "h", "ours").subscribe(near + "#", 1);
            there.retain(far + "t", "theirs").subscribe(far + "#", 1);
            broker.set(
                    egress,
                    bridge(
                            "both-ways-by-" + version,
                            "mqtt_ver = '" + version + "'; topics = ['# both 1 " + near + " " + far + "']"));
            assertThat(here.next(2)).containsExactly(near + "h=ours", near + "t=theirs");
            assertThat(there.next(2)).containsExactly(far + "t=theirs", far + "h=ours");
            for (String text : Numbers.texts(0, 4)) {
                if (Integer.parseInt(text) % 2 == 0) {
                    here.publish(near + "x", text, 1);
                } else {
                    there.retain(far + "x", text);
                }
                assertThat(List.of(here.next(), there.next())).containsExactly(near + "x=" + text, far + "x=" + text);
            }
        }
        try (Probe here = new Probe("p", broker.port(), near + "x");
                Probe there = new Probe("p", port, far + "h")) {
            assertThat(List.of(here.nextText(), there.nextText())).containsExactly(near + "x=3", far + "h=ours");
        }
    }

    @ParameterizedTest
    @CsvSource({"v5, maximum is 10000", "v4, the only message in flight"})
    void aMessageThatIsTooLargeStopsNothing(String version, String why) throws Exception {
        broker.set(
                egress,
                bridge("large" + version, "mqtt_ver = '" + version + "'") + entry("local.topic_filter = 'large'"));
        try (Probe here = new Probe("p", broker.port(), "dead");
                Probe there = new Probe("p", port, "large")) {
            here.publish("large", "x".repeat(20_000)).publish("large", "small");
            assertThat(Probe.users(here.next()).get("reason")).contains(why);
            assertThat(there.nextText()).isEqualTo("large=small");
        }
    }

    @Test
    void tlsTrustsWhatTheFileSaysAndTheWillIsLeft() throws Exception {
        String at = "server = 'tls://localhost:" + securePort + "'";
        broker.set(
                egress,
                Bridged.bridge("stranger", at)
                        + Bridged.bridge(
                                "tls",
                                at + "; root_cert = '" + folder.resolve("authority.pem")
                                        + "'; v4.last_will = {qos = 1, topic = 'gone', message = 'Ynll', encoding = 'base64'}"));
        broker.awaitError(egress + "/stranger", "not signed by a trusted CA");
        broker.await(egress + "/tls", "state", "connected");
        try (Probe there = new Probe("p", port, "gone")) {
            broker.process.close();
            broker.start();
            assertThat(there.nextText()).isEqualTo("gone=bye");
        }
    }

    @Test
    void theStateIsRetainedOnBothBrokersAlsoAfterAGracefulStop() throws Exception {
        String topic = "$SYS/broker/connection/site/state";
        try (Probe there = new Probe("p", port, topic)) {
            broker.set(egress, bridge("state", "client_id = 'site'; notifications = true"));
            assertThat(there.nextText()).isEqualTo(topic + "=1");
            broker.set(egress, "");
            assertThat(there.nextText()).isEqualTo(topic + "=0");
        }
        for (int side : List.of(port, broker.port())) {
            Await.until("the retained state", () -> {
                try (Probe late = new Probe("late", side, topic)) {
                    return late.nextText().equals(topic + "=0");
                }
            });
        }
    }

    @Test
    void aNewerRemoteValueReplacesALocalOneSoonAfterConnecting() throws Exception {
        broker.set(egress, bridge("race", "topics = ['race/# both 1']"));
        RetainedRace.newerRemoteChangesWin(broker.port(), port, "race/");
    }
}

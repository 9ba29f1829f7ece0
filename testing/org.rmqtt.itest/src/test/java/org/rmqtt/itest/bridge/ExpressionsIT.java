package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.bridge;
import static org.rmqtt.itest.bridge.Bridged.entry;
import static org.rmqtt.test.support.Await.until;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.Tools;

/** Expressions in {@code rmqtt-republish}, in the MQTT bridges, in {@code rmqttd check} and in the dashboard. */
@Tag("long")
class ExpressionsIT {
    @TempDir
    static Path directory;

    private static Bridged broker;

    @BeforeAll
    static void start() throws Exception {
        broker = new Bridged(directory, "egress-mqtt", "ingress-mqtt");
        broker.builder().plugin("rmqtt-republish", "");
        broker.start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void republishFiltersReshapesAndDoesNotLoop() throws Exception {
        broker.process.secure(
                "rmqtt-republish",
                bridge("r", "dead_letter_topic = 'dead'")
                        + entry(
                                "local.topic_filter = 'plant/#'; local.when = 'payload.value > 30'; remote.topic = 'plant/hot'; remote.payload = '{\"by\": clientid, \"value\": payload.value + qos}'")
                        + entry(
                                "local.topic_filter = 'strip/#'; remote.skip_levels = 1; remote.topic = '${local.topic}'"));
        try (Probe probe = new Probe("pump", broker.port(), "plant/hot", "dead")) {
            assertThat(probe.publish("plant/1", "{\"value\": 20}")
                            .publish("plant/1", "{\"value\": 40}")
                            .nextText())
                    .isEqualTo("plant/hot={\"by\":\"pump\",\"value\":41}");
            assertThat(probe.publish("plant/1", "hot").nextReason()).startsWith("local.when: the payload is not JSON");
            assertThat(probe.publish("strip/$SYS/x", "").nextReason()).contains("reserved topic");
            broker.api.await(
                    "/bridges/rmqtt-republish/r",
                    row -> row.text().contains("\"looped\":1") && row.text().contains("\"sent\":1"));
        }
    }

    @Test
    void mqttBridgesApplyExpressionsInBothDirections() throws Exception {
        try (BrokerProcess far = BrokerPool.broker().borrow();
                Probe there = new Probe("there", far.port(), "out");
                Probe here = new Probe("here", broker.port(), "local")) {
            String server = "server = '127.0.0.1:" + far.port() + "'";
            broker.set(
                    "egress-mqtt",
                    bridge("m", server)
                            + entry(
                                    "local.topic_filter = 'out'; local.when = 'payload > 1'; remote.payload = 'payload * 10'"));
            broker.set(
                    "ingress-mqtt",
                    bridge("m", server)
                            + entry(
                                    "remote.topic = 'in'; local.topic = 'local'; remote.when = 'payload > 1'; local.payload = 'topic + text'"));
            new Api(far).await("/subscriptions", answer -> answer.text().contains("\"in\""));
            Stream.of("1", "bad", "2").forEach(payload -> {
                here.publish("out", payload);
                there.publish("in", payload);
            });
            assertThat(there.nextText()).isEqualTo("out=20");
            assertThat(here.nextText()).isEqualTo("local=in2");

            broker.await("ingress-mqtt/m", "dead_letters", 1);
            broker.set(
                    "ingress-mqtt",
                    bridge("m", server)
                            + entry("remote.topic = 'in'; local.topic = 'local'; local.payload = 'topic + text'")
                            + bridge("changed", server));
            broker.await("ingress-mqtt/changed", "state", "connected");
            broker.await("ingress-mqtt/m", "dead_letters", 1);
            broker.order("ingress-mqtt/m", "dead-letters/retry");
            assertThat(here.nextText()).isEqualTo("local=inbad");
        }
    }

    @Test
    void checkNamesTheLineOfAMistake(@TempDir Path config) throws Exception {
        Files.writeString(config.resolve("rmqtt.toml"), "plugins.default_startups = ['rmqtt-bridge-egress-sql']");
        Files.writeString(
                Files.createDirectory(config.resolve("plugins")).resolve("rmqtt-bridge-egress-sql.toml"),
                bridge("db", "url = 'jdbc:postgresql://127.0.0.1/db?password=hush'")
                        + entry("local.topic_filter = 'a'; remote.columns = {a = 'topic', b = 'paylod.x'}"));
        assertThat(Tools.run(
                        config,
                        "sh",
                        "-c",
                        "\"$0\" check -f rmqtt.toml; echo exit $?",
                        BrokerProcess.root().resolve("run/rmqttd").toString()))
                .contains("rmqtt-bridge-egress-sql.toml:8:", "undeclared reference to 'paylod'", "exit 2")
                .doesNotContain("hush");
    }

    @Test
    void theBridgeFormShowsTheRowOrTheReason() throws Exception {
        String preview = "//button[.='Preview']";
        try (Browser browser = new Browser(
                        BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/pictures"),
                        directory.resolve("browser.log"));
                Probe probe = new Probe("live", broker.port())) {
            browser.signIn(broker.process)
                    .open("http://127.0.0.1:" + broker.process.httpPort() + "/dashboard/#bridges")
                    .click("//button[.='Add a bridge']")
                    .click("//option[@value='egress-sql']")
                    .type(field("url"), "jdbc:postgresql://127.0.0.1:" + BrokerProcess.freePort() + "/plant")
                    .type(field("name"), "history")
                    .type(field("entries.0.local.topic_filter"), "form/+")
                    .type(field("entries.0.local.when"), "payload.value > 30")
                    .type(field("entries.0.remote.columns."), "device = levels[1]\nvalue = payload.value")
                    .click("//summary[.='Test with a message']")
                    .type(field(":topic"), "form/<b>")
                    .type(field(":payload"), "{}")
                    .click(preview)
                    .awaitText("key 'value' is not present")
                    .type(field(":payload"), "{\"value\": 1}")
                    .click(preview)
                    .awaitText("the condition is false")
                    .type(field(":payload"), "{\"value\": 31}")
                    .click(preview)
                    .awaitText("{\"device\":\"<b>\",\"value\":31}")
                    .click("//button[.='Take a live message']");
            until("a live message is shown", () -> {
                probe.publish("form/pump", "{\"value\": 32.5}");
                return browser.text().contains("{\"device\":\"pump\",\"value\":32.5}");
            });
            browser.picture("bridge-preview").click("//button[.='Save']");
            broker.await("egress-sql/history", "state", "down");
        }
    }

    private static String field(String name) {
        return "//*[@name='" + name + "']";
    }
}

package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.rmqtt.itest.bridge.Bridged.bridge;
import static org.rmqtt.itest.bridge.Bridged.entry;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Console;

/** What all bridges share, between two brokers: loops, the queue, and what operators see and do. */
@Tag("long")
class BridgesIT {
    private static final String OUT = "egress-mqtt";
    private static final String IN = "ingress-mqtt";

    @TempDir
    static Path folder;

    private static Bridged near;
    private static Bridged far;
    private static String nowhere;

    @BeforeAll
    static void start() throws Exception {
        near = new Bridged(folder.resolve("near"), OUT, IN);
        near.builder()
                .plugin(
                        "rmqtt-acl",
                        "disconnect_if_pub_rejected = false\nrules = [['deny', 'all', 'publish', ['order/secret']], ['allow', 'all']]");
        near.start();
        far = new Bridged(folder.resolve("far"), OUT, IN).start();
        nowhere = "server = '127.0.0.1:" + BrokerProcess.freePort() + "'";
    }

    @AfterAll
    static void end() {
        Stream.of(near, far).filter(Objects::nonNull).forEach(Bridged::close);
    }

    private static String at(Bridged broker) {
        return "server = '127.0.0.1:" + broker.port() + "'";
    }

    private static void plugin(String name, String order) throws Exception {
        assertThat(near.api
                        .call("PUT", "/plugins/1/rmqtt-bridge-" + name + "/" + order, null)
                        .status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"v5", "v4"})
    void twoBrokersThatSendEachOtherEverythingHaveEachMessageOnce(String version) throws Exception {
        String keys = "; mqtt_ver = '" + version + "'";
        near.set(OUT, bridge(version, at(far) + keys) + entry("local.topic_filter = '#'"));
        far.set(OUT, bridge(version, at(near) + keys) + entry("local.topic_filter = '#'"));
        near.await(OUT + "/" + version, "state", "connected");
        far.await(OUT + "/" + version, "state", "connected");
        try (Probe here = new Probe("p", near.port(), "loop");
                Probe there = new Probe("p", far.port(), "loop")) {
            for (int i = 0; i < 6; i++) {
                (i % 2 == 0 ? here : there).publish("loop", "" + i);
                assertThat(List.of(here.nextText(), there.nextText())).containsOnly("loop=" + i);
            }
            assertThat(near.await(OUT + "/" + version, "looped", 3).get("sent").getAsInt())
                    .isEqualTo(3);
        } finally {
            far.set(OUT, "");
        }
    }

    @Test
    void aLoopThatChangesTheTopicEnds() throws Exception {
        near.set(
                OUT,
                bridge("grows", at(far) + "; mqtt_ver = 'v5'")
                        + entry("local.topic_filter = 'g/#'; remote.topic = 'g/${local.topic}'"));
        near.set(IN, bridge("grows", at(far) + "; mqtt_ver = 'v5'") + entry("remote.topic = 'g/#'; remote.qos = 1"));
        near.await(IN + "/grows", "state", "connected");
        try (Probe here = new Probe("p", near.port())) {
            here.publish("g/x", "");
        }
        near.await(OUT + "/grows", "looped", 1);
        near.await(IN + "/grows", "received", 1);
    }

    @Test
    void theOriginPluginKeepsBackWhatBridgesHaveBrought() throws Exception {
        near.set(OUT, bridge("marks", at(far) + "; mqtt_ver = 'v5'") + entry("local.topic_filter = 'm'"));
        try (Probe marked = new Probe("x:egress:1", near.port());
                Probe there = new Probe("p", far.port(), "m")) {
            plugin("origin", "load");
            marked.publish("m", "kept back");
            near.await(OUT + "/marks", "looped", 1);
            plugin("origin", "unload");
            marked.publish("m", "passed on");
            assertThat(there.nextText()).isEqualTo("m=passed on");
        }
    }

    @Test
    void whatIsRefusedNeverLeavesAndWhatIsDelayedLeavesWhenItIsDue() throws Exception {
        near.set(OUT, bridge("order", at(far)) + entry("local.topic_filter = 'order/#'"));
        try (Client here = Client.clean("p", near.port());
                Probe there = new Probe("p", far.port(), "order/#")) {
            here.publish("$delayed/3600/order/never", "", 1)
                    .publish("order/secret", "", 0)
                    .publish("order/now", "", 0)
                    .publish("$delayed/1/order/soon", "", 1);
            assertThat(List.of(there.nextText(), there.nextText())).containsExactly("order/now=", "order/soon=");
        }
    }

    @Test
    void theQueueGrowsWhileThePluginIsStoppedAndIsNoClientsToTake() throws Exception {
        Numbers.collect(far.port(), "kept");
        near.set(OUT, bridge("kept", at(far)) + entry("local.topic_filter = 'kept/#'"));
        near.set(IN, bridge("stays", at(far)) + entry("remote.topic = 'nothing'"));
        near.await(OUT + "/kept", "state", "connected");
        Numbers.publish(near.port(), "kept", 1, Numbers.texts(0, 1000), () -> plugin(OUT, "unload"));
        assertThat(near.api.get("/bridges").text()).contains("stays").doesNotContain("kept");
        assertThat(near.api.get("/plugins/1/rmqtt-bridge-" + OUT).text()).contains("STOPPED");
        assertThat(near.api.get("/plugins/1/rmqtt-bridge-" + IN).text()).contains("ACTIVE");
        assertThatThrownBy(() -> Client.clean("$rmqtt/feed/1/rmqtt-bridge-egress-mqtt/kept", near.port()))
                .hasMessageContaining("CLIENT_IDENTIFIER_NOT_VALID");
        assertThat(near.api.call("DELETE", "/clients/offlines", null).status()).isEqualTo(200);
        plugin(OUT, "load");
        Numbers.publish(near.port(), "kept", 1, Numbers.texts(1000, 2000), () -> {
            int from = near.process.mark();
            Console.of(near.process).post("/bundles/org.rmqtt.bridge.mqtt", Map.of("action", "update"));
            near.process.awaitLine(from, line -> line.contains("Applied the settings of rmqtt-bridge-egress-mqtt"));
        });
        assertThat(Numbers.repeats(Numbers.collected(far.port(), "kept", 2000))).isEmpty();
    }

    @Test
    void theQueueIsBoundedInMessagesBytesAndAge() throws Exception {
        String entry = entry("local.topic_filter = 'b'; remote.topic = '%s'");
        String bounded = bridge("few", nowhere + "; queue.max_messages = 3")
                + entry.formatted("b/few")
                + bridge("small", nowhere + "; queue.max_size = '1KB'")
                + entry.formatted("b/small");
        near.set(OUT, bounded + bridge("young", nowhere + "; queue.max_age = '1s'") + entry);
        try (Probe here = new Probe("p", near.port());
                Probe few = new Probe("f", far.port(), "b/few");
                Probe small = new Probe("s", far.port(), "b/small")) {
            Numbers.texts(0, 10).forEach(text -> here.publish("b", text.repeat(399)));
            assertThat(near.await(OUT + "/few", "dropped", 7)
                            .get("queue_messages")
                            .getAsInt())
                    .isEqualTo(3);
            assertThat(near.await(OUT + "/small", "dropped", 8)
                            .get("queue_bytes")
                            .getAsInt())
                    .isEqualTo(800);
            near.await(OUT + "/young", "dropped", 10);
            assertThat(near.api.get("/metrics/prometheus").text())
                    .contains(
                            "rmqtt_bridge_dropped_total{bridge=\"few\",node=\"1\",plugin=\"rmqtt-bridge-egress-mqtt\"} 7");
            assertThat(near.order(OUT + "/few", "test").toString()).contains("\"ok\":false", "connection refused");
            near.set(OUT, bounded.replace(nowhere, at(far)));
            assertThat(few.nextText()).startsWith("b/few=777");
            assertThat(small.nextText()).startsWith("b/small=888");
        }
        Bridged.await(
                near.api,
                "/clients",
                answer -> answer.text().contains("/few") && !answer.text().contains("/young"));
    }

    @Test
    void theBacklogOfARemovedBridgeIsListedAndGoesToASuccessorOnlyOnRequest() throws Exception {
        String entry = entry("local.topic_filter = 'typo'");
        near.set(OUT, bridge("typo", nowhere) + entry);
        try (Probe here = new Probe("p", near.port());
                Probe there = new Probe("p", far.port(), "typo")) {
            here.publish("typo", "before");
            near.set(OUT, "");
            assertThat(near.await(OUT + "/typo", "state", "removed")
                            .get("queue_messages")
                            .getAsInt())
                    .isOne();
            here.publish("typo", "between");
            near.set(OUT, bridge("typo", at(far)) + entry);
            here.publish("typo", "after");
            assertThat(there.nextText()).isEqualTo("typo=after");
            near.await(OUT + "/typo", "dead_letters", 1);
            near.order(OUT + "/typo", "dead-letters/retry");
            assertThat(there.nextText()).isEqualTo("typo=before");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void deletingABridgeDeletesItsBacklog(boolean isRemovedFirst) throws Exception {
        String path = Bridged.path(OUT + "/deleted");
        near.set(OUT, bridge("deleted", nowhere) + entry("local.topic_filter = 'deleted'"));
        try (Probe here = new Probe("p", near.port())) {
            here.publish("deleted", "unwanted");
        }
        near.await(OUT + "/deleted", "queue_messages", 1);
        if (isRemovedFirst) {
            near.set(OUT, "");
            near.await(OUT + "/deleted", "state", "removed");
        }
        assertThat(near.api.call("DELETE", path, null).status()).isEqualTo(200);
        Bridged.await(near.api, path + "/queue", answer -> answer.status() == 404);
        assertThat(near.api.get(path).status()).isEqualTo(404);
    }

    @Test
    void aMessageOfABridgeOnTheSameHostIsForwarded() throws Exception {
        near.set(OUT, bridge("chain", at(far)) + entry("local.topic_filter = 'chain'"));
        try (Probe third = new Probe("up:egress:3:0:0", near.port());
                Probe there = new Probe("p", far.port(), "chain")) {
            third.publish("chain", "passed on");
            assertThat(there.nextText()).isEqualTo("chain=passed on");
        }
    }

    private static Api.Answer test(String plugin, String keys) throws Exception {
        return near.api.post(
                "/bridges/test",
                ("{'plugin':'rmqtt-bridge-" + plugin + "','bridge':{" + keys + "}}").replace('\'', '"'));
    }

    @Test
    void settingsAreTestedWithoutBeingSavedOrDisturbingABridge() throws Exception {
        near.set(OUT, bridge("live", at(far) + "; client_id = 'live'") + entry("local.topic_filter = 'live'"));
        near.await(OUT + "/live", "state", "connected");
        String keys = "'name':'draft','client_id':'live','server':'127.0.0.1:" + far.port() + "'";
        assertThat(test(OUT, keys + ",'entries.0.local.topic_filter':'a/#'").text())
                .contains("\"ok\":true");
        assertThat(far.api.get("/clients/live").object().get("connected").getAsBoolean())
                .isTrue();
        assertThat(near.await(OUT + "/live", "failures", 0).get("state").getAsString())
                .isEqualTo("connected");
        assertThat(near.api.get("/plugins/1/rmqtt-bridge-" + OUT + "/config").text())
                .doesNotContain("draft");
        Api.Answer misspelt = test(OUT, keys + ",'keepalve':'1s'");
        assertThat(misspelt.status()).isEqualTo(400);
        assertThat(misspelt.text()).contains("keepalve", "keepalive").doesNotContain("bridges.0");
        assertThat(test(OUT, "").status()).isEqualTo(400);
        assertThat(test("origin", keys).status()).isEqualTo(404);
        near.set(OUT, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"egress-kafka", "ingress-kafka", "egress-nats", "ingress-nats", "egress-reductstore"})
    void aPluginThatIsNotStartedTestsSettings(String plugin) throws Exception {
        String server = (plugin.endsWith("reductstore") ? "http://" : "") + "127.0.0.1:" + BrokerProcess.freePort();
        Api.Answer answer = test(plugin, "'timeout':'500ms','servers':'" + server + "'");
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        assertThat(answer.text()).contains("\"ok\":false").containsPattern("(?i)connect|timed out|timeout");
        assertThat(near.api.get("/plugins/1/rmqtt-bridge-" + plugin).text()).contains("STOPPED");
    }

    @Test
    void aQueueIsNotCountedAsAClient(@TempDir Path directory) throws Exception {
        try (Bridged alone = new Bridged(directory, OUT).start()) {
            alone.set(OUT, bridge("queue", at(far)) + entry("local.topic_filter = 'q'"));
            alone.await(OUT + "/queue", "state", "connected");
            assertThat(alone.api.get("/sessions?text=$rmqtt").text()).contains("$rmqtt/feed/1/");
            assertThat(alone.api.get("/sessions").text()).contains("\"total\":0");
            Bridged.await(
                    alone.api,
                    "/stats/sum",
                    answer -> answer.text().contains("\"sessions.count\":0,")
                            && answer.text().contains("\"connections.count\":0,"));
        }
    }

    @Test
    void aWrongEditIsRefusedWithItsLine() throws Exception {
        near.set(OUT, bridge("right", at(far)) + entry("local.topic_filter = 'r'"));
        near.process.plugin(
                "rmqtt-bridge-" + OUT,
                bridge("right", at(far) + "; keepalve = '1s'")
                        + entry("local.topic_filter = 'r'; remote.topic = '${topic}'"));
        near.process.awaitLine(line -> line.contains(
                "egress-mqtt.toml:6: bridges.0.keepalve is not a known key; did you mean bridges.0.keepalive?"));
        near.process.awaitLine(
                line -> line.contains(
                        "egress-mqtt.toml:9: bridges.0.entries.0.remote.topic = ${topic}: unknown placeholder ${topic}; allowed: ${local.topic}"));
        near.await(OUT + "/right", "state", "connected");
        assertThat(near.api
                        .call("PUT", "/plugins/1/rmqtt-bridge-" + OUT + "/config", "{\"bridges.1.enable\":true}")
                        .text())
                .contains("bridges.1 requires server");
        near.set(OUT, "");
    }

    @Test
    void anOperatorPausesDropsTestsAndResumesInTheDashboard() throws Exception {
        near.set(
                OUT,
                bridge("<b>cloud", at(far))
                        + entry("local.topic_filter = 'd'")
                        + bridge("plant", nowhere)
                        + entry("local.topic_filter = 'd'"));
        String card = "//article[contains(h2, '<b>cloud')]//button[.='%s']";
        String ok = "//dialog//button[.='OK']";
        try (Browser browser = new Browser(
                        BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/pictures"),
                        folder.resolve("browser.log"));
                Probe here = new Probe("p", near.port());
                Probe there = new Probe("p", far.port(), "d")) {
            browser.signIn(near.process)
                    .open("http://127.0.0.1:" + near.process.httpPort() + "/dashboard/#bridges")
                    .awaitText("connection refused")
                    .click(card.formatted("Pause"))
                    .awaitText("paused");
            near.process.awaitLine(line -> line.contains("bridges.0.paused = true at run time; persisted in"));
            here.publish("d", "unwanted");
            browser.awaitText("9 B")
                    .size(390, 844)
                    .picture("bridges-narrow")
                    .size(1440, 900)
                    .picture("bridges")
                    .click(card.formatted("Purge the queue"))
                    .click("//dialog//button[.='Purge the queue']");
            near.await(OUT + "/%3Cb%3Ecloud", "dropped", 1);
            here.publish("d", "wanted");
            browser.click(card.formatted("Test the connection"))
                    .awaitText("Connection test succeeded.")
                    .click(ok)
                    .click(card.formatted("Resume"));
            assertThat(there.nextText()).isEqualTo("d=wanted");

            String entry = "local.topic_filter = 'd'; remote.payload = ";
            near.set(OUT, bridge("<b>cloud", at(far)) + entry(entry + "'payload.value'"));
            near.await(OUT + "/plant", "state", "removed");
            assertThat(near.api
                            .call("DELETE", Bridged.path(OUT + "/plant"), null)
                            .status())
                    .isEqualTo(200);
            near.await(OUT + "/%3Cb%3Ecloud", "state", "connected");
            here.publish("d", "<i>first").publish("d", "second");
            browser.click("//a[.='Dead letters']")
                    .awaitText("<i>first")
                    .awaitText("second")
                    .awaitText("the payload is not JSON")
                    .picture("dead-letters")
                    .click("//tr[contains(., '<i>first')]//button[.='Delete']")
                    .click("//dialog//button[.='Delete']");
            near.await(OUT + "/%3Cb%3Ecloud", "dead_letters_dropped", 1);
            near.set(OUT, bridge("<b>cloud", at(far)) + entry(entry + "'text'") + bridge("plant", nowhere));
            near.await(OUT + "/plant", "name", "plant");
            near.await(OUT + "/%3Cb%3Ecloud", "dead_letters", 1);
            browser.click("//button[.='Retry all']");
            assertThat(there.nextText()).isEqualTo("d=second");
        }
    }
}

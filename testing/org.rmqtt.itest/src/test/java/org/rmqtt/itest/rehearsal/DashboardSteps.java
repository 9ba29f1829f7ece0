package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.net.Socket;
import java.nio.file.Path;
import java.util.Map;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.Peer;

/** The pages of the dashboard, and the requests of its forms for listeners and bridges. */
final class DashboardSteps {
    private static final int PORT = 1893;

    private DashboardSteps() {}

    /** Opens each page of the menu, and saves a screenshot of it in {@code target/pictures/rehearsal}. */
    static void browse(Stage stage) throws Exception {
        Node node = stage.anyNode();
        Path pictures = BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/pictures/rehearsal");
        try (Browser browser = new Browser(pictures, node.log().resolveSibling("driver.out"))) {
            browser.size(1440, 1100)
                    .open("https://" + node.address() + ":6060/dashboard/")
                    .type("//input[@name='token']", Production.TOKEN + Browser.ENTER)
                    .awaitText("Messages in/s");
            for (JsonElement each : browser.evaluate(
                            "[...document.querySelectorAll('nav .part a')].map(a => a.hash.slice(1)).filter(Boolean)")
                    .getAsJsonArray()) {
                String page = each.getAsString();
                browser.click("//nav//a[@href='#" + page + "']")
                        .await("document.getElementById('page-" + page + "')")
                        .picture(page);
                if (page.equals("topics")) {
                    // the publishers never pause
                    browser.await("/\\$tenant.*messages.s/.test(document.querySelector('.tree').innerText)");
                }
                assertThat(browser.text()).as(page).doesNotContain("undefined", "NaN", "[object", "0:0:0:0");
                assertThat(browser.evaluate("document.documentElement.scrollWidth - innerWidth")
                                .getAsInt())
                        .as("the overflow of " + page)
                        .isNotPositive();
            }
        }
    }

    /** Opens a listener, logs in through it, finds a refused login on any node, and disables it. */
    static void editListener(Stage stage) throws Exception {
        Node node = stage.anyNode();
        String path = "/nodes/" + node.id() + "/listeners/tcp.added";
        stage.anyNode().call("PUT", path, Map.of("enable", true, "addr", "0.0.0.0:" + PORT));
        Model.eventually(
                "the listener is open",
                () -> assertThat(node.call("GET", "/listeners", null).text()).contains("0.0.0.0:" + PORT));
        try (Peer peer = Peer.of(4, "checker")
                .credentials(Production.user("acme"), Production.PASSWORD)
                .dial(new Socket(node.address(), PORT))) {
            peer.raw().expectConnAck(0);
        }
        String refused = "mistyped" + stage.freshNumber();
        try (Peer peer = Peer.of(4, refused)
                .credentials(Production.user("acme"), "not-the-password")
                .dial(new Socket(node.address(), PORT))) {
            peer.raw().expectConnAck(4);
        }
        Model.eventually(
                "the refusal is listed",
                () -> assertThat(stage.anyNode()
                                .call("GET", "/refusals?listener=tcp.added", null)
                                .text())
                        .contains(refused, "the password was rejected")
                        .doesNotContain("not-the-password"));
        stage.anyNode().call("PUT", path, Map.of("enable", false));
    }

    /** Adds a bridge, gives it a secret and a node-local key, and deletes it. */
    static void deleteBridge(Stage stage) throws Exception {
        String name = "temporary" + stage.freshNumber();
        String path = "/bridges/" + Production.BRIDGE + "/" + name;
        if (!stage.model().settings.containsKey(SettingSteps.SECOND_BRIDGE)) {
            SettingSteps.toggleBridge(stage);
        }
        SettingSteps.setOnAll(
                stage,
                Production.BRIDGE,
                Map.of(
                        "bridges.2.enable",
                        true,
                        "bridges.2.name",
                        name,
                        "bridges.2.server",
                        "tcp://" + stage.site().containers.address(Site.REMOTE_BROKER) + ":1883",
                        "bridges.2.entries.0.local.topic_filter",
                        "$tenant/acme/temporary"));
        stage.anyNode().call("PUT", path, Map.of("username", "operator", "password", Production.PASSWORD));
        stage.anyNode().call("PUT", path, Map.of("root_cert", ""));
        for (Node node : stage.site().nodes) {
            assertThat(bridgeKeys(node)).contains(name, "bridges.2.password", "bridges.2.root_cert");
        }
        stage.anyNode().call("DELETE", path, null);
        for (Node node : stage.site().nodes) {
            assertThat(bridgeKeys(node)).doesNotContain("bridges.2.");
        }
    }

    private static String bridgeKeys(Node node) throws Exception {
        return node.call("GET", "/plugins/" + node.id() + "/" + Production.BRIDGE + "/config", null)
                .text();
    }
}

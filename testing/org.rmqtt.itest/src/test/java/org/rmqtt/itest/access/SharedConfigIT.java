package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.ADMINISTRATIVE_ACTION;
import static org.rmqtt.itest.access.Logins.BAD_CREDENTIALS;
import static org.rmqtt.itest.access.Logins.BANNED;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;
import static org.rmqtt.itest.access.Logins.json;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Console;
import org.rmqtt.itest.fixture.Peer;

/** One configuration for the nodes of a Raft cluster. A node that is launched again has its original {@code rmqtt.toml}. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SharedConfigIT {
    private static final String BRIDGE = "/bridges/rmqtt-bridge-egress-mqtt/far";
    private static final String LINKS = "/bridges/rmqtt-link/";
    private static final String SYS = "rmqtt-sys-topic";

    @TempDir
    static Path directory;

    private static ClusterNodes nodes;

    @BeforeAll
    static void start() throws IOException {
        nodes = new ClusterNodes(directory, 3)
                .withoutFailureDetection()
                .detachingOnStop()
                .brokerKey("listener.tcp.external.session_takeover", "'refuse'")
                .brokerKey(
                        "plugins.default_startups",
                        "['rmqtt-cluster-raft', 'rmqtt-http-api', 'rmqtt-auth-file', 'rmqtt-bridge-egress-mqtt']");
        String bridge = "[[bridges]]\nenable = true\nname = 'far'\nserver = '127.0.0.1:" + BrokerProcess.freePort()
                + "'\n[[bridges.entries]]\nlocal.topic_filter = 'up/#'\n";
        for (int node = 1; node <= 3; node++) {
            Files.createDirectories(file(node, SYS).getParent());
            Files.writeString(file(node, "rmqtt-bridge-egress-mqtt"), bridge);
        }
        nodes.startAll();
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    @BeforeEach
    void reset() throws Exception {
        change(api(1), "PUT", "/plugins/all/" + SYS + "/unload", null);
        change(api(1), "PUT", "/plugins/all/rmqtt-acl/load", null);
        assertThat(api(1).call("PUT", "/acl", "{\"rules\": [\"['allow', 'all']\"]}")
                        .status())
                .isEqualTo(200);
    }

    private static Path file(int node, String plugin) {
        return directory.resolve("node" + node + "/config/plugins/" + plugin + ".toml");
    }

    private Api api(int node) {
        return new Api(nodes.node(node));
    }

    /** Gives the version. */
    private static long change(Api api, String method, String path, String body)
            throws IOException, InterruptedException {
        Api.Answer answer = api.call(method, path, body == null ? null : json(body));
        assertThat(answer.text()).contains("\"version\"");
        return answer.object().get("version").getAsLong();
    }

    private int publish(int node, String topic) throws IOException {
        try (Peer peer = Peer.of(5, "publisher").connect(nodes.port(node))) {
            return peer.publish(topic, 1, "x");
        }
    }

    private static String alarms(Api.Answer answer) {
        return answer.object().get("now").toString();
    }

    /** Runs last, because it sets a token and leaves a node down. */
    @Test
    @Order(Integer.MAX_VALUE)
    void aNodeThatWasDownHasAllChangesBeforeItAcceptsAClient() throws Exception {
        Api api = api(1);
        change(api, "PUT", "/users", "{'username': 'bob', 'password': 'pw'}");
        change(api, "PUT", BRIDGE + "/pause", null);
        assertThat(code(nodes.node(3), "bob", "pw")).isZero();
        nodes.node(3).terminate();

        change(api, "DELETE", "/users?username=bob", null);
        change(api, "PUT", "/users", "{'username': 'ada', 'password': 'pw'}");
        change(api, "PUT", "/plugins/all/rmqtt-acl/config", "{'disconnect_if_pub_rejected': false}");
        assertThat(api.call(
                                "PUT",
                                "/acl",
                                "{\"rules\": [\"['deny', 'all', 'publish', ['valve/#']]\", \"['allow', 'all']\"]}")
                        .text())
                .contains("\"version\"");
        change(api, "PUT", BRIDGE + "/resume", null);
        change(api, "PUT", "/plugins/all/" + SYS + "/load", null);
        change(api, "PUT", "/plugins/all/rmqtt-web-hook/config", "{'hmac_secret': 'hush-hook'}");
        change(api, "PUT", "/plugins/all/rmqtt-http-api/config", "{'http_bearer_token': 'hush-main-api-token'}");
        Api main = new Api(nodes.node(1), "Authorization", "Bearer hush-main-api-token");
        String token = main.post("/tokens", json("{'name': 'ci', 'scope': 'administer', 'duration': '1h'}"))
                .object()
                .get("token")
                .getAsString();

        for (int restarts = 0; restarts < 2; restarts++) {
            nodes.launch(3);
            nodes.awaitUp(3);
            assertThat(List.of(
                            code(nodes.node(3), "bob", "pw"), code(nodes.node(3), "ada", "pw"), publish(3, "valve/1")))
                    .containsExactly(BAD_CREDENTIALS, 0, NOT_AUTHORIZED);
            Api third = new Api(nodes.node(3), "Authorization", "Bearer " + token);
            assertThat(Api.anonymous(nodes.node(3)).get("/users").status()).isEqualTo(401);
            assertThat(third.get("/plugins/3/" + SYS).text()).contains("ACTIVE");
            assertThat(third.get("/plugins/3/rmqtt-bridge-egress-mqtt/config").text())
                    .contains("paused\":false");
            assertThat(third.get("/plugins/3/rmqtt-web-hook/config").text()).contains("\"hmac_secret\":\"***\"");
            assertThat(third.get("/config/history").text())
                    .contains("users/bob", "plugins/" + SYS, "tokens/ci#", "\"author\":\"http_bearer_token\"")
                    .doesNotContain("hush", "$2");
            assertThat(nodes.node(3).output() + nodes.node(1).output()).doesNotContain("hush", token);
            nodes.node(3).terminate();
        }
        assertThat(file(3, "rmqtt-web-hook")).doesNotExist();
    }

    @Test
    void eachWayOfChangingHasAnAuthorAndARollback() throws Exception {
        change(api(1), "PUT", "/plugins/all/" + SYS + "/load", null);
        String config = "/plugins/3/" + SYS + "/config";
        long first = change(api(1), "PUT", "/plugins/all/" + SYS + "/config", "{'publish_interval': '11s'}");
        assertThat(file(3, SYS)).content().contains("11s");

        assertThat(nodes.node(2)
                        .command("", "shell", "--data-dir", "data", "config", "set", SYS, "publish_interval", "12s"))
                .contains("committed version " + (first + 1));
        api(3).await(config, answer -> answer.text().contains("12s"));

        Console console = Console.of(nodes.node(1));
        until("the console is open", () -> console.get("/bundles.json").statusCode() == 200);
        api(1).await("/plugins/1/" + SYS + "/config", answer -> answer.text().contains("12s"));
        console.configure("org.rmqtt.sys.topic", "publish_interval", "13s");
        api(3).await(config, answer -> answer.text().contains("13s"));
        assertThat(nodes.node(3).command("", "shell", "--data-dir", "data", "config", "history"))
                .containsSubsequence("admin (console)", "12s", "13s", "(shell)", "11s", "12s", "admin-token");

        assertThat(api(3).post("/config/history/" + first + "/rollback", null))
                .satisfies(answer -> assertThat(answer.status()).isEqualTo(409))
                .satisfies(answer -> assertThat(answer.text()).contains("roll that back first"));
        assertThat(api(3).post("/config/history/99/rollback", null).status()).isEqualTo(404);
        assertThat(api(3).call("PUT", "/plugins/all/" + SYS + "/config", json("{'publish_interval': 'often'}"))
                        .status())
                .isEqualTo(400);
        for (long version = first + 2; version >= first; version--) {
            change(api(3), "POST", "/config/history/" + version + "/rollback", null);
        }
        assertThat(api(3).get("/plugins/1/" + SYS + "/config").text()).doesNotContain("publish_interval");
        assertThat(file(2, SYS)).content().doesNotContain("publish_interval");

        change(api(1), "PUT", "/plugins/all/rmqtt-acl/unload", null);
        api(1).await("/alarms", answer -> alarms(answer).contains("rmqtt-acl is stopped"));
    }

    @Test
    void anEditByHandWinsOnItsNodeAndRaisesAnAlarm() throws Exception {
        String rules = "{\"rules\": [\"['deny', 'all', 'publish', ['valve/#']]\", \"['allow', 'all']\"]}";
        api(1).call("PUT", "/acl", rules);
        nodes.node(2).secure("rmqtt-acl", "rules = [['allow', 'all']]");
        api(1).await("/alarms", answer -> alarms(answer).contains("differs from node 2: settings/rmqtt-acl/rules\""));
        assertThat(publish(2, "valve/1")).isNotEqualTo(NOT_AUTHORIZED);

        api(1).call("PUT", "/acl", rules);
        api(1).await("/alarms", answer -> !alarms(answer).contains("differs"));
        assertThat(file(2, "rmqtt-acl")).content().contains("valve/#");
    }

    @Test
    @Tag("soak")
    void theDashboardChangesAllNodesAndRollsBack() throws Exception {
        try (Browser browser = new Browser(
                BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/pictures"),
                directory.resolve("driver.log"))) {
            browser.signIn(nodes.node(1))
                    .open("http://127.0.0.1:" + nodes.node(1).httpPort() + "/dashboard/#plugins")
                    .click("//tr[@data-key='" + SYS + "']//button[.='Start']")
                    .click("//dialog//button[.='Start']");
            api(3).await("/plugins/3/" + SYS, answer -> answer.text().contains("ACTIVE"));
            browser.await("!document.querySelector('dialog')")
                    .click("//nav//a[.='Configuration history']")
                    .awaitText("plugins/" + SYS)
                    .picture("history")
                    .click("//button[.='Roll back']")
                    .click("//dialog//button[.='Roll back']");
            api(3).await("/plugins/3/" + SYS, answer -> answer.text().contains("STOPPED"));
            browser.await("!document.querySelector('dialog')")
                    .click("//nav//a[.='Configuration']")
                    .type("//input[@name='key']", "default_startups" + Browser.ENTER)
                    .awaitText("plugins.default_startups")
                    .picture("configuration");
            browser.click("//nav//a[.='Listeners']")
                    .click("//button[.='Edit']")
                    .click("//dialog//option[.='All nodes']")
                    .click("//summary[.='Advanced']")
                    .type("//input[@name='max_inflight']", "33" + Browser.ENTER);
            api(1).await(
                            "/nodes/3/listeners/tcp.external",
                            answer -> answer.text().contains("\"max_inflight\":33"));
        }
    }

    @Test
    void aSessionKeepsItsOwnerOnAnotherNode() throws Exception {
        for (String user : List.of("ada", "bob")) {
            change(api(1), "PUT", "/users", "{'username': '" + user + "', 'password': 'pw'}");
        }

        try (Peer ada = Peer.of(5, "device").credentials("ada", "pw").resume().connect(nodes.port(1))) {

            assertThat(code(nodes.port(2), Peer.of(5, "device").credentials("bob", "pw")))
                    .isEqualTo(NOT_AUTHORIZED);
            ada.ping();
        }
        for (String user : List.of("ada", "bob")) {
            change(api(1), "DELETE", "/users?username=" + user, null);
        }
    }

    @Test
    void aUserThatAllPasswordFilesHaveDroppedLeavesTheLog() throws Exception {
        change(api(1), "PUT", "/users", "{'username': 'stays', 'password': 'pw'}");
        change(api(1), "POST", "/users/secrets", "{'usernames': ['dropped']}");
        for (int node = 1; node <= 3; node++) {
            Path passwd = directory.resolve("node" + node + "/config/passwd");
            Files.writeString(passwd, Files.readString(passwd).replaceAll("dropped:.*\n", ""));
        }

        api(1).await("/config/history", answer -> answer.text().contains("edited/users/dropped"));

        change(api(2), "POST", "/users/secrets", "{'usernames': ['dropped']}");
        for (String user : List.of("stays", "dropped")) {
            change(api(1), "DELETE", "/users?username=" + user, null);
        }
        assertThat(api(1).call("DELETE", "/users?username=dropped", null).status())
                .isEqualTo(404);
    }

    @Test
    void aNewNodeThatWaitsForAQuorumAnswersOnlyDiagnostics(@TempDir Path other) throws Exception {
        // the fixture would disable a plug-in that the line does not name
        try (ClusterNodes alone = new ClusterNodes(other, 3)
                .bootTimeout("10m")
                .brokerKey("plugins.default_startups", "['rmqtt-cluster-raft'] # and not rmqtt-http-api")) {
            alone.launch(1);
            alone.await(1, "HTTP API listening");

            // with its empty data directory, it cannot know whether the cluster has accounts or another token
            Api api = new Api(alone.node(1));
            assertThat(api.get("/cluster").status()).isEqualTo(200);
            assertThat(List.of(api.get("/clients"), api.post("/backup", "{}"), api.post("/bans", "{}")))
                    .allSatisfy(answer -> {
                        assertThat(answer.status()).isEqualTo(503);
                        assertThat(answer.text()).contains("has not joined");
                    });
        }
    }

    @Test
    void aNodeWhoseRaftPlugInIsStoppedGrantsNothing() throws Exception {
        change(api(1), "PUT", "/users", "{'username': 'meter', 'password': 'pw'}");
        assertThat(api(3).call("PUT", "/plugins/3/rmqtt-cluster-raft/unload", null)
                        .status())
                .isEqualTo(200);
        try {
            assertThat(api(3).call("PUT", "/users", json("{'username': 'guest', 'password': 'pw'}"))
                            .status())
                    .isEqualTo(503);
            assertThat(api(3).call("DELETE", "/users?username=meter", null).text())
                    .contains("\"pending\":true");
        } finally {
            api(3).call("PUT", "/plugins/3/rmqtt-cluster-raft/load", null);
        }
        api(1).await(
                        "/users",
                        answer -> answer.status() == 200 && !answer.text().contains("meter"));
        api(3).await("/health/ready", answer -> answer.status() == 200);
    }

    /** Runs after the others, because it restarts two nodes. */
    @Test
    @Order(Integer.MAX_VALUE - 1)
    void withoutAQuorumAccessIsRevokedButNotGranted() throws Exception {
        change(api(1), "PUT", "/users", "{'username': 'pump', 'password': 'pw'}");
        for (String name : List.of("plant", "shop")) {
            String grant = json("{'name': '%s', 'in': ['#'], 'server': 'tcp://hub:1883'}".formatted(name));
            assertThat(api(1).post("/links", grant).status()).isEqualTo(200);
        }
        nodes.kill(2);
        nodes.kill(3);

        BansIT.ban(api(1), "clientid", "thief", "forever");
        assertThat(api(1).call("DELETE", "/users?username=pump", null).text()).contains("\"pending\":true");
        assertThat(api(1).call("DELETE", "/bans?kind=clientid&value=thief", null)
                        .text())
                .contains("quorum");
        assertThat(api(1).get("/users").text()).doesNotContain("pump");
        assertThat(api(1).get("/bans").text()).contains("thief");
        assertThat(api(1).get("/cluster/update").object().getAsJsonArray("warnings"))
                .as("a rollback undoes no revocation")
                .allMatch(warning ->
                        warning.toString().matches(".*(without http_bearer_token|drops messages by default).*"));
        api(1).await("/alarms", answer -> alarms(answer).contains("revocation of users/pump"));

        assertThat(api(1).call("DELETE", LINKS + "plant", null).text()).contains("\"pending\":true");
        assertThat(api(1).call("PUT", LINKS + "shop", json("{'enable': false}")).text())
                .contains("\"pending\":true");
        assertThat(List.of(
                        api(1).call("PUT", LINKS + "shop", json("{'enable': true}")),
                        api(1).post("/links", json("{'name': 'mill', 'in': ['#'], 'server': 'tcp://hub:1883'}"))))
                .allSatisfy(answer -> {
                    assertThat(answer.status()).isEqualTo(503);
                    assertThat(answer.text()).contains("quorum");
                });
        awaitOnlyGrant(1, "shop", false);

        nodes.launch(2);
        nodes.launch(3);
        for (int node : List.of(2, 3)) {
            nodes.awaitUp(node);
            api(node)
                    .await(
                            "/users",
                            answer -> answer.status() == 200 && !answer.text().contains("pump"));
            awaitOnlyGrant(node, "shop", false);
        }
        api(1).await("/alarms", answer -> !alarms(answer).contains("not committed"));
        change(api(2), "PUT", LINKS + "shop", "{'enable': true}");
        awaitOnlyGrant(1, "shop", true);
        change(api(3), "DELETE", LINKS + "shop", null);
    }

    private void awaitOnlyGrant(int node, String name, boolean isEnabled) {
        api(node)
                .await(
                        "/plugins/" + node + "/rmqtt-link/config",
                        answer -> answer.text().contains(name)
                                && answer.text().split("secret_hash", -1).length == 2
                                && answer.text().matches("(?s).*enable\\W+false.*") != isEnabled);
    }

    @Test
    void bansReachANodeThatWasDown() throws Exception {

        Api api = new Api(nodes.node(1));
        assertThat(api.call("PUT", "/users", json("{'username': 'eve', 'password': 'pw'}"))
                        .text())
                .doesNotContain("error");
        try (Peer eve = connect(nodes.node(3), "e", "eve", "pw")) {
            api.await("/clients/e", answer -> answer.status() == 200);
            assertThat(api.post("/acl/check", json("{'clientid': 'e', 'action': 'publish', 'topic': 't'}"))
                            .text())
                    .contains(json("'session':true,'node_id':3"));
            BansIT.ban(api, "username", "eve", "forever");
            assertThat(eve.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
        }
        nodes.kill(3);
        assertThat(new Api(nodes.node(2))
                        .call("DELETE", "/bans?kind=username&value=eve", null)
                        .status())
                .isEqualTo(200);
        assertThat(api(2).get("/config/history").text()).contains("bans/username eve");
        BansIT.ban(api, "clientid", "later", "1h");
        nodes.launch(3);
        nodes.awaitUp(3);
        for (int node : List.of(3, 2, 1)) {
            new Api(nodes.node(node))
                    .await(
                            "/bans",
                            answer -> answer.text().contains("later")
                                    && !answer.text().contains("eve"));
            assertThat(code(nodes.port(node), Peer.of(5, "later"))).isEqualTo(BANNED);
        }
    }
}

package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.test.support.Await;

/** Adding bridges, rules and users in the dashboard, and its translation of server messages, in a real browser. */
@Tag("long")
class DashboardSetupIT {
    private static final Gson GSON = new Gson();
    private static final String BRIDGE = "rmqtt-bridge-egress-mqtt";
    private static final String NO_DIALOG = "!document.querySelector('dialog')";

    @TempDir
    static Path directory;

    private static BrokerProcess broker;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        broker = BrokerProcess.in(Files.createDirectory(directory.resolve("near")))
                .key("listener.defaults.max_inflight", "7")
                .key("listener.defaults.key_password", "'hunter2'")
                .plugin("rmqtt-http-api", "")
                .start();
        browser = new Browser(
                BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/pictures"),
                directory.resolve("driver.log"));
        browser.signIn(broker);
        go("overview");
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            browser.close();
        } finally {
            broker.close();
        }
    }

    private static Browser go(String page) throws Exception {
        return browser.open("about:blank")
                .open("http://127.0.0.1:" + broker.httpPort() + "/dashboard/#" + page)
                .await("document.getElementById('page-" + page + "')");
    }

    private static String input(String name) {
        return "//input[@name='" + name + "']";
    }

    private static String button(String text) {
        return "//button[.='" + text + "']";
    }

    private static Browser fillInBridge(String name, int port) throws Exception {
        return browser.click(button("Add a bridge"))
                .type(input("name"), name)
                .type(input("server"), "tcp://127.0.0.1:" + port)
                .type(input("entries.0.local.topic_filter"), name + "/#");
    }

    @Test
    void aBridgeIsTestedAndAddedBesideTheOthers() throws Exception {
        try (BrokerProcess far = BrokerProcess.in(Files.createDirectory(directory.resolve("far")))
                        .start();
                Peer there = Peer.of(5, "there").connect(far.port());
                Peer here = Peer.of(5, "here").connect(broker.port())) {
            there.subscribe("+/level", 1);
            go("bridges");
            fillInBridge("first", BrokerProcess.freePort())
                    .click("//dialog" + button("Test the connection"))
                    .awaitText("Connection test failed")
                    .type(input("server"), "tcp://127.0.0.1:" + far.port())
                    .click("//dialog" + button("Test the connection"))
                    .awaitText("Connection test succeeded.")
                    .picture("add-bridge");
            assertThat(new Api(broker).get("/bridges").text()).isEqualTo("[]");
            browser.click(button("Save")).await(NO_DIALOG);
            assertThat(Files.readString(broker.config()))
                    .as("started after a restart too")
                    .contains(BRIDGE);

            fillInBridge("first", far.port()).click(button("Save")).awaitText("first already exists in");
            browser.type(input("name"), "second")
                    .type(input("entries.0.local.topic_filter"), "second/#")
                    .click("//summary[.='Advanced']")
                    .type(input("queue.max_messages"), "many" + Browser.ENTER)
                    .awaitText("queue.max_messages = many")
                    .type(input("queue.max_messages"), "77" + Browser.ENTER)
                    .await(NO_DIALOG)
                    .await("[...document.querySelectorAll('article .badge.good')].length === 2");

            for (String name : List.of("first", "second")) {
                here.publish(name + "/level", 1, name);
                assertThat(there.take().text()).isEqualTo(name);
            }
            assertThat(new Api(broker).get("/plugins/1/" + BRIDGE + "/config").text())
                    .contains("\"bridges.1.queue.max_messages\"")
                    .doesNotContain("\"bridges.0.queue.max_messages\"");
            editTheSecondBridgeAndDeleteTheFirst();
            Await.until("the edited bridge forwards", () -> here.publish("moved/level", 1, "edited") == 0);
            assertThat(there.take().text()).isEqualTo("edited");
        }
    }

    @Test
    void aLinkIsGrantedAndItsFileIsDownloaded() throws Exception {
        go("bridges")
                .click(button("Add a link"))
                .type(input("name"), "plant")
                .click(button("Create"))
                .awaitText("a link requires topics")
                .type("//textarea[@name='in']", "sensors/#\nalarms/#")
                .picture("add-link")
                .click(button("Create"))
                .awaitText("rmqttd link join plant-link.toml")
                .awaitText("has no TLS")
                .picture("link-file");
        assertThat(browser.download(button("Download"), directory.resolve("plant-link.toml")))
                .content()
                .contains("tcp://127.0.0.1:" + broker.port(), "password = ", "out = [\"sensors/#\", \"alarms/#\"]");
        browser.click(button("OK")).await(NO_DIALOG).awaitText("rmqtt-link");

        browser.click("//article[starts-with(h2, 'plant')]" + button("Delete"))
                .click("//dialog" + button("Delete"))
                .await(NO_DIALOG);
        new Api(broker)
                .await(
                        "/bridges",
                        answer -> answer.status() == 200 && !answer.text().contains("rmqtt-link"));
    }

    private static void editTheSecondBridgeAndDeleteTheFirst() throws Exception {
        Api api = new Api(broker);
        assertThat(api.call("PUT", "/bridges/" + BRIDGE + "/second", "{\"username\": \"u\", \"password\": \"hidden\"}")
                        .status())
                .isEqualTo(200);
        browser.click("//article[contains(h2,'first')]" + button("Delete"))
                .click("//dialog" + button("Delete"))
                .await(NO_DIALOG + " && document.querySelectorAll('article').length === 1")
                .click(button("Edit"))
                .await("document.querySelector('[name$=topic_filter]')?.value === 'second/#'")
                .type(input("entries.0.local.topic_filter"), "moved/#")
                .click("//dialog" + button("Test the connection"))
                .awaitText("Connection test succeeded.")
                .picture("edit-bridge")
                .click("//summary[.='Advanced']")
                .picture("edit-bridge-advanced");
        assertThat(browser.text().lines()).doesNotContain("a string");
        browser.type(input("queue.max_messages"), Browser.ENTER).await(NO_DIALOG);
        assertThat(api.get("/plugins/1/" + BRIDGE + "/config").text())
                .contains("bridges.1.password", "moved/#")
                .doesNotContain("bridges.0.", "max_messages");
    }

    @Test
    void aListenerIsAddedEditedDisabledAndDeleted() throws Exception {
        int port = BrokerProcess.freePort();
        String edit = "//tr[contains(.,'tcp.plant')]" + button("Edit");
        go("listeners")
                .click(button("Add a listener"))
                .await("document.querySelector('[name=max_inflight]')?.value === '7'")
                .await("document.querySelector('[name=key_password]').value === '***'")
                .type(input(":name"), "plant")
                .type(input("addr"), "127.0.0.1:" + broker.port() + Browser.ENTER)
                .awaitText("Address already in use")
                .click("//dialog//option[.='tls']")
                .type(input("addr"), "127.0.0.1:" + port + Browser.ENTER)
                .awaitText("missing key cert")
                .picture("add-listener")
                .click("//dialog//option[.='tcp']")
                .click(button("Save"))
                .await(NO_DIALOG)
                .awaitText("127.0.0.1:" + port);
        assertThat(code(port, Peer.of(5, "anonymous"))).isNotZero();
        assertThat(Files.readString(broker.config()))
                .contains("listener.tcp.plant.message_expiry_interval = \"0\"")
                .doesNotContain("plant.max_inflight", "plant.key_password");

        browser.click(edit)
                .click("//select[@name='allow_anonymous']/option[.='local']")
                .click(button("Save"))
                .await(NO_DIALOG);
        Await.until("anonymous clients are accepted", () -> code(port, Peer.of(5, "anonymous")) == 0);
        browser.click(edit).click(input("enable")).click(button("Save")).awaitText("disabled");
        browser.await(NO_DIALOG)
                .click("//tr[contains(.,'tcp.plant')]" + button("Delete"))
                .click("//dialog" + button("Delete"))
                .await("!document.body.innerText.includes('tcp.plant')");
        assertThat(Files.readString(broker.config())).doesNotContain("tcp.plant");
    }

    @Test
    void aQueueIsAddedEditedAndDeletedInAShortForm() throws Exception {
        go("queues");
        for (String name : List.of("tea", "coffee")) {
            browser.click(button("Add a queue")).type(input("name"), name).type(input("topic_filter"), "shop/" + name);
            assertThat(browser.text()).doesNotContain("ack_timeout");
            browser.click(button("Save")).await(NO_DIALOG).awaitText("shop/" + name);
        }
        browser.click("//article[contains(h2,'tea')]" + button("Delete"))
                .click("//dialog" + button("Delete"))
                .await(NO_DIALOG + " && document.querySelectorAll('article').length === 1")
                .click(button("Edit"))
                .type(input("topic_filter"), "bar/#" + Browser.ENTER)
                .await(NO_DIALOG)
                .awaitText("bar/#");
        assertThat(new Api(broker).get("/queues").text()).contains("coffee").doesNotContain("\"tea\"");
    }

    @Test
    void anyListOfTablesHasAddAndDelete() throws Exception {
        String oneDialog = "document.querySelectorAll('dialog').length === 1";
        go("plugins").click("//tr[contains(.,'rmqtt-auto-subscription')]" + button("Configure"));
        for (String filter : List.of("news", "weather")) {
            browser.click("//dialog" + button("Add"))
                    .type(input("topic_filter"), filter)
                    .type(input("qos"), "1" + Browser.ENTER)
                    .await(oneDialog)
                    .awaitText("topic_filter = " + filter);
        }
        browser.click("//dialog//div[contains(bdi,'news')]" + button("Delete"))
                .click("//dialog[2]" + button("Delete"))
                .await(oneDialog);
        assertThat(new Api(broker)
                        .get("/plugins/1/rmqtt-auto-subscription/config")
                        .text())
                .contains("weather")
                .doesNotContain("news");

        browser.click("//dialog" + button("Cancel"))
                .click("//tr[contains(.,'rmqtt-bridge-egress-nats')]" + button("Configure"))
                .click("//dialog" + button("Add"))
                .type(input("name"), "cloud")
                .click(input("enable"))
                .type("//*[@name='servers']", "nats://127.0.0.1:1")
                .type("//*[@name='entries.0.local.topic_filter']", "up/#")
                .type(input("entries.0.remote.topic"), "up" + Browser.ENTER)
                .await(oneDialog)
                .awaitText("cloud");
    }

    /** A page cannot tell an untrusted certificate from any other failed TLS handshake. */
    @Test
    void theWebSocketClientExplainsAFailedTlsHandshake() throws Exception {
        String address = "127.0.0.1:" + broker.port();
        go("websocket").type(input("url"), "ws://" + address + Browser.ENTER).awaitText("Cannot connect to " + address);
        assertThat(browser.text()).doesNotContain("certificate");

        browser.type(input("url"), "wss://" + address + Browser.ENTER)
                .awaitText("may not trust the listener's certificate");
    }

    @Test
    void theManualIsServedWithItsLinksAndImages() throws Exception {
        go("manual")
                .click("//main//a[.='A ten-minute tour']")
                .awaitText("$ bin/rmqttd")
                .await("document.querySelector('main img').naturalWidth > 0")
                .picture("manual");
    }

    @Test
    void theManualIsSearchedBySection() throws Exception {
        go("manual")
                .type(input("q"), "Diagnostic ARCHIVE" + Browser.ENTER)
                .awaitText("› The diagnostic archive")
                .picture("manual-search")
                .click("//ol//a[contains(.,'› The diagnostic archive')]")
                .await("document.querySelector('div.manual') && scrollY > 0")
                .type(input("q"), "archive <b>(nowhere" + Browser.ENTER)
                .awaitText("No entries.");
    }

    @Test
    void theManualDrawsFlowchartsSequencesAndStates() throws Exception {
        go("manual")
                .open("http://127.0.0.1:" + broker.httpPort()
                        + "/dashboard/#manual?page=docs/design/cluster-internals.md")
                .await("document.querySelector('img.diagram')?.naturalWidth > 100");

        assertThat(browser.text()).doesNotContain("flowchart ", "sequenceDiagram", "stateDiagram");
    }

    @Test
    void aNodeIsNamedByItsHostOrElseByItsAddress() throws Exception {
        assertThat(browser.evaluate("""
        import('/dashboard/nodes.js').then(nodes => {
          nodes.setHosts([
            {node_id: 100000001, host_name: 'alpha', address: '10.0.0.1:5363'},
            {node_id: 100000002, host_name: 'twin', address: '10.0.0.2:5363'},
            {node_id: 100000003, host_name: 'twin', address: '10.0.0.3:5363'}]);
          return nodes.withNodeNames('node 100000001, node 100000002, node 100000009');
        })""").getAsString()).isEqualTo("node alpha, node 10.0.0.2, node 100000009");
    }

    @Test
    void aShadowedRuleIsMarkedUntilItIsMovedUp() throws Exception {
        String row = "//tr[contains(.,'<b>vault')]";
        go("rules")
                .click(button("Add a rule"))
                .click("//option[.='Deny']")
                .type("//dialog" + input("clientid"), "spy")
                .type("//textarea", "vault/#")
                .type(input("position"), "5")
                .type(input("name"), "<b>vault" + Browser.ENTER)
                .awaitText("Never matches: shadowed by rule 4.")
                .picture("rule-shadowed")
                .click(row + button("Move up"))
                .await("!document.body.innerText.includes('Never matches')");
        assertThat(new Api(broker).get("/acl").text()).doesNotContain("vault");

        browser.click(button("Save")).await("!document.body.innerText.includes('unsaved changes')");
        new Api(broker).await("/acl", answer -> answer.text().contains("vault"));
        browser.type(input("clientid"), "spy")
                .type(input("topic"), "vault/key" + Browser.ENTER)
                .awaitText("Denied: rule 4 of rmqtt-acl (<b>vault)");

        browser.click(row + button("Delete")).click(button("Discard")).click(row + button("Delete"));
        browser.click(button("Save"));
        new Api(broker).await("/acl", answer -> !answer.text().contains("vault"));
    }

    @Test
    void theFirstUserStartsThePasswordPlugin() throws Exception {
        go("users")
                .type(input("username"), "a:b")
                .type(input("password"), "pw" + Browser.ENTER)
                .awaitText("must not contain a colon")
                .type(input("username"), "ada" + Browser.ENTER)
                .awaitText("Start rmqtt-auth-file on all nodes and add the user ada?")
                .picture("first-user");
        try (Peer before = connect(broker, "before", "stranger", "any")) {
            browser.click(button("Start and add")).await("document.querySelector('td')?.innerText === 'ada'");

            assertThat(code(broker.port(), Peer.of(5, "a").credentials("ada", "pw")))
                    .isZero();
            assertThat(code(broker.port(), Peer.of(5, "b").credentials("ada", "wrong")))
                    .isNotZero();
            before.ping();
            assertThat(Files.readString(broker.config()))
                    .as("started after a restart too")
                    .contains("rmqtt-auth-file");
        }
    }

    @Test
    void aLongClientIdStaysOnOneLine() throws Exception {
        try (Peer peer = Peer.of(5, "long-".repeat(40)).connect(broker.port())) {
            peer.ping();
            go("clients").awaitText("long-long");

            assertThat(browser.evaluate(
                                    "Math.max(...[...document.querySelectorAll('tbody tr')].map(row => row.offsetHeight))")
                            .getAsInt())
                    .isLessThan(45);
        }
    }

    private static void retainDiscoveryTopics(Peer peer, String payload) throws Exception {
        // as many as the tree loads
        for (int i = 0; i < 5000; i++) {
            peer.sendPublish(1, "homeassistant/" + i, 0, Props.none(), payload);
        }
        peer.retain("homeassistant/last", 1, payload);
    }

    @Test
    void theTopicTreeFiltersAllRetainedTopicsAndShowsWhatChanged() throws Exception {
        String tree = "document.querySelector('.tree').innerText";
        String state = "{\"id\":12345678901234567891,\"energy\":%d}";
        try (Peer peer = Peer.of(5, "gateway").keepAlive(0).connect(broker.port())) {
            retainDiscoveryTopics(peer, "{}");
            peer.retain("zigbee/meter", 1, state.formatted(123_461_000_000L));
            peer.retain("zigbee/config", 1, "x".repeat(2000) + "end");
            go("topics")
                    .awaitText("The tree is truncated")
                    .click("//summary[contains(.,'homeassistant')]")
                    .click("//div[@data-key='1200']/a")
                    .await("scrollY > 900 && document.querySelector('.pane')?.getBoundingClientRect().top >= 0");
            assertThat(browser.evaluate(tree).getAsString()).doesNotContain("zigbee");

            browser.type(input("watched"), "zigbee/#/x" + Browser.ENTER)
                    .awaitText("is not a valid topic filter")
                    .type(input("watched"), "zigbee" + Browser.ENTER)
                    .click("//summary[contains(.,'zigbee')]")
                    .click("//a[.='meter']")
                    .awaitText("{\n  \"id\": 12345678901234567891,\n  \"energy\": 123461000000\n}");
            assertThat(browser.evaluate(tree).getAsString()).doesNotContain("homeassistant");

            browser.evaluate(
                    "window.uPlot = new Proxy(uPlot, {construct: (Plot, args) => window.lastPlot = new Plot(...args)}); 0");
            peer.retain("zigbee/meter", 1, state.formatted(123_461_000_007L));
            browser.await("document.querySelector('.history del')?.innerText === '  \"energy\": 123461000000'")
                    .await("document.querySelector('.history ins').innerText === '  \"energy\": 123461000007'")
                    // twelve digits are wider than this
                    .await("[...document.querySelectorAll('.u-over')].at(-1).offsetLeft > 75")
                    .picture("topic-history");
            assertThat(browser.obstacles()).isEmpty();

            peer.publish("zigbee/meter", 1, state.formatted(123_461_000_008L));
            browser.await("!document.querySelector('[data-key=meter]').innerText.includes('retained')")
                    // on an axis from zero, a rise of 1 in twelve digits would be invisible
                    .await("window.lastPlot.scales.y.min > 123461000000")
                    .click("//a[.='config']")
                    .awaitText("xend");
            go("overview");
            retainDiscoveryTopics(peer, "");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    {"2":1.10,"1":[],"a":["x, {\\\\\\"y"]} | false | {~  "2": 1.10,~  "1": [],~  "a": [~    "x, {\\\\\\"y"~  ]~}
                    {"a":1,"b":"cut, he | true | {~  "a": 1,~  "b": "cut, he
                    {"a":1,"b":"cut, he | false | {"a":1,"b":"cut, he
                    [INFO] pump: on | true | [INFO] pump: on
                    """)
    void onlyTheWhiteSpaceOfJsonChanges(String payload, boolean isTruncated, String lines) throws Exception {
        assertThat(browser.evaluate("import('/dashboard/json.js').then(json => json.indentJson(" + GSON.toJson(payload)
                                + ", " + isTruncated + "))")
                        .getAsString())
                .isEqualTo(lines.replace('~', '\n'));
    }

    @Test
    void theHistoryOfTopicsIsBoundedInCountAndBytes() throws Exception {
        String script = """
                import('/dashboard/live-topics.js').then(async ({LiveTopics}) => {
                  const original = fetch;
                  const history = async (topics, payload) => {
                    const live = Array.from({length: topics}, (none, i) => ({topic: 't' + i, payload, bytes: 9999, count: 1, ts: 1}));
                    window.fetch = (url, request) =>
                      url.includes('/traces') ? Promise.resolve(Response.json({trace: 'x', live, errors: []})) : original(url, request);
                    const trace = new LiveTopics('', new Map());
                    for (let i = 0; i < 12; i++) await trace.poll();
                    window.fetch = original;
                    return [...trace.topics.values()].flatMap(topic => topic.history).length;
                  };
                  return [await history(1, 'AAAA'), await history(200, 'A'.repeat(5460))];
                })""";
        JsonArray counts = go("overview").evaluate(script).getAsJsonArray();

        assertThat(counts.get(0).getAsInt()).isEqualTo(9);
        assertThat(counts.get(1).getAsInt() * 5460).isBetween(7 << 20, 8 << 20);
    }

    @Test
    void aLongNameDoesNotWidenTheTopicTreeOfTheConsole() throws Exception {
        try (Peer peer = Peer.of(5, "w".repeat(300)).connect(broker.port())) {
            peer.subscribe("wide/" + "w".repeat(300), 0);
            browser.open("http://admin:" + broker.consolePassword() + "@127.0.0.1:" + broker.httpPort()
                            + "/system/console/rmqtt-topic-tree")
                    .awaitText("wide");

            assertThat(browser.evaluate("document.documentElement.scrollWidth - innerWidth")
                            .getAsInt())
                    .isNotPositive();
        } finally {
            go("overview");
        }
    }

    /** The last column has the numbers of the rules that shadow the last rule. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    ['allow', 'all']; ['deny', {user = 'a'}, 'publish', ['x']] | 1
                    ['deny', 'all']; ['allow', 'all'] | 1
                    ['deny', 'all']; ['deny', 'all', 'connect'] |
                    ['allow', {user = 'a'}]; ['deny', 'all'] |
                    ['allow', 'all', 'pubsub']; ['deny', {user = 'a'}] |
                    ['allow', 'all', 'publish']; ['allow', 'all', 'subscribe', ['a/#']]; ['deny', 'all', 'pubsub', ['a/+']] | 1,2
                    ['allow', 'all', 'publish', ['a/+']]; ['deny', 'all', 'publish', ['a/#']] |
                    ['allow', 'all', 'publish', ['a/#']]; ['deny', 'all', 'publish', ['a', 'b']] |
                    ['allow', 'all', 'publish', ['#']]; ['deny', 'all', 'publish', ['$SYS/#']] |
                    ['allow', 'all', 'publish', ['#']]; ['deny', 'all', 'publish'] |
                    ['deny', 'all', 'subscribe', [{eq = '#'}]]; ['allow', 'all', 'subscribe', ['#']] |
                    ['allow', 'all', 'subscribe', [{eq = 'a/#'}]]; ['deny', 'all', 'subscribe', [{eq = 'a/#'}]] |
                    ['deny', 'all', 'publish', ['a/+']]; ['allow', 'all', 'publish', ['a/%c']] | 1
                    ['allow', 'all', 'publish', ['a/+']]; ['deny', 'all', 'publish', ['a/%c']] |
                    ['allow', 'all', 'publish', ['a/%c']]; ['allow', 'all', 'publish', ['a/b']] |
                    ['allow', {ipaddr = '10.0.0.0/8'}]; ['deny', {ipaddr = '10.1.0.0/16', user = 'a'}] | 1
                    ['allow', {ipaddr = '10.1.0.0/16'}]; ['deny', {ipaddr = '10.0.0.0/8'}] |
                    ['allow', {ipaddr = 'fd00::/8'}]; ['deny', {ipaddr = 'fd12::1'}] | 1
                    ['allow', {user = 'a', password = '***'}]; ['allow', {user = 'a', password = '***'}] |
                    ['allow', {attr.role = ['x', 'y']}]; ['deny', {attr = {role = 'x'}}, {name = 'n'}] | 1
                    ['deny', {user = {prefix = 'a'}}]; ['allow', {user = {prefix = 'a'}}] | 1
                    ['allow', {user = 'a'}]; ['deny', {user = 'a'}] |
                    ['deny', {ipaddr = ['10.0.0.0/8', '::1']}]; ['allow', {ipaddr = ['10.1.0.1']}] | 1
                    ['allow', {usr = 'a'}]; ['deny', {usr = 'a'}] |
                    ['allow', 'all'; ['deny', 'all'] |
                    """)
    void onlyARuleThatCanNeverMatchIsShadowed(String rules, String numbers) throws Exception {
        assertThat(browser.evaluate("import('/dashboard/acl.js').then(acl => acl.shadows("
                                + GSON.toJson(rules.split("; ")) + ".map(acl.parse)).at(-1).join())")
                        .getAsString())
                .isEqualTo(numbers == null ? "" : numbers);
    }

    private static String translated(String text) throws Exception {
        return browser.evaluate("""
                        import('/dashboard/matcher.js').then(({matcher}) => matcher(
                            {'Node {0} failed: {1}': '{1} @{0}', 'Node {0} failed: disk full': 'DISK @{0}', 'timed out': 'LATE', 'down': 'DOWN'},
                            (text, values) => text.replace(/\\{(\\d)}/g, (all, place) => values[place]))(%s))""".formatted(GSON.toJson(text))).getAsString();
    }

    @Test
    void serverMessagesAreMatchedAgainstTemplates() throws Exception {
        assertThat(translated("Node 2 failed: Node 3 failed: timed out")).isEqualTo("LATE @3 @2");
        assertThat(translated("Node 2 failed: disk full")).isEqualTo("DISK @2");
        assertThat(translated("Node down failed: {0} $& is new")).isEqualTo("{0} $& is new @down");
        assertThat(translated("a.toml:3: key: timed out")).isEqualTo("a.toml:3: key: LATE");
        assertThat(translated("Node 1 failed: ".repeat(100))).contains("Node 1 failed");
    }

    @Test
    void aLanguageIsLoadedOnlyWhenItIsChosen() throws Exception {
        String files =
                "performance.getEntriesByType('resource').flatMap(each => each.name.split('/lang/').slice(1)).sort().join()";
        assertThat(go("rules").evaluate(files).getAsString()).isEmpty();
        try {
            browser.click("//nav//option[@value='zh']")
                    .awaitText("由模型翻译")
                    .type(input("clientid"), "pump")
                    .type(input("topic"), "a" + Browser.ENTER)
                    .awaitText("rmqtt-acl 的规则");
            assertThat(browser.evaluate(files).getAsString()).isEqualTo("en.js,zh.js");
        } finally {
            browser.evaluate("localStorage.clear()");
        }
    }
}

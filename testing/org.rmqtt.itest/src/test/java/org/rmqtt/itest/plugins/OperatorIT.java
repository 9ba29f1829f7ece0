package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.load.HeavyLoad;

/** An operator's jobs in a real browser, on three nodes with 500 clients. Pictures of all pages are kept in {@code target/pictures}. */
@Tag("soak")
@HeavyLoad
class OperatorIT {
    private static final String SLOW = "slow-consumer";
    private static final String CHATTY = "<b>chatty</b>";

    @TempDir
    Path directory;

    private final List<Peer> peers = new ArrayList<>();
    private ClusterNodes nodes;
    private Browser browser;
    private Peer pump;
    private String url;

    @AfterEach
    void disconnect() throws IOException {
        for (Peer peer : peers) {
            peer.close();
        }
    }

    private Peer connect(Peer.Setup setup, int node) throws IOException {
        peers.add(setup.keepAlive(0).connect(nodes.port(node)));
        return peers.get(peers.size() - 1);
    }

    private Browser go(String page) throws Exception {
        return browser.open(url + page).await("document.getElementById('page-" + page.split("\\?")[0] + "')");
    }

    private static String input(String name) {
        return "//input[@name='" + name + "']";
    }

    private static String button(String text) {
        return "//main//button[.='" + text + "']";
    }

    private String shell(String... words) throws Exception {
        return nodes.node(1)
                .command(
                        "",
                        Stream.concat(
                                        Stream.of(
                                                "shell",
                                                "--data-dir",
                                                nodes.node(1)
                                                        .directory()
                                                        .resolve("data")
                                                        .toString()),
                                        Stream.of(words))
                                .toArray(String[]::new));
    }

    @Test
    void anOperatorsDay() throws Exception {
        try (ClusterNodes cluster = new ClusterNodes(directory, 3)
                        .brokerKey("plugins.default_startups", "['rmqtt-cluster-raft', 'rmqtt-http-api']")
                        .brokerKey("listener.tcp.external.max_mqueue_len", "10")
                        .brokerKey("listener.tcp.external.max_inflight", "4")
                        .brokerKey("listener.tcp.external.delayed_publish", "true")
                        .brokerKey("listener.tcp.external.max_publishes_per_second", "100")
                        .brokerKey("listener.ws.web.addr", "'127.0.0.1:0'")
                        .brokerKey("listener.ws.web.allow_anonymous", "true")
                        .startAll();
                Browser chromium = new Browser(
                        BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/pictures"),
                        directory.resolve("driver.log"))) {
            nodes = cluster;
            browser = chromium.size(1440, 900).signIn(nodes.node(1));
            url = "http://127.0.0.1:" + nodes.node(1).httpPort() + "/dashboard/#";
            // the internal session that stores the delayed message is not one of the 500
            for (int i = 1; i < 499; i++) {
                connect(Peer.of(5, "meter-%03d".formatted(i)).credentials("site-" + i, "pw"), 1 + i % 3);
            }
            connect(Peer.of(4, SLOW).notClean(), 3).subscribe("plant/#", 1);
            pump = connect(Peer.of(5, "pump"), 2);
            pump.subscribe("orders/+", 1);
            pump.retain("manual/" + "long".repeat(60), 1, "<b>" + "x".repeat(50_000));
            pump.publish("$delayed/3600/orders/later", 1, "refill");

            findsOneOf500();
            seesWhyMessagesAreDropped();
            watchesATopic();
            plotsLiveTopics();
            findsARefusedClient();
            triesItWithTheWebSocketClient();
            findsAThrottledClient();
            takesFilesAway();
            addsAndDrainsNodes();
            looksAtEveryPage();
        }
    }

    private void findsOneOf500() throws Exception {
        go("overview")
                .awaitText("3 of 3 nodes up")
                .await("document.querySelector('figure').innerText.includes('Node 3')");
        browser.await("/Connections\\s+500\\s+Sessions\\s+500\\s+Subscriptions\\s+2\\s/.test(document.body.innerText)");
        go("clients").awaitText("1–50 of 500").click("//a[.='Next']").awaitText("51–100 of 500");
        assertThat(browser.text())
                .containsSubsequence("meter-051", "meter-052", "meter-053", "meter-100")
                .doesNotContain("meter-050");

        browser.evaluate(
                "getSelection().selectAllChildren(document.querySelector('tbody tr:nth-child(20) a')), scrollTo(0, 400)");
        connect(Peer.of(5, "a-new-one"), 1);
        browser.awaitText("meter-050");
        assertThat(browser.evaluate("getSelection() + ' ' + (scrollY >= 400)").getAsString())
                .isEqualTo("meter-070 true");

        browser.type(input("text"), "SITE-437" + Browser.ENTER)
                .awaitText("1–1 of 1")
                .click("//a[.='meter-437']")
                .awaitText("Keep Alive");
        assertThat(shell("clients", "meter-437", "--json")).contains("\"user\":\"site-437\"", "\"node\":3}");
        assertThat(shell("--local", "clients", "meter-437")).contains("0 rows");
        assertThat(go("subscriptions?topic=plant/1").text()).contains("plant/#").doesNotContain("orders/+");
        go("delayed").awaitText("refill");
    }

    private void seesWhyMessagesAreDropped() throws Exception {
        for (int i = 0; i < 40; i++) {
            pump.publish("plant/1/level", 1, "" + i);
        }
        browser.click("//header//a[contains(.,'queue full → " + SLOW + "')]")
                .awaitText("In-flight window is full (4/4)")
                .await("/queue full\\s+26\\s/.test(document.body.innerText)")
                .awaitText("on topic plant/1/level");
        go("alarms").click("//tr[contains(.,'queue full')]//a[.='What to do']").awaitText("Raise max_mqueue_len");
        go("clients").click("//th/a[.='Queue']").await("document.querySelector('td').innerText === '" + SLOW + "'");
        go("topics")
                .type(input("topic"), "plant/2")
                .type(input("clientid"), "pump" + Browser.ENTER)
                .awaitText("its queue is full");
    }

    private void watchesATopic() throws Exception {
        browser.click(button("Count")).awaitText("Counting on all nodes");
        pump.publish("plant/7", 1, "12345");
        browser.await("/plant.7\\s+pump\\s.*5 B/.test(document.body.innerText)").picture("counting");
        go("trace").type(input("topic"), "plant/#" + Browser.ENTER).awaitText("Tracing on all nodes");
        pump.publish("elsewhere", 1, "not traced");
        pump.publish("plant/8", 1, "<i>traced</i>" + "y".repeat(5000));
        browser.awaitText("<i>traced</i>").awaitText("Message dropped");
        assertThat(browser.download(button("Download"), file("rmqtt-trace.jsonl")))
                .content()
                .contains("\"node_id\":2", "\"node_id\":3")
                .doesNotContain("elsewhere");
    }

    private void plotsLiveTopics() throws Exception {
        browser.evaluate("performance.clearResourceTimings()");
        go("topics").awaitText("Watching on all nodes");
        assertThat(pump.publish("lab/state", 1, "<b>on</b>"))
                .as("no matching subscribers")
                .isEqualTo(0x10);
        browser.click("//summary[contains(.,'lab')]").awaitText("state = <b>on</b>");
        Peer sensor = connect(Peer.of(5, "sensor"), 3);
        for (String value : List.of("-2.5", "1.25")) {
            sensor.publish("lab/air", 1, "{\"room\":{\"celsius\":" + value + "},\"ok\":true}");
            sensor.publish("lab/level", 1, value);
            browser.awaitText("level = " + value);
        }
        browser.click("//a[.='level']").await("document.querySelector('figure')?.innerText.includes('1.25')");
        browser.click("//a[.='air']").awaitText("room.celsius").awaitText("messages/s");
        browser.click("//summary[contains(.,'manual')]").awaitText("= <b>xxx").picture("live-topics");
        assertThat(browser.evaluate("document.querySelectorAll('figure').length")
                        .getAsInt())
                .isOne();
        sensor.disconnect();
        String trace = browser.evaluate(
                        "performance.getEntriesByType('resource').findLast(call => call.name.includes('/traces/')).name")
                .getAsString()
                .replaceFirst(".*/api/v1", "");
        Api api = new Api(nodes.node(2));
        assertThat(api.get(trace).status()).isEqualTo(200);
        go("alarms");
        api.await(trace, answer -> answer.status() == 404);
    }

    private void findsARefusedClient() throws Exception {
        try (Socket socket = new Socket("127.0.0.1", nodes.port(3))) {
            Peer.of(4, "$rmqtt/<b>").credentials("<i>lab</i>", "pw").dial(socket);
            socket.getInputStream().readAllBytes();
        }
        go("listeners")
                .click("//td/a[.='1']")
                .awaitText("<i>lab</i>")
                .awaitText("this client id is reserved")
                .picture("refused");
    }

    private void triesItWithTheWebSocketClient() throws Exception {
        go("websocket")
                .click(button("Connect"))
                .type(input("filter"), "orders/#" + Browser.ENTER)
                .awaitText("Unsubscribe");
        browser.type(input("topic"), "orders/1")
                .click("//option[.='JSON']")
                .type("//textarea", "68 69")
                .click(button("Publish"))
                .await("document.querySelector('output .bad')");
        browser.click("//option[.='Hex']").click(button("Publish"));
        assertThat(pump.take().text()).isEqualTo("hi");
        browser.click("//option[.='File']")
                .type(input("file"), Files.writeString(file("order"), "größe").toString())
                .click(button("Publish"));
        assertThat(pump.take().text()).isEqualTo("größe");
        browser.awaitText("Received: 2").awaitText("größe");
        go("topics")
                .click(button("Publish"))
                .type("//dialog//textarea", "once")
                .type("//dialog" + input("topic"), "orders/2" + Browser.ENTER)
                .await("!document.querySelector('dialog')");
        assertThat(pump.take().text()).isEqualTo("once");
        assertThat(go("retained").text()).contains("manual/").doesNotContain("orders/");
    }

    private void findsAThrottledClient() throws Exception {
        Peer chatty = connect(Peer.of(5, CHATTY).credentials("<i>fleet</i>", "pw"), 3);
        Api api = new Api(nodes.node(1));
        Await.until("the API lists the client", () -> {
            for (int i = 0; i < 120; i++) {
                chatty.sendPublish(0, "noise", 0, Props.none(), "");
            }
            chatty.ping();
            return api.get("/throttled?reason=rate_limit").text().contains(CHATTY);
        });
        chatty.disconnect();
        go("throttled")
                .awaitText("<i>fleet</i>")
                .click("//tr[contains(.,'Rate limit')]//a[.='" + CHATTY + "']")
                .awaitText("This client has no session.")
                .awaitText("Rate limit")
                .picture("throttled-client");
        browser.click("//main//a[.='What to do']").awaitText("Fix the cause");
    }

    private Path file(String name) throws IOException {
        return Files.createDirectories(directory.resolve("files")).resolve(name);
    }

    private void takesFilesAway() throws Exception {
        go("downloads");
        try (ZipFile backup = new ZipFile(browser.download("//section[1]//button", file("rmqtt-backup-node-1.zip"))
                        .toFile());
                ZipFile diagnostics =
                        new ZipFile(browser.download("//section[2]//button", file("rmqtt-diagnostics.zip"))
                                .toFile())) {
            assertThat(backup.stream().map(ZipEntry::getName))
                    .contains("cluster.snapshot", "cluster.snapshot.md5")
                    .anyMatch(name -> name.startsWith("sessions/"));
            assertThat(diagnostics.getInputStream(diagnostics.getEntry("node-3/alarms.json")))
                    .asString(StandardCharsets.UTF_8)
                    .contains(SLOW);
            assertThat(diagnostics.getInputStream(diagnostics.getEntry("node-3/throttled.json")))
                    .asString(StandardCharsets.UTF_8)
                    .contains(CHATTY);
        }
    }

    private void addsAndDrainsNodes() throws Exception {
        go("cluster")
                .click(button("Add a node"))
                .type(input("node"), "4")
                .type(input("grpc_addr"), "127.0.0.1:" + BrokerProcess.freePort())
                .type(input("raft_addr"), "127.0.0.1:" + BrokerProcess.freePort() + Browser.ENTER)
                .await("!document.querySelector('dialog')")
                .awaitText("The node is configured");
        browser.click("//tr[td[1]/div/text()='4']//button[.='Remove']")
                .click("//dialog//button[.='Remove']")
                .await(
                        "!document.querySelector('dialog') && !document.body.innerText.includes('The node is configured')");
        connect(Peer.of(4, "moves").notClean(), 2).subscribe("$share/g/jobs", 1);
        browser.click("//tr[td[1]/div/text()='2']//button[.='Drain']")
                .awaitText("Drain node 2? Its sessions migrate to other nodes, and it shuts down.")
                .click("//dialog//button[.='Drain']");
        assertThat(nodes.node(2).awaitExit()).isZero();
        // the one that has moved counts once
        new Api(nodes.node(1)).await("/stats/sum", answer -> answer.text().contains("\"subscriptions.count\":3,"));
        browser.awaitText("2 of 3 nodes up")
                .await("document.querySelector('header').innerText.includes('node 2 is not responding')");
    }

    private void looksAtEveryPage() throws Exception {
        List<String> pages = new ArrayList<>(List.of("client?id=" + SLOW));
        browser.evaluate("[...document.querySelectorAll('nav .part a')].map(a => a.hash.slice(1)).filter(Boolean)")
                .getAsJsonArray()
                .forEach(each -> pages.add(each.getAsString()));
        List<String> flaws = new ArrayList<>();
        for (String page : pages) {
            go(page);
            // each width and each scheme once
            for (int width : List.of(1440, 390)) {
                String scheme = width == 390 ? "dark" : "light";
                String name = page.split("\\?")[0] + "-" + width + "-" + scheme;
                browser.size(width, 900).scheme(scheme).picture(name);
                browser.obstacles().forEach(each -> flaws.add(name + ": " + each));
                if (browser.evaluate(
                                "document.documentElement.scrollWidth > innerWidth || /undefined|NaN|\\[object/.test(document.body.innerText)")
                        .getAsBoolean()) {
                    flaws.add(name + " is too wide, or shows what is no text");
                }
            }
        }
        assertThat(pages).hasSizeGreaterThan(20);
        assertThat(flaws).isEmpty();
    }
}

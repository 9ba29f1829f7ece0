package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** The dashboard in a real browser. Pictures of the pages are kept in {@code target/pictures}. */
@Tag("long")
class DashboardIT {
    @TempDir
    Path directory;

    @Test
    void anOperatorSignsInLooksAndSteers() throws Exception {
        Path pictures = BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/pictures");
        try (BrokerProcess broker = BrokerProcess.in(directory)
                        .plugin(
                                "rmqtt-http-api",
                                "http_bearer_token = \"token-of-the-test\"\nmetrics_sample_interval = \"1s\"\n")
                        .plugin(
                                "rmqtt-queue",
                                "[[queues]]\nname = 'orders'\ntopic_filter = 'shop/+/order'\nmax_deliveries = 1\nack_timeout = '1h'\n")
                        .start();
                Browser browser = new Browser(pictures, directory.resolve("driver.log"))) {
            Client seen = Client.clean("<b>seen</b>", broker.port());
            seen.subscribe("site/+/state", 1);
            seen.retain("site/1/state", "on");
            String url = "http://127.0.0.1:" + broker.httpPort() + "/";
            broker.awaitLine(line -> line.startsWith("  dashboard ") && line.endsWith(url + "dashboard/"));
            browser.open(url).awaitText("HTTP API token");
            browser.type("//input[@name='token']", "wrong").click("//button[.='Sign in']");
            browser.awaitText("This token is invalid");
            browser.type("//input[@name='token']", "token-of-the-test").click("//button[.='Sign in']");
            browser.awaitText("Messages in/s").awaitText("p99 latency").picture("overview");

            browser.click("//nav//a[.='Clients']").awaitText("<b>seen</b>").picture("clients");
            browser.click("//td//a[contains(.,'seen')]")
                    .awaitText("site/+/state")
                    .picture("client");
            browser.click("//nav//a[.='Topics']").awaitText("site").picture("topics");
            browser.click("//nav//a[.='Retained messages']")
                    .awaitText("site/1/state")
                    .picture("retained");
            browser.click("//tr[contains(.,'site/1/state')]//button[.='Remove']");
            browser.click("//dialog//button[.='Remove']").awaitText("No entries.");
            seen.retain("site/2/state", "on");
            browser.click("//nav//a[.='Largest owners']")
                    .awaitText("Memory for client state")
                    .picture("owners");
            browser.click("//tr[contains(.,'<b>seen</b>') and contains(.,'Retained messages')]//button[.='Delete']")
                    .click("//dialog//button[.='Delete']")
                    .await(
                            "!document.querySelector('dialog') && !document.querySelector('main').innerText.includes('Retained messages')");
            retryAndPurgeAQueue(browser, broker);

            browser.click("//nav//a[.='Plug-ins']").awaitText("rmqtt-sys-topic").picture("plugins");
            browser.click("//tr[contains(.,'rmqtt-sys-topic')]//button[.='Start']")
                    .click("//dialog//button[.='Start']");
            browser.await("document.body.innerText.match(/rmqtt-sys-topic\\s+ACTIVE/)");
            int mark = broker.mark();
            browser.click("//tr[contains(.,'rmqtt-sys-topic')]//button[.='Configure']");
            String interval = "//dialog//input[@name='publish_interval']";
            browser.type(interval, "soon" + Browser.ENTER)
                    .awaitText("publish_interval = soon")
                    .picture("settings");
            assertThat(browser.evaluate("document.querySelector('[name=publish_interval]').value")
                            .getAsString())
                    .isEqualTo("soon");
            assertThat(browser.obstacles()).isEmpty();
            browser.type(interval, "9s" + Browser.ENTER).await("!document.querySelector('dialog')");
            broker.awaitLine(mark, line -> line.contains("metrics to $SYS topics every 9 s"));
            browser.click("//tr[contains(.,'rmqtt-sys-topic')]//button[.='Stop']");
            browser.click("//dialog//button[.='Stop']");
            browser.await("document.body.innerText.match(/rmqtt-sys-topic\\s+STOPPED/)");

            browser.click("//nav//a[.='API tokens']")
                    .type("//input[@name='name']", "wall" + Browser.ENTER)
                    .awaitText("Copy this token now");
            String secret = browser.evaluate("document.querySelector('dialog pre').textContent")
                    .getAsString();
            browser.click("//dialog//button")
                    .click("//button[.='Sign out']")
                    .type("//input[@name='token']", secret + Browser.ENTER);
            browser.click("//nav//a[.='Plug-ins']").awaitText("rmqtt-sys-topic");
            assertThat(browser.text()).doesNotContain("Configure", "Trace", "Audit log", "Administration");
            seen.retain("site/3/state", "confidential");
            browser.click("//nav//a[.='Retained messages']").awaitText("Payloads require the scope operate.");
            assertThat(browser.text()).contains("site/3/state").doesNotContain("confidential");
            browser.click("//nav//div[h2='Messages']/a[.='Topics']")
                    .awaitText("Live values require the scope operate.")
                    .type("//input[@name='watched']", "none/#" + Browser.ENTER)
                    .await("document.querySelector('.tree').innerText === 'No entries.'");
            browser.click("//button[.='Sign out']").type("//input[@name='token']", "token-of-the-test" + Browser.ENTER);
            browser.click("//nav//a[.='Audit log']").awaitText("PUT /api/v1/plugins/1/rmqtt-sys-topic/unload");

            browser.click("//nav//a[.='Listeners']").awaitText("tcp.external");
            browser.click("//nav//a[.='Cluster']").awaitText("standalone");
            assertThat(browser.text()).doesNotContain("4611686", "4,611,686");
            browser.click("//nav//option[@value='zh']").awaitText("集群").picture("chinese");
            browser.size(390, 800)
                    .click("//button[.='菜单']")
                    .picture("menu")
                    .click("//nav//a[.='客户端']")
                    .click("//td//a[contains(.,'seen')]")
                    .click("//button[.='踢出']");
            browser.click("//dialog//button[.='踢出']").awaitText("该客户端没有会话");
            seen.awaitDisconnected();

            String console = url.replace("//", "//admin:" + broker.consolePassword() + "@") + "system/console/";
            browser.size(1200, 900).open(console + "rmqtt-listeners");
            browser.await("document.querySelector('iframe').contentDocument.body.innerText.includes('tcp.external')");
            browser.picture("console-light").scheme("dark").picture("console-dark");

            browser.open(url + "dashboard/api.html").awaitText("/api/v1/brokers");
            browser.click("//summary[contains(.,'GET') and contains(.,'/api/v1/brokers ')]");
            browser.click("//details[contains(.,'/api/v1/brokers ')][1]//button")
                    .awaitText("RMQTT for the JVM");
            assertThat(browser.text()).contains("node_id");

            browser.open(url + "dashboard/#cluster").click("//tr[contains(.,'单机')]//button[.='排空并停止']");
            browser.click("//dialog//button[.='排空并停止']");
            assertThat(broker.awaitExit()).isZero();
        }
    }

    private static void retryAndPurgeAQueue(Browser browser, BrokerProcess broker) throws Exception {
        try (Peer worker = Peer.of(5, "worker").keepAlive(0).connect(broker.port())) {
            assertThat(worker.subscribe("$queue/orders", 1)).isOne();
            for (String order : List.of("tea", "<b>malformed</b>", "coffee")) {
                worker.publish("shop/7/order", 1, order);
                worker.ack(4, worker.receive().id(), order.startsWith("<") ? 0x99 : 0);
            }
            worker.publish(
                    "shop/7/order",
                    1,
                    "<i>unacknowledged",
                    Props.none()
                            .number(Props.MESSAGE_EXPIRY, 3600)
                            .text(Props.CONTENT_TYPE, "text/html")
                            .user("shop", "7"));
            worker.receive();
            browser.click("//nav//a[.='Clients']")
                    .click("//td//a[.='worker']")
                    .click("//a[.='Browse messages']")
                    .awaitText("<i>unacknowledged")
                    .click("//nav//a[.='Queues']")
                    .click("//article//a[.='Browse messages']")
                    .awaitText("Leased")
                    .awaitText("shop: 7")
                    .picture("backlog");
            browser.click("//nav//a[.='Queues']")
                    .awaitText("queue orders has dead letters")
                    .picture("queues")
                    .click("//article//a[.='Dead letters']")
                    .awaitText("<b>malformed</b>")
                    .picture("queue-letters")
                    .click("//button[.='Retry']")
                    .awaitText("No entries.");
            assertThat(worker.take().text()).isEqualTo("<b>malformed</b>");
            browser.click("//main//a[contains(.,'rmqtt-queue')]")
                    .click("//button[.='Purge the queue']")
                    .click("//dialog//button[.='Purge the queue']")
                    .await("!document.body.innerText.includes('Purge the queue')");
        }
    }
}

package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.ADMINISTRATIVE_ACTION;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.Peer;

/** The dashboard's pages for users, rules and bans, in a real browser. */
@Tag("long")
class AccessPagesIT {
    @TempDir
    Path directory;

    @Test
    void anOperatorClosesAnOpenBroker() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                        .key("listener.tcp.wide.addr", "'0.0.0.0:0'")
                        .key("listener.tcp.wide.allow_anonymous", "true")
                        .plugin("rmqtt-http-api", "")
                        .plugin("rmqtt-auth-file", "")
                        .start();
                Browser browser = new Browser(
                        BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/pictures"),
                        directory.resolve("driver.log"))) {
            String advice = "set listener.tcp.wide.allow_anonymous = false";
            assertThat(broker.output().lines().filter(line -> line.contains("allow_anonymous = false")))
                    .singleElement()
                    .asString()
                    .contains("WARN", advice);
            browser.open("http://127.0.0.1:" + broker.httpPort() + "/")
                    .awaitText(advice)
                    .picture("open");

            browser.click("//nav//a[.='Users']")
                    .type("//input[@name='username']", "a:b")
                    .type("//input[@name='password']", "pw")
                    .click("//button[.='Save']")
                    .await("document.querySelector('output .bad')?.innerText.includes('colon')");
            browser.type("//input[@name='username']", "<i>ada</i>")
                    .click("//button[.='Save']")
                    .awaitText("<i>ada</i>")
                    .picture("users");
            try (Peer ada = connect(broker, "pump", "<i>ada</i>", "pw")) {
                browser.click("//button[.='Remove']")
                        .awaitText("These clients will be disconnected")
                        .awaitText("pump")
                        .click("//dialog//button[.='Cancel']");
                int mark = broker.mark();
                browser.click("//nav//a[.='Rules']")
                        .click("//button[.='Edit as text']")
                        .type(
                                "//textarea",
                                "['allow', {clientid = 'pump'}, 'publish', ['up/%c'], {name = 'own topic'}],\n['allow', 'all', 'subscribe']")
                        .click("//dialog//button[.='OK']")
                        .click("//button[.='Save']")
                        .await("!document.body.innerText.includes('unsaved changes')");
                broker.awaitLine(mark, line -> line.contains("Applied the settings of rmqtt-acl"));
                browser.type("//input[@name='clientid']", "pump")
                        .type("//input[@name='topic']", "up/pump")
                        .click("//button[.='Test']")
                        .awaitText("Allowed: rule 1 of rmqtt-acl (own topic)")
                        .picture("rules");
                assertThat(browser.click("//nav//a[.='Listeners']")
                                .awaitText("tcp.wide")
                                .text())
                        .doesNotContain(advice);

                browser.click("//nav//a[.='Bans']")
                        .type("//input[@name='value']", "pump")
                        .type("//input[@name='reason']", "leaks")
                        .click("//button[.='Ban']")
                        .awaitText("leaks")
                        .picture("bans");
                assertThat(ada.closedWith()).isEqualTo(ADMINISTRATIVE_ACTION);
            }
            String page = "http://127.0.0.1:" + broker.httpPort() + "/dashboard/#client?id=";
            assertThat(browser.open(page + "pum")
                            .awaitText("This client has no session.")
                            .text())
                    .doesNotContain("Banned");
            browser.open(page + "pump")
                    .awaitText("Banned until")
                    .awaitText("Reason: leaks")
                    .picture("banned")
                    .click("//button[.='Lift']")
                    .await("!document.body.innerText.includes('Banned until')");
            browser.click("//nav//a[.='Bans']").await("document.getElementById('page-bans')");
            browser.awaitText("No entries.");
            browser.click("//nav//a[.='Users']")
                    .click("//button[.='Remove']")
                    .click("//dialog//button[.='Remove']")
                    .awaitText("No entries.");
            assertThat(code(broker.port(), Peer.of(5, "pump").credentials("<i>ada</i>", "pw")))
                    .isEqualTo(NOT_AUTHORIZED);

            browser.type("//input[@name='device']", "valve").click("//button[.='Generate a secret']");
            String first = shownSecret(browser);
            assertThat(code(broker, "valve", first)).isZero();
            browser.click("//button[.='Generate a secret']")
                    .awaitText("Change the password of valve?")
                    .click("//dialog//button[.='Generate a secret']");
            assertThat(code(broker, "valve", shownSecret(browser))).isZero();
            assertThat(code(broker, "valve", first)).isNotZero();
        }
    }

    private static String shownSecret(Browser browser) throws Exception {
        String secret = browser.awaitText("Copy this secret now")
                .picture("secret")
                .text()
                .lines()
                .filter(line -> line.matches("[A-Za-z]{24}"))
                .findFirst()
                .orElseThrow();
        browser.click("//dialog//button[.='OK']")
                .await("!document.querySelector('dialog')")
                .awaitText("SHA-512");
        return secret;
    }
}

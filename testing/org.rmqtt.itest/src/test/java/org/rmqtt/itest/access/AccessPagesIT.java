package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.ADMINISTRATIVE_ACTION;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.connect;

import com.google.gson.Gson;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.Peer;

/** The dashboard's pages for users, rules and bans, in a real browser. */
@Tag("long")
class AccessPagesIT {
    private static final Gson GSON = new Gson();

    /** The encoding, a file with ~ for its line ends, and its users or a part of its error. */
    private static final String CSV_FILES = """
            UTF-8        | \uFEFFusername,password~jörg,a;b~~ada , "x,""y "~ | jörg=a;b ada=x,"y .
            UTF-16LE     | \uFEFFjörg\ta,b~ada\t€ | jörg=a,b ada=€.
            UTF-16       | sep=;~ada;a,b | ada=a,b.
            windows-1252 | Name;Passwort;Benutzer;~Jörg M;€1;jörg;~;;; | jörg=€1.
            UTF-8        | 用户名,密码~ada,a | ada=a.
            UTF-8        | Device ID~pump~valve | pump=undefined valve=undefined.
            UTF-8        | ada;a,b | Line 1: The separator is ambiguous
            UTF-8        | user,pw~ada,a | Line 1: The columns are ambiguous
            UTF-8        | ada,a~bob,b,c | Line 2: This row has more columns
            UTF-8        | ada,a~~bob;b | Line 3: The password is missing
            UTF-8        | ada,a~bob,"b~eve,c | Line 2: A double quote is not closed
            UTF-8        | ada,a~ada,b | Line 2: This user is also in line 1
            UTF-8        | ada,a~username,password | Line 2: A header must be the first row
            UTF-8        | ada,1.2E+11 | Line 1: The spreadsheet has rounded
            UTF-8        | username,password | The file has 0 users
            UTF-32       | ada,a | This is not a CSV file
            """;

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
            browser.signIn(broker)
                    .open("http://127.0.0.1:" + broker.httpPort() + "/")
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

            readsCsvAsPeopleSaveIt(browser);
            importsUsers(browser, broker);
            pagesAndSearches10000Rows(browser, broker);
        }
    }

    private static void readsCsvAsPeopleSaveIt(Browser browser) throws Exception {
        String script = "import('/dashboard/user-file.js').then(file => file.readUsers(Uint8Array.from(%s)).users"
                + ".map(user => user.username + '=' + user.password).join(' ') + '.').catch(error => error.message)";
        for (String line : CSV_FILES.lines().toList()) {
            String[] cells = line.split(" +\\| ", -1);
            byte[] file = cells[1].replace("~", "\r\n").getBytes(Charset.forName(cells[0]));
            assertThat(browser.evaluate(script.formatted(GSON.toJson(file))).getAsString())
                    .as(line)
                    .startsWith(cells[2]);
        }
    }

    private Browser upload(Browser browser, String csv) throws Exception {
        Path file = Files.writeString(Files.createTempFile(directory, "users", ".csv"), csv);
        return browser.await("!document.querySelector('dialog')")
                .type("//input[@name='csv']", file.toString())
                .click("//main//button[.='Import']");
    }

    private void importsUsers(Browser browser, BrokerProcess broker) throws Exception {
        String confirm = "//dialog//button[.='Import']";
        String close = "//dialog//button[.='OK']";
        upload(browser, "bob,hunter1\na:b,hunter2").awaitText("Line 2: A user name must not contain a colon");
        upload(browser, "bob\n".repeat(1001)).awaitText("An import accepts 1 to 1,000.");
        upload(browser, "bob,hunter3\nvalve,hunter4")
                .awaitText("These users exist and are skipped (1)")
                .awaitText("the first row is a user too")
                .picture("import")
                .click(confirm)
                .awaitText("Imported 1 of 2 users")
                .click(close);
        assertThat(code(broker, "bob", "hunter3")).isZero();
        assertThat(code(broker, "valve", "hunter4")).isNotZero();
        upload(browser, "valve,hunter4")
                .click("//input[@name='replace']")
                .click(confirm)
                .click(close);
        assertThat(code(broker, "valve", "hunter4")).isZero();

        upload(browser, "meter").click(confirm);
        String secrets = Files.readString(browser.download("//button[.='Download']", directory.resolve("secrets.txt")));
        browser.click(close);
        String secret = secrets.strip().substring("meter:".length());
        assertThat(code(broker, "meter", secret)).isZero();
        assertThat(broker.output() + new Api(broker).get("/audit").text()).doesNotContain("hunter", secret);
    }

    private static void pagesAndSearches10000Rows(Browser browser, BrokerProcess broker) throws Exception {
        Api api = new Api(broker);
        for (int first = 0; first < 10_000; first += 1000) {
            List<String> names = IntStream.range(first, first + 1000)
                    .mapToObj("pump-%04d"::formatted)
                    .toList();
            api.post("/users/secrets", GSON.toJson(Map.of("usernames", names)));
        }
        // the server pages the users, also beyond max_row_limit
        String page = "http://127.0.0.1:" + broker.httpPort() + "/dashboard/#";
        browser.open(page + "users?offset=9950")
                .awaitText("9,951–10,000")
                .await("[...document.forms].every(form => form.offsetTop < document.querySelector('table').offsetTop)")
                .click("//a[.='Next']")
                .awaitText("pump-9999")
                .type("//input[@name='part']", "p-5000" + Browser.ENTER)
                .awaitText("pump-5000");

        // the browser pages the rules
        List<String> rules = IntStream.range(0, 120)
                .mapToObj("['allow', {user = 'pump-%04d'}]"::formatted)
                .toList();
        api.call("PUT", "/acl", GSON.toJson(Map.of("rules", rules)));
        api.await("/acl", answer -> answer.text().contains("pump-0119"));
        browser.open(page + "rules")
                .awaitText("1–50 of 120")
                .click("//a[.='Next']")
                .awaitText("pump-0099")
                .type("//input[@name='part']", "PUMP-0119" + Browser.ENTER)
                .await("document.querySelector('td').innerText === '120'");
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

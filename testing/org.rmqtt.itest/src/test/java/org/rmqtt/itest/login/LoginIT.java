package org.rmqtt.itest.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Console;
import org.rmqtt.test.support.Await;

/** Accounts and single sign-on on one node without a configured token. The first test creates the account that the others use. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LoginIT {
    private static final String PASSWORD = "confidential pässword";
    private static final String COLLEAGUE = "colleague (oidc): read";

    @TempDir
    static Path directory;

    private static BrokerProcess broker;
    private static SmallProvider provider;
    private static String url;
    private static String api;

    @BeforeAll
    static void start() throws Exception {
        provider = new SmallProvider();
        broker = BrokerProcess.in(directory)
                .plugin("rmqtt-http-api", "http_request_log = true")
                .start();
        url = Visitor.url(broker);
        api = url + "/api/v1";
        new Api(broker).await("/tokens/own", answer -> answer.status() == 200);
    }

    @AfterEach
    void resetTheProvider() {
        provider.edit = (document, fields) -> {};
        provider.wantsPost = false;
        provider.forges = false;
        provider.resumed.complete(null);
    }

    @AfterAll
    static void stop() {
        broker.close();
        provider.close();
    }

    private static Visitor administrator() throws Exception {
        return new Visitor().signIn(url, "admin", PASSWORD);
    }

    private static void configure(SmallProvider used, Map<String, ?> changes) throws Exception {
        Map<String, Object> settings = new HashMap<>(used.settings());
        settings.putAll(Map.of("tls.ca", "", "timeout", "1m", "groups_claim", "groups"));
        settings.put("client_auth_method", "client_secret_basic");
        // a value that has not changed would not reconfigure the plug-in
        settings.put("oauth_scopes", List.of("mark" + broker.mark()));
        settings.putAll(changes);
        int mark = broker.mark();
        Visitor administrator = administrator();
        administrator.call("PUT", api + "/plugins/1/rmqtt-oidc/config", settings);
        administrator.call("PUT", api + "/plugins/1/rmqtt-oidc/load", Map.of());
        broker.awaitLine(mark, line -> line.contains("Single sign-on uses"));
        Visitor.awaitSingleSignOn(url);
    }

    /** The identity after a single sign-on, or the page that says why it has failed. */
    private static String singleSignOn(SmallProvider used) throws Exception {
        Visitor visitor = new Visitor();
        HttpResponse<String> begun = visitor.begin(url);
        HttpResponse<String> last = begun.statusCode() == 200 ? visitor.get(url + visitor.authorize(url, used)) : begun;
        if (last.statusCode() == 303) {
            return visitor.identity(url);
        }
        assertThat(visitor.identity(url)).isEqualTo("401");
        assertThat(last.body()).doesNotContain("confidential");
        return last.body();
    }

    @Test
    @Order(1)
    void aNewUserFollowsALinkAndCreatesAnAccountAndAColleagueSignsInBehindABalancer() throws Exception {
        Path pictures = BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/pictures");
        try (Browser browser = new Browser(pictures, directory.resolve("driver.log"));
                Balancer balancer = new Balancer(List.of(url))) {
            browser.open(url).awaitText("Run rmqttd dashboard").picture("first-sign-in");
            Await.until("the shell listens", () -> Files.exists(directory.resolve("data/shell")));
            String link = broker.command("", "dashboard", "--data-dir", "data").strip();
            assertThat(link).startsWith(url + "/dashboard/#sign-in=");
            browser.open("about:blank").open(link).awaitText("Messages in/s");
            assertThat(browser.evaluate("location.hash").getAsString()).isEqualTo("#overview");
            browser.click("//nav//a[.='Accounts']")
                    .type("//input[@name='name']", "admin")
                    .click("//select[@name='scope']/option[@value='administer']")
                    .type("//input[@name='password']", PASSWORD + Browser.ENTER)
                    .awaitText("Change password")
                    .picture("accounts");
            assertThat(browser.evaluate("document.cookie").getAsString()).isEmpty();
            assertThat(Api.anonymous(broker).get("/clients").status()).isEqualTo(401);
            assertThat(broker.output()).doesNotContain(link.substring(link.indexOf('=') + 1));
            configure(provider, Map.of());

            browser.click("//nav//a[.='Web console']").awaitText("org.rmqtt.oidc");
            browser.open(url)
                    .click("//button[.='Sign out']")
                    .awaitText("single sign-on")
                    .picture("sign-in");
            assertThat(browser.obstacles()).isEmpty();
            browser.open(link).awaitText("This link has expired or was already used.");
            browser.type("//input[@name='name']", "admin")
                    .type("//input[@name='password']", "wrong" + Browser.ENTER)
                    .awaitText("bad user name or password")
                    .type("//input[@name='password']", PASSWORD + Browser.ENTER)
                    .click("//button[.='Sign out']")
                    .awaitText("single sign-on");

            browser.open(balancer.url() + Balancer.PREFIX + "/#plugins")
                    .click("//button[.='Sign in with single sign-on']")
                    .click("//a[.='Continue']")
                    .awaitText("rmqtt-sys-topic");
            assertThat(browser.text())
                    .contains("colleague (oidc)")
                    .doesNotContain("Configure", "Accounts", "Web console");
            assertThat(browser.evaluate(
                                    "[location.href, ...performance.getEntriesByType('resource').map(each => each.name)]")
                            .getAsJsonArray())
                    .map(each -> each.getAsString())
                    .filteredOn(each -> !each.endsWith("/favicon.ico"))
                    .allMatch(each -> each.startsWith(balancer.url() + Balancer.PREFIX + "/"));
            browser.open(balancer.url() + "/system/console/bundles").awaitText("requires the scope administer");
        }
    }

    @Test
    void anEmptyTokenIsNoneAndANamedOneDoesNotOpenTheConsole() throws Exception {
        Visitor administrator = administrator();

        assertThat(new Visitor()
                        .get(api + "/clients", "Authorization", "Bearer ")
                        .statusCode())
                .isEqualTo(401);
        assertThat(new Visitor().get(url + "/system/health").statusCode()).isEqualTo(401);
        String token = Visitor.field(
                administrator.call(
                        "POST", api + "/tokens", Map.of("name", "ci", "scope", "administer", "duration", "1d")),
                "token");
        new Visitor().call("GET", api + "/clients", Map.of(), "Authorization", "Bearer " + token);
        assertThat(new Visitor()
                        .get(url + "/system/console/bundles", "Authorization", "Bearer " + token)
                        .statusCode())
                .isEqualTo(401);
    }

    @Test
    void aPasswordChangeEndsTheOtherLoginsAndAScopeChangeAppliesImmediately() throws Exception {
        Visitor administrator = administrator();
        administrator.call("POST", api + "/accounts", Map.of("name", "ada", "scope", "operate", "password", PASSWORD));
        Visitor ada = new Visitor().signIn(url, "ada", PASSWORD);
        Visitor earlier = ada.copy();
        administrator.call("POST", api + "/accounts", Map.of("name", "ada", "scope", "read"));
        assertThat(ada.identity(url)).isEqualTo("ada: read");
        assertThat(new Visitor()
                        .get(url + "/system/console/bundles", basic("ada"))
                        .statusCode())
                .isEqualTo(403);

        ada.call("POST", url + "/login", Map.of("name", "ada", "password", PASSWORD, "new_password", "confidential 2"));

        assertThat(earlier.identity(url)).isEqualTo("401");
        assertThat(ada.identity(url)).isEqualTo("ada: read");
        administrator.call("DELETE", api + "/logins?name=ada", Map.of());
        assertThat(ada.identity(url)).isEqualTo("401");
        assertThat(administrator.get(api + "/audit").body()).contains("\"token\":\"admin\"");
    }

    private static String[] basic(String name) {
        return new String[] {
            "Authorization", "Basic " + Base64.getEncoder().encodeToString((name + ":" + PASSWORD).getBytes(UTF_8))
        };
    }

    @Test
    void anotherSiteCannotUseTheCookie() throws Exception {
        Visitor administrator = administrator();
        String acting = url + "/system/console/bundles.json?action=none";

        assertThat(administrator
                        .send("DELETE", url + "/login", Map.of(), "Origin", "http://127.0.0.1:1")
                        .statusCode())
                .isEqualTo(403);
        assertThat(administrator
                        .send("POST", api + "/backup", Map.of(), "Sec-Fetch-Site", "same-site")
                        .statusCode())
                .isEqualTo(403);
        assertThat(administrator.get(acting, "Sec-Fetch-Site", "same-site").statusCode())
                .isEqualTo(403);
        assertThat(administrator.get(acting, "Referer", url + "0/").statusCode())
                .isEqualTo(401);
        assertThat(administrator.get(acting).statusCode()).isEqualTo(401);
        administrator.get(url + "/system/console/logout", "Sec-Fetch-Site", "same-site");
        administrator.call("GET", acting, Map.of(), "Referer", url + "/system/console/bundles");

        administrator.get(url + "/system/console/logout", "Sec-Fetch-Site", "same-origin");
        assertThat(administrator.identity(url)).isEqualTo("401");
    }

    @Test
    void theConsoleAcceptsItsOwnPasswordAndAnAccountOfTheSameName() throws Exception {
        assertThat(Console.of(broker).get("/bundles.json").statusCode()).isEqualTo(200);
        new Visitor().call("GET", url + "/system/console/bundles.json", Map.of(), basic("admin"));
    }

    @Test
    void anAttemptWorksOnceAndOnlyInItsBrowser() throws Exception {
        configure(provider, Map.of());
        Visitor visitor = new Visitor();
        Visitor other = new Visitor();
        String callback = url + visitor.authorize(url, provider);
        String othersCallback = url + other.authorize(url, provider);
        Visitor replay = visitor.copy();

        assertThat(new Visitor().get(callback).body()).contains("not begun in this browser");
        assertThat(visitor.get(othersCallback).body()).contains("not begun in this browser");
        assertThat(visitor.get(callback).headers().allValues("Set-Cookie"))
                .anyMatch(cookie -> cookie.matches("__Host-rmqtt_login=.*; HttpOnly; SameSite=Strict; Secure"));
        assertThat(visitor.identity(url)).isEqualTo(COLLEAGUE);
        assertThat(replay.get(callback).body()).contains("invalid_grant").doesNotContain("confidential");
        assertThat(other.get(othersCallback.replaceFirst("code=[^&]*", "error=%3Cb%3Edenied"))
                        .body())
                .contains("&lt;b>denied");

        administrator().call("PUT", api + "/plugins/1/rmqtt-oidc/unload", Map.of());
        Await.until(
                "the login ends with the plug-in", () -> visitor.identity(url).equals("401"));
        assertThat(new Visitor().identity(url)).isEqualTo("401");
        configure(provider, Map.of());
    }

    static Stream<Arguments> documents() {
        return Stream.of(
                arguments("claims", "groups", List.of("support", "platform"), "colleague (oidc): administer"),
                arguments("claims", "groups", "support", COLLEAGUE),
                arguments("claims", "groups", List.of("/support"), "is in no group of groups.read"),
                arguments("claims", "groups", null, "has no claim groups"),
                arguments("claims", "aud", "another", "audience"),
                arguments("claims", "azp", "broker", COLLEAGUE),
                arguments("claims", "azp", "another", "issued to another client"),
                arguments("claims", "nbf", 1, COLLEAGUE),
                arguments("claims", "nbf", 99_999_999_999L, "compare the clocks"),
                arguments("claims", "iss", "https://another.example", "issuer"),
                arguments("claims", "nonce", "another", "nonce"),
                arguments("claims", "exp", 1, "compare the clocks"),
                arguments("header", "alg", "none", "uses the algorithm none"),
                arguments("header", "alg", "HS256", "uses the algorithm HS256"),
                arguments("discovery", "issuer", "https://another.example", "calls itself https://another.example"),
                arguments("discovery", "token_endpoint", "http://sso.invalid/token", "uses plain HTTP"),
                arguments("discovery", "token_endpoint", "http://127.0.0.1:1/token", "connection refused"),
                arguments("discovery", "jwks_uri", null, "not an OpenID Connect discovery document"));
    }

    @ParameterizedTest
    @MethodSource("documents")
    void theProvidersDocumentsDecide(String document, String field, Object value, String outcome) throws Exception {
        provider.edit = (name, fields) -> fields.compute(field, (same, old) -> name.equals(document) ? value : old);

        assertThat(singleSignOn(provider)).contains(outcome);
    }

    @Test
    void aGroupNameIsNotSplitAtItsSpaces() throws Exception {
        configure(provider, Map.of("groups.administer", "Platform Admins"));

        provider.edit = (name, fields) -> fields.put("groups", List.of("Admins", "support"));
        assertThat(singleSignOn(provider)).isEqualTo(COLLEAGUE);
        provider.edit = (name, fields) -> fields.put("groups", List.of("Platform Admins"));
        assertThat(singleSignOn(provider)).isEqualTo("colleague (oidc): administer");
        configure(provider, Map.of());
    }

    @Test
    void aForgedTokenIsRefused() throws Exception {
        provider.forges = true;

        assertThat(singleSignOn(provider)).contains("Invalid signature");
    }

    @Test
    void eachMisconfigurationNamesItsCauseAndItsRemedyWorks() throws Exception {
        provider.wantsPost = true;
        assertThat(singleSignOn(provider)).contains("invalid_client", "client_auth_method");
        configure(provider, Map.of("client_auth_method", "client_secret_post", "groups_claim", "realm.roles"));
        provider.edit = (name, fields) ->
                fields.put(name.equals("userinfo") ? "realm" : "unused", Map.of("roles", List.of("support")));
        assertThat(singleSignOn(provider)).isEqualTo(COLLEAGUE);
        provider.edit = provider.edit.andThen((name, fields) -> fields.put("sub", name));
        assertThat(singleSignOn(provider)).contains("another user");

        try (SmallProvider secure = new SmallProvider(Balancer.httpsServer(), "https")) {
            configure(secure, Map.of());
            assertThat(singleSignOn(secure)).contains("not signed by a trusted CA; set tls.ca");
            Path ca = Files.writeString(
                    directory.resolve("ca.pem"), Certificates.AUTHORITY.server().getRootCertificatePEM());
            configure(
                    secure,
                    Map.of("tls.ca", ca.toString(), "issuer", secure.settings().get("issuer") + "/"));
            assertThat(singleSignOn(secure)).isEqualTo(COLLEAGUE);
        }
        assertThat(administrator()
                        .send("PUT", api + "/plugins/1/rmqtt-oidc/config", Map.of("issuer", "http://sso.invalid"))
                        .body())
                .contains("uses plain HTTP");
        configure(provider, Map.of("issuer", provider.settings().get("issuer") + "/realms/misspelled"));
        assertThat(singleSignOn(provider)).contains("status 404; check issuer");
        configure(provider, Map.of());
    }

    @Test
    void aProviderThatHangsHoldsEightThreadsAndLocksOutNoAccount() throws Exception {
        provider.resumed = new CompletableFuture<>();
        List<FutureTask<HttpResponse<String>>> attempts = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            attempts.add(new FutureTask<>(() -> new Visitor().begin(url)));
            new Thread(attempts.get(i)).start();
        }
        Await.until("all attempts wait for the provider", () -> provider.waiting.get() == attempts.size());

        assertThat(new Visitor().begin(url).statusCode()).isEqualTo(503);
        assertThat(administrator().identity(url)).isEqualTo("admin: administer");

        provider.resumed.complete(null);
        for (FutureTask<HttpResponse<String>> attempt : attempts) {
            assertThat(attempt.get().statusCode()).isEqualTo(200);
        }
        provider.resumed = new CompletableFuture<>();
        configure(provider, Map.of("timeout", "100ms"));
        assertThat(singleSignOn(provider)).contains("timeout");
        configure(provider, Map.of());
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void noSecretIsLoggedOrShown() throws Exception {
        Visitor administrator = administrator();
        String shown = broker.output()
                + administrator.call("GET", api + "/accounts", Map.of())
                + administrator.call("GET", api + "/logins", Map.of())
                + administrator.call("GET", api + "/audit", Map.of())
                + administrator.call("GET", api + "/plugins/1/rmqtt-oidc/config", Map.of())
                + administrator
                        .send("POST", url + "/login", Map.of("name", "a", "password", List.of(PASSWORD)))
                        .body()
                + Files.readString(directory.resolve("data/http-api-logins"));

        assertThat(shown)
                .contains("Signed in: colleague (oidc)")
                .doesNotContain("confidential", "$2y$", broker.adminToken())
                .doesNotContain(administrator.cookies().values());
    }
}

package org.rmqtt.itest.login;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.Gson;
import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.process.ChildProcess;

/** Single sign-on with Keycloak in a real browser, on three nodes from {@code rmqttd init} behind a balancer. */
@Tag("soak")
class KeycloakIT {
    private static final List<String> HOSTS = List.of("127.0.0.1", "127.0.0.2", "127.0.0.3");
    private static final String REALM = """
            {"realm": "mqtt", "enabled": true, "groups": [{"name": "support"}, {"name": "sales"}],
             "requiredActions": [{"alias": "VERIFY_PROFILE", "providerId": "VERIFY_PROFILE", "enabled": false}],
             "clients": [{"clientId": "broker", "secret": "confidential", "redirectUris": ["%s/login/callback"],
               "attributes": {"pkce.code.challenge.method": "S256"},
               "protocolMappers": [{"name": "groups", "protocol": "openid-connect", "protocolMapper": "oidc-group-membership-mapper",
                 "config": {"claim.name": "groups", "id.token.claim": "true"}}]}],
             "users": [
               {"username": "colleague", "enabled": true, "groups": ["support"], "credentials": [{"type": "password", "value": "test"}]},
               {"username": "outsider", "enabled": true, "groups": ["sales"], "credentials": [{"type": "password", "value": "test"}]}]}
            """;

    @TempDir
    Path directory;

    private final List<ChildProcess> processes = new ArrayList<>();

    @AfterEach
    void stop() {
        processes.forEach(ChildProcess::close);
    }

    @Test
    void aReadOnlyColleagueSignsInAndCanChangeNothing() throws Exception {
        List<String> nodes = new ArrayList<>();
        for (int i = 0; i < HOSTS.size(); i++) {
            nodes.add("http://127.0.0.1:" + BrokerProcess.freePort());
        }
        Path pictures = BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/pictures");
        try (Balancer balancer = new Balancer(nodes)) {
            String issuer = startKeycloak(balancer.url());
            String[] token = {"Authorization", "Bearer " + startNodes(nodes)};
            Visitor administrator = new Visitor();
            String api = nodes.get(0) + "/api/v1";
            awaitStatus200(issuer);
            administrator.call(
                    "PUT",
                    api + "/plugins/all/rmqtt-oidc/config",
                    Map.of(
                            "issuer",
                            issuer,
                            "client_id",
                            "broker",
                            "client_secret",
                            "confidential",
                            "timeout",
                            "1m",
                            "groups.read",
                            List.of("support")),
                    token);
            administrator.call("PUT", api + "/plugins/all/rmqtt-oidc/load", Map.of(), token);
            nodes.forEach(Visitor::awaitSingleSignOn);
            String history = administrator.call("GET", api + "/config/history", Map.of(), token);
            String audit = administrator.call("GET", api + "/audit", Map.of(), token);

            try (Browser browser = new Browser(pictures, directory.resolve("driver.log"))) {
                signIn(browser, balancer, "outsider")
                        .awaitText("outsider is in no group")
                        .picture("sign-in-refused");
            }
            try (Browser browser = new Browser(pictures, directory.resolve("driver.log"))) {
                signIn(browser, balancer, "colleague")
                        .awaitText("colleague (oidc)")
                        .awaitText("Messages in/s");
                browser.picture("read-only");
                changesNothing(browser, administrator.call("GET", api, Map.of(), token));
                browser.click("//button[.='Sign out']").awaitText("single sign-on");
            }

            assertThat(administrator.call("GET", api + "/config/history", Map.of(), token))
                    .isEqualTo(history);
            assertThat(administrator.call("GET", api + "/audit", Map.of(), token))
                    .isEqualTo(audit);
            for (String node : nodes) {
                assertThat(administrator.call("GET", node + "/api/v1/logins", Map.of(), token))
                        .isEqualTo("[]");
            }
        }
    }

    private static Browser signIn(Browser browser, Balancer balancer, String user) throws Exception {
        return browser.open(balancer.url() + "/dashboard/")
                .click("//button[.='Sign in with single sign-on']")
                .type("//input[@name='username']", user)
                .type("//input[@name='password']", "test" + Browser.ENTER);
    }

    private static void changesNothing(Browser browser, String endpoints) throws Exception {
        int tried = 0;
        for (JsonElement each : JsonParser.parseString(endpoints).getAsJsonArray()) {
            String method = each.getAsJsonObject().get("method").getAsString();
            String path = each.getAsJsonObject().get("path").getAsString().replaceAll("\\{.*?}", "1");
            // it is a question
            if (!method.equals("GET") && !path.endsWith("/acl/check")) {
                assertThat(fetch(browser, method, path)).as(method + path).contains("403", "insufficient scope");
                tried++;
            }
        }
        assertThat(tried).isGreaterThan(40);
        for (String method : List.of("GET", "POST")) {
            for (String page : List.of("bundles/org.rmqtt.oidc?action=stop", "configMgr", "components")) {
                assertThat(fetch(browser, method, "/system/console/" + page))
                        .contains("403", "requires the scope administer");
            }
        }
    }

    private static String fetch(Browser browser, String method, String path) throws Exception {
        return browser.evaluate("fetch(" + new Gson().toJson(path) + ", {method: '" + method
                        + "'}).then(async reply => reply.status + ' ' + await reply.text())")
                .getAsString();
    }

    /** Returns the issuer. Keycloak writes into its own directory, so it runs from a copy. */
    private String startKeycloak(String dashboard) throws Exception {
        Path home = directory.resolve("keycloak");
        Tools.run(directory, "cp", "-r", Tools.server("keycloak").toString(), home.toString());
        Files.writeString(
                Files.createDirectories(home.resolve("data/import")).resolve("mqtt-realm.json"),
                REALM.formatted(dashboard));
        int port = BrokerProcess.freePort();
        ProcessBuilder keycloak = new ProcessBuilder(
                home.resolve("bin/kc.sh").toString(),
                "start",
                "--optimized",
                "--http-enabled=true",
                "--hostname-strict=false",
                "--cache=local",
                "--http-host=127.0.0.1",
                "--http-port=" + port,
                "--import-realm");
        keycloak.environment().put("JAVA_OPTS_KC_HEAP", "-Xmx512m");
        keycloak.environment().put("JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1");
        launch(keycloak, "keycloak");
        return "http://localhost:" + port + "/realms/mqtt";
    }

    /** Returns the token. Only the addresses differ from what {@code init} has written, because the nodes share a machine. */
    private String startNodes(List<String> urls) throws Exception {
        Path site = directory.resolve("site");
        Tools.run(
                directory,
                Jvm.rmqttd(
                                "init",
                                "site",
                                "--nodes",
                                String.join(",", HOSTS),
                                "--install-dir",
                                site.resolve(HOSTS.get(0)).toString())
                        .toArray(String[]::new));
        String nodePort = ":" + BrokerProcess.freePort();
        String raftPort = ":" + BrokerProcess.freePort();
        for (int i = 0; i < HOSTS.size(); i++) {
            Path home = site.resolve(HOSTS.get(i));
            Path main = home.resolve("rmqtt.toml");
            Path raft = home.resolve("plugins/rmqtt-cluster-raft.toml");
            Files.writeString(
                    main, Files.readString(main).replace("0.0.0.0:8883", "127.0.0.1:" + BrokerProcess.freePort()));
            Files.writeString(
                    main,
                    "http.laddr = '" + urls.get(i).substring("http://".length()) + "'\n",
                    StandardOpenOption.APPEND);
            Files.writeString(
                    raft,
                    Files.readString(raft).replace(":5363\"", nodePort + '"').replace(":6003\"", raftPort + '"'));
            launch(
                    new ProcessBuilder(Jvm.rmqttd(
                            "-f",
                            main.toString(),
                            "--data-dir",
                            home.resolve("data").toString())),
                    "node" + (i + 1));
        }
        for (String url : urls) {
            awaitStatus200(url + "/api/v1/health/ready");
        }
        return Files.readString(site.resolve(HOSTS.get(0)).resolve("plugins/rmqtt-http-api.toml"))
                .replaceFirst("(?s).*http_bearer_token = \"(\\w+)\".*", "$1");
    }

    private void launch(ProcessBuilder builder, String name) throws IOException {
        Path logs =
                Files.createDirectories(BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/cluster-logs"));
        processes.add(
                new ChildProcess(builder.directory(directory.toFile()), logs.resolve("KeycloakIT-" + name + ".log"))
                        .start());
    }

    private void awaitStatus200(String url) {
        Await.await(url + " answers")
                .atMost(Await.TIMEOUT.multipliedBy(3))
                .failFast("a server has exited", () -> !processes.stream().allMatch(ChildProcess::isAlive))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> new Visitor().get(url).statusCode() == 200);
    }
}

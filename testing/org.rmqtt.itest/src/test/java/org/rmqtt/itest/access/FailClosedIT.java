package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.NOBODY_SUBSCRIBES;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;
import static org.rmqtt.itest.access.Logins.UNAVAILABLE;
import static org.rmqtt.itest.access.Logins.code;
import static org.rmqtt.itest.access.Logins.json;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonArray;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Console;
import org.rmqtt.itest.fixture.Peer;

/** Mistakes and failures do not open the broker. */
@Tag("long")
class FailClosedIT {
    private static final String ACL = "rmqtt-acl";
    private static final String RULES = "rules = [['deny', 'all', 'pubsub', ['valve/#']], ['allow', 'all']]";

    @TempDir
    Path directory;

    private BrokerProcess.Builder guarded() {
        return BrokerProcess.in(directory)
                .plugin(ACL, "disconnect_if_pub_rejected = false\n" + RULES)
                .plugin("rmqtt-http-api", "metrics_sample_interval = '1s'");
    }

    private static int publish(BrokerProcess broker, String topic) throws IOException {
        try (Peer client = Peer.of(5, "client").connect(broker.port())) {
            return client.publish(topic, 1, "open");
        }
    }

    private static void awaitAlarm(Api api, String text, boolean isRaised) {
        api.await(
                "/alarms",
                answer -> answer.status() == 200
                        && answer.object().get("now").toString().contains(text) == isRaised);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "rmqtt-acl.toml|rule = []|did you mean rules?",
                "rmqtt-acl.toml|# nothing|the file is empty",
                "rmqtt_acl.toml|rules = []|did you mean rmqtt-acl.toml?",
                "rmqtt-acl.toml.txt|rules = []|did you mean rmqtt-acl.toml?",
                "rmqtt-auth-http.toml|http_acl_request.params.a = 1|:1: unknown key http_acl_request.params.a",
                "rmqtt-http-api.toml|http_bearer_tokn = 't'|did you mean http_bearer_token?",
                "rmqtt-http-api.toml|api.http_bearer_token = 't'|did you mean http_bearer_token?",
                "rmqtt_http_api.toml|http_bearer_token = 't'|did you mean rmqtt-http-api.toml?",
                "rmqtt-auth-jwt.toml|validate_claim.aud = 1|did you mean validate_claims"
            })
    void aTypoStopsTheStart(String file, String content, String remedy) throws Exception {
        Files.writeString(
                Files.createDirectories(directory.resolve("config/plugins")).resolve(file), content);
        try (BrokerProcess broker = BrokerProcess.in(directory).launch()) {
            assertThat(broker.awaitExit()).isEqualTo(1);
            assertThat(broker.awaitLine(line -> line.contains(remedy))).contains("ERROR", file);
        }
    }

    @Test
    void aLiveEditThatLosesTheRulesIsRejected() throws Exception {
        try (BrokerProcess broker = guarded().start()) {
            Api api = new Api(broker);
            broker.plugin(ACL, RULES.replace("rules", "rule"));
            awaitAlarm(api, "did you mean rules?", true);
            assertThat(publish(broker, "valve/1")).isEqualTo(NOT_AUTHORIZED);

            Files.delete(broker.config().resolveSibling("plugins/rmqtt-acl.toml"));
            awaitAlarm(api, "were removed", true);
            assertThat(publish(broker, "valve/1")).isEqualTo(NOT_AUTHORIZED);

            broker.plugin(ACL, RULES + "\ncolour_of_the_shed = 1");
            broker.plugin("rmqtt-weather", "a = 1");
            awaitAlarm(api, "unknown key colour_of_the_shed", true);
            awaitAlarm(api, "change rejected", true);

            broker.plugin(ACL, RULES);
            awaitAlarm(api, "change rejected", false);
            broker.awaitLine(
                    line -> line.contains("WARN") && line.contains("rmqtt-weather.toml: no known plug-in reads"));
        }
    }

    @Test
    void aLiveEditThatLosesTheFileOfAnotherSecurityPlugInIsRejected() throws Exception {
        Path acl = Files.writeString(directory.resolve("acl"), "topic readwrite lamp/#\n");
        try (BrokerProcess broker = BrokerPool.broker()
                .plugin("rmqtt-auth-file", "acl_file = '" + acl + "'")
                .borrow()) {
            assertThat(publish(broker, "valve/1")).isEqualTo(NOT_AUTHORIZED);

            Files.delete(broker.config().resolveSibling("plugins/rmqtt-auth-file.toml"));

            broker.awaitLine(line -> line.contains("rmqtt-auth-file.toml was deleted while its plug-in runs"));
            assertThat(publish(broker, "valve/1")).isEqualTo(NOT_AUTHORIZED);
        }
    }

    @Test
    void aMessageForOneClientIsAuthorisedByTheTopicThatItSees() throws Exception {
        try (BrokerProcess broker = BrokerPool.broker()
                .plugin(ACL, "disconnect_if_pub_rejected = false\n" + RULES)
                .key("listener.tcp.external.delayed_publish", "true")
                .plugin("rmqtt-p2p-messaging", "")
                .borrow()) {
            assertThat(publish(broker, "p2p/pump/valve/1")).isEqualTo(NOT_AUTHORIZED);
            assertThat(publish(broker, "$delayed/1/p2p/pump/valve/1")).isEqualTo(NOT_AUTHORIZED);
            assertThat(publish(broker, "p2p/pump/lamp")).isEqualTo(NOBODY_SUBSCRIBES);
            assertThat(code(broker.port(), Peer.of(5, "will").will("p2p/pump/valve/1", "open", 0, false)))
                    .isEqualTo(NOT_AUTHORIZED);
        }
    }

    private static int crossSitePost(BrokerProcess broker, String path, String form) throws Exception {
        String login = Base64.getEncoder()
                .encodeToString(("admin:" + broker.consolePassword()).getBytes(StandardCharsets.UTF_8));
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + broker.httpPort() + path))
                .headers(
                        "Authorization",
                        "Basic " + login,
                        "Origin",
                        "http://other.example",
                        "Content-Type",
                        "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void onlyTheOperatorStopsTheRulesAndThatIsRecorded() throws Exception {
        try (BrokerProcess broker = guarded().start()) {
            Api api = new Api(broker);
            Console console = Console.of(broker);
            until("the console is open", () -> console.get("/bundles.json").statusCode() == 200);
            assertThat(crossSitePost(broker, "/system/console/bundles/org.rmqtt.acl", "action=stop"))
                    .isEqualTo(403);
            assertThat(crossSitePost(broker, "/api/v1/backup", "")).isEqualTo(403);
            assertThat(publish(broker, "valve/1")).isEqualTo(NOT_AUTHORIZED);

            console.post("/bundles/org.rmqtt.acl", Map.of("action", "stop"));
            awaitAlarm(api, "rmqtt-acl is stopped: clients are refused", true);
            assertThat(api.get("/health/ready").status()).isEqualTo(503);
            broker.command("plugins start rmqtt-acl\nplugins\npublish a/b hush", "shell", "--data-dir", "data");
            awaitAlarm(api, "rmqtt-acl is stopped", false);
            assertThat(api.get("/health/ready").status()).isEqualTo(200);

            console.post(
                    "/configMgr/org.rmqtt.console",
                    Map.of("apply", "true", "propertylist", "user,password", "user", "admin", "password", "hush"));

            JsonArray changes = api.get("/audit").object().getAsJsonArray("items");
            assertThat(changes).hasSize(4);
            assertThat(changes.toString())
                    .contains("admin (console)", "action=stop", "start rmqtt-acl", "publish")
                    .contains("\"pid=org.rmqtt.console changed=password\"")
                    .doesNotContain("hush");
        }
    }

    @Test
    void onlyAnAdministratorTouchesTheSessionsOfTheBroker() throws Exception {
        try (BrokerProcess broker = guarded().start()) {
            Api root = new Api(broker);
            String token = root.post("/tokens", json("{'name': 'op', 'scope': 'operate', 'duration': '1d'}"))
                    .object()
                    .get("token")
                    .getAsString();
            Api operator = new Api(broker, "Authorization", "Bearer " + token);

            assertThat(operator.call("DELETE", "/clients?clientid=$rmqtt/feed/1/x", null)
                            .status())
                    .isEqualTo(403);
            assertThat(operator.call("DELETE", "/clients/$rmqtt/feed/1/x", null).status())
                    .isEqualTo(403);
            assertThat(operator.post("/mqtt/unsubscribe", json("{'clientid': '$rmqtt/feed/1/x', 'topic': 'a'}"))
                            .status())
                    .isEqualTo(403);
            assertThat(operator.call("DELETE", "/clients/pump", null).status()).isEqualTo(404);
            assertThat(root.call("DELETE", "/clients?clientid=$rmqtt/feed/1/x", null)
                            .status())
                    .isEqualTo(404);
        }
    }

    @Test
    void aSecurityPluginWithoutItsJarOrItsKeyRefusesClientsUntilItIsUnloaded() throws Exception {
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.writeString(data.resolve("security-plugins"), "UNLISTED vendor-guard\n");
        try (BrokerProcess broker = guarded()
                .plugin("rmqtt-auth-sql", "")
                .plugin("rmqtt-auth-jwt", "")
                .start()) {
            assertThat(code(broker, null, null)).isEqualTo(UNAVAILABLE);
            assertThat(broker.output())
                    .contains("rmqtt-auth-sql is in plugins.default_startups, but its bundle is missing");

            Api api = new Api(broker);
            awaitAlarm(api, "vendor-guard is stopped: clients are refused", true);
            api.call("PUT", "/plugins/1/rmqtt-auth-sql/unload", null);
            broker.awaitLine(line -> line.contains("vendor-guard ran before the restart"));
            assertThat(code(broker, null, null)).isEqualTo(UNAVAILABLE);
            assertThat(api.get("/health/ready").status()).isEqualTo(503);

            api.call("PUT", "/plugins/all/vendor-guard/unload", null);
            api.await("/health/check", answer -> answer.text().contains("no verification key is configured"));
            assertThat(code(broker, null, null)).isEqualTo(UNAVAILABLE);

            api.call("PUT", "/plugins/1/rmqtt-auth-jwt/unload", null);
            until("clients are accepted", () -> code(broker, null, null) == 0);
            assertThat(api.call("PUT", "/plugins/all/rmqtt-auth-jwt/load", null).text())
                    .contains("rmqtt-auth-jwt cannot start: no verification key");
            assertThat(code(broker, null, null)).isZero();
            awaitAlarm(api, "vendor-guard is stopped: its restrictions are not enforced", true);
        }
    }

    @Test
    void aSecurityPluginThatWasStartedByHandRunsUntilItIsUnloadedOrDisabled() throws Exception {
        BrokerProcess.Builder node = guarded()
                .plugin("rmqtt-auth-file", "password_file = 'passwd'")
                .key("plugins.default_startups", "['rmqtt-http-api']")
                .key("plugins.disabled_default_startups", "['rmqtt-acl']");
        try (BrokerProcess broker = node.start()) {
            Api api = new Api(broker);
            Console console = Console.of(broker);
            until("the console is open", () -> console.get("/bundles.json").statusCode() == 200);
            assertThat(publish(broker, "valve/1")).isEqualTo(NOBODY_SUBSCRIBES);

            console.post("/bundles/org.rmqtt.acl", Map.of("action", "start"));
            api.call("PUT", "/plugins/1/rmqtt-auth-file/load", null);
            api.call("PUT", "/plugins/1/rmqtt-tenants/load", null);
            api.call("PUT", "/plugins/1/rmqtt-tenants/unload", null);
            assertThat(broker.terminate()).isZero();
        }
        try (BrokerProcess broker = node.start()) {
            Api api = new Api(broker);
            assertThat(publish(broker, "valve/1")).isEqualTo(NOT_AUTHORIZED);
            assertThat(api.get("/health/ready").status()).isEqualTo(200);
            assertThat(api.get("/plugins/1/rmqtt-auth-file").text()).contains("ACTIVE");
            assertThat(api.get("/plugins/1/rmqtt-tenants").text()).contains("STOPPED");

            broker.edit("['rmqtt-acl']", "['rmqtt-acl', 'rmqtt-auth-file']");
            api.await("/plugins/1/rmqtt-auth-file", answer -> answer.text().contains("STOPPED"));
            assertThat(api.get("/plugins/1/rmqtt-acl").text()).contains("ACTIVE");
        }
    }

    private static void writeBrokenPlugin(Path jar) throws IOException {
        Manifest manifest = new Manifest();
        Map.of(
                        "Manifest-Version",
                        "1.0",
                        "Bundle-ManifestVersion",
                        "2",
                        "Bundle-SymbolicName",
                        "com.example.guard",
                        "RMQTT-Plugin",
                        "example-guard",
                        "Import-Package",
                        "org.rmqtt.api.security, org.rmqtt.api.mqtt",
                        "Service-Component",
                        "guard.xml")
                .forEach(manifest.getMainAttributes()::putValue);
        String entry = BrokenAuthorizer.class.getName().replace('.', '/') + ".class";
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest);
                InputStream in = BrokenAuthorizer.class.getResourceAsStream("/" + entry)) {
            out.putNextEntry(new JarEntry(entry));
            in.transferTo(out);
            out.putNextEntry(new JarEntry("guard.xml"));
            out.write("""
        <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="guard">
          <implementation class="%s"/>
          <service><provide interface="%s"/></service>
        </scr:component>""".formatted(BrokenAuthorizer.class.getName(), Authorizer.class.getName())
                    .getBytes(StandardCharsets.UTF_8));
        }
    }

    @Test
    void anAuthorizerThatCannotStartRefusesClients() throws Exception {
        Path plugins = Files.createDirectory(directory.resolve("plugins"));
        writeBrokenPlugin(plugins.resolve("guard.jar"));
        try (BrokerProcess broker = guarded()
                .key("plugins.default_startups", "['example-guard', 'rmqtt-http-api']")
                .arguments("--plugins-dir", plugins.toString())
                .start()) {
            Api api = new Api(broker);
            assertThat(code(broker, null, null)).isEqualTo(UNAVAILABLE);
            assertThat(api.get("/health/ready").status()).isEqualTo(503);
            assertThat(api.get("/health/check").text()).contains("example-guard failed to start");
            assertThat(directory.resolve("data/security-plugins")).content().contains("LISTED example-guard");

            api.call("PUT", "/plugins/1/example-guard/unload", null);
            until("clients are accepted", () -> code(broker, null, null) == 0);
            awaitAlarm(api, "example-guard is stopped", true);

            int mark = broker.mark();
            Path template = BrokerProcess.bundle("org.rmqtt.plugin.template");
            Files.move(Files.copy(template, directory.resolve("template.jar")), plugins.resolve("template.jar"));
            broker.awaitLine(mark, line -> line.contains("Template plug-in started"));
            assertThat(api.get("/plugins/1/example-guard").text())
                    .as("after another deployment")
                    .contains("STOPPED");
        }
    }
}

package org.rmqtt.itest.secrets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Console;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.support.toml.TomlFile;
import org.rmqtt.test.support.Ports;
import org.rmqtt.test.support.Seeds;

/** A credential reaches its own server, and no other server, answer, log or download. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SecretsIT {
    private static final List<String> OPTIONAL =
            List.of("org.rmqtt.auth.ldap", "org.rmqtt.auth.sql", "org.rmqtt.bridge.pulsar");

    /** They accept no credentials. Invalid values test them. */
    private static final String WITHOUT_CREDENTIALS =
            "rmqtt-acme directory|rmqtt-auth-ldap url|rmqtt-opentelemetry endpoint|rmqtt-bridge-\\w+-(kafka|pulsar|reductstore) bridges.#.servers";

    @TempDir
    static Path directory;

    private static final Markers MARKERS = new Markers();
    private static final Map<String, String> FILES = new TreeMap<>();
    private static PluginCatalog catalog;
    private static BrokerProcess broker;
    private static Outputs outputs;
    private static Api api;

    @BeforeAll
    static void start() throws Exception {
        Path jars = Files.createDirectory(directory.resolve("jars"));
        for (String bundle : OPTIONAL) {
            Files.copy(BrokerProcess.bundle(bundle), jars.resolve(bundle + ".jar"));
        }
        catalog = PluginCatalog.inFolder(
                BrokerProcess.jar().resolveSibling("export/rmqtt").toString(), jars.toString());
        CredentialPlaces.files(Ports.free(), Ports.free())
                .forEach((plugin, text) -> FILES.put(plugin, MARKERS.fill(text)));
        Map<String, String> main = new TreeMap<>(CredentialPlaces.MAIN);
        main.replaceAll((key, value) -> MARKERS.fill(value));

        X509Bundle certificate = Certificates.AUTHORITY.server();
        Path pem = Files.writeString(
                directory.resolve("server.pem"), certificate.getCertificatePEM() + certificate.getPrivateKeyPEM());
        Set<String> started = new TreeSet<>(FILES.keySet());
        started.remove("rmqtt-cluster-broadcast");
        BrokerProcess.Builder builder = BrokerProcess.in(directory)
                .arguments("--plugins-dir", jars.toString())
                .jvm("-Xmx512m")
                .key("plugins.default_startups", "['" + String.join("', '", started) + "']")
                .key("plugins.boot_timeout", "'0'")
                .key("log.levels", "['org.rmqtt=debug']")
                .key("listener.tls.safe.addr", "'127.0.0.1:0'")
                .key("listener.tls.safe.cross_certificate", "true");
        List.of("cert", "key", "client_ca_certs")
                .forEach(key -> builder.key("listener.tls.safe." + key, "'" + pem + "'"));
        main.forEach(builder::key);
        FILES.forEach(builder::plugin);
        broker = builder.start();
        outputs = new Outputs(
                broker,
                FILES.get(CredentialPlaces.API).split("'", -1)[1],
                main.get("console.password").replace("'", ""),
                FILES.keySet(),
                MARKERS);
        api = outputs.api();
        api.await("/plugins/1", answer -> answer.status() == 200);
    }

    @AfterAll
    static void stop() throws IOException {
        if (broker != null) {
            broker.close();
        }
        MARKERS.close();
    }

    private static Set<String> declaringPlugins() {
        Set<String> plugins = new TreeSet<>(catalog.shippedPlugins());
        plugins.addAll(catalog.startedByDeployment());
        return plugins;
    }

    @Test
    @Order(1)
    void everyKeyThatCanHoldACredentialHasAMarker() {
        List<String> unmarked = new ArrayList<>();
        for (String plugin : declaringPlugins()) {
            Section section = catalog.of(plugin);
            Set<String> marked = new TreeSet<>();
            TomlFile.parse(plugin, FILES.getOrDefault(plugin, "")).values().forEach((path, value) -> {
                if (Markers.isIn(value.toString())) {
                    marked.add(path);
                }
            });
            section.schema().declared().stream()
                    .filter(CredentialPlaces::mayHoldCredential)
                    .filter(key -> marked.stream().noneMatch(path -> path.matches(pattern(key))))
                    .forEach(key -> unmarked.add(plugin + " " + key.name()));
        }
        Map<String, Section> main = new TreeMap<>(catalog.main());
        main.put("listener.tls.safe", catalog.listener());
        main.forEach((prefix, section) -> section.keys().stream()
                .filter(CredentialPlaces::mayHoldCredential)
                // a listener accepts only one of the two names of this setting
                .map(key -> prefix + "." + (key.name().equals("crl") ? "client_crl" : key.name()))
                .filter(path -> !CredentialPlaces.MAIN.containsKey(path))
                .forEach(unmarked::add));
        assertThat(unmarked)
                .filteredOn(place -> !place.matches(WITHOUT_CREDENTIALS))
                .as("keys to add to CredentialPlaces")
                .isEmpty();
    }

    /** The name of a family of keys is a regular expression already. */
    private static String pattern(DeclaredKey key) {
        return key.name().contains("\\")
                ? key.name()
                : key.name().replace(".", "\\.").replace("#", "\\d+").replace("*", ".+");
    }

    @Test
    @Order(2)
    void eachServerIsSentItsCredentials() throws Exception {
        until(
                "the broker accepts a message",
                () -> api.post("/mqtt/publish", "{\"topic\": \"fixed\", \"payload\": \"1\"}")
                                .status()
                        == 200);
        // a directory that fails ends the chain, so the second one is asked only after the first is stopped
        awaitCredentials("auth-sql");
        api.call("PUT", "/plugins/1/rmqtt-auth-sql/unload", null);
        CredentialPlaces.CONTACTED.forEach(SecretsIT::awaitCredentials);
    }

    private static void awaitCredentials(String server) {
        until(server + " has received a credential", () -> {
            if (Markers.isIn(MARKERS.server(server).received())) {
                return true;
            }
            api.post("/mqtt/publish", "{\"topic\": \"fixed\", \"payload\": \"1\"}");
            if (server.matches("auth.*|ldap")) {
                Peer.of(5, "client").credentials("u", "wrong").refused(broker.port());
            }
            return false;
        });
    }

    @Test
    @Order(3)
    void nothingShowsACredentialEvenIfItsValueIsRejected() throws Exception {
        for (String plugin : declaringPlugins()) {
            for (DeclaredKey key : catalog.of(plugin).schema().declared()) {
                if (CredentialPlaces.mayHoldCredential(key)
                        && key.name().matches(".*(urls?|servers?|endpoint|jwks|directory)")
                        && !key.name().contains("\\")) {
                    rejectUrl(plugin, key);
                }
            }
        }
        rejectFile("rmqtt-auth-jwt", "hmac_secret = #{}\n");
        rejectFile("rmqtt-auth-jwt", "jwks = 'htp://u:#{}@@{unused}/?k=#{}'\n");
        rejectFile("rmqtt-acl", "rules = [['alow', {user = 'u', password = '#{}'}]]\n");
        outputs.searchApi();
        assertThat(MARKERS.leaks()).isEmpty();
    }

    /** The log, the alarm and the web-hook that is sent the alarm all describe the mistake. */
    private static void rejectFile(String plugin, String text) throws IOException {
        int mark = broker.mark();
        broker.plugin(plugin, MARKERS.fill(text));
        broker.awaitLine(mark, line -> line.contains("ERROR") && line.contains(plugin + ".toml:1"));
        mark = broker.mark();
        broker.plugin(plugin, FILES.get(plugin));
        broker.awaitLine(mark, line -> line.contains("Configuration reloaded"));
    }

    private static void rejectUrl(String plugin, DeclaredKey key) throws Exception {
        String path = key.name().replace("#", "0");
        String url = MARKERS.fill("bad://u:#{}@@{unused}/?k=#{}");
        String value = key.isList() ? "[\"" + url + "\"]" : "\"" + url + "\"";
        MARKERS.search(
                "the refusal of " + plugin + " " + path,
                api.call("PUT", "/plugins/1/" + plugin + "/config", "{\"" + path + "\": " + value + "}")
                        .text());
    }

    @Test
    @Order(4)
    void aConsoleFormThatIsSavedWithAHiddenSecretKeepsIt() throws Exception {
        Console console = new Console(broker, outputs.consolePassword());
        assertThat(console.post("/configMgr/org.rmqtt.acl", Map.of()).body()).contains("[\"***\"]");
        Map<String, String> form = Map.of(
                "apply",
                "true",
                "action",
                "ajaxConfigManager",
                "propertylist",
                "rules,priority",
                "rules",
                "***",
                "priority",
                "11");
        console.post("/configMgr/org.rmqtt.acl", form);
        Path file = broker.config().resolveSibling("plugins/rmqtt-acl.toml");
        assertThat(until(
                        "the change is written back",
                        () -> Files.readString(file),
                        text -> text.contains("priority = 11")))
                .matches(Markers::isIn);
        broker.awaitLine(line -> line.endsWith("pid=org.rmqtt.acl changed=priority by admin"));
    }

    @Test
    @Order(5)
    void editsNeitherMoveNorShowACredential() throws Exception {
        MARKERS.search(
                "shell config set",
                outputs.shell(MARKERS.fill("config set rmqtt-web-hook urls 'http://u:#{hook}@@{hook}/?k=#{hook}'")));
        MARKERS.search(
                "shell config set",
                outputs.shell(MARKERS.fill("config set rmqtt-auth-http http_headers.x-key #{auth}")));
        BridgeEdits edits = new BridgeEdits(broker, api, MARKERS);
        for (long seed : Seeds.rounds("rmqtt.secrets.rounds", 1)) {
            edits.run(seed);
        }
        assertThat(api.get("/config/history").text()).contains("rmqtt-web-hook");
        outputs.searchAll();
        assertThat(MARKERS.leaks()).isEmpty();
    }
}

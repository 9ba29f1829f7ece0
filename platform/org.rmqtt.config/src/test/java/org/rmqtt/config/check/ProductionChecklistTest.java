package org.rmqtt.config.check;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.TestCatalog;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Loader;
import org.rmqtt.config.load.Overrides;
import org.rmqtt.config.load.Problem;
import org.rmqtt.config.load.Sources;
import org.rmqtt.config.sync.ConfigFiles;
import org.rmqtt.config.sync.UsabilityCheck;
import org.rmqtt.support.toml.TomlFile;

class ProductionChecklistTest {
    private static final String MAIN = "main";
    private static final PluginCatalog CATALOG = TestCatalog.with(null);

    private static final Map<String, String> DECLARED_BY = Map.of(
            "http_bearer_token", "rmqtt-http-api",
            "storage.disk.max_size", "rmqtt-session-storage",
            "rule.alarm_raised.0.action", "rmqtt-web-hook",
            "bridges.0.entries.0.remote.jetstream", "rmqtt-bridge-egress-nats",
            "bridges.0.entries.0.remote.durable", "rmqtt-bridge-ingress-nats",
            "node_grpc_addrs", "rmqtt-cluster-raft",
            "raft_peer_addrs", "rmqtt-cluster-raft");

    /** A configuration with nothing open. */
    private final Map<String, String> files = new HashMap<>(Map.of(
            MAIN,
            """
            http = { laddr = '0.0.0.0:6060', cert = 'c', key = 'k' }
            [listener.tls.a]
            addr = '0.0.0.0:8883'
            cert = 'c'
            key = 'k'
            ticket_secret_file = 't'
            allow_anonymous = false
            message_expiry_interval = '0'
            max_publishes_per_second = 5
            max_connections_per_address = 7
            [listener.tcp.local]
            addr = '127.0.0.1:1883'
            allow_anonymous = true
            [listener.ws.off]
            enable = false
            addr = '0.0.0.0:8080'
            """,
            "rmqtt-http-api",
            "http_bearer_token = 't'\nmessage_expiry_interval = '0'",
            "rmqtt-session-storage",
            "storage.disk.max_size = '1GB'",
            "rmqtt-web-hook",
            "rule.alarm_raised = [{action = 'a'}]",
            "rmqtt-bridge-ingress-mqtt",
            "[[bridges]]\nenable = true\nexpiry_interval = '0'\n[[bridges]]\nenable = false",
            "rmqtt-cluster-raft",
            "raft_peer_addrs = ['1@a:1', '2@b:1', '3@c:1']\nsecret = 'sixteen-letters!'"));

    @TempDir
    Path directory;

    private Path data;
    private Path plugins;

    @BeforeEach
    void createDirectories() throws IOException {
        data = directory.resolve("data");
        plugins = withMode(directory.resolve("plugins"), "rwxr-xr-x");
    }

    private static Path withMode(Path directory, String mode) throws IOException {
        return Files.setPosixFilePermissions(Files.createDirectories(directory), PosixFilePermissions.fromString(mode));
    }

    private Loaded load() {
        Map<String, List<TomlFile>> parsed = new HashMap<>();
        files.forEach((name, text) -> parsed.put(name, List.of(TomlFile.parse(name, text))));
        return Loader.load(new Sources(parsed.remove(MAIN), parsed, Map.of(), Map.of(), Overrides.NONE), CATALOG);
    }

    private List<ChecklistItem> items() {
        return new ProductionChecklist(
                        load(),
                        files.keySet(),
                        Set.of("rmqtt-flapping"),
                        (plugin, key) -> plugin.equals(DECLARED_BY.get(key)),
                        data,
                        Optional.of(plugins))
                .items(
                        ChecklistItem.manual("Spread the nodes over three zones"),
                        ProductionChecklist.logins(Optional.empty(), 1));
    }

    private List<String> findings() {
        return items().stream().flatMap(item -> item.findings().stream()).toList();
    }

    @Test
    void hasOneItemForEachCheckBoxOfTheManual() throws IOException {
        assertThat(Files.readAllLines(Path.of("../../docs/guides/production.md")))
                .filteredOn(line -> line.startsWith("- [ ]"))
                .hasSameSizeAs(items());
    }

    private static void deploy(Path directory, String file, String headers) throws IOException {
        Manifest manifest =
                new Manifest(new ByteArrayInputStream(("Manifest-Version: 1.0\n" + headers + "\n").getBytes(UTF_8)));
        new JarOutputStream(Files.newOutputStream(directory.resolve(file)), manifest).close();
    }

    @Test
    void aRequiredSecurityPluginWithoutItsJarIsAWarning() throws IOException {
        Path stored = Files.createDirectories(withMode(data, "rwx------").resolve("deployed"));
        Files.writeString(data.resolve("security-plugins"), """
                UNLISTED guard
                UNLISTED com.example.unnamed
                UNLISTED damaged
                UNLISTED rmqtt-auth-jwt
                UNLISTED rmqtt-flapping
                RELEASED unloaded
                LISTED delisted
                """);
        deploy(plugins, "a.jar", "Bundle-SymbolicName: a\nRMQTT-Plugin: other, guard");
        deploy(stored, "a.jar", "Bundle-SymbolicName: a\nRMQTT-Plugin: other, guard");
        deploy(plugins, "b.jar", "Bundle-SymbolicName: com.example.unnamed");
        Files.writeString(plugins.resolve("c.jar"), "truncated");
        deploy(stored, "c.jar", "Bundle-SymbolicName: damaged");
        assertThat(findings()).isEmpty();

        Files.delete(plugins.resolve("a.jar"));
        assertThat(findings()).singleElement().asString().contains("plug-in guard ", "refuses all clients");
        assertThat(items())
                .extracting(ChecklistItem::status)
                .contains(ChecklistItem.Status.WARNING)
                .doesNotContain(ChecklistItem.Status.OPEN);

        files.put(MAIN, "plugins.disabled_default_startups = ['guard']\n" + files.get(MAIN));
        assertThat(findings()).isEmpty();
    }

    @Test
    void aHardenedConfigurationHasNothingOpen() {
        assertThat(findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            main | allow_anonymous = false | allow_anonymous = true | listener.tls.a.allow_anonymous is true
            main | allow_anonymous = true | "allow_anonymous = true\\nproxy_protocol = true" | listener.tcp.local.allow_anonymous
            main | allow_anonymous = false | session_takeover = 'any' | listener.tls.a.session_takeover is any
            main | "enable = false\\naddr = '0.0.0.0" | "allow_anonymous = true\\naddr = '127.0.0.1" | any web page
            main | enable = false | trusted_proxies = ['0.0.0.0/0'] | listener.ws.off.trusted_proxies includes every address
            rmqtt-http-api | message_expiry_interval = '0' | http_allow_anonymous = true | http_allow_anonymous is true
            main | enable = false | "" | listener.ws.off accepts connections without TLS
            main | ", cert = 'c'" | "" | http.cert or http.key is not set
            main | per_second = 5 | per_second = 0 | listener.tls.a has neither max_publishes_per_second
            main | max_connections_per_address = 7 | "" | listener.tls.a.max_connections_per_address is unlimited
            main | ticket_secret_file = 't' | "" | listener.tls.a.ticket_secret_file is not set
            rmqtt-session-storage | disk.max_size = '1GB' | type = 'ram' | sessions are not persisted
            rmqtt-web-hook | alarm_raised | alarm_cleared | has no rule.alarm_raised
            rmqtt-cluster-raft | ", '3@c:1'" | "" | raft_peer_addrs is 2
            rmqtt-cluster-raft | secret | "discovery = {seeds = ['a'], expect = 4}\\nsecret" | discovery.expect is 4
            rmqtt-cluster-raft | sixteen- | "" | set tls.certificate
            rmqtt-cluster-raft | secret | insecure = true\\nsecret | set tls.certificate
            """)
    void namesWhatAnEditOpens(String file, String old, String replacement, String finding) {
        files.put(file, files.get(file).replace(old.replace("\\n", "\n"), replacement.replace("\\n", "\n")));
        assertThat(findings()).anyMatch(text -> text.contains(finding));
    }

    @Test
    void anonymousClientsOfThisMachineAreNoStrangers() {
        files.compute(MAIN, (name, text) -> text.replace("allow_anonymous = false", "allow_anonymous = 'local'"));
        assertThat(findings()).isEmpty();
    }

    @Test
    void aPermissiveSettingIsAWarning() {
        files.put("rmqtt-auth-http", "deny_if_error = false");
        assertThat(findings()).singleElement().asString().startsWith("rmqtt-auth-http: deny_if_error is false");
        assertThat(items()).map(ChecklistItem::status).doesNotContain(ChecklistItem.Status.OPEN);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            ['allow', { ipaddr = '10.0.0.0/8' }, 'connect']       | true  | true
            ['allow', { user = 'a' }, 'connect']                  | true  | false
            ['allow', { clientid = 'a' }]                         | true  | false
            ['allow', { user = 'a' }, 'all', ['a/#']]             | true  | false
            ['allow', { user = 'a', password = 'b' }, 'connect']  | false | false
            ['allow', { attr.role = 'a' }, 'connect']             | false | false
            ['allow', { user = 'a' }, 'pubsub', ['a/#']]          | false | false
            ['deny', { user = 'a' }, 'connect']                   | false | false
            ['allow', 'all']                                      | false | false
            """)
    void namesARuleThatAdmitsWithoutAPassword(String rule, boolean alone, boolean withAuthenticator) {
        String finding = "rmqtt-acl: rule 1 allows CONNECT without a password";
        files.put("rmqtt-acl", "rules = [\"" + rule + "\"]");
        assertThat(findings().contains(finding)).isEqualTo(alone);

        files.put("rmqtt-auth-file", "");
        assertThat(findings().contains(finding)).isEqualTo(withAuthenticator);
    }

    private void prepend(String file, String lines) {
        files.merge(file, lines.replace(';', '\n') + "\n", (old, added) -> added + old);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            main | listener.defaults.max_mqueue_len = 100_000 | listener.tls.a.max_mqueue_len is 100000 (main:1)
            main | listener.defaults.message_expiry_interval = '5m' | listener.tcp.local.message_expiry_interval is 5m
            main | listener.defaults.session_expiry_interval = '0' | listener.tls.a.session_expiry_interval is 0
            main | mqtt.store_full.session_expiry_interval = '2h' | a full store deletes offline sessions
            main | mqtt.delayed_publish_immediate = true | before it is due
            rmqtt-tenants | [[tenants]];client_limits.max_mqueue_len = 5 | tenants.0.client_limits.max_mqueue_len is 5
            rmqtt-link | [[grants]];queue.max_size = '1GB' | rmqtt-link: grants.0.queue.max_size is 1GB
            rmqtt-link | [[links]];queue = {when_full = 'reject', max_age = '7d'} | links.0.queue.max_age is 7d
            rmqtt-republish | [[bridges]];[[bridges.entries]];remote.qos = 0 | forwarded with QoS 0
            rmqtt-bridge-egress-nats | [[bridges]];enable = true;[[bridges.entries]];remote.topic = 'a' | entries.0.remote.jetstream is not set (rmqtt-bridge-egress-nats:4)
            rmqtt-bridge-egress-nats | [[bridges]];enable = true;[[bridges.entries]];remote.topic = 'a';remote.jetstream = false | remote.jetstream is false
            rmqtt-bridge-ingress-nats | [[bridges]];enable = true;[[bridges.entries]];remote.topic = 'a' | bridges.0.entries.0.remote.durable is not set
            rmqtt-queue | [[queues]];when_full = 'drop_oldest' | queues.0.when_full is drop_oldest
            rmqtt-cluster-broadcast | queue.max_messages = 5 | rmqtt-cluster-broadcast: queue.max_messages is 5
            rmqtt-cluster-raft | min_replicas = 1 | a failover can lose
            """)
    void aSettingThatCanLoseAMessageIsAWarning(String file, String lines, String finding) {
        prepend(file, lines);
        assertThat(findings()).anyMatch(text -> text.contains(finding));
        assertThat(items())
                .map(ChecklistItem::status)
                .contains(ChecklistItem.Status.WARNING)
                .doesNotContain(ChecklistItem.Status.OPEN);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            main | listener.defaults.max_mqueue_len = 5;mqtt.mqueue_when_full = 'reject'
            main | listener.defaults.max_mqueue_len = 2147483647;listener.defaults.session_expiry_interval = '49640d'
            rmqtt-link | [[links]];queue = {when_full = 'reject', max_size = '1GB'}
            rmqtt-link | [[links]];enable = false;queue.max_age = '1d'
            rmqtt-bridge-egress-nats | [[bridges]];enable = true;[[bridges.entries]];remote.topic = 'a';remote.jetstream = true
            rmqtt-bridge-ingress-nats | [[bridges]];enable = true;[[bridges.entries]];remote.topic = 'a';remote.durable = 'd'
            rmqtt-bridge-ingress-nats | [[bridges]];[[bridges.entries]];remote.topic = 'a'
            rmqtt-queue | [[queues]];max_size = '1GB'
            rmqtt-session-storage | storage.type = 'redis';min_replicas = '1'
            """)
    void aLimitThatLosesNothingIsNotListed(String file, String lines) {
        prepend(file, lines);
        assertThat(findings()).isEmpty();
    }

    @Test
    void theDefaultRateAndDiskQuotaOpenNoItem() {
        files.compute(MAIN, (name, text) -> text.replace("max_publishes_per_second = 5", ""));
        files.put("rmqtt-session-storage", "");
        assertThat(items())
                .map(ChecklistItem::status)
                .doesNotContain(ChecklistItem.Status.OPEN, ChecklistItem.Status.WARNING);
    }

    @Test
    void namesDirectoriesThatOtherUsersCanAccess() throws IOException {
        withMode(data, "rwx------");
        assertThat(findings()).isEmpty();
        withMode(data, "rwxr-x---");
        withMode(plugins, "rwxrwxr-x");
        assertThat(findings())
                .containsExactly(
                        data + " is accessible to other users (rwxr-x---)",
                        plugins + " is writable by other users (rwxrwxr-x)");
    }

    @Test
    void skipsTheClusterOnASingleNode() {
        files.remove("rmqtt-cluster-raft");
        assertThat(items())
                .filteredOn(item -> item.status() == ChecklistItem.Status.SKIPPED)
                .extracting(ChecklistItem::title)
                .contains("Secure both inter-node ports", "Synchronize the clocks")
                .doesNotContain("Refuse anonymous clients", "Size the heap");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            listener.tcp.a = {addr = '127.0.0.1:1', enable = false} | true
            listener.tls.a.addr = '127.0.0.1:1' | true
            listener.tls.a = {addr = '127.0.0.1:1', cert = 'missing', key = 'missing'} | true
            listener.tcp.a.addr = '127.0.0.1:1' | false
            node.id = 1 | false
            """)
    void warnsIfNoListenerWouldStart(String main, boolean warns) {
        files.put(MAIN, main);
        ConfigFiles none = new ConfigFiles(null, Path.of("data"), Map.of(), Map.of(), warning -> {});
        assertThat(StartProblems.of(load(), new UsabilityCheck(CATALOG, none, plugin -> false), Set.of(), Set.of()))
                .filteredOn(problem -> problem.severity() == Problem.Severity.WARNING
                        && problem.text().startsWith("no listener would start"))
                .hasSize(warns ? 1 : 0);
    }

    @Test
    void membersBeyondTheVotersDoNotCount() {
        files.compute(
                "rmqtt-cluster-raft", (name, text) -> text.replace("'3@c:1'", "'3@c:1', '4@d:1'") + "\nmax_voters = 3");
        assertThat(findings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "0, 2, OK, less than 1 s",
        "120, 2, OK, about 60 s",
        "122, 2, WARNING, about 61 s",
        "700, 16, OK, about 43 s"
    })
    void namesTheRemedyIfTheLoginsTakeMoreThanAMinute(
            int cpuSeconds, int processors, ChecklistItem.Status status, String estimate) {
        ChecklistItem item = ProductionChecklist.logins(Optional.of(Duration.ofSeconds(cpuSeconds)), processors);
        assertThat(item.status()).isEqualTo(status);
        assertThat(item.findings().get(0)).contains(estimate);
        assertThat(item.lines().anyMatch(line -> line.contains("--generate")))
                .isEqualTo(status == ChecklistItem.Status.WARNING);
    }
}

package org.rmqtt.itest.arch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.RevocationFile;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Loader;
import org.rmqtt.config.load.Overrides;
import org.rmqtt.config.load.Sources;
import org.rmqtt.config.sync.NewKeys;
import org.rmqtt.config.sync.RollbackRisks;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.state.BrokerState;
import org.rmqtt.support.toml.TomlFile;

/** The settings that must go before a rollback, with the keys of the shipped plug-ins. */
class NewKeysIT {
    private static final PluginCatalog PLUGINS = PluginCatalog.inFolder(
            BrokerProcess.jar().resolveSibling("export/rmqtt").toString(), null);

    @TempDir
    Path data;

    private List<NewKeys.Found> find(int level, String file, String toml, Map<String, String> environment)
            throws IOException {
        Files.writeString(data.resolve("level"), "level=" + level + "\n");
        return NewKeys.in(load(file, toml, environment), PLUGINS, data);
    }

    private List<String> risks(String token) {
        return RollbackRisks.of(
                load("rmqtt-http-api", "http_bearer_token = '" + token + "'", Map.of()), PLUGINS, null, data);
    }

    private static Loaded load(String file, String toml, Map<String, String> environment) {
        boolean isMain = file.equals("rmqtt");
        String main = "listener.tcp.a.addr = '127.0.0.1:1'\n"
                + (isMain ? toml : "plugins.default_startups = ['" + file + "']");
        Sources sources = new Sources(
                List.of(TomlFile.parse("rmqtt.toml", main)),
                isMain ? Map.of() : Map.of(file, List.of(TomlFile.parse(file + ".toml", toml))),
                environment,
                Map.of(),
                Overrides.NONE);
        return Loader.load(sources, PLUGINS);
    }

    @ParameterizedTest
    @CsvSource({
        "rmqtt, listener.tcp.a.tls_coalesce_packets = false, 1, 1",
        "rmqtt, listener.defaults.tls_coalesce_packets = true, 1, 1",
        "rmqtt, listener.defaults.max_inflight = 5, 1, 0",
        "rmqtt, listener.tcp.a.max_inflight = 5, 0, 0",
        "rmqtt, node.zone = 'a', 1, 0",
        "rmqtt, plugins.default_startups = ['rmqtt-delayed'], 1, 0",
        "rmqtt-web-hook, urls = ['file://log/alarms.log'], 1, 0",
        "rmqtt-web-hook, http_urls = ['file://localhost/alarms.log'], 1, 0",
        "rmqtt-web-hook, urls = ['file:///log/alarms.log'], 0, 0",
        "rmqtt-bridge-egress-mqtt, bridges = [{notifications = true}], 1, 1"
    })
    void aSettingIsFoundAtTheLevelsWhoseReleasesLackIt(String file, String toml, int atLevel6, int atLevel7)
            throws IOException {
        assertThat(find(6, file, toml, Map.of())).hasSize(atLevel6);
        assertThat(find(7, file, toml, Map.of())).hasSize(atLevel7);
    }

    @Test
    void theAdviceNamesOnlyTheNewValuesOfAList() throws IOException {
        String plugins = "plugins.default_startups = ['rmqtt-auth-file', 'rmqtt-link', 'rmqtt-delayed']";

        assertThat(find(6, "rmqtt", plugins, Map.of()))
                .map(found -> found.step().values())
                .containsExactly(List.of("\"rmqtt-link\""), List.of("\"rmqtt-delayed\""));
        assertThat(find(6, "rmqtt-web-hook", "urls = ['file:///a.log', 'file://b.log']", Map.of()))
                .map(NewKeys.Found::advice)
                .singleElement()
                .asString()
                .contains("file://b.log")
                .doesNotContain("a.log");
    }

    @Test
    void aRollbackToThePreviousReleaseKeepsItsPlugins() throws IOException {
        String toml = "plugins.default_startups = ['rmqtt-link']\nmqtt.store_full.session_expiry_interval = '1h'";

        assertThat(find(7, "rmqtt", toml, Map.of()))
                .map(found -> found.setting().key() + ":" + found.step().onlyFor())
                .containsExactlyInAnyOrder(
                        "plugins.default_startups:the release 4673d78a", "mqtt.store_full.session_expiry_interval:");
    }

    @Test
    void anInheritedKeyIsNamedOnceAndAsItIsWritten() throws IOException {
        String toml = "listener.tcp.b.addr = '127.0.0.1:2'\nlistener.defaults.trusted_proxies = ['10.0.0.1']";

        assertThat(find(7, "rmqtt", toml, Map.of()))
                .map(found -> found.setting().key())
                .containsExactly("listener.defaults.trusted_proxies");
    }

    @Test
    void anInheritedRestrictionIsCopiedAndNotRemoved() throws IOException {
        assertThat(find(6, "rmqtt", "listener.defaults.allow_anonymous = false", Map.of()))
                .map(NewKeys.Found::advice)
                .singleElement()
                .asString()
                .contains("set listener.tcp.a.allow_anonymous")
                .doesNotContain("remove");
    }

    @ParameterizedTest
    @CsvSource({
        "hash, '', , 1",
        "'', '', , 0",
        "hash, configured, , 0",
        "hash, '', set-through-the-api, 0",
        "hash, configured, '', 1"
    })
    void accountsWithoutATokenAreARisk(String hash, String configured, String replacement, int risks) throws Exception {
        Files.writeString(data.resolve("http-api-accounts"), "[{\"name\":\"ada\",\"hash\":\"" + hash + "\"}]");
        if (replacement != null) {
            Files.writeString(
                    data.resolve("http-api-tokens"),
                    "{\"main\":\"" + sha256(replacement) + "\",\"replaced\":\"" + sha256(configured) + "\"}");
        }

        assertThat(risks(configured)).hasSize(risks).allMatch(risk -> risk.contains("set http_bearer_token"));
    }

    private static String sha256(String secret) throws NoSuchAlgorithmException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(secret.getBytes(UTF_8)));
    }

    @Test
    void anUncommittedRemovalIsARisk() throws IOException {
        RevocationFile.in(data).write(Map.of("users/pump", ""));

        assertThat(risks("")).singleElement().asString().contains("users/pump", "quorum");
    }

    @Test
    void aClockOffsetIsARisk() throws IOException {
        Files.writeString(data.resolve("clock"), "system=+1\noffset=-0000000000000059000\n");
        assertThat(risks("")).isEmpty();

        Files.writeString(data.resolve("clock"), "system=+1\noffset=-0000000000003600000\n");
        assertThat(risks("")).singleElement().asString().contains("3600 s", "correct the clock");
    }

    @Test
    void onlyDataOfThisLevelIsFinalized() throws IOException {
        assertThat(NewKeys.isFinalized(data)).isFalse();

        Files.writeString(data.resolve("level"), "level=" + (BrokerState.LEVEL - 1) + "\nsince=1\n");
        assertThat(NewKeys.isFinalized(data)).isFalse();

        Files.writeString(data.resolve("level"), "level=" + BrokerState.LEVEL + "\nsince=1\n");
        assertThat(NewKeys.isFinalized(data)).isTrue();
    }

    @Test
    void anOverriddenValueIsFoundInItsSource() throws IOException {
        Map<String, String> environment = Map.of("RMQTT_PLUGIN_RMQTT_WEB_HOOK_URLS", "file:///alarms.log");

        assertThat(find(6, "rmqtt-web-hook", "urls = ['file://alarms.log']", environment))
                .map(found -> found.setting().value().location())
                .containsExactly("rmqtt-web-hook.toml:1");
    }
}

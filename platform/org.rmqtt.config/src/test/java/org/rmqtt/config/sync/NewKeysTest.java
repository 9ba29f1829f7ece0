package org.rmqtt.config.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.TestCatalog;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Loader;
import org.rmqtt.config.load.Overrides;
import org.rmqtt.config.load.Sources;
import org.rmqtt.support.toml.TomlFile;

/** The settings that must go before a rollback, and the risks that plug-ins report. */
class NewKeysTest {
    private static final String LISTENERS =
            "\nlistener.tcp.a.addr = '127.0.0.1:1'\nlistener.tcp.b.addr = '127.0.0.1:2'";

    private final PluginCatalog catalog = TestCatalog.with(null);

    private Loaded load(String toml, Map<String, List<TomlFile>> plugins, Map<String, String> environment) {
        List<TomlFile> main = List.of(TomlFile.parse("rmqtt.toml", toml + LISTENERS));
        return Loader.load(new Sources(main, plugins, environment, Map.of(), Overrides.NONE), catalog);
    }

    private List<NewKeys.Found> find(String rule, String toml, Map<String, String> environment) {
        return NewKeys.in(load(toml, Map.of(), environment), catalog, List.of(rule));
    }

    @Test
    void onlyAPluginThatStartsReportsRisks(@TempDir Path data) {
        Map<String, List<TomlFile>> guard =
                Map.of("rmqtt-guard", List.of(TomlFile.parse("rmqtt-guard.toml", "keys = 'a.keys'")));
        Loaded started = load("plugins.default_startups = ['rmqtt-guard']", guard, Map.of());

        assertThat(RollbackRisks.of(started, catalog, null, data))
                .containsOnlyOnce("the previous release ignores " + data.resolve("a.keys"));
        assertThat(RollbackRisks.of(load("", guard, Map.of()), catalog, null, data))
                .noneMatch(risk -> risk.contains("a.keys"));
    }

    @Test
    void aNewKeyIsFoundOnlyWhereItIsSet() {
        assertThat(find("rmqtt.toml max_inflight", "listener.tcp.a.max_inflight = 5\nlog.level = 'warn'", Map.of()))
                .map(NewKeys.Found::advice)
                .singleElement()
                .asString()
                .startsWith("the previous release does not have listener.tcp.a.max_inflight;");
    }

    @Test
    void anInheritedKeyIsNamedOnceAndAsItIsWritten() {
        assertThat(find("rmqtt.toml max_inflight", "listener.defaults.max_inflight = 5", Map.of()))
                .map(found -> found.setting().key())
                .containsExactly("listener.defaults.max_inflight");
    }

    @Test
    void theAdviceNamesOnlyTheNewValuesOfAList() {
        String toml = "plugins.default_startups = ['rmqtt-auth-file', 'rmqtt-delayed']";

        assertThat(find("rmqtt.toml plugins.default_startups = rmqtt-delayed", toml, Map.of()))
                .map(NewKeys.Found::advice)
                .singleElement()
                .asString()
                .contains("rmqtt-delayed")
                .doesNotContain("rmqtt-auth-file");
    }

    @Test
    void theAdviceForASingleValueSpeaksOfNoList() {
        String rule = "rmqtt.toml allow_anonymous = local";

        assertThat(find(rule, "listener.defaults.allow_anonymous = true", Map.of()))
                .isEmpty();
        assertThat(find(rule, "listener.defaults.allow_anonymous = 'local'", Map.of()))
                .map(NewKeys.Found::advice)
                .singleElement()
                .asString()
                .contains("the value of listener.defaults.allow_anonymous; change it");
    }

    @Test
    void aListenerThatLacksItsCertificateIsFoundToo() {
        String toml = "listener.tls.a.addr = '127.0.0.1:1'\nlistener.tls.a.allow_anonymous = 'local'";

        assertThat(find("rmqtt.toml allow_anonymous = local", toml, Map.of()))
                .map(found -> found.setting().key())
                .containsExactly("listener.tls.a.allow_anonymous");
    }

    @Test
    void anOverriddenValueIsFoundInItsSource() {
        assertThat(find("rmqtt.toml node.io = epoll", "node.io = 'epoll'", Map.of("RMQTT_NODE_IO", "auto")))
                .map(found -> found.setting().value().location())
                .containsExactly("rmqtt.toml:1");
    }
}

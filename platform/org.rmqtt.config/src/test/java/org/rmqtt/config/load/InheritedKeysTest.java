package org.rmqtt.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.TestCatalog;
import org.rmqtt.support.toml.TomlFile;

/** Keys that apply to all listeners. */
class InheritedKeysTest {
    private final PluginCatalog catalog = TestCatalog.with(null);
    private final Map<String, List<TomlFile>> plugins = new HashMap<>();
    private final Map<String, String> environment = new HashMap<>();

    private Loaded load(String... lines) {
        String text =
                "listener.tcp.a.addr = '127.0.0.1:1'\nlistener.tls.b.addr = '127.0.0.1:2'\n" + String.join("\n", lines);
        return Loader.load(
                new Sources(
                        List.of(TomlFile.parse("rmqtt.toml", text)), plugins, environment, Map.of(), Overrides.NONE),
                catalog);
    }

    private static Map<String, Object> listener(Loaded loaded, String name) {
        return loaded.properties().get("org.rmqtt.transport.listener~" + name);
    }

    @Test
    void aListenerInheritsWhatItDoesNotSet() {
        environment.put("RMQTT_LISTENER_DEFAULTS_MAX_PUBLISHES_PER_SECOND", "9");
        Loaded loaded = load(
                "listener.defaults.cert = 'both.pem'",
                "listener.defaults.max_inflight = 5",
                "listener.tcp.a.max_inflight = 6");

        assertThat(loaded.problems()).isEmpty();
        assertThat(listener(loaded, "tcp.a"))
                .containsEntry("max_inflight", 6)
                .containsEntry("max_publishes_per_second", 9);
        assertThat(listener(loaded, "tls.b")).containsEntry("max_inflight", 5).containsEntry("cert", "both.pem");
    }

    @Test
    void aMistakeIsReportedOnceWithItsLine() {
        Loaded loaded = load(
                "listener.defaults.max_inflight = 0",
                "listener.defaults.addr = '127.0.0.1:3'",
                "listener.defaults.alow_anonymous = true",
                "listener.tls.b.cert = 'both.pem'");

        assertThat(loaded.problems())
                .map(Problem::text)
                .satisfiesExactly(
                        text -> assertThat(text).startsWith("rmqtt.toml:3: listener.defaults.max_inflight = 0"),
                        text -> assertThat(text).startsWith("rmqtt.toml:4: listener.defaults.addr is not allowed"),
                        text -> assertThat(text).endsWith("did you mean listener.defaults.allow_anonymous?"));
    }

    @Test
    void rmqttsPluginForDelayedMessagesSetsTheKeysOfTheCore() {
        plugins.put("rmqtt-delayed", List.of(TomlFile.parse("rmqtt-delayed.toml", "publish_max = 7")));

        Loaded loaded = load("plugins.default_startups = ['rmqtt-delayed']", "listener.tls.b.cert = 'both.pem'");

        assertThat(loaded.problems()).isEmpty();
        assertThat(loaded.properties().get("org.rmqtt.mqtt")).containsEntry("delayed_publish_max", 7);
    }

    @Test
    void aBrokerThatAdmitsNobodySaysSo() {
        assertThat(ClosedBroker.notice(load(), catalog)).isPresent();
        assertThat(ClosedBroker.notice(load("listener.defaults.allow_anonymous = true"), catalog))
                .isEmpty();
        assertThat(ClosedBroker.notice(load("listener.defaults.allow_anonymous = 'local'"), catalog))
                .isEmpty();
        assertThat(ClosedBroker.notice(load("plugins.default_startups = ['rmqtt-auth-file']"), catalog))
                .isEmpty();
    }
}

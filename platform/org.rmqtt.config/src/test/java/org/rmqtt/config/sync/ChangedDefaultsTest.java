package org.rmqtt.config.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.rmqtt.config.key.TestCatalog;
import org.rmqtt.config.load.Loader;
import org.rmqtt.config.load.Overrides;
import org.rmqtt.config.load.Sources;
import org.rmqtt.support.toml.TomlFile;

class ChangedDefaultsTest {
    private static final String BRIDGE = "rmqtt-bridge-egress-kafka";
    private static final String LISTENER = "listener.tcp.a.addr = '127.0.0.1:1'\n";

    private static List<String> advice(String main, String bridges, Set<String> started) {
        Sources sources = new Sources(
                List.of(TomlFile.parse("rmqtt.toml", main)),
                Map.of(BRIDGE, List.of(TomlFile.parse(BRIDGE + ".toml", bridges))),
                Map.of(),
                Map.of(),
                Overrides.NONE);
        return ChangedDefaults.in(Loader.load(sources, TestCatalog.with(null)), started);
    }

    @Test
    void followingTheAdviceLeavesNothingToDo() {
        List<String> advice = advice(LISTENER, "", Set.of());
        assertThat(advice)
                .singleElement()
                .asString()
                .contains("listener.tcp.a.max_mqueue_len = 2147483647", "mqtt.delayed_publish_immediate = false");

        String lines = advice.getFirst().replaceFirst(".*rmqtt.toml: ", "").replace(", ", "\n");
        assertThat(advice(LISTENER + lines, "", Set.of())).isEmpty();
    }

    @Test
    void anInheritedLimitIsSet() {
        assertThat(advice(LISTENER + "listener.defaults.max_mqueue_len = 5", "", Set.of()))
                .noneMatch(text -> text.contains("max_mqueue_len"));
    }

    @Test
    void eachTableOfAStartedPluginIsChecked() {
        String bridges = "[[bridges]]\nname = 'a'\nqueue.max_age = '1d'\n[[bridges]]\nname = 'b'";

        assertThat(advice(LISTENER, bridges, Set.of(BRIDGE)).getLast())
                .contains(BRIDGE + ".toml", "bridges.0.queue.max_size", "bridges.1.queue.max_age")
                .doesNotContain("bridges.0.queue.max_age");
        assertThat(advice(LISTENER, bridges, Set.of())).noneMatch(text -> text.contains(BRIDGE));
    }
}

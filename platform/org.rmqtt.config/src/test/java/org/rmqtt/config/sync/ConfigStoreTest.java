package org.rmqtt.config.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.TestCatalog;

class ConfigStoreTest {
    private static final String BRIDGE = "org.rmqtt.bridge.test";
    private static final String LISTENER = "org.rmqtt.transport.listener~tcp.a";

    private final PluginCatalog catalog = TestCatalog.with(null);
    private final Map<String, String> environment = new HashMap<>();

    @TempDir
    Path directory;

    private boolean isWritable = true;

    @BeforeEach
    void writeFiles() throws IOException {
        write("rmqtt.toml", "mqtt.max_sessions = 1\nlistener.tcp.a.addr = '127.0.0.1:1'\n");
        write(
                "plugins/rmqtt-bridge-test.toml",
                "[[bridges]]\nname = 'a'\nqos = 0\n[[bridges]]\nname = 'b'\npassword = 'old'\n");
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(directory.resolve(file).getParent());
        Files.writeString(directory.resolve(file), text);
    }

    private ConfigStore start() throws IOException {
        Path data = directory.resolve("data");
        ConfigFiles files =
                new ConfigFiles(directory.resolve("rmqtt.toml"), data, environment, Map.of(), warning -> {});
        return new ConfigStore(new UsabilityCheck(catalog, files, plugin -> false), data, file -> isWritable);
    }

    private Map<String, Object> restarted(String pid) throws IOException {
        return start().loaded().properties().get(pid);
    }

    @Test
    void theDefaultListenerStaysWhenAnotherIsAdded() throws IOException {
        write("rmqtt.toml", "mqtt.max_sessions = 1\n");

        start().changeListener(LISTENER, Map.of("addr", "127.0.0.1:1"));

        assertThat(restarted(LISTENER)).containsEntry("addr", "127.0.0.1:1");
        assertThat(restarted("org.rmqtt.transport.listener~tcp.external")).containsEntry("addr", "0.0.0.0:1883");
    }

    @Test
    void aDeletedListenerLeavesTheFile() throws IOException {
        write("rmqtt.toml", """
                listener.defaults.max_inflight = 5
                listener.tcp.a.addr = '127.0.0.1:1'
                [listener.tcp.b]
                addr = '127.0.0.1:2'
                enable = true
                """);

        start().deleteListener("tcp.b");

        assertThat(directory.resolve("rmqtt.toml")).content().doesNotContain("127.0.0.1:2", "enable");
        assertThat(restarted("org.rmqtt.transport.listener~tcp.b")).isNull();
        assertThat(restarted(LISTENER)).isNotNull();
    }

    @Test
    void theLastListenerIsNotReplacedByTheDefaultOne() throws IOException {
        assertThatThrownBy(() -> start().deleteListener("tcp.a")).hasMessageContaining("cannot be deleted");

        assertThat(restarted(LISTENER)).containsEntry("addr", "127.0.0.1:1");
    }

    @Test
    void withAReadOnlyFileOnlyAnAddedListenerIsDeleted() throws IOException {
        String added = "org.rmqtt.transport.listener~tcp.b";
        isWritable = false;
        ConfigStore store = start();
        store.changeListener(added, Map.of("addr", "127.0.0.1:2"));

        assertThatThrownBy(() -> store.deleteListener("tcp.a")).hasMessageContaining("cannot be deleted");
        store.deleteListener("tcp.b");

        assertThat(restarted(added)).isNull();
        assertThat(restarted(LISTENER)).containsEntry("addr", "127.0.0.1:1");
    }

    @Test
    void aNumberInTheNameOfAListenerIsNoIndex() throws IOException {
        start().changeListener("org.rmqtt.transport.listener~ws.1", Map.of("addr", "127.0.0.1:2"));

        assertThat(directory.resolve("rmqtt.toml")).content().endsWith("\nlistener.ws.1.addr = \"127.0.0.1:2\"\n");
    }

    @Test
    void aRefusedListenerLeavesTheFileAsItWas() throws IOException {
        write("rmqtt.toml", "mqtt.max_sessions = 1\n");

        assertThatThrownBy(() -> start().changeListener(LISTENER, Map.of("addr", "127.0.0.1:1", "max_inflight", 0)))
                .hasMessageContaining("max_inflight");

        assertThat(directory.resolve("rmqtt.toml")).hasContent("mqtt.max_sessions = 1\n");
    }

    @Test
    void theOverlayAndTheSecretsOfEarlierReleasesStayInForceUntilTheNextEdit() throws IOException {
        write("data/config/rmqtt.toml", "mqtt.max_sessions = 2\n");
        write("data/config/plugins/rmqtt-bridge-test.toml", "bridges.0.qos = 1\nbridges.2.name = 'c'\n");
        write("data/secrets", """
                org.rmqtt.bridge.test\\ bridges.0.password=0 "of a"
                org.rmqtt.bridge.test\\ bridges.1.password=1234 "replaced by an edit"
                org.rmqtt.bridge.test\\ bridges.2.password=0 1234
                """);
        for (int start = 0; start < 2; start++) {
            assertThat(restarted(BRIDGE))
                    .isEqualTo(Map.of(
                            "bridges.0.name",
                            "a",
                            "bridges.0.qos",
                            1,
                            "bridges.0.password",
                            "of a",
                            "bridges.1.name",
                            "b",
                            "bridges.1.password",
                            "old",
                            "bridges.2.name",
                            "c",
                            "bridges.2.password",
                            "1234"));
            assertThat(restarted("org.rmqtt.mqtt")).containsEntry("max_sessions", 2);
        }
        assertThat(directory.resolve("data/secrets")).doesNotExist();
        write("rmqtt.toml", "mqtt.max_sessions = 3\n");
        assertThat(restarted("org.rmqtt.mqtt")).containsEntry("max_sessions", 3);
    }

    @Test
    void trailingSpacesInTheOverridesAreIgnored() throws IOException {
        isWritable = false;
        start().change("org.rmqtt.mqtt", Map.of("max_sessions", 2));

        write(
                "data/config/overrides",
                Files.readString(directory.resolve("data/config/overrides")).replace("\n", " \n"));

        assertThat(restarted("org.rmqtt.mqtt")).containsEntry("max_sessions", 2);
    }

    @Test
    void aChangeIsRefusedAsAWhole() throws IOException {
        ConfigStore store = start();
        String before = Files.readString(directory.resolve("rmqtt.toml"));
        assertThatThrownBy(() -> store.change(LISTENER, Map.of("allow_anonymous", true, "max_inflight", 0)))
                .hasMessageContaining("max_inflight = 0");
        assertThatThrownBy(() -> store.change(LISTENER + "2", Map.of("enable", true, "allow_anonymous", true)))
                .hasMessageContaining("addr is required");
        assertThat(directory.resolve("rmqtt.toml")).hasContent(before);
    }

    @Test
    void aChangeDuringARejectedEditLeavesTheFileAlone() throws IOException {
        ConfigStore store = start();
        write("plugins/rmqtt-bridge-test.toml", "[[bridges]\n");
        store.change(BRIDGE, Map.of("bridges.0.qos", 2));
        assertThat(directory.resolve("plugins/rmqtt-bridge-test.toml")).hasContent("[[bridges]\n");
        write("plugins/rmqtt-bridge-test.toml", "[[bridges]]\nname = 'z'\n[[bridges]]\nname = 'a'\nqos = 0\n");
        assertThat(restarted(BRIDGE))
                .isEqualTo(Map.of("bridges.0.name", "z", "bridges.1.name", "a", "bridges.1.qos", 2));
    }

    @Test
    void theNodeIdCannotBeOverridden() throws IOException {
        isWritable = false;
        ConfigStore store = start();
        assertThatThrownBy(() -> store.change("org.rmqtt.node", Map.of("id", 7)))
                .hasMessageContaining("node.id");
    }

    @Test
    void aTableThatMovesIntoTheFileReplacesTheOneAddedAtRunTime() throws IOException {
        isWritable = false;
        start().change(BRIDGE, Map.of("bridges.2.name", "c", "bridges.2.password", "for another server"));
        write("plugins/rmqtt-bridge-test.toml", "[[bridges]]\nname = 'c'\n");
        assertThat(restarted(BRIDGE)).isEqualTo(Map.of("bridges.0.name", "c"));
    }

    @Test
    void eachKeyIsShownWithItsSourceAndWhatItOverrides() throws IOException {
        environment.put("RMQTT_MQTT_MAX_SESSIONS", "2");
        ConfigStore store = start();
        store.change("org.rmqtt.mqtt", Map.of("max_sessions", 3));
        store.change(BRIDGE, Map.of("bridges.1.password", "new"));
        List<NodeConfig.Setting> settings = SettingsView.of(store.loaded(), catalog);
        assertThat(settings)
                .contains(
                        new NodeConfig.Setting(
                                "",
                                "mqtt.max_sessions",
                                new NodeConfig.Value("3", "run time", ""),
                                List.of(
                                        new NodeConfig.Value("2", "environment", "RMQTT_MQTT_MAX_SESSIONS"),
                                        new NodeConfig.Value("1", "file", directory.resolve("rmqtt.toml") + ":1"),
                                        new NodeConfig.Value("0", "default", ""))),
                        new NodeConfig.Setting(
                                "",
                                "listener.tcp.a.max_inflight",
                                new NodeConfig.Value("16", "default", ""),
                                List.of()));
        assertThat(settings)
                .filteredOn(setting -> setting.key().equals("bridges.1.password"))
                .singleElement()
                .satisfies(setting -> assertThat(List.of(
                                setting.value().text(),
                                setting.overrides().get(0).text()))
                        .containsOnly("***"));
    }
}

package org.rmqtt.config.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.support.toml.Canonical;

/** Changes of different tables that were committed under the same index. */
class MovedTablesTest {
    private static final String BRIDGES = "settings/" + TestNode.PLUGIN + "/bridges.";

    private final TestNode.Log log = new TestNode.Log();

    @TempDir
    Path directory;

    private TestNode node;

    @BeforeEach
    void changeTwoTablesAtOneIndex() throws IOException {
        node = start("first", "a", "b");
        commit("0.password", "of a");
        write(node, "b", "a");
        node.reload();
        commit("0.password", "of b");
    }

    private TestNode start(String name, String... tables) throws IOException {
        TestNode started = new TestNode(directory.resolve(name), log);
        Files.writeString(started.main, "node.id = 1\n");
        write(started, tables);
        started.start();
        return started;
    }

    private static void write(TestNode node, String... tables) throws IOException {
        Files.writeString(
                node.plugin,
                Stream.of(tables)
                        .map(table -> "[[bridges]]\nname = '" + table + "'\n")
                        .collect(Collectors.joining()));
    }

    private void commit(String key, String value) {
        assertThat(node.revisions.commit("test", Map.of(BRIDGES + key, Canonical.of(value))))
                .isCompleted();
        node.catchUp();
    }

    private static Map<String, Object> values(TestNode node) {
        return node.properties().get(TestNode.PID);
    }

    @Test
    void aNewNodeAppliesBoth() throws IOException {
        assertThat(values(start("new", "a", "b")))
                .containsEntry("bridges.0.password", "of a")
                .containsEntry("bridges.1.password", "of b");
    }

    @Test
    void theOlderOneCanBeRolledBack() {
        assertThat(node.revisions.rollBack("test", 1)).isCompleted();
        node.catchUp();

        assertThat(values(node)).containsEntry("bridges.0.password", "of b").doesNotContainKey("bridges.1.password");
    }

    @Test
    void aResetFileGetsTheLatestValueOfAMovedTable() throws IOException {
        commit("1.size", "first");
        Files.writeString(node.plugin, "[[bridges]]\nname = 'a'\nsize = 'first'\n[[bridges]]\nname = 'b'\n");
        node.reload();
        commit("0.size", "second");

        write(node, "a", "b");
        node.start();

        assertThat(values(node)).containsEntry("bridges.0.size", "second");
    }

    @Test
    void anAddedTableThatWasDeletedByHandLeavesNoGap() throws IOException {
        commit("2.name", "c");
        write(node, "b", "a");
        node.reload();

        commit("2.name", "d");

        assertThat(values(node)).containsEntry("bridges.2.name", "d").doesNotContainKey("bridges.3.name");
    }

    @Test
    void aDeletedTableLosesItsNodeLocalKeysAlsoOnANodeThatWasDown() throws IOException {
        String tables = "[[bridges]]\nname = 'b'\nroot_cert = 'b.pem'\n[[bridges]]\nname = 'a'\nroot_cert = 'a.pem'\n";
        TestNode down = start("down", "a", "b");
        Files.writeString(down.plugin, tables);
        Files.writeString(node.plugin, tables);
        node.reload();

        remove("1.name", "1.password");
        down.start();

        for (TestNode each : List.of(node, down)) {
            assertThat(values(each))
                    .containsOnlyKeys("bridges.0.name", "bridges.0.password", "bridges.0.root_cert")
                    .containsEntry("bridges.0.root_cert", "b.pem");
        }
    }

    @Test
    void aTableThatLosesOnlyItsNameKeepsItsNodeLocalKeys() throws IOException {
        Files.writeString(node.plugin, "[[bridges]]\nname = 'b'\nsize = 'x'\nroot_cert = 'b.pem'\n");
        node.reload();

        remove("0.name");

        assertThat(values(node)).containsKey("bridges.0.root_cert").doesNotContainKey("bridges.0.name");
    }

    private void remove(String... keys) {
        Map<String, String> removals = new HashMap<>();
        Stream.of(keys).forEach(key -> removals.put(BRIDGES + key, null));
        assertThat(node.revisions.commit("test", removals)).isCompleted();
        node.catchUp();
    }

    /** The previous release has the same rules for node-local keys and for secrets. */
    @Test
    void thePreviousReleaseAppliesOnlyTheKeyWithTheIndexAndMasksTheOthers() {
        Map<String, Entry> others = new HashMap<>(log.entries());

        assertThat(others.remove(BRIDGES + "0.password").value()).isEqualTo(Canonical.of("of b"));
        assertThat(others.keySet())
                .hasSize(2)
                .allMatch(new LocalKeys(List.of())::contains)
                .allMatch(KeyCatalog::isSecret);
    }
}

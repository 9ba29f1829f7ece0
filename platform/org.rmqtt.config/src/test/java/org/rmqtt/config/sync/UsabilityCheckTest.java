package org.rmqtt.config.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.TestCatalog;
import org.rmqtt.config.load.Problem;

/** A run-time change that this node could not use is refused, unless the problem existed before. */
class UsabilityCheckTest {
    private static final String GUARD = "org.rmqtt.guard";
    private static final String LISTED = "plugins.default_startups = ['rmqtt-guard']\n";

    @TempDir
    Path directory;

    private UsabilityCheck check;
    private boolean isStartedByHand;

    private void write(String main, String guard) throws IOException {
        Files.writeString(directory.resolve("rmqtt.toml"), "listener.tcp.a.addr = '127.0.0.1:1'\n" + main);
        Files.writeString(Files.createDirectories(directory.resolve("plugins")).resolve("rmqtt-guard.toml"), guard);
    }

    private ConfigStore start(String main, String guard) throws IOException {
        write(main, guard);
        Files.writeString(directory.resolve("present"), "");
        Path data = directory.resolve("data");
        ConfigFiles files = new ConfigFiles(directory.resolve("rmqtt.toml"), data, Map.of(), Map.of(), warning -> {});
        check = new UsabilityCheck(TestCatalog.with(null), files, plugin -> isStartedByHand);
        return new ConfigStore(check, data, file -> true);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            a missing file     | listed   | keys = 'present' | listed   | keys = 'absent'  | rmqtt-guard: absent does not exist
            no settings        | listed   | keys = 'present' | listed   | ""               | rmqtt-guard: keys is missing
            started by hand    | by hand  | keys = 'present' | by hand  | keys = 'absent'  | rmqtt-guard: absent does not exist
            a start            | stopped  | ""               | listed   | ""               | rmqtt-guard cannot start: keys is missing
            another problem    | listed   | keys = 'absent'  | listed   | keys = 'typo'    | rmqtt-guard: typo does not exist
            an empty name      | listed   | keys = 'present' | listed   | keys = 'present'; zones = [{name = ''}] | rmqtt-guard: zones.0.name is empty: it must be valid
            a start with one   | stopped  | ""               | listed   | keys = 'present'; zones = [{name = ''}] | rmqtt-guard cannot start: zones.0.name is empty: it must be valid
            another node       | listed   | keys = 'present' | listed   | keys = 'present'; node = '2' | rmqtt-guard: it is another node
            a configured start | stopped  | ""               | listed   | keys = 'present' |
            a stop             | listed   | keys = 'present' | by hand  | ""               |
            not running        | stopped  | keys = 'present' | stopped  | keys = 'absent'  |
            a repair           | listed   | keys = 'absent'  | listed   | keys = 'present' |
            an unrelated key   | listed   | ""               | listed   | priority = 1     |
            a moved table      | listed   | keys = 'present'; servers = [{ca = 'x'}] | listed | keys = 'present'; servers = [{name = 'a'}, {ca = 'x'}] |
            """)
    void anEdit(String name, String state, String before, String nextState, String after, String refusal)
            throws IOException {
        ConfigStore store = start(state.equals("listed") ? LISTED : "", before.replace(';', '\n'));

        isStartedByHand = nextState.equals("by hand");
        write(nextState.equals("listed") ? LISTED : "", after.replace(';', '\n'));

        assertThat(check.refusal(store.loaded(), store.resolve(check.files().texts()))
                        .orElse(null))
                .isEqualTo(refusal);
    }

    @Test
    void aRefusedChangeIsNotPersisted() throws IOException {
        ConfigStore store = start(LISTED, "keys = 'present'\n");

        assertThatThrownBy(() -> store.change(GUARD, Map.of("keys", "absent", "priority", 1)))
                .hasMessage("rmqtt-guard: absent does not exist");
        assertThatThrownBy(() -> store.change(GUARD, Collections.singletonMap("keys", null)))
                .hasMessage("rmqtt-guard: keys is missing");
        assertThatThrownBy(() -> store.change(Catalog.HTTP_PID, Map.of("cert", "absent", "key", "absent")))
                .hasMessageStartingWith("http.cert and http.key: absent cannot be read");
        assertThatThrownBy(() -> store.change(
                        Catalog.LISTENER_PID + "~tls.b",
                        Map.of("addr", "127.0.0.1:2", "cert", "absent", "key", "absent")))
                .hasMessageStartingWith("listener.tls.b: cert: ");

        assertThat(directory.resolve("plugins/rmqtt-guard.toml")).hasContent("keys = 'present'\n");
        assertThat(store.loaded().properties().get(GUARD)).isEqualTo(Map.of("keys", "present"));
    }

    @Test
    void anUnusableValueIsNotSavedForAStoppedPluginEither() throws IOException {
        ConfigStore store = start("", "# none\n");

        assertThatThrownBy(() -> store.change(GUARD, Map.of("zones.0.name", "")))
                .hasMessageStartingWith("zones.0.name is empty");
        assertThat(directory.resolve("plugins/rmqtt-guard.toml")).hasContent("# none\n");
    }

    @Test
    void anUnusableValueOfAnEarlierReleaseIsReportedButBlocksNeitherTheStartNorOtherChanges() throws IOException {
        ConfigStore store = start(LISTED, "keys = 'present'\nzones.0.name = ''\n");

        assertThat(store.loaded().isUsable()).isTrue();
        assertThat(store.loaded().problems())
                .filteredOn(Problem::isOversight)
                .singleElement()
                .satisfies(problem -> assertThat(problem.text()).contains("rmqtt-guard.toml:2: zones.0.name is empty"));
        store.change(GUARD, Map.of("zones.1.name", "b"));
        store.change(GUARD, Map.of("zones.0.name", "a"));
        assertThat(directory.resolve("plugins/rmqtt-guard.toml"))
                .hasContent("keys = 'present'\n\n[[zones]]\nname = \"a\"\n\n[[zones]]\nname = \"b\"\n");
    }

    @Test
    void aStartThatTheClusterHasCommittedIsAppliedSoThatTheNodeFailsClosed() throws IOException {
        ConfigStore store = start("", "keys = 'absent'\n");
        Map<String, Object> start = Map.of("default_startups", new String[] {"rmqtt-guard"});

        assertThatThrownBy(() -> store.check(Catalog.PLUGINS_PID, start)).hasMessageContaining("cannot start");
        store.change(Catalog.PLUGINS_PID, start);

        assertThat(store.loaded().started(check.catalog())).contains("rmqtt-guard");
    }
}

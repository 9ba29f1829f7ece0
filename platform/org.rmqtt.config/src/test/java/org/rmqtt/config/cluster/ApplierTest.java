package org.rmqtt.config.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.test.support.format.Stub;

/** Whether the cluster's value or the node's own one wins. */
class ApplierTest {
    @TempDir
    Path directory;

    private final Scope scope = new Scope();
    private final Map<String, Entry> entries = new HashMap<>();
    private Applier applier;
    private long version;

    private static final class Scope implements ConfigScope {
        private final Map<String, String> values = new HashMap<>(Map.of("a", "shipped"));
        private String refused = "";

        @Override
        public String name() {
            return "test";
        }

        @Override
        public Map<String, String> values() {
            return Map.copyOf(values);
        }

        @Override
        public void apply(Map<String, String> changes) throws IOException {
            if (changes.containsKey(refused)) {
                throw new IOException("read-only");
            }
            changes.forEach((key, value) -> values.compute(key, (same, old) -> value));
        }
    }

    @BeforeEach
    void restart() {
        applier = new Applier(directory);
        applier.apply(scope, version, entries, same -> same);
    }

    private void commit(String key, String value) {
        entries.put(key, new Entry(value, ++version, 1000));
        applier.apply(scope, version, entries, same -> same);
    }

    @Test
    void theLaterChangeWins() {
        commit("a", "cluster");
        scope.values.put("a", "by hand");
        restart();
        assertThat(scope.values).containsEntry("a", "by hand");
        commit("a", null);
        assertThat(scope.values).isEmpty();
    }

    @Test
    void aFileThatIsResetWhileTheNodeIsDownGetsTheClustersValueAgain() {
        commit("a", "first");
        commit("a", "second");
        scope.values.put("a", "shipped");
        restart();
        assertThat(scope.values).containsEntry("a", "second");
    }

    @Test
    void aFileThatIsResetWhileTheNodeRunsIsAnEditByHand() {
        commit("a", "cluster");
        scope.values.put("a", "shipped");
        applier.apply(scope, version, entries, same -> same);
        restart();
        assertThat(scope.values).containsEntry("a", "shipped");
    }

    @Test
    void aChangeThatFailsHoldsNoOtherBackAndIsRetried() {
        scope.refused = "a";
        commit("a", "cluster");
        commit("b", "cluster");
        assertThat(scope.values).isEqualTo(Map.of("a", "shipped", "b", "cluster"));
        assertThat(applier.failures()).isEqualTo(Map.of("test/a", "read-only"));
        scope.refused = "";
        applier.apply(scope, version, entries, same -> same);
        assertThat(scope.values).containsEntry("a", "cluster");
        assertThat(applier.failures()).isEmpty();
    }

    @Test
    void aChangeInThisNodesConsoleSurvivesAResetFile() {
        for (String value : new String[] {"first", "second"}) {
            scope.values.put("a", value);
            applier.apply(scope, version, entries, same -> same);
            commit("a", value);
        }
        scope.values.put("a", "shipped");
        restart();
        assertThat(scope.values).containsEntry("a", "second");
    }

    /** An earlier release would take the missing key for a reset, and put it back. */
    @Test
    void aWithdrawnValueThatTheScopeIgnoresIsRecordedAsAnEdit() {
        commit("b", "cluster");
        ConfigScope ignoring =
                Stub.of(ConfigScope.class, Map.of("name", "test", "values", Map.of(), "sharesWithdrawals", true));
        applier = new Applier(directory);
        for (int poll = 0; poll < 2; poll++) {
            if (!applier.isCurrent(ignoring, version)) {
                applier.apply(ignoring, version, entries, same -> same);
            }
        }

        scope.values.remove("b");
        restart();

        assertThat(scope.values).doesNotContainKey("b");
    }
}

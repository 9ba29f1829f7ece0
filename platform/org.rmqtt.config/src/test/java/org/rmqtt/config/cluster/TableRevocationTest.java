package org.rmqtt.config.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.config.SettingsLog.Change;

/** A pending change of a table finds it by name on each node. */
class TableRevocationTest {
    private static final Map<String, String> REQUESTER =
            Map.of("p/grants.0.name", "\"plant\"", "p/grants.0.in", "[\"#\"]");
    private static final Map<String, String> REORDERED =
            Map.of("p/grants.0.name", "\"shop\"", "p/grants.1.name", "\"plant\"", "p/grants.1.in", "[\"#\"]");
    private static final Map<String, String> WITHOUT = Map.of("p/grants.0.name", "\"shop\"");

    private static List<Change> requested(Change... changes) {
        return new TableNames(Map.of(), REQUESTER).withCompanions(List.of(changes));
    }

    @Test
    void aRemovalSparesAnotherTableAtItsIndex() {
        List<Change> removal = requested(
                new Change("settings/p/grants.0.name", "\"plant\"", null),
                new Change("settings/p/grants.0.in", "[\"#\"]", null));

        assertThat(TableNames.onNode(removal, REORDERED))
                .containsOnlyKeys("p/grants.1.name", "p/grants.1.in")
                .allSatisfy((key, value) -> assertThat(value).isNull());
        assertThat(TableNames.onNode(removal, WITHOUT)).isEmpty();
    }

    @Test
    void disablingAddsNoTable() {
        List<Change> disabling = requested(new Change("settings/p/grants.0.enable", null, "false"));

        assertThat(TableNames.onNode(disabling, REORDERED)).isEqualTo(Map.of("p/grants.1.enable", "false"));
        assertThat(TableNames.onNode(disabling, WITHOUT)).isEmpty();
    }
}

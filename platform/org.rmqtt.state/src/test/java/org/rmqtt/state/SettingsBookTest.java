package org.rmqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.api.config.SettingsLog.Entry;

/** The cluster configuration in the replicated state. */
class SettingsBookTest {
    private static final StateObserver NOBODY = new StateObserver() {};

    private final BrokerState state = new BrokerState(NOBODY, BrokerState.LEVEL);
    private long index;

    private CommandReply set(long id, String key, String value) {
        return state.apply(++index, new Command.Configure(id, "ada", List.of(new Change(key, null, value)), 1000));
    }

    private void raise(int level) {
        state.apply(++index, new Command.NodeUp(1, 1, 1, BrokerState.LEVEL, 0, 100));
        state.apply(++index, new Command.SetLevel(level));
    }

    @Test
    void level3HasNoConfiguration() {
        raise(BrokerState.KEEPS_INBOXES);
        assertThat(set(1, "a", "1")).isEqualTo(new CommandReply.Refused(CommandReply.Reason.NOT_APPLICABLE));
    }

    @Test
    void aRepeatedCommandDoesNotUndoALaterOne() {
        raise(BrokerState.SHARES_SETTINGS);
        set(1, "a", "1");
        set(2, "a", "2");
        assertThat(set(1, "a", "1")).isEqualTo(new CommandReply.Configured(1));
        assertThat(state.settings().entries().get("a").value()).isEqualTo("2");
    }

    @Test
    void aSnapshotHasValuesRemovalsAndTheLatestRevisions() throws IOException {
        raise(BrokerState.SHARES_SETTINGS);
        for (int id = 1; id <= SettingsBook.MAX_REVISIONS + 5; id++) {
            set(id, "key" + id, id % 2 == 0 ? null : "");
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateImage image = state.capture()) {
            set(999, "later", "x");
            image.writeTo(bytes);
        }
        SettingsBook read = BrokerState.read(new ByteArrayInputStream(bytes.toByteArray()), NOBODY)
                .settings();
        assertThat(read.version()).isEqualTo(SettingsBook.MAX_REVISIONS + 5);
        assertThat(read.history())
                .hasSize(SettingsBook.MAX_REVISIONS)
                .endsWith(state.settings().history().get(SettingsBook.MAX_REVISIONS - 2));
        assertThat(read.entries())
                .hasSize(SettingsBook.MAX_REVISIONS + 5)
                .containsEntry("key1", new Entry("", 1, 1000))
                .containsEntry("key2", new Entry(null, 2, 1000));
    }

    @Test
    void aFullConfigurationStillAcceptsRemovals() {
        raise(BrokerState.SHARES_SETTINGS);
        set(1, "a", "x".repeat(SettingsBook.MAX_CHARS - 1));
        assertThat(set(2, "b", "x")).isEqualTo(new CommandReply.Refused(CommandReply.Reason.FULL));
        assertThat(set(3, "users/eve", null)).isEqualTo(new CommandReply.Configured(2));
    }
}

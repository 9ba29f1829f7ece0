package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.bridge.mqtt.RetainedConflicts.Verdict;

class RetainedConflictsTest {
    private static final long CHANGE = 100;
    private static final long ANSWER_MILLIS = 1000;

    private final RetainedConflicts conflicts = new RetainedConflicts();
    private final List<String> actions = new ArrayList<>();

    private boolean add(String topic, boolean isDeletion) {
        return conflicts.add(topic, CHANGE, isDeletion, () -> actions.add("fetch " + topic));
    }

    private boolean advance(long now, long acknowledged) {
        return conflicts.advance(
                now, ANSWER_MILLIS, millis -> millis <= acknowledged, topic -> actions.add("delete " + topic));
    }

    @Test
    void theServerIsAskedOnlyOnceItHasTheLocalChange() {
        add("a", false);
        assertThat(advance(200, CHANGE - 1)).isFalse();
        assertThat(conflicts.received("a", CHANGE)).isEqualTo(Verdict.UNDECIDED);
        assertThat(actions).isEmpty();

        assertThat(advance(300, CHANGE)).isFalse();
        assertThat(conflicts.received("a", CHANGE)).isEqualTo(Verdict.ANSWER);
        assertThat(conflicts.received("a", CHANGE)).isEqualTo(Verdict.VALID);
        assertThat(conflicts.received("a", CHANGE + 1)).isEqualTo(Verdict.UNDECIDED);
        assertThat(advance(400, CHANGE)).isTrue();
        assertThat(actions).containsExactly("fetch a");
    }

    @Test
    void aDeletionAppliesOnlyIfTheServerHasNoValue() {
        List.of("newer", "older").forEach(topic -> add(topic, true));
        advance(200, CHANGE);
        assertThat(conflicts.received("older", CHANGE)).isEqualTo(Verdict.ANSWER);
        assertThat(advance(201 + ANSWER_MILLIS, CHANGE)).isTrue();
        assertThat(actions).containsExactlyInAnyOrder("fetch newer", "fetch older", "delete newer");
    }

    @Test
    void aFurtherChangeOrANewConnectionRepeatsTheFetch() {
        add("a", true);
        advance(200, CHANGE);
        conflicts.sent("a", 250);
        assertThat(conflicts.received("a", 250)).isEqualTo(Verdict.UNDECIDED);
        advance(300, 250);
        conflicts.reconnected();
        advance(400, 250);
        assertThat(advance(401 + ANSWER_MILLIS, 250)).isTrue();
        assertThat(actions).containsExactly("fetch a", "fetch a", "fetch a");
    }

    @Test
    void conflictsAreBounded() {
        String prefix = "x".repeat(60_000);
        int added = 0;
        while (added < 1000 && add(prefix + added, false)) {
            added++;
        }
        assertThat(added).isBetween(1, 100);
    }
}

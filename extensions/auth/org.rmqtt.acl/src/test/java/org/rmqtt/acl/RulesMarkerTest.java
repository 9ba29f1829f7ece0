package org.rmqtt.acl;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RulesMarkerTest {
    @TempDir
    Path data;

    private RulesMarker start(boolean hasRules) {
        RulesMarker marker = new RulesMarker(data);
        marker.configure(hasRules);
        return marker;
    }

    @Test
    void rulesThatAreLostBetweenTwoRunsRaiseAnAlarmUntilTheyReturn() {
        assertThat(start(false).conditions()).isEmpty();
        start(true);
        start(false).configure(false);

        RulesMarker marker = start(false);
        assertThat(marker.conditions()).singleElement().asString().contains("rmqtt-acl.toml");
        marker.configure(true);
        assertThat(marker.conditions()).isEmpty();
    }

    @Test
    void aRemovalFromARunningNodeIsDeliberate() {
        start(true).configure(false);

        assertThat(start(false).conditions()).isEmpty();
    }
}

package org.rmqtt.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.DropView;

class DropHistoryTest {
    private final DropHistory history = new DropHistory();

    @Test
    void aFloodOfClientIdsDisplacesOnlyRecordsOfItsOwnCause() {
        history.add("pump", DropCause.SESSION_EXPIRED, new DropTally(3, "t", 1));
        String padding = "x".repeat(10_000);
        for (int i = 0; i < 1000; i++) {
            history.add(padding + i, DropCause.REFUSED, new DropTally(1, "t", 2));
        }
        assertThat(history.largest(0, 2000))
                .extracting(DropView::clientId)
                .hasSizeLessThan(110)
                .startsWith("pump")
                .endsWith(padding + 999);
    }

    @Test
    void aCountedDropDoesNotHideThatTheNumberOfOthersIsUnknown() {
        history.addUncounted("pump", DropCause.STORAGE_FAILURE, 1);
        history.add("pump", DropCause.STORAGE_FAILURE, new DropTally(1, "t", 2));
        history.add("pump", DropCause.QUEUE_FULL, new DropTally(3, "t", 3));
        assertThat(history.view("pump", Map.of()).orElseThrow().causes())
                .extracting(DropView.Cause::count)
                .containsExactly(3L, 0L);
    }

    @Test
    void theSessionsOfAClientAddUp() {
        history.add("pump", DropCause.QUEUE_FULL, new DropTally(1, "a", 1));
        history.add("pump", DropCause.QUEUE_FULL, new DropTally(2, "b", 2));
        DropView view = history.view("pump", Map.of(DropCause.QUEUE_FULL, new DropTally(4, null, 3)))
                .orElseThrow();
        assertThat(view.total()).isEqualTo(7);
        assertThat(view.lastTopic()).isEqualTo("b");
        assertThat(history.largest(3, 10)).isEmpty();
    }
}

package org.rmqtt.core.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LaneWindowTest {
    private final LaneWindow window = new LaneWindow(0);
    private long millis;

    /** Floods a receiver for a second, and returns the backlog in milliseconds of its work. */
    private int backlogMillis(int itemsPerMilli, int size) {
        int inFlight = 0;
        for (int i = 0; i < 1000; i++) {
            window.advance(TimeUnit.MILLISECONDS.toNanos(++millis));
            for (int left = itemsPerMilli; left > 0 && inFlight > 0; left--, inFlight--) {
                window.onAccepted(size);
            }
            while (!window.isExceededBy(inFlight, (long) inFlight * size)) {
                inFlight++;
            }
        }
        return inFlight / itemsPerMilli;
    }

    @Test
    void theBacklogFollowsTheSpeedOfTheReceiver() {
        assertThat(backlogMillis(500, 100)).isBetween(150, 250);
        assertThat(backlogMillis(1, 1 << 20)).isBetween(150, 250);
        assertThat(backlogMillis(1, 100)).isBetween(150, 250);
    }
}

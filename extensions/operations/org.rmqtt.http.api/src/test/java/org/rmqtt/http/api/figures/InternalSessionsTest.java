package org.rmqtt.http.api.figures;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class InternalSessionsTest {
    private List<Boolean> found = List.of(true, false);
    private long now;
    private final InternalSessions internal =
            new InternalSessions(() -> CompletableFuture.completedFuture(found), () -> now);

    private List<Long> shown(long sessions, long connections) {
        Map<String, Long> stats = new HashMap<>(Map.of("sessions.count", sessions, "connections.count", connections));
        internal.subtractFrom(stats);
        return List.of(stats.get("sessions.count"), stats.get("connections.count"));
    }

    @Test
    void theyAreSubtractedButNeverBelowZero() {
        assertThat(shown(5, 3)).containsExactly(3L, 2L);
        assertThat(shown(1, 0)).containsExactly(0L, 0L);
    }

    @Test
    void manySessionsAreScannedLessOften() {
        shown(100_000, 0);
        found = List.of();
        now += TimeUnit.SECONDS.toNanos(99);
        assertThat(shown(100_000, 0)).containsExactly(99_998L, 0L);
        now += TimeUnit.SECONDS.toNanos(1);
        assertThat(shown(100_000, 0)).containsExactly(100_000L, 0L);
    }
}

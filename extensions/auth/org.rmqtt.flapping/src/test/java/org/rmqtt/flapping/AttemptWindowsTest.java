package org.rmqtt.flapping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.flapping.AttemptWindows.Verdict.BAN_PENDING;
import static org.rmqtt.flapping.AttemptWindows.Verdict.BELOW_LIMIT;
import static org.rmqtt.flapping.AttemptWindows.Verdict.LIMIT_REACHED;

import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.access.Ban;

class AttemptWindowsTest {
    private static final Rule THREE_A_SECOND =
            new Rule(Ban.Kind.CLIENTID, 3, Duration.ofSeconds(1), Duration.ofMillis(1), client -> false);

    private final AttemptWindows windows = new AttemptWindows();

    private List<AttemptWindows.Verdict> attempts(String key, long... times) {
        return LongStream.of(times)
                .mapToObj(time -> windows.count(key, THREE_A_SECOND, 2, time))
                .toList();
    }

    @Test
    void theWindowSlides() {
        assertThat(attempts("a", 0, 900, 1100, 1200))
                .containsExactly(BELOW_LIMIT, BELOW_LIMIT, BELOW_LIMIT, LIMIT_REACHED);
    }

    @Test
    void aSteadyRateBelowTheLimitIsNeverBanned() {
        assertThat(attempts("a", LongStream.range(0, 100).map(i -> i * 500).toArray()))
                .containsOnly(BELOW_LIMIT);
    }

    @Test
    void aKeyIsBannedOnceAndThenStartsFromZero() {
        assertThat(attempts("a", 0, 1, 2, 3)).containsExactly(BELOW_LIMIT, BELOW_LIMIT, LIMIT_REACHED, BAN_PENDING);
        windows.reset("a");
        assertThat(attempts("a", 4, 5, 6)).containsExactly(BELOW_LIMIT, BELOW_LIMIT, LIMIT_REACHED);
    }

    @Test
    void aFullTableEvictsTheKeyThatWasUsedLeastRecently() {
        attempts("busy", 0);
        attempts("quiet", 1);
        attempts("busy", 2);
        attempts("new", 3);

        assertThat(attempts("busy", 4)).containsExactly(LIMIT_REACHED);
        assertThat(windows.evicted()).isEqualTo(1);
    }

    @Test
    void expiredWindowsAreRemovedWithoutCountingAsEvicted() {
        attempts("a", 0);
        attempts("b", 1);
        attempts("c", 5000);

        assertThat(windows.size()).isEqualTo(1);
        assertThat(windows.evicted()).isZero();
    }

    @Test
    void longKeysAreBoundedInBytes() {
        String prefix = "x".repeat(1000);
        for (int i = 0; i < 20_000; i++) {
            windows.count(prefix + i, THREE_A_SECOND, Integer.MAX_VALUE, 0);
        }

        assertThat(windows.size()).isBetween(10_000, AttemptWindows.MAX_BYTES / 2000);
    }
}

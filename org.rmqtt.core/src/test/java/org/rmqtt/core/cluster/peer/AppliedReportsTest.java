package org.rmqtt.core.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.loop.ManualLoop;

class AppliedReportsTest {
    private static final long HOUR = 3_600_000;

    private final Set<Long> silent = new HashSet<>();
    private long nowNanos;
    private final AppliedReports reports =
            new AppliedReports(() -> nowNanos, node -> true, node -> !silent.contains(node));
    private final List<String> told = new ArrayList<>();
    private final ManualLoop loop = new ManualLoop();

    private void await(long index, long millis) {
        reports.whenAll(List.of(2L, 3L), index, loop, () -> told.add("at " + index), millis, () -> told.add("late"));
    }

    private void advance(long millis) {
        nowNanos += TimeUnit.MILLISECONDS.toNanos(millis);
        loop.reach(millis);
    }

    @Test
    void theSlowestNodeSaysWhoGoesOn() {
        await(7, HOUR);
        await(5, HOUR);
        await(9, HOUR);
        reports.applied(2, 9);
        assertThat(told).isEmpty();
        reports.applied(3, 7);
        assertThat(told).containsExactly("at 5", "at 7");
        reports.gone(3);
        assertThat(told).containsExactly("at 5", "at 7", "at 9");
    }

    @Test
    void aSilentNodeIsWaitedForOnlyWhenItAnswersAgain() {
        reports.applied(2, 9);
        await(5, HOUR);
        silent.add(3L);
        advance(1500);
        await(6, HOUR);
        silent.clear();
        await(7, HOUR);
        assertThat(told).containsExactly("at 5", "at 6");
    }

    @Test
    void anUnreachableNodeIsAwaitedWhileItsHeartbeatsArrive() {
        reports.applied(2, 9);
        silent.add(3L);
        await(5, HOUR);
        for (int second = 0; second < 4; second++) {
            advance(1000);
            reports.applied(3, 4);
        }
        assertThat(told).isEmpty();
        assertThat(reports.isAppliedEverywhere(5)).isFalse();

        advance(1500);
        assertThat(told).containsExactly("at 5");
    }

    @Test
    void oneTimerEndsThoseWhoseTimeHasPassed() {
        await(5, 0);
        await(6, 0);
        await(7, HOUR);
        assertThat(loop.timers()).isOne();
        loop.reach(Long.MAX_VALUE);
        assertThat(told).containsExactly("late", "at 5", "late", "at 6");
        assertThat(loop.timers()).isOne();
    }
}

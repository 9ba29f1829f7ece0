package org.rmqtt.core.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.connection.SessionLoop;

class AppliedReportsTest {
    private static final long HOUR = 3_600_000;

    private final Set<Long> silent = new HashSet<>();
    private final AppliedReports reports = new AppliedReports(silent::contains);
    private final List<String> told = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();

    private final SessionLoop loop = new SessionLoop() {
        @Override
        public int index() {
            return 0;
        }

        @Override
        public boolean isInside() {
            return true;
        }

        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void schedule(Runnable task, long delay, TimeUnit unit) {
            timers.add(task);
        }

        @Override
        public <T> T unwrap(Class<T> type) {
            return type.cast(this);
        }
    };

    private void await(long index, long millis) {
        reports.whenAll(List.of(2L, 3L), index, loop, () -> told.add("at " + index), millis, () -> told.add("late"));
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
        reports.check();
        await(6, HOUR);
        silent.clear();
        await(7, HOUR);
        assertThat(told).containsExactly("at 5", "at 6");
    }

    @Test
    void oneTimerEndsThoseWhoseTimeHasPassed() {
        await(5, 0);
        await(6, 0);
        await(7, HOUR);
        assertThat(timers).hasSize(1);
        timers.remove(0).run();
        assertThat(told).containsExactly("late", "at 5", "late", "at 6");
        assertThat(timers).hasSize(1);
    }
}

package org.rmqtt.core.limits.budget;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.loop.ManualLoop;

class HandoffWindowTest {
    private static final long WARM_NANOS_PER_STEP = 50;
    private static final long COLD_NANOS_PER_STEP = 2500;

    private final ManualLoop target = ManualLoop.queueing();
    private long nanos;
    private final SeededEnvironment env = new SeededEnvironment(1) {
        @Override
        public long nanoTime() {
            return nanos;
        }
    };
    private final WorkBudget budget = new WorkBudget(env, target, () -> false);
    private final HandoffWindow window = new HandoffWindow(env, target, budget);

    /** Fills the window, and returns how long the target takes for that. */
    private long turn(long nanosPerStep) {
        long before = window.addedSteps();
        while (!window.isFull()) {
            window.add(1);
        }
        window.opened(window.addedSteps());
        long duration = (window.addedSteps() - before) * nanosPerStep;
        nanos += duration;
        assertThat(window.isFull()).as("before the target has polled").isTrue();
        target.reach(1);
        target.runTasks();
        return duration;
    }

    private long[] turns(long nanosPerStep) {
        return LongStream.range(0, 10).map(i -> turn(nanosPerStep)).toArray();
    }

    @Test
    void aSlowTargetHasShortTurnsFromTheStart() {
        assertThat(LongStream.of(turns(COLD_NANOS_PER_STEP)).max().orElseThrow())
                .isLessThanOrEqualTo(HandoffWindow.TURN_NANOS + COLD_NANOS_PER_STEP);
    }

    @Test
    void aFastTargetGetsWholeRounds() {
        turns(WARM_NANOS_PER_STEP);

        assertThat(turn(WARM_NANOS_PER_STEP) / WARM_NANOS_PER_STEP).isEqualTo(budget.roundSteps() + 1);
    }

    @Test
    void aTargetThatSlowsDownHasOneLongTurn() {
        turns(WARM_NANOS_PER_STEP);
        turn(COLD_NANOS_PER_STEP);

        assertThat(turn(COLD_NANOS_PER_STEP)).isLessThanOrEqualTo(HandoffWindow.TURN_NANOS + COLD_NANOS_PER_STEP);
    }
}

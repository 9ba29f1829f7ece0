package org.rmqtt.core.limits.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;

class MemoryBudgetTest {
    private static final int MESSAGE = 1000;

    private final MemoryBudget budget = new MemoryBudget(SystemEnvironment.INSTANCE, 8_000_000);

    /** Each holder in turn takes one more message until nobody may. */
    private long[] fill(int holders) {
        long[] held = new long[holders];
        boolean any = true;
        while (any) {
            any = false;
            for (int i = 0; i < holders; i++) {
                if (budget.admits(held[i], MESSAGE, 1)) {
                    held[i] += MESSAGE;
                    budget.add(Holder.SESSIONS, MESSAGE);
                    any = true;
                }
            }
        }
        return held;
    }

    @Test
    void oneHeavyHolderLeavesAsMuchAsItHas() {
        assertThat(fill(1)).containsExactly(3_500_000);
    }

    @Test
    void tenHeavyHoldersHaveTheSameAndLeaveAsMuch() {
        long each = 7_000_000 / 11 / MESSAGE * MESSAGE;
        assertThat(LongStream.of(fill(10))).allMatch(held -> held == each || held == each + MESSAGE);
        assertThat(budget.free()).isBetween(each - 10 * MESSAGE, each + MESSAGE);
    }

    @Test
    void whatNeedNotWaitHasAReserve() {
        budget.add(Holder.RETAINED, 7_000_000);
        assertThat(budget.admits(0, 1, 1)).isFalse();
        assertThat(budget.admitsAtOnce(0, 500_000)).isTrue();
        assertThat(budget.admitsAtOnce(0, 500_001)).isFalse();
    }

    @Test
    void aSmallerLimitHoldsFromTheNextMessageOn() {
        budget.add(Holder.SESSIONS, 1_000_000);
        assertThat(budget.admits(1_000_000, MESSAGE, 1)).isTrue();
        budget.setLimit(2_000_000);
        assertThat(budget.admits(1_000_000, MESSAGE, 1)).isFalse();
    }

    @Test
    void eachRefusalIsCounted() {
        Counters counters = new Counters(SystemEnvironment.INSTANCE, 1);
        budget.notices().countIn(counters);
        IntStream.range(0, 5).forEach(i -> budget.notices().dropped("client"));
        budget.notices().notRetained("topic", "client");
        budget.notices().notDelayed("client");
        assertThat(counters.sum(Counter.DROPPED_MEMORY)).isEqualTo(5);
        assertThat(counters.sum(Counter.RETAINED_REFUSED_MEMORY)).isEqualTo(1);
        assertThat(counters.sum(Counter.DELAYED_REFUSED_MEMORY)).isEqualTo(1);
    }

    @Test
    void aSmallWillIsTakenWhateverSessionsHold() {
        fill(100);
        assertThat(budget.admitsWill(MESSAGE)).isTrue();
        budget.add(Holder.WILLS, 1_000_000);
        assertThat(budget.admitsWill(MESSAGE)).isFalse();
    }
}

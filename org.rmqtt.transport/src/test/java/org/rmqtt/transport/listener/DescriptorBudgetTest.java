package org.rmqtt.transport.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DescriptorBudgetTest {
    private final List<Runnable> samples = new ArrayList<>();
    private long open = 200;
    private long nowNanos;
    private final DescriptorBudget budget = new DescriptorBudget(1024, () -> open, samples::add, 0);

    private void acceptAll(boolean canEvict) {
        while (open < 1024 && budget.tryAcquire(nowNanos, () -> canEvict)) {
            open++;
        }
    }

    @Test
    void socketsLeaveAReserve() {
        acceptAll(false);
        assertThat(open).isEqualTo(1024 - 128);
        assertThat(budget.refusal()).contains("1024 file descriptors", "696 connections");
        assertThat(samples).isEmpty();
    }

    @Test
    void evictedSocketsThatAreStillOpenLeaveHalfOfIt() {
        acceptAll(true);
        assertThat(open).isEqualTo(1024 - 64);
    }

    @Test
    void closedSocketsRestoreWhatFilesHaveUsedOfTheReserve() {
        acceptAll(false);
        open += 100;
        nowNanos += TimeUnit.SECONDS.toNanos(1);
        acceptAll(false);
        acceptAll(false);
        assertThat(samples).hasSize(1);
        samples.get(0).run();
        for (int i = 0; i < 300; i++) {
            budget.release();
            open--;
        }
        acceptAll(false);
        assertThat(open).isEqualTo(1024 - 128);
    }
}

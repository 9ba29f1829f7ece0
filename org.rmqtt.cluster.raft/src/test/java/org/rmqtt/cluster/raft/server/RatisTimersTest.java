package org.rmqtt.cluster.raft.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.util.TimeDuration;
import org.apache.ratis.util.TimeoutExecutor;
import org.junit.jupiter.api.Test;

class RatisTimersTest {
    @Test
    void theThreadsTerminateAndLaterTimeoutsStillRun() throws Exception {
        List<Thread> threads = runOnEachTimer();

        RatisTimers.stop();

        for (Thread thread : threads) {
            thread.join();
        }
        assertThat(runOnEachTimer()).doesNotContainAnyElementsOf(threads);
    }

    private static List<Thread> runOnEachTimer() throws Exception {
        List<Thread> threads = new ArrayList<>();
        for (int i = 0; i < TimeoutExecutor.MAXIMUM_POOL_SIZE; i++) {
            CompletableFuture<Thread> thread = new CompletableFuture<>();
            TimeoutExecutor.getInstance()
                    .<RuntimeException>onTimeout(
                            TimeDuration.ZERO,
                            () -> thread.complete(Thread.currentThread()),
                            thread::completeExceptionally);
            threads.add(thread.get());
        }
        return threads;
    }
}

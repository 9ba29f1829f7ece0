package org.rmqtt.core.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SystemEnvironmentTest {
    private static final long NEVER_MILLIS = TimeUnit.DAYS.toMillis(1);

    @Test
    void aPendingTaskDoesNotKeepAStoppedTimerAlive() throws Exception {
        SystemEnvironment env = new SystemEnvironment();
        Future<?> pending = env.schedule(() -> {}, NEVER_MILLIS);
        CompletableFuture<Thread> thread = new CompletableFuture<>();
        var unused = env.schedule(() -> thread.complete(Thread.currentThread()), 0);
        Thread timer = thread.get();

        env.stopTimer();

        assertThat(pending).isCancelled();
        timer.join();
    }
}

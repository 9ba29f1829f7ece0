package org.rmqtt.core.loop;

import java.lang.management.ManagementFactory;
import java.lang.management.RuntimeMXBean;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.rmqtt.core.env.Environment;

/** The clocks, randomness and threads of the JVM. */
public final class SystemEnvironment implements Environment {
    /** The instance for users without a lifecycle. Its timer is never stopped. */
    public static final Environment INSTANCE = new SystemEnvironment();

    private static final long TIMER_IDLE_SECONDS = 10;

    private final ScheduledThreadPoolExecutor timer = newPool("rmqtt-timer", 1);

    /** Creates an environment with its own timer, for an owner that calls {@link #stopTimer}. */
    public SystemEnvironment() {
        // an idle thread would keep the classes of a stopped bundle alive
        timer.setKeepAliveTime(TIMER_IDLE_SECONDS, TimeUnit.SECONDS);
        timer.allowCoreThreadTimeOut(true);
    }

    /** Discards the scheduled tasks and all later ones. The timer thread terminates after its current task. */
    public void stopTimer() {
        timer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        timer.shutdown();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public long currentTimeMillis() {
        return System.currentTimeMillis();
    }

    @Override
    public long launchClockMillis() {
        RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
        return runtime.getStartTime() + runtime.getUptime();
    }

    @Override
    public long randomLong() {
        return ThreadLocalRandom.current().nextLong();
    }

    @Override
    public UUID randomUuid() {
        return UUID.randomUUID();
    }

    @Override
    public long maxHeapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    @Override
    public ScheduledExecutorService newExecutor(String name, int threads) {
        return newPool(name, threads);
    }

    private static ScheduledThreadPoolExecutor newPool(String name, int threads) {
        ScheduledThreadPoolExecutor pool = new ScheduledThreadPoolExecutor(
                threads,
                task -> {
                    Thread thread = new Thread(task, name);
                    thread.setDaemon(true);
                    return thread;
                },
                new ThreadPoolExecutor.DiscardPolicy());
        pool.setRemoveOnCancelPolicy(true);
        return pool;
    }

    @Override
    public Future<?> schedule(Runnable task, long delayMillis) {
        return timer.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public boolean await(CompletableFuture<?> future, long timeoutMillis) {
        try {
            future.handle((result, failure) -> true).get(timeoutMillis, TimeUnit.MILLISECONDS);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        }
    }

    @Override
    public <T> T join(CompletableFuture<T> future) {
        return future.join();
    }
}

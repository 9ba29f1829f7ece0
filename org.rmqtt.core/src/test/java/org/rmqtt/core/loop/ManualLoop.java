package org.rmqtt.core.loop;

import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.connection.SessionLoop;

/** A loop on the thread of a test: it runs tasks at once, and timers when the test says that their time has come. */
public final class ManualLoop implements SessionLoop {
    private record Timer(long delayMillis, Runnable task) {}

    private final List<Timer> timers = new ArrayList<>();

    /** Null if tasks run at once. */
    private Deque<Runnable> tasks;

    private int index;

    /** A loop whose tasks wait for {@link #runTasks}. */
    public static ManualLoop queueing() {
        return queueing(0);
    }

    /** The same for one of several loops. Other threads may add tasks. */
    public static ManualLoop queueing(int index) {
        ManualLoop loop = new ManualLoop();
        loop.index = index;
        loop.tasks = new ConcurrentLinkedDeque<>();
        return loop;
    }

    /** Runs the queued tasks, and those that they add. */
    public void runTasks() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    /** Runs the timers that there are now with no longer a delay than this. */
    public void reach(long millis) {
        for (Timer due :
                timers.stream().filter(timer -> timer.delayMillis() <= millis).toList()) {
            timers.remove(due);
            due.task().run();
        }
    }

    /** Whether it has no task, and no timer with at most this delay. */
    public boolean isIdle(long millis) {
        return tasks.isEmpty() && timers.stream().allMatch(timer -> timer.delayMillis() > millis);
    }

    /** How many timers have not run. */
    public int timers() {
        return timers.size();
    }

    @Override
    public int index() {
        return index;
    }

    @Override
    public boolean isInside() {
        return true;
    }

    @Override
    public void execute(Runnable task) {
        if (tasks == null) {
            task.run();
        } else {
            tasks.add(task);
        }
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        timers.add(new Timer(unit.toMillis(delay), task));
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        return type.cast(this);
    }
}

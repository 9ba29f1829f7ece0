package org.rmqtt.simulator.kernel;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.connection.SessionLoop;

/** A session loop. As with Netty, each turn reads input first and then runs tasks. */
public final class SimLoop implements SessionLoop {
    private final int index;
    private final SimExecutor thread;
    private Queue<Runnable> input = new ArrayDeque<>();
    private final List<Runnable> afterInput = new ArrayList<>();

    SimLoop(SimProcess process, int index) {
        this.index = index;
        this.thread = new SimExecutor(process, "loop-" + index, false) {
            @Override
            public boolean isIdle() {
                return super.isIdle() && input.isEmpty() && afterInput.isEmpty();
            }

            @Override
            void beginTurn() {
                tasks.addAll(afterInput);
                afterInput.clear();
                if (!input.isEmpty()) {
                    Queue<Runnable> ready = input;
                    input = new ArrayDeque<>();
                    ready.forEach(Runnable::run);
                }
            }
        };
    }

    /** The thread of the loop. */
    public SimExecutor thread() {
        return thread;
    }

    /** Something has arrived on a socket of this loop. */
    public void input(Runnable read) {
        if (thread.process.isAlive()) {
            input.add(read);
            thread.wake();
        }
    }

    @Override
    public int index() {
        return index;
    }

    @Override
    public boolean isInside() {
        return thread.scheduler.current == thread;
    }

    @Override
    public void execute(Runnable task) {
        thread.execute(task);
    }

    @Override
    public void schedule(Runnable task, long delay, TimeUnit unit) {
        if (delay > 0) {
            thread.later(task, unit.toNanos(delay));
        } else {
            afterInput.add(task);
            thread.wake();
        }
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        return type.cast(this);
    }
}

package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SessionLoops;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.loop.ManualLoop;
import org.rmqtt.topic.tree.TopicTrees;

/** A broker with a small work budget, whose two loops take their turns when the test says so. Its clock stands still. */
public final class SteppedNode implements SessionLoops, AutoCloseable {
    /** The steps of a round. */
    public static final int ROUND = 2048;

    private static final int MAX_TURNS = 100_000;

    public final Broker broker;

    private final List<ManualLoop> loops = List.of(ManualLoop.queueing(0), ManualLoop.queueing(1));
    private ManualLoop current = loops.get(0);
    private final AtomicLong nanos = new AtomicLong();

    SteppedNode() {
        this(Runtime.getRuntime().maxMemory());
    }

    public SteppedNode(long heapBytes) {
        SeededEnvironment env = new SeededEnvironment(1) {
            @Override
            public long nanoTime() {
                return nanos.get();
            }

            @Override
            public long maxHeapBytes() {
                return heapBytes;
            }

            @Override
            public int batchLimit(int standard) {
                return Math.max(1, standard / 8);
            }
        };
        broker = new Broker(env, 1, this, new TopicTrees());
    }

    /** One turn of one loop: input and short timers, then all tasks. */
    void turn(int loop) {
        current = loops.get(loop);
        current.reach(1);
        current.runTasks();
    }

    long nanoTime() {
        return nanos.get();
    }

    void turn() {
        turn(0);
        turn(1);
    }

    /** Moves the clock, and runs the timers with at most this delay. */
    public void elapse(long millis) {
        nanos.addAndGet(TimeUnit.MILLISECONDS.toNanos(millis));
        loops.forEach(loop -> loop.reach(millis));
    }

    /** Returns how many turns it took. */
    int runUntil(BooleanSupplier condition) {
        int turns = 0;
        for (; !condition.getAsBoolean(); turns++) {
            assertThat(turns).as("turns").isLessThan(MAX_TURNS);
            turn();
        }
        return turns;
    }

    /** Runs until no loop has anything to do, and returns how many turns that took. */
    public int settle() {
        return runUntil(() -> loops.stream().allMatch(loop -> loop.isIdle(1)));
    }

    /** Runs until a counter has reached a total, and returns its largest increase in one turn. */
    public int peakPerTurn(IntSupplier counter, int total) {
        int peak = 0;
        for (int turns = 0, before = 0; before < total; turns++) {
            assertThat(turns).as("turns").isLessThan(MAX_TURNS);
            turn();
            int now = counter.getAsInt();
            peak = Math.max(peak, now - before);
            before = now;
        }
        return peak;
    }

    @Override
    public List<SessionLoop> all() {
        return List.copyOf(loops);
    }

    @Override
    public SessionLoop current() {
        return current;
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        return type.cast(this);
    }

    @Override
    public String mechanism() {
        return "stepped";
    }

    @Override
    public void close() {
        broker.cluster().close();
        broker.events().close();
    }
}

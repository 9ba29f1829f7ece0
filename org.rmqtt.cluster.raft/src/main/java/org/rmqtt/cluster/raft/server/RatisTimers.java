package org.rmqtt.cluster.raft.server;

import java.lang.reflect.Field;
import java.util.List;
import java.util.Timer;
import org.apache.ratis.util.MemoizedSupplier;
import org.apache.ratis.util.TimeoutTimer;

/** The timers that all Ratis servers of a class loader share. Ratis never stops their threads, which keep that loader alive. */
public final class RatisTimers {
    private RatisTimers() {}

    /** Stops the timers and discards their tasks, so no server may be running. Ratis creates new timers for the next server. */
    public static void stop() {
        try {
            Field timers = TimeoutTimer.class.getDeclaredField("timers");
            Field value = MemoizedSupplier.class.getSuperclass().getDeclaredField("value");
            timers.setAccessible(true);
            value.setAccessible(true);
            for (Object supplier : (List<?>) timers.get(TimeoutTimer.getInstance())) {
                if (value.get(supplier) instanceof Timer timer) {
                    value.set(supplier, null);
                    timer.cancel();
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("unsupported version of Ratis", e);
        }
    }
}

package org.rmqtt.core.client;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.connection.SessionLoop;

/**
 * Polls the congested resources of one loop, and lends light publishers a reserve beyond their limits. All waiters are checked
 * together, so that the first to resume cannot use up the room before the others have seen it. Confined to the loop.
 */
final class BackpressureWaits {
    static final int RESERVE_BYTES = 1024 * 1024;

    /** Long lists are polled less often. */
    private static final int CHECKS_PER_MILLI = 1000;

    private final SessionLoop loop;
    private final long pollMillis;
    private List<Wait> waits = new ArrayList<>();
    private int lent;

    private record Wait(BooleanSupplier isCongested, Runnable then) {}

    BackpressureWaits(SessionLoop loop, long pollMillis) {
        this.loop = loop;
        this.pollMillis = pollMillis;
    }

    /** Lends bytes until the congestion ends; false if the reserve is used up. */
    boolean lend(int bytes, BooleanSupplier isCongested, Runnable onRepaid) {
        if (lent + bytes > RESERVE_BYTES) {
            return false;
        }
        lent += bytes;
        await(isCongested, () -> {
            lent -= bytes;
            onRepaid.run();
        });
        return true;
    }

    /** Runs an action when the congestion has ended. */
    void await(BooleanSupplier isCongested, Runnable then) {
        add(new Wait(isCongested, then), pollMillis);
    }

    private void add(Wait wait, long delayMillis) {
        if (waits.isEmpty()) {
            loop.schedule(this::poll, delayMillis, TimeUnit.MILLISECONDS);
        }
        waits.add(wait);
    }

    private void poll() {
        List<Wait> due = waits;
        waits = new ArrayList<>();
        for (Wait wait : due) {
            if (wait.isCongested().getAsBoolean()) {
                add(wait, pollMillis + due.size() / CHECKS_PER_MILLI);
            } else {
                wait.then().run();
            }
        }
    }
}

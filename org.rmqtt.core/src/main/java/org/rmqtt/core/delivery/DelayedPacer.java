package org.rmqtt.core.delivery;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Publishes due messages like a client: within the work budget, and not while a lane or another loop lags. Confined to the loop. */
public final class DelayedPacer implements Executor {
    /** The messages of all publishers wait in one line, which an unreachable node must not stop. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1000);

    private final LoopDelivery delivery;
    private Congestion congestion = Congestion.NONE;

    /** A congestion that has outlasted the wait; nothing waits again until it has ended. */
    private Congestion stalled = Congestion.NONE;

    /** For the messages that one loop routes. */
    public DelayedPacer(LoopDelivery delivery) {
        this.delivery = delivery;
    }

    /** A message has just been routed. The next task waits for the backpressure that it has met. */
    public void routed() {
        congestion = delivery.congestion();
    }

    @Override
    public void execute(Runnable task) {
        stalled = stalled.holds(false) ? stalled : Congestion.NONE;
        proceed(task, delivery.env().nanoTime());
    }

    private void proceed(Runnable task, long sinceNanos) {
        if (stalled.equals(Congestion.NONE) && congestion.holds(false)) {
            if (delivery.env().nanoTime() - sinceNanos < MAX_WAIT_NANOS) {
                delivery.loop().schedule(() -> proceed(task, sinceNanos), 1, TimeUnit.MILLISECONDS);
                return;
            }
            stalled = congestion;
        }
        congestion = Congestion.NONE;
        delivery.paced().execute(task);
    }
}

package org.rmqtt.simulator.world;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.rmqtt.simulator.kernel.Scheduler;

/** One direction of a TCP stream: it delivers in order, after a latency, and only while its path is open. */
final class Pipe {
    private final Scheduler scheduler;
    private final LongSupplier latency;
    private final BooleanSupplier isOpen;
    private final Queue<Runnable> stuck = new ArrayDeque<>(1);
    private long lastArrival;
    private boolean isClosed;

    Pipe(Scheduler scheduler, LongSupplier latency, BooleanSupplier isOpen) {
        this.scheduler = scheduler;
        this.latency = latency;
        this.isOpen = isOpen;
    }

    void send(Runnable delivery) {
        lastArrival = Math.max(lastArrival, scheduler.now() + latency.getAsLong());
        scheduler.after(lastArrival - scheduler.now(), () -> {
            stuck.add(delivery);
            retransmit();
        });
    }

    /** Delivers what has been waiting for the path. */
    void retransmit() {
        while (!isClosed && !stuck.isEmpty() && isOpen.getAsBoolean()) {
            stuck.remove().run();
        }
    }

    /** What has not arrived is lost. */
    void close() {
        isClosed = true;
        stuck.clear();
    }
}

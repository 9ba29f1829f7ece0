package org.rmqtt.queue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.random.RandomGenerator;
import org.rmqtt.api.lease.QueueConsumer.Outcome;
import org.rmqtt.queue.Dispatcher.Assignment;
import org.rmqtt.queue.Dispatcher.Progress;

/** A worker process that handles its prefetched messages in order, together with the timers that the core runs for its connection. */
final class ModelConsumer {
    enum Kind {
        HEALTHY,
        SLOW,
        /** Fails a tenth of its messages. */
        FLAKY,
        /** Fails what exceeds five messages per second. */
        RATE_LIMITED,
        /** Exits after a few messages. */
        SHORT_LIVED,
        BROKEN,
        WITHOUT_ACCESS,
        PARTIAL_ACCESS,
        SMALL_PACKETS
    }

    /** What it does with a message that it cannot process. */
    enum Failure {
        REJECT,
        IGNORE,
        CRASH
    }

    private record Ignored(Assignment assignment, long position, long tick) {}

    private final ModelQueue queue;
    final Kind kind;
    final Failure failure;
    private final int window;
    private final RandomGenerator random;
    private final Deque<Assignment> prefetched = new ArrayDeque<>();
    private final Deque<Ignored> ignored = new ArrayDeque<>();
    private final Deque<Ignored> timedOut = new ArrayDeque<>();
    private Worker worker;
    private long busyUntil;
    private long position;
    private long answeredPosition;
    private int lifetime;
    private int tokens;

    ModelConsumer(ModelQueue queue, Kind kind, Failure failure, int window, RandomGenerator random) {
        this.queue = queue;
        this.kind = kind;
        this.failure = failure;
        this.window = window;
        this.random = random;
    }

    void receive(Assignment assignment) {
        if (assignment.worker == worker) {
            prefetched.add(assignment);
            if (prefetched.size() + ignored.size() + timedOut.size() > window) {
                throw new AssertionError("Receive Maximum is exceeded");
            }
        }
    }

    void tick(long now) {
        tokens = now % Ticks.PER_SECOND == 0 ? 5 : tokens;
        if (worker == null && now >= busyUntil) {
            worker = new Worker(null, 0, window, queue.definition.maxInflight(), false);
            lifetime = kind == Kind.SHORT_LIVED ? random.nextInt(1, 4) : Integer.MAX_VALUE;
            answeredPosition = position;
            queue.dispatcher.join(worker);
        }
        for (int i = 0; i < 8 && now >= busyUntil && !prefetched.isEmpty(); i++) {
            handleNext(now);
        }
        long timeout = Ticks.of(queue.definition.ackTimeout());
        while (!ignored.isEmpty() && now - ignored.element().tick >= timeout) {
            Ignored first = ignored.remove();
            timedOut.add(first);
            queue.dispatcher.timedOut(
                    first.assignment, first.position <= answeredPosition + 1 ? Progress.TRIED : Progress.SENT);
        }
        if (timedOut.size() == window && now - timedOut.getLast().tick >= 2 * timeout) {
            exit(now);
        }
    }

    private void handleNext(long now) {
        ModelQueue.Item item = (ModelQueue.Item) prefetched.element().job.lease;
        if (kind == Kind.WITHOUT_ACCESS || (kind == Kind.PARTIAL_ACCESS && item.index % 2 == 0)) {
            queue.dispatcher.ended(prefetched.remove(), Outcome.FORBIDDEN);
            return;
        }
        if (kind == Kind.SMALL_PACKETS && item.index % 2 == 0) {
            queue.dispatcher.ended(prefetched.remove(), Outcome.UNDELIVERABLE);
            return;
        }
        if (lifetime-- == 0) {
            exit(now);
            return;
        }
        position++;
        queue.attempted(item);
        busyUntil = kind == Kind.SLOW ? now + random.nextInt(1, 15) : now;
        if (!fails(item)) {
            item.isProcessed = true;
            answer(Outcome.ACKNOWLEDGED);
            return;
        }
        switch (failure) {
            case REJECT -> answer(Outcome.REJECTED);
            case IGNORE -> ignored.add(new Ignored(prefetched.remove(), position, now));
            case CRASH -> exit(now);
        }
    }

    private boolean fails(ModelQueue.Item item) {
        return item.isBad
                || queue.isOutage
                || kind == Kind.BROKEN
                || (kind == Kind.FLAKY && random.nextInt(10) == 0)
                || (kind == Kind.RATE_LIMITED && tokens-- <= 0);
    }

    private void answer(Outcome outcome) {
        answeredPosition = position;
        queue.dispatcher.ended(prefetched.remove(), outcome);
    }

    private void exit(long now) {
        queue.dispatcher.leave(worker);
        for (Deque<Ignored> held : List.of(timedOut, ignored)) {
            held.forEach(each -> queue.dispatcher.ended(each.assignment, Outcome.DISCONNECTED));
            held.clear();
        }
        prefetched.forEach(each -> queue.dispatcher.ended(each, Outcome.DISCONNECTED));
        prefetched.clear();
        worker = null;
        busyUntil = now + random.nextInt(2, 20);
    }

    @Override
    public String toString() {
        return kind + "/" + failure + "/" + window;
    }
}

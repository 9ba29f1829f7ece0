package org.rmqtt.queue;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.rmqtt.api.lease.QueueConsumer.Outcome;
import org.rmqtt.queue.Dispatcher.Assignment;
import org.rmqtt.queue.Dispatcher.Progress;

/** A worker process that handles its prefetched messages in order, together with the timers that the core runs for its connection. */
final class ModelConsumer {
    enum Kind {
        HEALTHY,
        SLOW,
        /** Slow, but gets to a bad message while earlier ones are unacknowledged. It can only crash on it. */
        PARALLEL,
        /** Fails a tenth of its messages. */
        FLAKY,
        /** Fails what exceeds five messages per second. */
        RATE_LIMITED,
        /** Disconnects after a few messages. */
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
        CRASH,
        DISCONNECT
    }

    private record Ignored(Assignment assignment, long position, long tick, long timeout) {}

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
        if (kind == Kind.PARALLEL && prefetched.stream().anyMatch(each -> ((ModelQueue.Item) each.job.lease).isBad)) {
            exit(now, false);
        }
        for (int i = 0; i < 8 && now >= busyUntil && !prefetched.isEmpty(); i++) {
            handleNext(now);
        }
        for (Ignored each : List.copyOf(ignored)) {
            if (now - each.tick >= each.timeout) {
                ignored.remove(each);
                timedOut.add(each);
                queue.dispatcher.timedOut(
                        each.assignment, each.position <= answeredPosition + 1 ? Progress.TRIED : Progress.SENT);
            }
        }
        if (timedOut.size() == window && timedOut.stream().allMatch(each -> now - each.tick >= 2 * each.timeout)) {
            exit(now, false);
        }
    }

    private Ignored ignore(Assignment assignment, long now) {
        return new Ignored(assignment, position, now, Ticks.of(queue.definition.ackTimeout()) << assignment.doublings);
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
            exit(now, true);
            return;
        }
        position++;
        queue.attempted(item);
        busyUntil = kind == Kind.SLOW || kind == Kind.PARALLEL ? now + random.nextInt(1, 15) : now;
        if (!fails(item)) {
            item.isProcessed = true;
            answer(Outcome.ACKNOWLEDGED);
            return;
        }
        switch (failure) {
            case REJECT -> answer(Outcome.REJECTED);
            case IGNORE -> ignored.add(ignore(prefetched.remove(), now));
            case CRASH -> exit(now, false);
            case DISCONNECT -> exit(now, true);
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

    void crash() {
        exit(busyUntil, false);
    }

    private void exit(long now, boolean sendsDisconnect) {
        Consumer<Assignment> end = sendsDisconnect
                ? queue.dispatcher::returned
                : each -> queue.dispatcher.ended(each, Outcome.DISCONNECTED);
        queue.dispatcher.leave(worker);
        for (Deque<Ignored> held : List.of(timedOut, ignored)) {
            held.forEach(each -> end.accept(each.assignment));
            held.clear();
        }
        prefetched.forEach(end);
        prefetched.clear();
        worker = null;
        busyUntil = now + random.nextInt(2, 20);
    }

    @Override
    public String toString() {
        return kind + "/" + failure + "/" + window;
    }
}

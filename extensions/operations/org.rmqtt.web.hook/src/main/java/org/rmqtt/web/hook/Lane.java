package org.rmqtt.web.hook;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.rmqtt.web.hook.Sender.Outcome;
import org.rmqtt.web.hook.Sender.Result;

/**
 * Events on their way to one place in their order: one request at a time, the rest waits. A request that fails for now is
 * tried again, and what comes behind it waits. Any thread; the lock is held for a queue operation only.
 */
final class Lane {
    private static final Duration FIRST_PAUSE = Duration.ofMillis(500);

    /** A durable event may be retried for days, and should leave soon after the server is back. */
    private static final Duration MAX_DURABLE_PAUSE = Duration.ofSeconds(10);

    /** A request with so many characters takes no further event. */
    private static final int MAX_REQUEST = 4 << 20;

    /** After so many strikes the events are at fault, and not the server. */
    private static final int MAX_STRIKES = 3;

    private final Target target;
    private final Sender sender;
    private final ArrayDeque<QueuedEvent> waiting = new ArrayDeque<>();
    private boolean busy;

    Lane(Target target, Sender sender) {
        this.target = target;
        this.sender = sender;
    }

    void add(QueuedEvent event) {
        synchronized (waiting) {
            waiting.add(event);
            if (busy) {
                return;
            }
            busy = true;
        }
        target.execute(this::next);
    }

    private void next() {
        List<QueuedEvent> batch = new ArrayList<>();
        synchronized (waiting) {
            int most = target.batchSize();
            for (int size = 0; batch.size() < most && size < MAX_REQUEST && !waiting.isEmpty(); ) {
                size += waiting.element().json().length();
                batch.add(waiting.remove());
            }
            busy = !batch.isEmpty();
        }
        if (!batch.isEmpty()) {
            attempt(new Attempt(batch, System.nanoTime(), FIRST_PAUSE, Long.MAX_VALUE, 0));
        }
    }

    /**
     * One request.
     *
     * @param successes the count of the target when the previous attempt failed
     * @param strikes how many attempts in a row have failed although another request had succeeded since the one before
     */
    private record Attempt(List<QueuedEvent> batch, long sinceNanos, Duration pause, long successes, int strikes) {}

    private void attempt(Attempt attempt) {
        List<QueuedEvent> batch = new ArrayList<>();
        List<QueuedEvent> withdrawn = new ArrayList<>();
        attempt.batch().forEach(event -> (event.isWithdrawn() ? withdrawn : batch).add(event));
        target.left(withdrawn);
        if (batch.isEmpty()) {
            target.execute(this::next);
            return;
        }
        int strikes = target.successes() > attempt.successes() ? attempt.strikes() + 1 : 0;
        sender.send(batch.stream().map(QueuedEvent::json).toList()).whenComplete((result, failure) -> {
            Result known = failure == null ? result : new Result(Outcome.REFUSED, String.valueOf(failure));
            judge(attempt, batch, known, strikes);
        });
    }

    private void judge(Attempt attempt, List<QueuedEvent> batch, Result result, int strikes) {
        HookSettings settings = target.settings();
        long left = settings.retryMaxElapsed().toNanos() - (System.nanoTime() - attempt.sinceNanos());
        List<QueuedEvent> retried = new ArrayList<>();
        if (result.outcome() != Outcome.RETRY) {
            target.done(batch, result);
        } else if (batch.stream().anyMatch(QueuedEvent::isDurable) && target.takeSkip()) {
            target.done(batch, new Result(Outcome.REFUSED, "skipped by an operator: " + result.detail()));
        } else if (left > 0) {
            retried.addAll(batch);
        } else if (settings.limits().limitsRetries()) {
            target.done(batch, result);
        } else if (strikes >= MAX_STRIKES) {
            target.done(batch, new Result(Outcome.REFUSED, result.detail() + ", while other requests succeeded"));
        } else {
            batch.stream().filter(QueuedEvent::isDurable).forEach(retried::add);
            target.done(batch.stream().filter(event -> !event.isDurable()).toList(), result);
        }
        if (retried.isEmpty() || !retry(attempt, retried, result, left, strikes)) {
            target.execute(this::next);
        }
    }

    /** Returns false if the plug-in is stopping. */
    private boolean retry(Attempt attempt, List<QueuedEvent> batch, Result result, long leftNanos, int strikes) {
        target.retried(result.detail());
        long pauseNanos = Math.min(attempt.pause().toNanos(), leftNanos > 0 ? leftNanos : Long.MAX_VALUE);
        long longerNanos = (long) (attempt.pause().toNanos() * target.settings().retryMultiplier());
        if (batch.stream().anyMatch(QueuedEvent::isDurable)) {
            longerNanos = Math.min(longerNanos, MAX_DURABLE_PAUSE.toNanos());
        }
        Attempt again =
                new Attempt(batch, attempt.sinceNanos(), Duration.ofNanos(longerNanos), target.successes(), strikes);
        try {
            target.schedule(() -> attempt(again), pauseNanos, TimeUnit.NANOSECONDS);
            return true;
        } catch (RejectedExecutionException e) {
            target.done(batch, new Result(Outcome.RETRY, "the plug-in is stopping"));
            return false;
        }
    }

    /** Forgets what waits. */
    List<QueuedEvent> clear() {
        synchronized (waiting) {
            List<QueuedEvent> forgotten = List.copyOf(waiting);
            waiting.clear();
            return forgotten;
        }
    }
}

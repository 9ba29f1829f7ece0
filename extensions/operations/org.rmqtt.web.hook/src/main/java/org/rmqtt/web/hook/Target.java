package org.rmqtt.web.hook;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.web.hook.Sender.Outcome;
import org.rmqtt.web.hook.Sender.Result;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One URL: lanes side by side, a bound for all of them, and lines in the log that do not become too many. Any thread. */
final class Target {
    private static final Logger LOG = LoggerFactory.getLogger(Target.class);
    private static final long SAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** For log lines. */
    private final String url;

    private final Supplier<HookSettings> settings;
    private final HookFigures figures;
    private final ScheduledExecutorService executor;
    private final List<Lane> lanes = new ArrayList<>();
    private final int batch;
    private final long maxSize;
    private final AtomicInteger pending = new AtomicInteger();
    private final CompletableFuture<Void> drained = new CompletableFuture<>();

    /** Also counts the events of durable queues, which their windows bound. */
    private final AtomicInteger inLanes = new AtomicInteger();

    private final AtomicLong successes = new AtomicLong();
    private final AtomicBoolean isSkipRequested = new AtomicBoolean();
    private volatile Failure lastFailure = new Failure("", 0);
    private volatile boolean isFailing;
    private volatile boolean closing;
    private final AtomicLong saidAt = new AtomicLong(System.nanoTime() - SAY_NANOS);

    /**
     * A target with that many lanes.
     *
     * @param batch the most events of one request, or 0 for what the settings say
     */
    Target(String url, Sender sender, int lanes, int batch, Surroundings surroundings) {
        this.url = KeyCatalog.withoutUrlSecrets(url);
        this.settings = surroundings.settings();
        this.figures = surroundings.figures();
        this.executor = surroundings.executor();
        this.batch = batch;
        this.maxSize = surroundings.maxSize();
        for (int i = 0; i < lanes; i++) {
            this.lanes.add(new Lane(this, sender));
        }
    }

    /**
     * What all targets share.
     *
     * @param settings the settings of the moment
     * @param figures what is counted
     * @param executor who works
     * @param maxSize how many characters may wait for all targets together
     */
    record Surroundings(
            Supplier<HookSettings> settings, HookFigures figures, ScheduledExecutorService executor, long maxSize) {
        /** A sixteenth of the heap may wait. */
        Surroundings(Supplier<HookSettings> settings, HookFigures figures, ScheduledExecutorService executor) {
            this(settings, figures, executor, Runtime.getRuntime().maxMemory() / 16);
        }
    }

    /** Takes an event; those of one client keep their order. */
    void add(String client, String event) {
        if (figures.waitingSize.get() + event.length() > maxSize) {
            figures.droppedForMemory.increment();
            say("dropping events: the queue reached its memory limit of " + maxSize / (1 << 20) + " MB");
            return;
        }
        if (pending.incrementAndGet() > settings.get().queueCapacity()) {
            pending.decrementAndGet();
            dropped(1);
            return;
        }
        figures.waitingSize.addAndGet(event.length());
        add(client, new QueuedEvent.InMemory(event));
    }

    /** The same without a limit. */
    void add(String client, QueuedEvent event) {
        inLanes.incrementAndGet();
        lanes.get(Math.floorMod(client.hashCode(), lanes.size())).add(event);
    }

    void dropped(long count) {
        if (count > 0) {
            figures.dropped.add(count);
            say("dropping events: the queue is full (queue_capacity), or messages have expired");
        }
    }

    /** Why and when a request has failed; empty if none has. */
    record Failure(String detail, long millis) {}

    Failure lastFailure() {
        return lastFailure;
    }

    /** Whether the last request has failed with an error that is retried. */
    boolean isFailing() {
        return isFailing;
    }

    /** Has the next failure of durable events count as a rejection; returns false if that was requested already. */
    boolean requestSkip() {
        return !isSkipRequested.getAndSet(true);
    }

    int pending() {
        return pending.get();
    }

    /** Completes when nothing is left; for who adds nothing more. */
    CompletableFuture<Void> drained() {
        closing = true;
        if (inLanes.get() == 0) {
            drained.complete(null);
        }
        return drained;
    }

    /** Forgets what waits; what is under way ends by itself. */
    void close() {
        long forgotten = 0;
        for (Lane lane : lanes) {
            List<QueuedEvent> events = lane.clear();
            forgotten += events.stream()
                    .filter(QueuedEvent.InMemory.class::isInstance)
                    .count();
            left(events);
        }
        if (forgotten > 0) {
            figures.givenUp.add(forgotten);
            LOG.warn("Web-hook {}: discarded {} queued events", url, forgotten);
        }
    }

    // ---- called by lanes

    HookSettings settings() {
        return settings.get();
    }

    int batchSize() {
        return batch == 0 ? settings.get().batchSize() : batch;
    }

    void execute(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("Web-hook {}: the plug-in has stopped", url, e);
        }
    }

    void schedule(Runnable task, long delay, TimeUnit unit) {
        executor.schedule(task, delay, unit);
    }

    void retried(String why) {
        figures.retried.increment();
        isFailing = true;
        failed(why, "; will retry");
    }

    /** These events are no longer in a lane. */
    void left(List<QueuedEvent> events) {
        for (QueuedEvent event : events) {
            if (event instanceof QueuedEvent.InMemory) {
                figures.waitingSize.addAndGet(-event.json().length());
                pending.decrementAndGet();
            }
        }
        if (inLanes.addAndGet(-events.size()) == 0 && closing) {
            drained.complete(null);
        }
    }

    void done(List<QueuedEvent> batch, Result result) {
        int events = batch.size();
        if (events == 0) {
            return;
        }
        isFailing = result.outcome() == Outcome.RETRY;
        if (result.outcome() == Outcome.SENT) {
            isSkipRequested.set(false);
            successes.incrementAndGet();
            figures.sent.add(events);
        } else if (result.outcome() == Outcome.REFUSED) {
            figures.refused.add(events);
            failed(result.detail(), "");
        } else {
            figures.givenUp.add(events);
            failed(result.detail(), "; discarded " + events + " events");
        }
        batch.stream().filter(event -> !event.isWithdrawn()).forEach(event -> event.settle(result));
        left(batch);
    }

    long successes() {
        return successes.get();
    }

    boolean takeSkip() {
        return isSkipRequested.getAndSet(false);
    }

    private void failed(String why, String consequence) {
        lastFailure = new Failure(why, BrokerTime.millis());
        say(why + consequence);
    }

    private void say(String what) {
        long last = saidAt.get();
        long now = System.nanoTime();
        if (now - last >= SAY_NANOS && saidAt.compareAndSet(last, now)) {
            LOG.warn("Web-hook {}: {}", url, what);
        }
    }
}

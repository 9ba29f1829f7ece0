package org.rmqtt.http.api.endpoints;

import com.google.gson.JsonObject;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import org.rmqtt.http.api.http.Json;

/** One node's part of a rebalancing: redirects a number of its clients, each at most once. Thread-safe. */
final class Rebalancing {
    private final Function<Predicate<String>, CompletionStage<Void>> redirect;
    private final long planned;
    private final double perStep;
    private final Set<String> redirected = ConcurrentHashMap.newKeySet();
    private final AtomicLong moved = new AtomicLong();
    private final AtomicLong steps = new AtomicLong();
    private volatile boolean isRunning = true;

    /** The function redirects the connected clients whose ids a predicate accepts. */
    Rebalancing(Function<Predicate<String>, CompletionStage<Void>> redirect, long planned, double perStep) {
        this.redirect = redirect;
        this.planned = planned;
        this.perStep = perStep;
    }

    /** Takes a step now, and each further one through an executor that sets the pace. */
    void run(Executor pace) {
        long due = Math.min(planned, (long) (steps.incrementAndGet() * perStep));
        redirect.apply(id -> isRunning
                        && !redirected.contains(id)
                        && moved.getAndUpdate(count -> Math.min(due, count + 1)) < due
                        && redirected.add(id))
                .whenComplete((done, failure) -> {
                    if (isRunning && failure == null && moved.get() == due && due < planned) {
                        pace.execute(() -> run(pace));
                    } else {
                        cancel();
                        redirected.clear();
                    }
                });
    }

    void cancel() {
        isRunning = false;
    }

    JsonObject progress(long node) {
        return Json.of("node_id", node, "running", isRunning, "planned", planned, "redirected", moved.get());
    }
}

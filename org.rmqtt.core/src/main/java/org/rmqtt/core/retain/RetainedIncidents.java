package org.rmqtt.core.retain;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts, logs and raises an alarm for each retained message that is refused or lost. Thread-safe. */
public final class RetainedIncidents {
    private static final Logger LOG = LoggerFactory.getLogger(RetainedIncidents.class);
    private static final long ALARM_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final long LOG_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Incidents of one kind that are less than a minute apart. */
    private record Series(long count, String lastTopic, long lastNanos, long loggedNanos) {}

    private final Environment env;
    private final MemoryBudget budget;
    private final Map<RetainRefusal, Series> refusals = new EnumMap<>(RetainRefusal.class);
    private @Nullable Series losses;
    private volatile Counters counters;

    RetainedIncidents(Environment env, MemoryBudget budget) {
        this.env = env;
        this.budget = budget;
        this.counters = new Counters(env, 0);
    }

    /** Sets the counters of the node. */
    public void countIn(Counters nodeCounters) {
        counters = nodeCounters;
    }

    /** A message of a publisher or of another node was not retained. */
    public void refused(RetainRefusal reason, Message message) {
        counters.add(Counter.RETAINED_REFUSED);
        long now = env.nanoTime();
        Series series;
        boolean isLogged;
        synchronized (this) {
            Series before = refusals.get(reason);
            series = extend(before, 1, message.topic(), now);
            isLogged = before == null || before.loggedNanos != series.loggedNanos;
            refusals.put(reason, series);
        }
        if (reason == RetainRefusal.MEMORY) {
            budget.notices().notRetained(message.topic(), message.origin().clientId());
            return;
        }
        counters.add(reason.counter());
        if (isLogged) {
            LOG.warn(
                    "{}, from client {}",
                    describe(reason, series),
                    message.origin().clientId());
        }
    }

    /** Messages that only the journal had cannot be read from it. */
    void lost(int count, String lastTopic) {
        for (int i = 0; i < count; i++) {
            counters.add(Counter.RETAINED_LOST);
        }
        Series series;
        boolean isLogged;
        synchronized (this) {
            series = extend(losses, count, lastTopic, env.nanoTime());
            isLogged = losses == null || losses.loggedNanos != series.loggedNanos;
            losses = series;
        }
        if (isLogged) {
            LOG.error("{}; in a cluster they are replicated again from other nodes", describeLosses(series));
        }
    }

    private static Series extend(@Nullable Series before, int count, String topic, long now) {
        if (before == null || isOver(before, now)) {
            return new Series(count, topic, now, now);
        }
        return new Series(
                before.count + count, topic, now, now - before.loggedNanos < LOG_NANOS ? before.loggedNanos : now);
    }

    private static boolean isOver(Series series, long now) {
        return now - series.lastNanos > ALARM_NANOS;
    }

    private static String describe(RetainRefusal reason, Series series) {
        return "Refused to retain " + series.count + " messages because " + reason.text() + ", the last one for topic "
                + series.lastTopic;
    }

    private static String describeLosses(Series series) {
        return "Lost " + series.count
                + " retained messages because the session storage is damaged or was replaced, the last one for topic "
                + series.lastTopic;
    }

    /** One condition for each kind of incident of the last minute. */
    synchronized List<Condition> conditions() {
        long now = env.nanoTime();
        List<Condition> found = new ArrayList<>();
        refusals.forEach((reason, series) -> {
            if (!isOver(series, now)) {
                found.add(new Condition(
                        AlarmKind.RETAINED, reason.name().toLowerCase(Locale.ROOT), describe(reason, series)));
            }
        });
        if (losses != null && !isOver(losses, now)) {
            found.add(new Condition(AlarmKind.RETAINED, "lost", describeLosses(losses)));
        }
        return found;
    }
}

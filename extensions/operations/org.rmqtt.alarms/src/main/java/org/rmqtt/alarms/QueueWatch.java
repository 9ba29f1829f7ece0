package org.rmqtt.alarms;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.queue.QueueControl;

/** Finds the alarms of the work queues on this node. One thread at a time. */
public final class QueueWatch {
    private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * What is known of a queue from the earlier checks.
     *
     * @param dropNanos when {@code dropped} last grew
     * @param servedNanos when the queue was last empty or had a consumer
     */
    private record Sample(long dropped, long dropNanos, long servedNanos, Progress progress) {}

    /**
     * The counters when the queue last finished a message, was empty, or waited for a consumer.
     *
     * @param isFailing whether it has retried or been idle since; a long job within {@code ack_timeout} is no stall
     */
    private record Progress(long finished, long redelivered, long nanos, boolean isFailing) {
        static Progress of(QueueControl.View queue, long nanos) {
            return new Progress(
                    counter(queue, "acknowledged") + counter(queue, "dead_lettered"),
                    counter(queue, "redelivered"),
                    nanos,
                    false);
        }

        Progress next(QueueControl.View queue, long nowNanos) {
            Progress now = of(queue, nowNanos);
            boolean hasConsumers = gauge(queue, "consumers") > 0;
            // consumers that crash on every message are absent in some samples
            if (now.finished != finished
                    || gauge(queue, "messages") == 0
                    || (!hasConsumers && now.redelivered == redelivered)) {
                return now;
            }
            return new Progress(
                    finished,
                    redelivered,
                    nanos,
                    isFailing || now.redelivered != redelivered || gauge(queue, "in_flight") == 0);
        }
    }

    private Map<String, Sample> samples = Map.of();

    /** The findings at a time of the monotonic clock. */
    public List<Finding> check(List<QueueControl.View> queues, long nanos) {
        List<Finding> found = new ArrayList<>();
        Map<String, Sample> next = new HashMap<>();
        for (QueueControl.View queue : queues) {
            Sample sample = sample(queue, nanos);
            next.put(queue.name(), sample);
            List<String> problems = new ArrayList<>();
            if (!queue.isConfigured()) {
                problems.add(" is not configured but still has messages; configure or delete it");
            }
            if (queue.isFull()) {
                problems.add(" is full and rejects publishers");
            }
            if (nanos - sample.dropNanos < MINUTE_NANOS) {
                problems.add(" has dropped messages in the last minute");
            }
            if (gauge(queue, "dead_letters") > 0) {
                problems.add(" has dead letters; retry or purge them");
            }
            if (nanos - sample.servedNanos >= MINUTE_NANOS) {
                problems.add(" has messages but no consumer");
            } else if (sample.progress.isFailing && nanos - sample.progress.nanos >= MINUTE_NANOS) {
                problems.add(" has consumers but makes no progress");
            }
            problems.stream()
                    .map(problem -> "queue " + queue.name() + problem)
                    .forEach(text -> found.add(new Finding(text, AlarmKind.QUEUE, queue.name(), text)));
        }
        samples = next;
        return found;
    }

    private Sample sample(QueueControl.View queue, long nanos) {
        long dropped = counter(queue, "dropped");
        // drops before the first check may be of any age
        Sample previous = samples.getOrDefault(
                queue.name(), new Sample(dropped, nanos - MINUTE_NANOS, nanos, Progress.of(queue, nanos)));
        boolean isServed = gauge(queue, "messages") == 0 || gauge(queue, "consumers") > 0;
        return new Sample(
                dropped,
                dropped > previous.dropped ? nanos : previous.dropNanos,
                isServed ? nanos : previous.servedNanos,
                previous.progress.next(queue, nanos));
    }

    private static long gauge(QueueControl.View queue, String name) {
        return queue.gauges().getOrDefault(name, 0L);
    }

    private static long counter(QueueControl.View queue, String name) {
        return queue.counters().getOrDefault(name, 0L);
    }
}

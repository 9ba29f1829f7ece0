package org.rmqtt.simulator;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.simulator.QueueWorkload.Receipt;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;

/** Judges a work queue by what its publishers and workers have seen, and by its dead letters. */
final class QueueCheck {
    /** A message may be at its worker for this much less than {@code ack_timeout}, since it was in flight before. */
    private static final long LATENCY_MILLIS = 300;

    /** Under faults, and with workers that crash on other messages. */
    private static final int MAX_DELIVERY_COUNT = 50;

    /** The backoff allows so many within a {@code blocked_timeout}. */
    private static final int UNCOUNTED_FAILURES = 10;

    /** What the slowest worker needs for {@link QueueWorkload#publishMixed}, with the retries. */
    private static final long WORK_MILLIS = 8000;

    /** The same, if both bad messages wait for {@code blocked_timeout} and a backoff. */
    private static final long BLOCKED_MILLIS = 25_000;

    private final QueueWorkload workload;
    private final Timeline timeline;

    QueueCheck(QueueWorkload workload, Timeline timeline) {
        this.workload = workload;
        this.timeline = timeline;
    }

    private Stream<Publication> publications() {
        return workload.publishers().stream().flatMap(publisher -> publisher.publications().stream());
    }

    /** When each message was first processed. */
    private Map<String, Long> processed() {
        return workload.receipts().stream()
                .filter(receipt -> receipt.isProcessed)
                .collect(Collectors.toMap(receipt -> receipt.text, receipt -> receipt.answeredMillis, Math::min));
    }

    /** An acknowledged message that is neither processed nor a dead letter. */
    Optional<String> loss(Set<String> deadLetters) {
        Map<String, Long> processed = processed();
        return publications()
                .filter(Publication::isAcknowledged)
                .map(publication -> publication.message().text())
                .filter(text -> !processed.containsKey(text) && !deadLetters.contains(text))
                .findFirst()
                .map(text -> "lost: " + text + " is neither processed nor a dead letter");
    }

    /** A delivery that is altered, was refused to its publisher, or has a wrong count. */
    Optional<String> wrongDelivery() {
        Map<String, Publication> byText =
                publications().collect(Collectors.toMap(each -> each.message().text(), each -> each));
        for (Receipt receipt : workload.receipts()) {
            Publication sent = byText.get(receipt.text);
            List<UserProperty> users = receipt.packet.properties().userProperties();
            if (sent == null
                    || !sent.message().topic().equals(receipt.packet.topic())
                    || sent.message().length() != receipt.packet.payload().length) {
                return Optional.of("altered: " + receipt.text);
            }
            if (sent.isRefused() && !sent.isRetransmitted()) {
                return Optional.of("refused: " + receipt.text + " was delivered although its publisher got 0x97");
            }
            int count = users.size() == 1 ? Integer.parseInt(users.get(0).value()) : 0;
            if (count < 1 || count > MAX_DELIVERY_COUNT) {
                return Optional.of("count: " + receipt.text + " came with " + users);
            }
        }
        return Optional.empty();
    }

    /** A timeout or a second delivery. Only before the first fault, while all workers make progress. */
    Optional<String> needlessTimeout() {
        long timeouts = workload.queues().sum("timeouts");
        long duplicates = workload.receipts().size()
                - workload.receipts().stream()
                        .map(receipt -> receipt.text)
                        .distinct()
                        .count();
        return timeouts + duplicates == 0
                ? Optional.empty()
                : Optional.of("needless timeout: slow workers had %d timeouts and %d duplicates"
                        .formatted(timeouts, duplicates));
    }

    /** Bad messages that were retried too often, or have harmed the good ones among them. Only without faults. */
    Optional<String> costOfBadMessages(long startMillis, long endMillis) {
        Map<String, Long> deliveries = workload.receipts().stream()
                .filter(receipt -> receipt.millis >= startMillis)
                .collect(Collectors.groupingBy(receipt -> receipt.text, TreeMap::new, Collectors.counting()));
        Map<String, Long> processed = processed();
        // a worker that closes its connection instead also returns the other messages that it has
        boolean canReject = workload.canAllReject();
        long goodDeadline = startMillis + (isOrdered() ? BLOCKED_MILLIS : WORK_MILLIS);
        for (Map.Entry<String, Long> each : deliveries.entrySet()) {
            boolean isGood = !each.getKey().endsWith(QueueWorkload.POISON);
            if (canReject && each.getValue() > (isGood ? 1 : workload.policy().maxDeliveries() + UNCOUNTED_FAILURES)) {
                return Optional.of("retries: " + each.getKey() + " was delivered " + each.getValue() + " times");
            }
            if (canReject && isGood && processed.getOrDefault(each.getKey(), Scheduler.NEVER) > goodDeadline) {
                return Optional.of("throughput: " + each.getKey() + " has waited for bad messages");
            }
        }
        return endMillis - startMillis <= (canReject ? 1 : 2) * BLOCKED_MILLIS
                ? Optional.empty()
                : Optional.of(
                        "throughput: two bad messages occupied the queue for " + (endMillis - startMillis) + " ms");
    }

    private boolean isOrdered() {
        return !workload.policy().orderBy().equals("none");
    }

    private String keyOf(String topic) {
        return workload.policy().orderBy().equals("topic") ? topic : topic.split("/", -1)[1];
    }

    /** A message that was delivered before an earlier one of its key was processed. Before dead letters are retried. */
    Optional<String> disorder(Set<String> deadLetters) {
        Map<String, Long> processed = processed();
        Map<String, Long> firstDelivered = new HashMap<>();
        workload.receipts().forEach(receipt -> firstDelivered.putIfAbsent(receipt.text, receipt.millis));
        for (SimClient publisher : isOrdered() ? workload.publishers() : List.<SimClient>of()) {
            Map<String, String> lastProcessed = new HashMap<>();
            for (Publication each : publisher.publications()) {
                String text = each.message().text();
                String key = keyOf(each.message().topic());
                String before = lastProcessed.get(key);
                long beforeMillis = before == null ? 0 : processed.getOrDefault(before, 0L);
                if (firstDelivered.getOrDefault(text, Scheduler.NEVER) < beforeMillis) {
                    return Optional.of("order: " + text + " was delivered before " + before + " was processed");
                }
                // a first attempt may have been refused, and its answer lost
                boolean mayBeLate = each.isRetransmitted() && publisher.isMqtt5();
                if (each.isAcknowledged()
                        && !mayBeLate
                        && !deadLetters.contains(text)
                        && processed.getOrDefault(text, 0L) > beforeMillis) {
                    lastProcessed.put(key, text);
                }
            }
        }
        return Optional.empty();
    }

    /** Two messages of one key that were with workers at the same time. */
    Optional<String> overlap() {
        Map<String, List<Receipt>> held = new HashMap<>();
        for (Receipt receipt : isOrdered() ? workload.receipts() : List.<Receipt>of()) {
            List<Receipt> others = held.computeIfAbsent(keyOf(receipt.packet.topic()), key -> new ArrayList<>());
            others.removeIf(other -> releasedMillis(other) <= receipt.millis + LATENCY_MILLIS);
            for (Receipt other : others) {
                if (!isExcused(other, receipt)) {
                    return Optional.of("overlap: %s got %s at %d ms, while %s had %s since %d ms"
                            .formatted(
                                    receipt.worker.id(),
                                    receipt.text,
                                    receipt.millis,
                                    other.worker.id(),
                                    other.text,
                                    other.millis));
                }
            }
            others.add(receipt);
        }
        return Optional.empty();
    }

    private long releasedMillis(Receipt receipt) {
        return Math.min(
                Math.min(receipt.answeredMillis, receipt.visit.endMillis()),
                receipt.millis + workload.policy().ackTimeoutMillis());
    }

    /** The node of a worker may have been cut off or paused, and so have delivered late, or have been given up. */
    private boolean isExcused(Receipt first, Receipt second) {
        long from = first.millis - workload.policy().ackTimeoutMillis();
        return Stream.of(first, second)
                .anyMatch(each -> timeline.has(Timeline.Event.UNHEALTHY, each.visit.node(), from, second.millis)
                        || timeline.has(Timeline.Event.FAILURE, each.visit.node(), from, second.millis)
                        || timeline.hadBrokenLink(each.visit.node(), from, second.millis));
    }
}

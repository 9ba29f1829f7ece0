package org.rmqtt.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.queue.ModelConsumer.Failure;
import org.rmqtt.queue.ModelConsumer.Kind;
import org.rmqtt.test.support.Seeds;

class DispatcherTest {
    private static final List<Kind> CAPABLE =
            List.of(Kind.HEALTHY, Kind.SLOW, Kind.FLAKY, Kind.RATE_LIMITED, Kind.SHORT_LIVED);

    /** Including the probes of an outage with a retry_delay of 0. */
    private static final int MAX_ATTEMPTS = 300;

    private static ModelQueue withBacklog(int bad, int good) {
        ModelQueue queue = new ModelQueue(new SplittableRandom(Seeds.first()), Map.of());
        IntStream.range(0, bad + good).forEach(i -> queue.publish("a", i < bad));
        return queue;
    }

    @Test
    void anOutageMakesNoDeadLettersAndFewAttempts() {
        ModelQueue queue = withBacklog(0, 2000);
        queue.addConsumer(Kind.HEALTHY, Failure.REJECT, 64);
        queue.run(1);
        queue.isOutage = true;
        queue.attempts = 0;

        queue.run(3600);

        assertThat(queue.attempts).isLessThan(300);
        queue.isOutage = false;
        queue.run(90);
        assertThat(queue.items).allMatch(item -> item.isProcessed);
    }

    @Test
    void aShortOutageOfAWholeWindowCausesAShortPause() {
        ModelQueue queue = withBacklog(0, 100);
        queue.addConsumer(Kind.HEALTHY, Failure.REJECT, 64);
        queue.isOutage = true;
        queue.run(1);
        queue.isOutage = false;

        queue.run(5);

        assertThat(queue.items).allMatch(item -> item.isProcessed);
    }

    @Test
    void hiddenMessagesWaitForAConsumerWithAccessAndDelayNoOthers() {
        ModelQueue queue = withBacklog(0, 500);
        queue.addConsumer(Kind.WITHOUT_ACCESS, Failure.REJECT, 64);
        queue.addConsumer(Kind.PARTIAL_ACCESS, Failure.REJECT, 64);
        queue.run(20);
        assertThat(queue.items).allMatch(item -> item.isFinished == (item.index % 2 == 1));
        queue.run(600);

        queue.addConsumer(Kind.HEALTHY, Failure.REJECT, 64);
        queue.run(10);

        assertThat(queue.items).allMatch(item -> item.isProcessed);
    }

    @Test
    void aMessageBecomesADeadLetterIfItIsTooLargeForEveryConsumer() {
        ModelQueue alone = withBacklog(0, 10);
        ModelQueue helped = withBacklog(0, 100);
        helped.addConsumer(Kind.SLOW, Failure.REJECT, 1);
        for (ModelQueue queue : List.of(alone, helped)) {
            queue.addConsumer(Kind.SMALL_PACKETS, Failure.REJECT, 16);
            queue.run(120);
        }

        assertThat(alone.items).allMatch(item -> item.isDeadLetter == (item.index % 2 == 0));
        assertThat(helped.items).allMatch(item -> item.isProcessed);
    }

    @Test
    void badMessagesInABacklogBecomeDeadLettersWithoutFurtherTraffic() {
        List<String> unfinished = new ArrayList<>();
        for (Failure failure : Failure.values()) {
            for (int consumers : List.of(1, 3)) {
                for (int window : List.of(1, 64)) {
                    // with other restart delays, a crash may be traced to its message only once that is alone
                    ModelQueue queue = new ModelQueue(new SplittableRandom(1), Map.of());
                    IntStream.range(0, 100).forEach(i -> queue.publish("a", i % 40 == 7));
                    IntStream.range(0, consumers).forEach(i -> queue.addConsumer(Kind.HEALTHY, failure, window));
                    queue.run(3600);
                    queue.items.stream()
                            .filter(item -> item.isBad ? !item.isDeadLetter : !item.isProcessed)
                            .forEach(item -> unfinished.add(item + " with " + queue.consumers));
                }
            }
        }
        assertThat(unfinished).isEmpty();
    }

    @Test
    void goodMessagesGetPastALongSeriesOfBadOnes() {
        ModelQueue queue = withBacklog(500, 500);
        queue.addConsumer(Kind.HEALTHY, Failure.REJECT, 16);

        queue.run(300);

        assertThat(queue.items).allMatch(item -> item.isBad ? item.isDeadLetter : item.isProcessed);
    }

    /** If a queue's very first failures repeat on every retry, good messages behave exactly like bad ones. That must be rare, and nothing else may fail. */
    @Test
    void withGeneratedConsumersGoodMessagesArriveAndBadOnesBecomeDeadLetters() {
        List<Long> seeds = Seeds.rounds("rmqtt.queue.cases", 200);
        List<String> violations = new ArrayList<>();
        Set<Long> indistinguishable = new TreeSet<>();
        for (long seed : seeds) {
            ModelQueue queue = runGenerated(new SplittableRandom(seed));
            for (ModelQueue.Item item : queue.items) {
                if (!item.isBad && item.isEarlyDeadLetter) {
                    indistinguishable.add(seed);
                } else if (!item.isFinished || item.isDeadLetter != item.isBad || item.attempts > MAX_ATTEMPTS) {
                    violations.add("seed %d: %s is %s with %s%n"
                            .formatted(seed, item, item.isFinished ? "finished" : "queued", queue.consumers));
                }
            }
        }

        assertThat(violations).isEmpty();
        assertThat(indistinguishable).hasSizeLessThanOrEqualTo(seeds.size() / 1000);
    }

    private static ModelQueue runGenerated(RandomGenerator random) {
        Map<String, ?> keys = Map.of(
                "ack_timeout", "3s",
                "retry_delay", pick(random, List.of("0s", "200ms", "1s")),
                "max_inflight", pick(random, List.of(1, 8, 65_535)),
                "order_by", pick(random, List.of("none", "none", "topic")));
        ModelQueue queue = new ModelQueue(random, keys);
        for (int i = random.nextInt(4); i >= 0; i--) {
            Kind kind = i == 0 || random.nextBoolean()
                    ? pick(random, CAPABLE)
                    : pick(random, List.of(Kind.BROKEN, Kind.WITHOUT_ACCESS, Kind.PARTIAL_ACCESS));
            queue.addConsumer(kind, pick(random, List.of(Failure.values())), pick(random, List.of(1, 4, 64)));
        }
        int badPercent = pick(random, List.of(0, 2, 10));
        for (int phase = 0; phase < 3; phase++) {
            for (int i = random.nextInt(60); i > 0; i--) {
                queue.publish("key" + random.nextInt(8), random.nextInt(100) < badPercent);
            }
            queue.isOutage = phase == 1 && random.nextBoolean();
            queue.run(random.nextInt(1, queue.isOutage ? 200 : 10));
        }
        // the last bad messages look like an outage unless good ones keep coming
        for (int i = 0; i < 1000 && !queue.isEmpty(); i++) {
            queue.publish("witness" + i, false);
            queue.run(10);
        }
        return queue;
    }

    private static <T> T pick(RandomGenerator random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}

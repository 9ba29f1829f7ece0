package org.rmqtt.queue;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.queue.ModelConsumer.Failure;
import org.rmqtt.queue.ModelConsumer.Kind;
import org.rmqtt.test.support.Seeds;

class DispatcherTest {
    private static final List<Kind> CAPABLE =
            List.of(Kind.HEALTHY, Kind.SLOW, Kind.FLAKY, Kind.RATE_LIMITED, Kind.SHORT_LIVED);
    private static final List<Kind> FAIL_GOOD_MESSAGES =
            List.of(Kind.FLAKY, Kind.RATE_LIMITED, Kind.SHORT_LIVED, Kind.BROKEN);

    private static ModelQueue withBacklog(int bad, int good) {
        ModelQueue queue = new ModelQueue(new SplittableRandom(Seeds.first()), Map.of());
        IntStream.range(0, bad + good).forEach(i -> queue.publish("a", i < bad));
        return queue;
    }

    @Test
    void anOutageCostsFewAttemptsAndOneMessageForEachBlockedTimeout() {
        ModelQueue queue = withBacklog(0, 2000);
        queue.addConsumer(Kind.HEALTHY, Failure.REJECT, 64);
        queue.run(1);
        queue.isOutage = true;
        queue.attempts = 0;

        queue.run(599);
        assertThat(queue.deadLetters()).isEmpty();
        assertThat(queue.attempts).isLessThan(120);
        queue.run(3000);
        queue.isOutage = false;
        queue.run(60);

        assertThat(queue.deadLetters()).hasSize(5);
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void nothingIsGivenUpWhileNoDeliveryFails() {
        ModelQueue queue = withBacklog(0, 10);
        queue.run(3600);
        queue.addConsumer(Kind.HEALTHY, Failure.REJECT, 64);
        queue.isOutage = true;
        queue.run(60);
        queue.isOutage = false;
        queue.run(3600);

        assertThat(queue.items).allMatch(item -> item.isProcessed);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 20, 500})
    void anOrderedQueueWhoseKeysAreAllBlockedContinuesAfterOneBlockedTimeout(int keys) {
        ModelQueue queue = new ModelQueue(new SplittableRandom(Seeds.first()), Map.of("order_by", "topic"));
        IntStream.range(0, 11 * keys).forEach(i -> queue.publish("device" + i % keys, i < keys));
        queue.addConsumer(Kind.HEALTHY, Failure.REJECT, 64);

        queue.run(720 + keys / 2);

        assertThat(queue.items).allMatch(item -> item.isBad ? item.isDeadLetter : item.isProcessed);
    }

    @ParameterizedTest
    @EnumSource(names = {"REJECT", "IGNORE"})
    void aLoneBadMessageDoesNotDelayTheNextGoodOne(Failure failure) {
        ModelQueue queue = withBacklog(1, 0);
        queue.addConsumer(Kind.HEALTHY, failure, 64);
        queue.run(500);

        queue.publish("a", false);
        queue.run(1);

        assertThat(queue.good()).allMatch(item -> item.isProcessed);
    }

    @Test
    void onePercentOfBadMessagesCostsFivePercentOfTheThroughput() {
        ModelQueue queue = withBacklog(0, 0);
        IntStream.range(0, 8000).forEach(i -> queue.publish("a", i % 100 == 7));
        queue.addConsumer(Kind.HEALTHY, Failure.REJECT, 64);

        // it handles 80 messages per second
        queue.run(105);
        assertThat(queue.good()).allMatch(item -> item.isProcessed);
        queue.run(20);
        assertThat(queue.items).allMatch(item -> item.isFinished && item.attempts == (item.isBad ? 5 : 1));
    }

    @ParameterizedTest
    @EnumSource(names = {"RATE_LIMITED", "SHORT_LIVED"})
    void aConsumerThatAcceptsFewMessagesAtATimeMakesNoDeadLetters(Kind kind) {
        ModelQueue queue = withBacklog(0, 500);
        queue.addConsumer(kind, Failure.REJECT, 64);

        queue.run(kind == Kind.RATE_LIMITED ? 150 : 400);

        assertThat(queue.items).allMatch(item -> item.isProcessed);
    }

    @ParameterizedTest
    @EnumSource
    void aBrokenConsumerBesideABusyOneMakesNoDeadLetters(Failure failure) {
        ModelQueue queue = withBacklog(0, 200);
        queue.addConsumer(Kind.SLOW, Failure.REJECT, 4);
        queue.addConsumer(Kind.BROKEN, failure, 4);

        queue.run(300);

        assertThat(queue.items).allMatch(item -> item.isProcessed);
    }

    @ParameterizedTest
    @EnumSource
    void anOperatorSkipsTheBlockingMessageWhetherItWaitsOrIsInFlight(Failure failure) {
        ModelQueue queue = new ModelQueue(new SplittableRandom(Seeds.first()), Map.of("order_by", "topic"));
        IntStream.range(0, 5).forEach(i -> queue.publish("a", i == 0));
        queue.addConsumer(Kind.HEALTHY, failure, 64);
        queue.run(40);

        assertThat(queue.dispatcher.skip()).isTrue();
        assertThat(queue.dispatcher.skip()).as("no other message has failed").isFalse();
        queue.run(3);

        assertThat(queue.isEmpty()).isTrue();
        queue.run(120);
        assertThat(queue.deadLetters()).containsExactly(0);
        assertThat(queue.dispatcher.inFlight()).isZero();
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
    void aMessageWhoseConsumerCrashedIsRetriedDespiteABacklog() {
        ModelQueue queue = withBacklog(0, 1000);
        queue.addConsumer(Kind.SLOW, Failure.CRASH, 4);
        queue.addConsumer(Kind.SLOW, Failure.CRASH, 4);
        queue.run(10);
        queue.consumers.remove(1).crash();

        queue.run(60);

        assertThat(queue.items.subList(0, 80)).allMatch(item -> item.isProcessed);
    }

    @Test
    void theMessagesOfALostConsumerGoToOneThatIsBusyWithALongJob() {
        ModelQueue queue = new ModelQueue(new SplittableRandom(Seeds.first()), Map.of("ack_timeout", "10m"));
        IntStream.range(0, 2000).forEach(i -> queue.publish("a", i == 4));
        queue.addConsumer(Kind.BROKEN, Failure.IGNORE, 4);
        queue.run(1);
        queue.addConsumer(Kind.HEALTHY, Failure.IGNORE, 4);
        queue.run(1);

        queue.consumers.remove(0).crash();
        queue.run(2);

        assertThat(queue.items.subList(0, 4)).allMatch(item -> item.isProcessed);
    }

    @ParameterizedTest
    @EnumSource(names = {"SLOW", "PARALLEL"})
    void aMessageThatCrashesBusyConsumersBecomesADeadLetterDespiteABacklog(Kind kind) {
        ModelQueue queue = new ModelQueue(new SplittableRandom(Seeds.first()), Map.of("ack_timeout", "10m"));
        IntStream.range(0, 2000).forEach(i -> queue.publish("a", i == 30));
        IntStream.range(0, 3).forEach(i -> queue.addConsumer(kind, Failure.CRASH, 4));

        queue.run(120);

        assertThat(queue.deadLetters()).containsExactly(30);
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
                    ModelQueue queue = new ModelQueue(new SplittableRandom(1), Map.of());
                    IntStream.range(0, 100).forEach(i -> queue.publish("a", i % 40 == 7));
                    IntStream.range(0, consumers).forEach(i -> queue.addConsumer(Kind.HEALTHY, failure, window));
                    queue.run(failure == Failure.IGNORE ? 7200 : 90);
                    queue.items.stream()
                            .filter(item -> item.isBad
                                    ? !item.isDeadLetter
                                    : !item.isProcessed
                                            || item.finishedSeconds > (failure == Failure.IGNORE ? 900 : 60))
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

    @Test
    void withGeneratedConsumersGoodMessagesArriveAndBadOnesBecomeDeadLetters() {
        List<ModelQueue.Item> good = new ArrayList<>();
        for (long seed : Seeds.rounds("rmqtt.queue.cases", 200)) {
            ModelQueue queue = runGenerated(new SplittableRandom(seed));
            String name = "seed " + seed + " with " + queue.consumers;
            // the traffic and its outage last up to 220 s; a consumer that ignores messages wastes their timeouts
            long work = queue.consumers.stream().anyMatch(each -> each.failure == Failure.IGNORE) ? 2000 : 500;
            long blocked = 700L * (queue.items.size() - queue.good().size());
            while (!queue.isEmpty() && queue.seconds() < work + blocked) {
                queue.run(10);
            }

            long deadline = work + (queue.definition.isOrdered() ? blocked : 0);
            assertThat(queue.items).as(name).allMatch(item -> item.isFinished);
            assertThat(queue.good()).as(name).allMatch(item -> item.finishedSeconds <= deadline && item.attempts < 60);
            if (queue.consumers.stream().noneMatch(consumer -> FAIL_GOOD_MESSAGES.contains(consumer.kind))) {
                assertThat(queue.good()).as(name).noneMatch(item -> item.isDeadLetter);
            }
            good.addAll(queue.good());
        }

        assertThat(good.stream().mapToInt(item -> item.attempts).average().orElseThrow())
                .isLessThan(2.5);
        assertThat(good.stream().filter(item -> item.isDeadLetter).count())
                .as("good messages that failed by chance just before an outage")
                .isLessThan(10 + good.size() / 400);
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
        int keyCount = pick(random, List.of(1, 8, 50));
        int badPercent = pick(random, List.of(0, 2, 10));
        for (int phase = 0; phase < 3; phase++) {
            for (int i = random.nextInt(60); i > 0; i--) {
                queue.publish("key" + random.nextInt(keyCount), random.nextInt(100) < badPercent);
            }
            queue.isOutage = phase == 1 && random.nextBoolean();
            queue.run(random.nextInt(1, queue.isOutage ? 200 : 10));
        }
        return queue;
    }

    private static <T> T pick(RandomGenerator random, List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}

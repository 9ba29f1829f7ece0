package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.rmqtt.bridge.ModelBridge.MILLI;
import static org.rmqtt.bridge.ModelBridge.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.rmqtt.bridge.ModelBridge.Failure;
import org.rmqtt.bridge.ModelBridge.Kind;
import org.rmqtt.test.support.Seeds;

/** Each kind of link against generated endpoints, in simulated time. */
class GeneratedEndpointsTest {
    private enum Condition {
        HEALTHY,
        SLOW,
        FLAKY,
        RATE_LIMITED,
        DOWN,
        SHORT_LIVED
    }

    @Test
    void goodMessagesArriveAndBadOnesBecomeDeadLetters() {
        List<Executable> cases = new ArrayList<>();
        for (long seed : Seeds.rounds("rmqtt.policy.cases", 100)) {
            cases.add(() -> new Case(seed).run());
        }
        assertAll(cases);
    }

    private static final class Case {
        private final SplittableRandom random;
        private final Kind kind;
        private final Condition condition;
        private final ModelBridge bridge;
        private final int badPercent;
        private final String name;
        private final List<String> good = new ArrayList<>();
        private final List<String> bad = new ArrayList<>();

        Case(long seed) {
            random = new SplittableRandom(seed);
            kind = any(List.of(Kind.values()));
            condition = any(List.of(Condition.values()));
            badPercent = any(List.of(0, 2, 10));
            bridge = new ModelBridge(kind, any(List.of(20, 100, 4096)));
            bridge.messageFailure =
                    any(List.of(Failure.REJECTION, Failure.SERVER_ERROR, Failure.DISCONNECT, Failure.TIMEOUT));
            // a server that rejects valid messages at random cannot be told from one that has bad messages
            bridge.serverFailure = any(
                    condition == Condition.DOWN
                            ? List.of(Failure.values())
                            : List.of(Failure.SERVER_ERROR, Failure.DISCONNECT, Failure.TIMEOUT, Failure.UNAVAILABLE));
            bridge.nanosPerMessage = condition == Condition.SLOW ? random.nextLong(10 * SECOND) : MILLI;
            bridge.isFailing = failures();
            name = "seed %d: %s, %s with %s, %d%% bad with %s"
                    .formatted(seed, kind, condition, bridge.serverFailure, badPercent, bridge.messageFailure);
        }

        private <T> T any(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private BooleanSupplier failures() {
            int percent = random.nextInt(1, 30);
            int lifetime = random.nextInt(2, 20);
            long start = random.nextLong(10 * SECOND);
            long end = start + random.nextLong(600 * SECOND);
            return switch (condition) {
                case HEALTHY, SLOW -> () -> false;
                case FLAKY -> () -> random.nextInt(100) < percent;
                case RATE_LIMITED -> bridge.rateLimit(random.nextLong(2 * SECOND));
                case DOWN -> () -> bridge.now >= start && bridge.now < end;
                case SHORT_LIVED -> () -> bridge.attempts % lifetime == 0;
            };
        }

        private void publish(boolean isBad) {
            List<String> list = isBad ? bad : good;
            String text = (isBad ? "bad" : "m") + list.size();
            list.add(text);
            bridge.publish("a", List.of(text));
        }

        void run() {
            for (int burst = 0; burst < 5; burst++) {
                IntStream.range(0, random.nextInt(40)).forEach(i -> publish(random.nextInt(100) < badPercent));
                bridge.run(random.nextLong(5 * SECOND));
            }
            // evidence needs later messages
            for (int round = 0; round < 300 && bridge.feed.queue().messages() > 0; round++) {
                publish(false);
                for (int second = 0; second < 60 && bridge.feed.queue().messages() > 0; second++) {
                    bridge.run(SECOND);
                }
            }

            assertThat(bridge.deadLetters().stream().filter(good::contains))
                    .as(name)
                    .isEmpty();
            assertThat(bridge.feed.queue().messages())
                    .as("%s: messages left", name)
                    .isZero();
            assertThat(bridge.deadLetters().stream().sorted().toList())
                    .as(name)
                    .isEqualTo(bad.stream().sorted().toList());
            assertThat(bridge.written.stream().sorted().toList())
                    .as(name)
                    .isEqualTo(good.stream().sorted().toList());
            if (kind == Kind.TRANSACTIONS) {
                assertThat(bridge.written).as(name).isEqualTo(good);
            }
            // each useful request can cost several that a rate limit refuses
            int overhead = condition == Condition.RATE_LIMITED ? 12 : 3;
            int outage = condition == Condition.DOWN ? 500 : 20;
            assertThat(bridge.attempts).as(name).isLessThan(outage + overhead * (good.size() + 100 * bad.size()));
        }
    }
}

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
            // a bad message at the very end would block nothing, and stay queued
            publish(false);
            long deadline = bridge.now + allowedNanos();
            while (!isFinished() && bridge.now < deadline) {
                bridge.run(SECOND);
            }

            assertThat(isFinished())
                    .as("%s: the good messages are through in time", name)
                    .isTrue();
            List<String> wrong =
                    bridge.deadLetters().stream().filter(good::contains).toList();
            boolean isErratic = condition == Condition.FLAKY || condition == Condition.SHORT_LIVED;
            assertThat(wrong).as(name).hasSizeLessThanOrEqualTo(isErratic && !bad.isEmpty() ? 2 : 0);
            good.removeAll(wrong);
            assertThat(bridge.written.stream().sorted().toList())
                    .as(name)
                    .isEqualTo(good.stream().sorted().toList());
            if (kind == Kind.TRANSACTIONS) {
                assertThat(bridge.written).as(name).isEqualTo(good);
            }
            assertThat(bridge.attempts).as(name).isLessThan(allowedRequests());
            checkDeadLetters();
        }

        /** An outage restarts the counts, so the bad messages may need later ones after it. */
        private void checkDeadLetters() {
            boolean isSteady = condition == Condition.HEALTHY || condition == Condition.SLOW;
            bridge.isFailing = () -> false;
            if (!isSteady) {
                bridge.run(60 * SECOND);
                publish(false);
            }
            long deadline = bridge.now + allowedNanos();
            while (bridge.feed.queue().messages() > 0 && bridge.now < deadline) {
                bridge.run(SECOND);
            }
            assertThat(bridge.deadLetters()).as(name).containsAll(bad).doesNotHaveDuplicates();
        }

        private boolean isFinished() {
            return bridge.written.size()
                            + bridge.deadLetters().stream()
                                    .filter(good::contains)
                                    .count()
                    >= good.size();
        }

        /** A bad message costs a bisection and its five failures. */
        private int allowedRequests() {
            int needed = 10 + good.size() + 12 * bad.size();
            return switch (condition) {
                case HEALTHY, SLOW -> needed;
                case FLAKY, SHORT_LIVED -> 3 * needed;
                case RATE_LIMITED -> 8 * needed;
                case DOWN -> 2 * needed + 350;
            };
        }

        private long allowedNanos() {
            boolean timesOut = bridge.messageFailure == Failure.TIMEOUT
                    || condition == Condition.SLOW
                    || (condition != Condition.HEALTHY && bridge.serverFailure == Failure.TIMEOUT);
            long perRequest = timesOut ? 16 * SECOND : condition == Condition.HEALTHY ? 50 * MILLI : 2 * SECOND;
            return 10 * SECOND + allowedRequests() * perRequest;
        }
    }
}

package org.rmqtt.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.bridge.ModelBridge.MILLI;
import static org.rmqtt.bridge.ModelBridge.SECOND;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rmqtt.bridge.ModelBridge.Failure;
import org.rmqtt.bridge.ModelBridge.Kind;

/** Who is blamed for a rejection, for each kind of link. */
class FailurePolicyTest {
    private static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    @ParameterizedTest
    @EnumSource
    void aDestinationThatRejectsEverythingIsWaitedFor(Kind kind) {
        ModelBridge bridge = new ModelBridge(kind, 50);
        bridge.publish("a", List.of("before"));
        bridge.run(SECOND);
        bridge.rejects = message -> true;
        bridge.publish("a", numbered("m", 200));

        bridge.run(3600 * SECOND);
        assertThat(bridge.outlet.trouble()).endsWith("rejected one: no");
        assertThat(bridge.attempts)
                .as("a few attempts in each reconnect interval")
                .isLessThan(4000);

        bridge.rejects = message -> false;
        bridge.run(10 * SECOND);
        assertThat(bridge.written.subList(1, bridge.written.size())).isEqualTo(numbered("m", 200));
        assertThat(bridge.deadLetters()).isEmpty();
        assertThat(bridge.outlet.trouble()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aLoneRejectedMessageWaitsForEvidence(Kind kind) {
        ModelBridge bridge = new ModelBridge(kind, 50);
        bridge.publish("a", List.of("first", "bad"));
        bridge.run(60 * SECOND);
        assertThat(bridge.deadLetters()).isEmpty();
        assertThat(bridge.outlet.trouble()).isNotEmpty();

        bridge.publish("a", List.of("next"));
        bridge.run(10 * MILLI);

        assertThat(bridge.written).containsExactly("first", "next");
        assertThat(bridge.deadLetters()).containsExactly("bad");
    }

    @ParameterizedTest
    @EnumSource
    void aDeadLetterIsStoredOnceIfTheConnectionFailsMeanwhile(Kind kind) {
        ModelBridge bridge = new ModelBridge(kind, 50);
        bridge.storeConfirmation = new CompletableFuture<>();
        bridge.publish("a", List.of("bad", "next"));
        bridge.run(SECOND);
        assertThat(bridge.deadLetters()).containsExactly("bad");

        bridge.serverFailure = Failure.UNAVAILABLE;
        bridge.isFailing = () -> true;
        bridge.publish("a", List.of("last"));
        bridge.run(SECOND);
        bridge.storeConfirmation.complete(null);
        bridge.isFailing = () -> false;
        bridge.run(60 * SECOND);

        assertThat(bridge.written).containsExactly("next", "last");
        assertThat(bridge.deadLetters()).containsExactly("bad");
        assertThat(bridge.feed.queue().messages()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aFloodOfBadMessagesDoesNotBlockThoseBehindTheWindow(Kind kind) {
        ModelBridge bridge = new ModelBridge(kind, 50);
        bridge.publish("a", numbered("bad", 500));
        bridge.publish("a", numbered("m", 20));

        bridge.run(10 * SECOND);

        assertThat(bridge.deadLetters()).containsExactlyInAnyOrderElementsOf(numbered("bad", 500));
        assertThat(bridge.written).containsExactlyInAnyOrderElementsOf(numbered("m", 20));
        if (kind == Kind.TRANSACTIONS) {
            assertThat(bridge.written).isEqualTo(numbered("m", 20));
        }
        assertThat(bridge.feed.queue().messages()).isZero();
    }

    @ParameterizedTest
    @EnumSource
    void aBrokenEntryWaitsUntilItWouldBlockAnother(Kind kind) {
        ModelBridge bridge = new ModelBridge(kind, 50);
        bridge.rejects = message -> message.topic().equals("a");
        for (int i = 0; i < 40; i++) {
            bridge.publish("a", List.of("a" + i));
            bridge.publish("b", numbered("b", 20));
        }
        bridge.run(60 * SECOND);
        assertThat(bridge.written).hasSize(800);
        assertThat(bridge.deadLetters()).isEmpty();

        bridge.publish("a", numbered("more", 20));
        bridge.publish("b", List.of("last"));
        bridge.run(10 * SECOND);
        assertThat(bridge.written).endsWith("last");
        assertThat(bridge.deadLetters())
                .as("those that the other entry has overtaken")
                .hasSize(40);
    }

    @ParameterizedTest
    @EnumSource
    void aRepairIsNoticedBehindAMessageThatIsAtFault(Kind kind) {
        ModelBridge bridge = new ModelBridge(kind, 50);
        var normal = bridge.rejects;
        bridge.rejects = message -> true;
        bridge.publish("a", List.of("bad", "m0", "m1", "m2"));
        bridge.run(60 * SECOND);

        bridge.rejects = normal;
        bridge.run(10 * SECOND);

        assertThat(bridge.written).containsExactlyInAnyOrder("m0", "m1", "m2");
        assertThat(bridge.deadLetters()).containsExactly("bad");
    }

    @ParameterizedTest
    @EnumSource
    void anOutageGetsBackoffWhateverItsError(Failure failure) {
        ModelBridge bridge = new ModelBridge(Kind.REQUESTS, 4096);
        bridge.serverFailure = failure;
        bridge.isFailing = () -> bridge.now < 40 * SECOND;
        bridge.publish("a", numbered("m", 3000));

        bridge.run(39 * SECOND);
        assertThat(bridge.attempts).isLessThan(failure == Failure.REJECTION ? 140 : 60);

        bridge.run(20 * SECOND);
        assertThat(bridge.written).isEqualTo(numbered("m", 3000));
    }

    @ParameterizedTest
    @EnumSource(names = {"UNAVAILABLE", "SERVER_ERROR"})
    void aRateLimitDoesNotShrinkBatches(Failure failure) {
        ModelBridge bridge = new ModelBridge(Kind.REQUESTS, 100);
        bridge.serverFailure = failure;
        bridge.isFailing = bridge.rateLimit(SECOND);
        bridge.publish("a", numbered("m", 1000));

        bridge.run(30 * SECOND);

        assertThat(bridge.written).isEqualTo(numbered("m", 1000));
    }

    @ParameterizedTest
    @EnumSource
    void aFloodThatFillsALargeWindowIsDrainedDespiteBackoff(Kind kind) {
        ModelBridge bridge = new ModelBridge(kind, 400);
        bridge.publish("a", numbered("bad", 1000));
        bridge.publish("a", numbered("m", 20));

        bridge.run(30 * SECOND);

        assertThat(bridge.written).hasSize(20);
        assertThat(bridge.deadLetters()).hasSize(1000);
    }

    @Test
    void theTimeoutAllowsForTheLargestMessageInFlight() throws Exception {
        ModelBridge bridge = new ModelBridge(Kind.PIPELINE, 50);
        bridge.publish("a", List.of("small"));
        bridge.sendWithoutResponse();
        assertThat(bridge.outlet.isOverdue(14 * SECOND)).isFalse();
        assertThat(bridge.outlet.isOverdue(16 * SECOND)).isTrue();

        bridge.publish("a", List.of("x".repeat(200 << 10), "x".repeat(100 << 10)));
        bridge.sendWithoutResponse();
        assertThat(bridge.outlet.isOverdue(114 * SECOND)).isFalse();
        assertThat(bridge.outlet.isOverdue(116 * SECOND)).isTrue();
    }

    @Test
    void anOutageDoesNotSlowDownTheSearchForBadMessagesWithAnotherError() {
        ModelBridge bridge = new ModelBridge(Kind.TRANSACTIONS, 100);
        bridge.messageFailure = Failure.SERVER_ERROR;
        bridge.isFailing = () -> bridge.now < 300 * SECOND;
        for (int i = 0; i < 10; i++) {
            bridge.publish("a", List.of("bad" + i));
            bridge.publish("a", numbered("m" + i + "-", 3));
        }

        bridge.run(360 * SECOND);

        assertThat(bridge.written).hasSize(30);
        assertThat(bridge.deadLetters()).hasSize(10);
    }

    @Test
    void aBatchThatIsTooSlowShrinks() {
        ModelBridge bridge = new ModelBridge(Kind.TRANSACTIONS, 4096);
        bridge.publish("a", numbered("fast", 20_000));
        bridge.run(SECOND);
        assertThat(bridge.attempts).as("batches grow").isLessThan(20);

        bridge.nanosPerMessage = 50 * MILLI;
        bridge.publish("a", numbered("slow", 5000));
        bridge.run(300 * SECOND);

        assertThat(bridge.written).hasSize(25_000);
    }

    @Test
    void aBriefOutageWithAnAmbiguousResponseReordersNothing() {
        ModelBridge bridge = new ModelBridge(Kind.REQUESTS, 50);
        bridge.messageFailure = Failure.SERVER_ERROR;
        bridge.rejects =
                message -> bridge.attempts <= 4 || ModelBridge.text(message).equals("bad");
        bridge.publish("a", numbered("m", 1));
        bridge.publish("a", List.of("bad"));
        bridge.publish("a", numbered("n", 2));

        bridge.run(90 * SECOND);

        assertThat(bridge.written).containsExactly("m0", "n0", "n1");
        assertThat(bridge.deadLetters()).containsExactly("bad");
    }

    @Test
    void theCostOfBadMessagesIsProportionalToTheirNumber() {
        ModelBridge bridge = new ModelBridge(Kind.TRANSACTIONS, 1024);
        bridge.publish(
                "a",
                IntStream.range(0, 5000)
                        .mapToObj(i -> i % 100 == 7 ? "bad" : "m")
                        .toList());

        bridge.run(SECOND);

        assertThat(bridge.deadLetters()).hasSize(50);
        assertThat(bridge.attempts).isLessThan(50 * 20);
    }

    @ParameterizedTest
    @EnumSource(names = {"REJECTION", "SERVER_ERROR"})
    void anEndpointKeepsUpWithOnePercentOfBadMessages(Failure failure) {
        ModelBridge bridge = new ModelBridge(Kind.REQUESTS, 4096);
        bridge.messageFailure = failure;
        bridge.nanosPerRequest = 30 * MILLI;
        bridge.publish(
                "a",
                IntStream.range(0, 4000)
                        .mapToObj(i -> i % 100 == 7 ? "bad" : "m")
                        .toList());

        bridge.run(40 * SECOND);

        assertThat(bridge.written.size()).isEqualTo(3960);
        assertThat(bridge.deadLetters()).hasSize(40);
        assertThat(bridge.attempts).isLessThan(40 * 18);
    }

    /** The smaller batch after the timeout succeeds, but it lacks the bad message, so the error has not passed by itself. */
    @Test
    void aTimeoutAmongTheRetriesOfABatchDoesNotMultiplyThoseOfBadMessages() {
        ModelBridge bridge = new ModelBridge(Kind.TRANSACTIONS, 4096);
        List<String> badAttempts = new ArrayList<>();
        bridge.rejects =
                message -> ModelBridge.text(message).startsWith("bad") && badAttempts.add(ModelBridge.text(message));
        bridge.messageFailure = Failure.SERVER_ERROR;
        bridge.serverFailure = Failure.TIMEOUT;
        bridge.isFailing = () -> bridge.attempts == 2;
        bridge.publish("a", List.of("m0", "m1", "m2", "bad0", "m3", "m4", "m5", "m6"));
        bridge.run(60 * SECOND);

        bridge.publish("a", List.of("bad1"));
        bridge.run(MILLI);
        bridge.publish("a", List.of("m7"));
        bridge.run(60 * SECOND);

        assertThat(bridge.deadLetters()).containsExactly("bad0", "bad1");
        assertThat(badAttempts)
                .filteredOn("bad1"::equals)
                .as("five failures, and a retry before m7 is tried")
                .hasSize(6);
    }

    @ParameterizedTest
    @EnumSource
    void anOperatorSkipsOneBlockingMessage(Kind kind) {
        for (Failure failure : Failure.values()) {
            ModelBridge bridge = new ModelBridge(kind, 50);
            bridge.messageFailure = failure;
            bridge.publish("a", List.of("bad0", "bad1"));
            assertThat(bridge.outlet.requestSkip()).as("nothing has failed").isFalse();
            bridge.run(200 * SECOND);

            for (int skipped = 1; skipped <= 2; skipped++) {
                assertThat(bridge.outlet.requestSkip()).isTrue();
                bridge.run(60 * SECOND);
                assertThat(bridge.deadLetters()).as("%s", failure).isEqualTo(numbered("bad", skipped));
            }

            assertThat(bridge.outlet.requestSkip()).isFalse();
            assertThat(bridge.outlet.trouble()).isEmpty();
            bridge.publish("a", List.of("next"));
            bridge.run(SECOND);
            assertThat(bridge.written).containsExactly("next");
        }
    }

    @Test
    void aRetriedLetterGoesOnlyToTheEntryThatRejectedIt() {
        ModelBridge bridge = new ModelBridge(Kind.TRANSACTIONS, 50);
        bridge.publish("b", List.of("bad", "m"));
        bridge.run(SECOND);
        Rejection letter = Rejection.decode(bridge.store.waiting().get(0));
        assertThat(letter.entry()).isOne();

        bridge.rejects = message -> false;
        bridge.feed.add(bridge.store.waiting().get(0));
        bridge.feed.add(Rejection.outgoing(letter.message().withTopic("gone"), 1, "no")
                .encode(1, System.currentTimeMillis(), ""));
        bridge.run(SECOND);

        assertThat(bridge.written).containsExactly("m", "bad");
        assertThat(Rejection.decode(bridge.store.waiting().get(1)).reason()).contains("no entry");
    }

    /** Bad messages, broken destinations, lost connections and a failing store, at random. */
    @ParameterizedTest
    @EnumSource
    void everyMessageIsWrittenOrStoredOnce(Kind kind) {
        for (int seed = 1; seed <= Integer.getInteger("seeds", 150); seed++) {
            Random random = new Random(seed);
            ModelBridge bridge = new ModelBridge(kind, 1 + random.nextInt(40));
            var normal = bridge.rejects;
            boolean hasOutages = random.nextBoolean();
            int badPercent = random.nextInt(60);
            bridge.isFailing = () -> random.nextInt(40) == 0;
            bridge.failsToStore = () -> random.nextInt(20) == 0;
            List<String> all = new ArrayList<>();
            for (int step = 0; step < 60; step++) {
                for (int count = random.nextInt(8); count > 0; count--) {
                    String topic = random.nextInt(4) == 0 ? "b" : "a";
                    String prefix =
                            random.nextInt(100) >= badPercent ? topic : random.nextInt(4) == 0 ? "unfit" : "bad";
                    all.add("%s%05d".formatted(prefix, all.size()));
                    bridge.publish(topic, all.subList(all.size() - 1, all.size()));
                }
                bridge.rejects = hasOutages && random.nextInt(4) == 0 ? message -> true : normal;
                bridge.run(random.nextBoolean() ? MILLI : random.nextLong(5 * SECOND));
            }
            bridge.rejects = normal;
            for (int round = 0; bridge.feed.queue().messages() > 0 && round < 100; round++) {
                for (String topic : List.of("a", "b")) {
                    all.add("%s%05d".formatted(topic, all.size()));
                    bridge.publish(topic, all.subList(all.size() - 1, all.size()));
                }
                bridge.run(20 * SECOND);
            }

            String name = "seed " + seed;
            List<String> settled = new ArrayList<>(bridge.written);
            settled.addAll(bridge.deadLetters());
            assertThat(bridge.feed.queue().messages()).as(name).isZero();
            assertThat(settled.stream().sorted().toList())
                    .as(name)
                    .isEqualTo(all.stream().sorted().toList());
            if (!hasOutages) {
                assertThat(bridge.deadLetters()).as(name).allMatch(text -> text.matches("(bad|unfit).*"));
            }
            if (kind == Kind.TRANSACTIONS) {
                assertThat(bridge.written.stream()
                                .filter(text -> text.startsWith("a"))
                                .toList())
                        .as(name)
                        .isSorted();
                assertThat(bridge.written.stream()
                                .filter(text -> text.startsWith("b"))
                                .toList())
                        .as(name)
                        .isSorted();
            }
        }
    }
}

package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.test.support.Seeds;

/**
 * An MQTT bridge forwards generated traffic to a healthy server, in simulated time. No guard may act: the bridge sends each message once and
 * in order, on one connection, and at least half as fast as the link, the windows and its configured rate allow.
 */
class GeneratedPartiesTest {
    private static final String REPLAY = "./mvnw test -pl extensions/bridge/org.rmqtt.bridge.mqtt -am"
            + " -Dtest=GeneratedPartiesTest -Dsurefire.failIfNoSpecifiedTests=false -Drmqtt.bridge.parties=1 -Drmqtt.seed=";

    private static final int SLOWDOWN = 2;

    static List<Long> seeds() {
        return Seeds.rounds("rmqtt.bridge.parties", 30);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aHealthyServerGetsEachMessageOnceAndInTime(long seed) {
        Party party = Party.draw(new SplittableRandom(seed));
        try {
            run(party);
        } catch (AssertionError e) {
            throw new AssertionError(
                    "Seed %d failed: %s%n  %s%n  replay: %s%d".formatted(seed, e.getMessage(), party, REPLAY, seed), e);
        }
    }

    private static void run(Party party) {
        SimulatedUplink uplink = party.connect();
        List<String> topics = new ArrayList<>();
        List<Double> deadlines = new ArrayList<>();
        double idealEnd = 0;
        double start = uplink.seconds();
        for (int i = 0; i < party.count(); i++) {
            double due = start + (double) (i - i % party.burst()) / party.perSecond();
            uplink.runUntil(() -> isOnTime(uplink, deadlines) && uplink.seconds() >= due);
            boolean isSlow = i % party.oneSlowIn() == party.oneSlowIn() - 1;
            topics.addAll(uplink.publish(isSlow ? "slow" : "m", 1, party.qos(), party.bytes()));
            idealEnd = Math.max(idealEnd, uplink.seconds()) + SLOWDOWN * party.secondsPerMessage();
            deadlines.add(idealEnd + party.allowanceSeconds());
        }
        uplink.runUntil(() -> isOnTime(uplink, deadlines)
                && uplink.server.accepted.size() >= topics.size()
                && uplink.driver.site.queue().messages() == 0);

        assertThat(uplink.driver.deadLetters).as("dead letters").isEmpty();
        assertThat(uplink.server.publishes).as("PUBLISH packets").isEqualTo(topics.size());
        assertThat(uplink.server.accepted.equals(topics)).as("in order").isTrue();
    }

    /** Returns true or throws. */
    private static boolean isOnTime(SimulatedUplink uplink, List<Double> deadlines) {
        int next = uplink.server.accepted.size();
        if (!uplink.failures.isEmpty()) {
            throw new AssertionError("disconnect: " + uplink.failures);
        }
        if (next < deadlines.size() && uplink.seconds() > deadlines.get(next)) {
            throw new AssertionError("throughput: only %d of %d messages were forwarded after %.1f s"
                    .formatted(next, deadlines.size(), uplink.seconds()));
        }
        return true;
    }

    /**
     * The link, the server and the traffic.
     *
     * @param maxPerSecond the bridge's {@code max_publishes_per_second}, or 0
     * @param slowMillis how late the server acknowledges one message in {@code oneSlowIn}; below the bridge's {@code timeout}
     */
    private record Party(
            int kbit,
            int roundTripMillis,
            boolean isV5,
            int receiveMaximum,
            int maxPerSecond,
            int oneSlowIn,
            int slowMillis,
            int qos,
            int bytes,
            int perSecond,
            int burst,
            int count) {
        /** The bridge's default {@code max_inflight}, and the bytes at which that is capped. */
        private static final int MAX_INFLIGHT = 4096;

        private static final int MAX_INFLIGHT_BYTES = 8 << 20;
        private static final int QOS2_WINDOW_OF_MQTT3 = 16;
        private static final int QOS2_WINDOW_OF_MQTT5 = 256;

        /** A topic, and the property against loops. */
        private static final int HEADER_BYTES = 64;

        /** The budgets of one case. */
        private static final int MAX_BYTES = 10 << 20;

        private static final int MAX_SECONDS = 120;

        static Party draw(SplittableRandom random) {
            int kbit = logUniform(random, 32, 1_000_000);
            int bytes = logUniform(random, 1, 500_000);
            int perSecond = logUniform(random, 1, 10_000);
            int affordable = (int) Math.min(MAX_BYTES, MAX_SECONDS * 125L * kbit) / (bytes + HEADER_BYTES);
            int count = Math.min(logUniform(random, 100, 10_000), Math.min(affordable + 1, MAX_SECONDS * perSecond));
            Party party = new Party(
                    kbit,
                    logUniform(random, 1, 3000),
                    random.nextBoolean(),
                    random.nextBoolean() ? 0xFFFF : logUniform(random, 1, 1000),
                    random.nextInt(5) == 0 ? logUniform(random, 1, 10_000) : 0,
                    logUniform(random, 1, 1000),
                    random.nextInt(4) == 0 ? 0 : logUniform(random, 100, 10_000),
                    List.of(0, 1, 1, 1, 2).get(random.nextInt(5)),
                    bytes,
                    perSecond,
                    random.nextBoolean() ? 1 : logUniform(random, 1, count),
                    count);
            return count * party.secondsPerMessage() > 10 * MAX_SECONDS ? draw(random) : party;
        }

        private static int logUniform(SplittableRandom random, int least, int most) {
            return (int) Math.round(least * StrictMath.pow((double) most / least, random.nextDouble()));
        }

        SimulatedUplink connect() {
            SimulatedUplink uplink = new SimulatedUplink(
                    kbit,
                    roundTripMillis,
                    isV5 ? "mqtt_ver=v5" : "mqtt_ver=v4",
                    "max_publishes_per_second=" + maxPerSecond);
            uplink.server.receiveMaximum = receiveMaximum;
            uplink.server.slowSeconds = slowMillis / 1000.0;
            uplink.runUntil(() -> uplink.link.ready().isDone());
            return uplink;
        }

        /** The sum of what the link, the windows and the configured rate need. */
        double secondsPerMessage() {
            int queueWindow = Math.min(MAX_INFLIGHT, MAX_INFLIGHT_BYTES / (bytes + HEADER_BYTES));
            int qos2Window = isV5 ? QOS2_WINDOW_OF_MQTT5 : QOS2_WINDOW_OF_MQTT3;
            int window = Math.min(isV5 ? receiveMaximum : MAX_INFLIGHT, qos == 2 ? qos2Window : MAX_INFLIGHT);
            double exchange = qos * roundTripSeconds();
            double slow = qos == 0 ? 0 : slowMillis / 1000.0;
            // the queue's window begins at its oldest unacknowledged message
            return (bytes + HEADER_BYTES) / (125.0 * kbit)
                    + (exchange + slow / oneSlowIn) / window
                    + (exchange + slow) / queueWindow
                    + (maxPerSecond == 0 ? 0 : 1.0 / maxPerSecond);
        }

        /** The simulation advances in steps of at least a millisecond. */
        private double roundTripSeconds() {
            return (roundTripMillis + 3) / 1000.0;
        }

        /** The window of a new connection needs a few round trips to grow, and each may wait for a slow acknowledgement. */
        double allowanceSeconds() {
            return 1 + 8 * roundTripSeconds() + 2 * slowMillis / 1000.0;
        }
    }
}

package org.rmqtt.core.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.core.env.ClusterClock.Rank;

class ClusterClockTest {
    private static final long HOUR = 3_600_000;

    private long now = 1000 * HOUR;
    private long ownError;
    private ClusterClock clock = start(0);

    /** A new process on a machine whose clock has this error. */
    private ClusterClock start(long error) {
        ownError = error;
        return new ClusterClock((Environment) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Environment.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "nanoTime" -> now * 1_000_000;
                    case "launchClockMillis" -> now + error;
                    default -> now + ownError;
                }));
    }

    /** Nodes 2 and 3 have had right clocks for a while. */
    private void settle() {
        for (int i = 0; i < 3; i++) {
            beat(0, 0);
        }
    }

    /** A second passes, in which the synchronized nodes 2, 3 and so on are measured with these errors. */
    private void beat(long... errors) {
        now += 1000;
        for (int i = 0; i < errors.length; i++) {
            clock.observe(2 + i, now + errors[i], Rank.SYNCHRONIZED);
        }
    }

    private long error() {
        return clock.currentTimeMillis() - now;
    }

    @Test
    void aNodeThatIsAloneAgainKeepsTheTimeOfTheCluster() {
        clock = start(HOUR);
        beat(0, 0);
        clock.forgetPeers();

        assertThat(error()).isZero();
    }

    @Test
    void aJumpOfTheOwnClockIsIgnoredEvenBeforeTheNextHeartbeat() {
        beat(0, 0);
        ownError = -HOUR;

        assertThat(error()).isZero();
        assertThat(clock.clockCorrectionMillis()).isEqualTo(HOUR);
        assertThat(clock.systemMillis()).isEqualTo(now - HOUR);
    }

    @ParameterizedTest
    @CsvSource({"7200000, 7200000", "0, 0", "-7200000, 0"})
    void theDowntimeIsTheDifferenceOfTheSystemClockAndAtLeastZero(long difference, long downtime) {
        ownError = HOUR;
        ClockCheckpoint checkpoint = clock.checkpoint();

        clock = start(HOUR + difference);
        clock.restore(checkpoint);

        assertThat(error()).isEqualTo(downtime);
    }

    @ParameterizedTest
    @CsvSource({"3600000, 5000", "-3600000, 0"})
    void aStepBetweenTheLaunchAndTheRestoreIsNoDowntime(long step, long downtime) {
        ClockCheckpoint checkpoint = clock.checkpoint();

        clock = start(5000);
        ownError += step;
        clock.restore(checkpoint);

        assertThat(error()).isEqualTo(downtime);
    }

    @ParameterizedTest
    @CsvSource({"3600000, 0", "-3600000, -3600000"})
    void twoSynchronizedNodesConvergeOnTheEarlierTime(long other, long expected) {
        settle();
        for (int i = 0; i < 10; i++) {
            beat(other);
        }

        assertThat(error()).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(longs = {HOUR, -HOUR})
    void aNodeThatStartsWithAWrongClockFollowsOneThatKnowsTheTimeOfTheCluster(long error) {
        clock = start(error);
        assertThat(clock.agreedMillis()).isZero();

        beat(0);
        assertThat(error()).isZero();
        clock.observe(3, now - 2 * HOUR, Rank.STARTING_WITH_SESSIONS);
        beat(0);
        beat(0);

        assertThat(clock.agreedMillis()).isEqualTo(now);
    }

    @Test
    void delayedHeartbeatsDoNotSetTheClockBackButAMajorityDoes() {
        settle();
        beat(-HOUR, -HOUR);
        assertThat(error()).isZero();
        beat(0, 0);

        for (int i = 0; i < 4; i++) {
            beat(-HOUR, -HOUR);
        }
        assertThat(error()).isEqualTo(-HOUR);
    }

    @Test
    void theWrongClockOfASilentNodeMakesNoMajority() {
        settle();
        beat(0, HOUR);
        ownError = HOUR;

        for (int i = 0; i < 10; i++) {
            beat(0);
            assertThat(error()).isZero();
        }
    }

    @Test
    void startingNodesDoNotOutvoteASynchronizedOne() {
        settle();
        for (int i = 0; i < 10; i++) {
            now += 1000;
            clock.observe(2, now + HOUR, Rank.STARTING);
            clock.observe(3, now + HOUR, Rank.STARTING);
        }

        assertThat(error()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "3600000, 0, 0",
        "0, 3600000, 0",
        "-3600000, 0, -60000",
        "0, -3600000, -60000",
        "-3600000, -7200000, -3600000"
    })
    void startingNodesUseTheEarliestTimeThatIsNotBeforeTheLog(long own, long other, long expected) {
        clock = start(own);
        clock.lastLogged(now - 60_000);
        clock.observe(2, now + other, Rank.STARTING);

        assertThat(error()).isEqualTo(expected);
    }

    @Test
    void aStartingNodeWithSessionsPrevailsOverOneWithout() {
        clock.findSessionsWith(() -> true);
        clock.observe(2, now - HOUR, Rank.STARTING);
        assertThat(error()).isZero();

        clock = start(-HOUR);
        clock.observe(2, now, Rank.STARTING_WITH_SESSIONS);
        assertThat(error()).isZero();
    }

    @Test
    void heartbeatsThatFallFurtherAndFurtherBehindDoNotMoveTheClock() {
        for (long delay = 0; delay <= 12_000; delay += 400) {
            now += 1000;
            assertThat(clock.confirm(2, now - delay)).isEqualTo(delay <= 400);
            clock.confirm(3, now - delay);
            assertThat(error()).isZero();
        }
    }
}

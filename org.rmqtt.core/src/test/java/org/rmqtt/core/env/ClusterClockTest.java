package org.rmqtt.core.env;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterClockTest {
    private static final long HOUR = 3_600_000;

    private long now = 1000 * HOUR;
    private long ownError;

    private final ClusterClock clock = new ClusterClock((Environment) Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Environment.class},
            (proxy, method, arguments) -> method.getName().equals("nanoTime") ? now * 1_000_000 : now + ownError));

    /** Nodes 2 and 3 have had right clocks for a while. */
    private void settle() {
        for (int i = 0; i < 3; i++) {
            beat(0, 0);
        }
    }

    /** A second passes, in which nodes 2, 3 and so on send heartbeats with these errors. */
    private void beat(long... errors) {
        now += 1000;
        for (int i = 0; i < errors.length; i++) {
            clock.observe(2 + i, now + errors[i]);
        }
    }

    private long error() {
        return clock.currentTimeMillis() - now;
    }

    @Test
    void aNodeThatIsAloneUsesItsOwnClock() {
        beat(0, 0);
        clock.forgetPeers();
        ownError = HOUR;

        assertThat(error()).isEqualTo(HOUR);
    }

    @Test
    void aJumpOfTheOwnClockIsIgnoredEvenBeforeTheNextHeartbeat() {
        beat(0, 0);
        ownError = -HOUR;

        assertThat(error()).isZero();
        assertThat(clock.clockCorrectionMillis()).isEqualTo(HOUR);
    }

    @Test
    void ofTwoNodesTheOneThatHasNotJumpedIsRight() {
        beat(0);
        beat(HOUR);
        assertThat(error()).isZero();

        ownError = HOUR;
        beat(HOUR);
        assertThat(error()).isEqualTo(HOUR);
    }

    @Test
    void aNodeThatStartsWithAWrongClockFollowsTheOthers() {
        ownError = HOUR;
        beat(0, 0);

        assertThat(error()).isZero();
    }

    @Test
    void aNodeThatStartsWithAWrongClockFollowsOneThatKnowsTheTimeOfTheCluster() {
        ownError = HOUR;
        assertThat(clock.agreedMillis()).isZero();

        clock.adopt(now);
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
    void aStepOfAllClocksIsFollowedAtOnce() {
        settle();
        ownError = HOUR;
        beat(HOUR, HOUR);

        assertThat(error()).isEqualTo(HOUR);
    }

    @ParameterizedTest
    @CsvSource({"3600000, 0", "-3600000, 0", "0, 3600000", "0, -3600000"})
    void ofTwoNodesThatHaveJustStartedTheOneCloserToTheLogIsRight(long own, long other) {
        ownError = own;
        clock.lastLogged(now - 60_000);
        beat(other);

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

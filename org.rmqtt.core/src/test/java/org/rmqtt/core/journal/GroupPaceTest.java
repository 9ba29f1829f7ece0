package org.rmqtt.core.journal;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ten seconds of some loads, by a clock of the test. */
class GroupPaceTest {
    private static final long MILLISECOND = 1_000_000;
    private static final long END = 10_000 * MILLISECOND;

    private final GroupPace pace = new GroupPace(0);

    @Test
    void aFloodIsWrittenInFewerGroupsAndNoneIsLate() {
        int groups = 0;
        int entries = 0;
        long last = 0;
        for (long now = 0; now < END; now += MILLISECOND) {
            entries += 100;
            if (pace.delay(entries, now) == 0) {
                assertThat(now - last).isLessThanOrEqualTo(GroupPace.LONGEST_NANOS);
                groups++;
                entries = 0;
                last = now;
            }
        }
        assertThat(groups).isLessThan(10_000 / 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {GroupPace.LEAST, 100, 1000})
    void aPublisherWithAFullWindowIsHardlyHeldUp(int window) {
        long waited = 0;
        for (long now = 0; now < END; now += MILLISECOND / 2) {
            long delay = pace.delay(window, now);
            if (delay > 0) {
                now += delay;
                waited += delay;
                assertThat(pace.delay(window, now)).isZero();
            }
        }
        assertThat(waited).isLessThan(END / 40);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, GroupPace.LEAST - 1, GroupPace.MOST})
    void smallAndFullGroupsNeverWait(int entries) {
        for (long now = 0; now < END; now += MILLISECOND) {
            assertThat(pace.delay(entries, now)).isZero();
        }
    }

    @Test
    void aLoneMessageAfterAFloodDoesNotWait() {
        assertThat(pace.delay(1000, 0)).isZero();
        assertThat(pace.delay(1, GroupPace.LONGEST_NANOS)).isZero();
        assertThat(pace.delay(1, GroupPace.LONGEST_NANOS + 1)).isZero();
    }
}

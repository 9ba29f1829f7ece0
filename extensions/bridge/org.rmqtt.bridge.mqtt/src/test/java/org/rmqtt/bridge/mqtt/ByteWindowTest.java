package org.rmqtt.bridge.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ByteWindowTest {

    private static final int MILLIS = 30_000;

    @ParameterizedTest
    @CsvSource({"125, 100", "125, 600", "12500, 100", "125000, 1"})
    void aBacklogFillsTheLineButNotItsBuffers(int bytesPerMilli, int roundTripMillis) {
        ByteWindow window = new ByteWindow(TimeUnit.MILLISECONDS.toNanos(roundTripMillis));
        long[] crossed = new long[MILLIS];
        long sent = 0;
        long maxBuffered = 0;
        for (int now = 1; now < MILLIS; now++) {
            long confirmed = crossed[Math.max(0, now - roundTripMillis)];
            while (window.admits(sent, confirmed, TimeUnit.MILLISECONDS.toNanos(now))) {
                sent += 8L * bytesPerMilli;
            }
            crossed[now] = Math.min(sent, crossed[now - 1] + bytesPerMilli);
            maxBuffered = Math.max(maxBuffered, sent - crossed[now]);
        }
        assertThat(maxBuffered / bytesPerMilli).as("delay in ms").isLessThan(500);
        assertThat(crossed[MILLIS - 1] - crossed[MILLIS / 2]).isGreaterThan(9L * bytesPerMilli * MILLIS / 20);
    }
}

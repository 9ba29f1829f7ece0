package org.rmqtt.api.time;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/**
 * The time from which the broker and its plug-ins compute every age, expiry and delay, in milliseconds. It is the system clock plus an
 * offset that absorbs each step of that clock. The offset survives restarts, and the nodes of a cluster agree on the time.
 *
 * <p>The timestamps of messages, events, views and bans are broker time. Convert one with {@link #toSystem} before a person or another
 * system reads it. Compare a date from outside, such as a certificate's, with the system clock. Thread-safe.
 */
public final class BrokerTime {
    private static final SteadyClock CLOCK =
            new SteadyClock(System::currentTimeMillis, System::nanoTime, BrokerTime::suspendedMillis);

    private BrokerTime() {}

    /** The current broker time. */
    public static long millis() {
        return CLOCK.millis();
    }

    /** A broker time as the system clock would show it with its present setting. 0, which means "none", stays 0. */
    public static long toSystem(long brokerMillis) {
        return shifted(brokerMillis, -CLOCK.offsetMillis());
    }

    /** The same as an instant. */
    public static Instant toInstant(long brokerMillis) {
        return Instant.ofEpochMilli(toSystem(brokerMillis));
    }

    /** The inverse of {@link #toSystem}. */
    public static long fromSystem(long systemMillis) {
        return shifted(systemMillis, CLOCK.offsetMillis());
    }

    /** The clock of this process. Only the core sets it. */
    public static SteadyClock clock() {
        return CLOCK;
    }

    private static long shifted(long millis, long offset) {
        return millis == 0 || millis == Long.MAX_VALUE ? millis : millis + offset;
    }

    /** Linux counts a suspend in its uptime, and not in the monotonic clock. The file is in memory, so the read does not block. */
    private static long suspendedMillis() {
        try {
            String uptime = Files.readString(Path.of("/proc/uptime"), US_ASCII);
            double seconds = Double.parseDouble(uptime.substring(0, uptime.indexOf(' ')));
            return Math.round(seconds * 1000) - System.nanoTime() / 1_000_000;
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            return 0;
        }
    }
}

package org.rmqtt.core.session;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.core.inbox.QueuePositions;

/** How far the messages of a session have been listed: the last key of each series. The key of a message never changes. */
final class BrowseCursor {

    /** Messages that are listed in the order of their keys. */
    enum Series {
        /** Published by the client with QoS 2, by packet identifier. */
        RECEIVED,
        /** In flight without having been queued, by {@link Inflight#sequence}. */
        SENT,
        /** By their {@linkplain QueuePositions positions}. */
        EVEN,
        ODD
    }

    /** Identifies a message. */
    record MessageKey(Series series, long value) {}

    private static final int RADIX = 36;

    private final long generation;
    private final Map<Series, Long> last = new EnumMap<>(Series.class);

    private BrowseCursor(long generation) {
        this.generation = generation;
        for (Series series : Series.values()) {
            last.put(series, 0L);
        }
    }

    /** Before the first message. */
    static BrowseCursor start(long generation) {
        return new BrowseCursor(generation);
    }

    /** Reads what {@link #toString} has written, or throws an {@link IllegalArgumentException}. */
    static BrowseCursor parse(String text) {
        long[] parts = Arrays.stream(text.split("-", -1))
                .mapToLong(part -> Long.parseUnsignedLong(part, RADIX))
                .toArray();
        if (parts.length != 1 + Series.values().length) {
            throw new IllegalArgumentException("not a cursor");
        }
        BrowseCursor cursor = new BrowseCursor(parts[0]);
        int next = 1;
        for (Series series : Series.values()) {
            cursor.last.put(series, parts[next++]);
        }
        return cursor;
    }

    long generation() {
        return generation;
    }

    boolean hasPassed(MessageKey key) {
        return key.value() <= last.getOrDefault(key.series(), 0L);
    }

    void pass(MessageKey key) {
        last.put(key.series(), key.value());
    }

    @Override
    public String toString() {
        return Stream.concat(Stream.of(generation), last.values().stream())
                .map(part -> Long.toUnsignedString(part, RADIX))
                .collect(Collectors.joining("-"));
    }
}

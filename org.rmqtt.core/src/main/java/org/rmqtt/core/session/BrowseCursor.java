package org.rmqtt.core.session;

import java.util.Arrays;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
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
    record Key(Series series, long value) {}

    private static final int RADIX = 36;

    private final long generation;
    private final long[] last;

    private BrowseCursor(long generation, long[] last) {
        this.generation = generation;
        this.last = last;
    }

    /** Before the first message. */
    static BrowseCursor start(long generation) {
        return new BrowseCursor(generation, new long[Series.values().length]);
    }

    /** Reads what {@link #toString} has written, or throws an {@link IllegalArgumentException}. */
    static BrowseCursor parse(String text) {
        long[] parts = Arrays.stream(text.split("-", -1))
                .mapToLong(part -> Long.parseUnsignedLong(part, RADIX))
                .toArray();
        if (parts.length != 1 + Series.values().length) {
            throw new IllegalArgumentException("not a cursor");
        }
        return new BrowseCursor(parts[0], Arrays.copyOfRange(parts, 1, parts.length));
    }

    long generation() {
        return generation;
    }

    boolean hasPassed(Key key) {
        return key.value() <= last[key.series().ordinal()];
    }

    void pass(Key key) {
        last[key.series().ordinal()] = key.value();
    }

    @Override
    public String toString() {
        return LongStream.concat(LongStream.of(generation), Arrays.stream(last))
                .mapToObj(part -> Long.toUnsignedString(part, RADIX))
                .collect(Collectors.joining("-"));
    }
}

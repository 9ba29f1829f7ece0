package org.rmqtt.core.inbox;

import com.google.protobuf.ByteString;
import java.util.BitSet;
import java.util.function.LongConsumer;
import org.rmqtt.core.delivery.MessageNumbers;

/**
 * Which of the last {@link #SPAN} numbers of one sequence a session has accepted. No publisher has so many messages in flight.
 */
final class SequenceWindow {
    static final int SPAN = 1024;

    private long newest;

    /** By the last bits of the number. */
    private final BitSet had = new BitSet();

    /** No number between this one and the newest is missing. */
    private long lastGap;

    private static int place(long number) {
        return (int) number & SPAN - 1;
    }

    boolean has(long number) {
        return isBefore(number) || number <= newest && had.get(place(number));
    }

    /** Whether a number is older than the window. */
    boolean isBefore(long number) {
        return number <= newest && newest - number >= SPAN;
    }

    long newest() {
        return newest;
    }

    boolean isNewest(long number) {
        return number == newest;
    }

    void add(long number) {
        if (newest == 0 || number > newest) {
            if (newest == 0 || number - newest > SPAN) {
                had.clear();
            } else {
                for (long between = newest + 1; between < number; between++) {
                    had.clear(place(between));
                }
            }
            lastGap = newest == number - 1 ? lastGap : number - 1;
            newest = number;
        }
        if (newest - number < SPAN) {
            had.set(place(number));
        }
    }

    /** Visits the accepted numbers of the window in ascending order. */
    void forEach(LongConsumer visitor) {
        for (int age = SPAN - 1; age >= 0; age--) {
            if (had.get(place(newest - age))) {
                visitor.accept(newest - age);
            }
        }
    }

    /** All up to a number but those that are {@linkplain #missing missing}. */
    void add(long number, ByteString missing) {
        add(number);
        BitSet without = BitSet.valueOf(missing.asReadOnlyByteBuffer());
        for (int i = without.nextClearBit(0); i < span(number); i = without.nextClearBit(i + 1)) {
            if (newest - (number - i - 1) < SPAN) {
                had.set(place(number - i - 1));
            }
        }
        if (missing.isEmpty() && newest == number) {
            lastGap = number - SPAN;
        }
    }

    /** A bit for each number that is missing before another one, beginning right before that; nothing if there is none. */
    ByteString missing(long number) {
        if (number - lastGap > span(number)) {
            return ByteString.EMPTY;
        }
        BitSet without = new BitSet();
        for (int i = 0; i < span(number); i++) {
            if (!has(number - i - 1)) {
                without.set(i);
            }
        }
        return ByteString.copyFrom(without.toByteArray());
    }

    /** How many numbers before this one may be missing: the row begins with 1. */
    private static int span(long number) {
        return (int) Math.min(SPAN - 1, (number & (1 << MessageNumbers.ROW_BITS) - 1) - 1);
    }
}

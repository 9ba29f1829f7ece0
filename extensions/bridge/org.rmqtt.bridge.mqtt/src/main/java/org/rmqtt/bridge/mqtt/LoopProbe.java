package org.rmqtt.bridge.mqtt;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.mqtt.Message;

/**
 * Finds out whether a message that keeps arriving from the server's host is this bridge's own, if the other side strips the trail. It pauses
 * the bridge three times. In a loop the repeats stop with each pause, and resume with its end; those of a publisher do not depend on the pause.
 * The pauses differ in length, so that no period fits them all. Times are those of the broker, in milliseconds. Not thread-safe.
 */
final class LoopProbe {
    private static final int REPEATS = 10;
    private static final long FIRST_PAUSE_MILLIS = 2000;
    private static final int PAUSES = 3;
    private static final long ROUND_TRIP_MILLIS = 1000;
    private static final long FIRST_REST_MILLIS = TimeUnit.MINUTES.toMillis(1);

    private enum State {
        COUNTING,
        PAUSING,
        LISTENING,
        CONFIRMED
    }

    private final RepeatDetector repeats = new RepeatDetector();
    private State state = State.COUNTING;
    private int fingerprint;
    private int pauses;
    private long pausedMillis;
    private long resumedMillis;
    private long restMillis = FIRST_REST_MILLIS;
    private long restUntilMillis = Long.MIN_VALUE;

    boolean isConfirmed() {
        return state == State.CONFIRMED;
    }

    /** Whether a message has to wait. It must be offered again, before any other, until it need not. */
    boolean delays(Message message, long nowMillis) {
        // a prefix lengthens the topic in each round
        String level = message.topic().substring(message.topic().lastIndexOf('/') + 1);
        int hash = 31 * Arrays.hashCode(message.payload()) + level.hashCode();
        switch (state) {
            case COUNTING -> {
                if (nowMillis >= restUntilMillis
                        && repeats.count(level, message.payload(), TimeUnit.MILLISECONDS.toNanos(nowMillis))
                                >= REPEATS) {
                    fingerprint = hash;
                    pauses = 0;
                    pause(nowMillis);
                }
            }
            case PAUSING -> {
                if (nowMillis - pausedMillis >= FIRST_PAUSE_MILLIS << (pauses - 1)) {
                    resumedMillis = nowMillis;
                    state = State.LISTENING;
                }
            }
            case LISTENING -> listen(message.createdMillis(), hash == fingerprint, nowMillis);
            case CONFIRMED -> {}
        }
        return state == State.PAUSING;
    }

    private void pause(long nowMillis) {
        pauses++;
        pausedMillis = nowMillis;
        state = State.PAUSING;
    }

    private void listen(long publishedMillis, boolean isRepeat, long nowMillis) {
        boolean isDuringPause = publishedMillis > pausedMillis + ROUND_TRIP_MILLIS && publishedMillis < resumedMillis;
        if ((isRepeat && isDuringPause) || publishedMillis > resumedMillis + ROUND_TRIP_MILLIS) {
            state = State.COUNTING;
            restUntilMillis = nowMillis + restMillis;
            restMillis *= 2;
        } else if (isRepeat && publishedMillis >= resumedMillis) {
            if (pauses == PAUSES) {
                state = State.CONFIRMED;
            } else {
                pause(nowMillis);
            }
        }
    }
}

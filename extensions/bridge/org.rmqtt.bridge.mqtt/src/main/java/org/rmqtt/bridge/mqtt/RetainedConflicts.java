package org.rmqtt.bridge.mqtt;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongPredicate;

/**
 * The topics for which the server sent a retained message that a local change has superseded. MQTT does not tell whether that message was
 * older or newer than the change. So once the change is acknowledged, the server is asked for its current value, which is final. Not
 * thread-safe.
 */
final class RetainedConflicts {
    private static final long MAX_BYTES = 8 << 20;
    private static final int ENTRY_BYTES = 200;

    /** What to do with a retained message from the server. */
    enum Verdict {
        /** No fetch has settled the topic's latest local change. */
        UNDECIDED,
        /** The first message after the fetch: valid, but perhaps only the local change itself. */
        ANSWER,
        VALID
    }

    private enum State {
        WAITING,
        FETCHING,
        SETTLED
    }

    private static final class Conflict {
        final BooleanSupplier fetch;
        final boolean isDeletion;
        final long changeMillis;
        State state = State.WAITING;
        long fetchMillis;

        Conflict(long changeMillis, boolean isDeletion, BooleanSupplier fetch) {
            this.changeMillis = changeMillis;
            this.isDeletion = isDeletion;
            this.fetch = fetch;
        }
    }

    private final Map<String, Conflict> byTopic = new HashMap<>();
    private long bytes;

    /**
     * Records a superseded message; returns false if there is no room.
     *
     * @param changeMillis when the local change was published
     * @param isDeletion whether the message would have deleted the value
     * @param fetch asks the server for the topic's value, or returns false if it cannot yet
     */
    boolean add(String topic, long changeMillis, boolean isDeletion, BooleanSupplier fetch) {
        if (!byTopic.containsKey(topic)) {
            long size = ENTRY_BYTES + 4L * topic.length();
            if (bytes + size > MAX_BYTES) {
                return false;
            }
            bytes += size;
        }
        byTopic.put(topic, new Conflict(changeMillis, isDeletion, fetch));
        return true;
    }

    /** Whether a topic has a conflict that is not settled. */
    boolean isOpen(String topic) {
        Conflict conflict = byTopic.get(topic);
        return conflict != null && conflict.state != State.SETTLED;
    }

    /** Judges a message from the server, given the time of the topic's latest local change. */
    Verdict received(String topic, long changeMillis) {
        Conflict conflict = byTopic.get(topic);
        if (conflict == null || conflict.state == State.WAITING || changeMillis > conflict.changeMillis) {
            return Verdict.UNDECIDED;
        }
        Verdict verdict = conflict.state == State.FETCHING ? Verdict.ANSWER : Verdict.VALID;
        conflict.state = State.SETTLED;
        return verdict;
    }

    /** A local change was sent. The answer to an earlier fetch no longer holds. */
    void sent(String topic, long changeMillis) {
        Conflict conflict = byTopic.get(topic);
        if (conflict != null && conflict.state != State.SETTLED) {
            byTopic.put(topic, new Conflict(Math.max(changeMillis, conflict.changeMillis), false, conflict.fetch));
        }
    }

    /** A new connection will not bring the answers to the last one's fetches. */
    void reconnected() {
        byTopic.values().stream()
                .filter(conflict -> conflict.state == State.FETCHING)
                .forEach(conflict -> conflict.state = State.WAITING);
    }

    /**
     * Starts the fetches that are due, and settles those without an answer, for which the server has no value. Returns whether all
     * conflicts are settled.
     *
     * @param isAcknowledged whether the server has the local changes up to a time
     * @param delete deletes a local value
     */
    boolean advance(long now, long answerMillis, LongPredicate isAcknowledged, Consumer<String> delete) {
        boolean isSettled = true;
        for (Map.Entry<String, Conflict> entry : byTopic.entrySet()) {
            Conflict conflict = entry.getValue();
            if (conflict.state == State.WAITING
                    && isAcknowledged.test(conflict.changeMillis)
                    && conflict.fetch.getAsBoolean()) {
                conflict.state = State.FETCHING;
                conflict.fetchMillis = now;
            } else if (conflict.state == State.FETCHING && now - conflict.fetchMillis > answerMillis) {
                conflict.state = State.SETTLED;
                if (conflict.isDeletion) {
                    delete.accept(entry.getKey());
                }
            }
            isSettled &= conflict.state == State.SETTLED;
        }
        return isSettled;
    }

    void clear() {
        byTopic.clear();
        bytes = 0;
    }
}

package org.rmqtt.api.bridge;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ConsumerType;
import org.rmqtt.api.mqtt.Message;

/** One bridge on this node. Its plug-in registers it as a service. Thread-safe; nothing blocks. */
@ConsumerType
public interface BridgeControl {

    /** What a bridge does. */
    enum State {
        /** Another node runs it, or none yet. */
        STANDBY,
        /** It connects for the first time. */
        CONNECTING,
        /** It works. */
        CONNECTED,
        /** The other side does not answer or does not take it; it is tried again. */
        DOWN,
        /** An operator has paused it. */
        PAUSED,
        /** A link or grant with {@code enable = false}, which keeps its queue. */
        DISABLED
    }

    /**
     * A bridge at one moment.
     *
     * @param plugin the RMQTT name of its plug-in
     * @param name its own name there
     * @param pauseKey the key of that plug-in which pauses it
     * @param server where it goes, without credentials
     * @param state what it does
     * @param lastError in words for operators; empty if there has been none
     * @param lastErrorMillis when that was
     * @param counters what only grows, by name
     * @param gauges what goes up and down, by name
     */
    record View(
            String plugin,
            String name,
            String pauseKey,
            String server,
            State state,
            String lastError,
            long lastErrorMillis,
            Map<String, Long> counters,
            Map<String, Long> gauges) {}

    /**
     * A message that could not be delivered, and is stored until it is retried or purged.
     *
     * @param id identifies it in the store
     * @param isIncoming whether it came from the remote system
     * @param reason why it was rejected
     * @param rejectedMillis when that was
     * @param message as the bridge received it
     */
    record DeadLetter(String id, boolean isIncoming, String reason, long rejectedMillis, Message message) {}

    /** The oldest dead letters, if this node has the bridge's store. */
    default List<DeadLetter> deadLetters(int limit) {
        return List.of();
    }

    /**
     * Starts to send dead letters again, if this node has the bridge's store. One that is rejected again returns to the store.
     *
     * @param id one of {@link #deadLetters}, or empty for all
     * @return how many are sent
     */
    default long retryDeadLetters(String id) {
        return 0;
    }

    /**
     * Deletes dead letters, if this node has the bridge's store.
     *
     * @param id one of {@link #deadLetters}, or empty for all
     * @return completes with how many were deleted
     */
    default CompletionStage<Long> purgeDeadLetters(String id) {
        return CompletableFuture.completedFuture(0L);
    }

    /** Starts to move the oldest failed message to the dead letters; returns false if this node has none, or dead letters are not stored. */
    default boolean skip() {
        return false;
    }

    /** Why it never has dead letters or a message to skip, in words for operators; empty if it may. */
    default String withoutDeadLetters() {
        return "";
    }

    /**
     * Completes when it is not restarting after an edit. Until then it still has its {@link #view}, but neither its queue nor its dead
     * letters.
     */
    default CompletionStage<Void> restarted() {
        return CompletableFuture.completedFuture(null);
    }

    /** How it is now. */
    View view();

    /** What an operator should correct although the bridge works; empty if nothing. */
    default String warning() {
        return "";
    }

    /** Drops what its queue on this node has; completes with how many messages that are. */
    CompletionStage<Long> dropQueue();

    /** Makes a connection beside its own and ends it; fails with words for operators, after four seconds at most. */
    CompletionStage<Void> test();
}

package org.rmqtt.bridge;

/**
 * The way to another system. One thread calls it, which may block and may be interrupted. After a failure the link is
 * closed, opened again, and given what was not answered, in the same order; if any of that is not wanted any more, a new
 * link is made. Repeated failures count against the message in flight, except for an {@link UnavailableException}.
 */
public interface Link {
    /** Connects. */
    void open() throws Exception;

    /** Called in place of {@link #begin} by a connection test: fails if a write could not succeed, as far as that can be known without one. */
    default void test() throws Exception {}

    /** Begins to take messages in. */
    default void begin() throws Exception {}

    /**
     * Sends a message, and tells the parcel what has become of it, now or later.
     *
     * @return false if it cannot be sent now; it is offered again, and nothing else before
     * @throws RejectedException in place of {@link Parcel#refused}
     * @throws IllegalArgumentException if it can never be sent, whatever the server's condition; it becomes a dead letter with this reason
     */
    default boolean send(Parcel parcel) throws Exception {
        throw new UnsupportedOperationException("this link does not send messages");
    }

    /** Nothing more comes for the moment. */
    default void flush() throws Exception {}

    /** Asked a few times a second: what keeps it from working although it stays open; empty if nothing does. */
    default String trouble() throws Exception {
        return "";
    }

    /** A failure for the log and the alarm, without credentials. It is called before {@link #close}. */
    default String describe(Throwable failure) {
        return Words.of(failure);
    }

    /** What an operator should correct although the link works; it raises an alarm. Empty if nothing. */
    default String warning() {
        return "";
    }

    /** Whether the server has said since the last call that it holds messages back on purpose, and so is healthy without answering them. */
    default boolean takeHeartbeat() {
        return false;
    }

    /** Whether its library sends again without duplicates, so that it is not closed if answers fail to come. */
    default boolean repeatsItself() {
        return false;
    }

    /** Whether it fails by itself when responses time out. Otherwise the bridge measures the time between them. */
    default boolean detectsTimeouts() {
        return false;
    }

    /** Whether it finds and rejects a message that breaks its connection. Otherwise the bridge does, by sending fewer messages at a time. */
    default boolean isolatesFailures() {
        return false;
    }

    /** Ends the connection, also one that is half made. */
    void close() throws Exception;
}

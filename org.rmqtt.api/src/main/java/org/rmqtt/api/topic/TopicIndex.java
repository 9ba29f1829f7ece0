package org.rmqtt.api.topic;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A map from topic names to values, which finds the names that a topic filter matches (MQTT 5.0 section 4.7). One thread at a time may write.
 * Any number of threads may read meanwhile without waiting, and each write is atomic for them. A traversal visits each entry that is
 * neither changed nor removed while it runs.
 *
 * @param <V> the type of the values
 */
@ProviderType
public interface TopicIndex<V> {
    /** The value of a topic, or null. */
    @Nullable
    V get(String topic);

    /** Sets the value of a topic. */
    void put(String topic, V value);

    /** Removes a topic, if it is present. */
    void remove(String topic);

    /**
     * Passes the values of the topics that a filter matches to a sink, until the sink returns false.
     *
     * @return false if the sink has ended the traversal
     */
    boolean select(String filter, Predicate<? super V> sink);

    /** Passes all values to a sink, in no particular order. */
    void forEach(Consumer<? super V> sink);

    /**
     * Starts a traversal of the topics that a filter matches, which the caller may pause for any time. It may return values that have
     * been removed meanwhile. The default implementation collects all matches at once.
     */
    default Cursor<V> cursor(String filter) {
        Queue<V> matches = new ArrayDeque<>();
        select(filter, matches::add);
        return new Cursor<>() {
            @Override
            public boolean isDone() {
                return matches.isEmpty();
            }

            @Override
            public @Nullable V step() {
                return matches.poll();
            }
        };
    }

    /**
     * A resumable traversal, for one thread at a time.
     *
     * @param <V> the type of the values
     */
    @ProviderType
    interface Cursor<V> {
        /** Whether every match has been returned. */
        boolean isDone();

        /** Visits one node of the index, and returns its value if it matches; otherwise null. */
        @Nullable
        V step();
    }
}

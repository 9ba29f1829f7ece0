package org.rmqtt.api.topic;

import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A map from topic filters to values, which finds the filters that match a topic name (MQTT 5.0 section 4.7). One thread at a time may write.
 * Any number of threads may read meanwhile without waiting, and each write is atomic for them.
 *
 * @param <V> the type of the values
 */
@ProviderType
public interface FilterIndex<V> {
    /** The value of exactly this filter, or null. */
    @Nullable
    V get(String filter);

    /** Sets the value of a filter. */
    void put(String filter, V value);

    /** Sets the value of a filter that has none, and returns null. Otherwise returns the existing value. */
    @Nullable
    V putIfAbsent(String filter, V value);

    /** Removes a filter, if it is present. */
    void remove(String filter);

    /** The number of distinct filter prefixes, which determines the size of the index. Only the writer may call it. */
    int paths();

    /** Passes the values of all matching filters to a sink, in no particular order. The sink must not use any filter index. */
    void match(String topic, Consumer<? super V> sink);
}

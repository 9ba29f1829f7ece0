package org.rmqtt.api.broker;

import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Follows the subscriptions of all nodes without missing a change: those of clients, online or not, and of feeds, but not those of links.
 * A filter is mounted, and has no prefix such as {@code $share}. One thread at a time calls it, while no subscription can change, so it
 * must be quick and must not block.
 */
@ConsumerType
public interface RouteListener {

    /** Ends the calls. */
    interface Registration extends AutoCloseable {

        @Override
        void close();
    }

    /**
     * These are all subscriptions, with one item each. It is the first call, and is made only when the node has recovered its state. It is
     * repeated when the node joins or leaves a cluster, or installs a snapshot.
     */
    void reset(List<String> filters);

    /** There is one more subscription with this filter. */
    void added(String filter);

    /** There is one subscription less with this filter. */
    void removed(String filter);

    /**
     * The calls so far reflect the log up to this index, which means the same on all nodes of a cluster. It follows {@link #reset} and each
     * command, before the command is acknowledged.
     */
    default void applied(long index) {}
}

package org.rmqtt.api.config;

import java.io.IOException;
import java.util.Map;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A service that makes some of a plug-in's data a part of the {@link ClusterConfig}. Nodes raise an alarm while their values differ.
 * Called on one thread, which may block.
 */
@ConsumerType
public interface ConfigScope {
    /** The first segment of its keys in the cluster configuration, such as {@code users}. */
    String name();

    /** The values on this node. It is asked often: return the same immutable map until they change. */
    Map<String, String> values();

    /**
     * Validates changes before they are committed; a null value removes its key.
     *
     * @throws IllegalArgumentException if {@link #apply} would not accept them
     */
    default void check(Map<String, String> changes) {}

    /** Applies and persists changes on this node. A value may be the present one. After a failure it is called again. */
    void apply(Map<String, String> changes) throws IOException;

    /**
     * Stops a key from granting access, in memory, before {@link #apply} removes it. The thread of {@code apply} may be waiting for a disk, so any
     * thread calls this, and with it {@link #values} and {@link #check}. It must not block.
     */
    default void suspend(String key) {}

    /**
     * Whether the values are credentials, which the log must not bring back. The cluster then gives up a value that was removed or replaced
     * by hand on most nodes, and a node commits its withdrawals again if a restored log lacks them. Return false while {@link #values} does
     * not reflect the node's files.
     */
    default boolean sharesWithdrawals() {
        return false;
    }

    /** A value as the history may show it. */
    default String shown(String key, String value) {
        return "***";
    }

    /** Whether changes can be rolled back. */
    default boolean isReversible() {
        return true;
    }
}

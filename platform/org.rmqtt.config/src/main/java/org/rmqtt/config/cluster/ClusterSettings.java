package org.rmqtt.config.cluster;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.rmqtt.api.config.ClusterConfig;

/** The cluster configuration, for this bundle. */
public interface ClusterSettings extends ClusterConfig {
    /**
     * As {@link #configure}, for changes that depend on this node's settings. It applies no version between the call of {@code
     * changes} and the commit, so a free index in a list of tables is still free. The log keeps apart the tables that two nodes add.
     */
    CompletionStage<Long> update(String author, String plugin, Supplier<Map<String, Object>> changes);
}

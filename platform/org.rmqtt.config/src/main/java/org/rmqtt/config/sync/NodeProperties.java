package org.rmqtt.config.sync;

import java.io.IOException;
import java.util.Map;
import org.rmqtt.config.key.PluginCatalog;

/** The configuration of this node, for the cluster configuration. Thread-safe. */
public interface NodeProperties {
    /** The properties by PID, as the same map until they change. */
    Map<String, Map<String, Object>> properties();

    /** The keys that the plug-ins of this node declare. */
    PluginCatalog catalog();

    /** Persists changes, then hands them to Config Admin, as {@link ConfigStore#change} does. Blocks. */
    void change(String pid, Map<String, ?> changes) throws IOException;

    /** The same, as {@link ConfigStore#changeWithSecrets} does. */
    String changeWithSecrets(String pid, Map<String, ?> changes) throws IOException;

    /** Checks changes, as {@link ConfigStore#check} does. Blocks. */
    void check(String pid, Map<String, ?> changes) throws IOException;

    /** As {@link org.rmqtt.api.config.NodeConfig#requireStartable}. */
    void requireStartable(String plugin);

    /** Blocks until the changes that Config Admin has reported so far are persisted and in {@link #properties}. */
    void flush() throws IOException;
}

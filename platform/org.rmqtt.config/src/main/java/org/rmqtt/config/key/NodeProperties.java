package org.rmqtt.config.key;

import java.io.IOException;
import java.util.Map;

/** The configuration of this node, for the cluster configuration. Thread-safe. */
public interface NodeProperties {
    /** The properties by PID, as the same map until they change. */
    Map<String, Map<String, Object>> properties();

    /** The keys that the plug-ins of this node declare. */
    PluginCatalog catalog();

    /** Persists changes, then hands them to Config Admin. A null value removes its key. Blocks. */
    void change(String pid, Map<String, ?> changes) throws IOException;

    /** The same, but secrets are written to the files too. Returns where the changes are stored. */
    String changeWithSecrets(String pid, Map<String, ?> changes) throws IOException;

    /** Throws an {@link IllegalArgumentException} with the reason if the changes are invalid. Blocks. */
    void check(String pid, Map<String, ?> changes) throws IOException;

    /** As {@link org.rmqtt.api.config.NodeConfig#requireStartable}. */
    void requireStartable(String plugin);

    /** Blocks until the changes that Config Admin has reported so far are persisted and in {@link #properties}. */
    void flush() throws IOException;
}

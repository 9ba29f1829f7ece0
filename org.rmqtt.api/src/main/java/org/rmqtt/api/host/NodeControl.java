package org.rmqtt.api.host;

import org.osgi.annotation.versioning.ProviderType;

/** Ends the node: the process of {@code rmqttd}, but only the broker's bundles in another container. Thread-safe; nothing blocks. */
@ProviderType
public interface NodeControl {
    /** Begins a graceful shutdown. A process that ends does so with this exit code, unless it is 0 and the shutdown fails. */
    void shutDown(int exitCode);

    /** Begins a graceful shutdown, after which the node starts again from its stored data. */
    void restart();
}

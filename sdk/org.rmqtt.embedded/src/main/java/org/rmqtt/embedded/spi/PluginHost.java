package org.rmqtt.embedded.spi;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** Runs the shipped plug-ins of one embedded broker. It is found with {@link java.util.ServiceLoader}. */
public interface PluginHost extends AutoCloseable {
    /**
     * Starts plug-ins, and returns when all of them are ready. The caller closes the host even if this throws.
     *
     * @param services the services of the core, by interface
     * @param plugins the TOML settings of each plug-in, by its name
     * @param dataDirectory where plug-ins store their files; null for a temporary directory
     * @throws IllegalArgumentException if a plug-in is unknown or its settings are invalid
     * @throws IllegalStateException if a plug-in fails to start
     * @throws IOException if the data directory cannot be created
     */
    void start(Map<Class<?>, Object> services, Map<String, String> plugins, Path dataDirectory) throws IOException;

    /** Stops the plug-ins. */
    @Override
    void close() throws IOException;
}

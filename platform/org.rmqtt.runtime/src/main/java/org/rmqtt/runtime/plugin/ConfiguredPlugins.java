package org.rmqtt.runtime.plugin;

import java.util.Set;

/**
 * The plug-ins that run because they have a configuration, whether or not they are listed. A container offers this service, because
 * it starts all bundles itself. Thread-safe.
 */
public interface ConfiguredPlugins {
    /** Their names. */
    Set<String> names();

    /** Whether a plug-in has a configuration now. */
    boolean isConfigured(String plugin);

    /** Sets the only listener, which runs whenever the names may have changed. */
    void onChange(Runnable listener);
}

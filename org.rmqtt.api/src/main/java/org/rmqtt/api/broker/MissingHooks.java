package org.rmqtt.api.broker;

import java.util.List;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The interceptors and similar hooks that are being replaced, or have not started. Traffic waits for them, and is refused after a
 * timeout. For the plug-in runtime, which knows whether a hook will come. Thread-safe; nothing blocks.
 */
@ProviderType
public interface MissingHooks {
    /** The symbolic names of the bundles that have such a hook. */
    Set<String> bundles();

    /**
     * Awaits those interceptors of a bundle that it has not registered yet.
     *
     * @param services the name of the interface of each service that the bundle will register
     */
    void expect(String bundle, List<String> services);

    /** Lets traffic flow without the missing hooks of a bundle. */
    void dismiss(String bundle);
}

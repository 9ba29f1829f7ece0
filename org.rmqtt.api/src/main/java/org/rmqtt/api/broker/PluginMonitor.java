package org.rmqtt.api.broker;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.osgi.annotation.versioning.ProviderType;

/** The errors and slow calls of plug-ins, and the event loops that are stuck. Thread-safe; no method waits for an event loop. */
@ProviderType
public interface PluginMonitor {
    /**
     * The faults of one bundle since the node started. They include those of its earlier versions.
     *
     * @param bundle its symbolic name; in the embedded broker, the name of a class
     * @param errors calls that threw, returned an invalid result or timed out
     * @param slowCalls calls that blocked an event loop for more than 100 ms
     * @param lastError the hook and the class of the last exception, or an empty string. Its message is only in the log
     * @param lastErrorMillis since the epoch; 0 if there has been no error
     */
    record Faults(String bundle, long errors, long slowCalls, String lastError, long lastErrorMillis) {}

    /**
     * An event loop that has been blocked for so long that the node is not healthy.
     *
     * @param index see {@link org.rmqtt.api.connection.SessionLoop#index}
     * @param bundle whose hook it is running; an empty string if it is not in a hook
     * @param text a description for operators
     */
    record StuckLoop(int index, String bundle, String text) {}

    /** One entry for each bundle that has registered a hook, by name. */
    List<Faults> faults();

    /**
     * Describes the last {@link LinkageError} that a hook of a bundle has thrown in its first 100 calls, which means that the jar is defective.
     *
     * @param sinceMillis since the epoch; an earlier error is ignored
     */
    default Optional<String> linkageError(String bundle, long sinceMillis) {
        return Optional.empty();
    }

    /** The hooks that traffic waits for. */
    MissingHooks missingHooks();

    /** The loops that are stuck now. */
    List<StuckLoop> stuckLoops();

    /**
     * Calls a service of another plug-in. If the call throws or returns null, that is logged and counted as an error of the service's bundle.
     *
     * @return the result, or {@code fallback} after an error
     */
    <T, R> R call(Class<T> type, T service, Function<T, R> call, R fallback);
}

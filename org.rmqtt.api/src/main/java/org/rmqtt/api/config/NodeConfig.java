package org.rmqtt.api.config;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.osgi.annotation.versioning.ProviderType;

/** The configuration of this node. {@link ClusterConfig} changes that of all nodes. Thread-safe. */
@ProviderType
public interface NodeConfig {
    /**
     * The value that one source gives a key.
     *
     * @param text the value in TOML syntax with secrets masked; empty if the source removes the key
     * @param source {@code default}, {@code file}, {@code environment}, {@code command line} or {@code run time}
     * @param location a file and line, or the name of a variable; empty if the source has only one
     */
    record Value(String text, String source, String location) {}

    /**
     * A key with the value in force.
     *
     * @param plugin the plug-in whose key it is; empty for a key of {@code rmqtt.toml}
     * @param overrides the values of other sources, the highest precedence first
     */
    record Setting(String plugin, String key, Value value, List<Value> overrides) {}

    /** All keys of {@code rmqtt.toml} and of the configured plug-ins, sorted by plug-in and key. */
    List<Setting> settings();

    /** Those of the {@link #settings} with a key or value that the previous release lacks. Remove them before a rollback. */
    default List<Setting> newSettings() {
        return List.of();
    }

    /**
     * What to do about one of the {@link #newSettings}.
     *
     * @param values the only values to remove, in TOML syntax; empty if the whole key is meant
     */
    record RollbackStep(Setting setting, List<String> values) {}

    /** The {@link #newSettings} with their remedies. */
    default List<RollbackStep> rollbackSteps() {
        return newSettings().stream()
                .map(setting -> new RollbackStep(setting, List.of()))
                .toList();
    }

    /** The access that a rollback of this node would give back, and the messages that it would drop, as sentences with their remedies. Blocks. */
    default List<String> rollbackRisks() {
        return List.of();
    }

    /**
     * Persists and applies changes of a plug-in's keys, either all or none. A null value removes its key. Blocks.
     *
     * @throws IllegalArgumentException if the configuration would be invalid; the message says why
     * @throws IOException if the changes cannot be persisted
     */
    void configure(String plugin, Map<String, ?> changes) throws IOException;

    /** As {@link #configure}, for the keys of a listener such as {@code tcp.external}. A listener that does not exist is added. */
    void configureListener(String listener, Map<String, ?> changes) throws IOException;

    /** The values of {@code listener.defaults}, by key, which each listener inherits unless it sets its own. Secrets are not masked. */
    default Map<String, Object> listenerDefaults() {
        return Map.of();
    }

    /**
     * Validates properties that are about to be written to Config Admin directly, as a form does. It changes nothing, and accepts any
     * properties for a PID that is not the broker's. Blocks.
     *
     * @param pid the PID, or the factory PID for a new configuration
     * @param before the properties that Config Admin has now
     * @return the keys of {@code after} that differ from {@code before}, or from their default if they were not set
     * @throws IllegalArgumentException if the broker would reject the update; the message says why, and has no secret
     */
    default Set<String> checkUpdate(String pid, Map<String, Object> before, Map<String, Object> after)
            throws IOException {
        throw new UnsupportedOperationException();
    }

    /**
     * Closes a listener and removes its keys. Blocks.
     *
     * @throws IllegalArgumentException if it does not exist or cannot be deleted; the message says why
     * @throws IOException if the change cannot be persisted
     */
    void deleteListener(String listener) throws IOException;

    /**
     * The properties of a PID as the broker understands them, given those in Config Admin. They differ only in a container, whose files
     * have strings for all values, and where {@code default_startups} includes each plug-in that has a configuration.
     */
    default Map<String, Object> effective(String pid, Map<String, Object> stored) {
        return stored;
    }

    /**
     * Checks that a stopped plug-in could use its settings on this node. Blocks.
     *
     * @throws IllegalArgumentException if it could not; the message says why
     */
    void requireStartable(String plugin);
}

package org.rmqtt.runtime.plugin;

import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource;

/**
 * Raises an alarm while the session storage is unloaded although the configuration starts it. Thread-safe.
 *
 * @param configured the plug-ins that the configuration starts
 */
record StorageWatch(Plugins plugins, Supplier<Set<String>> configured) implements AlarmSource {
    @Override
    public List<Condition> conditions() {
        if (!configured.get().contains(Plugins.STORAGE) || !plugins.isStorageUnloaded()) {
            return List.of();
        }
        return List.of(
                new Condition(
                        AlarmKind.STORAGE,
                        Plugins.STORAGE,
                        "Plug-in rmqtt-session-storage is stopped: acknowledged messages are in memory only, and a restart loses them"));
    }
}

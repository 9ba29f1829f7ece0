package org.rmqtt.config.key;

import java.util.List;
import java.util.Map;
import org.rmqtt.bridge.settings.Schema;
import org.rmqtt.bridge.settings.Schemas;

/** The keys of the bridges, which are tables in lists, and are checked together. */
public final class BridgeKeys {
    private BridgeKeys() {}

    /** Whether a plug-in has bridges. */
    public static boolean has(String plugin) {
        return plugin.startsWith("rmqtt-bridge-") && Schemas.of(plugin) != null;
    }

    /** What is to be said of the properties of such a plug-in. */
    public static List<Schema.Finding> findings(String plugin, Map<String, ?> properties) {
        Schema schema = Schemas.of(plugin);
        return schema.read(properties).findings().stream()
                .map(found -> found.kind() != Schema.Kind.UNKNOWN
                        ? found
                        : new Schema.Finding(
                                found.path(),
                                found.kind(),
                                found.text() + Nearest.hint(found.path(), schema.beside(found.path()))))
                .toList();
    }
}

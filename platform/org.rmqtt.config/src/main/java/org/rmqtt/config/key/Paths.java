package org.rmqtt.config.key;

import java.util.Map;
import java.util.Optional;
import org.rmqtt.api.config.DeclaredKey;

/** Where a property of a PID stands in the files. */
public final class Paths {
    private static final String LISTENER_PREFIX = Catalog.LISTENER_PID + "~";

    private Paths() {}

    /**
     * A place in a file.
     *
     * @param plugin the RMQTT name of the plug-in whose file it is, or null for {@code rmqtt.toml}
     * @param path the path in the file
     * @param section the keys of its PID, or null if they are not declared
     * @param key the key, or null if it is not in the catalogue
     */
    public record Place(String plugin, String path, Section section, DeclaredKey key) {}

    /** The place of a property, or nothing if the PID has no file. */
    public static Optional<Place> of(String pid, String property, PluginCatalog catalog) {
        if (pid.startsWith(LISTENER_PREFIX)) {
            String listener = pid.substring(LISTENER_PREFIX.length());
            return Optional.of(new Place(
                    null,
                    "listener." + listener + "." + property,
                    catalog.listener(),
                    catalog.listener().key(property)));
        }
        for (Map.Entry<String, Section> section : catalog.main().entrySet()) {
            if (section.getValue().pid().equals(pid)) {
                DeclaredKey key = section.getValue().key(property);
                return Optional.of(new Place(null, section.getKey() + "." + property, section.getValue(), key));
            }
        }
        return catalog.pluginOf(pid).map(plugin -> {
            Section known = catalog.of(plugin);
            return new Place(plugin, property, known, known == null ? null : known.key(property));
        });
    }
}

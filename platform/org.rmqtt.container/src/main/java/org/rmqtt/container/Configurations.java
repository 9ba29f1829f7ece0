package org.rmqtt.container;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.Paths;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.key.SecurityTypos;

/** Reads and writes the broker's configurations in the container's Config Admin. */
record Configurations(ConfigurationAdmin admin, Corrections corrections) {
    /** A nested list needs no quotes. */
    private static final String RULE = "\\[\".*]";

    /**
     * The configurations at one moment.
     *
     * @param properties by PID, with the types that their keys declare; an invalid value is as it was written
     * @param problems a sentence for each unknown key and invalid value, without secrets
     */
    record Snapshot(Map<String, Map<String, Object>> properties, List<String> problems) {}

    /** The keys of a PID, if an installed bundle declares them. */
    static Optional<Section> section(String pid, PluginCatalog catalog) {
        return Paths.of(pid, "", catalog).map(Paths.Place::section);
    }

    Snapshot read(PluginCatalog catalog) {
        Map<String, Map<String, Object>> all = new TreeMap<>();
        List<String> problems = new ArrayList<>();
        for (Configuration configuration : list("(service.pid=org.rmqtt.*)")) {
            try {
                String pid = configuration.getPid();
                if (pid.contains("~") && configuration.getFactoryPid() == null) {
                    problems.add(pid + " is ignored, because it is no factory configuration; name its file "
                            + pid.replace('~', '-') + ".cfg");
                    continue;
                }
                misspeltName(pid).ifPresent(problems::add);
                Map<String, Object> values =
                        new TreeMap<>(corrections.of(pid, FrameworkUtil.asMap(propertiesOf(configuration))));
                values.keySet().removeIf(Configurations::isOfContainer);
                section(pid, catalog).ifPresent(keys -> {
                    values.replaceAll((key, value) -> convert(pid, keys, key, value, problems));
                    // as under rmqttd, they are neither shown nor replicated
                    values.keySet().removeIf(key -> keys.key(key) == null);
                });
                all.put(pid, values);
            } catch (IllegalStateException deleted) {
                // an event follows
            }
        }
        return new Snapshot(all, List.copyOf(problems));
    }

    private static Optional<String> misspeltName(String pid) {
        return SecurityTypos.plugin(pid.substring("org.".length()).replace('.', '-'))
                .map(KeyCatalog::pid)
                .filter(meant -> !meant.equals(pid))
                .map(meant -> pid + " is ignored; did you mean " + meant + "?");
    }

    static boolean isOfContainer(String key) {
        return key.matches("(?:service|component|osgi|felix|org\\.apache\\.karaf)\\..*|[:.].*");
    }

    private static Object convert(String pid, Section keys, String key, Object value, List<String> problems) {
        DeclaredKey declared = keys.key(key);
        Object written = declared == null ? value : declared.written(value);
        if (written == null || Catalog.isDerived(pid, key)) {
            return value;
        }
        try {
            return keys.convert(key, written);
        } catch (IllegalArgumentException e) {
            problems.add(pid + ": " + e.getMessage());
            return value;
        }
    }

    /**
     * A null value removes its key. The other properties stay as they were written, so the container can save them in its file.
     *
     * @param acceptsStrings whether the reader of the PID converts its values
     */
    void update(String pid, Map<String, ?> changes, boolean acceptsStrings) throws IOException {
        int tilde = pid.indexOf('~');
        Configuration configuration = tilde < 0
                ? admin.getConfiguration(pid, "?")
                : admin.getFactoryConfiguration(pid.substring(0, tilde), pid.substring(tilde + 1), "?");
        Dictionary<String, Object> properties = propertiesOf(configuration);
        changes.forEach((key, value) -> {
            if (value == null) {
                properties.remove(key);
            } else {
                properties.put(key, acceptsStrings ? text(value) : value);
            }
        });
        configuration.update(properties);
    }

    /** One typed value would make Karaf rewrite the whole file in a syntax that a later plain line invalidates. */
    static String text(Object value) {
        return value instanceof String[] items
                ? Stream.of(items)
                        .map(item -> item.matches(RULE) ? item : '"' + item.replaceAll("[\"\\\\]", "\\\\$0") + '"')
                        .collect(Collectors.joining(", ", "[", "]"))
                : value.toString();
    }

    /** Delivers those configurations again that a component may have received before the corrections were registered. */
    void redeliver() throws IOException {
        for (Configuration configuration : list("(service.pid=org.rmqtt.*)")) {
            Dictionary<String, Object> stored = propertiesOf(configuration);
            Map<String, Object> values = new HashMap<>(FrameworkUtil.asMap(stored));
            if (!corrections.of(configuration.getPid(), values).equals(values)) {
                configuration.update(stored);
            }
        }
    }

    /** Returns false if there is none. */
    boolean delete(String pid) throws IOException {
        for (Configuration configuration : list("(service.pid=org.rmqtt.*)")) {
            if (configuration.getPid().equals(pid)) {
                configuration.delete();
                return true;
            }
        }
        return false;
    }

    private static Dictionary<String, Object> propertiesOf(Configuration configuration) {
        return Optional.ofNullable(configuration.getProperties())
                .orElseGet(() -> FrameworkUtil.asDictionary(new HashMap<>()));
    }

    private List<Configuration> list(String filter) {
        try {
            return Stream.ofNullable(admin.listConfigurations(filter))
                    .flatMap(Stream::of)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}

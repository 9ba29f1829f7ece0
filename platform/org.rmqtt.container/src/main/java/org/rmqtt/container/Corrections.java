package org.rmqtt.container;

import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.ConfigurationPlugin;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.key.Nearest;
import org.rmqtt.config.key.PluginKeys;
import org.rmqtt.config.key.Section;

/** Corrects a configuration of the broker on its way to the component, where ignoring a fault would grant access. Thread-safe. */
record Corrections(BundleContext context, PluginKeys keys) implements ConfigurationPlugin {
    @Override
    public void modifyConfiguration(ServiceReference<?> target, Dictionary<String, Object> properties) {
        if (properties.get(Constants.SERVICE_PID) instanceof String pid && pid.startsWith("org.rmqtt.")) {
            Map<String, Object> view = FrameworkUtil.asMap(properties);
            Map<String, Object> corrected = of(pid, view);
            List.copyOf(view.keySet()).stream()
                    .filter(key -> !corrected.containsKey(key))
                    .forEach(view::remove);
            view.putAll(corrected);
        }
    }

    /** What the component of a PID gets. */
    Map<String, Object> of(String pid, Map<String, Object> stored) {
        Map<String, Object> corrected = new HashMap<>(CfgFile.asWritten(stored, context::getProperty));
        addMeantKeys(pid.substring("org.".length()).replace('.', '-'), corrected);
        return corrected;
    }

    /** A container's file cannot be rejected, and a misspelt {@code rules} would bring back the built-in rules. The alarm for the unknown key remains. */
    private void addMeantKeys(String plugin, Map<String, Object> properties) {
        if (!DefaultPlugins.SECURITY.contains(plugin) && !DefaultPlugins.ADMINISTRATION.contains(plugin)) {
            return;
        }
        Section section = keys.catalog().of(plugin);
        Map.copyOf(properties).forEach((key, value) -> {
            if (section != null && section.key(key) == null && !Configurations.isOfContainer(key)) {
                Optional<String> meant = meantKey(plugin, key, section);
                meant.ifPresent(name -> properties.putIfAbsent(name, value));
            }
        });
    }

    /** The key, or else the table, that an unknown key may be meant to be. */
    private static Optional<String> meantKey(String plugin, String path, Section section) {
        List<String> known = section.keys().stream().map(DeclaredKey::name).toList();
        if (DefaultPlugins.ADMINISTRATION.contains(plugin)) {
            // also below a table header
            return slip(
                    path.substring(path.lastIndexOf('.') + 1),
                    known.stream().filter(KeyCatalog::isSecret).toList());
        }
        List<String> tables = known.stream()
                .map(Corrections::table)
                .filter(table -> !table.equals(table(path)))
                .toList();
        return slip(path, known).or(() -> slip(table(path), tables));
    }

    private static Optional<String> slip(String written, List<String> known) {
        return Nearest.to(written.toLowerCase(Locale.ROOT), known)
                .filter(name -> Nearest.isSlip(written, name, Math.max(1, written.length() / 3)));
    }

    private static String table(String path) {
        return path.split("\\.", 2)[0];
    }
}

package org.rmqtt.config.sync;

import java.io.IOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.Map;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.config.key.Catalog;

/** The reconciler: makes Config Admin match the resolved configuration. Confined to the thread of {@link ConfigSync}. */
final class Installer {

    private final ConfigurationAdmin admin;
    private final Defaults defaults;
    private volatile Map<String, Map<String, Object>> installed = Map.of();

    Installer(ConfigurationAdmin admin, Defaults defaults) {
        this.admin = admin;
        this.defaults = defaults;
    }

    /**
     * Creates, changes and deletes configurations until they are as wanted; what is as wanted already is not touched.
     *
     * @param edited a PID that somebody else may have changed in Config Admin, or null
     */
    void install(Map<String, Map<String, Object>> wanted, String edited) throws IOException {
        Map<String, Map<String, Object>> before = installed;
        for (String pid : before.keySet()) {
            if (!wanted.containsKey(pid)) {
                delete(pid);
            }
        }
        // plug-ins start after they have their settings
        for (String pid : wanted.keySet().stream()
                .sorted(Comparator.comparing(Catalog.PLUGINS_PID::equals))
                .toList()) {
            Map<String, Object> properties = wanted.get(pid);
            if (pid.equals(edited) ? !holds(pid, properties) : !equal(properties, before.get(pid))) {
                configuration(pid).update(new Hashtable<>(properties));
            }
        }
        installed = Collections.unmodifiableMap(wanted);
    }

    void delete(String pid) throws IOException {
        configuration(pid).delete();
    }

    private boolean holds(String pid, Map<String, Object> properties) throws IOException {
        Dictionary<String, Object> now = configuration(pid).getProperties();
        return now != null
                && properties.keySet().stream().allMatch(name -> now.get(name) != null)
                && differences(pid, properties).isEmpty();
    }

    /** Whether Config Admin has the installed properties of a PID. */
    boolean isIntact(String pid) throws IOException {
        return !installed.containsKey(pid) || holds(pid, installed.get(pid));
    }

    /** Makes the reader of a configuration see a change, although no setting changes. */
    void touch(String pid) throws IOException {
        Hashtable<String, Object> properties = new Hashtable<>(installed.get(pid));
        properties.put("felix.touched", System.nanoTime());
        configuration(pid).update(properties);
    }

    private Configuration configuration(String pid) throws IOException {
        int tilde = pid.indexOf('~');
        return tilde < 0
                ? admin.getConfiguration(pid, "?")
                : admin.getFactoryConfiguration(pid.substring(0, tilde), pid.substring(tilde + 1), "?");
    }

    /** The properties of a PID that somebody else has changed, with their new values; a form sends its defaults along. */
    Map<String, Object> foreignChanges(String pid) throws IOException {
        Map<String, Object> changes = differences(pid, installed.getOrDefault(pid, Map.of()));
        changes.keySet().removeIf(name -> Catalog.isDerived(pid, name));
        return changes;
    }

    private Map<String, Object> differences(String pid, Map<String, Object> known) throws IOException {
        Dictionary<String, Object> now = configuration(pid).getProperties();
        Map<String, Object> changes = differences(pid, known, now == null ? Map.of() : FrameworkUtil.asMap(now));
        changes.keySet().removeIf(name -> name.startsWith("felix."));
        return changes;
    }

    /** The entries of {@code now} that differ from the known ones, or else from their defaults; any thread. */
    Map<String, Object> differences(String pid, Map<String, Object> known, Map<String, Object> now) {
        Map<String, Object> changes = new LinkedHashMap<>();
        now.forEach((name, value) -> {
            boolean ours = name.equals("service.pid") || name.equals("service.factoryPid");
            if (!ours && !equal(value, known.containsKey(name) ? known.get(name) : defaults.of(pid, name))) {
                changes.put(name, value);
            }
        });
        return changes;
    }

    /** What is installed, as the same map until the next installation; any thread. */
    Map<String, Map<String, Object>> snapshot() {
        return installed;
    }

    static boolean equal(Map<String, Object> a, Map<String, Object> b) {
        return b != null
                && a.keySet().equals(b.keySet())
                && a.entrySet().stream().allMatch(entry -> equal(entry.getValue(), b.get(entry.getKey())));
    }

    /** Numbers and texts that mean the same are equal, since consoles hand over what their forms have. */
    private static boolean equal(Object a, Object b) {
        if (a instanceof Object[] x && b instanceof Object[] y) {
            return Arrays.equals(x, y);
        }
        return a == null || b == null ? a == b : a.toString().equals(b.toString());
    }
}

package org.rmqtt.config.check;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.InvalidSettingException;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.api.tls.TlsAlgorithms;
import org.rmqtt.config.key.Nearest;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Problem;

/** What a start would find wrong with values that are right in themselves: missing plug-ins, certificates, and what plug-ins find. */
final class StartProblems {
    private final Map<String, Map<String, Object>> properties;
    private final List<Problem> found = new ArrayList<>();

    private final PluginCatalog catalog;

    private StartProblems(Loaded loaded, PluginCatalog catalog) {
        this.catalog = catalog;
        properties = loaded.properties();
    }

    static List<Problem> of(Loaded loaded, PluginCatalog catalog, Set<String> started, Set<String> there) {
        StartProblems problems = new StartProblems(loaded, catalog);
        for (String plugin : started) {
            if (!there.contains(plugin)) {
                problems.error("plugins.default_startups: unknown plug-in " + plugin
                        + (catalog.of(plugin) != null
                                ? "; copy its jar to the --plugins-dir directory"
                                : Nearest.hint(plugin, List.copyOf(there))));
            } else if (catalog.of(plugin) != null) {
                problems.plugin(plugin, catalog.of(plugin));
            }
        }
        boolean hasListener = false;
        for (Configured listener : Configured.enabledListeners(loaded)) {
            hasListener |= listener.isPlaintextListener() || problems.canStartTls(listener);
        }
        if (!hasListener) {
            problems.warning(
                    "no listener would start, so no client could connect; each one is disabled or lacks a usable certificate");
        }
        return problems.found;
    }

    private void error(String text) {
        found.add(new Problem(Problem.Severity.ERROR, text));
    }

    private void warning(String text) {
        found.add(new Problem(Problem.Severity.WARNING, text));
    }

    private boolean canStartTls(Configured listener) {
        String name = listener.listenerName();
        try {
            TlsAlgorithms.of(listener.texts("tls_versions"), listener.texts("ciphers"));
            KeyMaterial.read(
                            Path.of(listener.text("cert")),
                            Path.of(listener.text("key")),
                            listener.text("key_password"))
                    .warnings(Instant.now())
                    .forEach(text -> warning(name + ": " + text));
            return true;
        } catch (IllegalArgumentException e) {
            warning(name + " cannot start: " + e.getMessage());
            return false;
        }
    }

    private void plugin(String plugin, Section section) {
        Table settings = section.schema()
                .read(properties.getOrDefault(section.pid(), Map.of()))
                .settings();
        for (SettingsCheck check : section.schema().checks()) {
            try {
                for (Finding finding : check.checkStart(settings, node())) {
                    boolean isError = finding.kind() == Finding.Kind.INVALID || finding.kind() == Finding.Kind.FLAW;
                    found.add(new Problem(
                            isError ? Problem.Severity.ERROR : Problem.Severity.WARNING,
                            plugin + ": " + finding.text()));
                }
            } catch (InvalidSettingException e) {
                error(plugin + ": " + e.getMessage());
            } catch (RuntimeException | LinkageError e) {
                error(plugin + ": the check " + check.getClass().getName() + " failed: " + e);
            }
        }
    }

    /** The values of {@code rmqtt.toml} by key. */
    private Map<String, Object> node() {
        Map<String, Object> node = new HashMap<>();
        catalog.main().forEach((name, section) -> properties
                .getOrDefault(section.pid(), Map.of())
                .forEach((key, value) -> node.put(name + "." + key, value)));
        String host = node.get("http.org.apache.felix.http.host").toString();
        node.put(
                "http.laddr",
                (host.contains(":") ? "[" + host + "]" : host) + ":" + node.get("http.org.osgi.service.http.port"));
        return node;
    }
}

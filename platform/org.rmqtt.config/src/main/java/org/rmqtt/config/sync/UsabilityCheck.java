package org.rmqtt.config.sync;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rmqtt.api.config.ConfigFile;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.InvalidSettingException;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.SettingsCheck;
import org.rmqtt.api.config.Table;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.Paths;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.load.Loaded;

/**
 * Finds what keeps a listener, a plug-in or the HTTP server from using a valid configuration on this node. Unlike the resolver, it
 * reads the files that the settings name. Thread-safe; calls block.
 *
 * @param isRunning whether a plug-in has been started, by the configuration or without it
 */
public record UsabilityCheck(PluginCatalog catalog, ConfigFiles files, Predicate<String> isRunning) {
    /** The findings for one PID. */
    public List<Finding> findings(Loaded loaded, String pid) {
        Map<String, Object> properties = loaded.properties().getOrDefault(pid, Map.of());
        Section section = Paths.of(pid, "", catalog).map(Paths.Place::section).orElse(null);
        List<Finding> found = new ArrayList<>();
        try {
            if (pid.equals(Catalog.HTTP_PID)) {
                HttpKeystore.read(properties);
            } else if (section != null && !(pid.contains("~") && properties.isEmpty())) {
                KeySchema.Reading reading = section.component().read(properties);
                reading.usable();
                found.addAll(unusable(reading));
                String main = Objects.toString(files.main(), null);
                for (SettingsCheck check : section.component().checks()) {
                    found.addAll(check.checkUsable(reading.settings(), name -> ConfigFile.beside(main, name)));
                }
            }
        } catch (IllegalArgumentException e) {
            found.add(Finding.invalid("", String.valueOf(e.getMessage())));
        } catch (RuntimeException | LinkageError e) {
            found.add(Finding.invalid("", "its settings check failed: " + e));
        }
        return found;
    }

    private static List<Finding> unusable(KeySchema.Reading reading) {
        return reading.findings().stream()
                .filter(finding -> finding.kind() == Finding.Kind.UNUSABLE)
                .toList();
    }

    /** What the checks of a plug-in find by comparing its settings with those of the node. */
    public List<Finding> startFindings(Loaded loaded, String plugin) {
        Section section = catalog.of(plugin);
        if (section == null) {
            return List.of();
        }
        Map<String, Map<String, Object>> properties = loaded.properties();
        Map<String, Object> node = new HashMap<>();
        catalog.main()
                .forEach((name, each) -> properties
                        .getOrDefault(each.pid(), Map.of())
                        .forEach((key, value) -> node.put(name + "." + key, value)));
        Table settings = section.schema()
                .read(properties.getOrDefault(section.pid(), Map.of()))
                .settings();
        List<Finding> found = new ArrayList<>();
        for (SettingsCheck check : section.schema().checks()) {
            try {
                found.addAll(check.checkStart(settings, node));
            } catch (InvalidSettingException e) {
                found.add(Finding.invalid(e.path(), String.valueOf(e.getMessage())));
            } catch (RuntimeException | LinkageError e) {
                found.add(Finding.invalid("", "the check " + check.getClass().getName() + " failed: " + e));
            }
        }
        return List.copyOf(found);
    }

    /** The estimates of a plug-in's checks for one login of each user. */
    public Stream<Duration> loginCpuTimes(Loaded loaded, String plugin, Path dataDir) {
        Section section = catalog.of(plugin);
        if (section == null) {
            return Stream.empty();
        }
        Table settings = section.component()
                .read(loaded.properties().getOrDefault(section.pid(), Map.of()))
                .settings();
        String main = Objects.toString(files.main(), null);
        return section.component().checks().stream()
                .flatMap(
                        check -> check.loginCpuTime(settings, name -> ConfigFile.beside(main, name), dataDir).stream());
    }

    /** All that {@code rmqttd check} finds for a PID that is in use. */
    private List<Finding> allFindings(Loaded loaded, String pid) {
        List<Finding> found = new ArrayList<>(findings(loaded, pid));
        pluginOf(pid).ifPresent(plugin -> found.addAll(startFindings(loaded, plugin)));
        return found;
    }

    private Optional<String> pluginOf(String pid) {
        return Paths.of(pid, "", catalog).map(Paths.Place::plugin);
    }

    /** Why a run-time change must not be saved even if its plug-in is stopped: it adds a value that no node can use. */
    Optional<String> refusalToSave(Loaded before, Loaded after, String pid) {
        return pluginOf(pid).map(catalog::of).flatMap(section -> {
            Function<Loaded, List<Finding>> findings =
                    loaded -> unusable(section.schema().read(loaded.properties().getOrDefault(pid, Map.of())));
            return newProblem(before, after, findings);
        });
    }

    /** Why a stopped plug-in must not be started. */
    Optional<String> refusalToStart(Loaded loaded, String plugin) {
        return allFindings(loaded, KeyCatalog.pid(plugin)).stream()
                .filter(finding -> finding.kind() == Finding.Kind.INVALID || finding.kind() == Finding.Kind.UNUSABLE)
                .filter(finding -> !isRunning.test(plugin))
                .findFirst()
                .map(finding -> plugin + " cannot start: " + finding.text());
    }

    /** Why a configuration must not replace another one. A problem that the other one has too is no reason. */
    public Optional<String> refusal(Loaded before, Loaded after) {
        Set<String> started = before.started(catalog);
        Set<String> starting = after.started(catalog);
        Map<String, Map<String, Object>> old = before.properties();
        Map<String, Map<String, Object>> next = after.properties();
        Set<String> changed = new TreeSet<>(old.keySet());
        changed.addAll(next.keySet());
        changed.removeIf(pid -> Installer.equal(old.getOrDefault(pid, Map.of()), next.getOrDefault(pid, Map.of())));
        for (String pid : changed) {
            String plugin = pluginOf(pid).orElse(null);
            Optional<String> problem = newProblem(before, after, loaded -> allFindings(loaded, pid))
                    .filter(any -> plugin == null
                            || (started.contains(plugin) ? starting.contains(plugin) : isRunning.test(plugin)));
            if (problem.isPresent()) {
                String listener = pid.contains("~") ? "listener." + pid.substring(pid.indexOf('~') + 1) + ": " : "";
                return Optional.of((plugin == null ? listener : plugin + ": ") + problem.get());
            }
        }
        return starting.stream()
                .filter(plugin -> !started.contains(plugin))
                .flatMap(plugin -> refusalToStart(after, plugin).stream())
                .findFirst();
    }

    private static Optional<String> newProblem(Loaded before, Loaded after, Function<Loaded, List<Finding>> findings) {
        List<String> problems = findings.apply(after).stream()
                .filter(finding -> finding.kind() != Finding.Kind.WARNING)
                .map(Finding::text)
                .toList();
        if (problems.isEmpty()) {
            return Optional.empty();
        }
        List<String> known = findings.apply(before).stream()
                .map(finding -> withoutIndexes(finding.text()))
                .toList();
        return problems.stream()
                .filter(text -> !known.contains(withoutIndexes(text)))
                .findFirst();
    }

    /** A table keeps its problem when it moves. */
    private static String withoutIndexes(String text) {
        return text.replaceAll("\\.\\d+\\.", ".");
    }
}

package org.rmqtt.itest.arch;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.config.check.StartProblems;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Problem;
import org.rmqtt.config.sync.ConfigFiles;
import org.rmqtt.config.sync.ConfigStore;
import org.rmqtt.config.sync.UsabilityCheck;
import org.rmqtt.support.toml.FileText;
import org.rmqtt.support.toml.TomlFile;

/**
 * Sets each declared key of one component to {@linkplain TrialValues empty, invalid and boundary values}, and applies none of them.
 * {@code rmqttd check}, a file reload, the API and {@linkplain Activations the component} must give the same verdict.
 */
final class ValidationTrials {
    private static final String LISTENER = "listener.tcp.a.";
    private static final String MAIN = LISTENER + "addr = '127.0.0.1:1'\n";

    /** A component reads its files later than it is activated, and the loader itself reads {@code http_laddr}. */
    private static final Pattern NOT_AT_ACTIVATION = Pattern.compile("no such file|does not exist|http_laddr");

    private static final Map<Path, PluginCatalog> CATALOGS = new HashMap<>();

    /** Where the keys of one component are; {@code plugins} is empty for a section of {@code rmqtt.toml}. */
    private record Subject(String name, String pid, Section section, Path file, String prefix, Set<String> plugins) {}

    private final Subject subject;
    private final Path directory;
    private final UsabilityCheck usability;
    private final ConfigStore store;
    private final Map<Path, FileText> texts;
    private final TomlFile file;
    private final List<String> disagreements = new ArrayList<>();

    private ValidationTrials(Subject subject, PluginCatalog catalog, Path directory, String valid) throws IOException {
        this.subject = subject;
        this.directory = directory;
        Files.writeString(subject.file(), valid);
        Path data = directory.resolve("data");
        ConfigFiles files = new ConfigFiles(directory.resolve("rmqtt.toml"), data, Map.of(), Map.of(), any -> {});
        usability = new UsabilityCheck(catalog, files, subject.plugins()::contains);
        store = new ConfigStore(usability, data, any -> true);
        texts = files.texts();
        file = TomlFile.parse(subject.name(), valid);
    }

    /** A line for each value on which the verdicts differ, for a plug-in or a section. */
    static String disagreements(String name, Path bundles, Path directory) throws IOException {
        PluginCatalog catalog = CATALOGS.computeIfAbsent(bundles, any -> PluginCatalog.inFolder(any.toString(), null));
        Subject subject = subject(name, catalog, directory);
        List<String> all = new ArrayList<>();
        for (String valid : subject.plugins().isEmpty() ? List.of(MAIN) : TrialValues.validFiles(name)) {
            all.addAll(new ValidationTrials(subject, catalog, directory, valid).run());
        }
        return String.join("\n", all);
    }

    private static Subject subject(String name, PluginCatalog catalog, Path directory) throws IOException {
        Path main = directory.resolve("rmqtt.toml");
        if (name.equals("listener")) {
            return new Subject(name, Catalog.LISTENER_PID + "~tcp.a", catalog.listener(), main, LISTENER, Set.of());
        } else if (!name.startsWith("rmqtt-")) {
            Section section = Objects.requireNonNull(catalog.main().get(name));
            return new Subject(name, section.pid(), section, main, name + ".", Set.of());
        }
        Files.writeString(main, LISTENER + "enable = false\nplugins.default_startups = ['" + name + "']\n");
        Files.writeString(directory.resolve("passwd"), "");
        Path file = Files.createDirectories(directory.resolve("plugins")).resolve(name + ".toml");
        return new Subject(name, KeyCatalog.pid(name), catalog.of(name), file, "", Set.of(name));
    }

    private List<String> run() {
        check(store.loaded())
                .or(() -> activation(properties(store.loaded())))
                .ifPresent(reason -> disagreements.add("the valid file is rejected: " + reason));
        for (DeclaredKey key : subject.section().schema().declared()) {
            String path = TrialValues.path(key);
            if (key.acts()) {
                TrialValues.of(key).forEach(value -> compare(path, Optional.of(value)));
            }
            if (key.acts() && file.values().containsKey(subject.prefix() + path)) {
                compare(path, Optional.empty());
            }
        }
        return disagreements;
    }

    /** An empty value removes the key. */
    private void compare(String path, Optional<Object> value) {
        String inFile = subject.prefix() + path;
        TomlFile changed = value.map(each -> file.with(inFile, each)).orElseGet(() -> file.without(inFile));
        Map<Path, FileText> edited = new TreeMap<>(texts);
        edited.put(subject.file(), FileText.of(changed.text() + "\n# edited\n"));
        Loaded loaded = store.resolve(edited);

        Optional<String> check = check(loaded);
        Optional<String> reload = loaded.refusal(store.loaded()).or(() -> usability.refusal(store.loaded(), loaded));
        Optional<String> api = api(path, value);
        Optional<String> activation = reload.filter(NOT_AT_ACTIVATION.asPredicate())
                .or(() -> loaded.isUsable() ? activation(properties(loaded)) : unchecked(path, value));

        if (Stream.of(check, api, activation).anyMatch(verdict -> verdict.isPresent() != reload.isPresent())) {
            disagreements.add("%s = '%s': check %s, reload %s, API %s, activation %s"
                    .formatted(path, value.orElse("(removed)"), check, reload, api, activation));
        }
    }

    private Map<String, Object> properties(Loaded loaded) {
        return loaded.properties().getOrDefault(subject.pid(), Map.of());
    }

    /** The first line of {@code rmqttd check} that says that something does not work. */
    private Optional<String> check(Loaded loaded) {
        List<Problem> problems = new ArrayList<>(loaded.problems());
        if (loaded.isUsable()) {
            problems.addAll(StartProblems.of(loaded, usability, subject.plugins(), subject.plugins()));
        }
        return problems.stream()
                .filter(problem -> problem.severity() == Problem.Severity.ERROR
                        || problem.severity() == Problem.Severity.FLAW
                        || problem.text().contains("cannot start:")
                        || problem.text().contains("password_file does not exist"))
                .map(Problem::text)
                .findFirst();
    }

    private Optional<String> api(String path, Optional<Object> value) {
        try {
            store.check(subject.pid(), Collections.singletonMap(path, value.orElse(null)));
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** The web console passes values to a component unchecked. An empty field stands for the default there, but not in a file. */
    private Optional<String> unchecked(String path, Optional<Object> value) {
        if (value.filter(each -> !each.toString().matches("[\\[\\] ]*")).isEmpty()) {
            return Optional.of("not tried");
        }
        Map<String, Object> properties = new HashMap<>(properties(store.loaded()));
        properties.put(path, Section.plain(value.orElseThrow()));
        return activation(properties);
    }

    private Optional<String> activation(Map<String, Object> properties) {
        return Activations.failure(subject.name(), usability.catalog(), properties, directory);
    }
}

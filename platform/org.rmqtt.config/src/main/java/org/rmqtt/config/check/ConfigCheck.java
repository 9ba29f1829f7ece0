package org.rmqtt.config.check;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.rmqtt.api.config.DeclaredKey;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.CorePlugins;
import org.rmqtt.config.key.Descriptions;
import org.rmqtt.config.key.ListenerPath;
import org.rmqtt.config.key.Manual;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.load.ClosedBroker;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Loader;
import org.rmqtt.config.load.Problem;
import org.rmqtt.config.load.Sources;
import org.rmqtt.config.load.Value;
import org.rmqtt.config.sync.ConfigFiles;
import org.rmqtt.config.sync.NewKeys;
import org.rmqtt.config.sync.RollbackRisks;
import org.rmqtt.config.sync.UsabilityCheck;
import org.rmqtt.support.toml.TomlFile;
import org.rmqtt.support.toml.TomlLiteral;

/** Prints what each key of a configuration does here, and what is wrong. */
public final class ConfigCheck {
    private static final int FIRST_OVERRIDE = 5;
    private static final String PRODUCTION = "--production";
    private static final String ROLLBACK = "--rollback";
    private static final int SHOWN_CHARS = 100;

    private final Manual manual;
    private final Map<String, Descriptions> descriptions = new HashMap<>();
    private final List<Problem> problems = new ArrayList<>();
    private final PrintStream out;
    private final PluginCatalog catalog;
    private Set<String> started;
    private Loaded loaded;

    private ConfigCheck(PrintStream out, PluginCatalog catalog) throws IOException {
        this.out = out;
        this.catalog = catalog;
        try (InputStream page = ConfigCheck.class.getResourceAsStream("/configuration-reference.md")) {
            manual = new Manual(page.readAllBytes());
        }
    }

    /**
     * Checks.
     *
     * @param arguments the file or an empty text, the data folder, the names of all plug-ins with commas, the resources that are
     *     bundles with commas, the plug-in directory or an empty text, {@code key=value} for each option, and optionally
     *     {@code --rollback}, {@code --production}, and a running node's answer after {@code --zones-safe=} or {@code --zones-at-risk=}
     * @return 0 if all is well, 1 with warnings or open items of the production checklist, 2 with errors
     */
    public static int run(String[] arguments, PrintStream out, PrintStream err) throws IOException {
        ConfigCheck check = new ConfigCheck(out, catalog(arguments[3], arguments[4]));
        Map<String, String> options = Arrays.stream(arguments)
                .skip(FIRST_OVERRIDE)
                .filter(each -> !each.startsWith("--"))
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        ConfigFiles files = new ConfigFiles(
                arguments[0].isEmpty() ? null : Path.of(arguments[0]),
                Path.of(arguments[1]),
                System.getenv(),
                options,
                text -> check.problems.add(new Problem(Problem.Severity.WARNING, text)));
        try {
            check.read(files, List.of(arguments[2].split("\\s*,\\s*")));
        } catch (IllegalArgumentException e) {
            check.problems.add(new Problem(Problem.Severity.ERROR, e.getMessage()));
        }
        if (check.loaded != null && List.of(arguments).contains(ROLLBACK)) {
            check.checkRollback(files.main(), Path.of(arguments[1]));
        }
        int exitCode = check.sumUp();
        // with an error, values are missing from what was loaded
        if (List.of(arguments).contains(PRODUCTION) && exitCode < 2) {
            Optional<Path> pluginsDir =
                    Optional.of(arguments[4]).filter(path -> !path.isEmpty()).map(Path::of);
            return Math.max(exitCode, check.checklist(files, Path.of(arguments[1]), pluginsDir, zones(arguments)));
        }
        return exitCode;
    }

    private void checkRollback(Path mainFile, Path dataDir) {
        for (NewKeys.Found found : NewKeys.in(loaded, catalog)) {
            NodeConfig.Value value = found.setting().value();
            problems.add(new Problem(
                    Problem.Severity.WARNING,
                    (value.location().isEmpty() ? value.source() : value.location()) + ": " + found.advice()));
        }
        RollbackRisks.of(loaded, catalog, mainFile, dataDir)
                .forEach(risk -> problems.add(new Problem(Problem.Severity.WARNING, risk)));
    }

    private static ChecklistItem zones(String[] arguments) {
        String title = "Spread the nodes over three zones";
        return Arrays.stream(arguments)
                .skip(FIRST_OVERRIDE)
                .filter(each -> each.startsWith("--zones-"))
                .findFirst()
                .map(answer -> new ChecklistItem(
                        title,
                        answer.startsWith("--zones-safe=") ? ChecklistItem.Status.OK : ChecklistItem.Status.OPEN,
                        answer.split("=", 2)[1].lines().toList()))
                .orElseGet(() -> ChecklistItem.manual(title));
    }

    private int checklist(ConfigFiles files, Path dataDir, Optional<Path> pluginsDir, ChecklistItem zones) {
        UsabilityCheck usability = new UsabilityCheck(catalog, files, plugin -> false);
        Optional<Duration> loginCpuTime = started.stream()
                .flatMap(plugin -> usability.loginCpuTimes(loaded, plugin, dataDir))
                .reduce(Duration::plus);
        List<ChecklistItem> items = new ProductionChecklist(
                        loaded, started, catalog.shippedPlugins(), this::declares, dataDir, pluginsDir)
                .items(
                        zones,
                        ProductionChecklist.logins(
                                loginCpuTime, Runtime.getRuntime().availableProcessors()));
        line("");
        line("production checklist (manual: this command cannot check it; skipped: only for a cluster)");
        items.stream().flatMap(ChecklistItem::lines).forEach(this::line);
        long open = count(items, ChecklistItem.Status.OPEN);
        line("open: " + open + ", to check manually: " + count(items, ChecklistItem.Status.MANUAL));
        if (count(items, ChecklistItem.Status.WARNING) > 0) {
            line("items marked \"warning\" come from new checks, and will be open in the next release");
        }
        return open > 0 ? 1 : 0;
    }

    private boolean declares(String plugin, String path) {
        Section section = catalog.of(plugin);
        DeclaredKey key = section == null ? null : section.key(path);
        return key != null && key.acts();
    }

    private static long count(List<ChecklistItem> items, ChecklistItem.Status status) {
        return items.stream().filter(item -> item.status() == status).count();
    }

    static PluginCatalog catalog(String resources, String pluginsDir) {
        return PluginCatalog.inResources(
                ConfigCheck.class.getClassLoader(),
                List.of(resources.split(",")),
                pluginsDir.isEmpty() ? null : pluginsDir);
    }

    private void read(ConfigFiles files, List<String> bundled) throws IOException {
        Sources sources = files.sources(files.texts());
        loaded = Loader.load(sources, catalog);
        started = loaded.started(catalog);
        Set<String> there = new TreeSet<>(bundled);
        there.addAll(CorePlugins.NAMES);

        sources.main().forEach(file -> print(file, "", this::ofMain));
        sources.plugins().forEach((plugin, own) -> own.forEach(file -> printPlugin(plugin, file)));
        line("plug-ins: " + String.join(", ", started));
        problems.addAll(loaded.problems());
        ClosedBroker.notice(loaded, catalog).ifPresent(text -> problems.add(new Problem(Problem.Severity.INFO, text)));
        problems.addAll(RefusedCertificates.find(loaded.properties(), started, this::declares));
        problems.addAll(StartProblems.of(loaded, new UsabilityCheck(catalog, files, plugin -> false), started, there));
    }

    private void printPlugin(String plugin, TomlFile file) {
        if (DefaultPlugins.OPTIONAL.contains(plugin) && catalog.of(plugin) == null) {
            line(file.name() + " (not checked: the jar of this optional plug-in is not installed)");
            line("");
        } else {
            print(file, started.contains(plugin) ? "" : " (plug-in not started)", path -> ofPlugin(plugin, path));
        }
    }

    /** {@code meanings} gives null for a key that is not known, whose value may be a secret under a wrong name. */
    private void print(TomlFile file, String remark, UnaryOperator<String> meanings) {
        line(file.name() + remark);
        file.values().forEach((path, value) -> {
            String meaning = meanings.apply(path);
            line("%5d  %s = %s"
                    .formatted(file.places().lineOf(path), path, meaning == null ? "..." : shown(path, value)));
            line("           " + Objects.requireNonNullElse(meaning, "unknown key"));
        });
        line("");
    }

    private static String shown(String path, Object value) {
        if (KeyCatalog.isSecret(path, value) || path.contains(".params.")) {
            return "...";
        }
        // of a URL the server alone: credentials may stand before it and behind it
        String text =
                KeyCatalog.masked(TomlLiteral.of(value)).replaceAll("://(?:[^/\"']*@)?([^/?\"']*)[^\"']*", "://$1...");
        return text.length() > SHOWN_CHARS ? text.substring(0, SHOWN_CHARS) + "..." : text;
    }

    private String ofMain(String path) {
        String[] parts = path.split("\\.", 2);
        if (parts.length < 2) {
            return null;
        }
        if (path.startsWith("listener." + ListenerPath.DEFAULTS)) {
            String name = parts[1].substring(ListenerPath.DEFAULTS.length());
            return meaning(catalog.listener().key(name), "", key -> documented("# listener ", name));
        }
        if (parts[0].equals("listener")) {
            return ListenerPath.of(parts[1])
                    .filter(listener -> Catalog.LISTENER_KINDS.contains(listener.kind()))
                    .map(listener -> meaning(
                            catalog.listener().key(listener.key()),
                            Catalog.LISTENER_PID + "~" + listener.kind() + "." + listener.name(),
                            key -> documented("# listener ", listener.key())))
                    .orElse(null);
        }
        Section section = catalog.main().get(parts[0]);
        return section == null
                ? null
                : meaning(section.key(parts[1]), section.pid(), key -> documented(" " + parts[0], path));
    }

    private String ofPlugin(String plugin, String path) {
        Optional<String> mainPath = CorePlugins.mainPath(plugin, path);
        if (mainPath.isPresent()) {
            return ofMain(mainPath.get());
        }
        Section section = catalog.of(plugin);
        return section == null
                ? null
                : meaning(section.key(path), section.pid(), key -> {
                    String text = documented("# " + plugin + ".toml", path);
                    return text.isEmpty() ? declared(plugin, section, key) : text;
                });
    }

    private String documented(String heading, String path) {
        return Objects.toString(manual.of(each -> each.contains(heading), path), "");
    }

    private String declared(String plugin, Section section, DeclaredKey key) {
        return catalog.declaration(plugin)
                .map(jar -> descriptions
                        .computeIfAbsent(plugin, any -> new Descriptions(jar, section.schema()))
                        .of(key))
                .orElse("");
    }

    private String meaning(DeclaredKey key, String pid, Function<DeclaredKey, String> descriptionOf) {
        if (key == null) {
            return null;
        }
        if (!key.acts()) {
            return "no effect: " + key.whyIgnored();
        }
        Value value = loaded.values().getOrDefault(pid, Map.of()).get(key.name());
        String description = descriptionOf.apply(key);
        String text = description.isEmpty() ? "in effect" : description;
        return value == null || value.source().compareTo(Value.Source.FILE) <= 0
                ? text
                : "overridden " + (value.source() == Value.Source.RUN_TIME ? "at " : "by the ") + value.source() + "; "
                        + text;
    }

    private int sumUp() {
        int errors = 0;
        int warnings = 0;
        for (Problem problem : problems.stream()
                .sorted(Comparator.comparing(Problem::severity).reversed())
                .toList()) {
            switch (problem.severity()) {
                case ERROR, FLAW -> {
                    errors++;
                    line("error: " + problem.text());
                }
                case WARNING -> {
                    warnings++;
                    line("warning: " + problem.text());
                }
                case INFO -> line("note: " + problem.text());
            }
        }
        line("errors: " + errors + ", warnings: " + warnings);
        return errors > 0 ? 2 : problems.stream().anyMatch(ConfigCheck::failsWithWarning) ? 1 : 0;
    }

    /** The warning about an unset variable is new in this release, and a configuration that passed before an upgrade still passes. */
    private static boolean failsWithWarning(Problem problem) {
        return problem.severity() == Problem.Severity.WARNING
                && !problem.text().endsWith(" is not set, and expands to an empty string");
    }

    /** What a file has does not steer the terminal. */
    private void line(String text) {
        out.println(text.replaceAll("\\p{Cc}", "?"));
    }
}

package org.rmqtt.config.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.Finding;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.Nearest;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.Section;
import org.rmqtt.config.load.Loaded;
import org.rmqtt.config.load.Problem;
import org.rmqtt.config.sync.UsabilityCheck;

/** What a start would find wrong with values that are right in themselves: missing plug-ins, certificates, and what plug-ins find. */
public final class StartProblems {
    private final List<Problem> found = new ArrayList<>();

    private final Loaded loaded;
    private final UsabilityCheck usability;

    private StartProblems(Loaded loaded, UsabilityCheck usability) {
        this.loaded = loaded;
        this.usability = usability;
    }

    /** Takes the plug-ins that would start, and those that are installed. */
    public static List<Problem> of(Loaded loaded, UsabilityCheck usability, Set<String> started, Set<String> there) {
        StartProblems problems = new StartProblems(loaded, usability);
        PluginCatalog catalog = usability.catalog();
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
            hasListener |=
                    problems.isUsable(listener.listenerName(), Catalog.LISTENER_PID + "~" + listener.text("name"));
        }
        problems.isUsable("the HTTP server", Catalog.HTTP_PID);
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

    /** Adds what the resolver has not reported. An unusable security plug-in is an error, because it refuses all clients. */
    private boolean isUsable(String name, String pid) {
        List<Finding> findings = usability.findings(loaded, pid);
        for (Finding finding : findings) {
            if (loaded.problems().stream().anyMatch(problem -> problem.text().contains(finding.text()))) {
                continue;
            }
            found.add(
                    switch (finding.kind()) {
                        case INVALID ->
                            new Problem(
                                    DefaultPlugins.SECURITY.contains(name)
                                            ? Problem.Severity.ERROR
                                            : Problem.Severity.WARNING,
                                    name + " cannot start: " + finding.text());
                        case FLAW -> new Problem(Problem.Severity.INFO, name + ": " + finding.text());
                        default -> new Problem(Problem.Severity.WARNING, name + ": " + finding.text());
                    });
        }
        return findings.stream().noneMatch(finding -> finding.kind() == Finding.Kind.INVALID);
    }

    private void plugin(String plugin, Section section) {
        isUsable(plugin, section.pid());
        for (Finding finding : usability.startFindings(loaded, plugin)) {
            boolean isError = List.of(Finding.Kind.INVALID, Finding.Kind.FLAW, Finding.Kind.UNUSABLE)
                    .contains(finding.kind());
            found.add(new Problem(
                    isError ? Problem.Severity.ERROR : Problem.Severity.WARNING, plugin + ": " + finding.text()));
        }
    }
}

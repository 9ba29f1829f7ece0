package org.rmqtt.config.load;

import java.util.List;
import java.util.Optional;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.config.key.CorePlugins;
import org.rmqtt.config.key.PluginCatalog;
import org.rmqtt.config.key.SecurityTypos;
import org.rmqtt.config.load.Problem.Severity;

/** Finds files and names that belong to no plug-in, and a rule file without content. */
final class PluginFiles {
    /** Part of the problem text for a file that no plug-in is known to read. */
    private static final String UNCLAIMED = "no known plug-in reads this file";

    private PluginFiles() {}

    static void check(
            Sources sources,
            PluginCatalog catalog,
            List<String> started,
            List<Loaded.BuiltInRules> builtIn,
            Findings findings) {
        findings.nextSource();
        catalog.failures()
                .forEach(text -> findings.add(
                        Severity.WARNING, findings.at("--plugins-dir"), text + "; its settings are not checked"));
        sources.plugins().forEach((plugin, files) -> {
            Findings.Where where = findings.at(files.get(0).name());
            Optional<MoreKeys.RuleList> unset = builtIn.stream()
                    .filter(rules -> rules.plugin().equals(plugin))
                    .map(Loaded.BuiltInRules::key)
                    .findFirst();
            if (unset.isPresent()
                    && files.stream().allMatch(file -> file.values().isEmpty())) {
                String key = unset.get().name();
                findings.add(
                        Severity.ERROR,
                        where,
                        "the file is empty. Write " + key + " = [...], or delete it to use the built-in " + key
                                + ", which " + unset.get().risk());
            } else if (!started.contains(plugin) && !isKnown(plugin, catalog)) {
                SecurityTypos.plugin(plugin)
                        .ifPresentOrElse(
                                meant -> findings.add(
                                        Severity.ERROR,
                                        where,
                                        UNCLAIMED + "; did you mean " + meant + ".toml? If not, list " + plugin
                                                + " in plugins.default_startups"),
                                () -> findings.addUnclaimedFile(
                                        where,
                                        plugin,
                                        UNCLAIMED + ": " + plugin
                                                + " is neither built in nor in plugins.default_startups"));
            }
        });
        for (String plugin : started) {
            SecurityTypos.plugin(plugin)
                    .filter(meant -> !DefaultPlugins.FIRST.contains(meant) && !isKnown(plugin, catalog))
                    .ifPresent(meant -> findings.add(
                            Severity.ERROR,
                            findings.at("plugins.default_startups"),
                            "unknown plug-in " + plugin + "; did you mean " + meant + "?"));
        }
    }

    private static boolean isKnown(String plugin, PluginCatalog catalog) {
        return DefaultPlugins.SECURITY.contains(plugin)
                || DefaultPlugins.ADMINISTRATION.contains(plugin)
                || CorePlugins.NAMES.contains(plugin)
                || DefaultPlugins.OPTIONAL.contains(plugin)
                || catalog.of(plugin) != null;
    }
}

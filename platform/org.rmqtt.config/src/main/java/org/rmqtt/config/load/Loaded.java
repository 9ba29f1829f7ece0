package org.rmqtt.config.load;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.PluginCatalog;

/**
 * A configuration as it goes to Config Admin.
 *
 * @param values by PID and property; the PID of a listener is the factory PID, a tilde and its name
 * @param problems what was found on the way
 * @param builtInRules the rule lists that no source sets
 * @param configured what files, environment and command line set, before the overrides
 * @param overrides those of the sources that no later edit has replaced
 * @param listenerDefaults what each listener inherits, by key
 */
public record Loaded(
        Map<String, Map<String, Value>> values,
        List<Problem> problems,
        List<BuiltInRules> builtInRules,
        Map<String, Map<String, Value>> configured,
        Overrides overrides,
        Map<String, Object> listenerDefaults) {
    /** A rule list of a plug-in that has its built-in rules. */
    public record BuiltInRules(String plugin, MoreKeys.RuleList key) {}

    /** Whether it can be used. */
    public boolean isUsable() {
        return firstError().isEmpty();
    }

    /** Why this must not replace the configuration in force. */
    public Optional<String> refusal(Loaded before) {
        return firstError().or(() -> lostRules(before));
    }

    private Optional<String> firstError() {
        return problems.stream()
                .filter(problem -> problem.severity() == Problem.Severity.ERROR)
                .map(Problem::text)
                .findFirst();
    }

    /** Why this must not replace an earlier configuration: it has lost rules, so that the built-in ones would apply. */
    public Optional<String> lostRules(Loaded before) {
        return builtInRules.stream()
                .filter(rules -> {
                    Value old = before.values
                            .getOrDefault(KeyCatalog.pid(rules.plugin), Map.of())
                            .get(rules.key.name());
                    return old != null && old.source() != Value.Source.DEFAULT;
                })
                .findFirst()
                .map(rules ->
                        "the " + rules.key.name() + " of " + rules.plugin + ".toml were removed, and the built-in "
                                + rules.key.name() + " " + rules.key.risk() + ". Set " + rules.key.name() + " = [...]");
    }

    /** The plug-ins that start with this configuration. */
    public Set<String> started(PluginCatalog catalog) {
        return started(values, catalog);
    }

    static Set<String> started(Map<String, Map<String, Value>> values, PluginCatalog catalog) {
        Set<String> started = new TreeSet<>(DefaultPlugins.OF_THE_CORE);
        started.addAll(DefaultPlugins.FIRST);
        started.addAll(DefaultPlugins.LATER);
        Map<String, Value> lists = values.get(Catalog.PLUGINS_PID);
        started.addAll(names(lists.get("default_startups")));
        started.removeAll(names(lists.get("disabled_default_startups")));
        started.addAll(catalog.startedByDeployment());
        return started;
    }

    private static List<String> names(Value list) {
        return list == null ? List.of() : List.of((String[]) list.value());
    }

    /** The overriding values of a PID; null removes a property. */
    public Map<String, Object> overridden(String pid) {
        return overrides.values(properties(configured)).getOrDefault(pid, Map.of());
    }

    /** The properties of each PID without their sources. */
    public Map<String, Map<String, Object>> properties() {
        return properties(values);
    }

    /** The same for other values. */
    public static Map<String, Map<String, Object>> properties(Map<String, Map<String, Value>> values) {
        Map<String, Map<String, Object>> all = new LinkedHashMap<>();
        values.forEach((pid, properties) -> {
            Map<String, Object> plain = new LinkedHashMap<>();
            properties.forEach((name, value) -> plain.put(name, value.value()));
            all.put(pid, plain);
        });
        return all;
    }
}

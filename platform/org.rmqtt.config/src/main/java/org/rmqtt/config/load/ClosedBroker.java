package org.rmqtt.config.load;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.api.config.DefaultPlugins;
import org.rmqtt.config.key.Catalog;
import org.rmqtt.config.key.CorePlugins;
import org.rmqtt.config.key.PluginCatalog;

/** Recognizes a configuration that gives clients no way to log in. RMQTT accepts clients with such a configuration. */
public final class ClosedBroker {
    private static final List<String> ADMITTING_KEYS =
            List.of("allow_anonymous", "cert_cn_as_username", "cert_subject_dn_as_username", "cert_spiffe_as_username");

    private ClosedBroker() {}

    /** Empty if a listener, a rule or a plug-in may admit clients. */
    public static Optional<String> notice(Loaded loaded, PluginCatalog catalog) {
        boolean mayAuthenticate = loaded.started(catalog).stream()
                .filter(plugin -> Stream.of(CorePlugins.NAMES, DefaultPlugins.FIRST, DefaultPlugins.LATER)
                        .noneMatch(defaults -> defaults.contains(plugin)))
                .anyMatch(plugin -> DefaultPlugins.SECURITY.contains(plugin)
                        || !catalog.shippedPlugins().contains(plugin));
        return mayAuthenticate || loaded.properties().entrySet().stream().anyMatch(ClosedBroker::admits)
                ? Optional.empty()
                : Optional.of(
                        "No listener allows anonymous clients and no authentication plug-in is listed, so clients are"
                                + " refused. Set allow_anonymous = \"local\", or add a plug-in such as rmqtt-auth-file to"
                                + " plugins.default_startups");
    }

    private static boolean admits(Map.Entry<String, Map<String, Object>> component) {
        Map<String, Object> values = component.getValue();
        if (component.getKey().startsWith(Catalog.LISTENER_PID)) {
            return ADMITTING_KEYS.stream().map(values::get).anyMatch(value -> value != null && !value.equals(false));
        }
        return values.get("rules") instanceof String[] rules
                && Stream.of(rules).anyMatch(rule -> rule.contains("password"));
    }
}

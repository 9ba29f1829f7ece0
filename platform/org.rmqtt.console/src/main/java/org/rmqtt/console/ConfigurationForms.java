package org.rmqtt.console;

import java.io.IOException;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.felix.webconsole.spi.ConfigurationHandler;
import org.apache.felix.webconsole.spi.ValidationException;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.rmqtt.api.config.NodeConfig;

/** Handles a saved configuration form before Config Admin gets it: restores hidden secrets and validates it. */
@Component(name = "org.rmqtt.console.forms")
public final class ConfigurationForms implements ConfigurationHandler {
    /** What Felix calls a factory configuration that the form creates. */
    private static final String NEW_PID = "__Temporary PID replaced by real PID upon save__";

    private final ConfigurationAdmin admin;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable NodeConfig config;

    /** For declarative services. */
    @Activate
    public ConfigurationForms(@Reference ConfigurationAdmin admin) {
        this.admin = admin;
    }

    @Override
    public void updateConfiguration(String factoryPid, String pid, Dictionary<String, Object> properties)
            throws ValidationException, IOException {
        NodeConfig node = config;
        Map<String, Object> before = new HashMap<>();
        SecretFilter.configurations(admin).stream()
                .filter(each -> Objects.equals(each.get(Constants.SERVICE_PID), pid))
                .forEach(before::putAll);
        Map<String, Object> after = FrameworkUtil.asMap(properties);
        String target = factoryPid != null && pid.equals(NEW_PID) ? factoryPid : pid;
        try {
            if (node == null) {
                throw new IOException("the bundle org.rmqtt.config is not active");
            }
            replacePlaceholders(before, after);
            node.checkUpdate(target, before, after);
        } catch (IOException | IllegalArgumentException e) {
            throw new ValidationException("Not saved: " + e.getMessage());
        }
    }

    /** A form shows a secret as {@code ***}, also one that is a default, and an empty list as one empty field. */
    private static void replacePlaceholders(Map<String, Object> before, Map<String, Object> after) {
        for (String key : List.copyOf(after.keySet())) {
            Object value = Objects.requireNonNull(after.get(key));
            List<String> items = SecretRedactor.items(value).toList();
            Object old = before.get(key);
            if (value instanceof String[] && items.equals(List.of(""))) {
                after.put(key, new String[0]);
            } else if (items.contains(SecretRedactor.HIDDEN)
                    && SecretRedactor.isSecret(key, Objects.requireNonNullElse(old, ""))) {
                if (items.size() > 1) {
                    throw new IllegalArgumentException(
                            key + " is hidden because it contains a secret; replace all of its items, or none");
                } else if (old == null) {
                    after.remove(key);
                } else {
                    after.put(key, old);
                }
            }
        }
    }

    /** Always allowed. */
    @Override
    public void createConfiguration(String pid) {}

    /** Always allowed. */
    @Override
    public void createFactoryConfiguration(String factoryPid, String name) {}

    /** Always allowed. */
    @Override
    public void deleteConfiguration(String factoryPid, String pid) {}
}

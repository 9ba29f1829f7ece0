package org.rmqtt.console;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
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

/** Handles a saved configuration form before Config Admin gets it: restores hidden secrets, validates it, and audits the changed keys. */
@Component(
        name = "org.rmqtt.console.forms",
        service = {Filter.class, ConfigurationHandler.class, ConfigurationForms.class},
        property = {
            "osgi.http.whiteboard.context.select=(osgi.http.whiteboard.context.name=org.apache.felix.webconsole)",
            "osgi.http.whiteboard.filter.pattern=/configMgr/*"
        })
public final class ConfigurationForms implements Filter, ConfigurationHandler {
    /** The request attribute with the {@link Auditor} of a saved form. */
    static final String AUDITOR = "org.rmqtt.console.auditor";

    /** What Felix calls a factory configuration that the form creates. */
    private static final String NEW_PID = "__Temporary PID replaced by real PID upon save__";

    /** Felix does not pass the request to a handler. */
    private static final ThreadLocal<ServletRequest> REQUEST = new ThreadLocal<>();

    private final ConfigurationAdmin admin;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile @Nullable NodeConfig config;

    /** Writes the audit entry of one request. */
    interface Auditor {
        void record(String about);
    }

    /** For declarative services. */
    @Activate
    public ConfigurationForms(@Reference ConfigurationAdmin admin) {
        this.admin = admin;
    }

    /** For the request that the security provider gets, whose path info is the normalized path below the console's root. */
    static boolean isSave(HttpServletRequest request) {
        return String.valueOf(request.getPathInfo()).matches("/configMgr(/.*)?")
                && request.getParameter("apply") != null
                && request.getParameter("delete") == null;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        REQUEST.set(request);
        try {
            chain.doFilter(request, response);
        } finally {
            REQUEST.remove();
        }
    }

    @Override
    public void updateConfiguration(String factoryPid, String pid, Dictionary<String, Object> properties)
            throws ValidationException, IOException {
        ServletRequest request = REQUEST.get();
        NodeConfig node = config;
        if (request == null || !(request.getAttribute(AUDITOR) instanceof Auditor auditor)) {
            throw new ValidationException("Not saved: the form must be posted to configMgr/" + pid);
        }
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
            Set<String> changed = new TreeSet<>(node.checkUpdate(target, before, after));
            auditor.record("pid=" + target + " changed=" + String.join(",", changed));
        } catch (IOException | IllegalArgumentException e) {
            auditor.record("pid=" + target + " rejected");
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

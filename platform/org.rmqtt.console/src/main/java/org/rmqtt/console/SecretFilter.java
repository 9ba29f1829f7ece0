package org.rmqtt.console;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Hides secrets on the console's pages of configurations, components, services and status. {@link ConfigurationForms} restores them.
 * Felix itself hides only attributes of the Metatype {@code PASSWORD}, and only on some pages.
 */
@Component(
        name = "org.rmqtt.console.secrets",
        service = Filter.class,
        property = {
            "osgi.http.whiteboard.context.select=(osgi.http.whiteboard.context.name=org.apache.felix.webconsole)",
            "osgi.http.whiteboard.filter.pattern=/*"
        })
public final class SecretFilter implements Filter {
    private static final Pattern SHOWS_PROPERTIES =
            Pattern.compile("/+(config|components|services|status-(?!rmqtt-)).*");

    private final ConfigurationAdmin admin;

    @Activate
    public SecretFilter(@Reference ConfigurationAdmin admin) {
        this.admin = admin;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest http = (HttpServletRequest) request;
        String path = http.getServletPath() + Objects.toString(http.getPathInfo(), "");
        if (!SHOWS_PROPERTIES.matcher(path).matches()) {
            chain.doFilter(request, response);
            return;
        }
        // before and after, because a secret may change while the page is rendered
        SecretRedactor redactor = new SecretRedactor();
        configurations(admin).forEach(properties -> properties.forEach(redactor::add));
        BufferedResponse buffered = new BufferedResponse((HttpServletResponse) response);
        chain.doFilter(request, buffered);
        configurations(admin).forEach(properties -> properties.forEach(redactor::add));
        buffered.send(redactor::redact);
    }

    static List<Map<String, Object>> configurations(ConfigurationAdmin admin) throws IOException {
        try {
            return List.of(Objects.requireNonNullElse(admin.listConfigurations(null), new Configuration[0])).stream()
                    .map(Configuration::getProperties)
                    .filter(Objects::nonNull)
                    .map(FrameworkUtil::asMap)
                    .toList();
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}

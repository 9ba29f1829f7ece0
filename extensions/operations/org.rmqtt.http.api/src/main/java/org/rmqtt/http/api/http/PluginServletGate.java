package org.rmqtt.http.api.http;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

/**
 * Applies the API's authentication to a request for a plug-in's servlet. It has no whiteboard pattern: the console's
 * {@code PluginServletGuard} finds it by its property, and passes the required scope as a request attribute. Thread-safe.
 */
public final class PluginServletGate implements Filter {
    private static final String PROPERTY = "rmqtt.http.gate";
    private static final String SCOPE = "rmqtt.http.scope";

    /** The whiteboard returns this attribute from {@code getRemoteUser}. */
    private static final String REMOTE_USER = "org.osgi.service.http.authentication.remote.user";

    private final ApiGate gate;

    private PluginServletGate(ApiGate gate) {
        this.gate = gate;
    }

    /** Registers the service. */
    public static ServiceRegistration<Filter> register(BundleContext context, ApiGate gate) {
        return context.registerService(
                Filter.class, new PluginServletGate(gate), FrameworkUtil.asDictionary(Map.of(PROPERTY, true)));
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        try {
            Caller caller = gate.check((HttpServletRequest) request);
            caller.require(Scope.of(String.valueOf(request.getAttribute(SCOPE))));
            request.setAttribute(REMOTE_USER, caller.name());
        } catch (ApiException e) {
            ApiServlet.write(ApiServlet.error(e.status(), e.getMessage()), (HttpServletResponse) response);
            return;
        }
        chain.doFilter(request, response);
    }
}

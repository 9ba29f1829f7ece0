package org.rmqtt.console;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.servlet.runtime.HttpServiceRuntime;
import org.osgi.service.servlet.runtime.dto.RequestInfoDTO;
import org.osgi.service.servlet.whiteboard.Preprocessor;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.http.RequestOrigin;
import org.rmqtt.api.login.Operator;

/**
 * Puts the servlets and resources of deployed bundles behind the authentication of the HTTP API. A preprocessor sees the requests of
 * all servlet contexts. It is registered for the system bundle, so that it stays in effect while this bundle is stopped or updated;
 * its successor removes it. Thread-safe.
 */
@Component(
        service = {},
        immediate = true)
public final class PluginServletGuard implements Preprocessor, Runnable {
    private static final String PUBLIC = "rmqtt.http.public";

    /** A property of a servlet, and the request attribute that the gate reads. */
    private static final String SCOPE = "rmqtt.http.scope";

    /** Marks the filter of {@code rmqtt-http-api} that checks credentials. */
    private static final String GATE = "rmqtt.http.gate";

    private static final String GUARD = "rmqtt.http.guard";

    private final BundleContext framework;
    private volatile @Nullable ServiceRegistration<?> registration;

    /** Replaces the guard of an earlier activation. In another container, the other bundles' servlets are not the broker's. */
    @Activate
    public PluginServletGuard(BundleContext context) {
        framework = context.getBundle(Constants.SYSTEM_BUNDLE_ID).getBundleContext();
        if (Host.isRmqttd(context)) {
            List<ServiceReference<?>> predecessors = find(Preprocessor.class, "(" + GUARD + "=true)");
            // before the preprocessors of plug-ins
            Map<String, Object> properties = Map.of(GUARD, true, Constants.SERVICE_RANKING, Integer.MAX_VALUE);
            registration = framework.registerService(
                    Preprocessor.class.getName(), this, FrameworkUtil.asDictionary(properties));
            for (ServiceReference<?> each : predecessors) {
                if (framework.getService(each) instanceof Runnable predecessor) {
                    predecessor.run();
                }
            }
        }
    }

    /** Unregisters this guard. Its successor may have another class loader, and so calls it through an interface of the JDK. */
    @Override
    public void run() {
        ServiceRegistration<?> own = registration;
        if (own != null) {
            own.unregister();
        }
    }

    @Override
    public void doFilter(ServletRequest given, ServletResponse answer, FilterChain chain)
            throws IOException, ServletException {
        HttpServletRequest request = (HttpServletRequest) given;
        HttpServletResponse response = (HttpServletResponse) answer;
        if (!(service(HttpServiceRuntime.class, null) instanceof HttpServiceRuntime runtime)) {
            response.sendError(HttpServletResponse.SC_SERVICE_UNAVAILABLE, "The HTTP server is restarting");
            return;
        }
        // the path by which the whiteboard dispatches
        RequestInfoDTO target = runtime.calculateRequestInfoDTO(Objects.requireNonNullElse(request.getServletPath(), "")
                + Objects.requireNonNullElse(request.getPathInfo(), ""));
        if (target.servletDTO == null && target.resourceDTO == null) {
            // a servlet that is registered just now must not get the request, nor must a plug-in's error page
            response.sendError(HttpServletResponse.SC_NOT_FOUND);
            return;
        }
        long id = target.servletDTO == null ? target.resourceDTO.serviceId : target.servletDTO.serviceId;
        ServiceReference<?> servlet = find(null, "(" + Constants.SERVICE_ID + "=" + id + ")").stream()
                .findAny()
                .orElse(null);
        if (servlet != null && isExempt(servlet)) {
            chain.doFilter(request, response);
        } else if (service(Filter.class, "(" + GATE + "=true)") instanceof Filter gate) {
            request.setAttribute(
                    SCOPE, scope(servlet == null ? null : servlet.getProperty(SCOPE), request.getMethod()));
            gate.doFilter(request, response, chain);
        } else {
            response.sendError(
                    HttpServletResponse.SC_SERVICE_UNAVAILABLE,
                    "This page requires authentication, but rmqtt-http-api is not running");
        }
    }

    /** The launcher installs the shipped bundles by reference. They check credentials themselves. */
    private static boolean isExempt(ServiceReference<?> servlet) {
        Bundle owner = servlet.getBundle();
        return "true".equals(String.valueOf(servlet.getProperty(PUBLIC)))
                || (owner != null && owner.getLocation().startsWith("reference:"));
    }

    /** A misspelled scope must not open access. */
    static String scope(@Nullable Object declared, String method) {
        if (declared == null) {
            return RequestOrigin.isSafe(method) ? "read" : "operate";
        }
        return declared instanceof String name && Operator.SCOPES.contains(name) ? name : "administer";
    }

    /** The services are singletons, whose use ends when they are unregistered. */
    private @Nullable Object service(Class<?> type, @Nullable String filter) {
        return find(type, filter).stream().findAny().map(framework::getService).orElse(null);
    }

    private List<ServiceReference<?>> find(@Nullable Class<?> type, @Nullable String filter) {
        try {
            ServiceReference<?>[] found =
                    framework.getAllServiceReferences(type == null ? null : type.getName(), filter);
            return found == null ? List.of() : Arrays.asList(found);
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}

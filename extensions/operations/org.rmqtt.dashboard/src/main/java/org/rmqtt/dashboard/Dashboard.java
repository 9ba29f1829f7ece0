package org.rmqtt.dashboard;

import jakarta.servlet.Servlet;
import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;

/** Serves the dashboard while the HTTP API is open. */
@Component(
        name = "org.rmqtt.dashboard",
        property = "osgi.ds.satisfying.condition.target=(osgi.condition.id=rmqtt.http.api.open)")
public final class Dashboard {
    private final ServiceRegistration<Servlet> registration;

    /** Registers the servlet. A component property cannot hold the pattern of the root page, which is empty. */
    @Activate
    public Dashboard(BundleContext context) {
        String[] patterns = {"/dashboard", "/dashboard/*", ""};
        registration = context.registerService(
                Servlet.class,
                new DashboardServlet(),
                FrameworkUtil.asDictionary(Map.of("osgi.http.whiteboard.servlet.pattern", patterns)));
    }

    @Deactivate
    void deactivate() {
        registration.unregister();
    }
}

package org.rmqtt.http.api;

import jakarta.servlet.Servlet;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.condition.Condition;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.http.api.endpoints.Endpoints;
import org.rmqtt.http.api.http.ApiServlet;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.OpenApiServlet;
import org.rmqtt.http.api.http.PluginServletGate;
import org.rmqtt.http.api.login.DashboardCommand;
import org.rmqtt.http.api.login.LoginServlet;
import org.rmqtt.http.api.watch.FelixHealth;
import org.rmqtt.http.api.watch.HealthChecks;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RMQTT's plug-in {@code rmqtt-http-api}, on the HTTP server that the web console has too. It references each feature statically, so it
 * serves requests, and answers other nodes, only while access control and all endpoints are in place.
 */
@Component(service = ConfigurationListener.class, immediate = true)
public final class HttpApi implements ConfigurationListener {
    private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);
    private static final long POLL_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final String HTTP_PID = "org.apache.felix.http";
    private static final String HTTP_ENDPOINT = "osgi.http.endpoint";

    private final ApiContext api;
    private final LoginComponent login;
    private final List<Feature> features;
    private final List<Endpoint> endpoints = new ArrayList<>();
    private final List<ServiceRegistration<?>> servlets = new ArrayList<>();
    private HealthChecks checks;
    private ScheduledFuture<?> poller;
    private boolean closed;
    private String loggedUrl = "";

    /** Opens the API. */
    @Activate
    public HttpApi(
            @Reference ApiContext api,
            @Reference LoginComponent login,
            @Reference NodeComponent node,
            @Reference PluginComponent plugins,
            @Reference BridgeComponent bridges,
            @Reference MetricsComponent metrics,
            @Reference DiagnosticsComponent diagnostics,
            @Reference AlarmComponent alarms) {
        this.api = api;
        this.login = login;
        features = List.of(login, node, plugins, bridges, metrics, diagnostics, alarms);
        endpoints.add(Endpoints.index(endpoints));
        features.forEach(feature -> endpoints.addAll(feature.endpoints));
        api.onSettingsChange = this::configure;
        try {
            configure();
            open();
        } catch (RuntimeException e) {
            deactivate();
            throw e;
        }
    }

    private void configure() {
        features.forEach(Feature::configure);
        schedulePolls();
    }

    private synchronized void schedulePolls() {
        if (poller != null) {
            poller.cancel(false);
        }
        if (!closed) {
            long nanos = Math.min(api.settings.sampleInterval().toNanos(), POLL_NANOS);
            poller = api.executor.scheduleWithFixedDelay(this::poll, nanos, nanos, TimeUnit.NANOSECONDS);
        }
    }

    private void poll() {
        try {
            features.forEach(Feature::poll);
        } catch (RuntimeException e) {
            LOG.warn("A periodic task of the HTTP API failed", e);
        }
    }

    @Override
    public void configurationEvent(ConfigurationEvent event) {
        try {
            if (HTTP_PID.equals(event.getPid())) {
                api.executor.execute(this::logAddress);
            }
        } catch (RejectedExecutionException stopped) {
            // it is closed for good
        }
    }

    /** Logs the address whenever it changes. A port that the system chooses is known only once the HTTP server listens. */
    private synchronized void logAddress() {
        if (closed || !isEnabled(httpSettings())) {
            return;
        }
        String url = origin().map(origin -> origin + ApiServlet.ROOT).orElse(null);
        if (url == null) {
            api.executor.schedule(this::logAddress, 1, TimeUnit.SECONDS);
        } else if (!url.equals(loggedUrl)) {
            loggedUrl = url;
            LOG.info("HTTP API listening on {}", url);
        }
    }

    private static boolean isTls(Map<String, Object> http) {
        return "true".equals(String.valueOf(http.get("org.apache.felix.https.enable")));
    }

    private static boolean isEnabled(Map<String, Object> http) {
        return isTls(http) || !"false".equals(String.valueOf(http.get("org.apache.felix.http.enable")));
    }

    /** The scheme, host and port of the HTTP server; empty if it is disabled, or its port is not known yet. */
    private Optional<String> origin() {
        Map<String, Object> http = httpSettings();
        String configured = String.valueOf(http.getOrDefault("org.osgi.service.http.port", 0));
        int port = configured.equals("0") ? chosenPort() : Integer.parseInt(configured);
        if (!isEnabled(http) || port == 0) {
            return Optional.empty();
        }
        String host =
                http.getOrDefault("org.apache.felix.http.host", "127.0.0.1").toString();
        return Optional.of((isTls(http) ? "https://" : "http://")
                + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port);
    }

    private int chosenPort() {
        try {
            ServiceReference<?>[] servers = api.bundle.getAllServiceReferences(null, "(" + HTTP_ENDPOINT + "=*)");
            return servers != null && servers[0].getProperty(HTTP_ENDPOINT) instanceof String[] urls && urls.length > 0
                    ? Math.max(0, URI.create(urls[0]).getPort())
                    : 0;
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private Map<String, Object> httpSettings() {
        try {
            Dictionary<String, Object> properties =
                    api.configurations.getConfiguration(HTTP_PID, "?").getProperties();
            return properties == null ? Map.of() : FrameworkUtil.asMap(properties);
        } catch (IOException e) {
            LOG.warn("Failed to read the HTTP server's address from its configuration", e);
            return Map.of();
        }
    }

    private synchronized void open() {
        serve(
                new ApiServlet(endpoints, () -> api.settings, login.gate, login.audit),
                ApiServlet.ROOT,
                ApiServlet.ROOT + "/*");
        serve(
                new LoginServlet(login.logins, login.links, () -> api.settings.loginDuration(), login.audit),
                LoginServlet.PATH,
                LoginServlet.PATH + "/*");
        serve(new OpenApiServlet(endpoints), OpenApiServlet.PATH);
        servlets.add(api.bundle.registerService(
                Supplier.class.getName(),
                new DashboardCommand(login.links, this::origin),
                FrameworkUtil.asDictionary(DashboardCommand.PROPERTIES)));
        servlets.add(PluginServletGate.register(api.bundle, login.gate));
        // activates the dashboard
        servlets.add(api.bundle.registerService(
                Condition.class,
                Condition.INSTANCE,
                FrameworkUtil.asDictionary(Map.of(Condition.CONDITION_ID, "rmqtt.http.api.open"))));
        // later: it starts a bundle, which is not for the thread that starts this one
        api.executor.execute(this::openChecks);
        logAddress();
    }

    private synchronized void openChecks() {
        if (checks == null && !servlets.isEmpty() && FelixHealth.isInstalled(api.bundle)) {
            checks = new HealthChecks(api.bundle, api.configurations, api.alarms.health(), login.gate);
        }
    }

    private void serve(Servlet servlet, String... patterns) {
        Dictionary<String, Object> properties = new Hashtable<>();
        properties.put("osgi.http.whiteboard.servlet.pattern", patterns);
        servlets.add(api.bundle.registerService(Servlet.class, servlet, properties));
    }

    private void close() {
        servlets.forEach(ServiceRegistration::unregister);
        servlets.clear();
        if (checks != null) {
            checks.close();
            checks = null;
        }
    }

    @Deactivate
    synchronized void deactivate() {
        closed = true;
        if (poller != null) {
            poller.cancel(false);
        }
        close();
        api.queries.use(null);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setNetwork(PeerNetwork network) {
        api.queries.use(network);
    }

    void unsetNetwork(PeerNetwork network) {
        api.queries.leave(network);
    }
}

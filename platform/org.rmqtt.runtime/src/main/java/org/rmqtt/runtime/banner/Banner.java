package org.rmqtt.runtime.banner;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URL;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.util.tracker.ServiceTracker;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.connection.ListenerInfo;
import org.rmqtt.api.host.Host;
import org.rmqtt.support.file.Terminal;
import org.rmqtt.support.log.LineLayout;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.MarkerFactory;

/** Says in one block of lines what listens where, which plug-ins work and where the data is. */
public final class Banner {
    private static final Logger LOG = LoggerFactory.getLogger(Banner.class);

    private static final String LISTENER_PID = "org.rmqtt.transport.listener";
    private static final long PATIENCE_MILLIS = 15_000;
    private static final long SLOW_LISTENER_MILLIS = 60_000;
    private static final long LISTENERS_LOOK_MILLIS = 5;
    private static final long CONSOLE_LOOK_MILLIS = 25;
    private static final int CONNECT_MILLIS = 500;
    private static final String CONSOLE_PATH = "/system/console";
    private static final String HTTP_ENDPOINT = "osgi.http.endpoint";

    private final BundleContext context;
    private final BrokerRuntime runtime;
    private final AccessControl access;
    private final PluginRegistry plugins;
    private final ConfigurationAdmin configurations;

    /** False in a container, whose HTTP server and configuration files are its own. */
    private final boolean hasConsole;

    private boolean secure;

    /** A banner of what these services tell. */
    public Banner(
            BundleContext context,
            BrokerRuntime runtime,
            AccessControl access,
            PluginRegistry plugins,
            ConfigurationAdmin configurations,
            boolean hasConsole) {
        this.hasConsole = hasConsole;
        this.context = context;
        this.runtime = runtime;
        this.access = access;
        this.plugins = plugins;
        this.configurations = configurations;
    }

    /**
     * Logs the block as soon as every configured listener and the console are up, or after their timeouts.
     *
     * @param whenListening runs before, as soon as the listeners are up, or after fifteen seconds
     * @param settled is done when the plug-ins are there that come after them
     */
    public void printWhenListening(Runnable whenListening, Future<?> settled) {
        try {
            int wanted = count(configurations.listConfigurations("(service.factoryPid=" + LISTENER_PID + ")"));
            ServiceTracker<ListenerInfo, ListenerInfo> tracker =
                    new ServiceTracker<>(context, ListenerInfo.class, null);
            tracker.open();
            awaitListeners(tracker, wanted, PATIENCE_MILLIS);
            whenListening.run();
            // scripts take the summary as the sign that they can connect
            awaitListeners(tracker, wanted, SLOW_LISTENER_MILLIS);
            long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MILLIS);
            InetSocketAddress http = hasConsole ? httpAddress() : null;
            boolean console = answers(http);
            while (!console && System.nanoTime() < deadline) {
                TimeUnit.MILLISECONDS.sleep(CONSOLE_LOOK_MILLIS);
                http = httpAddress();
                console = answers(http);
            }
            await(settled, deadline - System.nanoTime());
            print(tracker.getServices(new ListenerInfo[0]), console ? http : null);
            tracker.close();
        } catch (IOException | InvalidSyntaxException | IllegalStateException | RejectedExecutionException e) {
            LOG.debug("Broker stopped before the startup summary was logged", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** A listener is registered when it has opened or failed. */
    private static void awaitListeners(ServiceTracker<?, ?> listeners, int wanted, long millis)
            throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        while (listeners.size() < wanted && System.nanoTime() < deadline) {
            TimeUnit.MILLISECONDS.sleep(LISTENERS_LOOK_MILLIS);
        }
    }

    private static void await(Future<?> settled, long nanos) throws InterruptedException {
        try {
            settled.get(Math.max(0, nanos), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Plug-ins are still starting", e);
        }
    }

    private static int count(Configuration[] found) {
        return found == null ? 0 : found.length;
    }

    private InetSocketAddress httpAddress() throws IOException, InvalidSyntaxException {
        Dictionary<String, Object> http =
                configurations.getConfiguration("org.apache.felix.http", "?").getProperties();
        if (http == null) {
            return null;
        }
        secure = Boolean.parseBoolean(String.valueOf(http.get("org.apache.felix.https.enable")));
        if (!secure && "false".equals(String.valueOf(http.get("org.apache.felix.http.enable")))) {
            return null; // its certificate cannot be used, which has been said
        }
        String host = String.valueOf(http.get("org.apache.felix.http.host"));
        int port = Integer.parseInt(String.valueOf(http.get("org.osgi.service.http.port")));
        return new InetSocketAddress(host, port == 0 ? chosenPort() : port);
    }

    /** The port that the system has chosen for the HTTP server, 0 before it listens. */
    private int chosenPort() throws InvalidSyntaxException {
        ServiceReference<?>[] servers = context.getAllServiceReferences(null, "(" + HTTP_ENDPOINT + "=*)");
        return servers == null
                ? 0
                : URI.create(((String[]) servers[0].getProperty(HTTP_ENDPOINT))[0])
                        .getPort();
    }

    // Jetty and the console start on threads of their own and have no event for that
    private boolean answers(InetSocketAddress address) throws IOException {
        if (address == null) {
            return true;
        }
        if (!accepts(address)) {
            return false;
        }
        if (secure) {
            return true; // its certificate may be one that nobody here knows, so that nothing is asked
        }
        String host = address.getHostString();
        URL url = URI.create("http://" + (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort()
                        + CONSOLE_PATH)
                .toURL();
        HttpURLConnection connection = (HttpURLConnection) url.openConnection();
        connection.setConnectTimeout(CONNECT_MILLIS);
        connection.setReadTimeout(CONNECT_MILLIS);
        try {
            return connection.getResponseCode() == HttpURLConnection.HTTP_UNAUTHORIZED;
        } catch (IOException e) {
            return false;
        } finally {
            connection.disconnect();
        }
    }

    private static boolean accepts(InetSocketAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(address, CONNECT_MILLIS);
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** What the summary says of each listener that admits clients without credentials, by its name. */
    private Map<String, String> anonymous() throws IOException, InvalidSyntaxException {
        Map<String, String> names = new HashMap<>();
        Configuration[] found = configurations.listConfigurations("(service.factoryPid=" + LISTENER_PID + ")");
        for (Configuration each : found == null ? new Configuration[0] : found) {
            Dictionary<String, Object> settings = each.getProperties();
            String value = String.valueOf(settings.get("allow_anonymous"));
            boolean isLocal = value.equalsIgnoreCase("local");
            if (isLocal || Boolean.parseBoolean(value)) {
                String pid = each.getPid();
                names.put(
                        Objects.toString(settings.get("name"), pid.substring(pid.indexOf('~') + 1)),
                        isLocal ? ", anonymous clients only from this machine" : ", anonymous clients allowed");
            }
        }
        return names;
    }

    private void print(ListenerInfo[] listeners, InetSocketAddress http) throws IOException, InvalidSyntaxException {
        List<String> lines = new ArrayList<>();
        lines.add("RMQTT " + Host.version(context) + ", node " + runtime.nodeId());
        Arrays.sort(listeners, Comparator.comparing(ListenerInfo::name));
        Map<String, String> anonymous = anonymous();
        for (ListenerInfo info : listeners) {
            access.warning(info).ifPresent(warning -> LOG.warn("{}", warning));
            String who = anonymous.getOrDefault(info.name(), ", no anonymous clients");
            lines.add(String.format(
                    "  %-18s %s", info.name(), address(info) + (info.address().isEmpty() ? "" : who)));
        }
        if (lines.size() == 1) {
            lines.add("  no listener is open");
        }
        if (hasConsole) {
            lines.add(String.format("  %-18s %s", "console", http == null ? "closed" : url(http, CONSOLE_PATH)));
        }
        if (http != null && isApiOpen()) {
            lines.add(String.format("  %-18s %s", "dashboard", url(http, "/dashboard/")));
            lines.add(String.format("  %-18s %s", "sign in", "rmqttd dashboard prints a link"));
        }
        lines.add(String.format("  %-18s %s", "plug-ins", plugins(plugins)));
        lines.add(String.format("  %-18s %s", "data", Host.dataDirectory(context)));
        String file = context.getProperty("rmqtt.config.file");
        if (hasConsole) {
            lines.add(String.format("  %-18s %s", "configuration", file == null ? "built in" : file));
        }
        LOG.info(MarkerFactory.getMarker(LineLayout.MULTILINE), "{}", summary(lines));
        if (http != null && Terminal.isOutputUnlogged()) {
            printSignInLink();
        }
    }

    /** It bypasses the log, because the link is a credential. */
    private void printSignInLink() throws InvalidSyntaxException {
        ServiceReference<?>[] commands =
                context.getServiceReferences(Supplier.class.getName(), "(osgi.command.function=dashboard)");
        if (commands != null && context.getService(commands[0]) instanceof Supplier<?> links) {
            System.out.printf("%nOpen the dashboard (this link works once, for ten minutes):%n  %s%n%n", links.get());
            context.ungetService(commands[0]);
        }
    }

    private String url(InetSocketAddress http, String path) {
        return (secure ? "https://" : "http://") + http.getHostString() + ":" + http.getPort() + path;
    }

    /** The dashboard is served on this condition. */
    private boolean isApiOpen() throws InvalidSyntaxException {
        return context.getAllServiceReferences(null, "(osgi.condition.id=rmqtt.http.api.open)") != null;
    }

    /** Joins with a line feed on every platform: the log escapes a carriage return as {@code \x0d}. */
    static String summary(List<String> lines) {
        return String.join("\n", lines);
    }

    private static String address(ListenerInfo info) {
        return info.address().isEmpty()
                ? "closed" + (info.trouble().isEmpty() ? "" : ": " + info.trouble())
                : info.addressDescription();
    }

    private static String plugins(PluginRegistry plugins) {
        return plugins.plugins().stream()
                .filter(view -> view.state() != PluginView.State.STOPPED)
                .map(view -> view.state() == PluginView.State.ACTIVE || view.state() == PluginView.State.BUILT_IN
                        ? view.name()
                        : view.name() + " (" + view.state() + ": " + view.detail() + ")")
                .collect(Collectors.joining(", "));
    }
}

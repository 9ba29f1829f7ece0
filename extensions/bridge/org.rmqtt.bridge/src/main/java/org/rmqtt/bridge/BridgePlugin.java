package org.rmqtt.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.bridge.BridgeTester;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A plug-in with bridges: starts, changes and ends them as its configuration says. A component extends it, and is
 * registered as {@link Readiness} and {@link PluginFigures}.
 */
public abstract class BridgePlugin implements Readiness, PluginFigures, BridgeTester {
    private static final Logger LOG = LoggerFactory.getLogger(BridgePlugin.class);

    /** With the name of a plug-in and a bracket, the filter of its Condition. */
    public static final String STARTED = "(osgi.condition.id=" + PluginRegistry.CONDITION;

    private static final Set<BridgePlugin> ALL = ConcurrentHashMap.newKeySet();

    /** The running plug-ins whose bridges do not mark loops. */
    private static final Set<BridgePlugin> UNMARKED = ConcurrentHashMap.newKeySet();

    /** An older stop does not belong to the edit that a caller waits for. */
    private static final Duration RECENT_STOP = Duration.ofSeconds(10);

    private static final Duration TEST_TIMEOUT = Duration.ofSeconds(4);
    private static final List<String> TIMEOUT_KEYS = List.of("timeout", "connect_timeout", "connection_timeout");

    private record Registered(BridgeHandle handle, ServiceRegistration<BridgeControl> registration) {}

    private final String name;
    private final KeySchema schema;
    private final Map<String, Bridge> running = new ConcurrentHashMap<>();
    private final Map<String, Registered> registered = new ConcurrentHashMap<>();

    /** When an edit has disabled or removed a bridge, by the name of its feed. */
    private final Map<String, Long> stoppedNanos = new ConcurrentHashMap<>();

    /** Completes when the outdated bridges have ended, and their successors exist. */
    private volatile CompletableFuture<Void> replaced = CompletableFuture.completedFuture(null);

    private final SynchronousBundleListener ending = BridgePlugin::onBundle;
    private BrokerRuntime runtime;

    // guarded by this
    private Map<String, Table> wanted = Map.of();

    /** The names of all bridges, disabled ones included. */
    private Set<String> configuredNames = Set.of();

    private Runnable lastConfiguration = () -> {};

    /** Waits for outdated bridges to end; null if there are none. */
    private Thread replacer;

    /** Takes the RMQTT name, and the interface that the header {@code RMQTT-Keys} names for it. */
    protected BridgePlugin(String name, Class<?> keys) {
        this.name = name;
        schema = KeySchema.of(keys);
    }

    /** A link that is not open yet; on the thread that is going to use it. */
    protected abstract Link link(Site site);

    /** How its bridges work. */
    protected BridgeOptions options() {
        return BridgeOptions.DEFAULT;
    }

    static boolean hasUnmarkedPath() {
        return !UNMARKED.isEmpty();
    }

    /** The row of a bridge, with the plug-in's own metrics. */
    protected BridgeControl.View withMetrics(BridgeControl.View view) {
        return view;
    }

    /** What goes out by a bridge. */
    protected List<Route> routes(Table bridge) {
        return name.contains("-egress-")
                ? bridge.tables("entries").stream()
                        .map(entry -> Route.of(entry, false))
                        .toList()
                : List.of();
    }

    /** Routes the retries of the messages that a bridge has passed to {@link Inlet#refuseUnmatched}. */
    protected RetryRouter retryRouter(Table bridge) {
        return RetryRouter.NONE;
    }

    /** What a preview shows of an outgoing message; it throws what {@link Link#send} would. */
    protected String describe(Table bridge, Parcel parcel) {
        return new String(parcel.payload(), UTF_8);
    }

    /** Whether the other side gives each message to one of those who read, so that all nodes may. */
    protected boolean isShared(Table bridge) {
        return false;
    }

    /** Whether a bridge needs {@link Site#state} even if each node runs it, so that it has no queue. */
    protected boolean storesState(Table bridge) {
        return false;
    }

    /** The plug-in is being activated, and has no settings yet. */
    protected void starting(BundleContext context) {}

    /** Valid settings are about to be applied to the bridges. */
    protected void configured(Table settings) {}

    /** The plug-in has been deactivated, and its bridges have ended. */
    protected void stopped() {}

    /** The broker. */
    protected final BrokerRuntime runtime() {
        return runtime;
    }

    /** The broker is there. */
    @Reference
    protected final void setRuntime(BrokerRuntime broker) {
        runtime = broker;
    }

    /** Bridges whose settings are the same go on. With wrong settings all do. */
    @Activate
    @Modified
    protected final synchronized void configure(BundleContext context, Map<String, Object> given) {
        lastConfiguration = () -> configure(context, given);
        Map<String, Object> properties = effective(given);
        if (ALL.add(this)) {
            context.addBundleListener(ending);
            if (!options().marksLoops()) {
                UNMARKED.add(this);
            }
            starting(context);
        }
        Map<String, Table> enabled = new LinkedHashMap<>();
        try {
            enabledBridges(properties).forEach(bridge -> enabled.put(bridge.text("name"), bridge));
        } catch (IllegalArgumentException e) {
            LOG.error(
                    "Invalid configuration for {}; its bridges keep their previous settings: {}", name, e.getMessage());
            return;
        }
        Table settings = schema.read(properties).usable();
        configured(settings);
        configuredNames = configuredBridges(settings).stream()
                .map(bridge -> bridge.text("name"))
                .collect(Collectors.toSet());
        recordStops(enabled.keySet());
        wanted = enabled;
        if (replacer == null) {
            reconcile(context, Map.of());
        } else {
            markRestarting();
        }
    }

    /** The properties to apply, given those of Config Admin. */
    protected Map<String, Object> effective(Map<String, Object> properties) {
        return properties;
    }

    /** Applies the settings again, because {@link #effective} has changed. Does nothing unless the plug-in is active. */
    protected final synchronized void reconfigure() {
        if (ALL.contains(this)) {
            lastConfiguration.run();
        }
    }

    private void recordStops(Set<String> enabled) {
        forgetOldStops();
        wanted.keySet().forEach(bridge -> stoppedNanos.put(name + "/" + bridge, System.nanoTime()));
        enabled.forEach(bridge -> stoppedNanos.remove(name + "/" + bridge));
    }

    private void forgetOldStops() {
        stoppedNanos.values().removeIf(nanos -> System.nanoTime() - nanos > RECENT_STOP.toNanos());
    }

    @Override
    public CompletionStage<Void> whenApplied(boolean isOnAllNodes) {
        forgetOldStops();
        return replaced.thenCompose(done -> runtime.whenFeedsApplied(name + "/", stoppedNanos.keySet(), isOnAllNodes));
    }

    /** Ends the bridges that are outdated. A bridge gets seconds to finish, so its successor is started by another thread. */
    private synchronized void reconcile(BundleContext context, Map<String, Meters> before) {
        markRestarting();
        Map<String, Bridge> outdated = end(this::isOutdated);
        if (outdated.isEmpty()) {
            replacer = null;
            try {
                start(context, before);
            } finally {
                unregisterStopped();
                replaced.complete(null);
            }
            return;
        }
        if (replaced.isDone()) {
            replaced = new CompletableFuture<>();
        }
        Map<String, Meters> meters = new HashMap<>(before);
        outdated.forEach((bridge, each) -> meters.put(bridge, each.site().meters()));
        replacer = new Thread(() -> replace(context, outdated, meters), name + "-replace");
        replacer.setDaemon(true);
        replacer.start();
    }

    private boolean isOutdated(Site site) {
        Table next = wanted.get(site.settings().text("name"));
        return next == null || !site.settings().equalsBut(next, Bridge.LIVE);
    }

    private void markRestarting() {
        registered.forEach((bridge, each) -> {
            Table next = wanted.get(bridge);
            Bridge current = running.get(bridge);
            if (next != null && (current == null || current.isEnding() || isOutdated(current.site()))) {
                each.handle.stopping(pauseKey(next));
            }
        });
    }

    private void replace(BundleContext context, Map<String, Bridge> outdated, Map<String, Meters> meters) {
        try {
            awaitEnd(outdated);
        } finally {
            synchronized (this) {
                // not if the plug-in or the process is stopping
                if (ALL.contains(this)) {
                    reconcile(context, meters);
                }
            }
        }
    }

    private void start(BundleContext context, Map<String, Meters> before) {
        wanted.forEach((bridge, settings) -> {
            if (running.containsKey(bridge)) {
                Site site = running.get(bridge).site();
                site.change(settings);
                site.wake();
            } else {
                Bridge made = new Bridge(
                        this, context, runtime, settings, before.getOrDefault(bridge, new Meters(name + "/" + bridge)));
                running.put(bridge, made);
            }
            register(context, bridge, running.get(bridge));
        });
        runtime.retireFeeds(name + "/", configuredNames);
        String names = wanted.isEmpty() ? "no bridge is enabled" : String.join(", ", wanted.keySet());
        CompletableFuture.allOf(running.values().stream()
                        .map(each -> each.ready().toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .thenRun(() -> LOG.info("Applied the settings of {}: {}", name, names));
    }

    private void register(BundleContext context, String bridge, Bridge current) {
        Registered known = registered.get(bridge);
        if (known == null) {
            BridgeHandle handle = new BridgeHandle(current);
            registered.put(bridge, new Registered(handle, context.registerService(BridgeControl.class, handle, null)));
        } else {
            known.handle.started(current, current.opened());
        }
    }

    private void unregisterStopped() {
        registered.forEach((bridge, each) -> {
            if (!running.containsKey(bridge) && registered.remove(bridge, each)) {
                each.registration.unregister();
                each.handle.removed();
            }
        });
    }

    /** The queues stay, and grow until the plug-in is back. */
    @Deactivate
    protected final void deactivate(BundleContext context) {
        Thread busy;
        synchronized (this) {
            ALL.remove(this);
            UNMARKED.remove(this);
            busy = replacer;
        }
        context.removeBundleListener(ending);
        end(site -> true);
        try {
            if (busy != null) {
                busy.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        awaitEnd(Map.copyOf(running));
        unregisterStopped();
        replaced.complete(null);
        stopped();
    }

    /** When the process ends all bridges do, side by side, while the storage can still note what they have sent. */
    private static void onBundle(BundleEvent event) {
        if (event.getBundle().getBundleId() == Constants.SYSTEM_BUNDLE_ID && event.getType() == BundleEvent.STOPPING) {
            List<Bridge> all = ALL.stream()
                    .flatMap(plugin -> plugin.running.values().stream())
                    .toList();
            ALL.clear();
            all.forEach(Bridge::end);
            all.forEach(Bridge::awaitEnd);
        }
    }

    /** Tells bridges to end, and returns them. */
    private Map<String, Bridge> end(Predicate<Site> which) {
        Map<String, Bridge> ending = new HashMap<>(running);
        ending.values().removeIf(each -> !which.test(each.site()));
        ending.values().forEach(Bridge::end);
        return ending;
    }

    private void awaitEnd(Map<String, Bridge> ending) {
        try {
            ending.values().forEach(Bridge::awaitEnd);
        } finally {
            running.keySet().removeAll(ending.keySet());
        }
    }

    @Override
    public void test(BundleContext context, BrokerRuntime broker, Map<String, Object> properties) throws IOException {
        Site site = new Site(
                        context,
                        broker,
                        name,
                        options(),
                        testSettings(properties),
                        new Meters(name + "/test"),
                        () -> {})
                .forTest();
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(getClass().getClassLoader());
        Link link = null;
        try {
            link = link(site);
            link.open();
            link.test();
        } catch (Exception | LinkageError e) {
            throw new IOException(link == null ? Words.of(e) : link.describe(e), e);
        } finally {
            if (link != null) {
                Bridge.close(link, site);
            }
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    @Override
    public List<BridgeTester.Preview> preview(
            BundleContext context, BrokerRuntime broker, Map<String, Object> properties, Message message) {
        Table bridge = testSettings(properties);
        return name.contains("-ingress-")
                ? Previews.incoming(bridge, message)
                : Previews.outgoing(
                        this,
                        new Site(context, broker, name, options(), bridge, new Meters(name + "/test"), () -> {}),
                        message);
    }

    /** The settings with short timeouts, since somebody waits for the result. */
    private Table testSettings(Map<String, Object> properties) {
        Map<String, Object> enabled = new HashMap<>(properties);
        enabled.put("bridges.0.enable", true);
        Table bridge = enabledBridges(enabled).get(0);
        for (String key : TIMEOUT_KEYS) {
            if (bridge.declares(key) && bridge.duration(key).compareTo(TEST_TIMEOUT) > 0) {
                bridge = bridge.with(key, TEST_TIMEOUT.toSeconds() + "s");
            }
        }
        return bridge;
    }

    /** The tables that name a bridge, whether it is enabled or not. The backlog of any other name is that of a removed bridge. */
    protected List<Table> configuredBridges(Table settings) {
        return settings.tables("bridges");
    }

    /** The key of the plug-in that pauses a bridge. */
    protected String pauseKey(Table bridge) {
        return bridge.path() + "paused";
    }

    /**
     * The settings of the bridges that are to run.
     *
     * @throws IllegalArgumentException if the configuration is invalid
     */
    protected List<Table> enabledBridges(Map<String, Object> properties) {
        return schema.read(properties).usable().tables("bridges").stream()
                .filter(bridge -> bridge.flag("enable"))
                .toList();
    }

    @Override
    public final String plugin() {
        return name;
    }

    /** Its feeds are open once it is there; no listener waits for the other side. */
    @Override
    public final CompletionStage<Void> ready() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public final Map<String, Long> counters() {
        return sums(BridgeControl.View::counters);
    }

    @Override
    public final Map<String, Long> gauges() {
        return sums(view -> Map.of(
                "queue_messages",
                view.gauges().get("queue_messages"),
                "queue_bytes",
                view.gauges().get("queue_bytes"),
                "dead_letters",
                view.gauges().get("dead_letters"),
                "down",
                view.state() == BridgeControl.State.DOWN ? 1L : 0L));
    }

    private Map<String, Long> sums(Function<BridgeControl.View, Map<String, Long>> figures) {
        String prefix = name.substring("rmqtt-".length()).replace('-', '.') + ".";
        Map<String, Long> sums = new TreeMap<>();
        running.values()
                .forEach(each -> figures.apply(each.view())
                        .forEach((figure, value) -> sums.merge(prefix + figure, value, Long::sum)));
        return sums;
    }
}

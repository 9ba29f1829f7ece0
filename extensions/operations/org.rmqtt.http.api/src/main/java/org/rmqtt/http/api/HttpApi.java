package org.rmqtt.http.api;

import com.google.gson.JsonArray;
import jakarta.servlet.Servlet;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.ConfigurationListener;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.FieldOption;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.osgi.service.condition.Condition;
import org.osgi.service.metatype.MetaTypeService;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.access.Bans;
import org.rmqtt.api.access.FlappingBans;
import org.rmqtt.api.access.Users;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.HistogramView;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.cluster.Drainable;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.KeyCatalog;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.api.connection.ListenerInfo;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.login.IdentityProvider;
import org.rmqtt.api.login.Logins;
import org.rmqtt.api.operation.AlarmListener;
import org.rmqtt.api.operation.AlarmSource;
import org.rmqtt.api.operation.Alarms;
import org.rmqtt.api.operation.AuditLog;
import org.rmqtt.api.operation.Backup;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.api.queue.QueueControl;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.http.api.deploy.JarEndpoints;
import org.rmqtt.http.api.endpoints.AccessEndpoints;
import org.rmqtt.http.api.endpoints.BackupArchive;
import org.rmqtt.http.api.endpoints.BridgeConfigEndpoints;
import org.rmqtt.http.api.endpoints.BridgeTestEndpoint;
import org.rmqtt.http.api.endpoints.BrowseEndpoints;
import org.rmqtt.http.api.endpoints.ClientEndpoints;
import org.rmqtt.http.api.endpoints.DeliveryEndpoints;
import org.rmqtt.http.api.endpoints.DiagnosticArchive;
import org.rmqtt.http.api.endpoints.Endpoints;
import org.rmqtt.http.api.endpoints.FlappingEndpoints;
import org.rmqtt.http.api.endpoints.LinkEndpoint;
import org.rmqtt.http.api.endpoints.ListenerEndpoints;
import org.rmqtt.http.api.endpoints.MqttEndpoints;
import org.rmqtt.http.api.endpoints.PluginForms;
import org.rmqtt.http.api.endpoints.RebalanceEndpoints;
import org.rmqtt.http.api.endpoints.RmqttDelayedEndpoints;
import org.rmqtt.http.api.endpoints.SessionSearch;
import org.rmqtt.http.api.endpoints.SettingsEndpoint;
import org.rmqtt.http.api.endpoints.SpaceEndpoints;
import org.rmqtt.http.api.endpoints.TenantEndpoints;
import org.rmqtt.http.api.endpoints.ThrottleEndpoint;
import org.rmqtt.http.api.endpoints.TokenEndpoints;
import org.rmqtt.http.api.endpoints.UpdateEndpoints;
import org.rmqtt.http.api.endpoints.ZoneEndpoint;
import org.rmqtt.http.api.figures.HeapAndLatency;
import org.rmqtt.http.api.figures.History;
import org.rmqtt.http.api.figures.HistoryReplicas;
import org.rmqtt.http.api.figures.JvmFigures;
import org.rmqtt.http.api.figures.NodeFigures;
import org.rmqtt.http.api.figures.TaskFigures;
import org.rmqtt.http.api.http.ApiConfig;
import org.rmqtt.http.api.http.ApiGate;
import org.rmqtt.http.api.http.ApiServlet;
import org.rmqtt.http.api.http.ApiSettings;
import org.rmqtt.http.api.http.Audit;
import org.rmqtt.http.api.http.Endpoint;
import org.rmqtt.http.api.http.OpenApiServlet;
import org.rmqtt.http.api.http.RecentRows;
import org.rmqtt.http.api.http.TokenScope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.login.AccountEndpoints;
import org.rmqtt.http.api.login.LoginService;
import org.rmqtt.http.api.login.LoginServlet;
import org.rmqtt.http.api.login.TokenChanges;
import org.rmqtt.http.api.node.AccessActions;
import org.rmqtt.http.api.node.AccessFileWatch;
import org.rmqtt.http.api.node.AuthenticationMarker;
import org.rmqtt.http.api.node.BridgeActions;
import org.rmqtt.http.api.node.ClusterChanges;
import org.rmqtt.http.api.node.Drain;
import org.rmqtt.http.api.node.FirstJoin;
import org.rmqtt.http.api.node.GuardedServices;
import org.rmqtt.http.api.node.Health;
import org.rmqtt.http.api.node.NodeActions;
import org.rmqtt.http.api.node.NodeFacts;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.PluginActions;
import org.rmqtt.http.api.node.PluginFaults;
import org.rmqtt.http.api.node.QueueActions;
import org.rmqtt.http.api.node.ScopeCommitter;
import org.rmqtt.http.api.watch.AlarmBoard;
import org.rmqtt.http.api.watch.ClientErrors;
import org.rmqtt.http.api.watch.ConnectionLimitWatch;
import org.rmqtt.http.api.watch.DropWatch;
import org.rmqtt.http.api.watch.FelixHealth;
import org.rmqtt.http.api.watch.Finding;
import org.rmqtt.http.api.watch.HealthChecks;
import org.rmqtt.http.api.watch.NodeWatch;
import org.rmqtt.http.api.watch.PeerWatch;
import org.rmqtt.http.api.watch.ProcessWatch;
import org.rmqtt.http.api.watch.QueueWatch;
import org.rmqtt.http.api.watch.Refusals;
import org.rmqtt.http.api.watch.Traces;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** RMQTT's plug-in {@code rmqtt-http-api}, on the HTTP server that the web console has too. */
@Component(name = "org.rmqtt.http.api", service = ConfigurationListener.class, immediate = true)
@Designate(ocd = ApiConfig.class)
public final class HttpApi implements ConfigurationListener {
    private static final Logger LOG = LoggerFactory.getLogger(HttpApi.class);
    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long STARTING_MILLIS = 60_000;
    private static final String HTTP_PID = "org.apache.felix.http";
    private static final String HTTP_ENDPOINT = "osgi.http.endpoint";

    private final BundleContext context;
    private final Drain drain;

    @Reference(policy = ReferencePolicy.DYNAMIC, fieldOption = FieldOption.UPDATE)
    private final List<Drainable> drainables = new CopyOnWriteArrayList<>();

    private final BrokerRuntime runtime;
    private final ConfigurationAdmin configurations;
    private final List<ListenerInfo> listeners = new CopyOnWriteArrayList<>();
    private final List<Readiness> readiness = new CopyOnWriteArrayList<>();
    private final List<PluginFigures> figuresOfPlugins = new CopyOnWriteArrayList<>();
    private final ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(3, task -> {
        Thread thread = new Thread(task, "rmqtt-http-api");
        thread.setDaemon(true);
        return thread;
    });
    /** It has its own thread, because it waits for the quorum. */
    private final ScheduledThreadPoolExecutor reconciler = new ScheduledThreadPoolExecutor(1, task -> {
        Thread thread = new Thread(task, "rmqtt-http-api-access");
        thread.setDaemon(true);
        return thread;
    });

    private final GuardedServices guarded;
    private final JvmFigures jvm;
    private final NodeFigures figures;
    private final History history;
    private final HistoryReplicas replicas;
    private final HeapAndLatency heapAndLatency = new HeapAndLatency();
    private final NodeQueries queries;
    private final Endpoints endpoints;
    private final List<ServiceRegistration<?>> servlets = new ArrayList<>();
    private final Health health;
    private final Tokens tokens;
    private final TokenChanges tokenChanges;
    private final LoginService logins;
    private final FirstJoin firstJoin;
    private final AuthenticationMarker marker;
    private final AccessFileWatch accessFiles;
    private final ApiGate gate;
    private final Audit audit;
    private final Traces traces;
    private final AlarmBoard alarms;
    private final List<ServiceRegistration<?>> services = new ArrayList<>();
    private volatile ApiSettings settings;
    private HealthChecks checks;
    private ScheduledFuture<?> sampler;
    private ScheduledFuture<?> watcher;
    private boolean closed;
    private String loggedUrl = "";

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile Users users;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile Bans bans;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile FlappingBans flapping;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile ClusterConfig clusterConfig;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile QueueControl queueControl;

    private final AtomicReference<IdentityProvider> identityProvider = new AtomicReference<>();

    /** The newest first. */
    private final List<BridgeControl> bridges = new CopyOnWriteArrayList<>();

    @Reference(policy = ReferencePolicy.DYNAMIC, fieldOption = FieldOption.UPDATE)
    private final List<AlarmListener> alarmListeners = new CopyOnWriteArrayList<>();

    @Reference(policy = ReferencePolicy.DYNAMIC, fieldOption = FieldOption.UPDATE)
    private final List<AlarmSource> alarmSources = new CopyOnWriteArrayList<>();

    @Reference(policy = ReferencePolicy.DYNAMIC, fieldOption = FieldOption.UPDATE)
    private final List<Backup> backups = new CopyOnWriteArrayList<>();

    @Reference(cardinality = ReferenceCardinality.OPTIONAL)
    private volatile MetaTypeService metatypes;

    /** Opens the API, if it may be open as things are. */
    @Activate
    public HttpApi(
            BundleContext context,
            @Reference BrokerRuntime runtime,
            @Reference PluginRegistry registry,
            @Reference ConfigurationAdmin configurations,
            @Reference NodeConfig config,
            @Reference KeyCatalog keys,
            @Reference AccessControl control,
            @Reference ScopeLog log,
            Map<String, Object> properties) {
        this.context = context;
        drain = new Drain(
                runtime::cluster,
                this::drainPlugins,
                this::shutDown,
                CompletableFuture.delayedExecutor(
                        1, TimeUnit.SECONDS, task -> new Thread(task, "rmqtt-drain").start()));
        this.runtime = runtime;
        this.configurations = configurations;
        settings = ApiSettings.of(properties);
        Path data = Host.dataDirectory(context);
        tokens = new Tokens(data.resolve("http-api-tokens"), settings.token(), BrokerTime::millis);
        guarded = new GuardedServices(runtime.pluginMonitor());
        jvm = new JvmFigures();
        figures = new NodeFigures(runtime, () -> guarded.figures(figuresOfPlugins), jvm);
        history = new History(data.resolve("http-api-history"), settings.retention(), BrokerTime::millis);
        replicas = new HistoryReplicas(data, () -> settings.retention(), BrokerTime::millis);
        PluginActions plugins = new PluginActions(
                registry, configurations, config, keys, () -> guarded.figures(figuresOfPlugins), executor, tokens);
        NodeFacts facts = new NodeFacts(runtime.nodeId(), this::nodeName, Host.version(context), data);
        health = new Health(
                runtime,
                () -> listeners,
                readiness,
                data,
                () -> plugins.isListed(NodeQueries.RAFT),
                plugins::configuredListeners);
        TaskFigures tasks = new TaskFigures(figures, executor);
        AccessActions access = new AccessActions(runtime, control, () -> users, executor);
        QueueActions queues = new QueueActions(runtime.nodeId(), () -> Optional.ofNullable(queueControl));
        NodeActions actions = new NodeActions(
                runtime,
                facts,
                figures,
                history,
                plugins,
                new PluginFaults(runtime.pluginMonitor(), context),
                access,
                new BridgeActions(runtime.nodeId(), () -> guarded.bridges(bridges), plugins),
                queues,
                health,
                () -> listeners,
                this::alarmMeters,
                drain,
                tasks);
        queries = new NodeQueries(runtime.nodeId(), actions::run, tasks);
        queries.offerAtOnce("history.latest", with -> history.latest());
        ClusterChanges cluster = new ClusterChanges(queries, () -> clusterConfig, log, plugins, readiness, executor);
        endpoints = new Endpoints(
                queries,
                new ClientEndpoints(queries, runtime),
                new MqttEndpoints(queries, runtime, () -> settings.expirySeconds()),
                new AccessEndpoints(queries, runtime, access, () -> bans, cluster),
                cluster,
                replicas,
                executor);
        List<Endpoint> all = endpoints.all();
        RecentRows changes = new RecentRows(data.resolve("http-api-audit"));
        audit = new Audit(runtime.nodeId(), changes);
        BooleanSupplier isRaftListed = () -> plugins.isListed(NodeQueries.RAFT);
        tokenChanges = new TokenChanges(tokens, new ScopeCommitter(log, isRaftListed), queries, executor);
        new TokenEndpoints(queries, tokens, changes, tokenChanges).addTo(all);
        logins = new LoginService(
                data,
                queries,
                new ScopeCommitter(log, isRaftListed),
                tokens::areRequired,
                () -> Optional.ofNullable(identityProvider.get()),
                executor,
                this::reopen);
        firstJoin = new FirstJoin(
                data,
                log,
                new ScopeCommitter(log, isRaftListed)::usesLog,
                this::refreshAccess,
                List.of(tokens.file(), logins.accountFile()));
        marker = new AuthenticationMarker(data, () -> tokens.areRequired() || logins.requiresLogin());
        accessFiles =
                new AccessFileWatch(tokens.file().path(), logins.accountFile().path(), log::isAvailable);
        gate = new ApiGate(
                tokens,
                () -> logins.requiresLogin() || marker.areCredentialsLost(),
                logins::caller,
                () -> refreshAccess(Duration.ofSeconds(2)),
                firstJoin::check);
        new AccountEndpoints(logins).addTo(all);
        alarms = new AlarmBoard(
                runtime.nodeId(),
                findings(registry, queues, data),
                new RecentRows(data.resolve("http-api-alarms")),
                () -> guarded.listeners(alarmListeners));
        alarms.addTo(all, queries);
        traces = new Traces(context, queries, runtime, System::nanoTime);
        traces.addTo(all);
        new Refusals(queries, listeners).addTo(all);
        ClientErrors errors = new ClientErrors();
        new RebalanceEndpoints(queries, control, executor).addTo(all);
        new SessionSearch(queries, runtime, executor).addTo(all);
        new DeliveryEndpoints(queries, runtime, access, errors, executor).addTo(all);
        new RmqttDelayedEndpoints(queries, runtime, executor).addTo(all);
        new TenantEndpoints(queries, runtime).addTo(all);
        new FlappingEndpoints(() -> Optional.ofNullable(flapping)).addTo(all);
        new SpaceEndpoints(queries, runtime).addTo(all);
        new BrowseEndpoints(queries, runtime).addTo(all);
        new ThrottleEndpoint(queries, runtime::throttledClients).addTo(all);
        PluginForms forms = new PluginForms(context, queries, keys, () -> metatypes);
        forms.addTo(all);
        new ListenerEndpoints(queries, forms, configurations, config, executor).addTo(all);
        new BridgeConfigEndpoints(queries, cluster, plugins, executor).addTo(all);
        new LinkEndpoint(context, cluster, executor).addTo(all);
        new ZoneEndpoint(runtime).addTo(all);
        new UpdateEndpoints(queries, runtime, config, executor).addTo(all);
        new SettingsEndpoint(queries, config, executor).addTo(all);
        new BridgeTestEndpoint(context, runtime, plugins).addTo(all);
        new JarEndpoints(context, configurations, queries, data.resolve("http-api-jars")).addTo(all);
        new DiagnosticArchive(context, queries, configurations).addTo(all);
        new BackupArchive(runtime.nodeId(), data.resolve("http-api-backup"), () -> backups).addTo(all);
        services.add(context.registerService(Alarms.class, alarms, null));
        services.add(context.registerService(AuditLog.class, audit, null));
        TokenScope tokenScope =
                new TokenScope(tokens, () -> log.read(TokenScope.NAME).version());
        services.add(context.registerService(ConfigScope.class, tokenScope, null));
        services.add(context.registerService(ConfigScope.class, logins.configScope(), null));
        services.add(context.registerService(Backup.class, this::backUpAccess, null));
        services.add(context.registerService(Logins.class, logins, null));
        services.add(context.registerService(
                BrokerListener.class,
                errors,
                new Hashtable<>(Map.of(BrokerListener.TYPES, ClientErrors.EVENTS.toArray(String[]::new)))));
        logins.refresh();
        if (!gate.requiresAuthentication() && tokens.named().findAny().isPresent()) {
            LOG.warn("The HTTP API accepts local requests without authentication, although it has named tokens:"
                    + " http_bearer_token is not set; check rmqtt-http-api.toml");
        }
        apply();
        reconciler.scheduleWithFixedDelay(this::reconcile, 0, 1, TimeUnit.SECONDS);
        executor.scheduleWithFixedDelay(replicas::deleteExpired, 1, 1, TimeUnit.HOURS);
        // the first call starts counting the internal sessions
        executor.execute(figures::stats);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addBridge(BridgeControl bridge) {
        bridges.add(0, bridge);
    }

    void removeBridge(BridgeControl bridge) {
        bridges.remove(bridge);
    }

    private Supplier<List<Finding>> findings(PluginRegistry registry, QueueActions queues, Path data) {
        NodeWatch node = new NodeWatch(runtime, health, registry, listeners, () -> guarded.bridges(bridges), data);
        PeerWatch peers = new PeerWatch(queries, tokens);
        ConnectionLimitWatch limits = new ConnectionLimitWatch();
        ProcessWatch process = new ProcessWatch();
        QueueWatch backlogs = new QueueWatch();
        DropWatch drops = new DropWatch(
                BrokerTime.millis(),
                runtime.counters(),
                since -> NodeWatch.soon(runtime.drops(since, DropWatch.CANDIDATES), List.of()));
        return () -> {
            List<Finding> found = new ArrayList<>(peers.look());
            found.addAll(node.look());
            found.addAll(limits.check(listeners, System.nanoTime()));
            found.addAll(process.check(System.nanoTime()));
            found.addAll(backlogs.check(queues.views(), System.nanoTime()));
            guarded.conditions(alarmSources).forEach(each -> found.add(Finding.of(each)));
            logins.conditions().forEach(each -> found.add(Finding.of(each)));
            tokenChanges.conditions().forEach(each -> found.add(Finding.of(each)));
            accessFiles.conditions().forEach(each -> found.add(Finding.of(each)));
            marker.conditions().forEach(each -> found.add(Finding.of(each)));
            drops.look(BrokerTime.millis(), runtime.counters()).ifPresent(found::add);
            return found;
        };
    }

    private String nodeName() {
        return queries.name(queries.self());
    }

    private JsonArray alarmMeters() {
        return alarms.meters();
    }

    /** Adds the changes that are in effect, but not persisted. */
    private CompletionStage<?> backUpAccess(Path directory) {
        try {
            tokens.file().copyIfBehind(directory);
            logins.accountFile().copyIfBehind(directory);
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns false if the main token may be outdated. It needs the thread of the cluster configuration, which may be waiting for a disk. */
    private boolean refreshAccess(Duration timeout) {
        ClusterConfig config = clusterConfig;
        boolean isApplied = config != null
                && config.whenApplied(0)
                        .toCompletableFuture()
                        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
                        .handle((done, failure) -> failure == null)
                        .join();
        logins.refresh();
        tokenChanges.refresh();
        return isApplied;
    }

    private void reconcile() {
        try {
            marker.update();
            accessFiles.check();
            firstJoin.reconcile();
            logins.reconcile();
            tokenChanges.reconcile();
        } catch (RuntimeException e) {
            if (!reconciler.isShutdown()) {
                LOG.warn("Failed to reconcile the accounts and API tokens with the cluster", e);
            }
        }
    }

    private void watch() {
        try {
            traces.sweep();
            logins.synchronize();
            tokenChanges.pull();
            // a node that is starting calls nobody out of bed
            if (!listeners.isEmpty() || ManagementFactory.getRuntimeMXBean().getUptime() > STARTING_MILLIS) {
                alarms.look();
            }
        } catch (RuntimeException e) {
            LOG.warn("Failed to evaluate alarms", e);
        }
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            settings = ApiSettings.of(properties);
            boolean wasProtected = gate.requiresAuthentication();
            tokens.configure(settings.token());
            marker.update();
            if (wasProtected && !gate.requiresAuthentication()) {
                LOG.warn(
                        "http_bearer_token was removed: the HTTP API now accepts local requests without authentication");
            }
            apply();
        } catch (IllegalArgumentException e) {
            LOG.error("Invalid HTTP API configuration; the previous settings stay in effect: {}", e.getMessage());
        }
    }

    /** The address of the HTTP server may have become one that asks for a token, or none that does. */
    @Override
    public void configurationEvent(ConfigurationEvent event) {
        if (HTTP_PID.equals(event.getPid())) {
            reopen();
        }
    }

    private void reopen() {
        try {
            executor.execute(this::openOrClose);
        } catch (RejectedExecutionException stopped) {
            // it is closed for good
        }
    }

    private CompletionStage<Void> drainPlugins() {
        return CompletableFuture.allOf(drainables.stream()
                .map(plugin -> plugin.drain().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new));
    }

    private void shutDown() {
        Host.control(context, node -> node.shutDown(0));
    }

    private synchronized void apply() {
        history.retention(settings.retention());
        if (sampler != null) {
            sampler.cancel(false);
            watcher.cancel(false);
        }
        long nanos = settings.sampleInterval().toNanos();
        sampler = executor.scheduleAtFixedRate(this::sample, nanos, nanos, TimeUnit.NANOSECONDS);
        long often = Math.min(nanos, WATCH_NANOS);
        watcher = executor.scheduleWithFixedDelay(this::watch, often, often, TimeUnit.NANOSECONDS);
        openOrClose();
    }

    /** Another host name than localhost is resolved on the executor, because an activation must not wait for DNS. The API is closed meanwhile. */
    private synchronized void openOrClose() {
        String host = host();
        if (gate.requiresAuthentication() || host.matches("localhost|127(\\.\\d+){3}")) {
            openOrClose(host, true);
        } else {
            close();
            executor.execute(() -> openOrClose(host, isLoopback(host)));
        }
    }

    private synchronized void openOrClose(String host, boolean isProtected) {
        if (closed || !host.equals(host())) {
            return;
        }
        if (!isProtected && !gate.requiresAuthentication()) {
            close();
            LOG.error(
                    "HTTP API not started: http_laddr is {}, which is not a loopback address, and"
                            + " http_bearer_token is not set, and there is no account",
                    host);
            return;
        }
        if (servlets.isEmpty()) {
            open();
        }
        logAddress();
    }

    /** Logs the address whenever it changes. A port that the system chooses is known only once the HTTP server listens. */
    private synchronized void logAddress() {
        Map<String, Object> http = httpSettings();
        boolean isTls = "true".equals(String.valueOf(http.get("org.apache.felix.https.enable")));
        if (servlets.isEmpty() || !isTls && "false".equals(String.valueOf(http.get("org.apache.felix.http.enable")))) {
            return;
        }
        String configured = String.valueOf(http.getOrDefault("org.osgi.service.http.port", 0));
        int port = configured.equals("0") ? chosenPort() : Integer.parseInt(configured);
        if (port == 0) {
            executor.schedule(this::logAddress, 1, TimeUnit.SECONDS);
            return;
        }
        String host = host();
        String url = (isTls ? "https://" : "http://")
                + (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port
                + ApiServlet.ROOT;
        if (!url.equals(loggedUrl)) {
            loggedUrl = url;
            LOG.info("HTTP API listening on {}", url);
        }
    }

    private int chosenPort() {
        try {
            ServiceReference<?>[] servers = context.getAllServiceReferences(null, "(" + HTTP_ENDPOINT + "=*)");
            return servers != null && servers[0].getProperty(HTTP_ENDPOINT) instanceof String[] urls && urls.length > 0
                    ? Math.max(0, URI.create(urls[0]).getPort())
                    : 0;
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    private void sample() {
        try {
            HistogramView latency = runtime.histograms().get("delivery_latency");
            history.add(heapAndLatency.with(figures.stats(), latency), figures.metrics());
            for (long node : queries.nodes()) {
                if (node != queries.self()) {
                    queries.ask(node, "history.latest")
                            .thenAcceptAsync(sample -> replicas.add(node, sample.getAsJsonObject()), executor);
                }
            }
        } catch (RuntimeException e) {
            LOG.warn("Failed to sample metrics", e);
        }
    }

    private String host() {
        return httpSettings()
                .getOrDefault("org.apache.felix.http.host", "127.0.0.1")
                .toString();
    }

    private Map<String, Object> httpSettings() {
        try {
            Dictionary<String, Object> properties =
                    configurations.getConfiguration(HTTP_PID, "?").getProperties();
            return properties == null ? Map.of() : FrameworkUtil.asMap(properties);
        } catch (IOException e) {
            LOG.warn("Failed to read the HTTP server's address from its configuration", e);
            return Map.of("org.apache.felix.http.host", "0.0.0.0");
        }
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (IOException e) {
            return false;
        }
    }

    private void open() {
        serve(new ApiServlet(endpoints.all(), () -> settings, gate, audit), ApiServlet.ROOT, ApiServlet.ROOT + "/*");
        serve(
                new LoginServlet(logins, () -> settings.loginDuration(), audit),
                LoginServlet.PATH,
                LoginServlet.PATH + "/*");
        serve(new OpenApiServlet(endpoints.all()), OpenApiServlet.PATH);
        // activates the dashboard
        servlets.add(context.registerService(
                Condition.class,
                Condition.INSTANCE,
                FrameworkUtil.asDictionary(Map.of(Condition.CONDITION_ID, "rmqtt.http.api.open"))));
        // later: it starts a bundle, which is not for the thread that starts this one
        executor.execute(this::openChecks);
    }

    private synchronized void openChecks() {
        if (checks == null && !servlets.isEmpty() && FelixHealth.isInstalled(context)) {
            checks = new HealthChecks(context, configurations, health, gate);
        }
    }

    private void serve(Servlet servlet, String... patterns) {
        Dictionary<String, Object> properties = new Hashtable<>();
        properties.put("osgi.http.whiteboard.servlet.pattern", patterns);
        servlets.add(context.registerService(Servlet.class, servlet, properties));
    }

    private void close() {
        servlets.forEach(ServiceRegistration::unregister);
        servlets.clear();
        loggedUrl = "";
        if (checks != null) {
            checks.close();
            checks = null;
        }
    }

    @Deactivate
    synchronized void deactivate() {
        drain.close();
        closed = true;
        close();
        queries.use(null);
        services.forEach(ServiceRegistration::unregister);
        traces.close();
        reconciler.shutdownNow();
        executor.shutdownNow();
        marker.update();
        accessFiles.check();
        jvm.close();
        LOG.info("HTTP API stopped on node {}", runtime.nodeId());
    }

    // ---- services that come and go

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setNetwork(PeerNetwork network) {
        queries.use(network);
    }

    void unsetNetwork(PeerNetwork network) {
        queries.leave(network);
    }

    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void setIdentityProvider(IdentityProvider provider) {
        identityProvider.set(provider);
        if (!gate.requiresAuthentication()) {
            LOG.warn(
                    "Single sign-on has no effect yet: create an account or set http_bearer_token to require authentication");
        }
    }

    void unsetIdentityProvider(IdentityProvider provider) {
        identityProvider.compareAndSet(provider, null);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addListener(ListenerInfo listener) {
        listeners.add(listener);
    }

    void removeListener(ListenerInfo listener) {
        listeners.remove(listener);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addReadiness(Readiness plugin) {
        readiness.add(plugin);
    }

    void removeReadiness(Readiness plugin) {
        readiness.remove(plugin);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addFigures(PluginFigures plugin) {
        figuresOfPlugins.add(plugin);
    }

    void removeFigures(PluginFigures plugin) {
        figuresOfPlugins.remove(plugin);
    }
}

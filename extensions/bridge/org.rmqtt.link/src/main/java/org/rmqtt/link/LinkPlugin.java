package org.rmqtt.link;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.rmqtt.api.access.AccessControl;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.broker.RouteListener;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.SuspendedTable;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.bridge.BridgeOptions;
import org.rmqtt.bridge.BridgePlugin;
import org.rmqtt.bridge.Link;
import org.rmqtt.bridge.Route;
import org.rmqtt.bridge.Site;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code rmqtt-link}: runs each link that this side dials as a bridge, and accepts those that it grants. */
@Component(
        name = "org.rmqtt.link",
        service = {Readiness.class, PluginFigures.class, LinkGate.class, PublishInterceptor.class, BrokerListener.class
        },
        property = BrokerListener.TYPES + "=ClientConnected",
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class LinkPlugin extends BridgePlugin implements LinkGate, PublishInterceptor, BrokerListener {

    private static final Logger LOG = LoggerFactory.getLogger(LinkPlugin.class);
    private static final KeySchema SCHEMA = KeySchema.of(LinkKeys.Config.class);
    private static final long UPDATE_MILLIS = 100;
    private static final long CHECK_MILLIS = 1000;
    private static final long REPORT_MILLIS = 10_000;
    private static final long STOP_SECONDS = 5;

    private final List<String> suspended = new CopyOnWriteArrayList<>();
    private volatile Table settings = SCHEMA.read(Map.of()).usable();

    @SuppressWarnings("NullAway.Init")
    private volatile Parts parts;

    @SuppressWarnings("NullAway.Init")
    private volatile StatusTopics status;

    @Reference
    @SuppressWarnings("NullAway.Init")
    private AccessControl access;

    private record Parts(
            LinkContext context,
            Grants grants,
            DisabledLinks disabled,
            RouteListener.Registration routes,
            SubscriberWatch subscribers) {}

    /** Has no links until it is configured. */
    public LinkPlugin() {
        super(LinkIds.PLUGIN, LinkKeys.Config.class);
    }

    @Override
    protected void starting(BundleContext bundle) {
        status = new StatusTopics(runtime(), bundle);
        LocalFilters filters = new LocalFilters();
        ScheduledExecutorService sweeper = thread(LinkIds.PLUGIN + "-retained");
        LinkCopies copies = new LinkCopies(runtime().retainedState(), sweeper);
        ScheduledExecutorService thread = thread(LinkIds.PLUGIN);
        Path dataDir = Host.dataDirectory(bundle);
        Bundle framework = bundle.getBundle(Constants.SYSTEM_BUNDLE_ID);
        SubscriberWatch subscribers =
                new SubscriberWatch(runtime(), filters, thread, dataDir, () -> framework.getState() == Bundle.STOPPING);
        LinkContext context = new LinkContext(
                runtime(),
                filters,
                subscribers.waits(),
                new SiteNames(System::nanoTime),
                new SiteHistory(dataDir, UUID.randomUUID().toString()),
                thread,
                sweeper,
                copies);
        Grants grants = new Grants(context, access, bundle);
        DisabledLinks disabled = new DisabledLinks(runtime().linkQueues(), bundle);
        parts = new Parts(context, grants, disabled, runtime().watchRoutes(filters), subscribers);
        repeat(context.thread(), UPDATE_MILLIS, subscribers::update);
        repeat(
                context.thread(),
                UPDATE_MILLIS,
                () -> filters.update(System.nanoTime(), settings.number("max_filters")));
        repeat(context.thread(), UPDATE_MILLIS, grants::checkNode);
        repeat(context.thread(), CHECK_MILLIS, grants::check);
        repeat(context.thread(), CHECK_MILLIS, () -> {
            var unused = disabled.refresh();
        });
        repeat(context.thread(), REPORT_MILLIS, grants.gate()::reportWithheld);
    }

    private static ScheduledExecutorService thread(String name) {
        return new ScheduledThreadPoolExecutor(
                1, new DefaultThreadFactory(name, true), new ThreadPoolExecutor.DiscardPolicy());
    }

    private static void repeat(ScheduledExecutorService thread, long millis, Runnable task) {
        Runnable guarded = () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("Failed to update the links", e);
            }
        };
        var unused = thread.scheduleWithFixedDelay(guarded, millis, millis, TimeUnit.MILLISECONDS);
    }

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addSuspension(SuspendedTable table) {
        if (table.plugin().equals(LinkIds.PLUGIN) && suspended.add(table.name())) {
            reconfigure();
        }
    }

    void removeSuspension(SuspendedTable table) {
        if (table.plugin().equals(LinkIds.PLUGIN) && suspended.remove(table.name())) {
            reconfigure();
        }
    }

    /** A suspended link or grant is disabled. */
    @Override
    protected Map<String, Object> effective(Map<String, Object> properties) {
        Map<String, Object> effective = new HashMap<>(properties);
        properties.forEach((key, value) -> {
            if (key.matches("(links|grants)\\.\\d+\\.name") && suspended.contains(value.toString())) {
                effective.put(key.replace(".name", ".enable"), false);
            }
        });
        return effective;
    }

    @Override
    protected List<Table> enabledBridges(Map<String, Object> properties) {
        return LinkKeys.enabled(SCHEMA.read(properties).usable(), "links").stream()
                .map(BridgeSettings::of)
                .toList();
    }

    @Override
    protected List<Table> configuredBridges(Table next) {
        return next.tables("links");
    }

    @Override
    protected void configured(Table next) {
        status.configure(next);
        settings = next;
        QueueSettings.apply(next, runtime().linkQueues());
        parts.context.copies().configure(LinkKeys.enabled(next, "links"), LinkKeys.enabled(next, "grants"));
        parts.subscribers.configure(LinkKeys.enabled(next, "links"), LinkKeys.enabled(next, "grants"));
        parts.grants.configure(LinkKeys.enabled(next, "grants"));
        parts.context.thread().execute(() -> parts.disabled.configure(next));
    }

    /** The last step is queued behind the tasks of {@link #configured}. */
    @Override
    public CompletionStage<Void> whenApplied(boolean isOnAllNodes) {
        return super.whenApplied(isOnAllNodes)
                .thenCombine(runtime().linkQueues().whenApplied(), (links, grants) -> parts.disabled)
                .thenComposeAsync(DisabledLinks::refresh, parts.context.thread());
    }

    @Override
    protected void stopped() {
        status.close();
        LinkContext context = parts.context;
        parts.routes.close();
        context.sweeper().shutdownNow();
        context.thread().execute(parts.grants::close);
        context.thread().execute(parts.disabled::close);
        context.thread().execute(parts.subscribers::close);
        context.thread().shutdown();
        try {
            if (!context.thread().awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)
                    || !parts.subscribers.awaitWrites(STOP_SECONDS)) {
                LOG.warn("The thread of rmqtt-link has not ended within {} s", STOP_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** The sides never pass on what has crossed, and are brokers of this kind. */
    @Override
    protected BridgeOptions options() {
        return new BridgeOptions(
                /* marksLoops= */ false,
                /* hasDynamicFilters= */ true,
                /* synchronizesRetained= */ false,
                /* downgradesQos= */ false,
                /* isDownWhileRejected= */ false);
    }

    @Override
    protected Link link(Site site) {
        return new Dialer(parts.context, site);
    }

    @Override
    protected List<Route> routes(Table bridge) {
        return BridgeSettings.topics(bridge, false).stream()
                .map(filter -> new Route(filter, false, 0, false))
                .toList();
    }

    @Override
    protected String pauseKey(Table bridge) {
        return LinkKeys.enabled(settings, "links").stream()
                .filter(link -> link.text("name").equals(bridge.text("name")))
                .map(link -> link.path() + "paused")
                .findFirst()
                .orElse("");
    }

    @Override
    public Optional<AuthDecision.Deny> refusal(ClientInfo client) {
        return parts.grants.gate().refusal(client);
    }

    @Override
    public AuthDecision checkSecret(ClientInfo client, byte @Nullable [] password) {
        return parts.grants.gate().checkSecret(client, password);
    }

    @Override
    public ClientLimits limits(ClientInfo client) {
        return parts.grants.gate().limits(client);
    }

    @Override
    public LinkConnection open(ClientInfo client, Connect connect) {
        return parts.grants.gate().open(client, connect);
    }

    @Override
    public boolean awaitsSubscriber(Message message) {
        return parts.context.waits().awaitsSubscriber(message);
    }

    @Override
    public Duration linger(Origin origin) {
        return parts.context.waits().linger(origin);
    }

    @Override
    public void onUnrouted(Message message) {
        parts.context.waits().countUnrouted(message.origin());
    }

    @Override
    protected BridgeControl.View withMetrics(BridgeControl.View view) {
        return parts.context.waits().withMetrics(view);
    }

    @Override
    public void onEvent(BrokerEvent event) {
        if (event instanceof BrokerEvent.ClientConnected connected) {
            parts.grants.connected(connected.client());
        }
    }

    @Override
    public boolean concerns(String topic) {
        return topic.startsWith(LinkIds.PREFIX);
    }

    @Override
    public Interception onPublish(ClientInfo client, Message message) {
        return concerns(message.topic())
                ? Interception.refuse(ReasonCode.NOT_AUTHORIZED, "the topic is reserved for links")
                : Interception.PROCEED;
    }
}

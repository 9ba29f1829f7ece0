package org.rmqtt.core.broker;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.broker.ClusterView;
import org.rmqtt.api.broker.DelayedView;
import org.rmqtt.api.broker.Destination;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.broker.HistogramView;
import org.rmqtt.api.broker.MessagePage;
import org.rmqtt.api.broker.PluginMonitor;
import org.rmqtt.api.broker.RouteListener;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.broker.SpaceOwner;
import org.rmqtt.api.broker.SpaceView;
import org.rmqtt.api.broker.StreamView;
import org.rmqtt.api.broker.TenantView;
import org.rmqtt.api.broker.UpdateView;
import org.rmqtt.api.broker.ZoneReport;
import org.rmqtt.api.feed.DynamicFeed;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.feed.RemovedFeed;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.link.LinkQueues;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Will;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.api.throttle.ThrottleReporter;
import org.rmqtt.api.throttle.ThrottledClient;
import org.rmqtt.core.broadcast.BroadcastNode;
import org.rmqtt.core.client.OperatorSubscriptions;
import org.rmqtt.core.client.TopicPreview;
import org.rmqtt.core.cluster.GivingUp;
import org.rmqtt.core.cluster.RouteScan;
import org.rmqtt.core.cluster.Termination;
import org.rmqtt.core.cluster.Views;
import org.rmqtt.core.cluster.peer.Streams;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.delivery.MessageTime;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.feed.GuardedReader;
import org.rmqtt.core.feed.RemovedFeeds;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.limits.capacity.Rejection;
import org.rmqtt.core.plugin.PublishInterception;
import org.rmqtt.core.retain.RetainedPage;
import org.rmqtt.core.retain.RetainedScan;
import org.rmqtt.core.retain.RetainedSlot;
import org.rmqtt.core.routing.RouteStream;
import org.rmqtt.core.session.BrokerMessages;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.QueueBrowser;
import org.rmqtt.core.session.RewrittenFilters;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionViews;
import org.rmqtt.core.topic.DelayedTopic;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.ClientRecord;

/** The running broker as a service. */
final class NodeRuntime implements BrokerRuntime {
    private final Broker broker;

    NodeRuntime(Broker broker) {
        this.broker = broker;
    }

    @Override
    public long nodeId() {
        return broker.services().node().id();
    }

    @Override
    public CompletionStage<Boolean> publish(Message given) {
        // a message that a plug-in publishes again is no duplicate
        Message message = MessageTime.fromPlugin(given, broker.env()).withNumber(0);
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        broker.systemLoop().execute(() -> {
            if (message.origin().kind() == Origin.Kind.ADMIN || message.topic().startsWith("$SYS/")) {
                intercept(message, done);
            } else {
                done.complete(broker.route(message).hasSubscribers());
            }
        });
        return done;
    }

    private void intercept(Message message, CompletableFuture<Boolean> done) {
        boolean isDelayed = DelayedTopic.isRequested(message.topic());
        DelayedTopic delayed = isDelayed ? DelayedTopic.parse(message.topic()) : null;
        if (isDelayed && delayed == null) {
            done.completeExceptionally(new IllegalArgumentException(DelayedTopic.FORM));
            return;
        }
        Consumer<String> rejected = reason ->
                done.completeExceptionally(new IllegalStateException("a plug-in rejected the message: " + reason));
        String topic = broker.hooks().topicOf(null, isDelayed ? delayed.topic() : message.topic());
        CompletionStage<?> waiting =
                topic == null ? broker.hooks().publishInterceptors().waiting() : null;
        if (waiting != null) {
            waiting.thenRun(() -> broker.systemLoop().execute(() -> intercept(message, done)));
        } else if (topic == null) {
            rejected.accept(PublishInterception.FAILED.reasonString());
        } else {
            BrokerMessages.intercept(
                    broker.systemContext(),
                    BrokerMessages.unconnected(message.origin().clientId(), true),
                    message.withTopic(topic),
                    accepted -> route(accepted, delayed, done),
                    rejected);
        }
    }

    private void route(Message accepted, DelayedTopic delayed, CompletableFuture<Boolean> done) {
        LoopContext context = broker.systemContext();
        // a client id in a $SYS topic does not name a receiver
        Message message =
                accepted.origin().kind() == Origin.Kind.ADMIN ? broker.hooks().addressed(accepted) : accepted;
        Rejection rejection = context.rejection(message, delayed != null);
        if (rejection != null) {
            done.completeExceptionally(new IllegalStateException(
                    context.clientEvents().rejections().ofOperator(message, rejection)));
            return;
        }
        boolean isDurable = message.origin().kind() == Origin.Kind.ADMIN && Ticket.isNeededFor(message);
        if (isDurable && !broker.operatorWrites().admitPublish(message, done)) {
            return;
        }
        switch (delayed == null
                ? DelayedMessages.Outcome.PUBLISH_NOW
                : BrokerMessages.delay(
                        context,
                        message.withNumber(context.delivery().nextNumber()),
                        delayed.seconds(),
                        null,
                        () -> done.complete(false))) {
            case PUBLISH_NOW -> {
                if (isDurable) {
                    broker.operatorWrites().publish(message, done);
                } else {
                    done.complete(broker.route(message).hasSubscribers());
                }
            }
            case WAITS -> {
                // completed when it is durable
            }
            case REFUSED -> done.completeExceptionally(new IllegalStateException(DelayedMessages.FULL));
        }
    }

    @Override
    public Publisher publisher(String name) {
        return broker.feeds().publisher(name);
    }

    @Override
    public Feed feed(FeedSettings settings, Consumer<Feed.Batch> reader) {
        return broker.feeds().feed(settings, guarded(settings, reader));
    }

    @Override
    public DynamicFeed dynamicFeed(FeedSettings settings, Consumer<Feed.Batch> reader) {
        return broker.feeds().dynamicFeed(settings, guarded(settings, reader));
    }

    private Consumer<Feed.Batch> guarded(FeedSettings settings, Consumer<Feed.Batch> reader) {
        return new GuardedReader<>(broker.hooks().monitor().guard("the reader of feed " + settings.name(), reader));
    }

    @Override
    public RouteListener.Registration watchRoutes(RouteListener listener) {
        return broker.feeds()
                .watchRoutes(new RouteStream(broker.hooks().monitor().guard("RouteListener", listener)));
    }

    @Override
    public void send(String clientId, Message message) {
        Message addressed = MessageTime.fromPlugin(message, broker.env())
                .withTopic(DirectTopics.of(clientId, message.topic()))
                .withNumber(0);
        broker.systemLoop().execute(() -> broker.route(addressed));
    }

    @Override
    public void retireFeeds(String prefix) {
        broker.feeds().retire(prefix);
    }

    @Override
    public void retireFeeds(String prefix, Set<String> configured) {
        broker.feeds().retire(prefix, configured);
    }

    @Override
    public CompletionStage<List<RemovedFeed>> removedFeeds() {
        return removed().list();
    }

    @Override
    public CompletionStage<Long> deleteFeed(String name) {
        return removed().delete(name);
    }

    private RemovedFeeds removed() {
        return broker.feeds().removed(broker.registry(), this::terminate);
    }

    @Override
    public CompletionStage<Void> whenFeedsApplied(String prefix, Set<String> retired, boolean isOnAllNodes) {
        return broker.feeds().whenApplied(prefix, Set.copyOf(retired), isOnAllNodes);
    }

    @Override
    public LinkQueues linkQueues() {
        return broker.linkQueues();
    }

    @Override
    public RetainedState retainedState() {
        return new NodeRetainedState(broker, this);
    }

    @Override
    public WorkQueues workQueues() {
        return new NodeWorkQueues(broker);
    }

    @Override
    public CompletionStage<List<ClientView>> clients(Predicate<ClientView> wanted, int limit) {
        return SessionViews.of(broker.services().registry().all(), wanted, limit);
    }

    @Override
    public CompletionStage<Optional<ClientView>> client(String clientId) {
        Session session = broker.services().registry().get(clientId);
        return session == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : SessionViews.of(session).thenApply(Optional::ofNullable);
    }

    @Override
    public CompletionStage<Optional<MessagePage>> browse(String clientId, String cursor, int limit) {
        Session session = broker.services().registry().get(clientId);
        return session == null
                ? CompletableFuture.completedFuture(Optional.empty())
                : QueueBrowser.browse(session, cursor, limit);
    }

    @Override
    public CompletionStage<Boolean> kick(String clientId) {
        if (!SessionKind.of(clientId).isSiteLink()) {
            return terminate(clientId);
        }
        return broker.linkQueues()
                .refusalToDelete(clientId)
                .thenCompose(refusal -> refusal.isPresent()
                        ? CompletableFuture.failedFuture(new UnsupportedOperationException(refusal.get()))
                        : terminate(clientId));
    }

    private CompletionStage<Boolean> terminate(String clientId) {
        Session session = broker.registry().get(clientId);
        return new Termination(
                        broker.env(),
                        broker.cluster(),
                        broker.services().registry(),
                        broker.services().log())
                .of(clientId)
                .thenCompose(existed ->
                        existed ? whenEnded(session) : broker.broadcast().kick(clientId));
    }

    /** Completes behind the end of a local session, and within the budget of its loop. That paces whoever deletes many. */
    private static CompletionStage<Boolean> whenEnded(Session session) {
        return session == null
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.supplyAsync(() -> true, session.context()::executePaced);
    }

    @Override
    public CompletionStage<Long> owner(String clientId) {
        return broker.cluster().read(state -> {
            ClientRecord client = state.client(clientId);
            return client == null
                    ? broker.broadcast().owner(clientId)
                    : client.owner().id();
        });
    }

    @Override
    public CompletionStage<ReasonCode> subscribe(String clientId, String filter, QoS qos) {
        Session session = broker.services().registry().get(clientId);
        if (TopicFilter.parse(filter).isEmpty()) {
            return CompletableFuture.completedFuture(ReasonCode.TOPIC_FILTER_INVALID);
        }
        return session == null
                ? CompletableFuture.completedFuture(ReasonCode.NO_SUBSCRIPTION_EXISTED)
                : OperatorSubscriptions.subscribe(session, filter, qos);
    }

    @Override
    public CompletionStage<Boolean> unsubscribe(String clientId, String filter) {
        Session session = broker.services().registry().get(clientId);
        return session == null
                ? CompletableFuture.completedFuture(false)
                : OperatorSubscriptions.unsubscribe(session, filter);
    }

    @Override
    public List<Message> retained(String filter, int offset, int limit) {
        List<RetainedSlot> page = retainedPage(filter, offset, limit);
        long unread = page.stream()
                .filter(slot -> slot.cached() == null)
                .mapToLong(RetainedSlot::weight)
                .sum();
        if (unread > 0 && broker.isOnLoop()) {
            throw new IllegalStateException(
                    "retained messages cannot be read from disk on an event loop; use scanRetained");
        }
        if (unread > broker.memory().limit() / 2) {
            throw new IllegalStateException(
                    "the requested retained messages do not fit in memory (" + unread + " bytes); use scanRetained");
        }
        List<Message> found = new ArrayList<>();
        broker.retained().reader().forEachBlocking(page, found::add);
        return List.copyOf(found);
    }

    @Override
    public CompletionStage<Boolean> scanRetained(String filter, int offset, int limit, Predicate<Message> sink) {
        List<RetainedSlot> found = retainedPage(filter, offset, limit + 1L);
        return RetainedScan.of(broker.retained(), found.subList(0, Math.min(limit, found.size())), sink)
                .thenApply(passed -> passed < found.size());
    }

    @Override
    public List<TenantView> tenants() {
        return TenantViews.of(broker);
    }

    @Override
    public CompletionStage<List<SpaceView>> space() {
        return broker.space().count();
    }

    @Override
    public CompletionStage<Void> deleteOwned(SpaceOwner owner, boolean offlineOnly, IntConsumer progress) {
        return new SpaceDeletion(broker, owner, progress).start(offlineOnly);
    }

    private List<RetainedSlot> retainedPage(String filter, int offset, long limit) {
        return RetainedPage.of(broker.retained(), filter, broker.env().currentTimeMillis(), offset, limit);
    }

    @Override
    public boolean removeRetained(String topic) {
        boolean existed = !retainedPage(topic, 0, 1).isEmpty();
        broker.retained().accept(empty(topic));
        return existed;
    }

    @Override
    public CompletionStage<Boolean> deleteRetained(String topic) {
        boolean existed = !retainedPage(topic, 0, 1).isEmpty();
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        broker.systemLoop().execute(() -> broker.operatorWrites().deleteRetained(empty(topic), existed, done));
        return done;
    }

    @Override
    public Map<String, HistogramView> histograms() {
        Map<String, HistogramView> views = new LinkedHashMap<>();
        views.put("delivery_latency", broker.counters().deliveryLatency().view());
        views.put("delivery_after_absence", broker.counters().absences());
        views.put("commit_latency", broker.counters().commitLatency().view());
        views.put("forward_latency", broker.counters().forwardLatency().view());
        views.put("session_queue_length", broker.counters().queueLength());
        return views;
    }

    @Override
    public CompletionStage<List<RouteView>> routes(Predicate<RouteView> wanted, int limit) {
        return new RouteScan(
                        broker.cluster(), route -> isShown(route) && wanted.test(BroadcastNode.shown(route)), limit)
                .start()
                .thenApply(routes -> routes.stream().map(BroadcastNode::shown).toList());
    }

    @Override
    public CompletionStage<List<RouteView>> subscriptions(String clientId) {
        return broker.subscriptionsOf(clientId)
                .thenCompose(here -> here.isEmpty()
                        ? broker.broadcast().subscriptions(clientId)
                        : CompletableFuture.completedFuture(here))
                .thenApply(all -> all.stream()
                        .filter(NodeRuntime::isShown)
                        .sorted(Views.ORDER)
                        .toList());
    }

    private static boolean isShown(RouteView route) {
        return !RewrittenFilters.isNote(route.text());
    }

    @Override
    public CompletionStage<Map<String, Will>> wills(Collection<String> clientIds) {
        return broker.cluster()
                .read(state -> Views.wills(state, clientIds))
                .thenApply(wills -> wills.entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, will -> DelayedTopic.shown(will.getValue()))));
    }

    @Override
    public CompletionStage<ClusterView> cluster() {
        return broker.cluster().view().thenApply(broker.broadcast()::view);
    }

    @Override
    public CompletionStage<ZoneReport> zones() {
        return broker.cluster().zones();
    }

    @Override
    public CompletionStage<UpdateView> update() {
        return broker.cluster().finalizer().status();
    }

    @Override
    public CompletionStage<UpdateView> finalizeUpdate() {
        return broker.cluster().finalizer().finalizeNow();
    }

    @Override
    public CompletionStage<Integer> giveUp(Collection<Long> nodes) {
        return new GivingUp(
                        broker.env(), broker.cluster()::read, broker.cluster().stateMachine())
                .of(nodes);
    }

    @Override
    public CompletionStage<List<StreamView>> streams() {
        return Streams.of(broker.cluster().hub());
    }

    @Override
    public Map<String, Long> counters() {
        Map<String, Long> counters = broker.shownCounters().all();
        for (ThrottleReason reason : ThrottleReason.values()) {
            counters.put(
                    "throttled." + reason.code(), broker.services().throttled().reports(reason));
        }
        return counters;
    }

    @Override
    public Map<String, Long> gauges() {
        return broker.stats().all();
    }

    @Override
    public CompletionStage<List<DropView>> drops(long sinceMillis, int limit) {
        return SessionViews.drops(broker.services().registry(), sinceMillis, limit);
    }

    @Override
    public CompletionStage<Optional<DropView>> drops(String clientId) {
        return SessionViews.drops(broker.services().registry(), clientId);
    }

    @Override
    public CompletionStage<List<DelayedView>> delayed() {
        return broker.delayed().views();
    }

    @Override
    public CompletionStage<Destination> destination(ClientInfo client, String topic) {
        return CompletableFuture.supplyAsync(
                () -> {
                    TopicPreview preview = client == null
                            ? new TopicPreview(
                                    Objects.requireNonNullElse(broker.hooks().topicOf(null, topic), topic), null)
                            : TopicPreview.ofPublish(broker.hooks(), client, topic);
                    Tenant tenant = client == null || preview.refusal() != null ? null : Tenant.of(client.clientId());
                    String rewritten = tenant == null ? preview.topic() : tenant.mount(preview.topic());
                    String routed = broker.hooks().addressed(empty(rewritten)).topic();
                    return new Destination(rewritten, DirectTopics.is(routed) ? DirectTopics.client(routed) : null);
                },
                broker.systemLoop()::execute);
    }

    @Override
    public PluginMonitor pluginMonitor() {
        return broker.hooks().monitor();
    }

    @Override
    public ThrottleReporter throttleReporter() {
        return broker.services().throttled();
    }

    @Override
    public List<ThrottledClient> throttledClients() {
        return broker.services().throttled().list();
    }

    Message empty(String topic) {
        return new Message(
                topic,
                new byte[0],
                QoS.AT_MOST_ONCE,
                true,
                MessageProperties.NONE,
                new Origin(Origin.Kind.ADMIN, nodeId(), "api", null, null),
                broker.env().currentTimeMillis());
    }
}

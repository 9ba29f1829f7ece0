package org.rmqtt.core.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.broker.RouteListener;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.lease.QueueConsumer;
import org.rmqtt.api.link.LinkConnection;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.SiteClaim;
import org.rmqtt.api.link.SiteHolder;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.plugin.AutoSubscriber;
import org.rmqtt.api.plugin.ClientLimiter;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.plugin.SharedSubscriptionStrategy;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.security.EnhancedAuthenticator;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.store.RetainStore;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.api.tenant.TenantQuota;
import org.rmqtt.api.tenant.TenantResolver;

/** Implements every hook, and behaves well except for one call. It denies the topics below {@code forbidden}, and rewrites {@code old/}. */
final class FaultyPlugin
        implements Addressing,
                Authenticator,
                Authorizer,
                AutoSubscriber,
                BrokerListener,
                ClientLimiter,
                DeliveryInterceptor,
                EnhancedAuthenticator,
                EnhancedAuthenticator.Exchange,
                FilterInterceptor,
                Gatekeeper,
                LinkConnection,
                LinkGate,
                MessageStore,
                PublishInterceptor,
                QueueConsumer.Delivery,
                RetainStore,
                RouteListener,
                SharedSubscriptionStrategy,
                TenantResolver {
    static final Message MESSAGE = TestClient.message("stored", "x", QoS.AT_LEAST_ONCE, 1);

    /** What a call does instead of returning its result. */
    interface Fault {
        @Nullable
        Object apply(@Nullable Object result) throws Throwable;
    }

    private record Armed(String site, Fault fault) {}

    private final AtomicReference<Armed> armed = new AtomicReference<>();

    /** What has happened to the last work queue delivery. */
    final List<String> delivery = new ArrayList<>();

    /** The next call at a site has the fault. */
    void arm(String site, Fault fault) {
        armed.set(new Armed(site, fault));
    }

    @SuppressWarnings("unchecked")
    private <T, E extends Throwable> T at(String site, T result) throws E {
        Armed now = armed.get();
        if (now == null || !now.site().equals(site) || !armed.compareAndSet(now, null)) {
            return result;
        }
        try {
            return (T) now.fault().apply(result);
        } catch (Throwable failure) {
            // also a checked exception, as Kotlin and Lombok throw it
            throw (E) failure;
        }
    }

    private void at(String site) {
        at(site, true);
    }

    @Override
    public Address of(String topic) {
        return at("Addressing.of", null);
    }

    @Override
    public CompletionStage<AuthDecision> authenticate(ClientInfo client, byte[] password) {
        return at("Authenticator.authenticate", completedFuture(AuthDecision.ALLOW));
    }

    @Override
    public Optional<String> clientId(ClientInfo client, boolean isAssigned) {
        return at("Authenticator.clientId", Optional.of(client.clientId()));
    }

    @Override
    public boolean looksAtAnonymous() {
        return at("Authenticator.looksAtAnonymous", true);
    }

    @Override
    public boolean acceptsPasswordWithoutUsername() {
        return at("Authenticator.acceptsPasswordWithoutUsername", true);
    }

    @Override
    public AuthDecision review(ClientInfo client, boolean letIn) {
        return at("Authenticator.review", letIn ? AuthDecision.ALLOW : AuthDecision.UNKNOWN);
    }

    @Override
    public Verdict authorize(ClientInfo client, Action action, String topic, QoS qos, boolean retain) {
        return at("Authorizer.authorize " + action, topic.startsWith("forbidden") ? Verdict.DENY : Verdict.ALLOW);
    }

    @Override
    public boolean acceptsFilter(ClientInfo client, String filter, boolean isUnsubscribe) {
        return at("Authorizer.acceptsFilter", true);
    }

    @Override
    public boolean discardsDeniedWill(ClientInfo client) {
        return at("Authorizer.discardsDeniedWill", true);
    }

    @Override
    public Stance stance(ClientInfo client, Action action) {
        return at("Authorizer.stance", Stance.DECIDES);
    }

    @Override
    public AuthDecision authorizeConnect(ClientInfo client) {
        return at("Authorizer.authorizeConnect", AuthDecision.UNKNOWN);
    }

    @Override
    public Stance stanceOnOrdinaryTopics(ClientInfo client) {
        return at("Authorizer.stanceOnOrdinaryTopics", Stance.DECIDES);
    }

    @Override
    public Stance stanceOnOrdinaryFilters(ClientInfo client) {
        return at("Authorizer.stanceOnOrdinaryFilters", Stance.DECIDES);
    }

    @Override
    public Predicate<String> readable(ClientInfo client) {
        Predicate<String> test = topic -> at("Authorizer.readable test", true);
        return at("Authorizer.readable", test);
    }

    @Override
    public List<Subscribe.Entry> subscriptions(ClientInfo client) {
        return at("AutoSubscriber.subscriptions", List.of());
    }

    @Override
    public void onEvent(BrokerEvent event) {
        at("BrokerListener.onEvent");
    }

    @Override
    public ClientLimits limits(ClientInfo client) {
        return at(LinkIds.isLink(client.clientId()) ? "LinkGate.limits" : "ClientLimiter.limits", ClientLimits.NONE);
    }

    @Override
    public Optional<AuthDecision.Deny> refusal(ClientInfo client) {
        return at("LinkGate.refusal", Optional.empty());
    }

    @Override
    public AuthDecision checkSecret(ClientInfo client, byte[] password) {
        return at("LinkGate.checkSecret", AuthDecision.UNKNOWN);
    }

    @Override
    public Optional<AuthDecision.Deny> barsLink(ClientInfo client) {
        return at("Gatekeeper.barsLink", Optional.empty());
    }

    @Override
    public LinkConnection open(ClientInfo client, Connect connect) {
        return at("LinkGate.open", this);
    }

    @Override
    public boolean awaitsSubscriber(Message message) {
        return at("LinkGate.awaitsSubscriber", false);
    }

    @Override
    public Duration linger(Origin origin) {
        return at("LinkGate.linger", Duration.ofMinutes(1));
    }

    @Override
    public void onUnrouted(Message message) {
        at("LinkGate.onUnrouted");
    }

    @Override
    public SiteClaim claim(SiteHolder holder) {
        return at("LinkConnection.claim", SiteClaim.UNIDENTIFIED);
    }

    @Override
    public CompletionStage<AuthDecision> admit() {
        return at("LinkConnection.admit", completedFuture(AuthDecision.ALLOW));
    }

    @Override
    public Optional<AuthDecision.Deny> revocation() {
        return at("LinkConnection.revocation", Optional.empty());
    }

    @Override
    public void onConnected() {
        at("LinkConnection.onConnected");
    }

    @Override
    public void onClosed() {
        at("LinkConnection.onClosed");
    }

    @Override
    public Interception onPublish(Message message) {
        return at("LinkConnection.onPublish", Interception.PROCEED);
    }

    @Override
    public Interception onDeliver(Message message) {
        return at("LinkConnection.onDeliver", Interception.PROCEED);
    }

    @Override
    public Optional<String> onFilter(String filter, boolean isUnsubscribe) {
        return at("LinkConnection.onFilter", Optional.of(filter));
    }

    @Override
    public boolean permits(Authorizer.Action action, String topic) {
        return at("LinkConnection.permits " + action, true);
    }

    @Override
    public void reset(List<String> filters) {
        at("RouteListener.reset", true);
    }

    @Override
    public void added(String filter) {
        at("RouteListener.added", true);
    }

    @Override
    public void applied(long index) {
        at("RouteListener.applied", true);
    }

    @Override
    public void removed(String filter) {
        at("RouteListener.removed", true);
    }

    @Override
    public Optional<Message> onDeliver(ClientInfo receiver, Message message) {
        return at("DeliveryInterceptor.onDeliver", Optional.of(message));
    }

    @Override
    public Exchange begin(ClientInfo client) {
        return at("EnhancedAuthenticator.begin", this);
    }

    @Override
    public boolean begin() {
        return at("Delivery.begin", true);
    }

    @Override
    public CompletionStage<Step> next(byte[] data) {
        return data == null
                ? at("Exchange.next CONNECT", completedFuture(new Step(ReasonCode.CONTINUE_AUTHENTICATION, null)))
                : at("Exchange.next AUTH", completedFuture(new Step(ReasonCode.SUCCESS, null)));
    }

    @Override
    public String rewrite(ClientInfo client, String filter) {
        return at("FilterInterceptor.rewrite", filter.replace("old/", ""));
    }

    @Override
    public boolean restoresTopics() {
        return at("FilterInterceptor.restoresTopics", false);
    }

    @Override
    public Optional<AuthDecision.Deny> bars(ClientInfo client) {
        return at("Gatekeeper.bars", Optional.empty());
    }

    @Override
    public Optional<AuthDecision.Deny> barsAttempt(ClientInfo client) {
        return at("Gatekeeper.barsAttempt", Optional.empty());
    }

    @Override
    public long count() {
        return at("MessageStore.count", 7L);
    }

    @Override
    public void routed(Message message, long moment) {
        at("MessageStore.routed");
    }

    @Override
    public void received(String clientId, Object session, Message message) {
        at("MessageStore.received");
    }

    @Override
    public CompletionStage<List<Message>> subscribed(Subscribed subscription) {
        return at("MessageStore.subscribed", completedFuture(List.of()));
    }

    @Override
    public void unsubscribed(String clientId, Object session, TopicFilter filter) {
        at("MessageStore.unsubscribed");
    }

    @Override
    public void ended(String clientId, Object session, Set<Long> missed) {
        at("MessageStore.ended");
    }

    @Override
    public Interception onPublish(ClientInfo client, Message message) {
        return at("PublishInterceptor.onPublish " + message.origin().kind(), Interception.PROCEED);
    }

    @Override
    public boolean concerns(String topic) {
        return at("PublishInterceptor.concerns", true);
    }

    @Override
    public String topicOf(ClientInfo client, String topic) {
        return at("PublishInterceptor.topicOf", topic);
    }

    @Override
    public Message message() {
        return at("Delivery.message", MESSAGE);
    }

    @Override
    public Duration timeout() {
        return at("Delivery.timeout", Duration.ofMillis(100));
    }

    @Override
    public void timedOut(QueueConsumer.Timeout timeout) {
        delivery.add("timeout");
        at("Delivery.timedOut");
    }

    @Override
    public void end(QueueConsumer.Outcome outcome) {
        delivery.add(outcome.name());
        at("Delivery.end");
    }

    @Override
    public void returned() {
        delivery.add("returned");
        at("Delivery.returned");
    }

    @Override
    public void load(Consumer<Message> sink) {
        sink.accept(at("RetainStore.load", MESSAGE));
    }

    @Override
    public void store(Message message) {
        at("RetainStore.store");
    }

    @Override
    public void remove(String topic) {
        at("RetainStore.remove");
    }

    @Override
    public int select(Message message, TopicFilter filter, List<Member> members) {
        return at("SharedSubscriptionStrategy.select", 0);
    }

    @Override
    public TenantDecision resolve(ClientInfo client, boolean isAuthenticated) {
        return at("TenantResolver.resolve", TenantDecision.NONE);
    }

    @Override
    public Optional<TenantQuota> quotaOf(Tenant tenant) {
        return at("TenantResolver.quotaOf", Optional.empty());
    }

    @Override
    public boolean assignsTenants() {
        return at("TenantResolver.assignsTenants", false);
    }
}

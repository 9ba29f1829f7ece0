package org.rmqtt.core.plugin;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.link.LinkGate;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.plugin.AutoSubscriber;
import org.rmqtt.api.plugin.ClientLimiter;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.plugin.SharedSubscriptionStrategy;
import org.rmqtt.api.security.AuthDecision;
import org.rmqtt.api.security.Authenticator;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.ClientLimits;
import org.rmqtt.api.security.EnhancedAuthenticator;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.api.tenant.TenantQuota;
import org.rmqtt.api.tenant.TenantResolver;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.topic.DirectTopics;

/** What plug-ins have hung into the broker. Reading costs one volatile read; any thread. */
public final class Hooks {
    private static final Optional<AuthDecision.Deny> NO_LINK_GATE = Optional.of(
            new AuthDecision.Deny(ReasonCode.SERVER_UNAVAILABLE, "rmqtt-link is not running on the server"));

    private final HookMonitor monitor;
    private final Ranked<Authenticator> authenticators;
    private final Ranked<Authorizer> authorizers;
    private final Ranked<Gatekeeper> gatekeepers;
    private final Ranked<PublishInterceptor> publishInterceptors;
    private final Ranked<FilterInterceptor> filterInterceptors;
    private final Ranked<Addressing> addressings;
    private final Ranked<AutoSubscriber> autoSubscribers;
    private final Ranked<DeliveryInterceptor> deliveryInterceptors;
    private final Ranked<ClientLimiter> limiters;
    private final Ranked<LinkGate> linkGates;
    private final Ranked<SharedSubscriptionStrategy> sharedStrategies;
    private final Ranked<TenantResolver> tenantResolvers;

    /** The last service of each method is in effect. The lists are immutable, and not empty. */
    private final Map<String, List<Method>> methods = new ConcurrentHashMap<>();

    private volatile Runnable onAccessChanged = () -> {};

    private record Method(EnhancedAuthenticator service, Guarded<EnhancedAuthenticator> guarded) {}

    /** No hooks yet. */
    public Hooks(Environment env, Counters counters) {
        monitor = new HookMonitor(env, counters);
        authenticators = new Ranked<>(monitor, Authenticator.class);
        authorizers = new Ranked<>(monitor, Authorizer.class);
        gatekeepers = new Ranked<>(monitor, Gatekeeper.class);
        publishInterceptors = new Ranked<>(monitor, PublishInterceptor.class);
        filterInterceptors = new Ranked<>(monitor, FilterInterceptor.class);
        addressings = new Ranked<>(monitor, Addressing.class);
        autoSubscribers = new Ranked<>(monitor, AutoSubscriber.class);
        deliveryInterceptors = new Ranked<>(monitor, DeliveryInterceptor.class);
        limiters = new Ranked<>(monitor, ClientLimiter.class);
        linkGates = new Ranked<>(monitor, LinkGate.class);
        sharedStrategies = new Ranked<>(monitor, SharedSubscriptionStrategy.class);
        tenantResolvers = new Ranked<>(monitor, TenantResolver.class);
        monitor.setMissingHooks(new HookReplacements(
                env,
                publishInterceptors,
                filterInterceptors,
                deliveryInterceptors,
                List.of(addressings, autoSubscribers, limiters)));
    }

    /** Guards all calls of plug-ins. */
    public HookMonitor monitor() {
        return monitor;
    }

    /** The authenticators. */
    public Ranked<Authenticator> authenticators() {
        return authenticators;
    }

    /** The authorisers. */
    public Ranked<Authorizer> authorizers() {
        return authorizers;
    }

    /** The gatekeepers. */
    public Ranked<Gatekeeper> gatekeepers() {
        return gatekeepers;
    }

    /** Sets who is told, on any thread, that authenticators or authorisers may have changed. */
    public void whenAccessChanges(Runnable task) {
        onAccessChanged = task;
    }

    void accessChanged() {
        onAccessChanged.run();
    }

    /** Nothing stands in for the services of a bundle any more. */
    public void dismiss(String bundle) {
        if (gatekeepers.dismiss(bundle) | authenticators.dismiss(bundle) | authorizers.dismiss(bundle)) {
            accessChanged();
        }
        monitor.missingHooks().dismiss(bundle);
    }

    /** The bundles whose security services are gone and are stood in for, sorted. */
    public Set<String> awaitedBundles() {
        return Stream.of(gatekeepers, authenticators, authorizers, tenantResolvers)
                .flatMap(services -> services.awaited().stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** The publish interceptors. */
    public Ranked<PublishInterceptor> publishInterceptors() {
        return publishInterceptors;
    }

    /** The filter interceptors. */
    public Ranked<FilterInterceptor> filterInterceptors() {
        return filterInterceptors;
    }

    /** Those who say which topics name a receiver. */
    public Ranked<Addressing> addressings() {
        return addressings;
    }

    /** Those who subscribe clients when they connect. */
    public Ranked<AutoSubscriber> autoSubscribers() {
        return autoSubscribers;
    }

    /** The delivery interceptors. */
    public Ranked<DeliveryInterceptor> deliveryInterceptors() {
        return deliveryInterceptors;
    }

    Ranked<ClientLimiter> limiters() {
        return limiters;
    }

    Ranked<LinkGate> linkGates() {
        return linkGates;
    }

    /** The gate that is in effect, or null. */
    public Guarded<LinkGate> linkGate() {
        Guarded<LinkGate>[] gates = linkGates.all();
        return gates.length == 0 ? null : gates[0];
    }

    /** Why a client may not have the client id of a link; empty if it may, or has another id. */
    public Optional<AuthDecision.Deny> linkRefusal(ClientInfo client) {
        if (!client.clientId().startsWith(LinkIds.PREFIX)) {
            return Optional.empty();
        }
        Guarded<LinkGate> current = linkGate();
        return current == null
                ? NO_LINK_GATE
                : current.call(gate -> gate.refusal(client).map(HookResults::decision), NO_LINK_GATE);
    }

    /** The strategies for shared subscriptions. */
    public Ranked<SharedSubscriptionStrategy> sharedStrategies() {
        return sharedStrategies;
    }

    /** The tenant resolvers. */
    public Ranked<TenantResolver> tenantResolvers() {
        return tenantResolvers;
    }

    /** Whether any interceptor wants to see the messages of a topic. */
    public boolean intercepts(String topic) {
        for (Guarded<PublishInterceptor> each : publishInterceptors.all()) {
            if (PublishInterception.concerns(each, topic)) {
                return true;
            }
        }
        return false;
    }

    /** See {@link PublishInterceptor#topicOf}; null if an interceptor fails or is missing. */
    public @Nullable String topicOf(ClientInfo client, String topic) {
        String current = topic;
        for (Guarded<PublishInterceptor> each : publishInterceptors.all()) {
            String before = current;
            if (each.isMissing()) {
                current = PublishInterception.concerns(each, before) ? null : before;
            } else {
                current =
                        each.callOrNull(interceptor -> HookResults.topic(before, interceptor.topicOf(client, before)));
            }
            if (current == null) {
                return null;
            }
        }
        return current;
    }

    /** See {@link FilterInterceptor#rewrite}; null if an interceptor fails or is missing. */
    public @Nullable String rewriteFilter(ClientInfo client, String filter) {
        String current = filter;
        for (Guarded<FilterInterceptor> each : filterInterceptors.all()) {
            String before = current;
            current = each.isMissing()
                    ? null
                    : each.callOrNull(interceptor -> HookResults.filter(interceptor.rewrite(client, before)));
            if (current == null) {
                return null;
            }
        }
        return current;
    }

    /** A message as the delivery interceptors leave it; null if one withholds it or fails. */
    public Message interceptDelivery(ClientInfo receiver, Message message) {
        Message current = message;
        for (Guarded<DeliveryInterceptor> each : deliveryInterceptors.all()) {
            Message before = current;
            current = each.callOrNull(interceptor -> {
                Message next = interceptor.onDeliver(receiver, before).orElse(null);
                if (next != null) {
                    HookResults.topic(before.topic(), next.topic());
                }
                return next;
            });
            if (current == null) {
                return null;
            }
        }
        return current;
    }

    /** The limits that the limiters set for a client; null if one of them fails. */
    public ClientLimits limitsOf(ClientInfo client) {
        ClientLimits all = ClientLimits.NONE;
        if (client.clientId().startsWith(LinkIds.PREFIX)) {
            // the limits of an ordinary client would cut the link's queue
            Guarded<LinkGate> current = linkGate();
            all = current == null ? null : current.callOrNull(gate -> Objects.requireNonNull(gate.limits(client)));
            if (all == null) {
                return null;
            }
        }
        for (Guarded<ClientLimiter> each : limiters.all()) {
            ClientLimits own = each.callOrNull(limiter -> Objects.requireNonNull(limiter.limits(client)));
            if (own == null) {
                return null;
            }
            all = all.orElse(own);
        }
        return all;
    }

    /** See {@link TenantResolver#resolve}. The clients that plug-ins connect from inside have no tenant. */
    public TenantDecision tenantOf(ClientInfo client, boolean isAuthenticated) {
        if (client.connection().isInner()) {
            return TenantDecision.NONE;
        }
        for (Guarded<TenantResolver> each : tenantResolvers.all()) {
            TenantDecision decision = each.call(
                    resolver -> HookResults.tenant(resolver.resolve(client, isAuthenticated)),
                    TenantDecision.UNAVAILABLE);
            if (!(decision instanceof TenantDecision.None)) {
                return decision;
            }
        }
        return TenantDecision.NONE;
    }

    /** See {@link TenantResolver#quotaOf}. */
    public Optional<TenantQuota> quotaOf(Tenant tenant) {
        for (Guarded<TenantResolver> each : tenantResolvers.all()) {
            Optional<TenantQuota> quota = each.call(resolver -> resolver.quotaOf(tenant), Optional.empty());
            if (quota.isPresent()) {
                return quota;
            }
        }
        return Optional.empty();
    }

    /** The receiver that a topic names; null for an ordinary topic. */
    public Addressing.Address addressOf(String topic) {
        for (Guarded<Addressing> each : addressings.all()) {
            Addressing.Address to = each.callOrNull(addressing -> HookResults.address(addressing.of(topic)));
            if (to != null) {
                return to;
            }
        }
        return null;
    }

    /** A message as it is routed: for one client if its topic names one. An address never leads into or out of a tenant. */
    public Message addressed(Message message) {
        if (addressings.isEmpty()) {
            return message;
        }
        Tenant tenant = Tenant.of(message.topic());
        String local = tenant == null ? message.topic() : tenant.local(message.topic());
        Addressing.Address to = local == null ? null : addressOf(local);
        if (to == null || to.clientId() == null || !Topics.isValidName(to.topic())) {
            return message;
        }
        if (tenant == null) {
            return Tenant.isMounted(to.clientId()) || Tenant.isMounted(to.topic())
                    ? message
                    : message.withTopic(DirectTopics.of(to.clientId(), to.topic()));
        }
        String topic = tenant.mount(to.topic());
        return topic == null ? message : message.withTopic(DirectTopics.of(tenant.mountClientId(to.clientId()), topic));
    }

    /** Hangs an object in as each kind of hook that it is, where there is no framework; whether it is any. */
    public boolean append(Object plugin) {
        return gatekeepers.append(plugin)
                | authenticators.append(plugin)
                | authorizers.append(plugin)
                | publishInterceptors.append(plugin)
                | filterInterceptors.append(plugin)
                | addressings.append(plugin)
                | autoSubscribers.append(plugin)
                | deliveryInterceptors.append(plugin)
                | limiters.append(plugin)
                | linkGates.append(plugin)
                | sharedStrategies.append(plugin)
                | tenantResolvers.append(plugin);
    }

    /** The enhanced authenticator of a method, or null. */
    public Guarded<EnhancedAuthenticator> enhanced(String method) {
        List<Method> known = methods.get(method);
        return known == null ? null : known.get(known.size() - 1).guarded();
    }

    /** Whether any method of enhanced authentication is available. */
    public boolean hasEnhanced() {
        return !methods.isEmpty();
    }

    void putEnhanced(String method, String bundle, EnhancedAuthenticator service) {
        Method added = new Method(service, monitor.guard(bundle, EnhancedAuthenticator.class, service));
        methods.merge(
                method,
                List.of(added),
                (known, more) -> Stream.concat(known.stream(), more.stream()).toList());
    }

    void removeEnhanced(String method, EnhancedAuthenticator service) {
        methods.computeIfPresent(method, (name, known) -> {
            known.stream()
                    .filter(each -> each.service() == service)
                    .forEach(each -> each.guarded().retire());
            List<Method> left =
                    known.stream().filter(each -> each.service() != service).toList();
            return left.isEmpty() ? null : left;
        });
    }
}

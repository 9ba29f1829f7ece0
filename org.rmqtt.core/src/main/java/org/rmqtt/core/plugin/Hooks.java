package org.rmqtt.core.plugin;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.plugin.AutoSubscriber;
import org.rmqtt.api.plugin.ClientLimiter;
import org.rmqtt.api.plugin.DeliveryInterceptor;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.plugin.SharedSubscriptionStrategy;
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
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.topic.DirectTopics;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What plug-ins have hung into the broker. Reading costs one volatile read; any thread. */
public final class Hooks {
    private static final Logger LOG = LoggerFactory.getLogger(Hooks.class);

    private final Environment env;
    private final Counters counters;
    private final Ranked<Authenticator> authenticators = new Ranked<>();
    private final Ranked<Authorizer> authorizers = new Ranked<>();
    private final Ranked<Gatekeeper> gatekeepers = new Ranked<>();
    private final Ranked<PublishInterceptor> publishInterceptors = new Ranked<>();
    private final Ranked<FilterInterceptor> filterInterceptors = new Ranked<>();
    private final Ranked<Addressing> addressings = new Ranked<>();
    private final Ranked<AutoSubscriber> autoSubscribers = new Ranked<>();
    private final Ranked<DeliveryInterceptor> deliveryInterceptors = new Ranked<>();
    private final Ranked<ClientLimiter> limiters = new Ranked<>();
    private final Ranked<SharedSubscriptionStrategy> sharedStrategies = new Ranked<>();
    private final Ranked<TenantResolver> tenantResolvers = new Ranked<>();
    private final Map<String, EnhancedAuthenticator> methods = new ConcurrentHashMap<>();
    private final Map<String, Long> lastLogged = new ConcurrentHashMap<>();

    private volatile Runnable onAccessChanged = () -> {};

    /** No hooks yet. */
    public Hooks(Environment env, Counters counters) {
        this.env = env;
        this.counters = counters;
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
        deliveryInterceptors.dismiss(bundle);
        limiters.dismiss(bundle);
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

    /** The strategies for shared subscriptions. */
    public Ranked<SharedSubscriptionStrategy> sharedStrategies() {
        return sharedStrategies;
    }

    /** The tenant resolvers. */
    public Ranked<TenantResolver> tenantResolvers() {
        return tenantResolvers;
    }

    /** What a plug-in answers; something else if it throws or has no answer. */
    public <T, R> R ask(Ranked.Named<T> plugin, Function<T, R> question, R otherwise) {
        try {
            R answer = question.apply(plugin.service());
            return answer == null ? otherwise : answer;
        } catch (RuntimeException | LinkageError e) {
            failed(plugin.name(), e);
            return otherwise;
        }
    }

    /** Whether any interceptor wants to see the messages of a topic. */
    public boolean intercepts(String topic) {
        for (Ranked.Named<PublishInterceptor> each : publishInterceptors.all()) {
            if (ask(each, interceptor -> interceptor.concerns(topic), true)) {
                return true;
            }
        }
        return false;
    }

    /** See {@link PublishInterceptor#topicOf}. */
    public String topicOf(ClientInfo client, String topic) {
        String current = topic;
        for (Ranked.Named<PublishInterceptor> each : publishInterceptors.all()) {
            String before = current;
            current = ask(each, interceptor -> renamed(before, interceptor.topicOf(client, before)), before);
        }
        return current;
    }

    /** Checks a topic that an interceptor has supplied. The broker's internal topics contain a wildcard, so none of them passes. */
    private static String renamed(String before, String after) {
        if (after != null && !after.equals(before) && !Topics.isValidName(after)) {
            throw new IllegalArgumentException("the replacement message has an invalid topic name");
        }
        return after;
    }

    /** See {@link FilterInterceptor#rewrite}. */
    public String rewriteFilter(ClientInfo client, String filter) {
        String current = filter;
        for (Ranked.Named<FilterInterceptor> each : filterInterceptors.all()) {
            String before = current;
            current = ask(each, interceptor -> interceptor.rewrite(client, before), before);
        }
        return current;
    }

    /** A message as the delivery interceptors leave it; null if one withholds it or fails. */
    public Message interceptDelivery(ClientInfo receiver, Message message) {
        Message current = message;
        for (Ranked.Named<DeliveryInterceptor> each : deliveryInterceptors.all()) {
            try {
                Message next = each.service().onDeliver(receiver, current).orElse(null);
                if (next == null) {
                    return null;
                }
                renamed(current.topic(), next.topic());
                current = next;
            } catch (RuntimeException | LinkageError e) {
                failed(each.name(), e);
                return null;
            }
        }
        return current;
    }

    /** The limits that the limiters set for a client; null if one of them fails. */
    public ClientLimits limitsOf(ClientInfo client) {
        ClientLimits all = ClientLimits.NONE;
        for (Ranked.Named<ClientLimiter> each : limiters.all()) {
            ClientLimits own = ask(each, limiter -> Objects.requireNonNull(limiter.limits(client)), null);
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
        for (Ranked.Named<TenantResolver> each : tenantResolvers.all()) {
            TenantDecision decision =
                    ask(each, resolver -> resolver.resolve(client, isAuthenticated), TenantDecision.UNAVAILABLE);
            if (!(decision instanceof TenantDecision.None)) {
                return decision;
            }
        }
        return TenantDecision.NONE;
    }

    /** See {@link TenantResolver#quotaOf}. */
    public Optional<TenantQuota> quotaOf(Tenant tenant) {
        for (Ranked.Named<TenantResolver> each : tenantResolvers.all()) {
            Optional<TenantQuota> quota = ask(each, resolver -> resolver.quotaOf(tenant), Optional.empty());
            if (quota.isPresent()) {
                return quota;
            }
        }
        return Optional.empty();
    }

    /** The receiver that a topic names; null for an ordinary topic. */
    public Addressing.Address addressOf(String topic) {
        for (Ranked.Named<Addressing> each : addressings.all()) {
            Addressing.Address to = ask(each, addressing -> addressing.of(topic), null);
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
        return append(plugin, Gatekeeper.class, gatekeepers)
                | append(plugin, Authenticator.class, authenticators)
                | append(plugin, Authorizer.class, authorizers)
                | append(plugin, PublishInterceptor.class, publishInterceptors)
                | append(plugin, FilterInterceptor.class, filterInterceptors)
                | append(plugin, Addressing.class, addressings)
                | append(plugin, AutoSubscriber.class, autoSubscribers)
                | append(plugin, DeliveryInterceptor.class, deliveryInterceptors)
                | append(plugin, ClientLimiter.class, limiters)
                | append(plugin, SharedSubscriptionStrategy.class, sharedStrategies)
                | append(plugin, TenantResolver.class, tenantResolvers);
    }

    private static <T> boolean append(Object plugin, Class<T> kind, Ranked<T> services) {
        if (kind.isInstance(plugin)) {
            services.append(kind.cast(plugin));
        }
        return kind.isInstance(plugin);
    }

    /** The enhanced authenticator of a method, or null. */
    public EnhancedAuthenticator enhanced(String method) {
        return methods.get(method);
    }

    void putEnhanced(String method, EnhancedAuthenticator authenticator) {
        methods.put(method, authenticator);
    }

    void removeEnhanced(String method, EnhancedAuthenticator authenticator) {
        methods.remove(method, authenticator);
    }

    /** A plug-in has thrown: it is counted, and logged at most once in ten seconds for each plug-in. */
    public void failed(String plugin, Throwable failure) {
        counters.add(Counter.PLUGIN_FAILURE);
        long now = env.nanoTime();
        Long last = lastLogged.get(plugin);
        if (last == null || now - last > 10_000_000_000L) {
            lastLogged.put(plugin, now);
            LOG.error("Plug-in {} failed and was skipped for this call", plugin, failure);
        }
    }
}

package org.rmqtt.core.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.overload.PendingResult;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.security.TopicRule;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.api.throttle.ThrottleReporter;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.HookResults;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.plugin.Ranked;

/**
 * What one client may do: checks the reserved topics, its own rules and then the authorizers, and caches their verdicts. Every request of
 * a client is decided here, as is an operator's question about one. Confined to the client's loop.
 */
final class Authorization {
    private static final Verdict CLIENT_LEFT = new Verdict.Unavailable("the client closed the connection", false);
    private static final Verdict FAILED = new Verdict.Unavailable(null, false);
    private static final Optional<Predicate<String>> NOTHING_READABLE = Optional.of(topic -> false);

    private final Hooks hooks;
    private final Ranked<Authorizer> authorizers;
    private final Ranked<Addressing> addressings;
    private final KeptVerdicts.Room room;
    private SessionLoop loop;
    private ClientInfo client;
    /** Null without one. The client above and all requests have its local names. */
    private Tenant tenant;

    /** Null unless the client is a link, whose grant bounds what any rule allows. */
    private LinkGuard link;

    private KeptVerdicts kept;
    private int version;
    private int stamp;
    private boolean publishesFreely;
    private boolean publishesOrdinaryTopicsFreely;
    private boolean subscribesFreely;
    private boolean isClosed;
    private ThrottleReporter throttled = ThrottleReporter.NONE;

    /** The verdicts that are awaited; null until the first. */
    private List<PendingResult<?>> pending;

    /** Null until the client subscribes under the current rules. */
    private Authorizer.Stance onOrdinaryFilters;

    /** One question. */
    record Request(Authorizer.Action action, String topic, QoS qos, boolean retain) {
        boolean is(Authorizer.Action otherAction, String otherTopic, QoS otherQos, boolean otherRetain) {
            return action == otherAction && qos == otherQos && retain == otherRetain && topic.equals(otherTopic);
        }
    }

    Authorization(Hooks hooks, KeptVerdicts.Room room, SessionLoop loop, ClientInfo client) {
        this.hooks = hooks;
        this.authorizers = hooks.authorizers();
        this.addressings = hooks.addressings();
        this.room = room;
        this.loop = loop;
        reset(client);
    }

    void setThrottleReporter(ThrottleReporter reporter) {
        throttled = reporter;
    }

    void setLink(LinkGuard guard) {
        link = guard;
    }

    /** The client as the hooks that decide see it. */
    ClientInfo client() {
        return client;
    }

    /** The connection has moved; nothing was being asked. */
    void moved(SessionLoop newLoop) {
        loop = newLoop;
    }

    /** Forgets what was said: the rules have changed, or what the client is. */
    void reset(ClientInfo now) {
        if (now != client) {
            tenant = Tenant.of(now.clientId());
            client = Tenant.localView(now);
        }
        version = hooksVersion();
        stamp++;
        onOrdinaryFilters = null;
        publishesFreely = stance(hooks, client, Authorizer.Action.PUBLISH) == Authorizer.Stance.ALLOWS;
        // an address can name a topic that begins with $
        publishesOrdinaryTopicsFreely = combined(hooks, client, authorizer -> authorizer.stanceOnOrdinaryTopics(client))
                        == Authorizer.Stance.ALLOWS
                && addressings.isEmpty();
        subscribesFreely = stance(hooks, client, Authorizer.Action.SUBSCRIBE) == Authorizer.Stance.ALLOWS;
        if (kept != null) {
            kept.clear();
        }
    }

    /** What all authorisers together say to every request of a kind. */
    static Authorizer.Stance stance(Hooks hooks, ClientInfo client, Authorizer.Action action) {
        return combined(hooks, client, authorizer -> authorizer.stance(client, action));
    }

    private static Authorizer.Stance combined(
            Hooks hooks, ClientInfo client, Function<Authorizer, Authorizer.Stance> question) {
        if (client.superuser()) {
            return Authorizer.Stance.ALLOWS;
        }
        if (!client.grant().rules().isEmpty()) {
            return Authorizer.Stance.DECIDES;
        }
        for (Guarded<Authorizer> each : hooks.authorizers().all()) {
            Authorizer.Stance stance = each.call(question, Authorizer.Stance.DECIDES);
            if (stance != Authorizer.Stance.ABSTAINS) {
                return stance;
            }
        }
        return Authorizer.Stance.ALLOWS;
    }

    /** See {@link Authorizer#acceptsFilter}. */
    boolean acceptsFilter(String filter, boolean isUnsubscribe) {
        for (Guarded<Authorizer> each : authorizers.all()) {
            if (!client.superuser()
                    && !each.call(authorizer -> authorizer.acceptsFilter(client, filter, isUnsubscribe), false)) {
                return false;
            }
        }
        return true;
    }

    /** See {@link Authorizer#discardsDeniedWill}. */
    boolean discardsDeniedWill() {
        return Arrays.stream(authorizers.all())
                .anyMatch(each -> each.call(authorizer -> authorizer.discardsDeniedWill(client), false));
    }

    /** Which topics the client may receive; null for all. */
    Predicate<String> readable() {
        Predicate<String> all = null;
        if (client.superuser()) {
            return null;
        }
        for (Guarded<Authorizer> each : authorizers.all()) {
            Predicate<String> one = readable(each, client);
            all = one == null ? all : all == null ? one : all.and(one);
        }
        if (all != null && link != null) {
            Predicate<String> own = topic -> topic.startsWith(LinkIds.PREFIX);
            all = own.or(all);
        }
        return all == null || tenant == null ? all : onMountedTopics(tenant, all);
    }

    private static Predicate<String> onMountedTopics(Tenant tenant, Predicate<String> test) {
        return mounted -> {
            String local = tenant.local(mounted);
            return local != null && test.test(local);
        };
    }

    /** A filter of the routing table as authorisers see it. */
    String local(String filter) {
        return tenant == null ? filter : Objects.requireNonNullElse(tenant.local(filter), filter);
    }

    private static Predicate<String> readable(Guarded<Authorizer> authorizer, ClientInfo client) {
        Guarded<Predicate<String>> guarded = authorizer
                .call(plugin -> Optional.ofNullable(plugin.readable(client)), NOTHING_READABLE)
                .map(authorizer::with)
                .orElse(null);
        return guarded == null ? null : topic -> guarded.call(test -> test.test(topic), false);
    }

    /** Another number whenever what has been said may not hold any more; never 0. */
    int stamp() {
        if (version != hooksVersion()) {
            reset(client);
        }
        return stamp;
    }

    private int hooksVersion() {
        return authorizers.version() + addressings.version();
    }

    /** Whether nobody has a say, so that no request need be made. */
    boolean isOpen(Authorizer.Action action) {
        stamp();
        return action == Authorizer.Action.PUBLISH ? publishesFreely : subscribesFreely;
    }

    /** Whether a client without a tenant reaches for a tenant's topics, which no access rule can allow. */
    private boolean isReserved(String topic) {
        return tenant == null && Tenant.isMounted(topic) && !client.superuser();
    }

    /** Null unless the client is a link whose grant excludes the request. */
    private Permission linkRefusal(Authorizer.Action action, String topic) {
        return link == null ? null : link.refusal(action, topic);
    }

    /** Whether it is known without asking that the client may subscribe to a valid filter. */
    boolean isAllowed(String filter) {
        if (linkRefusal(Authorizer.Action.SUBSCRIBE, filter) != null) {
            return false;
        }
        if (isOpen(Authorizer.Action.SUBSCRIBE)) {
            return !isReserved(filter);
        }
        if (onOrdinaryFilters == null) {
            onOrdinaryFilters = combined(hooks, client, authorizer -> authorizer.stanceOnOrdinaryFilters(client));
        }
        char first = filter.charAt(0);
        return onOrdinaryFilters == Authorizer.Stance.ALLOWS && first != '$' && first != '+' && first != '#';
    }

    /** Whether it is known without asking that a message may be published. */
    boolean isAllowed(Message message) {
        if (linkRefusal(Authorizer.Action.PUBLISH, message.topic()) != null) {
            return false;
        }
        if (isOpen(Authorizer.Action.PUBLISH)) {
            return !isReserved(message.topic());
        }
        if (publishesOrdinaryTopicsFreely && !message.topic().startsWith("$")) {
            return true;
        }
        Permission known = kept == null
                ? null
                : kept.get(Authorizer.Action.PUBLISH, message.topic(), message.qos(), message.retain());
        return known != null && known.allowed();
    }

    /**
     * Answers a request.
     *
     * @param onLater gets the answer on the loop if it is not known at once
     * @return the answer, or null if it comes later
     */
    Permission decide(Request request, Consumer<Permission> onLater) {
        Permission outside = linkRefusal(request.action, request.topic);
        if (outside != null) {
            return outside;
        }
        return link != null && request.action == Authorizer.Action.SUBSCRIBE && request.topic.equals("#")
                ? decideAllTopics(request, onLater)
                : decideByRules(request, onLater);
    }

    /**
     * The default rules deny the filter {@code #}, but none of its topics. A link whose grant offers it gets it if they allow the two filters
     * that together match the same topics.
     */
    private Permission decideAllTopics(Request request, Consumer<Permission> onLater) {
        Request oneLevel = new Request(request.action, "+", request.qos, request.retain);
        Request moreLevels = new Request(request.action, "+/+/#", request.qos, request.retain);
        UnaryOperator<Permission> afterOneLevel = one -> one.allowed() ? decideByRules(moreLevels, onLater) : one;
        return decideThen(
                request,
                whole -> whole.allowed() || !whole.isCertain() ? whole : decideThen(oneLevel, afterOneLevel, onLater),
                onLater);
    }

    /** Continues with the answer, now or later. Both this and the continuation return null if their answer comes later. */
    private Permission decideThen(Request request, UnaryOperator<Permission> next, Consumer<Permission> onLater) {
        Permission now = decideByRules(request, later -> {
            Permission permission = next.apply(later);
            if (permission != null) {
                onLater.accept(permission);
            }
        });
        return now == null ? null : next.apply(now);
    }

    private Permission decideByRules(Request request, Consumer<Permission> onLater) {
        if (isOpen(request.action) && !isReserved(request.topic)) {
            return Permission.UNDISPUTED;
        }
        Permission known = kept == null ? null : kept.get(request.action, request.topic, request.qos, request.retain);
        return known == null ? ask(request, onLater) : known;
    }

    /** As {@link #decide}, but always from those who have a say, with their reason. */
    Permission ask(Request request, Consumer<Permission> onLater) {
        if (isReserved(request.topic)) {
            return Permission.RESERVED;
        }
        return client.superuser() ? Permission.SUPERUSER : new Question(request, onLater).begin();
    }

    /** The client has left, so that authorizers may drop its queued requests. */
    void abandon() {
        if (pending != null) {
            pending.forEach(PendingResult::abandon);
        }
    }

    private void track(PendingResult<?> verdict) {
        pending = pending == null ? new ArrayList<>(1) : pending;
        pending.add(verdict);
        if (isClosed) {
            abandon();
        } else if (verdict.isThrottled()) {
            throttled.report(null, client.username(), client.address(), ThrottleReason.AUTHORIZATION_CHECKS);
        }
    }

    /** Gives back the room of what is kept. */
    void close() {
        isClosed = true;
        abandon();
        if (kept != null) {
            kept.clear();
        }
    }

    /** The way of one request through the authorisers. A topic that names a receiver is followed by the topic that the receiver sees. */
    private final class Question {
        private final Request request;
        private final Consumer<Permission> onLater;
        private final int askedAt = stamp();
        private final Guarded<Authorizer>[] all = authorizers.all();
        private String topic;
        private boolean isOfReceiver;
        private int next;
        private long holdsMillis = Verdict.UNTIL_CHANGE;
        private boolean hasWaited;

        /** For the authorizer that was asked last, however many stages it returns. */
        private long deadline;

        Question(Request request, Consumer<Permission> onLater) {
            this.request = request;
            this.topic = request.topic;
            this.onLater = onLater;
        }

        Permission begin() {
            Optional<Verdict.Known> own =
                    TopicRule.decide(client.grant().rules(), request.action, topic, request.qos, request.retain);
            return own.isPresent() ? take(own.get()) : askNext();
        }

        private Permission askNext() {
            if (next == all.length) {
                return decided(Permission.UNDISPUTED);
            }
            Guarded<Authorizer> asked = all[next++];
            Verdict verdict = asked.call(
                    authorizer -> HookResults.verdict(
                            authorizer.authorize(client, request.action, topic, request.qos, request.retain)),
                    FAILED);
            if (verdict instanceof Verdict.Later) {
                deadline = asked.deadline();
            }
            return take(verdict);
        }

        private Permission take(Verdict verdict) {
            return switch (verdict) {
                case Verdict.Known known -> {
                    holdsMillis = Math.min(holdsMillis, known.holdsMillis());
                    yield decided(new Permission(known, true));
                }
                case Verdict.Abstain abstain -> {
                    holdsMillis = Math.min(holdsMillis, abstain.holdsMillis());
                    yield askNext();
                }
                case Verdict.Unavailable unavailable ->
                    Permission.of(false, unavailable.reason(), unavailable.disconnect(), false);
                case Verdict.Later later -> {
                    await(later.stage());
                    yield null;
                }
            };
        }

        private void await(CompletionStage<Verdict> stage) {
            hasWaited = true;
            if (stage instanceof PendingResult<?> result) {
                track(result);
            }
            PluginAnswers.on(
                    loop,
                    all[next - 1].await(stage, deadline, HookResults::verdict, FAILED),
                    value -> answered(stage, PendingResult.wasDropped(stage) ? CLIENT_LEFT : value));
        }

        private void answered(CompletionStage<?> stage, Verdict verdict) {
            if (pending != null) {
                pending.remove(stage);
            }
            // those who are next may have been replaced meanwhile
            Permission permission =
                    verdict instanceof Verdict.Abstain && stamp() != askedAt ? ask(request, onLater) : take(verdict);
            if (permission != null) {
                onLater.accept(permission);
            }
        }

        private Permission decided(Permission permission) {
            Addressing.Address to = permission.allowed() && !isOfReceiver && request.action == Authorizer.Action.PUBLISH
                    ? hooks.addressOf(topic)
                    : null;
            if (to == null) {
                return keep(permission);
            }
            isOfReceiver = true;
            topic = to.topic();
            next = 0;
            return begin();
        }

        /** A filter seldom comes twice: it is worth the memory only if asking takes time. */
        private Permission keep(Permission permission) {
            if (holdsMillis > 0
                    && !isClosed
                    && stamp() == askedAt
                    && (hasWaited || request.action == Authorizer.Action.PUBLISH)) {
                kept = kept == null ? new KeptVerdicts(room) : kept;
                kept.put(request, permission, holdsMillis);
            }
            return permission;
        }
    }
}

package org.rmqtt.core.client;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.SubAck;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.UnsubAck;
import org.rmqtt.api.packet.Unsubscribe;
import org.rmqtt.api.plugin.AutoSubscriber;
import org.rmqtt.api.plugin.FilterInterceptor;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.HookResults;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.RewrittenFilters;
import org.rmqtt.core.session.Session;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The way of SUBSCRIBE and UNSUBSCRIBE: rewritten, checked, authorised, one command for each slice of filters, answered; MQTT 5.0
 * sections 3.8 to 3.11. Confined to the session's loop.
 */
final class SubscribeFlow {
    private static final Logger LOG = LoggerFactory.getLogger(SubscribeFlow.class);

    /** The packet identifier of a SUBSCRIBE that plug-ins make for the client. */
    private static final int AUTOMATIC = 0;

    /** Replaces a filter that the client may not unsubscribe from. No subscription has it. */
    private static final String DENIED = "";

    /** The same for a filter that an interceptor has failed to rewrite. It is malformed. */
    private static final String FAILED = "##";

    private static final Permission NOT_ACCEPTED =
            Permission.of(false, "an authorizer rejects the filter as it is written", false, true);

    private final ClientConnection client;
    private final Connection connection;
    private final LoopContext context;
    private final Session session;
    private final ConnectionPolicy policy;
    private final Authorization authorization;
    private final SubscriptionPipeline pipeline;
    private final boolean v5;

    SubscribeFlow(ClientConnection client) {
        this.client = client;
        this.connection = client.connection();
        this.context = client.context();
        this.session = client.session();
        this.policy = client.client().connection().policy();
        this.authorization = client.authorization();
        this.pipeline = new SubscriptionPipeline(client);
        this.v5 = client.isV5();
    }

    /** See {@link SubscriptionPipeline#beforePublish}. */
    void beforePublish() {
        pipeline.beforePublish();
    }

    void onClosed() {
        pipeline.close();
    }

    /** A SUBSCRIBE in progress. {@link #wanted} has the accepted filters of the current slice, and {@link #places} their indexes. */
    private final class Pending {
        final FilterSlices<Subscribe.Entry> slices;
        final Subscribe packet;
        final ReasonCode[] codes;
        final List<Command.Filter> wanted;
        final List<Integer> places;
        int stamp;
        int next;

        Pending(Subscribe packet) {
            this.slices = new FilterSlices<>(client, packet.entries(), Subscribe.Entry::filter);
            this.packet = packet;
            int filters = packet.entries().size();
            this.codes = new ReasonCode[filters];
            this.wanted = new ArrayList<>(1);
            this.places = new ArrayList<>(1);
        }
    }

    /** Subscribes what plug-ins want, before anything is read of the client. */
    void onConnected() {
        Hooks hooks = context.services().hooks();
        if (hooks.autoSubscribers().isEmpty()
                || connection.info().isInner()
                || client.link() != null
                || !client.isOpen()) {
            return;
        }
        List<Subscribe.Entry> entries = new ArrayList<>();
        for (Guarded<AutoSubscriber> each : hooks.autoSubscribers().all()) {
            entries.addAll(each.call(
                    subscriber -> HookResults.subscriptions(subscriber.subscriptions(authorization.client())),
                    List.of()));
        }
        if (!entries.isEmpty()) {
            context.counters().add(Counter.SUBSCRIBE);
        }
        client.hold(Hold.AUTO_SUBSCRIPTION);
        subscribeSlice(new Pending(new Subscribe(AUTOMATIC, entries, PropertySet.NONE)));
    }

    void onSubscribe(Subscribe packet) {
        context.counters().add(Counter.SUBSCRIBE);
        for (Subscribe.Entry entry : packet.entries()) {
            if (entry.options().noLocal() && entry.filter().startsWith("$share/")) {
                client.violation(ReasonCode.PROTOCOL_ERROR, "No Local on a shared subscription [MQTT5-3.8.3-4]");
                return;
            }
            if (isMalformed(entry.filter())) {
                return;
            }
        }
        subscribeSlice(new Pending(packet));
    }

    /** Ends the connection of a client whose filter is none by MQTT: an empty one, a misplaced wildcard, a bad ShareName. */
    private boolean isMalformed(String filter) {
        boolean isFilter =
                filter.startsWith("$share/") ? TopicFilter.parse(filter).isPresent() : Topics.isValidFilter(filter);
        if (!isFilter) {
            client.violation(ReasonCode.MALFORMED_PACKET, "malformed topic filter [MQTT5-4.7.1-1]");
        }
        return !isFilter;
    }

    private void subscribeSlice(Pending pending) {
        pending.wanted.clear();
        pending.places.clear();
        pending.stamp = authorization.stamp();
        context.clientEvents().subscribeReceived(client.client(), pending.slices.next());
        proceed(pending);
    }

    /** Whether a filter interceptor is being replaced. If so, the client's requests are held, and {@code then} runs afterwards. */
    private boolean awaitsInterceptor(Runnable then) {
        CompletionStage<?> waiting =
                isRewritten() ? context.services().hooks().filterInterceptors().waiting() : null;
        if (waiting == null) {
            return false;
        }
        client.hold(Hold.ANSWER);
        waiting.thenRun(() -> context.loop().execute(() -> {
            if (client.isOpen()) {
                client.release(Hold.ANSWER);
                then.run();
            }
        }));
        return true;
    }

    private void proceed(Pending pending) {
        while (pending.next < pending.slices.end()) {
            int place = pending.next++;
            Subscribe.Entry entry = pending.packet.entries().get(place);
            String local =
                    client.link() == null ? entry.filter() : client.link().onFilter(entry.filter(), false);
            if (local == null) {
                context.counters().add(Counter.SUBSCRIBE_AUTH_ERROR);
                client.denied(
                        new Authorization.Request(
                                Authorizer.Action.SUBSCRIBE,
                                entry.filter(),
                                entry.options().qos(),
                                false),
                        LinkGuard.OUTSIDE_GRANT);
                pending.codes[place] = ReasonCode.NOT_AUTHORIZED;
                continue;
            }
            String text = rewrite(local);
            if (text == null) {
                if (awaitsInterceptor(() -> proceed(pending))) {
                    pending.next = place;
                    return;
                }
                pending.codes[place] = ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR;
                continue;
            }
            Optional<TopicFilter> filter =
                    pending.packet.packetId() == AUTOMATIC ? TopicFilter.parse(text) : parse(text);
            ReasonCode refusal = filter.isEmpty()
                    ? ReasonCode.TOPIC_FILTER_INVALID
                    : refusal(pending, filter.get(), entry.options());
            if (refusal != null) {
                pending.codes[place] = refusal;
            } else if (!authorize(pending, place, filter.get(), entry.options())) {
                return;
            }
        }
        submit(pending);
    }

    /** A link mirrors the other side's filters, which that side has rewritten already. */
    private boolean isRewritten() {
        return !connection.info().isInner() && client.link() == null;
    }

    /** Null if an interceptor fails or is missing. */
    private String rewrite(String filter) {
        return isRewritten() ? context.services().hooks().rewriteFilter(authorization.client(), filter) : filter;
    }

    /** A local filter as the routing table has it; null if it is too long. */
    private TopicFilter mount(TopicFilter filter) {
        return TenantBoundary.mount(session.tenant(), filter);
    }

    /** The same for its text. One that cannot be mounted stays, and is no subscription of the session. */
    private String mount(String text) {
        return session.tenant() == null
                ? text
                : parse(text).map(this::mount).map(TopicFilter::text).orElse(text);
    }

    /** Whether the client is to get the topics of the filter that it has asked for: not if wildcards have changed places. */
    private boolean isRestored(String asked, String filter) {
        Hooks hooks = context.services().hooks();
        return !asked.equals(filter)
                && Arrays.stream(hooks.filterInterceptors().all())
                        .anyMatch(each -> each.call(FilterInterceptor::restoresTopics, false))
                && (asked.indexOf('+') == asked.lastIndexOf('+')
                        || numbered(filter).equals(rewrite(numbered(asked))));
    }

    /** A filter with another number in the place of each {@code +}. */
    private static String numbered(String filter) {
        String[] parts = filter.split("\\+", -1);
        return IntStream.range(1, parts.length)
                .mapToObj(i -> (Integer.MAX_VALUE - i) + parts[i])
                .collect(Collectors.joining("", parts[0], ""));
    }

    private Optional<TopicFilter> parse(String text) {
        return TopicCheck.parseFilter(policy, text);
    }

    private ReasonCode refusal(Pending pending, TopicFilter filter, SubscriptionOptions options) {
        if (TopicCheck.refusal(policy, filter) != null
                || (RewrittenFilters.isNote(filter.text()) && !(session.kind() instanceof SessionKind.Feed))
                || mount(filter) == null) {
            return ReasonCode.TOPIC_FILTER_INVALID;
        }
        boolean isForQueue = filter.isShared() && filter.group().startsWith(WorkQueues.GROUP_PREFIX);
        if (isForQueue && options.qos().min(policy.limits().maxQos()) == QoS.AT_MOST_ONCE) {
            if (client.nodeAccess().mayLog(context.loop())) {
                LOG.info("Client {} cannot read a queue with QoS 0: subscribe with QoS 1", client.name());
            }
            return ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR;
        }
        if (filter.isShared()
                && !isForQueue
                && !client.limits().hasSharedSubscriptions()
                && !connection.info().isInner()) {
            return ReasonCode.SHARED_SUBSCRIPTIONS_NOT_SUPPORTED;
        }
        int max = policy.limits().maxSubscriptions();
        if (max > 0
                && session.subscriptions() - session.rewrites() + pending.wanted.size() >= max
                && !context.delivery().has(session, mount(filter))) {
            return ReasonCode.QUOTA_EXCEEDED;
        }
        return null;
    }

    /** Asks whether the client may subscribe; false if the answer comes later and the flow goes on then. */
    private boolean authorize(Pending pending, int place, TopicFilter filter, SubscriptionOptions options) {
        if (!connection.info().isInner()) {
            context.counters().add(Counter.SUBSCRIBE_CHECK_ACL);
        }
        if (!authorization.acceptsFilter(filter.text(), false)) {
            authorized(NOT_ACCEPTED, pending, place, filter, options);
            return true;
        }
        if (authorization.isAllowed(filter.filter())) {
            authorized(Permission.UNDISPUTED, pending, place, filter, options);
            return true;
        }
        Permission permission = authorization.decide(request(filter, options), later -> {
            if (client.isOpen()) {
                client.release(Hold.ANSWER);
                authorized(later, pending, place, filter, options);
                proceed(pending);
            }
        });
        if (permission == null) {
            client.hold(Hold.ANSWER);
            return false;
        }
        authorized(permission, pending, place, filter, options);
        return true;
    }

    private static Authorization.Request request(TopicFilter filter, SubscriptionOptions options) {
        return new Authorization.Request(Authorizer.Action.SUBSCRIBE, filter.filter(), options.qos(), false);
    }

    private void authorized(
            Permission permission, Pending pending, int place, TopicFilter filter, SubscriptionOptions options) {
        if (permission.allowed()) {

            TopicFilter mounted = mount(filter);
            QoS granted = options.qos().min(policy.limits().maxQos());
            boolean readsQueue = context.delivery().routing().readsQueue(mounted);
            granted = readsQueue ? granted.min(QoS.AT_LEAST_ONCE) : granted;
            pending.wanted.add(new Command.Filter(mounted, options.withQos(granted)));
            pending.places.add(place);
            String asked = pending.packet.entries().get(place).filter();
            if (client.link() == null
                    && (!readsQueue || asked.startsWith("$share/"))
                    && isRestored(asked, filter.text())) {
                session.rewritten().add(mounted.text(), mount(asked));
            } else {
                session.forgetRewrite(mounted.text());
            }
        } else {
            context.counters().add(Counter.SUBSCRIBE_AUTH_ERROR);
            client.denied(request(filter, options), permission);
            pending.codes[place] = ReasonCode.NOT_AUTHORIZED;
        }
    }

    private void submit(Pending pending) {
        SubscriptionReservation reservation = new SubscriptionReservation(session, pending.wanted);
        int kept = 0;
        for (int i = 0; i < pending.wanted.size(); i++) {
            if (reservation.isRefused(i)) {
                pending.codes[pending.places.get(i)] = ReasonCode.QUOTA_EXCEEDED;
                session.forgetRewrite(pending.wanted.get(i).filter().text());
            } else {
                pending.wanted.set(kept, pending.wanted.get(i));
                pending.places.set(kept++, pending.places.get(i));
            }
        }
        pending.wanted.subList(kept, pending.wanted.size()).clear();
        pending.places.subList(kept, pending.places.size()).clear();
        if (pending.wanted.isEmpty()) {
            answer(pending);
            return;
        }
        boolean everywhere = context.services().cluster().subscribeAckAll();
        pipeline.submit(new SubscriptionChange.Add(List.copyOf(pending.wanted), everywhere), reply -> {
            reservation.release();
            onSubscribed(pending, reply);
        });
    }

    private void onSubscribed(Pending pending, CommandReply reply) {
        if (!client.isOpen()) {
            return;
        }
        if (!(reply instanceof CommandReply.Subscribed subscribed)) {
            context.counters().add(Counter.SUBSCRIBE_ERROR);
            for (int place : pending.places) {
                pending.codes[place] = Subscribing.refusalCode(reply);
            }
            answer(pending);
            return;
        }
        session.setSubscriptions(subscribed.total());
        if (pending.stamp != authorization.stamp()) {
            client.review().again();
        }
        for (int i = 0; i < pending.places.size(); i++) {
            pending.codes[pending.places.get(i)] = Subscribing.granted(
                    session, pending.wanted.get(i), subscribed.grants().get(i));
        }
        answer(pending);
        for (int i = 0; i < pending.places.size(); i++) {
            Subscribing.replay(
                    session, pending.wanted.get(i), subscribed.grants().get(i), subscribed.index());
        }
    }

    private void answer(Pending pending) {
        for (int i = 0; i < pending.places.size(); i++) {
            TopicFilter filter = pending.wanted.get(i).filter();
            if (pending.codes[pending.places.get(i)].isError()
                    && !context.delivery().has(session, filter)) {
                session.forgetRewrite(filter.text());
            }
        }
        pending.slices.complete(() -> subscribeSlice(pending));
        if (!pending.slices.isLast()) {
            return;
        }
        if (pending.packet.packetId() != AUTOMATIC) {
            connection.send(new SubAck(pending.packet.packetId(), Arrays.asList(pending.codes), PropertySet.NONE));
            return;
        }
        for (int i = 0; i < pending.codes.length; i++) {
            if (pending.codes[i].isError() && client.nodeAccess().mayLog(context.loop())) {
                LOG.info(
                        "Auto-subscription of client {} to {} failed: {}",
                        client.name(),
                        pending.packet.entries().get(i).filter(),
                        pending.codes[i]);
            }
        }
        client.release(Hold.AUTO_SUBSCRIPTION);
    }

    // ---- UNSUBSCRIBE

    void onUnsubscribe(Unsubscribe packet) {
        if (packet.filters().stream().anyMatch(this::isMalformed)) {
            return;
        }
        context.counters().add(Counter.UNSUBSCRIBE);
        unsubscribeSlice(new Removal(
                packet.packetId(), new FilterSlices<>(client, packet.filters(), filter -> filter), new ArrayList<>()));
    }

    /** An UNSUBSCRIBE in progress, with the reason codes of its completed slices. */
    private record Removal(int packetId, FilterSlices<String> slices, List<ReasonCode> codes) {}

    private void unsubscribeSlice(Removal removal) {
        List<String> asked = removal.slices().next();
        context.clientEvents().unsubscribeReceived(client.client(), asked);
        unsubscribe(removal, asked);
    }

    private void unsubscribe(Removal removal, List<String> asked) {
        List<String> filters = asked.stream().map(this::subscribedFor).toList();
        if (!filters.contains(FAILED) || !awaitsInterceptor(() -> unsubscribe(removal, asked))) {
            pipeline.submit(new SubscriptionChange.Remove(filters), reply -> onUnsubscribed(removal, filters, reply));
        }
    }

    private String subscribedFor(String written) {
        String asked = client.link() == null ? written : client.link().onFilter(written, true);
        if (asked == null) {
            return DENIED;
        }
        String known = session.rewrites() == 0 ? null : session.rewritten().filterOf(mount(asked));
        String rewritten = known == null ? rewrite(asked) : known;
        if (rewritten == null) {
            return FAILED;
        }
        String filter = known == null ? mount(rewritten) : known;
        return authorization.acceptsFilter(authorization.local(filter), true) ? filter : DENIED;
    }

    private void onUnsubscribed(Removal removal, List<String> filters, CommandReply reply) {
        if (!client.isOpen()) {
            return;
        }
        if (reply instanceof CommandReply.Unsubscribed done) {
            session.setSubscriptions(done.total());
        }

        for (int i = 0; i < filters.size(); i++) {
            removal.codes().add(unsubscribed(filters.get(i), i, reply));
        }
        if (!v5 && filters.contains(FAILED)) {
            // an UNSUBACK of MQTT 3 has no reason codes
            client.disconnects()
                    .disconnect(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, "a plug-in failed to rewrite a filter");
            return;
        }
        removal.slices().complete(() -> unsubscribeSlice(removal));
        if (removal.slices().isLast()) {
            connection.send(new UnsubAck(removal.packetId(), removal.codes(), PropertySet.NONE));
        }
    }

    private ReasonCode unsubscribed(String filter, int place, CommandReply reply) {
        if (!(reply instanceof CommandReply.Unsubscribed done) || filter.equals(FAILED)) {
            return ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR;
        }
        if (filter.equals(DENIED)) {
            return ReasonCode.NOT_AUTHORIZED;
        }
        if (!done.existed().get(place)) {
            return !v5 || TopicFilter.parse(filter).isPresent()
                    ? ReasonCode.NO_SUBSCRIPTION_EXISTED
                    : ReasonCode.TOPIC_FILTER_INVALID;
        }
        Subscribing.removed(session, filter);
        return ReasonCode.SUCCESS;
    }
}

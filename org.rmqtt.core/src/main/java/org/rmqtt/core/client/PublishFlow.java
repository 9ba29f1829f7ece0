package org.rmqtt.core.client;

import java.util.Objects;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.delivery.MessageTime;
import org.rmqtt.core.delivery.PersistenceTracker;
import org.rmqtt.core.inbox.ReceivedPublishes;
import org.rmqtt.core.limits.capacity.Rejection;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.plugin.Guarded;
import org.rmqtt.core.plugin.HookResults;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.plugin.PublishInterception;
import org.rmqtt.core.session.DrainReserves;
import org.rmqtt.core.session.DrainReserves.Verdict;
import org.rmqtt.core.session.DropCause;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.ReservedAddresses;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.topic.DelayedTopic;
import org.rmqtt.core.topic.DirectTopics;

/**
 * The stages of a client's PUBLISH, from top to bottom: checks, interceptors, authorizers, admission (MQTT 5.0 sections 3.3 and 4.3).
 * {@link PublishRouting} then retains, routes and acknowledges it. Confined to the session's loop. If no plug-in has to be called, the message is
 * the only object allocated.
 */
final class PublishFlow {

    private static final long NOW = DelayedPublishes.NOW;

    private final ClientConnection client;
    private final Connection connection;
    private final LoopContext context;
    private final Session session;
    private final ConnectionPolicy policy;
    private final Authorization authorization;
    private final PublishRouting routing;
    private final PersistenceTracker persistence;
    private final boolean v5;

    /** The QoS 2 exchanges that earlier connections left open. The send quota starts anew with each connection (MQTT 5.0 section 4.9). */
    private final int inheritedExchanges;

    /** Null unless messages from a link may arrive here. */
    private final LinkInflow inflow;

    /** The number of the last QoS 2 message. */
    private long row;

    private boolean isFinishing;

    /** The last topic that no interceptor has wanted, and of which version they were. */
    private String untouched;

    private int untouchedAt;

    /** A message on its way, with what of its packet decides the acknowledgement. */
    private record Incoming(Message message, QoS qos, int packetId, long delaySeconds) {
        /** The number stays, whatever a plug-in says: repeats are known by it. */
        Incoming with(Message replacement) {
            Message numbered =
                    replacement.number() == message.number() ? replacement : replacement.withNumber(message.number());
            return new Incoming(numbered, qos, packetId, delaySeconds);
        }
    }

    PublishFlow(ClientConnection client) {
        this.client = client;
        this.connection = client.connection();
        this.context = client.context();
        this.session = client.session();
        this.policy = client.client().connection().policy();
        this.authorization = client.authorization();
        this.routing = new PublishRouting(client);
        this.persistence = context.delivery().persistence();
        this.v5 = client.isV5();
        this.inheritedExchanges = session.unreleased().size();
        this.inflow = client.link() != null || connection.info().isInner() ? new LinkInflow(client) : null;
        this.row = newRow();
    }

    /** The connection is about to end: what comes from now on has come too late. Tells whether all before is acknowledged. */
    boolean finish() {
        isFinishing = true;
        return routing.isIdle();
    }

    // ---- checks

    void onPublish(Publish packet) {
        if (isFinishing && packet.qos() != QoS.AT_MOST_ONCE) {
            return;
        }
        if (packet.qos().value() > policy.limits().maxQos().value()) {
            client.violation(
                    ReasonCode.QOS_NOT_SUPPORTED,
                    "PUBLISH with a QoS above " + policy.limits().maxQos().value() + " [MQTT5-3.2.2-11]");
            return;
        }
        if (packet.retain() && v5 && !context.services().retained().isAvailable()) {
            client.violation(ReasonCode.RETAIN_NOT_SUPPORTED, "PUBLISH with RETAIN [MQTT5-3.2.2-14]");
            return;
        }
        if (packet.qos() == QoS.EXACTLY_ONCE) {
            if (received().arrive(packet.packetId(), packet.topic(), packet.payload(), packet.dup())) {
                session.unreleased().remove(packet.packetId());
                received().release(packet.packetId());
            }
            if (session.unreleased().contains(packet.packetId())) {
                context.counters().add(Counter.PUBLISH_DUPLICATE);
                long number = received().numberToOffer(packet.packetId());
                if (number == 0) {
                    new RepeatedPublishes(client, routing).answer(null, packet.packetId(), NOW);
                } else {
                    // nothing says that it is the message that was allowed before
                    receive(message(packet, number), packet.packetId());
                }
                return;
            }
            if (v5 && session.unreleased().size() >= policy.delivery().maxInflight() + inheritedExchanges) {
                client.violation(
                        ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
                        "more than " + policy.delivery().maxInflight() + " QoS 2 messages in flight [MQTT5-3.3.4-9]");
                return;
            }
        }
        long number = packet.qos() == QoS.EXACTLY_ONCE
                ? nextInRow()
                : context.delivery().nextNumber();
        receive(message(packet, number), packet.packetId());
    }

    /** A message of a plug-in, which is answered with PUBACK whatever its QoS. */
    void onInner(Message message, int packetId, long delaySeconds) {
        onInner(message, context.delivery().nextNumber(), packetId, delaySeconds);
    }

    /** The same with a number that the plug-in has chosen, by which duplicate filters recognize a repeat. */
    void onInner(Message message, long number, int packetId, long delaySeconds) {
        Message numbered = MessageTime.fromPlugin(message, context.env()).withNumber(number);
        if (DirectTopics.isAppended(message.topic())) {
            accept(numbered, QoS.AT_LEAST_ONCE, packetId, NOW);
        } else {
            intercept(new Incoming(numbered, QoS.AT_LEAST_ONCE, packetId, delaySeconds > 0 ? delaySeconds : NOW));
        }
    }

    private long nextInRow() {
        row++;
        if ((row & (1 << MessageNumbers.ROW_BITS) - 1) == 0) {
            row = newRow() + 1;
        }
        return row;
    }

    private long newRow() {
        return context.env().randomLong() << MessageNumbers.ROW_BITS;
    }

    private Message message(Publish packet, long number) {
        return new Message(
                packet.topic(),
                packet.payload(),
                packet.qos(),
                packet.retain(),
                packet.properties(),
                client.origin(),
                context.env().currentTimeMillis(),
                number);
    }

    private void receive(Message message, int packetId) {
        LinkGuard link = client.link();
        if (link == null) {
            check(message, packetId);
        } else {
            receiveFromLink(link, message, packetId);
        }
    }

    private void receiveFromLink(LinkGuard link, Message message, int packetId) {
        Interception answer = link.onPublish(message);
        switch (answer) {
            case Interception.Proceed _ -> check(message, packetId);
            case Interception.Replace replacement -> {
                Message next = replacement.message();
                check(next.number() == message.number() ? next : next.withNumber(message.number()), packetId);
            }
            case Interception.Later later -> {
                Runnable again = () -> {
                    client.release(Hold.ANSWER);
                    if (client.isOpen()) {
                        receiveFromLink(link, message, packetId);
                    }
                };
                client.hold(Hold.ANSWER);
                PluginAnswers.on(context.loop(), later.stage(), value -> again.run(), failure -> again.run());
            }
            case Interception.Refuse refusal
            when refusal.reason().isError() -> refuse(new Incoming(message, message.qos(), packetId, NOW), refusal);
            case Interception.Refuse _ -> {
                if (message.qos() == QoS.EXACTLY_ONCE) {
                    session.unreleased().add(packetId);
                }
                routing.acknowledge(message.qos(), packetId, ReasonCode.SUCCESS, null, null);
            }
        }
    }

    private void check(Message message, int packetId) {
        String invalid = TopicCheck.refusal(policy, message.topic());
        if (DelayedTopic.FORM.equals(invalid)) {
            routing.refuseOrDisconnect(
                    message, message.qos(), packetId, ReasonCode.TOPIC_NAME_INVALID, invalid, DropCause.REFUSED);
        } else if (invalid != null) {
            routing.refuse(message, message.qos(), packetId, ReasonCode.TOPIC_NAME_INVALID, invalid);
        } else if (TopicCheck.isDelayed(policy, message.topic())) {
            // without the prefix, so that rules see the topic that will be published to
            DelayedTopic delayed = DelayedTopic.parse(message.topic());
            intercept(new Incoming(message.withTopic(delayed.topic()), message.qos(), packetId, delayed.seconds()));
        } else if (isUntouched(message.topic()) && authorization.isAllowed(message)) {
            context.counters().add(Counter.PUBLISH_CHECK_ACL);
            accept(message, message.qos(), packetId, NOW);
        } else {
            intercept(new Incoming(message, message.qos(), packetId, NOW));
        }
    }

    // ---- interceptors

    private boolean isUntouched(String topic) {
        Hooks hooks = context.services().hooks();
        int version = hooks.publishInterceptors().version();
        // messages of one publisher follow each other, with one name object
        if (hooks.publishInterceptors().isEmpty() || topic == untouched && version == untouchedAt) {
            return true;
        }
        untouchedAt = version;
        untouched = hooks.intercepts(topic) ? null : topic;
        return untouched != null;
    }

    private void intercept(Incoming incoming) {
        intercept(incoming, context.services().hooks().publishInterceptors().all(), 0);
    }

    private void intercept(Incoming incoming, Guarded<PublishInterceptor>[] interceptors, int from) {
        Incoming current = incoming;
        for (int i = from; i < interceptors.length; i++) {
            Guarded<PublishInterceptor> interceptor = interceptors[i].current();
            if (interceptor == null) {
                continue;
            }
            Interception answer = checked(current.message(), ask(interceptor, current.message()));
            switch (answer) {
                case Interception.Proceed _ -> {}
                case Interception.Replace replacement -> current = current.with(replacement.message());
                case Interception.Refuse refusal -> {
                    refuse(current, refusal);
                    return;
                }
                case Interception.Later later -> {
                    waitFor(later, current, new Call(interceptors, i, interceptor, interceptor.deadline()));
                    return;
                }
            }
        }
        authorize(current);
    }

    private Interception ask(Guarded<PublishInterceptor> interceptor, Message message) {
        return PublishInterception.ask(
                interceptor,
                message.topic(),
                plugin -> HookResults.interception(plugin.onPublish(authorization.client(), message)));
    }

    /** Rules do not apply to the messages of plug-ins, so a rewritten topic must not take one of them into another tenant. */
    private Interception checked(Message before, Interception answer) {
        if (!(answer instanceof Interception.Replace replacement)) {
            return answer;
        }
        String topic = replacement.message().topic();
        if (!Topics.isValidName(topic)) {
            return Interception.refuse(ReasonCode.TOPIC_NAME_INVALID, "a plug-in has supplied an invalid topic name");
        }
        return connection.info().isInner()
                        && Tenant.isMounted(topic)
                        && !Objects.equals(Tenant.of(topic), Tenant.of(before.topic()))
                ? Interception.refuse(ReasonCode.NOT_AUTHORIZED, "the topic was rewritten into another tenant")
                : answer;
    }

    /** An asynchronous call of {@code asked}, which is the interceptor at {@code index} of the chain or its successor. */
    @SuppressWarnings("ArrayRecordComponent")
    private record Call(
            Guarded<PublishInterceptor>[] chain, int index, Guarded<PublishInterceptor> asked, long deadline) {}

    private void waitFor(Interception.Later later, Incoming incoming, Call call) {
        client.hold(Hold.ANSWER);
        PluginAnswers.on(
                context.loop(),
                PublishInterception.await(call.asked(), later, call.deadline()),
                answer -> settle(answer, incoming, call));
    }

    private void settle(Interception given, Incoming incoming, Call call) {
        client.release(Hold.ANSWER);
        if (PublishInterception.isToRepeat(call.asked(), given)) {
            intercept(incoming, call.chain(), call.index());
            return;
        }
        switch (checked(incoming.message(), given)) {
            case Interception.Refuse refusal -> refuse(incoming, refusal);
            case Interception.Replace replacement ->
                intercept(incoming.with(replacement.message()), call.chain(), call.index() + 1);
            case Interception.Later again -> waitFor(again, incoming, call);
            case Interception.Proceed _ -> intercept(incoming, call.chain(), call.index() + 1);
        }
    }

    // ---- authorizers

    private static Authorization.Request request(Message message) {
        return new Authorization.Request(Authorizer.Action.PUBLISH, message.topic(), message.qos(), message.retain());
    }

    private void authorize(Incoming incoming) {
        if (!connection.info().isInner()) {
            context.counters().add(Counter.PUBLISH_CHECK_ACL);
        }
        Authorization.Request request = request(incoming.message());
        Permission permission = authorization.decide(request, later -> {
            client.release(Hold.ANSWER);
            authorized(request, later, incoming);
        });
        if (permission == null) {
            client.hold(Hold.ANSWER);
        } else {
            authorized(request, permission, incoming);
        }
    }

    private void authorized(Authorization.Request request, Permission permission, Incoming incoming) {
        if (permission.allowed()) {
            accept(incoming.message(), incoming.qos(), incoming.packetId(), incoming.delaySeconds());
            return;
        }
        context.counters().add(Counter.PUBLISH_AUTH_ERROR);
        client.denied(request, permission);
        // a link carries other clients' messages: it sets a denied one aside, and retries one that could not be checked
        boolean disconnects = session.kind().isSiteLink()
                ? !permission.isCertain()
                : permission.verdict().disconnect();
        refuse(
                incoming,
                new Interception.Refuse(
                        ReasonCode.NOT_AUTHORIZED,
                        permission.explained("not authorized to publish to this topic"),
                        disconnects));
    }

    // ---- admission

    private void accept(Message allowed, QoS qos, int packetId, long delaySeconds) {
        if (qos != QoS.AT_MOST_ONCE && !context.services().cluster().hasAllRoutes()) {
            client.backpressure().awaitRoutes(() -> accept(allowed, qos, packetId, delaySeconds));
            return;
        }
        Message message = toRoute(allowed, qos, packetId);
        if (message == null) {
            return;
        }
        if (qos == QoS.EXACTLY_ONCE && !client.isOpen()) {
            // the client has not waited for whoever was asked, and brings it again
            return;
        }
        if (qos == QoS.EXACTLY_ONCE && session.unreleased().contains(packetId)) {
            new RepeatedPublishes(client, routing).answer(message, packetId, delaySeconds);
            return;
        }
        boolean isDelayed = delaySeconds != NOW;
        if (inflow != null && !isDelayed && inflow.mustWait(message)) {
            inflow.await(message, () -> accept(allowed, qos, packetId, delaySeconds));
            return;
        }
        Rejection rejection = qos == QoS.AT_MOST_ONCE ? null : context.rejection(message, isDelayed);
        boolean lacksRoom = qos != QoS.AT_MOST_ONCE && !persistence.hasRoom() && !deletesRetained(message);
        Verdict verdict = rejection != null || (lacksRoom && persistence.isUnwritable())
                ? DrainReserves.borrow(session, message, isDelayed)
                : Verdict.BACKPRESSURE;
        if (verdict == Verdict.REFUSE && !v5) {
            disconnectDrainingClient();
            return;
        }
        boolean isFromReserve = verdict == Verdict.ACCEPT;
        if (rejection != null && !isFromReserve) {
            if (v5) {
                routing.reject(message, qos, packetId, rejection);
            } else {
                context.clientEvents().rejections().paused(session, message, rejection);
                client.backpressure()
                        .awaitCapacity(
                                () -> context.rejection(message, isDelayed) != null
                                        && DrainReserves.check(session, message, isDelayed) == Verdict.BACKPRESSURE,
                                () -> accept(allowed, qos, packetId, delaySeconds));
            }
            return;
        }
        if ((message.retain() || isDelayed)
                && !admitStored(
                        message,
                        qos,
                        packetId,
                        isDelayed,
                        !isFromReserve,
                        () -> accept(allowed, qos, packetId, delaySeconds))) {
            return;
        }
        if (lacksRoom) {
            if (v5 && persistence.isUnwritable() && !isFromReserve) {
                routing.reject(message, qos, packetId, Rejection.STORAGE_FULL);
                return;
            }
            // this one is acknowledged when there is room again; the next one is not read before
            client.backpressure().awaitStorage(message);
        } else if (qos != QoS.AT_MOST_ONCE && persistence.isCrowded()) {
            client.backpressure().awaitMemory(message);
        }
        if (qos == QoS.EXACTLY_ONCE) {
            session.unreleased().add(packetId);
        }
        if (delaySeconds == NOW) {
            if (inflow != null) {
                inflow.countIfUnrouted(message);
            }
            routing.route(message, qos, packetId);
        } else {
            new DelayedPublishes(client, routing).publish(message, qos, packetId, delaySeconds);
        }
    }

    /** MQTT 3 cannot refuse a message, and a pause would hold back the acknowledgements that free space. */
    private void disconnectDrainingClient() {
        if (client.isOpen()) {
            context.counters().add(Counter.BACKPRESSURE_DISCONNECTED);
            client.expel(
                    ReasonCode.QUOTA_EXCEEDED,
                    "it consumes from a full disk or in-memory queue, and its messages have used up the reserve");
        }
    }

    /**
     * Whether a retained or delayed message may be accepted now. If not, it is refused, or its MQTT 3 publisher is paused until {@code retry}
     * runs. A publisher that outruns the journal is paused after this message.
     */
    private boolean admitStored(
            Message message, QoS qos, int packetId, boolean isDelayed, boolean mayPause, Runnable retry) {
        boolean isAcknowledged = qos != QoS.AT_MOST_ONCE;
        if (message.retain()
                && isAcknowledged
                && message.qos() != QoS.AT_MOST_ONCE
                && !new RetainedPublishes(client, routing).admit(message, qos, packetId, mayPause, retry)) {
            return false;
        }
        if (isDelayed) {
            return v5
                    || !isAcknowledged
                    || !mayPause
                    || !new DelayedPublishes(client, routing).pauseIfFull(message, retry);
        }
        client.backpressure().paceRetained(message, !v5 && isAcknowledged && message.payload().length > 0);
        return true;
    }

    /** A full journal accepts a deletion, since that frees space. */
    private boolean deletesRetained(Message message) {
        return message.retain()
                && message.payload().length == 0
                && context.services().retained().current(message.topic()) != null;
    }

    /** An allowed message as it is routed: mounted, and addressed. Null if it has been refused. */
    private Message toRoute(Message allowed, QoS qos, int packetId) {
        Hooks hooks = context.services().hooks();
        TenantDecision.Member member = client.membership();
        Message mounted = member == null ? allowed : member.tenant().mount(allowed);
        if (mounted == null) {
            routing.refuse(allowed, qos, packetId, ReasonCode.TOPIC_NAME_INVALID, TenantBoundary.TOO_LONG);
            return null;
        }
        Message routed = hooks.addressed(mounted);
        Interception.Refuse refusal =
                routed == mounted ? null : ReservedAddresses.refusal(hooks, authorization.client(), routed);
        if (refusal != null) {
            refuse(new Incoming(allowed, qos, packetId, NOW), refusal);
            return null;
        }
        return routed;
    }

    // ---- refusal and release

    private void refuse(Incoming incoming, Interception.Refuse refusal) {
        // MQTT 3 has no negative acknowledgement, and bridges and links retry only after a disconnect
        boolean wouldLoseIt =
                PublishInterception.hasFailed(refusal) && incoming.qos() != QoS.AT_MOST_ONCE && (!v5 || inflow != null);
        if (refusal.disconnect() || wouldLoseIt) {
            context.clientEvents().publishRefused(session, incoming.message(), DropCause.REFUSED, false);
            client.disconnects().disconnect(refusal.reason(), refusal.reasonString());
        } else {
            routing.refuse(
                    incoming.message(), incoming.qos(), incoming.packetId(), refusal.reason(), refusal.reasonString());
        }
    }

    /** After PUBCOMP the client may use the identifier for another message: it leaves when that is sure to be remembered. */
    void onPubRel(PubRel packet) {
        boolean known = session.unreleased().remove(packet.packetId());
        PubComp answer = new PubComp(
                packet.packetId(), known || !v5 ? ReasonCode.SUCCESS : ReasonCode.PACKET_IDENTIFIER_NOT_FOUND);
        received().release(packet.packetId());
        // also if it is not known any more: it may have been released on the connection before, a moment ago
        session.inbox().whenCommitted(() -> {
            if (client.isOpen()) {
                connection.send(answer);
            }
        });
    }

    private ReceivedPublishes received() {
        return session.inbox().received();
    }
}

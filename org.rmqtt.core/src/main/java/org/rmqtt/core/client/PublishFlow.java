package org.rmqtt.core.client;

import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.tenant.TenantDecision;
import org.rmqtt.core.delivery.Congestion;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.delivery.MessageTime;
import org.rmqtt.core.delivery.PersistenceTracker;
import org.rmqtt.core.delivery.Routed;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.inbox.ReceivedPublishes;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.plugin.Hooks;
import org.rmqtt.core.plugin.Ranked;
import org.rmqtt.core.retain.RetainRefusal;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.session.BrokerMessages;
import org.rmqtt.core.session.LoopContext;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.topic.DelayedTopic;

/**
 * The way of a client's PUBLISH: checked, intercepted, authorised, retained, routed, acknowledged; MQTT 5.0 sections 3.3
 * and 4.3. Confined to the session's loop. When nobody has to be asked, a message takes no object but itself.
 */
final class PublishFlow {

    private static final long NOW = -1;
    private static final long CONGESTION_POLL_MILLIS = 1;
    private static final long STORAGE_POLL_MILLIS = 100;
    private static final long MEMORY_POLL_MILLIS = 5;

    /** A publisher waits a second at most for memory, since others may hold it for good. */
    private static final int MOST_MEMORY_POLLS = 200;

    private final ClientConnection client;
    private final Connection connection;
    private final LoopContext context;
    private final Session session;
    private final ConnectionPolicy policy;
    private final Authorization authorization;
    private final Acknowledgements acknowledgements;
    private final PersistenceTracker persistence;
    private final boolean v5;

    /** The number of the last QoS 2 message. */
    private long row;

    /** Made for the first QoS 2 message. */
    private PublishOrder order;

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
        this.acknowledgements = new Acknowledgements(client);
        this.persistence = context.delivery().persistence();
        this.v5 = client.isV5();
        this.row = newRow();
    }

    /** The connection is about to end: what comes from now on has come too late. Tells whether all before is acknowledged. */
    boolean finish() {
        isFinishing = true;
        return acknowledgements.isEmpty() && (order == null || order.isEmpty());
    }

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
            if (session.unreleased().contains(packet.packetId())) {
                context.counters().add(Counter.PUBLISH_DUPLICATE);
                long number = received().numberToOffer(packet.packetId());
                if (number == 0) {
                    repeated(null, packet.packetId(), NOW);
                } else {
                    // nothing says that it is the message that was allowed before
                    receive(message(packet, number), packet.packetId());
                }
                return;
            }
            if (v5 && session.unreleased().size() >= policy.delivery().maxInflight()) {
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
        intercept(new Incoming(
                MessageTime.fromMachine(message, context.env())
                        .withNumber(context.delivery().nextNumber()),
                QoS.AT_LEAST_ONCE,
                packetId,
                delaySeconds > 0 ? delaySeconds : NOW));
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

    /** A message has come again that has not been released; null if everybody has it. */
    private void repeated(Message message, int packetId, long delaySeconds) {
        if (session.inbox().isPersistent()) {
            order = order == null ? new PublishOrder(client) : order;
            // what the connection before has brought may still wait to be routed
            session.inbox().whenCommitted(order.add(() -> answerAgain(message, packetId, delaySeconds)));
        } else {
            answerAgain(message, packetId, delaySeconds);
        }
    }

    private void answerAgain(Message message, int packetId, long delaySeconds) {
        if (acknowledgements.awaits(packetId) || session.isEnded()) {
            return;
        }
        // also for a connection that is gone: what it has brought behind this one is routed too
        long number = received().numberToOffer(packetId);
        if (number != 0
                && delaySeconds != NOW
                && holdBack(message.withNumber(number), QoS.EXACTLY_ONCE, packetId, delaySeconds)) {
            // the node that has had it before may have died before it was written
            return;
        }
        if (message != null && number != 0) {
            // an earlier connection has brought it, and nobody knows any more who has received it
            Message again = message.withNumber(number);
            boolean isDelayed = delaySeconds != NOW && session.isReplicated();
            routeNow(isDelayed ? DelayedMessages.asPublished(again) : again, QoS.EXACTLY_ONCE, packetId, true);
        } else {
            // a delayed message is accepted before it is written
            acknowledge(
                    QoS.EXACTLY_ONCE,
                    packetId,
                    ReasonCode.SUCCESS,
                    null,
                    persistence.awaitJournal(received().pending(packetId)));
        }
    }

    private void receive(Message message, int packetId) {
        String invalid = TopicCheck.refusal(policy, message.topic());
        if (invalid != null) {
            refuse(new Incoming(message, message.qos(), packetId, NOW), ReasonCode.TOPIC_NAME_INVALID, invalid);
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

    private void intercept(Incoming incoming, Ranked.Named<PublishInterceptor>[] interceptors, int from) {
        Incoming current = incoming;
        for (int i = from; i < interceptors.length; i++) {
            Interception answer = checked(current.message(), ask(interceptors[i], current.message()));
            if (answer instanceof Interception.Replace replacement) {
                current = current.with(replacement.message());
            } else if (answer instanceof Interception.Refuse refusal) {
                refuse(current, refusal);
                return;
            } else if (answer instanceof Interception.Later later) {
                waitFor(later, current, interceptors, i);
                return;
            }
        }
        authorize(current);
    }

    private Interception ask(Ranked.Named<PublishInterceptor> interceptor, Message message) {
        try {
            return Objects.requireNonNull(interceptor.service().onPublish(authorization.client(), message));
        } catch (RuntimeException | LinkageError e) {
            context.services().hooks().failed(interceptor.name(), e);
            return Interception.PROCEED;
        }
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

    private void waitFor(
            Interception.Later later, Incoming incoming, Ranked.Named<PublishInterceptor>[] interceptors, int asked) {
        client.hold(Hold.ANSWER);
        PluginAnswers.on(
                context.loop(), later.stage(), answer -> settle(answer, incoming, interceptors, asked), failure -> {
                    context.services().hooks().failed(interceptors[asked].name(), failure);
                    settle(Interception.PROCEED, incoming, interceptors, asked);
                });
    }

    private void settle(
            Interception given, Incoming incoming, Ranked.Named<PublishInterceptor>[] interceptors, int asked) {
        client.release(Hold.ANSWER);
        Interception answer = checked(incoming.message(), given);
        if (answer instanceof Interception.Refuse refusal) {
            refuse(incoming, refusal);
        } else if (answer instanceof Interception.Replace replacement) {
            intercept(incoming.with(replacement.message()), interceptors, asked + 1);
        } else if (answer instanceof Interception.Later again) {
            waitFor(again, incoming, interceptors, asked);
        } else {
            intercept(incoming, interceptors, asked + 1);
        }
    }

    // ---- authorisers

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
        refuse(
                incoming,
                new Interception.Refuse(
                        ReasonCode.NOT_AUTHORIZED,
                        permission.explained("not authorized to publish to this topic"),
                        permission.verdict().disconnect()));
    }

    // ---- the broker has the message

    private void accept(Message allowed, QoS qos, int packetId, long delaySeconds) {
        Message message = toRoute(allowed, qos, packetId, delaySeconds);
        if (message == null) {
            return;
        }
        if (qos == QoS.EXACTLY_ONCE && !client.isOpen()) {
            // the client has not waited for whoever was asked, and brings it again
            return;
        }
        if (qos == QoS.EXACTLY_ONCE && session.unreleased().contains(packetId)) {
            repeated(message, packetId, delaySeconds);
            return;
        }
        if (message.retain() && delaySeconds == NOW && !admitRetained(message, qos, packetId)) {
            return;
        }
        if (qos != QoS.AT_MOST_ONCE && !persistence.hasRoom() && !deletesRetained(message)) {
            if (v5 && persistence.isUnwritable()) {
                refuse(
                        new Incoming(message, qos, packetId, delaySeconds),
                        ReasonCode.QUOTA_EXCEEDED,
                        "the session storage is full");
                return;
            }
            // this one is acknowledged when there is room again; the next one is not read before
            client.hold(Hold.STORAGE);
            pollStorage(0);
        } else if (qos != QoS.AT_MOST_ONCE && persistence.isCrowded()) {
            client.hold(Hold.STORAGE);
            pollStorage(MOST_MEMORY_POLLS);
        }
        if (qos == QoS.EXACTLY_ONCE) {
            session.unreleased().add(packetId);
        }
        if (delaySeconds == NOW) {
            route(message, qos, packetId);
        } else {
            delay(message, qos, packetId, delaySeconds);
        }
    }

    /** Refuses a message that cannot be retained if its publisher can be told, and pauses a publisher that outruns the journal. */
    private boolean admitRetained(Message message, QoS qos, int packetId) {
        RetainedMessages retained = context.services().retained();
        boolean isAcknowledged = qos != QoS.AT_MOST_ONCE;
        RetainRefusal refusal = v5 && isAcknowledged ? context.retainRefusal(message) : null;
        if (refusal != null && refusal.rejectsPublish()) {
            retained.incidents().refused(refusal, message);
            refuse(new Incoming(message, qos, packetId, NOW), ReasonCode.QUOTA_EXCEEDED, refusal.text());
            return false;
        }
        pauseForRetained(retained, !v5 && isAcknowledged && message.payload().length > 0, false);
        return true;
    }

    private void pauseForRetained(RetainedMessages retained, boolean needsSpace, boolean isPaused) {
        boolean isFull = needsSpace && retained.isUnwritable();
        if (client.isOpen() && (isFull || retained.isBacklogged())) {
            client.hold(Hold.STORAGE);
            context.loop()
                    .schedule(
                            () -> pauseForRetained(retained, needsSpace, true),
                            isFull ? STORAGE_POLL_MILLIS : MEMORY_POLL_MILLIS,
                            TimeUnit.MILLISECONDS);
        } else if (isPaused) {
            client.release(Hold.STORAGE);
        }
    }

    /** A full journal accepts a deletion, since that frees space. */
    private boolean deletesRetained(Message message) {
        return message.retain()
                && message.payload().length == 0
                && context.services().retained().current(message.topic()) != null;
    }

    /** An allowed message as it is routed: mounted, and addressed. Null if it has been refused. */
    private Message toRoute(Message allowed, QoS qos, int packetId, long delaySeconds) {
        Hooks hooks = context.services().hooks();
        TenantDecision.Member member = client.membership();
        Message mounted = member == null ? allowed : member.tenant().mount(allowed);
        if (mounted == null) {
            refuse(
                    new Incoming(allowed, qos, packetId, delaySeconds),
                    ReasonCode.TOPIC_NAME_INVALID,
                    TenantBoundary.TOO_LONG);
            return null;
        }
        return hooks.addressed(mounted);
    }

    /** Goes on when there is room; that there is little memory is no reason any more after so many times. */
    private void pollStorage(int forMemory) {
        context.loop()
                .schedule(
                        () -> {
                            if (persistence.hasRoom() && (forMemory == 0 || !persistence.isCrowded())) {
                                client.release(Hold.STORAGE);
                            } else {
                                pollStorage(Math.max(0, forMemory - 1));
                            }
                        },
                        forMemory > 0 ? MEMORY_POLL_MILLIS : STORAGE_POLL_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    private void route(Message message, QoS qos, int packetId) {
        if (qos != QoS.EXACTLY_ONCE && (order == null || order.isEmpty())) {
            routeNow(message, qos, packetId);
        } else {
            inOrder(message, qos, packetId, () -> routeNow(message, qos, packetId));
        }
    }

    /** Goes on with a message behind those that wait; with QoS 2 its packet identifier is kept first. */
    private void inOrder(Message message, QoS qos, int packetId, Runnable goOn) {
        order = order == null ? new PublishOrder(client) : order;
        PublishOrder.Place place = order.add(goOn);
        if (qos != QoS.EXACTLY_ONCE || received().begin(message, packetId, place)) {
            place.run();
        }
    }

    private void routeNow(Message message, QoS qos, int packetId) {
        routeNow(message, qos, packetId, false);
    }

    private void routeNow(Message message, QoS qos, int packetId, boolean isRepeat) {
        if (qos == QoS.EXACTLY_ONCE) {
            context.delivery().follow(received().picks(packetId));
        }
        Routed routed = isRepeat && MessageHeader.isOnce(message)
                ? context.routeAgain(message)
                : context.route(message, qos == QoS.AT_MOST_ONCE ? 0 : packetId);
        Congestion congestion = context.delivery().congestion();
        ReasonCode reason = routed.hasSubscribers() || !v5 ? ReasonCode.SUCCESS : ReasonCode.NO_MATCHING_SUBSCRIBERS;
        Ticket ticket = routed.ticket();
        if (qos != QoS.AT_MOST_ONCE && message.retain()) {
            ticket = persistence.awaitJournal(ticket);
        }
        if (qos == QoS.EXACTLY_ONCE) {
            ticket = received().routed(packetId, routed.picked(), ticket);
        }
        acknowledge(qos, packetId, reason, null, ticket);
        if (congestion.holds(!acknowledgements.isEmpty())) {
            context.counters().add(Counter.HANDOVER_CONGESTED);
            client.hold(Hold.CONGESTION);
            pollCongestion(congestion);
        }
    }

    /** Another loop or node lags behind: this client is not read until it has caught up. */
    private void pollCongestion(Congestion congestion) {
        context.loop()
                .schedule(
                        () -> {
                            if (congestion.holds(!acknowledgements.isEmpty())) {
                                pollCongestion(congestion);
                            } else {
                                client.release(Hold.CONGESTION);
                            }
                        },
                        CONGESTION_POLL_MILLIS,
                        TimeUnit.MILLISECONDS);
    }

    // ---- delayed messages

    private void delay(Message message, QoS qos, int packetId, long seconds) {
        if (session.isReplicated()) {
            inOrder(message, qos, packetId, () -> {
                if (!holdBack(message, qos, packetId, seconds)) {
                    routeNow(DelayedMessages.asPublished(message), qos, packetId);
                }
            });
        } else if (!holdBack(message, qos, packetId, seconds)) {
            route(message, qos, packetId);
        }
    }

    /** Lets a message wait for its time, or refuses it; false if it is to be routed at once instead. */
    private boolean holdBack(Message message, QoS qos, int packetId, long seconds) {
        boolean isInCopies = qos == QoS.EXACTLY_ONCE && session.isReplicated();
        // with the number that the copies have, it is known again if another node takes it, too
        Message later =
                isInCopies ? message : message.withNumber(context.delivery().nextNumber());
        Runnable withIt =
                qos == QoS.EXACTLY_ONCE && !isInCopies ? () -> received().complete(packetId) : null;
        Ticket durable = new Ticket();
        durable.add();
        DelayedMessages.Outcome outcome = BrokerMessages.delay(context, later, seconds, withIt, durable::settle);
        if (outcome == DelayedMessages.Outcome.REFUSED) {

            refuse(
                    new Incoming(message, qos, packetId, seconds),
                    ReasonCode.QUOTA_EXCEEDED,
                    "too many delayed messages are queued");
        } else if (outcome == DelayedMessages.Outcome.WAITS) {

            if (isInCopies) {
                received().routed(packetId, received().picks(packetId), durable);
                durable.whenDone(() -> tellCopies(packetId));
            }
            acknowledge(qos, packetId, ReasonCode.SUCCESS, null, durable);
        }
        return outcome != DelayedMessages.Outcome.PUBLISH_NOW;
    }

    /** A delayed message is durable: if its client brings it again, wherever, that is only answered. */
    private void tellCopies(int packetId) {
        if (!session.isEnded() && session.unreleased().contains(packetId)) {
            received().complete(packetId);
        }
    }

    // ---- acknowledgements

    private void refuse(Incoming incoming, Interception.Refuse refusal) {
        if (refusal.disconnect()) {
            context.clientEvents().dropped(session, incoming.message(), DropReason.REFUSED);
            client.disconnect(refusal.reason(), refusal.reasonString());
        } else {
            refuse(incoming, refusal.reason(), refusal.reasonString());
        }
    }

    /** MQTT 3 has no way to say no: the client gets its acknowledgement and the message goes nowhere [MQTT-3.3.5-2]. */
    private void refuse(Incoming incoming, ReasonCode reason, String detail) {
        context.counters().add(Counter.PUBLISH_ERROR);
        context.clientEvents().dropped(session, incoming.message(), DropReason.REFUSED);
        if (incoming.qos() == QoS.EXACTLY_ONCE) {
            if (v5) {
                session.unreleased().remove(incoming.packetId());
                received().release(incoming.packetId());
            } else {
                session.unreleased().add(incoming.packetId());
            }
        }
        acknowledge(incoming.qos(), incoming.packetId(), v5 ? reason : ReasonCode.SUCCESS, detail, null);
    }

    /** Answers the packet as it came, whatever an interceptor has made of the message. */
    private void acknowledge(QoS qos, int packetId, ReasonCode reason, String detail, Ticket ticket) {
        if (qos == QoS.AT_MOST_ONCE || !client.isOpen()) {
            return;
        }
        var properties = ClientConnection.reasonString(v5 ? detail : null);
        MqttPacket packet = qos == QoS.AT_LEAST_ONCE
                ? new PubAck(packetId, reason, properties)
                : new PubRec(packetId, reason, properties);
        acknowledgements.send(packet, packetId, ticket);
    }

    private ReceivedPublishes received() {
        return session.inbox().received();
    }
}

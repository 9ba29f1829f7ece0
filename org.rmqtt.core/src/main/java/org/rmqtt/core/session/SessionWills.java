package org.rmqtt.core.session;

import java.util.Objects;
import java.util.function.Consumer;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.packet.Will;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.delivery.PacedTasks;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.log.WillPublisher;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.topic.DelayedTopic;
import org.rmqtt.state.Obligation;

/**
 * Publishes the wills of a session where its client has published, and so behind that. The shared state may owe a will
 * only because another connection was claimed before it heard of a DISCONNECT: here it is known how the connection ended.
 */
public final class SessionWills implements WillPublisher {
    private final Session session;

    /** The wills of a session, which may have left this node when they are published. */
    public SessionWills(Session session) {
        this.session = session;
    }

    @Override
    public SessionLoop loop() {
        return session.loop();
    }

    @Override
    public void authorize(Obligation will, Consumer<Boolean> isAllowed) {
        WillAuthorization authorization = session.history().willAuthorization();
        if (will.isDenied() || authorization == null) {
            isAllowed.accept(!will.isDenied());
        } else {
            authorization.authorize(will.will(), isAllowed);
        }
    }

    @Override
    public void publish(Obligation will, Runnable whenAccepted) {
        publish(will, will.number(), whenAccepted);
    }

    /** The same with another number for the message. */
    public void publish(Obligation will, long number, Runnable accepted) {
        if (isDiscarded(will)) {
            accepted.run();
            return;
        }

        DelayedTopic delayed = DelayedTopic.ofWill(will.will().topic());
        // a later connection of the same client id may be another user's
        ClientInfo client = session.epoch() == will.epoch() ? session.client() : null;
        Message stored = message(will, delayed == null ? will.will().topic() : delayed.topic(), client)
                .withNumber(number);
        Tenant tenant = Tenant.of(will.clientId());
        Message local = tenant == null ? stored : tenant.local(stored);
        if (local == null) {
            loop().execute(accepted);
            return;
        }
        ClientInfo publisher =
                Tenant.localView(client == null ? BrokerMessages.unconnected(will.clientId(), false) : client);
        PacedTasks paced = session.context().delivery().paced();
        BrokerMessages.intercept(
                session.context(),
                publisher,
                local,
                message -> paced.execute(
                        session.client(),
                        () -> route(
                                publisher,
                                tenant == null ? message : Objects.requireNonNullElse(tenant.mount(message), stored),
                                delayed,
                                accepted)),
                reason -> loop().execute(accepted));
    }

    private void route(ClientInfo publisher, Message will, DelayedTopic delayed, Runnable accepted) {
        LoopContext context = session.context();
        Message message = context.services().hooks().addressed(will);
        if (ReservedAddresses.refusal(context.services().hooks(), publisher, message) != null) {
            context.counters().add(Counter.DROPPED_REFUSED);
            loop().execute(accepted);
            return;
        }
        if (delayed != null
                && BrokerMessages.delay(context, message, delayed.seconds(), null, accepted)
                        == DelayedMessages.Outcome.WAITS) {
            return;
        }
        Ticket ticket = context.route(message, 0).ticket();
        if (ticket == null) {
            // other loops are given it at the end of this turn
            loop().execute(accepted);
        } else {
            ticket.whenDone(accepted);
        }
    }

    /** Ends the connection if it still stands, since nothing of it may come after its will [MQTT-3.14.4-3]. */
    private boolean isDiscarded(Obligation will) {
        if (session.epoch() == will.epoch() && session.isOnline()) {
            session.disconnect("another connection uses the client id");
        }
        return session.history().hasDiscardedWill(will.epoch(), session.epoch());
    }

    private Message message(Obligation obligation, String topic, ClientInfo client) {
        Will will = obligation.will();
        return new Message(
                topic,
                will.payload(),
                will.qos(),
                will.retain(),
                will.properties(),
                new Origin(
                        Origin.Kind.LASTWILL,
                        session.context().services().node().id(),
                        obligation.clientId(),
                        client == null ? null : client.username(),
                        client == null ? null : client.connection().remoteText()),
                session.context().env().currentTimeMillis());
    }
}

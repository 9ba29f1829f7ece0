package org.rmqtt.core.session;

import java.util.List;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.Routed;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.retain.RetainedMessages;

/** What the sessions and connections of one loop share. Confined to the loop. */
public final class LoopContext {
    private final SessionServices services;
    private final SessionLoop loop;
    private final LoopDelivery delivery;
    private final Counters.Page counters;
    private final ClientEvents clientEvents;
    private final Turns turns = new Turns();

    /** The context of one loop. */
    public LoopContext(SessionServices services, SessionLoop loop, LoopDelivery delivery, Counters.Page counters) {
        this.services = services;
        this.loop = loop;
        this.delivery = delivery;
        this.counters = counters;
        this.clientEvents = new ClientEvents(services, counters);
    }

    /** What all sessions use of the broker. */
    public SessionServices services() {
        return services;
    }

    /** The loop itself. */
    public SessionLoop loop() {
        return loop;
    }

    /** Routes the messages of this loop. */
    public LoopDelivery delivery() {
        return delivery;
    }

    /** What this loop counts. */
    public Counters.Page counters() {
        return counters;
    }

    /** Tells listeners what happens on this loop. */
    public ClientEvents clientEvents() {
        return clientEvents;
    }

    /** Who may write messages anew that are not in memory. */
    Turns turns() {
        return turns;
    }

    /**
     * Retains and routes a message; on the loop.
     *
     * @param published the message, which gets a number if it has none
     * @param packetId the packet identifier of its PUBLISH, or 0
     */
    public Routed route(Message published, int packetId) {
        assert loop.isInside();
        // what is retained is known again by its number
        Message message = published.number() == 0 ? published.withNumber(delivery.nextNumber()) : published;
        retain(message);
        Routed routed = delivery.route(message);
        clientEvents.published(message, packetId, routed.hasSubscribers());
        return routed;
    }

    /**
     * The same for a will or a delayed message, which has its number.
     *
     * @param dropRecord drops what the journal has of it; called on the loop if records of sessions take its place in one write
     */
    public Routed routeKept(Message message, Runnable dropRecord) {
        return delivery.keeping().inPlaceOf(message, dropRecord, () -> route(message, 0));
    }

    /** Retains a message and {@linkplain LoopDelivery#offer offers} it; on the loop. */
    public Ticket offer(Message message, List<SharedPick> picked) {
        assert loop.isInside();
        retain(message);
        return delivery.offer(message, picked);
    }

    private void retain(Message message) {
        if (message.retain() && services.retained().accept(message) == RetainedMessages.Outcome.REFUSED) {
            counters.add(Counter.RETAINED_REFUSED);
        }
    }
}

package org.rmqtt.core.session;

import java.util.List;
import java.util.Set;
import org.rmqtt.api.backlog.MessageStore;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.delivery.LoopDelivery;

/**
 * What was published before a client subscribed, from whoever keeps such messages. Everything newer waits until that has been said.
 * Confined to the session's loop.
 */
public final class EarlierMessages {
    private final Session session;

    /** How many commands and questions are under way. */
    private int awaited;

    EarlierMessages(Session session) {
        this.session = session;
    }

    /**
     * A client is about to subscribe: what comes by the new subscription is not to overtake what is older.
     *
     * @return to be run, on the loop, when the outcome has been dealt with
     */
    public static Runnable await(Session session) {
        if (!session.context().delivery().backlog().isOn()) {
            return () -> {};
        }
        EarlierMessages earlier = session.earlier();
        earlier.hold();
        return earlier::release;
    }

    private void hold() {
        awaited++;
        session.outbound().hold();
    }

    private void release() {
        awaited--;
        if (awaited == 0 && !session.residence().isRecovering()) {
            session.outbound().release();
        }
    }

    /**
     * The client has subscribed.
     *
     * @param isNew whether it did not subscribe to the filter before
     * @param index the index of the command
     * @param retained gives it the retained messages afterwards; null if it gets none
     */
    public void ask(TopicFilter filter, SubscriptionOptions options, boolean isNew, long index, Runnable retained) {
        LoopDelivery delivery = session.context().delivery();
        hold();
        int room = session.outbound().maxQueued() - session.outbound().queued();
        delivery.backlog()
                .subscribed(new MessageStore.Subscribed(
                        session.clientId(), session, filter, isNew, delivery.moment(index), Math.max(0, room)))
                // one that was routed while the subscription was made may come both ways: that of another loop is to be
                // here first
                .thenAccept(found -> session.loop()
                        .execute(() -> delivery.whenHandedOver(() -> answered(found, options, retained))));
    }

    private void answered(List<Message> found, SubscriptionOptions options, Runnable retained) {
        if (session.isEnded()) {
            return;
        }
        long now = session.context().env().currentTimeMillis();
        int[] ids = options.subscriptionId() == 0 ? null : new int[] {options.subscriptionId()};
        Set<Long> live = session.outbound().heldNumbers();
        for (Message message : found) {
            boolean isOwn = options.noLocal()
                    && session.clientId().equals(message.origin().clientId());
            if (!isOwn
                    && !live.contains(message.number())
                    && !message.isExpired(now)
                    && (retained == null || !isRetained(message))) {
                session.outbound().acceptEarlier(message, options.qos().min(message.qos()), ids);
            }
        }
        release();
        if (retained != null) {
            retained.run();
        }
    }

    /** The session is over, and some messages have not reached the client. */
    void end(Set<Long> missed) {
        session.context().delivery().backlog().ended(session.clientId(), session, missed);
    }

    private boolean isRetained(Message message) {
        return session.context().services().retained().isCurrent(message);
    }
}

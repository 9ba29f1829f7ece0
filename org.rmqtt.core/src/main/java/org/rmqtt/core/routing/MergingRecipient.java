package org.rmqtt.core.routing;

import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;

/**
 * Merges the subscriptions that match one message into one delivery, which a large fan-out may defer. Confined to the recipient's loop.
 *
 * <p>This is a base class because a separate object would cost an allocation per delivery, or a header in every session.
 */
public abstract class MergingRecipient implements Recipient {
    private long mergeTurn = -1;
    private QoS mergedQos = QoS.AT_MOST_ONCE;
    private boolean mergedRetain;
    private IntStream.@Nullable Builder mergedIds;

    /** Null unless a large fan-out has not delivered what was gathered yet. */
    private @Nullable Consumer<Recipient> deferred;

    /** A recipient that has gathered nothing. */
    protected MergingRecipient() {}

    /** Whether a subscription with these options gets the message. */
    protected abstract boolean wants(Message message, SubscriptionOptions options);

    /**
     * Delivers one copy of a message.
     *
     * @param ids the Subscription Identifiers; null if there are none
     * @param shared null if the frames of other recipients do not fit this copy
     */
    protected abstract void deliverCopy(
            Message message, QoS qos, boolean retain, int @Nullable [] ids, @Nullable SharedFrames shared);

    @Override
    public final boolean gather(long turn, Message message, LocalSubscription subscription) {
        completeDeferred();
        SubscriptionOptions options = subscription.options();
        if (!wants(message, options)) {
            return false;
        }
        boolean first = mergeTurn != turn;
        if (first) {
            mergeTurn = turn;
            mergedQos = options.qos();
            mergedRetain = options.retainAsPublished();
            mergedIds = null;
        } else {
            mergedQos = mergedQos.max(options.qos());
            mergedRetain |= options.retainAsPublished();
        }
        if (options.subscriptionId() != 0) {
            mergedIds = (mergedIds == null ? IntStream.builder() : mergedIds).add(options.subscriptionId());
        }
        return first;
    }

    @Override
    public final void deliverMerged(Message message, SharedFrames shared) {
        int[] ids = mergedIds == null ? null : mergedIds.build().toArray();
        mergedIds = null;
        deliverCopy(
                message,
                mergedQos.min(message.qos()),
                LinkRepairs.retainFlag(message, mergedRetain),
                ids,
                ids == null ? shared : null);
    }

    @Override
    public final void defer(Consumer<Recipient> delivery) {
        deferred = delivery;
    }

    @Override
    public final boolean completeDeferred() {
        Consumer<Recipient> delivery = deferred;
        if (delivery == null) {
            return false;
        }
        deferred = null;
        delivery.accept(this);
        return true;
    }
}

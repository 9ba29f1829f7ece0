package org.rmqtt.core.client;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.retain.RetainRefusal;
import org.rmqtt.core.session.DrainReserves;
import org.rmqtt.core.session.DropCause;
import org.rmqtt.core.session.LoopContext;

/**
 * Keeps a QoS 1 or 2 message with RETAIN from being acknowledged if it cannot be retained. It has no state of its own. Confined to the
 * session's loop.
 */
final class RetainedPublishes {
    private final ClientConnection client;
    private final LoopContext context;
    private final PublishRouting routing;

    RetainedPublishes(ClientConnection client, PublishRouting routing) {
        this.client = client;
        this.context = client.context();
        this.routing = routing;
    }

    /**
     * Whether a message may be accepted now. If not, it is refused, or its MQTT 3 publisher is paused until {@code retry} runs.
     *
     * @param mayPause false if a pause would hold back the acknowledgements that free space
     */
    boolean admit(Message message, QoS qos, int packetId, boolean mayPause, Runnable retry) {
        RetainRefusal refusal = refusal(message);
        if (refusal == null) {
            return true;
        }
        boolean mayEverFit =
                Weight.of(message) <= context.delivery().memory().budget().limit() / 2;
        if (client.isV5() || !mayPause || !refusal.isLackOfSpace() || !mayEverFit) {
            refuse(message, qos, packetId, refusal);
        } else {
            context.services().retained().incidents().refused(refusal, message);
            client.backpressure().awaitCapacity(() -> mustWait(message, refusal), retry);
        }
        return false;
    }

    private boolean mustWait(Message message, RetainRefusal reason) {
        return refusal(message) == reason
                && (reason != RetainRefusal.STORAGE
                        || DrainReserves.check(client.session(), message, true) == DrainReserves.Verdict.BACKPRESSURE);
    }

    /** The same for an admitted message that has waited for its turn, while earlier ones may have used up a tenant's quota. */
    boolean readmit(Message message, QoS qos, int packetId) {
        RetainRefusal refusal = refusal(message);
        if (refusal == null || refusal.isLackOfSpace()) {
            return true;
        }
        refuse(message, qos, packetId, refusal);
        return false;
    }

    private @Nullable RetainRefusal refusal(Message message) {
        RetainRefusal refusal = context.retainRefusal(message, !client.isV5());
        if (refusal == null || !refusal.rejectsPublish()) {
            return null;
        }
        // a bridge or link would retry the message forever, ahead of those of all other publishers
        boolean isRelay = client.link() != null || client.connection().info().isInner();
        return isRelay && !refusal.isLackOfSpace() ? null : refusal;
    }

    private void refuse(Message message, QoS qos, int packetId, RetainRefusal refusal) {
        context.services().retained().incidents().refused(refusal, message);
        ReasonCode reason = refusal == RetainRefusal.DISABLED
                ? ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR
                : ReasonCode.QUOTA_EXCEEDED;
        routing.refuseOrDisconnect(
                message, qos, packetId, reason, "cannot retain the message: " + refusal.text(), DropCause.REFUSED);
    }
}

package org.rmqtt.core.delivery;

import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.limits.budget.WorkAccount;
import org.rmqtt.core.routing.LocalClient;
import org.rmqtt.core.routing.Recipient;

/**
 * One loop's part of a {@link LargeFanOut}. The recipients are marked at once, and get the message over several rounds. A marked session
 * completes this delivery before it accepts a later message, moves or ends, so it cannot tell the difference. Confined to the loop.
 */
final class FanOutJob implements Consumer<Recipient> {
    private final LoopDelivery delivery;
    private final LargeFanOut fanOut;
    private final Message message;
    private final Iterator<LocalClient> remaining;
    private final WorkAccount account;
    private final SharedFrames frames = new SharedFrames();

    /** Delays the publisher's acknowledgement; null if no session of this loop persists the message. */
    private final @Nullable PendingMessage pending;

    private FanOutJob(LoopDelivery delivery, LargeFanOut fanOut, Message message, List<LocalClient> recipients) {
        this.delivery = delivery;
        this.fanOut = fanOut;
        this.message = message;
        this.remaining = recipients.iterator();
        this.account = new WorkAccount(delivery.budget());
        this.pending = delivery.persistence().forLoop(delivery.loop().index(), message);
    }

    /** Call it while the message is being routed, after the recipients have gathered their subscriptions. */
    static void start(LoopDelivery delivery, LargeFanOut fanOut, Message message, List<LocalClient> recipients) {
        FanOutJob job = new FanOutJob(delivery, fanOut, message, recipients);
        recipients.forEach(recipient -> recipient.defer(job));
        job.suspend();
    }

    @Override
    public void accept(Recipient recipient) {
        delivery.persistence().resume(message, pending, () -> recipient.deliverMerged(message, frames));
    }

    private void suspend() {
        account.suspend(List.of(Objects.requireNonNullElse(message.origin().clientId(), "")), this::proceed);
    }

    private void proceed() {
        int steps = Steps.ofDelivery(message);
        int offlineSteps = steps + delivery.offlineSteps(message);
        try {
            while (remaining.hasNext() && !account.isExhausted()) {
                LocalClient next = remaining.next();
                int cost = next.isOnline() ? steps : offlineSteps;
                account.charge(next.completeDeferred() ? cost : 1);
            }
        } finally {
            // an error in one session must not strand the others
            if (remaining.hasNext()) {
                suspend();
            } else {
                finish();
            }
        }
    }

    private void finish() {
        frames.close();
        fanOut.loopFinished();
        if (pending != null) {
            pending.done(delivery.persistence().journal());
        }
    }
}

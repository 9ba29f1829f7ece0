package org.rmqtt.core.broker;

import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.Routed;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.retain.RetainRefusal;

/**
 * Confirms an operator's message when a client would get PUBACK for it. An operator cannot be paused, and is refused instead. Confined to
 * the first loop.
 */
final class OperatorWrites {
    private static final int MAX_PENDING = 16_384;
    private static final int BUDGET_DIVISOR = 4;

    private final Broker broker;
    private final BooleanSupplier isShuttingDown;
    private int pending;
    private long pendingBytes;

    OperatorWrites(Broker broker, BooleanSupplier isShuttingDown) {
        this.broker = broker;
        this.isShuttingDown = isShuttingDown;
    }

    /** Whether the message can become durable. If not, {@code done} fails with the reason. */
    boolean admit(Message message, CompletableFuture<Boolean> done) {
        String reason = refusal(message);
        if (reason != null) {
            refuse(reason, done);
        }
        return reason == null;
    }

    /** The same for a message that is to be published, now or after a delay, and so may have to be retained. */
    boolean admitPublish(Message message, CompletableFuture<Boolean> done) {
        if (!admit(message, done)) {
            return false;
        }
        RetainRefusal refusal = message.retain() ? broker.systemContext().retainRefusal(message, false) : null;
        if (refusal == null || !refusal.rejectsPublish()) {
            return true;
        }
        broker.retained().incidents().refused(refusal, message);
        refuse(refusal.text(), done);
        return false;
    }

    private @Nullable String refusal(Message message) {
        NodeJournal storage = broker.nodeDelivery().journal();
        if (storage.awaitsRecovery() || (storage.isOn() && storage.readable() == null)) {
            return "the session storage is not running";
        }
        if (isShuttingDown.getAsBoolean()
                || !broker.feeds().begun().toCompletableFuture().isDone()
                || !broker.cluster().isSettled()) {
            return "the node is starting, shutting down, or joining or leaving its cluster";
        }
        boolean isDeletion = message.retain() && message.payload().length == 0;
        if (!isDeletion && storage.loops() != 0 && storage.isUnwritable()) {
            return "the session storage is full";
        }
        return pending >= MAX_PENDING || pendingBytes >= broker.memory().limit() / BUDGET_DIVISOR
                ? "too many earlier messages are not durable yet"
                : null;
    }

    private void refuse(String reason, CompletableFuture<Boolean> done) {
        broker.systemContext().counters().add(Counter.PUBLISH_ERROR);
        done.completeExceptionally(new IllegalStateException(reason));
    }

    /** Routes an admitted message; {@code done} gets whether it has subscribers. */
    void publish(Message message, CompletableFuture<Boolean> done) {
        Routed routed = broker.systemContext().routeAdmitted(message);
        confirm(message, routed.ticket(), routed.hasSubscribers(), done);
    }

    /** Applies an empty retained message without delivering it; {@code done} gets {@code existed}. */
    void deleteRetained(Message deletion, boolean existed, CompletableFuture<Boolean> done) {
        if (admit(deletion, done)) {
            broker.retained().accept(deletion);
            confirm(deletion, broker.systemContext().delivery().replicateRetained(deletion), existed, done);
        }
    }

    private void confirm(Message message, @Nullable Ticket routed, boolean result, CompletableFuture<Boolean> done) {
        Ticket ticket = message.retain()
                ? broker.systemContext().delivery().persistence().awaitJournal(routed)
                : routed;
        if (ticket == null) {
            done.complete(result);
            return;
        }
        int bytes = Weight.of(message);
        pending++;
        pendingBytes += bytes;
        ticket.whenDone(() -> {
            pending--;
            pendingBytes -= bytes;
            // a node that leaves stops waiting for the others
            if (isShuttingDown.getAsBoolean()) {
                refuse("the node is shutting down, and the message may not be durable", done);
            } else {
                done.complete(result);
            }
        });
    }
}

package org.rmqtt.core.plugin;

import java.time.Duration;
import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.lease.QueueConsumer;
import org.rmqtt.api.mqtt.Message;

/** A plug-in's work queue delivery that never throws. One that fails before it is sent is withdrawn. Confined to the client's loop. */
public final class GuardedDelivery implements QueueConsumer.Delivery {
    private final Guarded<QueueConsumer.Delivery> plugin;
    private @Nullable Message message;

    /** Guards one delivery. */
    public GuardedDelivery(HookMonitor monitor, QueueConsumer.Delivery delivery) {
        plugin = monitor.guard("Delivery", delivery);
    }

    @Override
    public boolean begin() {
        message = plugin.callOrNull(delivery -> delivery.begin() ? HookResults.stored(delivery.message()) : null);
        return message != null;
    }

    /** Only after {@link #begin} has returned true. */
    @Override
    public Message message() {
        return Objects.requireNonNull(message);
    }

    @Override
    public Duration timeout() {
        return Duration.ofMillis(plugin.call(delivery -> delivery.timeout().toMillis(), 0L));
    }

    @Override
    public void timedOut(QueueConsumer.Timeout timeout) {
        plugin.run(delivery -> delivery.timedOut(timeout));
    }

    @Override
    public void end(QueueConsumer.Outcome outcome) {
        plugin.run(delivery -> delivery.end(outcome));
    }

    @Override
    public void returned() {
        plugin.run(QueueConsumer.Delivery::returned);
    }
}

package org.rmqtt.web.hook;

import org.rmqtt.web.hook.Sender.Result;

/** An event on its way to a URL. Any thread. */
interface QueuedEvent {
    /** The object that is sent. */
    String json();

    /** Whether it is persisted, and so is retried without a limit unless the operator has set one. */
    default boolean isDurable() {
        return false;
    }

    /** Whether its queue was purged or closed, so that it must not be sent. */
    default boolean isWithdrawn() {
        return false;
    }

    /** Called once with the last result, unless it is withdrawn. */
    default void settle(Result result) {}

    /** One that only its {@link Target} has, and that counts towards the limits there. */
    record InMemory(String json) implements QueuedEvent {}
}

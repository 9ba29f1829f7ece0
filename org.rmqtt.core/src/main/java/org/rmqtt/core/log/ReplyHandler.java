package org.rmqtt.core.log;

import org.rmqtt.state.CommandReply;

/** Gets the reply to one command. It must be quick: it is called by the thread that applies. */
@FunctionalInterface
public interface ReplyHandler {
    /** For who does not care. */
    ReplyHandler NONE = reply -> {};

    /** The reply. */
    void onReply(CommandReply reply);

    /** The command is being passed to the log of this {@linkplain LogSwitch#generation generation}; the last call counts. */
    default void onSubmitted(int generation) {}

    /** The command has been applied, but its reply waits for the journal. */
    default void onApplied() {}

    /** Asked on any thread just before the command is passed to a log. If true, it is refused as not applicable. */
    default boolean isWithdrawn() {
        return false;
    }
}

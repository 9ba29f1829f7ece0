package org.rmqtt.core.session;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.state.Command;

/** Brings sessions from nodes that share no log with this one. Any thread. */
public interface SessionFetcher {
    /**
     * Sees to it that no other node has a session of a client: unless it starts clean, this one has it then. Fails with the reason if
     * that cannot be now.
     *
     * @return what is to be run when the CONNECT has been answered; the session stays here until then
     */
    CompletionStage<Runnable> fetch(String clientId, boolean cleanStart);

    /** The owner and the subscriptions of a session on another node; empty if none has announced one, or responds. Never fails. */
    CompletableFuture<Optional<Command.Import>> describe(String clientId);

    /** Runs something on a loop when the nodes that answer know all subscriptions of now. */
    void whenAnnounced(SessionLoop loop, Runnable then);
}

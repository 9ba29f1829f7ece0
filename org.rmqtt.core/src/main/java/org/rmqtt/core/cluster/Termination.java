package org.rmqtt.core.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.node.StateReader;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.CommandReply.Reason;

/** Ends the session of a client because an operator says so, on whatever node it is. Any thread. */
public final class Termination {
    /** A client that moves meanwhile has another epoch. */
    private static final int TRIES = 5;

    private final Environment env;
    private final StateReader states;
    private final SessionRegistry registry;
    private final LogSwitch log;

    /** Looks for sessions here, then in the shared state. */
    public Termination(Environment env, StateReader states, SessionRegistry registry, LogSwitch log) {
        this.env = env;
        this.states = states;
        this.registry = registry;
        this.log = log;
    }

    /** Completes with whether there was a session, once this node knows that there is none any more. */
    public CompletionStage<Boolean> of(String clientId) {
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        Session session = registry.get(clientId);
        if (session == null) {
            find(clientId, TRIES, ended);
        } else {
            submit(clientId, session.epoch(), TRIES, ended);
        }
        return ended;
    }

    private void find(String clientId, int tries, CompletableFuture<Boolean> ended) {
        states.read(state -> {
                    ClientRecord client = state.client(clientId);
                    return client == null ? LogSwitch.NO_EPOCH : client.epoch();
                })
                .thenAccept(epoch -> {
                    if (epoch == LogSwitch.NO_EPOCH || tries == 0) {
                        ended.complete(false);
                    } else {
                        submit(clientId, epoch, tries, ended);
                    }
                });
    }

    private void submit(String clientId, long epoch, int tries, CompletableFuture<Boolean> ended) {
        log.submit(new Command.Terminated(log.node(), clientId, epoch, env.currentTimeMillis()), reply -> {
            Reason refusal = reply instanceof CommandReply.Refused refused ? refused.reason() : null;
            if (refusal == Reason.STALE_EPOCH) {
                find(clientId, tries - 1, ended);
            } else if (refusal == Reason.BUSY || refusal == Reason.UNAVAILABLE) {
                ended.completeExceptionally(new IllegalStateException(
                        refusal == Reason.BUSY ? "too many commands are pending" : "the Raft cluster has no leader"));
            } else {
                ended.complete(reply instanceof CommandReply.Accepted);
            }
        });
    }
}

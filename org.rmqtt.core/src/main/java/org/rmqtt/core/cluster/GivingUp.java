package org.rmqtt.core.cluster;

import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.StateLog;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.CommandReply.Reason;

/** Ends the sessions that wait for nodes which never come back, because an operator says so. Any thread. */
public final class GivingUp {
    private final Function<Function<BrokerState, String>, CompletionStage<String>> reader;
    private final StateLog log;
    private final Environment env;

    /** Gives up what is lost in the cluster of this log. */
    public GivingUp(
            Environment env, Function<Function<BrokerState, String>, CompletionStage<String>> reader, StateLog log) {
        this.reader = reader;
        this.log = log;
        this.env = env;
    }

    /**
     * Completes with how many sessions have ended; fails with an {@link IllegalArgumentException} if there are no copies or
     * one of the nodes is up, and with an {@link IllegalStateException} if the log does not take it now.
     */
    public CompletionStage<Integer> of(Collection<Long> nodes) {
        return reader.apply(state -> refusal(state, nodes)).thenCompose(refusal -> {
            CompletableFuture<Integer> ended = new CompletableFuture<>();
            if (refusal.isEmpty()) {
                log.submit(
                        new Command.GiveUp(List.copyOf(nodes), env.currentTimeMillis()),
                        reply -> complete(ended, reply));
            } else {
                ended.completeExceptionally(new IllegalArgumentException(refusal));
            }
            return ended;
        });
    }

    private static String refusal(BrokerState state, Collection<Long> nodes) {
        if (!state.isClustered()) {
            return "sessions are not replicated: this node is not in a Raft cluster";
        }
        List<Long> up =
                state.nodes().stream().map(NodeRef::id).filter(nodes::contains).toList();
        return up.isEmpty() ? "" : "these nodes are up: " + up;
    }

    private static void complete(CompletableFuture<Integer> ended, CommandReply reply) {
        if (reply instanceof CommandReply.Changed changed) {
            ended.complete(changed.inboxes());
        } else if (reply instanceof CommandReply.Refused refused && refused.reason() == Reason.NOT_APPLICABLE) {
            ended.completeExceptionally(new IllegalArgumentException("one of the nodes has just come up"));
        } else {
            ended.completeExceptionally(new IllegalStateException("the Raft log cannot accept the command now"));
        }
    }
}

package org.rmqtt.core.cluster;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.config.NoQuorumException;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.node.MembershipView;
import org.rmqtt.core.node.Operations;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;

/** The {@link SettingsLog} in the Raft log. */
public final class ReplicatedSettings implements SettingsLog {
    private static final long REPLY_MILLIS = 4000;

    private final Environment env;
    private final MembershipView membership;
    private final StateReplica replica;
    private final Operations operations;

    /** For the cluster of which the node is a member at any time. */
    public ReplicatedSettings(Environment env, MembershipView membership, StateReplica replica, Operations operations) {
        this.env = env;
        this.membership = membership;
        this.replica = replica;
        this.operations = operations;
    }

    @Override
    public boolean isAvailable() {
        return membership.isMember() && replica.isClustered();
    }

    @Override
    public long version() {
        return replica.settingsVersion();
    }

    @Override
    public Map<String, Entry> entries() {
        return replica.with(state -> state.settings().entries());
    }

    @Override
    public List<Revision> history() {
        return replica.with(state -> state.settings().history());
    }

    @Override
    public CompletionStage<Long> append(String author, List<Change> changes) {
        return append(env.randomLong(), author, changes);
    }

    @Override
    public CompletionStage<Long> append(long id, String author, List<Change> changes) {
        if (changes.stream().mapToLong(Change::size).sum() > MAX_CHANGE_CHARS) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "the old and new values of one change must not exceed " + MAX_CHANGE_CHARS + " characters"));
        }
        Command command = new Command.Configure(id, author, List.copyOf(changes), env.currentTimeMillis());
        return operations.ask(replica, command, REPLY_MILLIS).thenApply(reply -> {
            if (reply instanceof CommandReply.Configured done) {
                return done.version();
            }
            boolean isFull =
                    reply instanceof CommandReply.Refused refused && refused.reason() == CommandReply.Reason.FULL;
            throw isFull
                    ? new IllegalStateException("the cluster configuration is full")
                    : new NoQuorumException(
                            "the cluster has not confirmed the change, which needs a quorum. It may still take effect: check the history");
        });
    }
}

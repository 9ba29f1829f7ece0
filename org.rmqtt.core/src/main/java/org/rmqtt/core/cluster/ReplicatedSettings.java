package org.rmqtt.core.cluster;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.core.env.Environment;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;

/** The {@link SettingsLog} in the Raft log. */
public final class ReplicatedSettings implements SettingsLog {
    private static final long REPLY_MILLIS = 4000;

    private final Cluster cluster;

    /** For the cluster of which the node is a member at any time. */
    public ReplicatedSettings(Cluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public boolean isAvailable() {
        return cluster.isMember() && cluster.replica.level() >= BrokerState.SHARES_SETTINGS;
    }

    @Override
    public long version() {
        return cluster.replica.settingsVersion();
    }

    @Override
    public Map<String, Entry> entries() {
        return cluster.replica.with(state -> state.settings().entries());
    }

    @Override
    public List<Revision> history() {
        return cluster.replica.with(state -> state.settings().history());
    }

    @Override
    public CompletionStage<Long> append(String author, List<Change> changes) {
        if (changes.stream().mapToLong(Change::size).sum() > MAX_CHANGE_CHARS) {
            return CompletableFuture.failedFuture(new IllegalArgumentException(
                    "the old and new values of one change must not exceed " + MAX_CHANGE_CHARS + " characters"));
        }
        Environment env = cluster.parts.env();
        Command command =
                new Command.Configure(env.randomLong(), author, List.copyOf(changes), env.currentTimeMillis());
        return cluster.operations.ask(cluster.replica, command, REPLY_MILLIS).thenApply(reply -> {
            if (reply instanceof CommandReply.Configured done) {
                return done.version();
            }
            boolean isFull =
                    reply instanceof CommandReply.Refused refused && refused.reason() == CommandReply.Reason.FULL;
            throw new IllegalStateException(
                    isFull
                            ? "the cluster configuration is full"
                            : "the cluster has not confirmed the change, which needs a quorum. It may still take effect: check the history");
        });
    }
}

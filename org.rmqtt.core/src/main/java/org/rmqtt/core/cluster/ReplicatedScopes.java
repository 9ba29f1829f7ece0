package org.rmqtt.core.cluster;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.node.Operations;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;

/**
 * The {@link ScopeLog} in the Raft log. The state machine applies only the first of several commands with the same id. A command whose
 * id is derived from the version that it expects is therefore a compare-and-set, also on nodes of earlier releases.
 */
public final class ReplicatedScopes implements ScopeLog {
    private static final long REPLY_MILLIS = 4000;

    private final Environment env;
    private final BooleanSupplier isMember;
    private final StateReplica replica;
    private final Operations operations;

    /** For the cluster of which the node is a member at any time. */
    public ReplicatedScopes(Environment env, BooleanSupplier isMember, StateReplica replica, Operations operations) {
        this.env = env;
        this.isMember = isMember;
        this.replica = replica;
        this.operations = operations;
    }

    @Override
    public boolean isAvailable() {
        return isMember.getAsBoolean() && replica.isClustered();
    }

    @Override
    public Snapshot read(String scope) {
        String prefix = scope + "/";
        Map<String, Entry> entries = replica.with(state -> state.settings().entries(prefix));
        Map<String, String> values = new HashMap<>();
        entries.forEach((path, entry) -> {
            if (entry.value() != null) {
                values.put(path.substring(prefix.length()), entry.value());
            }
        });
        return new Snapshot(
                scope, entries.values().stream().mapToLong(Entry::version).max().orElse(0), values);
    }

    @Override
    public CompletionStage<Boolean> catchUp(Duration timeout) {
        long deadline = operations.in(timeout.toMillis());
        return env.withTimeout(
                operations.until(
                        () -> isAvailable() ? replica.barrier() : CompletableFuture.completedFuture(false), deadline),
                false,
                timeout.toMillis());
    }

    @Override
    public CompletionStage<Void> compareAndSet(String author, Snapshot expected, Map<String, String> values) {
        List<Change> changes = new TreeMap<>(values)
                .entrySet().stream()
                        .map(each -> new Change(
                                expected.scope() + "/" + each.getKey(),
                                expected.values().get(each.getKey()),
                                each.getValue()))
                        .toList();
        long id = ((long) expected.scope().hashCode() << Integer.SIZE) + expected.version();
        return operations
                .ask(replica, new Command.Configure(id, author, changes, env.currentTimeMillis()), REPLY_MILLIS)
                .thenAccept(reply -> {
                    if (reply instanceof CommandReply.Refused refused && refused.reason() == CommandReply.Reason.FULL) {
                        throw new IllegalStateException("the cluster configuration is full");
                    } else if (!(reply instanceof CommandReply.Configured)) {
                        throw new IllegalStateException("the quorum has not confirmed the change in time");
                    }
                });
    }
}

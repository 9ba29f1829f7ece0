package org.rmqtt.core.cluster;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.journal.StorageIdentity;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.core.node.LocalNode;
import org.rmqtt.core.node.Operations;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives this node a new incarnation in the cluster, and first raises a new or old state to a level at which it serves. Confined to the cluster's thread. */
final class NodeRegistration {
    private static final Logger LOG = LoggerFactory.getLogger(LocalNode.LOGGER);
    private static final long REPLY_MILLIS = 10_000;

    private final Environment env;
    private final long nodeId;
    private final Operations operations;
    private final StateReplica replica;
    private final Witnesses witnesses;
    private final StorageIdentity identity;
    private final Finalizer finalizer;
    private final NodeZone zone;

    NodeRegistration(
            Environment env,
            long nodeId,
            Operations operations,
            StateReplica replica,
            Witnesses witnesses,
            StorageIdentity identity,
            Finalizer finalizer,
            NodeZone zone) {
        this.env = env;
        this.nodeId = nodeId;
        this.operations = operations;
        this.replica = replica;
        this.witnesses = witnesses;
        this.identity = identity;
        this.finalizer = finalizer;
        this.zone = zone;
    }

    /** {@code store} identifies the storage of this node's replicas. */
    Command.NodeUp command(long instance, long store) {
        return new Command.NodeUp(
                nodeId,
                instance,
                BrokerState.FIRST_LEVEL,
                BrokerState.LEVEL,
                env.currentTimeMillis(),
                store,
                zone.name());
    }

    /**
     * Completes with the new incarnation, or empty after a failure.
     *
     * @param isReturning whether the node was declared down; any other node consults the {@link Witnesses} first
     */
    CompletableFuture<Optional<NodeRef>> run(boolean isReturning) {
        long instance = env.randomLong();
        return isReturning
                ? register(instance)
                : operations.then(witnesses.consult(replica.with(BrokerState::timeMillis)), () -> register(instance));
    }

    private CompletableFuture<Optional<NodeRef>> register(long instance) {
        if (replica.level() >= finalizer.rollbackLevel()) {
            return ifRegistered(nodeUp(instance), self -> announceStore(self, instance));
        }
        // left over from before the upgrade: the plug-in offers no log while a node serves at the state's level
        for (NodeRef old : replica.with(state -> state.nodesBelow(finalizer.rollbackLevel()))) {
            replica.submit(new Command.NodeDown(old, env.currentTimeMillis()), ReplyHandler.NONE);
        }
        return ifRegistered(ifRegistered(nodeUp(instance), this::raiseLevel), self -> announceStore(self, instance));
    }

    private CompletableFuture<Optional<NodeRef>> ifRegistered(
            CompletableFuture<Optional<NodeRef>> step, Function<NodeRef, CompletableFuture<Optional<NodeRef>>> next) {
        return step.thenComposeAsync(self -> self.map(next).orElse(step), operations.thread());
    }

    private CompletableFuture<Optional<NodeRef>> nodeUp(long instance) {
        return operations
                .ask(replica, command(instance, identity.announce()), REPLY_MILLIS)
                .thenApply(reply -> {
                    if (reply instanceof CommandReply.Up up) {
                        return Optional.of(up.node());
                    }
                    LOG.warn("Joining the cluster failed; retrying: {}", reply == null ? "timeout" : reply);
                    return Optional.empty();
                });
    }

    private CompletableFuture<Optional<NodeRef>> raiseLevel(NodeRef self) {
        // a new cluster does not finalize the update of the node that founds it
        int limit = Math.min(finalizer.storedLevel(), replica.with(BrokerState::commonLevel));
        int level = Math.max(finalizer.rollbackLevel(), limit);
        return operations
                .ask(replica, new Command.SetLevel(level), REPLY_MILLIS)
                .thenApply(reply -> {
                    if (replica.level() >= finalizer.rollbackLevel()) {
                        return Optional.of(self);
                    }
                    LOG.warn(
                            "Raising the cluster to state level {} failed ({}). Stop all nodes of older releases",
                            level,
                            reply == null ? "timeout" : reply);
                    return Optional.empty();
                });
    }

    /** A {@code NodeUp} below level 3 does not record the node's store. */
    private CompletableFuture<Optional<NodeRef>> announceStore(NodeRef self, long instance) {
        boolean isKnown = replica.with(state -> state.store(nodeId) != 0);
        return isKnown ? CompletableFuture.completedFuture(Optional.of(self)) : nodeUp(instance);
    }
}

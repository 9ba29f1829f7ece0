package org.rmqtt.core.cluster;

import java.util.List;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.limits.memory.StateBudget;
import org.rmqtt.core.log.StateReplica;
import org.rmqtt.wire.HeartbeatProto;

/** Tells the other nodes that this one is alive, and what it knows. Confined to the cluster's thread. */
final class HeartbeatSender {
    private final MemberState state;
    private final StateReplica replica;
    private final Liveness liveness;
    private final StateBudget memory;
    private final List<Consumer<HeartbeatProto.Builder>> contributors;

    /** The placeholder for the log from the start of a plug-in update; otherwise null. */
    private volatile @Nullable AbsentLog update;

    HeartbeatSender(
            MemberState state,
            StateReplica replica,
            Liveness liveness,
            StateBudget memory,
            List<Consumer<HeartbeatProto.Builder>> contributors) {
        this.state = state;
        this.replica = replica;
        this.liveness = liveness;
        this.memory = memory;
        this.contributors = contributors;
    }

    /** The plug-in is being updated: asks the other nodes to wait for this one. */
    void suspend(AbsentLog absent) {
        update = absent;
        send(AbsentLog.millisLeft(absent));
    }

    /** The update is over; any thread. */
    void resume() {
        update = null;
    }

    /** Sends a heartbeat that announces at least the rest of an update as silence. */
    void sendPeriodic(long silentMillis) {
        AbsentLog absent = update;
        send(Math.max(absent == null ? 0 : AbsentLog.millisLeft(absent), silentMillis));
    }

    /** {@code silentMillis} is how long this node may be silent without being declared down. */
    void send(long silentMillis) {
        long[] position = replica.position();
        HeartbeatProto.Builder heartbeat = HeartbeatProto.newBuilder();
        contributors.forEach(each -> each.accept(heartbeat));
        heartbeat
                .setStateCapacity(memory.capacity())
                .setIndexFull(memory.isIndexFull())
                .setDigestIndex(position[0])
                .setDigest(position[1])
                .setAwayMillis(silentMillis);
        liveness.tell(heartbeat, state.settings().nodeDownTimeout().toNanos());
    }
}

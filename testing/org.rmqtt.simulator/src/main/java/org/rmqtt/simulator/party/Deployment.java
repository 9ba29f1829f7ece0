package org.rmqtt.simulator.party;

import java.time.Duration;
import java.util.List;
import org.rmqtt.core.cluster.ClusterSettings;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.SimCluster;

/**
 * Healthy nodes with equal disks, and the product's default limits.
 *
 * @param maxInflight the listener's {@code max_inflight}
 * @param retrySeconds the listener's {@code message_retry_interval}
 * @param fsyncMillis what an fsync of the journal takes, apart from its bytes
 */
record Deployment(int nodes, int maxInflight, int retrySeconds, int diskBytesPerSecond, int fsyncMillis) {
    /** The default share of the simulated heap. */
    private static final long MEMORY_BYTES = 200L << 20;

    private static final long JOURNAL_BYTES = 512L << 20;

    /** A message is written once on arrival, and may be written again by a move and by compaction. */
    private static final int WRITE_AMPLIFICATION = 3;

    /** About the size of a message's journal records without its payload. */
    private static final int RECORD_BYTES = 200;

    static Deployment draw(Dice dice) {
        return new Deployment(
                dice.pick(List.of(1, 3)),
                dice.oneIn(3) ? Magnitudes.between(dice, 1, 1000) : dice.pick(List.of(16, 64)),
                dice.pick(List.of(0, 20)),
                Magnitudes.between(dice, 200_000, dice.oneIn(2) ? 5_000_000 : 1_000_000_000),
                dice.oneIn(2) ? 0 : Magnitudes.between(dice, 1, 100));
    }

    SimCluster createCluster(long seed) {
        Duration downTimeout = ClusterSettings.DEFAULT.nodeDownTimeout();
        SimCluster cluster = new SimCluster(
                seed,
                new SimCluster.Settings(
                        nodes, downTimeout, MEMORY_BYTES, JOURNAL_BYTES, ReplicaPolicy.DEFAULT.forMembers(nodes)));
        cluster.network().setSpikes(false);
        return cluster;
    }

    void limitDisks(SimCluster cluster) {
        cluster.nodes().forEach(node -> {
            node.disk().volume().setSyncMillis(fsyncMillis);
            node.disk().volume().setBytesPerSecond(diskBytesPerSecond);
        });
    }

    /** The payload bytes that a run can afford: the simulated disks are in the heap. */
    int maxBytes() {
        return nodes == 1 ? 40 << 20 : 24 << 20;
    }

    /** The simulated time that a run can afford: an idle cluster still sends heartbeats. */
    int maxMillis() {
        return nodes == 1 ? 600_000 : 90_000;
    }

    /** An upper bound for committing one small message on all its replicas. */
    long commitMillis() {
        return 20 + 4L * fsyncMillis;
    }

    /** An upper bound for the time that one disk spends on some messages. */
    long diskMillis(long messages, long payloadBytes) {
        return 1000 * WRITE_AMPLIFICATION * (payloadBytes + messages * RECORD_BYTES) / diskBytesPerSecond;
    }
}

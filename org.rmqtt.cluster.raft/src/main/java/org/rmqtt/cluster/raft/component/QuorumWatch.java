package org.rmqtt.cluster.raft.component;

import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.server.RaftNode;
import org.rmqtt.cluster.raft.settings.RaftSettings;

/** Tells a lost quorum from a cluster that is starting or electing a leader. Confined to the thread of {@link ClusterNode}. */
final class QuorumWatch {
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private boolean hasHadLeader;
    private @Nullable Greetings round;
    private long roundStart;
    private String trouble = "";

    /** Empty unless the node has lost its leader, and fewer than a majority of the voters respond. */
    String check(RaftNode server, Identity identity, RaftSettings settings, PeerNetwork network) {
        if (server.leader() != 0) {
            hasHadLeader = true;
            round = null;
            trouble = "";
        } else if (hasHadLeader && (round == null || System.nanoTime() - roundStart >= ROUND_NANOS)) {
            if (round != null) {
                Set<Long> responding = round.answers().keySet();
                trouble = server.isQuorum(node -> node == identity.nodeId() || responding.contains(node))
                        ? ""
                        : "no leader is known, and no quorum is reachable";
            }
            round = Greetings.ask(identity, settings, network, ROUND_NANOS);
            roundStart = System.nanoTime();
        }
        return trouble;
    }
}

package org.rmqtt.cluster.raft.component;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.cluster.raft.formation.Greeting;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.settings.RaftSettings;

/**
 * Decides when a node with damaged Raft storage rejoins as a new peer: once the other nodes have a leader without it. That leader has every
 * committed entry. Until then the files stay in place, since they may be the best that is left. Confined to the thread of {@link ClusterNode}.
 */
final class StorageRepair {
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final String defect;
    private long nextRoundNanos;
    private @Nullable Greetings round;
    private boolean isBlocked;

    StorageRepair(String defect, RaftSettings settings) {
        this.defect = defect;
        // by then a leader whose quorum needs this node has stepped down
        nextRoundNanos = System.nanoTime() + 2 * settings.raft().timeoutMax().toNanos();
    }

    /** Asks the other nodes once a second; returns the identity with which to rejoin when one of them leads. */
    Optional<Identity> step(Identity own, RaftSettings settings, PeerNetwork network) {
        if (round == null && System.nanoTime() - nextRoundNanos >= 0) {
            nextRoundNanos = System.nanoTime() + ROUND_NANOS;
            round = Greetings.ask(own, settings, network, 3 * ROUND_NANOS);
        }
        if (round == null || round.isOpen()) {
            return Optional.empty();
        }
        Optional<Identity> leader = round.answers().values().stream()
                .filter(answer -> !answer.members().isEmpty())
                .map(Greeting::identity)
                .filter(other -> own.cluster().equals(other.cluster()))
                .findAny();
        round = null;
        isBlocked = leader.isEmpty();
        return leader.map(other -> Identity.fresh(own.nodeId()).in(other.cluster(), other.founders()));
    }

    /** Whether the other nodes have been asked, and none of them leads. */
    boolean isBlocked() {
        return isBlocked;
    }

    /** The defect, and what the operator can do. */
    String status() {
        String status = "Raft storage is damaged: " + defect
                + ". This node does not vote, and is repaired automatically when the other nodes have a quorum without it";
        return isBlocked
                ? status
                        + ". No leader is reachable: start all other nodes. If no quorum of intact nodes exists, as in a cluster of one or"
                        + " two, preserve the storage directories of all nodes and run `rmqttd cluster recover --yes-lose-uncommitted`"
                        + " on an intact node, or on this node if there is none"
                : status;
    }
}

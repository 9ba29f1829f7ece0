package org.rmqtt.simulator;

import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.InboxPlace;

/** Keeps the faults of a run within what the cluster promises to survive: one lost disk at a time. */
final class FaultBudget {
    private final SimCluster cluster;
    private final Timeline timeline;

    /** The sessions that have not had two complete replicas since the last disk was lost. */
    private final Set<String> degraded = new TreeSet<>();

    /** The sessions whose inbox outlives them. It gets no new replica, so a lost disk is never repaired for it. */
    private final Set<String> ending = new TreeSet<>();

    private BooleanSupplier isDiskRepaired = () -> true;
    private long lostDisk;

    FaultBudget(SimCluster cluster, Timeline timeline) {
        this.timeline = timeline;
        this.cluster = cluster;
        cluster.log().onCommit(this::expectSalvages);
        cluster.log().onCommit(command -> updateDegraded());
    }

    /** A member of a shared group will end with a backlog. */
    void expectHandover(String clientId) {
        ending.add(clientId);
    }

    /** A new replica is named before it has the backlog, which may be on one disk until the backfill ends. */
    private void updateDegraded() {
        if (isDiskRepaired()) {
            degraded.removeIf(clientId -> {
                InboxPlace place = place(clientId);
                return place == null
                        ? !ending.contains(clientId)
                        : place.copies().size() > 1 && !place.isBackfilling();
            });
        } else {
            degradeAll();
        }
    }

    private void degradeAll() {
        degraded.addAll(ending);
        cluster.log().state().clients().stream()
                .filter(client -> client.inbox() != null)
                .forEach(client -> degraded.add(client.clientId()));
    }

    /**
     * A session that begins while the node with the lost disk is the only one up has no other replica. Nothing is acknowledged for it
     * until it has, but the broker rightly reports that it continues with untrusted records, or that it has none.
     */
    private void expectSalvages(Command command) {
        switch (command) {
            case Command.Claim claim
            when !isDiskRepaired() -> {
                InboxPlace place = place(claim.clientId());
                if (place != null && place.isAsBegun() && place.copies().equals(List.of(lostDisk))) {
                    cluster.expectSalvage(claim.clientId(), true);
                }
            }
            case Command.Keep keep -> {
                for (Command.Inbox inbox : keep.inboxes()) {
                    InboxPlace place = place(inbox.clientId());
                    if (place != null && place.copies().size() > 1) {
                        cluster.expectSalvage(inbox.clientId(), false);
                    }
                }
            }
            default -> {}
        }
    }

    private InboxPlace place(String clientId) {
        ClientRecord client = cluster.log().state().client(clientId);
        return client == null ? null : client.inbox();
    }

    /** The kinds for which a node without a cluster has no remedy, given the other kinds of its run. */
    static Set<FaultKind> beyondOneNode(Collection<FaultKind> swarm) {
        Set<FaultKind> kinds = EnumSet.of(FaultKind.WIPE, FaultKind.ROT, FaultKind.MEMBERSHIP);
        if (swarm.stream()
                .anyMatch(
                        Set.of(FaultKind.CRASH, FaultKind.POWER, FaultKind.FULL_DISK, FaultKind.FAILING_FSYNC)
                                ::contains)) {
            kinds.add(FaultKind.STORAGE_UNLOAD);
        }
        return kinds;
    }

    /** Whether a node may lose its disk, or go on without it; if so, no other may until that is repaired.
     *
     * @param isIntact whether the disk is only away, and so is repaired when it is back
     */
    boolean takeDisk(SimNode node, boolean isIntact) {
        boolean isRedundant = cluster.settings().policy().minReplicas()
                        >= Math.min(2, cluster.nodes().size())
                && cluster.log().state().copies().keySet().stream().allMatch(nodes -> nodes.size() > 1);
        updateDegraded();
        if (!node.isReady() || !isRedundant || !isDiskRepaired.getAsBoolean() || !degraded.isEmpty()) {
            return false;
        }
        cluster.expectDamage();
        lostDisk = node.id();
        degradeAll();
        timeline.add(Timeline.Event.DISK_LOSS, node.id());
        long store = store(node);
        SimProcess process = node.process();
        isDiskRepaired = () -> store(node) != store
                || isIntact
                        && node.process() == process
                        && node.isReady()
                        && node.disk().isHealthy()
                        && node.hasJournal()
                        && node.broker().nodeDelivery().journal().hasRoom();
        return true;
    }

    boolean isDiskRepaired() {
        return isDiskRepaired.getAsBoolean();
    }

    private long store(SimNode node) {
        return cluster.log().state().with(state -> state.store(node.id()));
    }
}

package org.rmqtt.core.cluster;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.rmqtt.api.broker.ZoneReport;
import org.rmqtt.api.cluster.LogStatus.Member;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.Zones;

/**
 * Computes what the loss of each zone would cause. Pure.
 *
 * @param replicas how many sessions each set of nodes stores
 * @param backlogs the same for the backlogs that are still being copied from these nodes. Any one of them may be the only one with a part, because a
 *     donor may have been a replica that was not complete yet
 */
record ZoneRisks(
        Zones zones,
        List<Member> members,
        Set<Long> up,
        Map<Set<Long>, Integer> replicas,
        Map<Set<Long>, Integer> backlogs,
        ReplicaPolicy policy) {
    private static final int SAFE_ZONES = 3;

    /** Call it while nothing is applied. */
    static ZoneRisks of(BrokerState state, List<Member> members, ReplicaPolicy policy) {
        Map<Set<Long>, Integer> backlogs = new HashMap<>();
        if (state.backfilling() > 0 && !state.zones().labels().isEmpty()) {
            for (ClientRecord client : state.clients()) {
                InboxPlace place = client.inbox();
                if (place != null && place.isBackfilling()) {
                    backlogs.merge(
                            place.donors().stream().map(InboxPlace.Donor::node).collect(toSet()), 1, Integer::sum);
                }
            }
        }
        Set<Long> up = state.nodes().stream().map(NodeRef::id).collect(toSet());
        return new ZoneRisks(state.zones(), members, up, state.copies(), backlogs, policy);
    }

    ZoneReport report() {
        Map<String, List<Long>> byZone =
                members.stream().map(Member::nodeId).sorted().collect(groupingBy(zones::of, TreeMap::new, toList()));
        if (Set.of("").containsAll(byZone.keySet())) {
            return ZoneReport.NONE;
        }
        List<Long> voters =
                members.stream().filter(Member::voting).map(Member::nodeId).toList();
        List<ZoneReport.Zone> all = new ArrayList<>();
        byZone.forEach((name, nodes) -> all.add(new ZoneReport.Zone(
                name, nodes, nodes.stream().filter(voters::contains).toList(), risks(nodes, voters))));
        return new ZoneReport(all, warning(byZone, voters.size()));
    }

    private List<String> risks(List<Long> lost, List<Long> voters) {
        List<String> risks = new ArrayList<>();
        long votes = survivors(voters, lost);
        if (2 * votes <= voters.size()) {
            risks.add("the quorum would be lost: " + votes + " of " + voters.size() + " voters would remain");
        }
        long nodes = survivors(up, lost);
        if (nodes < policy.minReplicas()) {
            risks.add("publishers would wait: fewer nodes than min_replicas would remain");
        }
        long sessions = count(replicas, lost, holders -> survivors(holders, lost) == 0);
        if (sessions > 0) {
            risks.add("sessions without a replica online in another zone: " + sessions);
        }
        long copied = count(backlogs, lost, donors -> true);
        if (copied > 0) {
            risks.add("backlogs that are still being copied from this zone: " + copied);
        }
        return risks;
    }

    private long survivors(Collection<Long> nodes, List<Long> lost) {
        return nodes.stream()
                .filter(node -> up.contains(node) && !lost.contains(node))
                .count();
    }

    private static long count(Map<Set<Long>, Integer> holders, List<Long> lost, Predicate<Set<Long>> isExposed) {
        return holders.entrySet().stream()
                .filter(each -> each.getKey().stream().anyMatch(lost::contains) && isExposed.test(each.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    private String warning(Map<String, List<Long>> byZone, int voters) {
        if (byZone.containsKey("")) {
            return "nodes " + byZone.get("") + " have no node.zone, and count as one zone";
        } else if (byZone.size() == 1) {
            return "all nodes are in one zone";
        } else if (byZone.size() < SAFE_ZONES) {
            return "with two zones, one has at least half of the voters. If it is lost, the data survives, but the cluster"
                    + " stops until you run rmqttd cluster recover. Add a node in a third zone";
        } else if (voters < SAFE_ZONES) {
            return "fewer than three nodes vote, so the cluster stops if a voter's zone is lost";
        }
        return policy.minReplicas() < 2
                ? "with min_replicas = 1, messages that were acknowledged during a failure may be in one zone only"
                : "";
    }
}

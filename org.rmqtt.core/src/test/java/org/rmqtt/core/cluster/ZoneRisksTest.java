package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.ZoneReport;
import org.rmqtt.api.cluster.LogStatus.Member;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.state.Zones;

/** Six nodes in three zones, of which 1, 2 and 3 vote. */
class ZoneRisksTest {
    private final Map<Long, String> labels =
            new HashMap<>(Map.of(1L, "a", 2L, "b", 3L, "c", 4L, "a", 5L, "b", 6L, "c"));
    private final Set<Long> up = new HashSet<>(labels.keySet());
    private final List<Member> members =
            up.stream().map(node -> new Member(node, "", node <= 3)).toList();
    private final Map<Set<Long>, Integer> replicas = new HashMap<>(Map.of(Set.of(4L, 5L), 7));
    private final Map<Set<Long>, Integer> backlogs = new HashMap<>();

    private ZoneReport report() {
        return new ZoneRisks(new Zones(labels), members, up, replicas, backlogs, ReplicaPolicy.DEFAULT).report();
    }

    private Map<String, List<String>> risks() {
        return report().zones().stream()
                .filter(zone -> !zone.canBeLost())
                .collect(Collectors.toMap(ZoneReport.Zone::name, ZoneReport.Zone::risks));
    }

    @Test
    void aSpreadClusterCanLoseEachZone() {
        assertThat(report().zones())
                .hasSize(3)
                .startsWith(new ZoneReport.Zone("a", List.of(1L, 4L), List.of(1L), List.of()));
        assertThat(risks()).isEmpty();
        assertThat(report().warning()).isEmpty();
    }

    @Test
    void aNodeThatIsDownExposesTheOtherZones() {
        up.remove(5L);
        assertThat(risks()).isEqualTo(Map.of("a", List.of("sessions without a replica online in another zone: 7")));
        up.remove(2L);
        assertThat(risks()).containsOnlyKeys("a", "c");
        assertThat(risks().get("c")).containsExactly("the quorum would be lost: 1 of 3 voters would remain");
    }

    @Test
    void aBacklogCountsForTheZoneOfEachDonor() {
        backlogs.put(Set.of(2L, 3L, 6L), 2);
        List<String> risk = List.of("backlogs that are still being copied from this zone: 2");
        assertThat(risks()).isEqualTo(Map.of("b", risk, "c", risk));
    }

    @Test
    void twoZonesAndMissingLabelsGetAWarning() {
        labels.replaceAll((node, zone) -> zone.replace('c', 'a'));
        assertThat(report().warning()).startsWith("with two zones");
        assertThat(risks()).containsOnlyKeys("a");
        labels.remove(6L);
        assertThat(report().warning()).startsWith("nodes [6] have no node.zone");
        labels.clear();
        assertThat(report()).isEqualTo(ZoneReport.NONE);
    }
}

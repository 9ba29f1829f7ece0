package org.rmqtt.core.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.Zones;
import org.rmqtt.test.support.Seeds;

class PlacementTest {
    private static final int CASES = 3000;
    private static final long PRIMARY = 1;

    /** Up to eight nodes in up to four zones, of which some are unreachable, and an inbox on any of them. */
    private record Case(Placement placement, String clientId, InboxPlace place) {
        static Case draw(Random random) {
            List<Long> all = new ArrayList<>(
                    LongStream.rangeClosed(1, random.nextInt(2, 9)).boxed().toList());
            int zoneCount = random.nextInt(1, 5);
            Map<Long, String> labels = new HashMap<>();
            all.forEach(node -> labels.put(node, "z" + random.nextInt(zoneCount)));
            Set<Long> reachable = new TreeSet<>(all);
            reachable.removeIf(node -> node != PRIMARY && random.nextInt(6) == 0);
            Collections.shuffle(all, random);
            List<Long> copies = all.subList(0, Math.min(all.size(), random.nextInt(1, 4)));
            ReplicaPolicy policy = new ReplicaPolicy(random.nextInt(2, 5), 2);
            return new Case(
                    new Placement(PRIMARY, reachable, new Zones(labels), ClusterCapacity.AVAILABLE, policy),
                    "client" + random.nextInt(),
                    new InboxPlace(1, 1, 1, copies));
        }

        Set<Long> next() {
            return placement.replicas(clientId, place, false);
        }

        Case after() {
            return new Case(placement, clientId, new InboxPlace(1, 1, 1, List.copyOf(next())));
        }

        long zonesOf(Set<Long> nodes) {
            return nodes.stream().map(placement.zones()::of).distinct().count();
        }
    }

    private static void forAll(Consumer<Case> property) {
        Random random = new Random(Seeds.first());
        for (int i = 0; i < CASES; i++) {
            property.accept(Case.draw(random));
        }
    }

    @Test
    void theReplicasAreInAsManyZonesAsPossible() {
        forAll(each -> {
            Set<Long> next = each.next();
            assertThat(next).contains(PRIMARY).isSubsetOf(each.placement.nodes());
            assertThat(each.zonesOf(next))
                    .as("%s", each)
                    .isEqualTo(Math.min(next.size(), each.zonesOf(each.placement.nodes())));
        });
    }

    @Test
    void twoStepsReachAllReplicasWhichThenStay() {
        forAll(each -> {
            Case settled = each.after().after();
            assertThat(settled.place.copies())
                    .hasSize(Math.min(
                            each.placement.policy().replicas(),
                            each.placement.nodes().size()));
            assertThat(settled.next()).as("%s", each).containsExactlyInAnyOrderElementsOf(settled.place.copies());
        });
    }

    @Test
    void zonesChangeNeitherTheNumberOfReplicasNorAChoiceThatIsSpreadAlready() {
        forAll(each -> {
            Set<Long> plain = each.placement.withoutZones().replicas(each.clientId, each.place, false);
            assertThat(each.next()).hasSameSizeAs(plain);
            if (each.zonesOf(plain) == plain.size()) {
                assertThat(each.next()).as("%s", each).isEqualTo(plain);
            }
        });
    }

    @Test
    void aFullZoneIsNotWaitedFor() {
        Zones zones = new Zones(Map.of(1L, "a", 2L, "a", 3L, "b"));
        ClusterCapacity full =
                new ClusterCapacity(1, Map.of(1L, Capacity.AVAILABLE, 2L, Capacity.AVAILABLE, 3L, Capacity.FULL), 2);
        Placement healthy =
                new Placement(1, Set.of(1L, 2L, 3L), zones, ClusterCapacity.AVAILABLE, ReplicaPolicy.DEFAULT);
        Placement degraded = new Placement(1, healthy.nodes(), zones, full, ReplicaPolicy.DEFAULT);

        assertThat(healthy.spansZones(Set.of(1L, 2L))).isFalse();
        assertThat(degraded.spansZones(Set.of(1L, 2L))).isTrue();
        assertThat(degraded.replicas("c", new InboxPlace(1, 1, 1, List.of(1L)), true))
                .containsExactly(1L, 2L);
    }

    @Test
    void aPrimaryGivesOnlyToNodesWithClearlyFewerSessions() {
        Random random = new Random(Seeds.first());
        forAll(each -> {
            Map<Long, Integer> load = new HashMap<>();
            each.placement.nodes().forEach(node -> load.put(node, random.nextInt(1000)));
            int own = load.get(PRIMARY);
            Map<Long, Integer> surplus = each.placement.surplus(load, 100);
            load.forEach((node, sessions) -> {
                assertThat(surplus.containsKey(node)).isEqualTo(own - sessions > 100);
                int moved = surplus.getOrDefault(node, 0);
                assertThat(moved == 0 || sessions + moved <= own - moved).isTrue();
            });
        });
    }
}

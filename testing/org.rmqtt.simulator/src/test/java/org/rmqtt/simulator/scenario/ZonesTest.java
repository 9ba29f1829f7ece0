package org.rmqtt.simulator.scenario;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.broker.ZoneReport;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.cluster.replication.ReplicaPlacement;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.state.Command;

/** The placement of replicas and offline sessions. {@code run/simulate --zones} destroys zones at random moments. */
class ZonesTest extends ClusterScenario {
    private void label(String... zones) {
        for (int i = 0; i < zones.length; i++) {
            cluster.node(i + 1).setZone(zones[i]);
        }
    }

    private List<SimClient> sleepers(int count, int nodes) {
        List<SimClient> all = IntStream.range(0, count)
                .mapToObj(i -> new SimClient(cluster, "device" + i, false))
                .toList();
        for (int i = 0; i < count; i++) {
            all.get(i).subscribe("t/" + i, QoS.AT_LEAST_ONCE);
            all.get(i).connect(cluster.node(i % nodes + 1));
        }
        settle();
        until("all have subscribed", () -> all.stream().allMatch(SimClient::isQuiet));
        all.forEach(SimClient::disconnect);
        settle();
        return all;
    }

    private Map<Long, Integer> owned() {
        Map<Long, Integer> owned = new TreeMap<>();
        cluster.log().state().clients().stream()
                .filter(client -> client.clientId().startsWith("device"))
                .forEach(client -> owned.merge(client.owner().id(), 1, Integer::sum));
        return owned;
    }

    private long sessionsOnlyOn(Long... nodes) {
        return cluster.log().state().copies().entrySet().stream()
                .filter(each -> List.of(nodes).containsAll(each.getKey()))
                .mapToLong(Map.Entry::getValue)
                .sum();
    }

    @Test
    void aChangedLabelIsRepairedAtABoundedRate() {
        create(1, SimCluster.Settings.of(3));
        label("a", "b", "a");
        cluster.start();
        int count = ReplicaPlacement.REPAIRS_PER_ROUND + 100;
        sleepers(count, 1);
        assertThat(sessionsOnlyOn(1L, 3L)).isZero();

        label("a", "a", "b");
        until("the zones are announced", () -> cluster.log().state().zones().equals(Map.of(1L, "a", 2L, "a", 3L, "b")));
        cluster.scheduler().runFor(200);
        assertThat(await(runtime(3).zones()).zones().get(0).risks())
                .anyMatch(risk -> risk.startsWith("sessions without"));
        long before = sessionsOnlyOn(1L, 2L);
        until("the repair has begun", () -> sessionsOnlyOn(1L, 2L) < before);
        cluster.scheduler().runFor(500);
        assertThat(sessionsOnlyOn(1L, 2L)).isGreaterThanOrEqualTo(100);

        until("the repair has ended", () -> sessionsOnlyOn(1L, 2L) == 0);
        ZoneReport report = await(runtime(3).zones());
        assertThat(report.warning()).startsWith("with two zones");
        assertThat(report.zones()).map(ZoneReport.Zone::canBeLost).containsExactly(false, true);
    }

    @Test
    void aRetainedMessageIsAcknowledgedOnlyWhenASecondZoneHasIt() {
        create(1, SimCluster.Settings.of(3));
        label("a", "a", "b");
        cluster.start();
        SimClient publisher = clean("publisher", 1);
        settle();
        List<Long> synced = new ArrayList<>();
        cluster.node(3).disk().setSlow(1000);
        cluster.node(3).disk().onDurable(bytes -> {
            if (new String(bytes, ISO_8859_1).contains("precious")) {
                synced.add(3L);
            }
        });

        publisher.publish(new SimClient.Published("r", "precious", QoS.AT_LEAST_ONCE, true, 0));
        until("it is acknowledged", publisher::isQuiet);

        cluster.node(3).disk().settle();
        assertThat(synced).isNotEmpty();
    }

    @Test
    void aRestartedNodeGetsItsShareOfTheOfflineSessionsWithTheirMessages() {
        create(1, SimCluster.Settings.of(3)).start();
        List<SimClient> devices = sleepers(900, 3);
        SimClient publisher = clean("publisher", 1);
        IntStream.range(0, devices.size()).forEach(i -> publisher.publish("t/" + i, "m" + i, QoS.AT_LEAST_ONCE));
        until("the messages are queued", publisher::isQuiet);
        terminate(3);
        assertThat(owned()).doesNotContainKey(3L);

        cluster.node(3).start();
        until("node 3 is ready", () -> cluster.node(3).isReady());
        cluster.scheduler().runFor(15_000);

        assertThat(owned().values()).hasSize(3).allMatch(count -> count > 240 && count < 360);
        List<Command> later = new ArrayList<>();
        cluster.log().onCommit(later::add);
        cluster.scheduler().runFor(10_000);
        assertThat(later).noneMatch(Command.Promote.class::isInstance);
        cluster.node(1).kill();
        devices.forEach(device -> device.connect(cluster.node(3)));
        cluster.scheduler().runFor(15_000);
        IntStream.range(0, devices.size())
                .forEach(i -> assertThat(devices.get(i).received()).containsExactly("m" + i));
    }
}

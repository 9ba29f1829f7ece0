package org.rmqtt.bench.neighbors;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;

/** Troublemakers that load the command log, the applier, the routing table and the index of retained messages. */
@SuppressWarnings("FutureReturnValueIgnored") // A failed request shows as missing work.
final class SubscribeTrouble {
    private static final int OVERLAP_LEVELS = 13;

    private SubscribeTrouble() {}

    static Runnable plainLoop(Scenario scenario) throws IOException {
        return scenario.flood(subscribes(1, "cmd/7"), Packets.SUBACK);
    }

    static Runnable churn(Scenario scenario) throws IOException {
        return scenario.flood(
                Packets.series(
                        Packets.MAX_PACKET_ID - 1,
                        id -> id % 2 == 1
                                ? Packets.subscribe(id, 1, List.of("reply/" + id))
                                : Packets.unsubscribe(id, "reply/" + (id - 1))),
                Packets.UNSUBACK);
    }

    /** Each filter takes 20 bytes of the packet. */
    static Runnable largePacket(Scenario scenario) throws IOException {
        List<String> filters = filters(49_990, i -> "device/" + (100_000 + i) + "/cmd");
        byte[] packet = Packets.subscribe(1, 1, filters);
        Device device = scenario.device();
        return () -> {
            device.onPacket(Packets.SUBACK, () -> scenario.count(filters.size()));
            device.send(packet);
        };
    }

    /** The last level of the topics varies, so that a cache of matches does not help. */
    static Runnable overlappingFilters(Scenario scenario) throws IOException {
        Device device = scenario.device();
        subscribe(scenario, device, overlapping());
        byte[] packets = Packets.series(
                10_000, i -> Packets.publish(i, Packets.QOS_0, "deep/" + "a/".repeat(OVERLAP_LEVELS) + i, new byte[1]));
        return () -> {
            device.onPacket(Packets.PUBLISH, scenario::count);
            device.flood(packets);
        };
    }

    /** A CONNECT with Clean Session discards a persistent session with many, overlapping and deep filters. */
    static Runnable sessionEnd(Scenario scenario) throws IOException {
        List<String> filters = new ArrayList<>(overlapping());
        filters.addAll(filters(1_000, i -> "deep/" + i + "/level".repeat(100)));
        filters.addAll(filters(100_000 - filters.size(), i -> "device/" + i + "/+/cmd"));
        Fleet fleet = scenario.fleet;
        subscribe(scenario, fleet.await(() -> fleet.connect(scenario.port(), scenario.persistent(0))), filters);
        return () -> fleet.connect(scenario.port(), Packets.connect(scenario.id(0)))
                .thenRun(() -> scenario.count(filters.size()));
    }

    /** Each filter is compared with all retained topics, and matches none. */
    static Runnable wildcardFilters(Scenario scenario) throws IOException {
        scenario.testbed.storeRetainedMessages();
        byte[] packets = Packets.series(1_000, id -> Packets.subscribe(id, 1, List.of("site/+/cmd" + id)));
        Device device = scenario.device();
        return () -> {
            device.onPacket(Packets.SUBACK, scenario::count);
            device.send(packets);
        };
    }

    static Runnable wildcardLoop(Scenario scenario) throws IOException {
        scenario.testbed.storeRetainedMessages();
        return scenario.flood(subscribes(1, "site/+/cmd7"), Packets.SUBACK);
    }

    static Runnable replayLoop(Scenario scenario) throws IOException {
        scenario.testbed.storeRetainedMessages();
        return scenario.flood(subscribes(0, "#"), Packets.PUBLISH);
    }

    private static byte[] subscribes(int qos, String filter) {
        return Packets.series(Packets.MAX_PACKET_ID, id -> Packets.subscribe(id, qos, List.of(filter)));
    }

    /** Every combination of {@code a} and {@code +}. */
    private static List<String> overlapping() {
        return filters(
                1 << OVERLAP_LEVELS,
                bits -> IntStream.range(0, OVERLAP_LEVELS)
                        .mapToObj(level -> ((bits >> level) & 1) == 0 ? "a" : "+")
                        .collect(Collectors.joining("/", "deep/", "/+")));
    }

    private static List<String> filters(int count, IntFunction<String> filter) {
        return IntStream.range(0, count).mapToObj(filter).toList();
    }

    private static void subscribe(Scenario scenario, Device device, List<String> filters) throws IOException {
        int perPacket = 1_000;
        scenario.fleet.awaitAll(
                (filters.size() + perPacket - 1) / perPacket,
                i -> device.subscribe(
                        0, filters.subList(i * perPacket, Math.min(filters.size(), (i + 1) * perPacket))));
    }
}

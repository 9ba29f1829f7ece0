package org.rmqtt.bench.neighbors;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;

/** Troublemakers that load the event loops, the lanes between nodes, the memory and the disk. */
final class PublishTrouble {
    private PublishTrouble() {}

    static Runnable tinyPackets(Scenario scenario) throws IOException {
        return scenario.flood(
                Packets.series(
                        100_000,
                        i -> i % 2 == 0 ? Packets.ping() : Packets.publish(i, Packets.QOS_0, "t", new byte[0])),
                Packets.PINGRESP);
    }

    /** In a cluster, the subscriber is on another node. */
    static Runnable pairFlood(Scenario scenario) throws IOException {
        return floodSubscribers(scenario, 1, 1, 1_000);
    }

    static Runnable fanOutFlood(Scenario scenario) throws IOException {
        return floodSubscribers(scenario, 1_000, 0, 64);
    }

    /** The deliveries are counted by their bytes, since decoding them would take as much CPU time as the broker needs to send them. */
    private static Runnable floodSubscribers(Scenario scenario, int count, int node, int payloadBytes)
            throws IOException {
        String topic = scenario.id(0);
        List<Device> subscribers = scenario.subscribers(count, node, 0, topic);
        byte[] message = Packets.publish(0, Packets.QOS_0, topic, new byte[payloadBytes]);
        byte[] packets = Packets.series(1_000, i -> message);
        Device publisher = scenario.device();
        AtomicLong received = new AtomicLong();
        return () -> {
            subscribers.forEach(subscriber -> subscriber.onBytes(bytes ->
                    scenario.count(received.addAndGet(bytes.readableBytes()) / message.length - scenario.work())));
            publisher.flood(packets);
        };
    }

    /** Each device reads a few kilobytes per second. */
    static Runnable slowDevices(Scenario scenario) throws IOException {
        Device publisher = scenario.device();
        scenario.fleet.execute(() -> scenario.fleet.receiveBuffer(4_096));
        List<Device> devices = scenario.subscribers(1_500, 0, 1, "firmware");
        byte[] packets = Packets.series(2, id -> Packets.publish(id, Packets.QOS_1, "firmware", new byte[500_000]));
        return () -> {
            for (Device device : devices) {
                device.channel().config().setAutoRead(false);
                device.onBytes(bytes -> scenario.count(bytes.readableBytes()));
            }
            scenario.fleet.every(
                    1_000, () -> devices.forEach(device -> device.channel().read()));
            publisher.send(packets);
        };
    }

    static Runnable retainedFlood(Scenario scenario) throws IOException {
        byte[] payload = new byte[200];
        return scenario.flood(
                Packets.series(
                        Packets.MAX_PACKET_ID,
                        id -> Packets.publish(id, Packets.QOS_1 | Packets.RETAIN, "sensor/" + id, payload)),
                Packets.PUBACK);
    }

    /** At most 1 GB, so that a long run does not fill the disk. */
    static Runnable offlineFlood(Scenario scenario) throws IOException {
        Fleet fleet = scenario.fleet;
        List<Device> subscribers = fleet.awaitAll(
                20,
                i -> fleet.connect(scenario.testbed.node(i).mqttPort, scenario.persistent(i))
                        .thenCompose(device -> device.subscribe(1, List.of("camera"))));
        fleet.execute(() -> subscribers.forEach(Device::disconnect));
        byte[] payload = new byte[100_000];
        byte[] packets = Packets.series(500, id -> Packets.publish(id, Packets.QOS_1, "camera", payload));
        Device publisher = scenario.device();
        return () -> {
            publisher.onPacket(Packets.PUBACK, scenario::count);
            publisher.flood(packets, 20);
        };
    }
}

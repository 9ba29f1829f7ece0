package org.rmqtt.bench.neighbors;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;

/** What a troublemaker works with: the brokers, its connections, and the count of what it got done. */
final class Scenario {
    final Testbed testbed;
    final Fleet fleet;

    private final String name;
    private final AtomicLong work = new AtomicLong();
    private final List<String> persistentIds = new ArrayList<>();

    Scenario(String name, Testbed testbed, Fleet fleet) {
        this.name = name;
        this.testbed = testbed;
        this.fleet = fleet;
    }

    /** The MQTT port of the troublemaker's node. */
    int port() {
        return testbed.node(0).mqttPort;
    }

    /** The id of one of its clients, which names the troublemaker in the broker's log. */
    String id(int index) {
        return name + "-" + index;
    }

    /** The CONNECT of a persistent session that is discarded after the measurement. */
    byte[] persistent(int index) {
        persistentIds.add(id(index));
        return Packets.connectPersistent(id(index));
    }

    /** Connects the main device. */
    Device device() throws IOException {
        return fleet.await(() -> fleet.connect(port(), Packets.connect(name)));
    }

    /** Connects subscribers with clean sessions to a node. */
    List<Device> subscribers(int count, int node, int qos, String filter) throws IOException {
        return fleet.awaitAll(
                count,
                i -> fleet.connect(testbed.node(node).mqttPort, Packets.connect(name + "-subscriber-" + i))
                        .thenCompose(device -> device.subscribe(qos, List.of(filter))));
    }

    /** Prepares the main device to send the packets in a loop, and counts the packets of one type that it receives. */
    Runnable flood(byte[] packets, int countedType) throws IOException {
        Device device = device();
        return () -> {
            device.onPacket(countedType, this::count);
            device.flood(packets);
        };
    }

    void count() {
        count(1);
    }

    void count(long amount) {
        work.addAndGet(amount);
    }

    long work() {
        return work.get();
    }

    void discardSessions() throws IOException {
        try (Fleet cleaner = new Fleet(Testbed.HOST)) {
            cleaner.awaitAll(persistentIds.size(), i -> cleaner.connect(port(), Packets.connect(persistentIds.get(i))));
        }
    }
}

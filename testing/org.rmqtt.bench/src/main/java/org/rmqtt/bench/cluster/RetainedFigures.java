package org.rmqtt.bench.cluster;

import static org.rmqtt.bench.cluster.ClusterFigures.say;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Random;

/** Stores more retained messages than fit in the heap, and checks every one after a transfer to an empty node and after restarts. */
final class RetainedFigures {
    private static final int PAYLOAD_BYTES = 4096;
    private static final int IN_FLIGHT = 2000;

    private final BenchCluster cluster;
    private final int count;
    private final byte[] content = new byte[PAYLOAD_BYTES];
    private long startNanos;

    RetainedFigures(BenchCluster cluster, int count) {
        this.cluster = cluster;
        this.count = count;
        new Random(1).nextBytes(content);
    }

    void run() throws IOException, InterruptedException {
        BenchNode first = cluster.nodes().get(0);
        BenchNode late = cluster.nodes().get(2);
        late.terminate();
        startNanos = System.nanoTime();
        publish(first);
        report("stored on two nodes");

        late.launch();
        cluster.awaitUp(late);
        report("the empty node 3 is ready");
        verify(late);

        first.terminate();
        first.launch();
        cluster.awaitUp(first);
        report("node 1 is ready after a graceful restart");

        cluster.nodes().forEach(BenchNode::kill);
        for (BenchNode node : cluster.nodes()) {
            node.launch();
        }
        for (BenchNode node : cluster.nodes()) {
            cluster.awaitUp(node);
        }
        report("all nodes are ready after kill -9");
        verify(first);
        for (BenchNode node : cluster.nodes()) {
            say("retained: live heap of node %d: %d MB", node.id, node.liveHeap() >> 20);
        }
    }

    private void report(String step) {
        long now = System.nanoTime();
        say("retained: %d messages, %s: %.1f s", count, step, (now - startNanos) / 1e9);
        startNanos = now;
    }

    private static String topic(int index) {
        return "device/" + index + "/state";
    }

    private byte[] payload(int index) {
        return ByteBuffer.wrap(content).putInt(0, index).array();
    }

    private void publish(BenchNode node) throws IOException {
        try (MqttClient client = MqttClient.connected(node.mqttPort, "retainer")) {
            for (int i = 0; i < count + IN_FLIGHT; i++) {
                if (i < count) {
                    client.retain(topic(i), payload(i));
                }
                if (i >= IN_FLIGHT) {
                    client.await(MqttClient.PUBACK);
                }
            }
        }
    }

    /** Fails with a read timeout if a message is missing. */
    private void verify(BenchNode node) throws IOException {
        BitSet seen = new BitSet();
        try (MqttClient client = MqttClient.connected(node.mqttPort, "reader")) {
            client.subscribe("device/#");
            for (int i = 0; i < count; i++) {
                MqttClient.Packet packet = client.await(MqttClient.PUBLISH);
                byte[] body = packet.body();
                int start = body.length - PAYLOAD_BYTES;
                int index = ByteBuffer.wrap(body).getInt(start);
                if (!packet.topic().equals(topic(index))
                        || seen.get(index)
                        || !Arrays.equals(body, start, body.length, payload(index), 0, PAYLOAD_BYTES)) {
                    throw new IOException(
                            "node " + node.id + " sent a wrong or duplicate message for " + packet.topic());
                }
                seen.set(index);
            }
        }
        report("a subscriber of node " + node.id + " has all");
    }
}

package org.rmqtt.bench.compare;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.bench.cluster.BenchCluster;
import org.rmqtt.bench.load.LoadRun;
import org.rmqtt.bench.load.LoadSettings;

/** Pairs of a publisher and a subscriber, on one node and between two nodes of three. */
final class PairWorkloads {
    private static final int PAIRS = 100;
    private static final int PAYLOAD = 64;
    private static final int WINDOW = 16;

    /** Each pair of a fleet exchanges one message per second. */
    private static final int FLEET = 2000;

    private PairWorkloads() {}

    /** Where subscribers and publishers connect, and whose CPU time counts. */
    record Target(int port, int publishPort, List<Long> pids) {
        static Target of(BrokerUnderTest.Running broker) {
            return new Target(broker.broker().port(), broker.broker().port(), List.of(broker.pid()));
        }

        static Target of(BenchCluster cluster) {
            return new Target(cluster.ports().get(1), cluster.ports().get(0), cluster.pids());
        }

        LoadRun saturate(int qos, int warmUp, int seconds) throws IOException {
            return load(PAIRS, qos, 0, warmUp, seconds);
        }

        LoadRun fleet(int warmUp, int seconds) throws IOException {
            return load(FLEET, 1, FLEET, warmUp, seconds);
        }

        private LoadRun load(int pairs, int qos, int rate, int warmUp, int seconds) throws IOException {
            return new LoadRun(new LoadSettings(
                    LoadSettings.Shape.PAIRS,
                    port,
                    publishPort,
                    pids,
                    pairs,
                    qos,
                    PAYLOAD,
                    WINDOW,
                    rate,
                    warmUp,
                    seconds));
        }
    }

    static Map<String, Double> qos2(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        Target target = Target.of(broker);
        LoadRun.Result persistent =
                target.saturate(2, warmUp, seconds).persistent().run();
        LoadRun.Result clean = target.saturate(2, warmUp, seconds).run();
        return new TreeMap<>(Map.of(
                "clean, per CPU-second",
                clean.perCpuSecond(),
                "persistent, per CPU-second",
                persistent.perCpuSecond(),
                "persistent, p50 ms",
                persistent.latency().getValueAtPercentile(50) / 1e6,
                "ratio of persistent to clean",
                persistent.perCpuSecond() / clean.perCpuSecond()));
    }

    static Map<String, Double> fleet(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        return Map.of(
                "messages per CPU-second",
                Target.of(broker).fleet(warmUp, seconds).run().perCpuSecond());
    }

    static Map<String, Double> clusterQos2(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        return threeAndOne(
                Target.of(broker.cluster()).saturate(2, warmUp, seconds),
                Target.of(broker).saturate(2, warmUp, seconds));
    }

    static Map<String, Double> clusterFleet(BrokerUnderTest.Running broker, int warmUp, int seconds)
            throws IOException {
        return threeAndOne(
                Target.of(broker.cluster()).fleet(warmUp, seconds),
                Target.of(broker).fleet(warmUp, seconds));
    }

    /** Runs the same load with persistent sessions on three nodes and on one. */
    private static Map<String, Double> threeAndOne(LoadRun onCluster, LoadRun onSingle) throws IOException {
        LoadRun.Result three = onCluster.persistent().run();
        LoadRun.Result one = onSingle.persistent().run();
        return new TreeMap<>(Map.of(
                "1 node, per CPU-second",
                one.perCpuSecond(),
                "3 nodes, per CPU-second",
                three.perCpuSecond(),
                "3 nodes, p50 ms",
                three.latency().getValueAtPercentile(50) / 1e6,
                "ratio of 3 nodes to 1",
                three.perCpuSecond() / one.perCpuSecond()));
    }
}

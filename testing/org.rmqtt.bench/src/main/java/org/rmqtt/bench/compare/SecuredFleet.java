package org.rmqtt.bench.compare;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.bench.load.SecuredLoad;

/**
 * The devices of a {@link SecuredLoad} connect to one node, report, lose the network, return, and lose their node. A single node is
 * restarted, and the node of a cluster is killed.
 */
record SecuredFleet(String javaOptions, int reportSeconds) {
    static final String NAME = "secured-fleet";
    static final List<String> PEERS = List.of("rmqtt", "mosquitto-ecdsa", "rmqtt-rsa", "mosquitto", "rmqtt-cluster");

    static final int DEVICES = 10_000;

    private interface Phase {
        void run() throws IOException;
    }

    /** Runs one round on one of {@link #PEERS}, on the files that the build in {@code tree} writes. */
    Map<String, Double> run(String peer, Path tree) throws IOException {
        try (SecuredSite site = new SecuredSite(tree, peer.equals("rmqtt-cluster") ? 3 : 1, DEVICES);
                SecuredLoad load = site.newLoad()) {
            site.use(peer, javaOptions);
            site.start();
            site.cpu().awaitIdle();
            return runPhases(site, load);
        }
    }

    private Map<String, Double> runPhases(SecuredSite site, SecuredLoad load) throws IOException {
        List<InetSocketAddress> nodes = site.addresses();
        List<InetSocketAddress> first = nodes.subList(0, 1);
        Map<String, Double> results = new LinkedHashMap<>();
        results.putAll(measure("new devices", site, DEVICES, () -> load.connect(first)));
        results.putAll(measure(
                "reports",
                site,
                DEVICES * reportSeconds,
                () -> load.report(nodes.get(nodes.size() - 1), reportSeconds)));
        load.loseNetwork();
        site.cpu().awaitIdle();
        results.putAll(measure("after an outage", site, DEVICES, () -> load.connect(first)));

        boolean isCluster = nodes.size() > 1;
        if (isCluster) {
            site.killFirstNode();
        } else {
            site.stop();
        }
        long lost = System.nanoTime();
        if (!isCluster) {
            site.start();
        }
        results.put("start, seconds", isCluster ? Double.NaN : (System.nanoTime() - lost) / 1e9);
        results.put("start, CPU-seconds", isCluster ? Double.NaN : site.cpu().seconds());
        results.putAll(measure(
                "after losing the node",
                site,
                DEVICES,
                () -> load.connect(isCluster ? nodes.subList(1, nodes.size()) : first)));
        return results;
    }

    private static Map<String, Double> measure(String name, SecuredSite site, int count, Phase phase)
            throws IOException {
        BrokerCpu cpu = site.cpu();
        double before = cpu.seconds();
        long start = System.nanoTime();
        phase.run();
        return new TreeMap<>(Map.of(
                name + ", seconds",
                (System.nanoTime() - start) / 1e9,
                name + ", per CPU-second",
                count / (cpu.seconds() - before)));
    }
}

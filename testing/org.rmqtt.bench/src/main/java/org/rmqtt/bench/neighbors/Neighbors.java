package org.rmqtt.bench.neighbors;

import io.netty.util.ResourceLeakDetector;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.JdkLoggerFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import picocli.CommandLine.Option;

/** The workload {@code neighbors} and its options: checks that no client can stall the others. */
public final class Neighbors {
    /** The name of the workload. */
    public static final String NAME = "neighbors";

    /** How long each troublemaker runs by default. */
    public static final int SECONDS = 3;

    @Option(
            names = "--troublemakers",
            split = ",",
            paramLabel = "NAME",
            description = "For neighbors: the troublemakers to run (default: all)")
    private List<String> names = List.of();

    @Option(
            names = "--nodes",
            split = ",",
            paramLabel = "COUNT",
            description = "For neighbors: the cluster sizes (default: 1,3)")
    private List<Integer> nodeCounts = List.of(1, 3);

    /** Measures those of {@code rmqtt} and {@code mosquitto} that are among the peers, prints the results, and returns whether they pass. */
    public boolean run(NeighborSettings settings, List<String> peers) throws IOException, InterruptedException {
        List<Troublemaker> troublemakers = Troublemaker.named(names);
        List<Topology> topologies = topologies(peers);
        InternalLoggerFactory.setDefaultFactory(JdkLoggerFactory.INSTANCE);
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        Report report = new Report();
        System.out.println(Report.header());
        for (Topology topology : topologies) {
            measure(
                    topology,
                    settings,
                    troublemakers.stream().filter(each -> each.runsOn(topology)).iterator(),
                    report);
        }
        System.out.println("\n" + report.summary());
        return report.hasPassed();
    }

    private List<Topology> topologies(List<String> peers) {
        if (nodeCounts.stream().anyMatch(count -> count < 1)) {
            throw new IllegalArgumentException("--nodes must be at least 1");
        }
        List<Topology> topologies = new ArrayList<>();
        if (peers.contains("rmqtt")) {
            nodeCounts.forEach(count -> topologies.add(new Topology(false, count)));
        }
        if (peers.contains("mosquitto") && nodeCounts.contains(1)) {
            if (Files.exists(BrokerSetup.MOSQUITTO)) {
                topologies.add(Topology.MOSQUITTO);
            } else {
                System.out.println("Skipping mosquitto: " + BrokerSetup.MOSQUITTO + " not found");
            }
        }
        if (topologies.isEmpty()) {
            throw new IllegalArgumentException(
                    "neighbors has no broker to measure; it supports rmqtt, and mosquitto on one node");
        }
        return topologies;
    }

    /** Warms the brokers up until the baseline is quiet, and returns that baseline. */
    private static Measurement warmUp(Testbed testbed) throws IOException, InterruptedException {
        for (int round = 1; ; round++) {
            new Trial(testbed, Troublemaker.WARM_UP).run(testbed.settings.warmUpSeconds() * testbed.nodes.size());
            Measurement baseline = new Trial(testbed, Troublemaker.QUIET).run(testbed.settings.seconds());
            if (round == Testbed.MAX_WARM_UPS || testbed.topology.isQuiet(baseline.waits())) {
                return baseline;
            }
        }
    }

    /** Replaces unhealthy brokers, so that the next troublemaker is not blamed for them. */
    private static void measure(
            Topology topology, NeighborSettings settings, Iterator<Troublemaker> remaining, Report report)
            throws IOException, InterruptedException {
        Measurement quiet = null;
        while (remaining.hasNext()) {
            try (Testbed testbed = new Testbed(topology, settings)) {
                testbed.start();
                Measurement baseline = warmUp(testbed);
                if (quiet == null) {
                    quiet = baseline;
                    System.out.println(report.add(topology, quiet, quiet.waits()));
                }
                Measurement measurement;
                do {
                    measurement = new Trial(testbed, remaining.next()).run(settings.seconds());
                    System.out.println(report.add(topology, measurement, quiet.waits()));
                } while (remaining.hasNext() && measurement.leavesBrokersHealthy());
            }
        }
    }
}

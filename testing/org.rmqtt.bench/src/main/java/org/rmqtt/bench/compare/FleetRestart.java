package org.rmqtt.bench.compare;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.bench.load.SecuredLoad;

/** The restart of a {@link SecuredFleet} on a single node, repeated on the same sessions. The broker runs only during a round. */
final class FleetRestart implements AutoCloseable {
    static final String NAME = "fleet-restart";
    static final List<String> PEERS = List.of("rmqtt", "mosquitto-ecdsa", "rmqtt-rsa", "mosquitto");

    private final SecuredSite site;
    private final SecuredLoad load;

    FleetRestart(String peer, Path tree, String javaOptions) throws IOException {
        site = new SecuredSite(tree, 1, SecuredFleet.DEVICES);
        site.use(peer, javaOptions);
        load = site.newLoad();
    }

    /** Starts the broker, connects all devices, and shuts the broker down. The first round creates the sessions. */
    Map<String, Double> run() throws IOException {
        long launched = System.nanoTime();
        site.start();
        long started = System.nanoTime();
        double startCpu = site.cpu().seconds();
        load.connect(site.addresses());
        Map<String, Double> results = new TreeMap<>(Map.of(
                "start, seconds",
                (started - launched) / 1e9,
                "start, CPU-seconds",
                startCpu,
                "all devices, seconds",
                (System.nanoTime() - started) / 1e9,
                "all devices, CPU-seconds",
                site.cpu().seconds() - startCpu));
        site.stop();
        return results;
    }

    @Override
    public void close() throws IOException {
        load.close();
        site.close();
    }
}

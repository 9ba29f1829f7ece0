package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;
import org.rmqtt.bench.load.ProcessFolders;
import org.rmqtt.test.support.process.ChildProcess;
import org.rmqtt.test.support.process.Commands;

/** Three nats-server processes whose MQTT sessions and messages have three replicas in JetStream. */
final class NatsCluster implements RunningCluster {
    private static final int NODES = 3;
    private static final long START_NANOS = TimeUnit.SECONDS.toNanos(60);
    private static final int CONNECT_MILLIS = 5000;
    private static final int RETRY_MILLIS = 200;
    private static final String CONFIGURATION = """
            server_name: node%d
            listen: 127.0.0.1:%d
            jetstream { store_dir: "%s", sync_interval: "%s" }
            cluster { name: bench, listen: 127.0.0.1:%d, routes: [%s] }
            mqtt { listen: 127.0.0.1:%d, stream_replicas: 3 }
            """;

    private final Path directory = Files.createTempDirectory("rmqtt-bench");
    private final List<Integer> ports = freePorts();
    private final List<ChildProcess> processes = new ArrayList<>();

    private NatsCluster() throws IOException {}

    /** The version of a server, such as 2.11.4. Fails for one before 2.10, which has no {@code sync_interval}. */
    static String version(String executable) throws IOException {
        String output =
                Commands.run(new ProcessBuilder(executable, "--version")).strip();
        Matcher version = Pattern.compile("v((\\d+)\\.(\\d+)\\S*)").matcher(output);
        if (!version.find() || (Integer.parseInt(version.group(2)) == 2 && Integer.parseInt(version.group(3)) < 10)) {
            throw new IOException("--nats-server must name nats-server 2.10 or later, but found: " + output);
        }
        return version.group(1);
    }

    /** Returns when each node accepts MQTT clients. {@code syncInterval} is a duration, or {@code always}. */
    static NatsCluster start(String executable, String syncInterval) throws IOException {
        NatsCluster cluster = new NatsCluster();
        try (Fleet fleet = new Fleet()) {
            cluster.launch(executable, syncInterval);
            for (int port : cluster.ports) {
                cluster.awaitReady(fleet, port);
            }
        } catch (IOException | RuntimeException e) {
            cluster.close();
            throw e;
        }
        return cluster;
    }

    private static List<Integer> freePorts() throws IOException {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < NODES; i++) {
            ports.add(BenchNode.freePort());
        }
        return ports;
    }

    private void launch(String executable, String syncInterval) throws IOException {
        List<Integer> routePorts = freePorts();
        String routes =
                routePorts.stream().map(port -> "nats://127.0.0.1:" + port).collect(Collectors.joining(", "));
        for (int i = 0; i < NODES; i++) {
            Path own = Files.createDirectory(directory.resolve("node" + i));
            Path file = Files.writeString(
                    own.resolve("nats.conf"),
                    CONFIGURATION.formatted(
                            i, BenchNode.freePort(), own, syncInterval, routePorts.get(i), routes, ports.get(i)));
            processes.add(new ChildProcess(new ProcessBuilder(executable, "--config", file.toString()), log()).start());
        }
    }

    private Path log() {
        return directory.resolve("nats.log");
    }

    /** The first CONNECT creates the streams, which fails until JetStream has elected a leader. */
    private void awaitReady(Fleet fleet, int port) throws IOException {
        long deadline = System.nanoTime() + START_NANOS;
        try {
            fleet.awaitWithoutDeadline(() -> fleet.retry(
                    RETRY_MILLIS,
                    () -> System.nanoTime() <= deadline && processes.stream().allMatch(ChildProcess::isAlive),
                    attempt -> fleet.withSocket(
                            port,
                            client -> client.timeout(CONNECT_MILLIS)
                                    .connect(Packets.connect("probe-" + port + "-" + attempt)))));
        } catch (IOException e) {
            throw new IOException("nats-server failed to start:\n" + Files.readString(log()), e);
        }
    }

    @Override
    public List<Integer> ports() {
        return ports;
    }

    @Override
    public List<Long> pids() {
        return processes.stream().map(ChildProcess::pid).toList();
    }

    @Override
    public void close() throws IOException {
        processes.forEach(ChildProcess::close);
        ProcessFolders.delete(directory);
    }
}

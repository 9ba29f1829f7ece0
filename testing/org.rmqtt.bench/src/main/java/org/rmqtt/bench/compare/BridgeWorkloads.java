package org.rmqtt.bench.compare;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.HdrHistogram.Histogram;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.bench.load.DurableLoad;
import org.rmqtt.bench.load.LoadSettings;
import org.rmqtt.bench.load.ProcessFolders;
import org.rmqtt.test.support.process.ChildProcess;
import org.rmqtt.test.support.process.Commands;

/** What a bridge costs beside a persistent session, and what one to a dead server does to local clients. */
final class BridgeWorkloads {
    private static final int PUBLISHERS = 100;
    private static final int MILLION = 1_000_000;
    private static final int FLOOD = 100_000;
    private static final int FAR_PORT = 22_183;
    private static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private BridgeWorkloads() {}

    private static DurableLoad load(BrokerUnderTest.Running broker, int sessions) throws IOException {
        return DurableWorkloads.load(broker, sessions, PUBLISHERS);
    }

    /** To a second broker of ours, by MQTT 5.0. */
    static Map<String, Double> mqtt(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        Path folder = Files.createTempDirectory(broker.broker().folder(), "far");
        Files.writeString(
                folder.resolve("far.toml"),
                "http.laddr = '127.0.0.1:0'\nlistener.tcp.external = {addr = '127.0.0.1:" + FAR_PORT
                        + "', allow_anonymous = true, max_inflight = 4096}\n");
        return compare(
                broker,
                ChildProcess.in(folder, broker.broker().command().get(0), "-f", "far.toml", "--data-dir", "data"),
                "mqtt",
                "mqtt_ver = 'v5'\nserver",
                warmUp,
                seconds);
    }

    /** To the Kafka that {@code .ci/servers kafka} has fetched, with all headers. */
    static Map<String, Double> kafka(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        Path jars = Path.of(
                System.getenv().getOrDefault("TEST_SERVERS", System.getenv("HOME") + "/.cache/rmqtt-servers"), "kafka");
        if (!Files.isDirectory(jars)) {
            System.out.println("Skipping Kafka: download it with .ci/servers kafka");
            return Map.of();
        }
        Path folder = Files.createTempDirectory(broker.broker().folder(), "kafka");
        Files.writeString(folder.resolve("kafka.properties"), """
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:%2$d
listeners=PLAINTEXT://127.0.0.1:%1$d,CONTROLLER://127.0.0.1:%2$d
controller.listener.names=CONTROLLER
log.dirs=data
""".formatted(FAR_PORT, FAR_PORT + 1));
        String java = Commands.jdkTool("java");
        ProcessBuilder format = new ProcessBuilder(java, "-cp", jars + "/*", "kafka.tools.StorageTool", "format");
        format.command().addAll(List.of("-t", "AAAAAAAAAAAAAAAAAAAAAQ", "-c", "kafka.properties"));
        Commands.run(format.directory(folder.toFile()));
        ChildProcess kafka = ChildProcess.in(
                folder, java, "-Xmx1g", "-XX:+UseSerialGC", "-cp", jars + "/*", "kafka.Kafka", "kafka.properties");
        Map<String, Double> figures = compare(broker, kafka, "kafka", "servers", warmUp, seconds);
        ProcessFolders.delete(folder);
        return figures;
    }

    private static Map<String, Double> compare(
            BrokerUnderTest.Running broker, ChildProcess far, String kind, String serverKey, int warmUp, int seconds)
            throws IOException {
        double bridged;
        far.start();
        try (DurableLoad load = load(broker, 0)) {
            begin(broker, kind, serverKey, load, "connected");
            bridged(broker, load, warmUp);
            bridged = bridged(broker, load, seconds);
            end(broker, kind);
        } finally {
            far.close();
        }
        double connected = DurableWorkloads.there(broker, warmUp, seconds)
                .values()
                .iterator()
                .next();
        stored(broker, warmUp);
        double stored = stored(broker, seconds);
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("bridged per CPU-second", bridged);
        figures.put("times sessions that store and fetch", bridged / stored);
        figures.put("times sessions that are connected", bridged / connected);
        return figures;
    }

    /** Until the other side has all. */
    private static double bridged(BrokerUnderTest.Running broker, DurableLoad load, int seconds) throws IOException {
        BrokerCpu cpu = new BrokerCpu(List.of(broker.pid()));
        double cpuBefore = cpu.seconds();
        long before = load.acknowledgements();
        load.publish(PUBLISHERS, Integer.MAX_VALUE, seconds);
        await(broker, "GET", "/bridges", answer -> answer.contains("\"sent\":" + load.acknowledgements() + ","));
        return (load.acknowledgements() - before) / (cpu.seconds() - cpuBefore);
    }

    private static double stored(BrokerUnderTest.Running broker, int seconds) throws IOException {
        try (DurableLoad load = load(broker, PUBLISHERS)) {
            return 1 / (1 / load.publish(PUBLISHERS, MILLION, seconds) + 1 / load.drain());
        }
    }

    /**
     * The latency of other clients beside a flood that goes into the queue of a bridge, and beside the same flood on topics that nobody
     * wants. The two take turns in short slices, so that what else happens on the machine falls on both alike.
     */
    static Map<String, Double> dead(BrokerUnderTest.Running broker, int warmUp, int seconds) throws IOException {
        Histogram without = new Histogram(3);
        Histogram with = new Histogram(3);
        double offered = Double.MAX_VALUE;
        try (DurableLoad unwanted = load(broker, 0);
                DurableLoad bridged = load(broker, 0)) {
            begin(broker, "mqtt", "server", bridged, "down");
            beside(broker, bridged, warmUp, new Histogram(3));
            for (int i = 0; i < seconds; i++) {
                beside(broker, unwanted, 1, without);
                offered = Math.min(offered, beside(broker, bridged, 1, with));
            }
            end(broker, "mqtt");
        }
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("offered each second, at least", offered);
        figures.put("p99 ms without the bridge", without.getValueAtPercentile(99) / 1e6);
        figures.put("p99 ms with it", with.getValueAtPercentile(99) / 1e6);
        figures.put("times", (double) with.getValueAtPercentile(99) / without.getValueAtPercentile(99));
        return figures;
    }

    /** Gives how many messages a second were offered; the flood has run for a second when the latency begins to count. */
    private static double beside(BrokerUnderTest.Running broker, DurableLoad load, int seconds, Histogram latency)
            throws IOException {
        CompletableFuture<Double> flood = CompletableFuture.supplyAsync(() -> {
            try {
                return load.offer(10, FLOOD, 1 + seconds);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        LoadSettings pairs = new LoadSettings(LoadSettings.Shape.PAIRS, 10, 1, 64, 16, 500);
        latency.add(broker.run(pairs, 1, seconds).latency());
        return flood.join();
    }

    static Path file(BrokerUnderTest.Running broker, String kind) {
        return broker.broker()
                .folder()
                .resolve(broker.broker().name() + "/plugins/rmqtt-bridge-egress-" + kind + ".toml");
    }

    private static void begin(
            BrokerUnderTest.Running broker, String kind, String serverKey, DurableLoad load, String state)
            throws IOException {
        Files.writeString(file(broker, kind), """
[[bridges]]
enable = true
%s = '127.0.0.1:%d'
reconnect_interval = '1s'
queue.max_messages = 20_000_000
entries = [{local.topic_filter = '%s', remote.topic = 'bench'}]
""".formatted(serverKey, FAR_PORT, load.filter()));
        await(broker, "GET", "/bridges", answer -> answer.contains('"' + state + '"'));
        await(broker, "GET", "/subscriptions", answer -> answer.contains(load.filter()));
    }

    static void end(BrokerUnderTest.Running broker, String kind) throws IOException {
        await(broker, "DELETE", "/bridges/rmqtt-bridge-egress-" + kind + "/default/queue", "{\"dropped\":0}"::equals);
        Files.writeString(file(broker, kind), "# none\n");
        await(broker, "GET", "/clients", answer -> !answer.contains("$rmqtt/feed"));
        broker.settle();
    }

    /** The previous release generates none, and needs none. */
    private static String adminToken(BrokerUnderTest broker) throws IOException {
        Path file = Path.of(broker.command().get(broker.command().indexOf("--data-dir") + 1), "admin-token");
        return Files.exists(file) ? Files.readString(file).strip() : "none";
    }

    static void await(BrokerUnderTest.Running broker, String method, String path, Predicate<String> wanted)
            throws IOException {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        while (true) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(
                            "http://127.0.0.1:" + (broker.broker().port() + Brokers.HTTP_PORTS) + "/api/v1" + path))
                    .header("Authorization", "Bearer " + adminToken(broker.broker()))
                    .method(method, HttpRequest.BodyPublishers.noBody())
                    .build();
            String answer = HTTP.sendAsync(request, HttpResponse.BodyHandlers.ofString())
                    .handle((response, failure) -> response == null
                            ? failure.toString()
                            : response.body().strip())
                    .join();
            if (wanted.test(answer)) {
                return;
            }
            if (System.nanoTime() - deadline > 0) {
                throw new IOException(path + " is still " + answer);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(200));
        }
    }
}

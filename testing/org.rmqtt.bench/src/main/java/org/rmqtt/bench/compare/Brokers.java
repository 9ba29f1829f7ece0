package org.rmqtt.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The brokers that are compared, each with a configuration that drops nothing. */
final class Brokers {
    private static final int FIRST_PORT = 21_883;
    private static final Path MOSQUITTO = Path.of("/usr/sbin/mosquitto");
    /** The HTTP port of a broker of ours is so much higher than that for MQTT. */
    static final int HTTP_PORTS = 100;

    /** Separates the variant from the source tree in the name of a baseline. */
    private static final String OF = " of ";

    /** The variants that a baseline runs too. */
    private static final Set<String> WITH_BASELINE =
            Set.of("rmqtt", "rmqtt-small", "rmqtt-cold", "rmqtt-new", "rmqtt-bridge", "rmqtt-queue");

    private static final Map<String, Map<String, String>> PLUGINS = Map.of(
            "rmqtt-bridge",
            Map.of("rmqtt-bridge-egress-mqtt", "", "rmqtt-bridge-egress-kafka", "", "rmqtt-bridge-egress-sql", ""),
            "rmqtt-queue",
            QueueWorkloads.PLUGINS);

    private final Path home;
    private final Path folder;
    private final String heap;
    private final TlsFiles tls;
    private int next = FIRST_PORT;

    /**
     * The brokers.
     *
     * @param home the root of the source tree
     * @param folder for what they write
     * @param heap options of those that run on a JVM, with blanks in between
     */
    Brokers(Path home, Path folder, String heap) {
        this.home = home;
        this.folder = folder;
        this.tls = new TlsFiles(folder);
        this.heap = heap.strip();
    }

    /** Those of these names; one that is not installed is left out with a word about it. */
    List<BrokerUnderTest> of(List<String> names) throws IOException {
        List<BrokerUnderTest> brokers = new ArrayList<>();
        if (names.stream().anyMatch(Brokers::hasTls)) {
            tls.make();
        }
        for (String name : names) {
            int port = next++;
            switch (name) {
                case "rmqtt" -> brokers.add(rmqtt(name, port, Map.of()));
                case "rmqtt-ram" ->
                    brokers.add(rmqtt(name, port, Map.of("rmqtt-session-storage", "storage.type = \"ram\"\n")));
                case "rmqtt-bridge" -> brokers.add(rmqtt(name, port, PLUGINS.get(name)));
                case "rmqtt-queue", "rmqtt-queue-512m" -> brokers.add(rmqtt(name, port, QueueWorkloads.PLUGINS));
                case "rmqtt-link-512m" ->
                    brokers.add(rmqtt(name, port, Map.of("rmqtt-link", "", "rmqtt-bridge-egress-mqtt", "")));
                case "rmqtt-rewrite" -> brokers.add(rmqtt(name, port, Map.of("rmqtt-topic-rewrite", rewrites())));
                case "rmqtt-acl" -> brokers.add(rmqtt(name, port, Map.of("rmqtt-acl", rules())));
                case "rmqtt-tls", "rmqtt-small", "rmqtt-cold", "rmqtt-new", "rmqtt-transports" ->
                    brokers.add(rmqtt(name, port, Map.of()));
                case "rmqtt-equipped" ->
                    brokers.add(rmqtt(
                            name, port, Map.of("rmqtt-acl", rules(), "rmqtt-bridge-egress-mqtt", idleBridge(port))));
                case "mosquitto", "mosquitto-disk", "mosquitto-tls" -> {
                    if (Files.exists(MOSQUITTO)) {
                        brokers.add(mosquitto(name, port));
                    } else {
                        System.out.println("Skipping " + name + ": " + MOSQUITTO + " not found");
                    }
                }
                default -> throw new IllegalArgumentException("unknown broker " + name);
            }
        }
        return brokers;
    }

    /** The variants among these names that have a baseline, as another source tree has built them. */
    List<BrokerUnderTest> baselines(Path otherHome, List<String> names) throws IOException {
        List<BrokerUnderTest> brokers = new ArrayList<>();
        for (String name : names) {
            if (WITH_BASELINE.contains(name)) {
                brokers.add(
                        rmqtt(otherHome, baselineName(name, otherHome), next++, PLUGINS.getOrDefault(name, Map.of())));
            }
        }
        return brokers;
    }

    static String baselineName(String variant, Path tree) {
        return variant + OF + tree.getFileName();
    }

    /** The name of a broker, without the source tree if it is a baseline. */
    static String variant(String name) {
        return name.split(OF, 2)[0];
    }

    private static boolean hasTls(String name) {
        return name.endsWith("-tls");
    }

    private BrokerUnderTest rmqtt(String name, int port, Map<String, String> plugins) throws IOException {
        return rmqtt(home, name, port, plugins);
    }

    private BrokerUnderTest rmqtt(Path root, String name, int port, Map<String, String> plugins) throws IOException {
        Path own = Files.createDirectories(folder.resolve(name));
        for (Map.Entry<String, String> plugin : plugins.entrySet()) {
            Files.writeString(
                    Files.createDirectories(own.resolve("plugins")).resolve(plugin.getKey() + ".toml"),
                    plugin.getValue());
        }
        Path file = own.resolve("rmqtt.toml");
        Files.writeString(
                file,
                """
                listener.tcp.external.addr = "127.0.0.1:%d"
                listener.tcp.external.allow_anonymous = true
                listener.tcp.external.max_inflight = 64
                listener.tcp.external.max_mqueue_len = 100_000
                listener.tcp.external.message_expiry_interval = "0"
                listener.tcp.external.max_packet_size = "16MB"
                http.laddr = "127.0.0.1:%d"
                plugins.default_startups = %s
                """.formatted(
                                        port,
                                        port + HTTP_PORTS,
                                        plugins.keySet().stream()
                                                .map(plugin -> '"' + plugin + '"')
                                                .toList())
                        + listeners(name, kind -> """
                listener.tls.%s = {addr = "127.0.0.1:%d", allow_anonymous = true, max_inflight = 64, message_expiry_interval = "0", \
                cert = '%s', key = '%s', cross_certificate = %b}
                """.formatted(
                                        kind.name().toLowerCase(Locale.ROOT),
                                        kind.port(port),
                                        tls.certificate(kind),
                                        tls.key(kind),
                                        kind.wantsClient)));
        if (name.equals("rmqtt-transports")) {
            tls.make();
            Files.writeString(file, TransportWorkload.listeners(port, tls), StandardOpenOption.APPEND);
        }
        boolean isSmall = variant(name).equals("rmqtt-small");
        List<String> command = new ArrayList<>(isSmall ? List.of("taskset", "-c", "0") : List.of());
        command.addAll(List.of(
                root.resolve("run/rmqttd").toString(),
                "-f",
                file.toString(),
                "--data-dir",
                own.resolve("data").toString()));
        Map<String, String> environment = new HashMap<>(Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "RMQTT_MACHINE",
                isSmall ? "small" : "",
                "RMQTT_JAVA_OPTS",
                isSmall ? "-XX:MaxRAM=1g -XX:MaxRAMPercentage=25" : heap));
        if (name.endsWith("-512m")) {
            environment.put("RMQTT_JAVA_OPTS", "-Xmx512m");
        }
        if (Set.of("rmqtt-cold", "rmqtt-new").contains(variant(name))) {
            environment.put("RMQTT_CLASS_ARCHIVE", "");
        }
        return new BrokerUnderTest(name, command, environment, port, folder, root);
    }

    private BrokerUnderTest mosquitto(String name, int port) throws IOException {
        Path file = folder.resolve(name + ".conf");
        Files.writeString(
                file,
                """
                listener %d 127.0.0.1
                allow_anonymous true
                max_queued_messages 0
                max_inflight_messages 0
                set_tcp_nodelay true
                user %s
                persistence %b
                persistence_location %s/
                """.formatted(port, System.getProperty("user.name"), name.endsWith("-disk"), folder)
                        + listeners(name, kind -> """
                listener %d 127.0.0.1
                certfile %s
                keyfile %s
                cafile %2$s
                require_certificate %b
                """.formatted(
                                        kind.port(port), tls.certificate(kind), tls.key(kind), kind.wantsClient)));
        return new BrokerUnderTest(
                name, List.of(MOSQUITTO.toString(), "-c", file.toString()), Map.of(), port, folder, null);
    }

    /** The TLS listeners of a broker, if it is to have any. */
    private static String listeners(String name, Function<TlsFiles.Kind, String> each) {
        return hasTls(name) ? Stream.of(TlsFiles.Kind.values()).map(each).collect(Collectors.joining()) : "";
    }

    /** A hundred rules about every client, of which the last one allows the load. */
    private static String rules() {
        return IntStream.range(1, 100)
                .mapToObj(i -> "[\"deny\", \"all\", \"pubsub\", [\"bench/%c/closed/" + i + "/#\"]],\n")
                .collect(Collectors.joining("", "rules = [\n", "[\"allow\", \"all\"]]\n"));
    }

    /** A bridge that is connected, to the broker itself, and whose topics the load does not use. */
    private static String idleBridge(int port) {
        return """
               [[bridges]]
               enable = true
               server = '127.0.0.1:%d'
               reconnect_interval = '1s'
               entries = [{local.topic_filter = 'bench/bridged/#', remote.topic = 'far'}]
               """.formatted(port);
    }

    /** Rules that begin like the topics of the load, and touch none. */
    private static String rewrites() {
        return IntStream.range(0, 100)
                .mapToObj(i -> "{action = 'all', source_topic_filter = 'bench/+/old" + i + "', dest_topic = 'new'},\n")
                .collect(Collectors.joining("", "rules = [\n", "]\n"));
    }
}

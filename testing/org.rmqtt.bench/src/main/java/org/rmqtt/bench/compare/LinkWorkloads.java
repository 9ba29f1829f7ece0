package org.rmqtt.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.rmqtt.bench.cluster.LinkProxy;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.bench.load.Device;
import org.rmqtt.bench.load.DurableLoad;
import org.rmqtt.bench.load.Fleet;
import org.rmqtt.bench.load.Packets;
import org.rmqtt.bench.load.Requests;

/** Links between the broker under test and a second one. */
final class LinkWorkloads {

    /** Of the secret {@code bench}. */
    private static final String SECRET_HASH = "1b32c28cb38c05480eccc1bd60ff97029b57a05c96718b96dad7e9d84894f549";

    private static final String LINK = "rmqtt-link";
    private static final String BRIDGE = "rmqtt-bridge-egress-mqtt";
    private static final int FAR_PORT = 22_184;
    private static final int PUBLISHERS = 100;
    private static final int WINDOW = 64;
    private static final int TOPICS = 1000;
    private static final int OTHER_FILTERS = 100_000;
    private static final int FILTERS_OF_LINK = 9000;
    private static final int FILTERS_PER_PACKET = 1000;
    private static final int SAMPLES = 10;
    private static final int PROBE_MILLIS = 10;
    private static final int BACKLOG = 3000;
    private static final int SPOKES = 200;
    private static final int FILTERS_PER_SPOKE = 100;
    private static final int MESSAGES_PER_SPOKE = 100;
    private static final Duration ROUND_TRIP = Duration.ofMillis(100);
    private static final long MEGABIT = 125_000;
    private static final byte[] PAYLOAD = new byte[64];

    private LinkWorkloads() {}

    /** Messages per CPU-second of both brokers, over a link and over an MQTT 5.0 bridge with the same window and the same subscriber. */
    static Map<String, Double> throughput(BrokerUnderTest.Running near, int warmUp, int seconds) throws IOException {
        try (BrokerUnderTest.Running far = startFar(near, grant("l", "#", "none"));
                Fleet fleet = new Fleet()) {
            double[] rates = new double[2];
            for (int i = 0; i < 2 * rates.length; i++) {
                boolean isLink = i % 2 == 0;
                try (DurableLoad load = DurableWorkloads.load(near, 0, PUBLISHERS)) {
                    Device reader = connect(fleet, far, "reader" + i);
                    fleet.await(() -> reader.subscribe(0, List.of(load.filter())));
                    String bridge =
                            "[[bridges]]\nenable = true\nname = 'b%d'\nmqtt_ver = 'v5'\nserver = '127.0.0.1:%d'\ntopics = ['%s out 1']\n";
                    configure(
                            near,
                            isLink ? LINK : BRIDGE,
                            (isLink ? link("l", FAR_PORT, "none", "#") : bridge.formatted(i, FAR_PORT, load.filter()))
                                    + "queue.max_messages = 20_000_000\n");
                    awaitFilter(near, load.filter());
                    BrokerCpu cpu = new BrokerCpu(List.of(near.pid(), far.pid()));
                    double before = cpu.seconds();
                    load.publish(PUBLISHERS, Integer.MAX_VALUE, i < rates.length ? warmUp : seconds);
                    BridgeWorkloads.await(
                            near,
                            "GET",
                            "/bridges",
                            answer -> answer.contains("\"sent\":" + load.acknowledgements() + ","));
                    rates[i % 2] = load.acknowledgements() / (cpu.seconds() - before);
                    configure(near, isLink ? LINK : BRIDGE, "# none\n");
                    BridgeWorkloads.await(near, "GET", "/bridges", "[]"::equals);
                }
            }
            Map<String, Double> results = new LinkedHashMap<>();
            results.put("link, per CPU-second", rates[0]);
            results.put("bridge, per CPU-second", rates[1]);
            results.put("times the bridge", rates[0] / rates[1]);
            return results;
        }
    }

    /** What crosses at a round trip of 100 ms, and how soon a new subscription takes effect. */
    static Map<String, Double> interest(BrokerUnderTest.Running near, int warmUp, int seconds) throws IOException {

        try (BrokerUnderTest.Running far =
                        startFar(near, grant("fast", "fast/#", "fast/#") + grant("slow", "slow/#", "slow/#"));
                LinkProxy fast = new LinkProxy(ROUND_TRIP);
                LinkProxy slow = new LinkProxy(ROUND_TRIP, MEGABIT);
                Fleet fleet = new Fleet()) {
            configure(
                    near,
                    LINK,
                    link("fast", fast.open(FAR_PORT), "fast/#", "fast/#")
                            + link("slow", slow.open(FAR_PORT), "slow/#", "slow/#"));
            Map<String, Double> results = new LinkedHashMap<>();
            results.put("% of the bytes cross for 1 % of the topics", crossingPercent(fleet, near, far, fast));
            results.put("ms to subscribe at the acceptor, 1 Mbit/s, backlog", besideBacklog(fleet, far, near));
            results.put("ms to subscribe at the dialer, 1 Mbit/s, backlog", besideBacklog(fleet, near, far));
            results.put("ms to the first message at the acceptor, 100,000 filters", besideFilters(fleet, far, near));
            results.put("ms to the first message at the dialer, 100,000 filters", besideFilters(fleet, near, far));
            configure(near, LINK, "# none\n");
            return results;
        }
    }

    private static double crossingPercent(
            Fleet fleet, BrokerUnderTest.Running near, BrokerUnderTest.Running far, LinkProxy proxy)
            throws IOException {
        Device reader = connect(fleet, far, "reader");
        Device publisher = connect(fleet, near, "publisher");
        List<String> filters = numbered("fast/topic/", 0, TOPICS / 100);
        fleet.await(() -> reader.subscribe(1, filters));
        awaitFilter(near, filters.get(filters.size() - 1));
        int messages = 50 * TOPICS;
        long before = proxy.uploadedBytes();
        CompletableFuture<Device> arrived = fleet.start(() -> reader.receive(messages / 100, (topic, payload) -> {}));
        fleet.await(() -> Requests.pipeline(
                WINDOW, i -> i < messages, i -> publisher.publish("fast/topic/" + i % TOPICS, false, PAYLOAD)));
        Requests.join(arrived);
        long published = numbered("fast/topic/", 0, TOPICS).stream()
                .mapToLong(topic -> Packets.publish(1, Packets.QOS_1, topic, PAYLOAD).length)
                .sum();
        return 100.0 * (proxy.uploadedBytes() - before) * TOPICS / (published * messages);
    }

    /** The longest time until the other side has a new filter, while the line in its direction carries a backlog. */
    private static double besideBacklog(Fleet fleet, BrokerUnderTest.Running here, BrokerUnderTest.Running there)
            throws IOException {
        String root = "slow/" + here.pid();
        Device reader = connect(fleet, there, "backlog");
        Device client = connect(fleet, here, "client");
        fleet.await(() -> reader.subscribe(root + "/backlog"));
        awaitFilter(here, root + "/backlog");
        CompletableFuture<Device> drained = fleet.start(() -> reader.receive(BACKLOG, (topic, payload) -> {}));
        fleet.await(() -> Requests.pipeline(
                WINDOW, i -> i < BACKLOG, i -> client.publish(root + "/backlog", false, new byte[500])));
        long longest = 0;
        for (String filter : numbered(root + "/new/", 0, SAMPLES)) {
            long start = System.nanoTime();
            fleet.await(() -> client.subscribe(filter));
            awaitFilter(there, filter);
            longest = Math.max(longest, System.nanoTime() - start);
        }
        Requests.join(drained);
        return longest / 1e6;
    }

    /** The longest time from a SUBSCRIBE to the first message of the other side. The link stays just below {@code max_filters}, above which it has nothing to do. */
    private static double besideFilters(Fleet fleet, BrokerUnderTest.Running here, BrokerUnderTest.Running there)
            throws IOException {
        String root = "fast/" + here.pid();
        Device others = connect(fleet, here, "others");
        for (int from = 0; from < OTHER_FILTERS; from += FILTERS_PER_PACKET) {
            List<String> filters =
                    numbered((from < FILTERS_OF_LINK ? root : "local") + "/other/", from, from + FILTERS_PER_PACKET);
            fleet.await(() -> others.subscribe(1, filters));
        }
        Device publisher = connect(fleet, there, "prober");
        long longest = 0;
        for (int i = -SAMPLES; i < SAMPLES; i++) {
            String topic = root + "/new/" + i;
            Device reader = connect(fleet, here, "new" + i);
            long nanos = fleet.await(() -> Requests.timed(() -> {
                CompletableFuture<Device> first = reader.receive(1, (name, payload) -> {});
                return reader.subscribe(topic)
                        .thenCompose(subscribed -> Requests.repeat(
                                probe -> !first.isDone(),
                                probe -> publisher.publish(topic).thenCompose(sent -> fleet.delay(PROBE_MILLIS))));
            }));
            // the first ones wait until the other filters have crossed
            longest = i < 0 ? 0 : Math.max(longest, nanos);
        }
        return longest / 1e6;
    }

    /** The broker under test accepts 200 links, each with its own filters and traffic in both directions. One process dials them all. */
    static Map<String, Double> hub(BrokerUnderTest.Running hub, int warmUp, int seconds) throws IOException {
        List<String> names = numbered("s", 0, SPOKES);
        configure(
                hub,
                LINK,
                names.stream()
                        .map(name -> grant(name, "up/" + name + "/#", "down/" + name + "/#"))
                        .collect(Collectors.joining()));
        String links = names.stream()
                .map(name -> link(name, hub.broker().port(), "down/" + name + "/#", "up/" + name + "/#"))
                .collect(Collectors.joining());
        try (BrokerUnderTest.Running spokes = startFar(hub, links);
                Fleet fleet = new Fleet()) {
            Device atHub = connect(fleet, hub, "reader");
            Device atSpokes = connect(fleet, spokes, "reader");
            fleet.await(() -> atHub.subscribe("up/#"));
            for (String name : names) {
                fleet.await(() -> atSpokes.subscribe(1, numbered("down/" + name + "/", 0, FILTERS_PER_SPOKE)));
            }
            for (String name : names) {
                awaitFilter(spokes, "up/" + name + "/#");
                awaitFilter(hub, "down/" + name + "/" + (FILTERS_PER_SPOKE - 1));
            }
            exchange(fleet, connect(fleet, spokes, "publisher"), atHub, "up/s");
            exchange(fleet, connect(fleet, hub, "publisher"), atSpokes, "down/s");
            BridgeWorkloads.await(
                    hub, "GET", "/bridges", answer -> !answer.matches("(?s).*\"state\":\"(?!connected).*"));
            Map<String, Double> results = Map.of("live heap MB of the hub", hub.liveHeap() / (1 << 20));
            configure(hub, LINK, "# none\n");
            return results;
        }
    }

    private static void exchange(Fleet fleet, Device publisher, Device reader, String prefix) throws IOException {
        int messages = SPOKES * MESSAGES_PER_SPOKE;
        CompletableFuture<Device> arrived = fleet.start(() -> reader.receive(messages, (topic, payload) -> {}));
        fleet.await(() -> Requests.pipeline(
                WINDOW,
                i -> i < messages,
                i -> publisher.publish(prefix + i % SPOKES + "/" + (FILTERS_PER_SPOKE - 1), false, PAYLOAD)));
        Requests.join(arrived);
    }

    private static List<String> numbered(String prefix, int from, int to) {
        return IntStream.range(from, to).mapToObj(i -> prefix + i).toList();
    }

    private static Device connect(Fleet fleet, BrokerUnderTest.Running broker, String clientId) throws IOException {
        return fleet.await(() -> fleet.connect(broker.broker().port(), Packets.connect(clientId)));
    }

    private static void awaitFilter(BrokerUnderTest.Running broker, String filter) throws IOException {
        BridgeWorkloads.await(
                broker, "GET", "/subscriptions?topic=" + filter.replace("#", "%23"), answer -> answer.contains(filter));
    }

    private static String link(String name, int port, String in, String out) {
        return "[[links]]\nserver = '127.0.0.1:" + port + "'\nreconnect_interval = '1s'\npassword = 'bench'\n"
                + keys(name, in, out);
    }

    private static String grant(String name, String in, String out) {
        return "[[grants]]\nsecret_hash = 'sha256:" + SECRET_HASH + "'\n" + keys(name, in, out);
    }

    private static String keys(String name, String in, String out) {
        return "name = '%s'\nin = ['%s']\nout = ['%s']\n".formatted(name, in, out);
    }

    private static void configure(BrokerUnderTest.Running broker, String plugin, String toml) throws IOException {
        Files.writeString(BridgeWorkloads.file(broker, "mqtt").resolveSibling(plugin + ".toml"), toml);
    }

    private static BrokerUnderTest.Running startFar(BrokerUnderTest.Running near, String links) throws IOException {
        BrokerUnderTest same = near.broker();
        Path directory = Files.createTempDirectory(same.folder(), "far");
        Files.writeString(Files.createDirectory(directory.resolve("plugins")).resolve(LINK + ".toml"), links);
        Path file = Files.writeString(
                directory.resolve("rmqtt.toml"), """
                http.laddr = '127.0.0.1:%d'
                listener.tcp.external = {addr = '127.0.0.1:%d', allow_anonymous = true, max_inflight = 256, max_mqueue_len = 100_000}
                plugins.default_startups = ['rmqtt-link']
                """.formatted(FAR_PORT + Brokers.HTTP_PORTS, FAR_PORT));
        List<String> command = List.of(
                same.command().get(0),
                "-f",
                file.toString(),
                "--data-dir",
                directory.resolve("data").toString());
        return new BrokerUnderTest("far", command, same.environment(), FAR_PORT, directory, same.home()).start();
    }
}

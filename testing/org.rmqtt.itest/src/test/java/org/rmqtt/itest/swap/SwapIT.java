package org.rmqtt.itest.swap;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonElement;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.process.Commands;

/**
 * Plug-ins are started, reconfigured, updated and stopped under numbered QoS 1 traffic. No message is lost, no client is disconnected,
 * and no class loader or thread is left. The baseline is taken after a warm-up, which loads the libraries that plug-ins share.
 */
@Tag("long")
class SwapIT {
    private static final int CYCLES = Integer.getInteger("rmqtt.swap.cycles", 150);
    private static final int CLUSTER_CYCLES = Integer.getInteger("rmqtt.cluster.cycles", 3);
    private static final String API = "rmqtt-http-api";
    private static final String RAFT = "org.rmqtt.cluster.raft";

    /** Static fields of libraries hold up to two revisions for good: the first, in a stack trace, and the last to use a JDK cache. */
    private static final int WARM_UP = 2;

    /** A run of one round warms up only once. It allows for those second revisions, and still finds a leak that many plug-ins share. */
    private static final int LOADERS_AFTER_SHORT_WARM_UP = 8;

    /** A file for a heap dump after the last cycle, to find what holds a class loader. */
    private static final String HEAP_DUMP = System.getProperty("rmqtt.swap.heap.dump");

    /** The end of a shell response: EOT and the exit code. */
    private static final String SUCCESS = "\4" + "0";

    /** A class loader that only soft references hold is no leak. */
    private static final String CLEARS_SOFT_REFERENCES = "-XX:SoftRefLRUPolicyMSPerMB=0";

    /** Each footprint costs three JVM starts and a full collection. */
    private static final Duration FOOTPRINT_INTERVAL = Duration.ofSeconds(10);

    @TempDir
    Path directory;

    private BrokerProcess broker;
    private Api api;
    private NumberedTraffic traffic;

    @Test
    void everyShippedPluginIsSwappedOnOneNode() throws Exception {
        HttpServer sink = sink();
        try (ServerSocket dead = closingServer();
                BrokerProcess far = BrokerPool.broker().borrow()) {
            Map<String, SwapPlan> plans = SwapPlan.all(
                    "http://127.0.0.1:" + sink.getAddress().getPort() + "/",
                    "127.0.0.1:" + far.port(),
                    "127.0.0.1:" + dead.getLocalPort());
            try (BrokerProcess node = start(plans);
                    NumberedTraffic numbers = new NumberedTraffic(node.port())) {
                broker = node;
                api = new Api(node);
                traffic = numbers;
                swapAll(plans);
            }
        } finally {
            sink.stop(0);
        }
    }

    private BrokerProcess start(Map<String, SwapPlan> plans) throws IOException {
        Path files = Files.createDirectories(directory.resolve("node/config/plugins"));
        Files.createFile(files.resolveSibling("passwd"));
        for (Map.Entry<String, SwapPlan> plan : plans.entrySet()) {
            if (!plan.getValue().change().isEmpty()) {
                Files.writeString(
                        files.resolve(plan.getKey() + ".toml"), plan.getValue().file(0));
            }
        }
        Path jars = Files.createDirectory(directory.resolve("jars"));
        for (String bundle : List.of("org.rmqtt.auth.ldap", "org.rmqtt.auth.sql", "org.rmqtt.bridge.pulsar")) {
            Files.copy(BrokerProcess.bundle(bundle), jars.resolve(bundle + ".jar"));
        }
        return BrokerProcess.in(directory.resolve("node"))
                .arguments("--plugins-dir", jars.toString())
                .key("plugins.default_startups", "['" + API + "']")
                .jvm(CLEARS_SOFT_REFERENCES, "-Xmx512m")
                .start();
    }

    private void swapAll(Map<String, SwapPlan> plans) throws Exception {
        awaitState(API, "ACTIVE");
        List<String> names = api.get("/plugins/1").json().getAsJsonArray().asList().stream()
                .map(plugin -> plugin.getAsJsonObject().get("name").getAsString())
                .toList();
        assertThat(plans.keySet()).as("the plug-ins that SwapPlan configures").hasSameElementsAs(names);
        // whole rounds, because a refresh also discards the class loaders of stopped plug-ins
        int rounds = (CYCLES + names.size() - 1) / names.size();
        int warmUp = Math.min(WARM_UP, rounds);
        for (int round = 1; round <= warmUp; round++) {
            for (String name : names) {
                cycle(name, plans.get(name), round);
            }
        }
        Footprint before = baseline(broker).plusLoaders(warmUp < WARM_UP ? LOADERS_AFTER_SHORT_WARM_UP : 0);
        for (int round = 0; round < rounds; round++) {
            for (String name : names) {
                cycle(name, plans.get(name), warmUp + 1 + round);
            }
        }
        verify(broker, before, traffic, rounds * names.size());
    }

    /** Leaves the plug-in running or stopped, as it was. */
    private void cycle(String name, SwapPlan plan, int round) throws Exception {
        boolean wasRunning = state(name).equals("ACTIVE");
        if (!wasRunning) {
            turn(name, true);
        }
        if (!plan.change().isEmpty()) {
            int mark = broker.mark();
            broker.plugin(name, plan.file(round));
            broker.awaitLine(mark, line -> line.contains("Configuration reloaded after a file change"));
            traffic.awaitProgress("reconfiguring " + name);
        }
        if (plan.bundle() != null) {
            // until a refresh, the bundles that import from it hold on to its old revision
            shell(broker, "update " + plan.bundle());
            shell(broker, "refresh");
            awaitState(name, "ACTIVE");
            traffic.awaitProgress("updating " + name);
        }
        turn(name, false);
        if (wasRunning) {
            turn(name, true);
        }
    }

    private void turn(String name, boolean on) throws Exception {
        if (name.equals(API)) {
            shell(broker, (on ? "start" : "stop") + " org.rmqtt.http.api");
        } else {
            Api.Answer answer = api.call("PUT", "/plugins/1/" + name + (on ? "/load" : "/unload"), null);
            // the session storage persists the queues of all stopped bridges, which may outlast the request
            assertThat(answer.status()).as("%s: %s", name, answer.text()).isIn(200, 504);
        }
        awaitState(name, on ? "ACTIVE" : "STOPPED");
        traffic.awaitProgress((on ? "starting " : "stopping ") + name);
    }

    private void awaitState(String name, String wanted) {
        until(name + " is " + wanted, () -> state(name), wanted::equals);
    }

    private String state(String name) throws IOException, InterruptedException {
        Api.Answer answer = api.get("/plugins/1/" + name);
        if (answer.status() != 200) {
            return name.equals(API) ? "STOPPED" : answer.text();
        }
        JsonElement state = answer.object().get("state");
        return state.getAsString().equals("FAILED") ? answer.text() : state.getAsString();
    }

    @Test
    @Tag("soak")
    void theRaftPluginIsSwappedInAClusterOfThree() throws Exception {
        try (ClusterNodes nodes = new ClusterNodes(directory, 3)
                        .withoutFailureDetection()
                        .standAlone()
                        .detachingOnStop()
                        .startAll();
                NumberedTraffic numbers = new NumberedTraffic(nodes.port(1))) {
            nodes.startPlugin(2);
            nodes.startPlugin(3);
            for (int cycle = 0; cycle < WARM_UP; cycle++) {
                raftCycle(nodes, numbers);
            }
            Footprint before = baseline(nodes.node(1));
            for (int cycle = 0; cycle < CLUSTER_CYCLES; cycle++) {
                raftCycle(nodes, numbers);
            }
            verify(nodes.node(1), before, numbers, CLUSTER_CYCLES);
        }
    }

    private static void raftCycle(ClusterNodes nodes, NumberedTraffic numbers) throws Exception {
        nodes.mark(1);
        nodes.startPlugin(1);
        nodes.awaitMember(1);
        numbers.awaitProgress("joining");
        nodes.mark(1);
        shell(nodes.node(1), "update " + RAFT);
        nodes.await(1, "remains a cluster member");
        nodes.awaitMember(1);
        numbers.awaitProgress("updating");
        nodes.stopPlugin(1);
        nodes.await(1, "continues in standalone mode");
        numbers.awaitProgress("leaving");
    }

    private static Footprint baseline(BrokerProcess node) throws Exception {
        Footprint footprint = Footprint.of(node);
        assertThat(footprint.counts()).containsKeys("thread FelixStartLevel", Footprint.BUNDLE_LOADERS);
        return footprint;
    }

    private static void verify(BrokerProcess node, Footprint before, NumberedTraffic numbers, int cycles)
            throws Exception {
        int messages = numbers.finish();
        if (HEAP_DUMP != null) {
            Commands.jcmd(node.pid(), "GC.heap_dump " + HEAP_DUMP);
        }
        // idle threads time out, and Java's HTTP client stops its thread only after it has been collected
        Await.await("no class loader or thread is left")
                .pollInterval(FOOTPRINT_INTERVAL)
                .until(() -> Footprint.of(node).leaksSince(before), Map::isEmpty);
        System.out.println(cycles + " cycles, " + messages + " messages, bounded growth: "
                + Footprint.of(node).growthSince(before));
    }

    /** Speaks the protocol of {@code rmqttd shell}, whose JVM would take longer to start than a cycle takes. */
    private static void shell(BrokerProcess node, String command) throws IOException {
        List<String> portAndToken = Files.readAllLines(node.directory().resolve("data/shell"));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(portAndToken.get(0)))) {
            socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
            socket.getOutputStream().write((portAndToken.get(1) + "\n" + command + "\n").getBytes(UTF_8));
            socket.shutdownOutput();
            assertThat(socket.getInputStream()).asString(UTF_8).as(command).endsWith(SUCCESS);
        }
    }

    /** Accepts every request, and stores none. */
    private static HttpServer sink() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
                exchange.sendResponseHeaders(200, -1);
            }
        });
        server.start();
        return server;
    }

    /** Closes every connection, so that a bridge is swapped while its client library reconnects. */
    private static ServerSocket closingServer() throws IOException {
        ServerSocket server = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        Thread thread = new Thread(() -> {
            while (!server.isClosed()) {
                try {
                    server.accept().close();
                } catch (IOException closed) {
                    return;
                }
            }
        });
        thread.setDaemon(true);
        thread.start();
        return server;
    }
}

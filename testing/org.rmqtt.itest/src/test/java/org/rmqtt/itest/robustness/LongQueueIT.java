package org.rmqtt.itest.robustness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.load.HeavyLoad;
import org.rmqtt.test.support.process.Commands;

/** Ten million queued messages in a heap of 256 MB; {@code -Drmqtt.queue.messages} sets another count. It prints each node's live heap. */
@Tag("soak")
@HeavyLoad
class LongQueueIT {
    private static final int MESSAGES = Integer.getInteger("rmqtt.queue.messages", 10_000_000);
    private static final Duration LONG_TIMEOUT = Duration.ofMinutes(20);
    private static final Pattern HISTOGRAM_TOTAL = Pattern.compile("Total\\s+\\d+\\s+(\\d+)");

    /** With millions of messages, the optimizing compiler pays off. */
    private static final String[] FLAGS = {
        "-Xmx256m",
        "-Xmn85m",
        "-XX:+ExitOnOutOfMemoryError",
        "-XX:TieredStopAtLevel=" + (MESSAGES > 2_000_000 ? 4 : 1),
        "-XX:CICompilerCount=2"
    };

    private static final Map<String, String> KEYS = Map.of(
            "listener.tcp.external.max_mqueue_len", "2147483647",
            "listener.tcp.external.message_expiry_interval", "\"0\"",
            "listener.tcp.external.mqueue_rate_limit", "\"10000000,1s\"",
            "listener.tcp.external.max_inflight", Integer.toString(BulkClient.WINDOW));

    @TempDir
    Path directory;

    private final long startNanos = System.nanoTime();

    @Test
    void aQueueSurvivesACrash() throws Exception {
        fillAndCrash(List.of("offline"), MESSAGES);
        try (BrokerProcess broker = launch()) {
            awaitStarted(broker);
            report("restarted", broker, 1);
            drain(broker, 1, "offline", MESSAGES);
        }
    }

    @Test
    void queuesThatShareTheirMessagesSurviveACrashAndAreDeletedSeparately() throws Exception {
        fillAndCrash(List.of("offline", "deleted"), MESSAGES / 2);
        try (BrokerProcess broker = launch()) {
            awaitStarted(broker);
            report("restarted", broker, 1);
            new BulkClient(broker.port(), "deleted", true).close();
            drain(broker, 1, "offline", MESSAGES / 2);
            Await.until("the records are dropped", () -> gauge(broker, 1, "storage.records") < 100);
        }
    }

    @Test
    void aQueueSurvivesAFailover() throws Exception {
        try (ClusterNodes nodes = new ClusterNodes(directory, 3).jvm(FLAGS)) {
            KEYS.forEach(nodes::brokerKey);
            nodes.brokerKey("plugins.default_startups", "[\"rmqtt-cluster-raft\", \"rmqtt-http-api\"]")
                    .startAll();
            subscribe(nodes.port(1), "offline");
            publish(nodes.port(1), 0, MESSAGES);
            for (int node = 1; node <= 3; node++) {
                report("filled", nodes.node(node), node);
            }

            nodes.kill(1);
            publish(nodes.port(2), MESSAGES, MESSAGES + 1);
            report("failed over", nodes.node(2), 2);
            for (int node = 2; node <= 3; node++) {
                int id = node;
                BrokerProcess survivor = nodes.node(id);
                Await.await("the backlog is on both survivors")
                        .atMost(LONG_TIMEOUT)
                        .pollInterval(Duration.ofSeconds(1))
                        .until(() -> gauge(survivor, id, "storage.records") > MESSAGES);
                report("backfilled", survivor, id);
            }

            // whichever survivor is the primary, the session moves at least once
            new BulkClient(nodes.port(2), "offline", false).close();
            drain(nodes.node(3), 3, "offline", MESSAGES + 1);
        }
    }

    private BrokerProcess launch() throws IOException {
        BrokerProcess.Builder builder =
                BrokerProcess.in(directory).plugin("rmqtt-http-api", "").jvm(FLAGS);
        KEYS.forEach(builder::key);
        return builder.launch();
    }

    /** On a busy machine, the scan of the journal may outlast the fixture's timeout. */
    private static void awaitStarted(BrokerProcess broker) {
        Await.await("the broker has started")
                .atMost(LONG_TIMEOUT)
                .until(() -> !broker.isAlive() || broker.output().contains("Banner RMQTT"));
        assertThat(broker.isAlive()).as(broker.output()).isTrue();
    }

    private void fillAndCrash(List<String> sessions, int count) throws Exception {
        try (BrokerProcess broker = launch()) {
            awaitStarted(broker);
            for (String session : sessions) {
                subscribe(broker.port(), session);
            }
            report("empty", broker, 1);
            publish(broker.port(), 0, count);
            report("filled", broker, 1);
            ProcessHandle.of(broker.pid()).orElseThrow().destroyForcibly();
            broker.awaitExit();
        }
    }

    private static void subscribe(int port, String clientId) throws IOException {
        try (Peer peer = Peer.of(4, clientId).notClean().connect(port)) {
            assertThat(peer.subscribe(BulkClient.TOPIC, 1)).isOne();
            peer.disconnect();
        }
    }

    private static void publish(int port, int from, int to) throws IOException {
        try (BulkClient publisher = new BulkClient(port, "publisher" + from, true)) {
            publisher.publish(from, to);
        }
    }

    private void drain(BrokerProcess broker, int id, String clientId, int count) throws Exception {
        try (BulkClient client = new BulkClient(broker.port(), clientId, false)) {
            client.drain(count);
            report("drained", broker, id);
        }
    }

    private static long gauge(BrokerProcess broker, int id, String name) throws Exception {
        return new Api(broker)
                .get("/stats/" + id)
                .object()
                .getAsJsonObject("stats")
                .get(name)
                .getAsLong();
    }

    private void report(String phase, BrokerProcess broker, int id) throws Exception {
        Matcher total = HISTOGRAM_TOTAL.matcher(Commands.jcmd(broker.pid(), "GC.class_histogram"));
        assertThat(total.find()).as(broker.output()).isTrue();
        System.out.printf(
                "node %d %s after %d s: live heap %.1f MB, of which messages %.1f MB; index charged %.1f MB; journal %.0f MB%n",
                id,
                phase,
                Duration.ofNanos(System.nanoTime() - startNanos).toSeconds(),
                Long.parseLong(total.group(1)) / 1e6,
                gauge(broker, id, "memory.messages.used") / 1e6,
                gauge(broker, id, "memory.state.index") / 1e6,
                gauge(broker, id, "storage.bytes") / 1e6);
    }
}

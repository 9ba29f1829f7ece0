package org.rmqtt.itest.robustness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** A node is started with less heap than its stored subscriptions need. */
@Tag("soak")
class StoreTooLargeIT {

    private static final int SESSIONS = 300;

    enum Store {
        JOURNAL,
        RAFT_SNAPSHOT,
        RAFT_LOG
    }

    @TempDir
    Path directory;

    private String raft = "";

    private BrokerProcess.Builder node(String heap) {
        BrokerProcess.Builder node =
                BrokerProcess.in(directory).plugin("rmqtt-http-api", "").jvm(heap, "-XX:+ExitOnOutOfMemoryError");
        return raft.isEmpty() ? node : node.plugin("rmqtt-cluster-raft", raft);
    }

    private static void awaitReady(BrokerProcess node) {
        until("it is ready", () -> new Api(node).get("/health/ready").status() == 200);
    }

    @ParameterizedTest
    @EnumSource
    void theStartEndsWithTheHeapThatItNeeds(Store store) throws Exception {
        if (store != Store.JOURNAL) {
            raft = "node_grpc_addrs = ['1@127.0.0.1:%d']\nraft_peer_addrs = ['1@127.0.0.1:%d']\n"
                    .formatted(BrokerProcess.freePort(), BrokerProcess.freePort());
        }
        try (BrokerProcess large = node("-Xmx640m").start()) {
            awaitReady(large);
            for (int session = 0; session < SESSIONS; session++) {
                subscribe(large, session);
            }
            if (store == Store.RAFT_LOG) {
                ProcessHandle.of(large.pid()).orElseThrow().destroyForcibly();
                large.awaitExit();
            } else {
                large.terminate();
            }
        }

        String heap;
        try (BrokerProcess small = node("-Xmx72m").launch()) {
            assertThat(small.awaitExit()).as(small.output()).isEqualTo(78);
            heap = small.awaitLine(line -> line.contains("Startup aborted")).replaceFirst(".*(-Xmx\\d+m).*", "$1");
            assertThat(small.output()).doesNotContain("OutOfMemoryError");
        }
        assertThat(Files.readAllLines(BrokerProcess.root().resolve("run/rmqtt.service")))
                .contains("RestartPreventExitStatus=78");

        // the size of a log is not known before it is applied
        try (BrokerProcess named =
                node(store == Store.RAFT_LOG ? "-Xmx640m" : heap).start()) {
            awaitReady(named);
            assertThat(new Api(named)
                            .get("/stats/sum")
                            .object()
                            .getAsJsonObject("stats")
                            .get("subscriptions.count")
                            .getAsLong())
                    .isEqualTo(SESSIONS * 1000L);
        }
    }

    private static void subscribe(BrokerProcess node, int session) throws IOException {
        try (Peer client = Peer.of(5, "gateway" + session).resume().connect(node.port())) {
            String[] filters = IntStream.range(0, 1000)
                    .mapToObj(i -> "site/" + session + "/device/" + i + "/cmd/set")
                    .toArray(String[]::new);
            assertThat(client.subscribe(Props.none(), 1, filters)).containsOnly(1);
        }
    }
}

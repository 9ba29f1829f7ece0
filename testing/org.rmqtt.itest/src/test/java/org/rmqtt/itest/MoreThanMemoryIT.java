package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Peer;

/** Several times as many messages wait for absent clients as the heap has room for. */
@Tag("long")
class MoreThanMemoryIT {
    private static final int MESSAGES = 6000;
    private static final String PADDING = "-".repeat(10_000);

    @TempDir
    Path directory;

    private BrokerProcess start() throws IOException {
        return BrokerProcess.in(directory)
                .plugin("rmqtt-http-api", "")
                .key("listener.tcp.external.max_mqueue_len", "1_000_000")
                .jvm("-Xmx80m")
                .start();
    }

    private static void leave(int port, String clientId, int qos) throws IOException {
        try (Peer peer = Peer.of(5, clientId).resume().connect(port)) {
            peer.subscribe("data", qos);
            peer.disconnect();
        }
    }

    /** Takes messages up to a number, each once and in order. */
    private static void take(Peer peer, int from, int to) throws IOException {
        for (int i = from; i < to; i++) {
            Peer.Delivery delivery = peer.take();
            assertThat(delivery.text()).isEqualTo(i + PADDING);
        }
    }

    @Test
    void nothingIsDroppedAndAllIsThereAfterACrash() throws Exception {
        try (BrokerProcess first = start()) {
            leave(first.port(), "once", 1);
            leave(first.port(), "twice", 2);
            try (Client publisher = Client.clean("publisher", first.port())) {
                List<CompletableFuture<?>> acks = IntStream.range(0, MESSAGES)
                        .<CompletableFuture<?>>mapToObj(i -> publisher.send("data", i + PADDING, 1 + i % 2, false))
                        .toList();
                for (CompletableFuture<?> ack : acks) {
                    ack.get();
                }
            }
            JsonObject metrics = new Api(first).get("/metrics/sum").object().getAsJsonObject("metrics");
            assertThat(metrics.get("messages.dropped.memory").getAsLong()).isZero();
            try (Peer once = Peer.of(5, "once").resume().connect(first.port())) {
                take(once, 0, MESSAGES / 2);
            }
            ProcessHandle.of(first.pid()).orElseThrow().destroyForcibly();
            first.awaitExit();
        }
        try (BrokerProcess second = start();
                Peer once = Peer.of(5, "once").resume().connect(second.port());
                Peer twice = Peer.of(5, "twice").resume().connect(second.port())) {
            take(twice, 0, MESSAGES);
            twice.expectNothing();
            // what had been sent comes again if the disk did not have its acknowledgement yet
            int next = Integer.parseInt(once.take().text().replace("-", ""));
            assertThat(next).isBetween(MESSAGES / 4, MESSAGES / 2);
            take(once, next + 1, MESSAGES);
            once.expectNothing();
        }
    }
}

package org.rmqtt.itest.robustness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;

/** More connections than the process has file descriptors. */
@Tag("long")
class DescriptorLimitIT {
    private static final int LIMIT = 1024;

    @TempDir
    Path directory;

    private final List<Socket> sockets = new ArrayList<>();

    @AfterEach
    void closeSockets() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void theJournalAndTheApiKeepAReserve() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                        .by(List.of("sh", "-c", "ulimit -n " + LIMIT + " && exec \"$@\"", "sh"))
                        .key("listener.tcp.external.handshake_timeout", "\"5m\"")
                        .plugin("rmqtt-http-api", "")
                        .plugin("rmqtt-session-storage", "storage.disk.max_size = \"32MB\"")
                        .start();
                Peer publisher = Peer.of(5, "publisher").connect(broker.port())) {
            try (Peer offline = Peer.of(5, "offline").resume().connect(broker.port())) {
                offline.subscribe("images", 1);
                offline.disconnect();
            }
            for (int i = 0; i < 2 * LIMIT; i++) {
                sockets.add(new Socket(InetAddress.getLoopbackAddress(), broker.port()));
            }
            broker.awaitLine(line -> line.contains("the limit of 1024 file descriptors"));
            // several segments of the journal
            for (int i = 0; i < 20; i++) {
                publisher.publish("images", 1, i + "p".repeat(400_000));
            }
            Api api = new Api(broker);
            until("the alarm", () -> api.get("/alarms").object().toString().contains("of 1024 file descriptors"));
            closeSockets();
            until(
                    "the alarm ends",
                    () -> !api.get("/alarms").object().get("now").toString().contains("file descriptors"));
            try (Peer back = Peer.of(5, "offline").resume().connect(broker.port())) {
                for (int i = 0; i < 20; i++) {
                    assertThat(back.take().text()).startsWith(i + "p");
                }
            }
            assertThat(broker.output()).doesNotContain("Too many open files");
        }
    }
}

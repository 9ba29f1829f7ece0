package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.api.mqtt.QoS.AT_LEAST_ONCE;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.session.PersistentDrops;

class PersistentDropsTest {
    @TempDir
    Path data;

    private SingleNode node;
    private PersistentDrops drops;

    private void start(Path directory) throws IOException {
        node = new SingleNode(SystemEnvironment.INSTANCE, new MemoryJournal(Runnable::run), 64 << 20);
        drops = new PersistentDrops(SystemEnvironment.INSTANCE, node.broker.registry(), directory);
        drops.start();
    }

    @AfterEach
    void stop() {
        node.close();
        drops.close();
    }

    private void publishMalformed(String clientId) {
        TestClient client = TestClient.cleanV5(clientId);
        node.connect(client);
        client.publish("$delayed/soon/t", "m", AT_LEAST_ONCE);
        until("the message is refused", client::isQuiet);
    }

    private List<String> totals() {
        return node.broker.runtime().drops(0, 10).toCompletableFuture().join().stream()
                .map(view -> view.clientId() + "=" + view.total())
                .toList();
    }

    @Test
    void theRecordsOfSeveralProcessesAddUp() throws IOException {
        for (int i = 0; i < 2; i++) {
            start(data);
            publishMalformed("pump");
            stop();
        }
        start(data);
        assertThat(totals()).containsExactly("pump=2");
    }

    @Test
    void theRecordOfACurrentSessionSurvivesACrash(@TempDir Path crashed) throws IOException {
        start(data);
        publishMalformed("pump");
        until("the record is written", () -> Files.exists(data.resolve("drop-records")));
        Files.copy(data.resolve("drop-records"), crashed.resolve("drop-records"));
        stop();

        start(crashed);
        assertThat(totals()).containsExactly("pump=1");
    }
}

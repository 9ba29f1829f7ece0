package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.api.mqtt.QoS.AT_LEAST_ONCE;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;

/** What an MQTT 5.0 publisher sees of a journal without room. */
class StorageBackpressureTest {
    private final MemoryJournal journal = new MemoryJournal(Runnable::run);
    private final TestClient publisher = TestClient.cleanV5("publisher");
    private SingleNode node;

    @BeforeEach
    void start() throws IOException {
        node = new SingleNode(SystemEnvironment.INSTANCE, journal, 64 << 20);
        TestClient subscriber = new TestClient("subscriber");
        node.connect(subscriber);
        subscriber.subscribe("t", AT_LEAST_ONCE).join();
        node.connect(publisher);
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void publish(String text) {
        assertThat(publisher.publish("t", text, AT_LEAST_ONCE)).isTrue();
        until("PUBACK has arrived", publisher::isQuiet);
    }

    @Test
    void aWriteBacklogRejectsNothing() {
        journal.setBacklog(true);
        publish("during");
        journal.setBacklog(false);
        publish("after");

        assertThat(publisher.acknowledged()).containsExactly("during", "after");
    }

    @Test
    void aWriteBacklogDoesNotPauseALightPublisher() {
        journal.setBacklog(true);
        publish("first");
        publish("second");
        assertThat(publisher.acknowledged()).containsExactly("first", "second");
    }

    @Test
    void aFullDiskRejectsMessagesUntilThereIsSpace() {
        journal.setRoom(false);
        publish("during");
        journal.setRoom(true);
        publish("after");

        assertThat(publisher.acknowledged()).containsExactly("after");
    }
}

package org.rmqtt.core.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.topic.tree.TopicTrees;

/** A packet identifier is free for another message when the broker is sure to remember that, however often the client asks. */
class ReleaseTest {
    private final NettyLoops loops = new NettyLoops(1, "nio");
    private final Broker broker = new Broker(SystemEnvironment.INSTANCE, 1, loops, new TopicTrees());
    private final MemoryJournal disk = new MemoryJournal();

    @AfterEach
    void close() {
        loops.close();
    }

    private SessionLoop loop() {
        return loops.all().get(0);
    }

    /** Returns when the broker has answered what it has been told. */
    private void settle() {
        for (int i = 0; i < 10; i++) {
            CompletableFuture.runAsync(() -> {}, loop()::execute).join();
        }
    }

    private void writeUntil(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            disk.write();
            settle();
        }
    }

    @Test
    void aClientThatAsksAgainWaitsForTheDiskToo() throws Exception {
        broker.journal().use(disk);
        TestClient publisher = new TestClient("publisher");
        publisher.connect(broker, loop()).join();
        publisher.publish("two", "one", QoS.EXACTLY_ONCE);
        settle();
        writeUntil(() -> !publisher.acknowledged().isEmpty());
        settle();
        assertThat(publisher.isQuiet()).isFalse();
        publisher.lose(true);
        settle();
        // only a full disk lets the CONNACK pass without a write
        disk.setRoom(false);
        publisher.connect(broker, loop()).get(1, TimeUnit.MINUTES);
        settle();
        assertThat(publisher.isQuiet()).isFalse();
        disk.setRoom(true);
        writeUntil(publisher::isQuiet);
    }

    /** The journal may write between any two steps. */
    @Test
    void aCrashMayLeaveAMessageBesideTheRecordThatItsClientHasIt() throws Exception {
        broker.journal().use(disk);
        TestClient client = new TestClient("client");
        client.connect(broker, loop()).join();
        writeUntil(client.subscribe("two", QoS.EXACTLY_ONCE)::isDone);
        client.publish("two", "one", QoS.EXACTLY_ONCE);
        writeUntil(() -> !client.taken().isEmpty());
        settle();
        client.lose(false);
        disk.writeWithoutDrops();
        MemoryJournal left = disk.crash();

        Broker next = new Broker(SystemEnvironment.INSTANCE, 1, loops, new TopicTrees());
        next.journal().use(left);
        CompletableFuture<Boolean> isPresent = client.connect(next, loop());
        until("all is finished", () -> {
            left.write();
            return isPresent.isDone() && client.isQuiet();
        });
        assertThat(isPresent).isCompletedWithValue(true);
        assertThat(client.taken()).containsExactly("one");
    }
}

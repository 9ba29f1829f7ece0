package org.rmqtt.core.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.inbox.Inbox;
import org.rmqtt.core.loop.NettyLoops;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.wire.KeptProto;

class KeptEntryTest {
    private static final long SESSION = 7;

    private final NettyLoops loops = new NettyLoops(1, "nio");
    private final NodeJournal node = new NodeJournal();
    private final LoopJournal journal = new LoopJournal(node, loops.all().get(0), SessionLoop::execute);
    private final CompletableFuture<Void> acknowledged = new CompletableFuture<>();
    private final CompletableFuture<Void> maySend = new CompletableFuture<>();

    @AfterEach
    void close() {
        loops.close();
    }

    private <T> T onLoop(Supplier<T> action) {
        return CompletableFuture.supplyAsync(action, loops.all().get(0)::execute)
                .join();
    }

    private PendingMessage message(QoS qos) {
        return onLoop(() -> new PendingMessage(
                new Message(
                        "t",
                        new byte[10],
                        qos,
                        false,
                        MessageProperties.NONE,
                        new Origin(Origin.Kind.CUSTOM, 1, "p", null, null),
                        1,
                        0),
                journal,
                () -> acknowledged.complete(null)));
    }

    private static List<? extends Kept> left(MemoryJournal disk, LoopJournal loop) throws Exception {
        InboxReader reader = new InboxReader(() -> Long.MAX_VALUE / 4);
        for (Map.Entry<Long, byte[]> each : disk.kept().entrySet()) {
            reader.take(each.getKey(), KeptProto.parseFrom(each.getValue()));
        }
        Inbox inbox = reader.finish(disk, loop).get(SESSION);
        return inbox == null ? List.of() : inbox.content(loop).entries();
    }

    @Test
    void whatCameWithQos2InAClusterIsKeptAndSentByTheNodeAlone() throws Exception {
        node.share(true);
        PendingMessage message = message(QoS.EXACTLY_ONCE);
        MemoryJournal disk = new MemoryJournal();
        node.share(false);
        node.use(disk, (client, epoch) -> SESSION);
        assertThat(onLoop(() -> {
                    KeptEntry entry =
                            new KeptEntry(journal, message, SESSION, QoS.EXACTLY_ONCE, false, null, null, 5, 1);
                    journal.addNow(entry);
                    message.done(journal);
                    return entry.maySend(() -> maySend.complete(null));
                }))
                .isFalse();
        onLoop(() -> null);
        assertThat(acknowledged).isNotDone();
        disk.write();
        acknowledged.join();
        maySend.join();
        assertThat(left(disk.crash(), journal)).hasSize(1);
    }

    @Test
    void aMessageThatCountsOnlyNowIsWholeInTheJournalThatHasComeMeanwhile() throws Exception {
        MemoryJournal before = new MemoryJournal();
        node.use(before, (client, epoch) -> SESSION);
        PendingMessage message = message(QoS.EXACTLY_ONCE);
        onLoop(() -> {
            journal.addNow(new KeptEntry(journal, message, SESSION, QoS.EXACTLY_ONCE, false, null, null, 5, 1));
            message.from(SESSION + 1, 3);
            return null;
        });
        before.write();
        MemoryJournal disk = before.crash();
        disk.clear();
        node.use(disk, (client, epoch) -> SESSION);
        onLoop(() -> {
            // it is complete here, before its session has come to the new journal
            message.done(journal);
            journal.addNow(new KeptEntry(journal, message, SESSION, QoS.EXACTLY_ONCE, false, null, null, 5, 1));
            return null;
        });
        onLoop(() -> null);
        disk.write();
        assertThat(left(disk.crash(), journal)).hasSize(1);
    }

    @Test
    void whoWaitsForAnEntryIsNotCalledWhileItIsTakenOut() {
        node.share(true);
        PendingMessage message = message(QoS.EXACTLY_ONCE);

        assertThat(onLoop(() -> {
                    KeptEntry entry =
                            new KeptEntry(journal, message, SESSION, QoS.EXACTLY_ONCE, false, null, null, 5, 1);
                    entry.maySend(() -> maySend.complete(null));
                    entry.settle();
                    return maySend.isDone();
                }))
                .isFalse();
        maySend.join();
    }

    @Test
    void aPublisherIsToldOnceThoughItsMessageIsKeptAnew() {
        AtomicInteger told = new AtomicInteger();
        PendingMessage message = new PendingMessage(null, journal, told::incrementAndGet);
        message.done(journal);

        new KeptEntry(journal, message, SESSION, QoS.AT_LEAST_ONCE, false, null, null, 5, 1).settle();

        assertThat(told).hasValue(1);
    }
}

package org.rmqtt.core.keep;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.journal.Inbox;
import org.rmqtt.core.journal.InboxReader;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.SessionNumbers;
import org.rmqtt.core.memory.MemoryBudget;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionRegistry;
import org.rmqtt.core.session.Shelves;
import org.rmqtt.wire.KeptProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The messages that sessions hold, over a restart of the node. */
public final class KeptInboxes implements KeptPart {
    private static final Logger LOG = LoggerFactory.getLogger(KeptInboxes.class);
    private static final long LOOPS_SECONDS = 60;

    /** A storage that has no room is waited for no longer. */
    private static final long ROOM_SECONDS = 2;

    private final NodeDelivery nodeDelivery;
    private final List<SessionLoop> loops;
    private final SessionRegistry registry;
    private final SessionNumbers numbers;
    private InboxReader reader;

    /** Keeps what the sessions of a registry hold; {@code numbers} knows which of them outlive their connections. */
    public KeptInboxes(
            NodeDelivery nodeDelivery, List<SessionLoop> loops, SessionRegistry registry, SessionNumbers numbers) {
        this.nodeDelivery = nodeDelivery;
        this.loops = loops;
        this.registry = registry;
        this.numbers = numbers;
        this.reader = reader();
    }

    /** Half of what messages may take is for those that come. */
    private InboxReader reader() {
        MemoryBudget budget = nodeDelivery.on(loops.get(0)).memory().budget();
        return new InboxReader(() -> budget.limit() / 2);
    }

    @Override
    public boolean take(long number, KeptProto record) {
        return reader.take(number, record);
    }

    @Override
    public void restore(Journal journal) {
        nodeDelivery.journal().use(journal, numbers);
        LoopJournal any = nodeDelivery.on(loops.get(0)).keeping().journal();
        Map<Long, Inbox> inboxes = reader.finish(journal, any);
        reader = reader();
        Map<Long, Inbox> left = new HashMap<>(inboxes);
        Collection<Session> sessions = List.copyOf(registry.all());
        sessions.forEach(session -> {
            Inbox inbox = left.remove(numbers.sessionOf(session.clientId(), session.epoch()));
            if (inbox != null) {
                inbox.readSent(journal, any);
            }
        });
        onLoops(sessions, session -> {
            Inbox inbox = inboxes.get(numbers.sessionOf(session.clientId(), session.epoch()));
            session.outbound().forgetUnread();
            if (inbox == null) {
                session.keepAll();
            } else {
                session.restore(inbox);
            }
        });
        left.values().forEach(inbox -> inbox.drop(journal, any));
    }

    @Override
    public void stay(Journal journal, LongConsumer records) {
        nodeDelivery.journal().comesBack(journal);
        Shelves.stay(registry.all(), journal, records);
    }

    @Override
    public void begin(Journal journal) {
        reader = reader();
        nodeDelivery.journal().use(journal, numbers);
        onLoops(List.copyOf(registry.all()), Session::keepAll);
    }

    /**
     * The node has come into a cluster, where nothing is kept here, or goes on alone. Does not wait for anybody: the applier may
     * call it.
     */
    public void moved() {
        if (nodeDelivery.journal().isOn()) {
            registry.all().forEach(session -> session.loop().execute(session::keepAll));
        }
    }

    private void onLoops(Collection<Session> sessions, Consumer<Session> action) {
        sessions.forEach(session -> session.loop().execute(() -> action.accept(session)));
        CountDownLatch done = new CountDownLatch(loops.size());
        loops.forEach(loop -> loop.execute(() -> {
            // a crash from now on finds all of it
            nodeDelivery.on(loop).keeping().journal().appendAll();
            done.countDown();
        }));
        await(done, () -> true);
    }

    /** What the sessions hold at this moment is written before this returns. */
    @Override
    public void end() {
        if (!Shelves.bringBack(registry.all())) {
            LOG.warn(
                    "some messages are only in the storage that goes, since there is no memory for them: their clients get them,"
                            + " and what is newer, when it is back");
        }
        CountDownLatch written = new CountDownLatch(loops.size());
        loops.forEach(loop ->
                loop.execute(() -> nodeDelivery.on(loop).keeping().journal().whenAllKept(written::countDown)));
        await(written, nodeDelivery.journal()::hasRoom);
        nodeDelivery.journal().stop();
        loops.forEach(loop -> loop.execute(nodeDelivery.on(loop).keeping().journal()::abandon));
        Shelves.awaitReaders(registry.all());
    }

    private static void await(CountDownLatch latch, BooleanSupplier hasRoom) {
        try {
            for (long seconds = ROOM_SECONDS; !latch.await(ROOM_SECONDS, TimeUnit.SECONDS); seconds += ROOM_SECONDS) {
                if (seconds >= LOOPS_SECONDS || !hasRoom.getAsBoolean()) {
                    LOG.warn("the messages of sessions are not written after {} s", seconds);
                    return;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}

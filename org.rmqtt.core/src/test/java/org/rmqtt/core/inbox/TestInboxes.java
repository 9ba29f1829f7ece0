package org.rmqtt.core.inbox;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.NodeDelivery;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.journal.SessionNumbers;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.loop.ManualLoop;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.topic.tree.TopicTrees;
import org.rmqtt.wire.KeptProto;

/** The inboxes of one process with one loop, on the thread of a test. Tasks and writes happen when the test asks for them. */
public final class TestInboxes {
    /** The journal; it writes only in {@link #sync}. */
    public final MemoryJournal disk;

    /** The journal of the node. */
    public final NodeJournal node;

    /** The loop. */
    public final ManualLoop loop = ManualLoop.queueing();

    final Counters counters;
    final MemoryBudget budget;
    final LoopInboxes shared;

    /** What the journal held at the start, by owner. */
    final Map<Owner, InboxScan.Recovered> recovered = new HashMap<>();

    private final long seed;

    /** The first process, with an empty journal. */
    public TestInboxes() {
        this(new MemoryJournal(), 1);
    }

    TestInboxes(MemoryJournal disk, long seed) {
        this.disk = disk;
        this.seed = seed;
        Environment env = new SeededEnvironment(seed);
        counters = new Counters(env, 1);
        budget = new MemoryBudget(env, 1L << 40);
        Routing routing = new Routing(new RoutingTable(1, 1, clientId -> null, new TopicTrees()));
        NodeDelivery delivery = new NodeDelivery(env, List.of(loop), routing, budget);
        node = delivery.journal();
        shared = new LoopInboxes(delivery.on(loop), counters.page(0));

        JournalAttachment journal = new JournalAttachment(new SeededEnvironment(1), disk);
        InboxScan scan = new InboxScan(node, journal, new MemoryQuota(Long.MAX_VALUE));
        disk.kept().forEach((location, bytes) -> scan.take(location, MemoryJournal.parse(bytes)));
        node.use(journal, (clientId, epoch) -> SessionNumbers.NOT_KEPT);
        scan.finish().forEach(found -> recovered.put(found.owner(), found));
    }

    /** The next process after a crash now. */
    TestInboxes crash() {
        return new TestInboxes(disk.crash(), seed + 1);
    }

    /** An empty log of the inbox with an id. */
    public InboxLog newLog(long id) {
        return InboxLog.committed(RecordSet.empty(node, Owner.ofInbox(id)), shared.journal());
    }

    Inbox newInbox(long id) {
        Inbox inbox = new Inbox(shared, false);
        inbox.open(newLog(id));
        return inbox;
    }

    /** Opens an inbox with the records that this process has recovered for an id. */
    RecoveredContent restore(Inbox inbox, long id) {
        InboxScan.Recovered found = recovered.get(Owner.ofInbox(id));
        found.loader().finish(found.records()::get, disk, () -> {});
        sync();
        return inbox.open(InboxLog.committed(found.records(), shared.journal()), found.loader());
    }

    /** Appends a small record, and returns its number. */
    public static long append(InboxLog log) {
        return log.append(RawRecord.of(KeptProto.newBuilder().setTaken(1)));
    }

    /** Drops a record. */
    public static void drop(InboxLog log, long number) {
        log.drop(number);
    }

    static Message message(QoS qos, long number) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "p", null, null);
        return new Message("t", new byte[10], qos, false, MessageProperties.NONE, origin, 1, number);
    }

    /** Runs the loop, writes the journal once, and runs what has waited for that. */
    public void sync() {
        loop.runTasks();
        disk.write();
        loop.runTasks();
    }
}

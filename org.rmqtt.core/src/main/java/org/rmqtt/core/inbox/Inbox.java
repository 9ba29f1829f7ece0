package org.rmqtt.core.inbox;

import java.util.List;
import java.util.Map;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.LoopDelivery;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.core.routing.Share;
import org.rmqtt.wire.KeptCheckpointProto;
import org.rmqtt.wire.KeptDelayedProto;
import org.rmqtt.wire.KeptOwedProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptSentProto;
import org.rmqtt.wire.KeptSentProtoOrBuilder;
import org.rmqtt.wire.codec.WireMessages;

/**
 * What a session stores so that it survives its process and its node: queued and in-flight messages, unreleased QoS 2 packet
 * identifiers, and the duplicate filter. Without a {@link InboxLog log} nothing is stored. Confined to the session's loop.
 */
public final class Inbox {
    /** A queue is short below one part in so many of the checkpoint interval. */
    private static final int SHORT_QUEUE_PARTS = 16;
    /** There is no <em>sent</em> record, or it names messages. */
    private static final int NO_WINDOW = -1;

    private final LoopInboxes loop;

    /** Null unless the session is persistent and its content is here. */
    private InboxLog log;

    private boolean isRecovering;
    private long order;

    /** Up to this place in the queue, each entry is written or settled. */
    private long writtenOrder;

    /** The record that says which messages the client may have received. */
    private long sentRecord;
    /** The window in that record, which is 0 if nothing was sent; or {@link #NO_WINDOW}. */
    private int storedWindow = NO_WINDOW;
    /** The window of a connection that has had no message yet, and so has not written it; otherwise 0. */
    private int deferredWindow;

    private char lastPacketId;
    private int averageBytes;
    /** About how many bytes the live entries behind the last checkpoint have. */
    private long tailBytes;
    /** No checkpoint is written while an entry up to this number is live. */
    private long excludedUpTo;
    /** No later entry has come by a shared subscription. */
    private long sharedUpTo;

    // null until they are needed
    private DuplicateFilter duplicates;
    private ReceivedPublishes received;
    private ReaderState readerState;
    private Checkpoints checkpoints;
    private UnloadedInflight unloaded;
    private DroppedNumbers dropped;
    private QueuePositions positions;

    /**
     * An inbox that stores nothing yet.
     *
     * @param isRecovering whether its content is to come from a replica; until then entries only make their publishers wait
     */
    public Inbox(LoopInboxes loop, boolean isRecovering) {
        this.loop = loop;
        this.isRecovering = isRecovering;
    }

    /** The log, or null. */
    public InboxLog log() {
        return log;
    }

    LoopInboxes loop() {
        return loop;
    }

    LoopJournal journal() {
        return loop.journal();
    }

    LoopDelivery delivery() {
        return loop.delivery();
    }

    DuplicateFilter duplicates() {
        duplicates = duplicates == null ? new DuplicateFilter(loop) : duplicates;
        return duplicates;
    }

    /** Numbers the messages of the queue, whether they are stored or not. */
    public QueuePositions positions() {
        positions = positions == null ? new QueuePositions() : positions;
        return positions;
    }

    /** The QoS 2 messages that the client has published. */
    public ReceivedPublishes received() {
        received = received == null ? new ReceivedPublishes(this) : received;
        return received;
    }

    /** What the reader of a feed stores with its queue. */
    public ReaderState readerState() {
        readerState = readerState == null ? new ReaderState(this) : readerState;
        return readerState;
    }

    /** Stores to a log from now on. */
    public void open(InboxLog newLog) {
        log = newLog;
        storedWindow = NO_WINDOW;
        isRecovering = false;
        if (readerState != null) {
            readerState.persistAll();
        }
    }

    /** Continues with recovered content, and returns what the session has to queue. */
    public RecoveredContent open(InboxLog newLog, InboxLoader loader) {
        readerState = null;
        open(newLog);
        RecoveredContent content = loader.restore(this);
        if (dropped != null) {
            dropped.recovered();
        }
        return content;
    }

    void restored(long lastOrder, int packetId, long entryBytes) {
        lastPacketId = (char) packetId;
        tailBytes = entryBytes;
        order = lastOrder;
        writtenOrder = lastOrder;
    }

    /** This is the newest <em>sent</em> record in the log. */
    void setSent(long record, KeptSentProtoOrBuilder sent) {
        sentRecord = record;
        storedWindow = windowOf(sent);
    }

    private static int windowOf(KeptSentProtoOrBuilder sent) {
        return sent.getPacketId() == 0 && sent.getCount() == 0 ? sent.getWindow() : NO_WINDOW;
    }

    /** Whether there is a log. */
    public boolean isPersistent() {
        return log != null;
    }

    /** Whether a delivery with this QoS gets an entry. */
    public boolean stores(QoS qos) {
        return (log != null || isRecovering) && qos != QoS.AT_MOST_ONCE;
    }

    /** Whether {@link #whenCommitted} would run its action at once. */
    public boolean isCommitted() {
        return log == null || !log.isOpen() || log.committed() >= log.position();
    }

    /** Runs an action when all changes until now are committed; at once if there is no log. */
    public void whenCommitted(Runnable action) {
        if (log == null) {
            action.run();
        } else {
            log.whenCommitted(action);
        }
    }

    // ---- messages for the client

    /** A new entry, which is neither placed nor written. If the message is being routed, its publisher waits for the entry. */
    public InboxEntry hold(Message message, QoS qos, boolean retain, int[] subscriptionIds, Share share) {
        return new InboxEntry(
                this,
                message,
                qos,
                retain,
                subscriptionIds,
                share,
                delivery().persistence().pending(message));
    }

    /**
     * Puts an entry behind all others, and has it written.
     *
     * @param isUrgent false if the client is likely to acknowledge it before the journal would have it
     */
    public void append(InboxEntry entry, int packetId, boolean isUrgent) {
        if (deferredWindow != 0) {
            writeSent(KeptSentProto.newBuilder().setWindow(deferredWindow));
        }
        entry.place(packetId, ++order);
        lastPacketId = packetId == 0 ? lastPacketId : (char) packetId;
        journal().add(entry, isUrgent);
        Message message = entry.message();
        if (MessageHeader.isOnce(message) && duplicates().isOvertaken(MessageNumbers.of(message, entry.share()))) {
            // the filter's record of the later message is going to cover this one too
            journal().appendAll();
        }
    }

    /** An entry for a QoS 2 message of which only the PUBREL is left; {@code record} is the one that the message had, or 0. */
    public InboxEntry released(int packetId, long record) {
        InboxEntry entry = new InboxEntry(this, null, QoS.EXACTLY_ONCE, false, null, null, null);
        entry.place(packetId, 0);
        entry.received(record, () -> {});
        return entry;
    }

    /** Whether entries may be left to the journal when memory is short. */
    public boolean mayEvict() {
        return log != null && journal().node().current() != null;
    }

    /**
     * The client is connected, and has at most so many messages in flight. An empty inbox writes that only before its next entry, so a
     * client that comes and goes without messages changes no record.
     */
    public void attached(int window) {
        boolean defers = log != null
                && window != storedWindow
                && order == writtenOrder
                && log.records().firstEntry() == RecordSet.NONE;
        writeSent(KeptSentProto.newBuilder().setWindow(defers ? 0 : window));
        deferredWindow = defers ? window : 0;
    }

    /** The client has disconnected; messages up to this packet identifier had been sent, or none if it is 0. */
    public void detached(int packetId, int inFlight) {
        writeSent(KeptSentProto.newBuilder().setPacketId(packetId).setCount(inFlight));
    }

    private void writeSent(KeptSentProto.Builder sent) {
        deferredWindow = 0;
        if (log != null) {
            if (hasUnloadedInflight()) {
                // the next recovery must count them again
                sent.setWindow(Math.max(log.sentBound(), Math.max(sent.getWindow(), sent.getCount())));
            }
            log.setSentBound(Math.max(sent.getWindow(), sent.getCount()));
            if (storedWindow == NO_WINDOW || storedWindow != windowOf(sent)) {
                long before = sentRecord;
                setSent(log.append(RawRecord.of(KeptProto.newBuilder().setSent(sent))), sent);
                log.drop(before);
            }
        }
    }

    void addUnloadedInflight(long record, int packetId) {
        unloaded = unloaded == null ? new UnloadedInflight() : unloaded;
        unloaded.add(record, packetId);
    }

    /** PUBREC has arrived for an entry, which had this record and has this number in the duplicate filter, or 0. */
    void acknowledged(InboxEntry entry, long record, long number) {
        if (number != 0 && entry.order() <= writtenOrder) {
            duplicates().received(number);
        }
        if (unloaded != null) {
            unloaded.remove(record);
        }
    }

    /** Whether the queue has {@linkplain UnloadedInflight messages that the client may have received}. */
    public boolean hasUnloadedInflight() {
        return unloaded != null && !unloaded.isEmpty();
    }

    /** The packet identifiers of those that have been dropped since the last call, by record. */
    public Map<Long, Integer> takeDroppedInflight() {
        return unloaded == null || !log.isOpen() ? Map.of() : unloaded.takeDropped(log.records());
    }

    /** Tells the next primary which retained messages are still pending for the client. */
    public void appendPendingRetained(KeptOwedProto pending) {
        log.append(RawRecord.of(KeptProto.newBuilder().setOwed(pending)));
    }

    /** Stores a message that is to be published later; returns its record. */
    public long appendDelayed(Message message, long dueMillis) {
        return log.append(RawRecord.of(KeptProto.newBuilder()
                .setDelayed(KeptDelayedProto.newBuilder()
                        .setMessage(WireMessages.encode(message))
                        .setDueMillis(dueMillis))));
    }

    /** Drops such a record. */
    public void dropDelayed(long record) {
        log.drop(record);
    }

    /**
     * Deletes all entries that have a record, apart from some. That is durable with the next commit, however many there are.
     *
     * @param done runs when their records are dropped
     */
    public void purge(List<InboxEntry> unpurged, Runnable done) {
        Purge purge = new Purge(
                log.lastNumber(), unpurged.stream().map(InboxEntry::record).toList());
        purge.start(this, log.append(purge.encode()), done);
    }

    // ---- checkpoints

    /** Tells the next checkpoint how large the queued messages are, so that a new primary can charge the backlog to its quota. */
    public void setQueueSize(int messages, long bytes) {
        averageBytes = messages == 0 ? averageBytes : (int) (bytes / messages);
    }

    Checkpoints checkpoints() {
        checkpoints = checkpoints == null ? new Checkpoints(this) : checkpoints;
        return checkpoints;
    }

    private int checkpointInterval() {
        return journal().node().env().batchLimit(Checkpoints.INTERVAL_BYTES);
    }

    /** An entry has got its record. */
    void written(InboxEntry entry, long record) {
        writtenOrder = Math.max(writtenOrder, entry.order());
        tailBytes += entry.weight();
        if (entry.share() != null) {
            noteShared(record);
        }
        if (entry.message().number() != 0 && !MessageHeader.isOnce(entry.message())) {
            noteRecent(MessageNumbers.of(entry.message(), entry.share()));
        }
        checkpointIfDue();
    }

    /** An entry is gone before it was written. */
    void skipped(InboxEntry entry) {
        if (entry.order() == writtenOrder + 1) {
            writtenOrder++;
        }
    }

    /** An entry that had a record is gone. */
    void settled(InboxEntry entry, long record) {
        if (entry.message() != null && record > log.backlogUpTo()) {
            tailBytes = Math.max(0, tailBytes - entry.weight());
        }
    }

    /** Short queues, which most sessions have, do without the memory for this. */
    void noteRecent(long number) {
        if (checkpoints != null
                || (tailBytes >= checkpointInterval() / SHORT_QUEUE_PARTS
                        && journal().node().isReplicated())) {
            checkpoints().noteRecent(number);
        }
    }

    void excludeFromCheckpoints(long upTo) {
        excludedUpTo = Math.max(excludedUpTo, upTo);
    }

    void noteShared(long record) {
        sharedUpTo = Math.max(sharedUpTo, record);
    }

    /** Begins a checkpoint if the queue has grown enough since the last one. */
    public void checkpointIfDue() {
        if (log != null && tailBytes >= checkpointInterval() && log.mayCheckpoint()) {
            checkpoints().write();
        }
    }

    /** Starts the next interval; returns whether a checkpoint may cover all entries. */
    boolean beginCheckpoint() {
        tailBytes = 0;
        return log.mayCheckpoint() && log.records().firstEntry() > excludedUpTo;
    }

    KeptCheckpointProto.Builder summary() {
        return KeptCheckpointProto.newBuilder()
                .setOrder(order)
                .setPacketId(lastPacketId)
                .setAverageBytes(averageBytes)
                .setSharedUpTo(sharedUpTo)
                .setSentBound(log.sentBound());
    }

    // ---- duplicates

    /**
     * Notes a message in the duplicate filter. Only a persistent session or a session of a cluster can get a message twice.
     *
     * @param mayRepeat whether another sender may bring the message again whatever its QoS, as happens around a failover
     * @return false if the session has accepted the message before
     */
    public boolean admit(Message message, Share share, boolean mayRepeat) {
        boolean isOnce = MessageHeader.isOnce(message);
        if (!isOnce && !mayRepeat
                || message.number() == 0
                || log == null && !journal().node().isReplicated()) {
            return true;
        }
        long number = MessageNumbers.of(message, share);
        if (duplicates().contains(number, isOnce)) {
            return false;
        }
        if (isOnce) {
            duplicates.add(number, log);
        } else {
            duplicates.addRecent(number);
        }
        return true;
    }

    /** An entry is about to be settled without having been sent. After recovery, the duplicate filter covers those that are delivered once. */
    public void dropping(InboxEntry entry) {
        Message message = entry.message();
        if (isRecovering && message.number() != 0) {
            dropped().addLater(MessageNumbers.of(message, entry.share()));
        } else if (log != null
                && log.mayCheckpoint()
                && message.number() != 0
                && !MessageHeader.isOnce(message)
                && journal().node().env().currentTimeMillis() - message.createdMillis()
                        < DroppedNumbers.LIFETIME_MILLIS) {
            dropped().add(MessageNumbers.of(message, entry.share()));
        }
    }

    DroppedNumbers dropped() {
        dropped = dropped == null ? new DroppedNumbers(this) : dropped;
        return dropped;
    }

    /** Settles the entry of a duplicate when the original is committed, so that the duplicate's publisher waits for that. */
    public void settleDuplicate(InboxEntry duplicate) {
        // the original may still be deferred
        journal().appendAll();
        whenCommitted(duplicate::settle);
    }

    /** The filter's record covers the earlier messages too, so their entries are written first if this one has overtaken them. */
    void recordDelivered(InboxEntry entry, long number) {
        if (log != null && log.isOpen()) {
            if (entry.order() > writtenOrder) {
                journal().appendAll();
                writtenOrder = order;
            }
            duplicates().record(number, log);
        }
    }

    // ---- the end

    /** Frees the duplicate filter; the records stay for the next primary. */
    public void leave() {
        if (duplicates != null) {
            duplicates.clear();
        }
    }

    /** The session has ended: drops its records. */
    public void end() {
        leave();
        if (log != null) {
            log.end();
        }
    }
}

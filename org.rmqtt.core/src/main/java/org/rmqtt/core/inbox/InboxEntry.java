package org.rmqtt.core.inbox;

import java.util.List;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.core.journal.Payload;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.core.limits.memory.Weight;
import org.rmqtt.core.routing.Share;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReleasedProto;
import org.rmqtt.wire.codec.WireEntries;
import org.rmqtt.wire.codec.WireMessages;

/**
 * A QoS 1 or 2 message in a persistent session, from routing until the client has acknowledged it. Its record is never written if
 * the client is faster than the journal. Confined to the session's loop, except for the methods that encode it.
 */
public final class InboxEntry implements LoopJournal.Pending, EntryRecord, Runnable {
    static final int QOS_MASK = 3;
    private static final int RETAIN = 4;

    /** From this size on a message is stored apart even for one session: this node may have it for a replica too. */
    static final int LARGE = 4096;

    private enum State {
        UNWRITTEN,
        WRITTEN,
        /** An earlier primary has written it; other replicas may not have it yet. */
        RECOVERED,
        COMMITTED,
        /** Acknowledged, dropped, or evicted from memory. */
        OVER
    }

    private final Inbox inbox;
    private final Message message;
    private final int flags;
    private final int[] subscriptionIds;
    private final Share share;
    private int packetId;
    private long order;

    /** Only for an entry that has been read back. */
    private int position;

    private boolean isShared;
    private State state = State.UNWRITTEN;
    private long record;

    /** The publisher that waits for this entry, or null. */
    private PendingMessage pending;

    private Runnable whenSendable;

    /** The number for the duplicate filter if the entry was recovered after PUBREC, without its message. */
    private long releasedNumber;

    InboxEntry(
            Inbox inbox,
            Message message,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            Share share,
            PendingMessage pending) {
        this.inbox = inbox;
        this.message = message;
        this.flags = qos.value() | (retain ? RETAIN : 0);
        this.subscriptionIds = subscriptionIds;
        this.share = share;
        this.pending = pending;
        if (pending != null) {
            pending.addEntry();
        }
    }

    /** An entry that has been read back. */
    static InboxEntry recovered(
            Inbox inbox, long record, int position, KeptEntryProto proto, Message message, boolean isShared) {
        List<Integer> ids = proto.getSubscriptionIdsList();
        InboxEntry entry = new InboxEntry(
                inbox,
                message,
                QoS.of(proto.getFlags() & QOS_MASK),
                (proto.getFlags() & RETAIN) != 0,
                ids.isEmpty() ? null : ids.stream().mapToInt(Integer::intValue).toArray(),
                proto.getShare().isEmpty()
                        ? null
                        : TopicFilter.parse(proto.getShare()).map(Share::new).orElse(null),
                null);
        entry.place(proto.getPacketId(), proto.getOrder());
        entry.isShared = isShared;
        entry.position = position;
        entry.record = record;
        entry.state = State.RECOVERED;
        return entry;
    }

    /** A recovered QoS 2 message for which only PUBCOMP is awaited. */
    static InboxEntry released(Inbox inbox, long record, KeptReleasedProto proto) {
        InboxEntry entry = new InboxEntry(inbox, null, QoS.EXACTLY_ONCE, false, null, null, null);
        entry.packetId = proto.getPacketId();
        entry.releasedNumber = proto.getNumber();
        entry.record = record;
        entry.state = State.RECOVERED;
        return entry;
    }

    /** Gives the entry its packet identifier and its place in the queue; before it is written. */
    void place(int newPacketId, long newOrder) {
        packetId = newPacketId;
        order = newOrder;
    }

    /** The message; null for a QoS 2 message that was recovered after PUBREC. */
    public Message message() {
        return message;
    }

    /** The QoS of the delivery. */
    public QoS qos() {
        return QoS.of(flags & QOS_MASK);
    }

    /** The RETAIN flag of the delivery. */
    public boolean retain() {
        return (flags & RETAIN) != 0;
    }

    /** The subscription identifiers, or null. */
    public int[] subscriptionIds() {
        return subscriptionIds;
    }

    /** The shared subscription by which the message came, or null. */
    public Share share() {
        return share;
    }

    /** The packet identifier, which stays the same on every node and after a restart; 0 while the inbox is being recovered. */
    public int packetId() {
        return packetId;
    }

    /** The {@linkplain QueuePositions position} of an entry that has been read back. */
    public int position() {
        return position;
    }

    /** The number of its record; 0 until it is written. */
    long record() {
        return record;
    }

    long order() {
        return order;
    }

    @Override
    public boolean isOver() {
        return state == State.OVER;
    }

    @Override
    public void write() {
        if (state == State.UNWRITTEN) {
            isShared = message.number() != 0 && (pending != null && !pending.isForOne() || weight() >= LARGE);
            state = State.WRITTEN;
            record = inbox.log().append(this);
            inbox.written(this, record);
            inbox.log().whenCommitted(this);
        }
    }

    /** The record is committed. */
    @Override
    public void run() {
        state = state == State.OVER ? state : State.COMMITTED;
        releasePublisher();
        Runnable waiting = whenSendable;
        whenSendable = null;
        if (waiting != null) {
            waiting.run();
        }
    }

    /** Whether a publisher still waits for the entry. */
    public boolean isAwaited() {
        return pending != null;
    }

    /** Makes the caller responsible for the publisher that waits for the entry; null if none does. */
    public PendingMessage takePublisher() {
        PendingMessage publisher = pending;
        pending = null;
        return publisher;
    }

    private void releasePublisher() {
        PendingMessage before = pending;
        pending = null;
        if (before != null) {
            before.done(inbox.journal());
        }
    }

    /**
     * Whether a delivery must be committed before it is sent. A will is treated like QoS 2: a primary may have been replaced
     * without knowing it, and the next one would send the will again.
     */
    public static boolean needsCommit(Message message, QoS qos) {
        return qos == QoS.EXACTLY_ONCE || message.origin().kind() == Origin.Kind.LASTWILL;
    }

    /** Whether the message, or its PUBREL, may be sent now; if not, the action runs when it may. */
    public boolean maySend(Runnable otherwise) {
        // a replica that lacked the entry could not tell its next primary that the client holds the packet identifier
        if (message != null
                && record != 0
                && needsCommit(message, qos())
                && !inbox.log().isBackfilled(record, otherwise)) {
            return false;
        }
        if (state == State.COMMITTED || !needsCommit(message, qos())) {
            return true;
        }
        if (state == State.RECOVERED) {
            if (inbox.log().committed() >= 0 || !inbox.log().isOpen()) {
                return true;
            }
            if (whenSendable == null) {
                inbox.log().whenCommitted(this);
            }
        }
        whenSendable = otherwise;
        return false;
    }

    /** PUBREC has arrived: replaces the message with its packet identifier, and runs an action when that is committed. */
    public void received(Runnable whenCommitted) {
        received(record, whenCommitted);
    }

    void received(long before, Runnable whenCommitted) {
        InboxLog log = inbox.log();
        long number = filterNumber();
        record = log.append(new Released(packetId, number, before));
        log.drop(before);
        inbox.acknowledged(this, before, number);
        if (state == State.UNWRITTEN) {
            state = State.WRITTEN;
            log.whenCommitted(this);
        }
        log.whenCommitted(whenCommitted);
    }

    private long filterNumber() {
        if (message == null) {
            return releasedNumber;
        }
        return MessageHeader.isOnce(message) ? MessageNumbers.of(message, share) : 0;
    }

    /** The client has the message, or will not get it from this session. */
    public void settle() {
        if (state == State.OVER) {
            return;
        }
        if (state == State.UNWRITTEN) {
            inbox.skipped(this);
        }
        state = State.OVER;
        inbox.journal().later(whenSendable);
        whenSendable = null;
        // also if the client was faster than the journal: the message may be published again
        if (packetId != 0 && filterNumber() != 0) {
            inbox.recordDelivered(this, filterNumber());
        }
        if (record != 0) {
            inbox.settled(this, record);
            inbox.log().drop(record);
        }
        releasePublisher();
    }

    /** Another member of its group has the message, so a hand-over that has begun meanwhile must not find it either. */
    public void passedOn() {
        settle();
        if (record != 0 && inbox.log().isHandedOver()) {
            inbox.log().records().remove(record);
        }
    }

    /** Leaves the message to the journal, and returns the number of its record; 0 if it is not durable there. */
    long evict() {
        boolean isDurable = state == State.COMMITTED || state == State.RECOVERED;
        if (!isDurable || !inbox.log().records().evict(record)) {
            return 0;
        }
        Payload payload = inbox.log().records().get(record).payload();
        if (payload != null && payload.cached() == null) {
            payload.cache(message);
        }
        state = State.OVER;
        inbox.journal().later(whenSendable);
        whenSendable = null;
        return record;
    }

    // ---- as a record

    @Override
    public int weight() {
        return Weight.of(message);
    }

    @Override
    public MessageHeader sharedAs() {
        return isShared ? MessageHeader.of(message) : null;
    }

    @Override
    public JournalRecord payload() {
        return new PayloadRecord(message);
    }

    @Override
    public byte[] bytes() {
        return bytes(0);
    }

    @Override
    public byte[] bytes(long payloadNumber) {
        return WireEntries.entry(
                payloadNumber,
                flags,
                packetId,
                subscriptionIds,
                share == null ? null : share.filter().text(),
                order,
                payloadNumber == 0 ? message : null);
    }

    private record Released(int packetId, long number, long entry) implements JournalRecord {
        @Override
        public byte[] bytes() {
            return WireEntries.released(packetId, number, entry);
        }
    }

    private record PayloadRecord(Message message) implements JournalRecord {
        @Override
        public byte[] bytes() {
            return KeptProto.newBuilder()
                    .setMessage(WireMessages.encode(message))
                    .build()
                    .toByteArray();
        }

        @Override
        public int weight() {
            return Weight.of(message);
        }
    }
}

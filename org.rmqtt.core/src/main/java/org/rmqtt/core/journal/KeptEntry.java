package org.rmqtt.core.journal;

import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.memory.Weight;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.wire.WireEntries;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReleasedProto;

/**
 * A message that a session holds, as its journal has it: from when it was routed until the client has it. Its record is
 * written unless the client is quicker. Confined to the session's loop but for {@link #bytes}.
 */
public final class KeptEntry implements Kept, LoopJournal.Pending, JournalRecord {
    /** Flags of the record beside QoS. */
    static final int RETAIN = 4;

    /** The entry counts only if the whole message does. */
    static final int CONDITIONAL = 8;

    private final LoopJournal loop;
    private final Message content;

    /** Null once nobody waits for a message that is in this record alone: one object fewer for the collector to copy. */
    private KeptMessage message;

    private final long session;
    private final int flags;
    private final int[] subscriptionIds;
    private final String share;
    private final int packetId;
    private final long order;

    private Journal journal;
    private long number;
    /** Set before the record is given to the journal, which may ask for its bytes whenever it likes. */
    private long messageNumber;

    private boolean isConditional;
    private boolean usesMessage;
    private boolean isCounted;
    private boolean isOver;
    private boolean isAwaited;
    private Runnable whenCounted;

    /**
     * An entry that is not written yet; the publisher waits for it from now on.
     *
     * @param share the filter of the shared subscription by which the message came, or null
     * @param packetId the identifier with which the client gets the message, now or later
     * @param order its place among the messages of the session
     */
    public KeptEntry(
            LoopJournal loop,
            KeptMessage message,
            long session,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            String share,
            int packetId,
            long order) {
        this.order = order;
        this.loop = loop;
        this.content = message.message();
        this.message = message;
        this.session = session;
        this.flags = qos.value() | (retain ? RETAIN : 0);
        this.subscriptionIds = subscriptionIds;
        this.share = share;
        this.packetId = packetId;
        message.addEntry();
    }

    /** A message of an earlier process that its client has not acknowledged. */
    static KeptEntry restored(LoopJournal loop, long session, Inbox.Entry record) {
        boolean isAlone = record.shared() == null;
        KeptEntry entry = new KeptEntry(
                loop,
                isAlone ? KeptMessage.there(record.content(), loop) : record.shared(),
                session,
                QoS.of(record.flags() & 3),
                (record.flags() & RETAIN) != 0,
                record.subscriptionIds(),
                record.share(),
                record.packetId(),
                record.order());
        return entry.writtenAs(record.number(), !isAlone);
    }

    /** A QoS 2 message of an earlier process that its client has; PUBCOMP is awaited. */
    static KeptEntry released(LoopJournal loop, long session, int packetId, long itsNumber) {
        return new KeptEntry(
                        loop, KeptMessage.there(null, loop), session, QoS.EXACTLY_ONCE, false, null, null, packetId, 0)
                .writtenAs(itsNumber, false);
    }

    /** A QoS 2 message that its client has, of a session that has not been kept so far. */
    public static KeptEntry released(LoopJournal loop, long session, int packetId) {
        KeptEntry entry = released(loop, session, packetId, 0);
        entry.received(() -> {});
        return entry;
    }

    private KeptEntry writtenAs(long itsNumber, boolean hasMessage) {
        journal = loop.node().current();
        // a journal that has just gone gets everything anew when it is back
        number = journal == null ? 0 : itsNumber;
        usesMessage = hasMessage;
        count();
        return this;
    }

    @Override
    public Message message() {
        return content;
    }

    @Override
    public QoS qos() {
        return QoS.of(flags & 3);
    }

    @Override
    public boolean retain() {
        return (flags & RETAIN) != 0;
    }

    @Override
    public int[] subscriptionIds() {
        return subscriptionIds;
    }

    @Override
    public Share share() {
        return share == null ? null : TopicFilter.parse(share).map(Share::new).orElse(null);
    }

    @Override
    public KeptMessage tracked() {
        return message == null ? KeptMessage.there(content, loop) : message;
    }

    @Override
    public long order() {
        return order;
    }

    @Override
    public int packetId() {
        return packetId;
    }

    @Override
    public boolean maySend(Runnable otherwise) {
        if ((flags & 3) != QoS.EXACTLY_ONCE.value()) {
            return true;
        }
        if (!countsInWhole()) {
            whenCounted = isCounted ? null : otherwise;
            return isCounted;
        }
        boolean isComplete = isAwaited ? message.isComplete() : message.isComplete(loop, otherwise);
        isAwaited = true;
        return isComplete;
    }

    private boolean countsInWhole() {
        return message != null && message.countsInWhole();
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    @Override
    public boolean write(Journal current) {
        if (isOver || current == null) {
            count();
            return false;
        }
        boolean countsInWhole = message.countsInWhole();
        isConditional = countsInWhole && !message.isCounted();
        usesMessage = countsInWhole || !message.isForOne();
        messageNumber = usesMessage ? message.stored().use(current, content) : 0;
        journal = current;
        number = current.append(this);
        if (countsInWhole) {
            count();
        }
        return !countsInWhole;
    }

    /** The record is kept. */
    @Override
    public void run() {
        count();
    }

    private void count() {
        if (!isCounted) {
            isCounted = true;
            message.done(loop);
            message = number == 0 || usesMessage || message.countsInWhole() ? message : null;
        }
        Runnable waiting = whenCounted;
        whenCounted = null;
        if (waiting != null) {
            waiting.run();
        }
    }

    @Override
    public void settle() {
        isOver = true;
        loop.later(whenCounted);
        whenCounted = null;
        count();
        drop();
    }

    private void drop() {
        if (number != 0 && journal == loop.node().current()) {
            journal.drop(number);
            if (usesMessage) {
                message.stored().leave(journal);
            }
        }
        number = 0;
        usesMessage = false;
    }

    /**
     * Leaves the message to the journal if that has it for sure; then this is of no use any more.
     *
     * @param isNext whether it is older than what is there, and not newer
     */
    boolean moveTo(StoredShelf shelf, boolean isNext) {
        boolean isSure = countsInWhole() ? message.isComplete() : isCounted;
        if (isOver || !isSure || number == 0 || journal != loop.node().keeper()) {
            return false;
        }
        StoredMessage stored = usesMessage ? message.stored() : null;
        if (stored != null) {
            stored.remember(content);
        }
        if (isNext) {
            shelf.addFirst(number, stored, share != null);
        } else {
            shelf.addLast(number, stored, share != null);
        }
        isOver = true;
        number = 0;
        return true;
    }

    @Override
    public void received(Runnable whenKept) {
        Journal current = loop.node().current();
        if (current == null) {
            drop();
            whenKept.run();
            return;
        }
        KeptProto record = KeptProto.newBuilder()
                .setReleased(KeptReleasedProto.newBuilder().setSession(session).setPacketId(packetId))
                .build();
        long released = current.append(record::toByteArray);
        drop();
        journal = current;
        number = released;
        loop.whenKept(whenKept);
    }

    @Override
    public int weight() {
        return messageNumber == 0 ? Weight.of(content) : JournalRecord.super.weight();
    }

    @Override
    public byte[] bytes() {
        return WireEntries.entry(
                session,
                messageNumber,
                flags | (isConditional ? CONDITIONAL : 0),
                packetId,
                subscriptionIds,
                share,
                order,
                messageNumber == 0 ? content : null);
    }
}

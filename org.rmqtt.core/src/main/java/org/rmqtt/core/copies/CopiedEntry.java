package org.rmqtt.core.copies;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.List;
import java.util.function.LongConsumer;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.journal.Kept;
import org.rmqtt.core.journal.KeptMessage;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.memory.Weight;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.wire.WireEntries;
import org.rmqtt.core.wire.WireMessages;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReleasedProto;

/**
 * A message that a session holds, as the copies of its inbox have it: they get it unless the client is quicker. Confined to the
 * session's loop but for {@link #bytes}.
 */
public final class CopiedEntry implements Kept, LoopJournal.Pending, JournalRecord {
    private static final int RETAIN = 4;

    private final LedInbox inbox;
    private final LoopJournal loop;
    private final KeptMessage message;
    private final int flags;
    private final int[] subscriptionIds;
    private final Share share;
    private final int packetId;
    private final long order;
    private final LongConsumer taken;

    private CopyRecord record;
    private boolean isCounted;
    private boolean isKept;

    /** Another primary has left it. */
    private boolean isRestored;

    private boolean isOver;
    private Runnable whenKept;

    /** The number of a QoS 2 message that another primary has sent to the client, and that is here no more; else 0. */
    private long released;

    /**
     * An entry that nobody has yet; the publisher waits for it from now on.
     *
     * @param inbox null as long as it is not known what else the session holds
     * @param packetId the identifier with which the client gets the message, now or later
     * @param order its place among the messages of the session
     * @param taken gets the number of a message that comes {@linkplain MessageNumbers#isOnce once} and that the client has, right before nothing else says so
     */
    public CopiedEntry(
            LedInbox inbox,
            LoopJournal loop,
            KeptMessage message,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            Share share,
            int packetId,
            long order,
            LongConsumer taken) {
        this.taken = taken;
        this.inbox = inbox;
        this.loop = loop;
        this.message = message;
        this.flags = qos.value() | (retain ? RETAIN : 0);
        this.subscriptionIds = subscriptionIds;
        this.share = share;
        this.packetId = packetId;
        this.order = order;
        message.addEntry();
    }

    /** A message that another primary has left. With QoS 2 it leaves when all copies of this one have it. */
    public static CopiedEntry restored(
            LedInbox inbox, LoopJournal loop, KeptEntryProto proto, CopyRecord itsRecord, LongConsumer taken)
            throws InvalidProtocolBufferException {
        List<Integer> ids = proto.getSubscriptionIdsList();
        CopiedEntry entry = new CopiedEntry(
                inbox,
                loop,
                new KeptMessage(WireMessages.decode(proto.getContent()), loop, () -> {}),
                QoS.of(proto.getFlags() & 3),
                (proto.getFlags() & RETAIN) != 0,
                ids.isEmpty() ? null : ids.stream().mapToInt(Integer::intValue).toArray(),
                TopicFilter.parse(proto.getShare()).map(Share::new).orElse(null),
                proto.getPacketId(),
                proto.getOrder(),
                taken);
        itsRecord.content = entry;
        return entry.has(itsRecord);
    }

    /**
     * A QoS 2 message that its client has, as another primary has left it. PUBREL leaves when all copies of this one know that.
     *
     * @param taken as for any other entry
     */
    public static CopiedEntry released(
            LedInbox inbox, LoopJournal loop, KeptReleasedProto proto, CopyRecord itsRecord, LongConsumer taken) {

        KeptMessage gone = new KeptMessage(null, loop, () -> {});
        CopiedEntry entry =
                new CopiedEntry(inbox, loop, gone, QoS.EXACTLY_ONCE, false, null, null, proto.getPacketId(), 0, taken);
        entry.released = proto.getNumber();
        return entry.has(itsRecord);
    }

    /** It is in this record, and no publisher waits for it. One copy cannot tell whether the other one has it, too. */
    private CopiedEntry has(CopyRecord itsRecord) {
        record = itsRecord;
        isRestored = true;
        if (inbox.isSettled()) {
            run();
        } else {
            count();
            if (waitsForCopies(message(), qos())) {
                inbox.whenKept(this);
            }
        }
        return this;
    }

    @Override
    public long order() {
        return order;
    }

    @Override
    public Message message() {
        return message.message();
    }

    @Override
    public KeptMessage tracked() {
        return message;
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
        return share;
    }

    @Override
    public int packetId() {
        return packetId;
    }

    /** Whether all copies have it. */
    public boolean isKept() {
        return isKept;
    }

    @Override
    public boolean isOver() {
        return isOver;
    }

    /** The copies get the record; the journal that is given has it from there. */
    @Override
    public boolean write(Journal unused) {
        if (isOver) {
            count();
        } else if (record == null) {
            record = inbox.append(this);
            inbox.whenKept(this);
        }
        return false;
    }

    /** All copies have it. */
    @Override
    public void run() {
        isKept = true;
        count();
        if (share != null && !isOver && !inbox.hasEnded()) {
            inbox.settled(share);
        }
        Runnable waiting = whenKept;
        whenKept = null;
        if (waiting != null) {
            waiting.run();
        }
    }

    /** A will does as QoS 2: a primary may have been replaced without knowing it, and the next one would send it again. */
    public static boolean waitsForCopies(Message message, QoS qos) {
        return qos == QoS.EXACTLY_ONCE || message.origin().kind() == Origin.Kind.LASTWILL;
    }

    private void count() {
        if (!isCounted) {
            isCounted = true;
            message.done(loop);
        }
    }

    @Override
    public boolean maySend(Runnable otherwise) {
        if (isKept || !waitsForCopies(message(), qos())) {
            return true;
        }
        whenKept = otherwise;
        return false;
    }

    /** Leaves the message to the journal of this node if that has it for sure; then this is of no use any more. Else null. */
    CopyRecord leave() {
        CopyRecord left = record;
        if (isOver || !isKept && !isRestored || left == null || !inbox.isHere(left)) {
            return null;
        }
        isOver = true;
        record = null;
        left.content = null;
        return left;
    }

    @Override
    public void received(Runnable whenItIs) {
        CopyRecord before = record;
        record = inbox.append(releasedRecord(message.message()));
        if (before != null) {
            inbox.drop(before);
        }
        inbox.whenKept(whenItIs);
    }

    private JournalRecord releasedRecord(Message itsMessage) {
        byte[] bytes = KeptProto.newBuilder()
                .setReleased(KeptReleasedProto.newBuilder()
                        .setPacketId(packetId)
                        .setNumber(itsMessage == null ? released : MessageNumbers.of(itsMessage, share)))
                .build()
                .toByteArray();
        return () -> bytes;
    }

    @Override
    public void settle() {
        isOver = true;
        loop.later(whenKept);
        whenKept = null;
        count();
        Message known = message.message();
        long number = known != null && MessageNumbers.isOnce(known) ? MessageNumbers.of(known, share) : released;
        // also if the client was quicker than the copies: another node may send a will again
        if (number != 0 && inbox != null && !inbox.hasEnded()) {
            taken.accept(number);
        }
        if (record != null) {
            inbox.drop(record);
            record = null;
        }
    }

    @Override
    public int weight() {
        return Weight.of(message.message());
    }

    @Override
    public byte[] bytes() {
        return WireEntries.entry(
                0,
                0,
                flags,
                packetId,
                subscriptionIds,
                share == null ? null : share.filter().text(),
                order,
                message.message());
    }
}

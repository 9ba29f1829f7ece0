package org.rmqtt.core.session;

import com.google.protobuf.InvalidProtocolBufferException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.copies.CopiedEntry;
import org.rmqtt.core.copies.CopiedShelf;
import org.rmqtt.core.copies.CopyRecord;
import org.rmqtt.core.copies.LedInbox;
import org.rmqtt.core.copies.MessageNumbers;
import org.rmqtt.core.copies.StoredRecord;
import org.rmqtt.core.delivery.Keeping;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.journal.Kept;
import org.rmqtt.core.journal.KeptMessage;
import org.rmqtt.core.journal.SessionShelf;
import org.rmqtt.core.journal.StoredContent;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.wire.WireMessages;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptOwedProto;
import org.rmqtt.wire.KeptPickProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReceivedProto;
import org.rmqtt.wire.KeptSentProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the copies of a session's inbox have, on the nodes that the shared state names. Until it is known what a node before has
 * left, messages are only held, and their publishers wait. Confined to the session's loop.
 */
final class CopiedRecords implements SessionRecords {
    private static final Logger LOG = LoggerFactory.getLogger(CopiedRecords.class);

    /** For so long somebody may bring again what a copy has brought. */
    private static final long REPEATS_MINUTES = 2;

    private final Session session;

    /** Null as long as the content is awaited. */
    private volatile LedInbox inbox;

    private long order;
    private CopyRecord sent;
    private final TakenNumbers taken = new TakenNumbers(this::append, this::drop);

    private final List<SessionContent.Owed> owed = new ArrayList<>(0);

    /** Messages that another copy has left and that are not in memory, until somebody takes them; null if there are none. */
    private CopiedShelf shelf;

    private int lastPacketId;

    /** The QoS 2 messages that the client has sent and not released, by packet identifier. */
    private final Map<Integer, Received> received = new HashMap<>(2);

    private static final class Received {
        final long number;
        CopyRecord record;
        List<SharedPick> picked = List.of();
        boolean isTaken;

        Received(long number, CopyRecord record) {
            this.number = number;
            this.record = record;
        }
    }

    CopiedRecords(Session session) {
        this.session = session;
    }

    LedInbox inbox() {
        return inbox;
    }

    /** Takes out which retained messages the client is owed by what another copy has. */
    List<SessionContent.Owed> takeOwed() {
        List<SessionContent.Owed> taken = List.copyOf(owed);
        owed.clear();
        return taken;
    }

    /** Takes out the messages that follow those that were {@linkplain #restore restored}; null if there are none. */
    SessionShelf takeShelf() {
        SessionShelf taken = shelf;
        shelf = null;
        return taken;
    }

    /** The packet identifier of the last message on that shelf. */
    int lastPacketId() {
        return lastPacketId;
    }

    /** All that the session is to hold goes to this inbox. */
    void begin(LedInbox newInbox) {
        inbox = newInbox;
    }

    private Keeping keeping() {
        return session.context().delivery().keeping();
    }

    @Override
    public boolean concern(QoS qos) {
        return qos != QoS.AT_MOST_ONCE;
    }

    @Override
    public void whenKept(Runnable action) {
        if (inbox == null) {
            action.run();
        } else {
            inbox.whenKept(action);
        }
    }

    // ---- messages for the client

    @Override
    public Kept keep(
            Message message,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            Share share,
            int packetId,
            boolean isWaiting) {
        if (inbox == null) {
            return hold(message, qos, retain, subscriptionIds, share);
        }
        Kept entry = keeping()
                .keep(message, tracked -> entry(tracked, qos, retain, subscriptionIds, share, packetId), isWaiting);
        if (taken.got(message, share)) {
            // the record that the client has a later one says that it has had this one, too
            keeping().journal().appendAll();
        }
        return entry;
    }

    /** Lets the publisher of a message wait for it until it is settled. */
    CopiedEntry hold(Message message, QoS qos, boolean retain, int[] subscriptionIds, Share share) {
        return keeping().hold(message, tracked -> entry(tracked, qos, retain, subscriptionIds, share, 0));
    }

    private CopiedEntry entry(
            KeptMessage tracked, QoS qos, boolean retain, int[] subscriptionIds, Share share, int packetId) {
        return new CopiedEntry(
                inbox,
                keeping().journal(),
                tracked,
                qos,
                retain,
                subscriptionIds,
                share,
                packetId,
                ++order,
                taken::add);
    }

    @Override
    public Kept keepAgain(Kept before, int packetId) {
        CopiedEntry entry = entry(
                before.tracked(), before.qos(), before.retain(), before.subscriptionIds(), before.share(), packetId);
        if (inbox != null) {
            keeping().journal().addNow(entry);
            taken.got(before.message(), before.share());
        }
        before.settle();
        return entry;
    }

    @Override
    public boolean mayLeave() {
        return inbox != null && keeping().journal().node().keeper() != null;
    }

    @Override
    public CopiedShelf shelf() {
        return new CopiedShelf(inbox, session.context().delivery().memory(), taken::add);
    }

    @Override
    public Kept released(int packetId) {
        CopiedEntry entry = entry(
                new KeptMessage(null, keeping().journal(), () -> {}), QoS.EXACTLY_ONCE, false, null, null, packetId);
        entry.received(() -> {});
        return entry;
    }

    @Override
    public void surrender(Message message, QoS qos, boolean retain, int[] subscriptionIds) {
        hold(message, qos, retain, subscriptionIds, null).write(null);
    }

    @Override
    public void surrender(SessionContent.Owed owed) {
        KeptOwedProto.Builder proto = KeptOwedProto.newBuilder()
                .addAllTopics(owed.topics())
                .setQos(owed.qos().value());
        if (owed.subscriptionIds() != null) {
            Arrays.stream(owed.subscriptionIds()).forEach(proto::addSubscriptionIds);
        }
        append(KeptProto.newBuilder().setOwed(proto));
    }

    /** The retained messages that the client is owed by a record of another copy. */
    private static SessionContent.Owed owed(KeptOwedProto proto) {
        int[] ids = proto.getSubscriptionIdsList().stream()
                .mapToInt(Integer::intValue)
                .toArray();
        return new SessionContent.Owed(proto.getTopicsList(), QoS.of(proto.getQos()), ids.length == 0 ? null : ids);
    }

    @Override
    public void attached(int window) {
        sent(KeptSentProto.newBuilder().setWindow(window));
    }

    @Override
    public void detached(int packetId) {
        sent(KeptSentProto.newBuilder().setPacketId(packetId));
    }

    private void sent(KeptSentProto.Builder said) {
        if (inbox != null) {
            CopyRecord before = sent;
            sent = inbox.append(record(KeptProto.newBuilder().setSent(said)));
            if (before != null) {
                inbox.drop(before);
            }
        }
    }

    private CopyRecord append(KeptProto.Builder proto) {
        return inbox.append(record(proto));
    }

    private void drop(CopyRecord record) {
        inbox.drop(record);
    }

    private static JournalRecord record(KeptProto.Builder proto) {
        byte[] bytes = proto.build().toByteArray();
        return () -> bytes;
    }

    // ---- what another copy has

    /** Takes in the records of another copy; the inbox is new. What is not in memory is on a {@linkplain #takeShelf shelf}. */
    StoredContent restore(LedInbox newInbox, List<StoredRecord> records) {
        inbox = newInbox;
        List<Found> messages = new ArrayList<>();
        List<CopiedEntry> released = new ArrayList<>();
        KeptSentProto lastSent = null;
        Map<Integer, Long> withClient = new HashMap<>();
        records.stream()
                .map(StoredRecord::record)
                .filter(KeptProto::hasReleased)
                .map(KeptProto::getReleased)
                .forEach(each -> withClient.put(each.getPacketId(), each.getNumber()));
        for (StoredRecord stored : records) {
            KeptProto proto = stored.record();
            switch (proto.getKindCase()) {
                case ENTRY -> add(messages, stored, withClient);
                case RELEASED -> {
                    released.add(CopiedEntry.released(
                            inbox, keeping().journal(), proto.getReleased(), inbox.restore(stored), taken::add));

                    taken.restore(proto.getReleased().getNumber());
                }
                case OWED -> {
                    // from now on it is known in memory only, as any of this node
                    owed.add(owed(proto.getOwed()));
                    inbox.drop(inbox.restore(stored));
                }
                case TAKEN -> taken.restore(proto.getTaken(), proto.getMissing(), inbox.restore(stored));
                case RECEIVED -> {
                    int packetId = proto.getReceived().getPacketId();
                    Received known = new Received(proto.getReceived().getNumber(), inbox.restore(stored));
                    known.picked = proto.getReceived().getPicksList().stream()
                            .map(pick -> new SharedPick(pick.getFilter(), pick.getClientId()))
                            .toList();
                    Received before = received.put(packetId, known);
                    if (before != null && before.record != null) {
                        inbox.drop(before.record);
                    }
                    session.unreleased().add(packetId);
                }
                case SENT -> {
                    if (sent != null) {
                        inbox.drop(sent);
                    }
                    sent = inbox.restore(stored);
                    lastSent = proto.getSent();
                }
                default -> LOG.warn("the session of {} has a record of an unknown kind", session.clientId());
            }
        }
        session.loop().schedule(taken::forgetBrought, REPEATS_MINUTES, TimeUnit.MINUTES);
        List<CopiedEntry> entries = inMemory(messages);
        return new StoredContent(released, entries, StoredContent.sent(entries, lastSent));
    }

    /**
     * A message that another copy has.
     *
     * @param entry null if only the journal has it
     */
    private record Found(long order, int packetId, boolean isShared, CopyRecord record, CopiedEntry entry) {}

    /** {@code withClient} are the numbers of those that the client has, by packet identifier: a crash may have left their records, too. */
    private void add(List<Found> messages, StoredRecord stored, Map<Integer, Long> withClient) {
        KeptEntryProto proto = stored.record().getEntry();
        CopyRecord record = inbox.restore(stored);
        try {
            CopiedEntry entry = stored.isUnread()
                    ? null
                    : CopiedEntry.restored(inbox, keeping().journal(), proto, record, taken::add);
            Message message = entry == null ? WireMessages.decode(proto.getContent()) : entry.message();
            long number = MessageNumbers.of(message.number(), proto.getShare());
            if (Objects.equals(withClient.get(proto.getPacketId()), number)) {
                inbox.drop(record);
                return;
            }
            taken.knows(number, MessageNumbers.isOnce(message));
            messages.add(new Found(
                    proto.getOrder(), proto.getPacketId(), !proto.getShare().isEmpty(), record, entry));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            LOG.error("a message of the session of {} cannot be read: {}", session.clientId(), e.getMessage());
            inbox.drop(record);
        }
    }

    /** The oldest messages, as far as they are in memory; those that follow go on a shelf. */
    private List<CopiedEntry> inMemory(List<Found> messages) {
        messages.sort(Comparator.comparingLong(Found::order));
        List<CopiedEntry> entries = new ArrayList<>();
        for (Found found : messages) {
            if (shelf == null && found.entry() != null) {
                entries.add(found.entry());
                continue;
            }
            shelf = shelf == null ? shelf() : shelf;
            if (found.entry() == null) {
                shelf.restore(found.record(), found.isShared());
            } else if (!shelf.put(found.entry(), false)) {
                throw new IllegalStateException("a record of the journal is not there");
            }
            lastPacketId = found.packetId();
        }
        order = messages.isEmpty() ? 0 : messages.get(messages.size() - 1).order();
        return entries;
    }

    @Override
    public boolean hasTaken(Message message, Share share) {
        return taken.has(message, share);
    }

    @Override
    public void bring(Message message, Share share) {
        taken.knows(message, share);
    }

    @Override
    public void awaitTaken(Message message) {
        // it only lets the publisher wait: what the session has had is known
        awaitTaken(
                message,
                keeping()
                        .hold(
                                message,
                                tracked -> new CopiedEntry(
                                        inbox,
                                        keeping().journal(),
                                        tracked,
                                        QoS.AT_LEAST_ONCE,
                                        false,
                                        null,
                                        null,
                                        0,
                                        0,
                                        number -> {})));
    }

    @Override
    public void awaitTaken(Message message, Kept held) {
        if (inbox == null) {
            held.settle();
        } else {
            // the first one may still wait for its turn, and be in no record
            keeping().journal().appendAll();
            inbox.whenKept(held::settle);
        }
    }

    // ---- what the client publishes with QoS 2

    @Override
    public void unreleased(int packetId) {
        Received known = new Received(0, inbox == null ? null : inbox.append(received(packetId, 0, List.of())));
        known.isTaken = true;
        release(packetId);
        received.put(packetId, known);
    }

    private static JournalRecord received(int packetId, long number, List<SharedPick> members) {
        KeptReceivedProto.Builder proto =
                KeptReceivedProto.newBuilder().setPacketId(packetId).setNumber(number);
        members.forEach(member -> proto.addPicks(
                KeptPickProto.newBuilder().setFilter(member.filter()).setClientId(member.clientId())));
        return record(KeptProto.newBuilder().setReceived(proto));
    }

    @Override
    public void picked(int packetId, List<SharedPick> members) {
        Received known = received.get(packetId);
        if (known == null || known.record == null || inbox == null || inbox.hasEnded()) {
            return;
        }
        CopyRecord before = known.record;
        known.record = inbox.append(received(packetId, known.number, members));
        known.picked = members;
        inbox.drop(before);
    }

    @Override
    public List<SharedPick> picked(int packetId) {
        Received known = received.get(packetId);
        return known == null ? List.of() : known.picked;
    }

    @Override
    public boolean receive(Message message, int packetId, Runnable whenItMay) {
        if (inbox == null) {
            return true;
        }
        LedInbox keeps = inbox;
        List<SharedPick> members = session.context().delivery().choose(message);
        Received known = new Received(message.number(), keeps.append(received(packetId, message.number(), members)));
        known.picked = members;
        received.put(packetId, known);
        keeps.whenKept(() -> {
            // without a cluster the inbox ends, and the client stays
            if (!session.isEnded()) {
                whenItMay.run();
            }
        });
        return false;
    }

    @Override
    public long numberToOffer(int packetId) {
        Received known = received.get(packetId);
        return known == null || known.isTaken ? 0 : known.number;
    }

    @Override
    public void taken(int packetId) {
        Received known = received.get(packetId);
        if (known != null) {
            known.isTaken = true;
        }
    }

    @Override
    public void whenTaken(int packetId, Runnable action) {
        action.run();
    }

    @Override
    public void release(int packetId) {
        Received known = received.remove(packetId);
        if (known != null && known.record != null) {
            inbox.drop(known.record);
        }
    }

    @Override
    public void clear() {
        if (inbox != null) {
            inbox.end();
        }
    }
}

package org.rmqtt.core.inbox;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32C;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.delivery.Ticket;
import org.rmqtt.wire.KeptPickProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReceivedProto;
import org.rmqtt.wire.codec.WireEntries;

/**
 * The QoS 2 messages that the client of a persistent session has published and not released. The record of one holds the
 * message's number, and is appended before the message is routed. After a crash or a failover nobody knows who has received the
 * message; if the client publishes it again, it is routed with the same number, and each session's duplicate filter decides.
 * Confined to the session's loop.
 */
public final class ReceivedPublishes {
    private final Inbox inbox;
    private final Map<Integer, Received> received = new HashMap<>(2);

    /** The latest PUBLISH, which has no record until it is accepted. */
    private int arrivedPacketId;

    private long arrivedFingerprint;

    private static final class Received {
        /** 0 if the message must not be routed again. */
        long number;

        /** Of the topic and payload as published; 0 if it is unknown. */
        long fingerprint;

        long record;
        List<SharedPick> picks = List.of();

        /** What the acknowledgement waits for if this node has routed the message, or null. */
        Ticket ticket;

        /** Whether this node has routed the message, and its record still has the number. */
        boolean isRouted;

        /** Whether it may be from a backup, so that its exchange may have been completed since. */
        boolean isRestored;
    }

    ReceivedPublishes(Inbox inbox) {
        this.inbox = inbox;
    }

    void restore(long record, KeptReceivedProto proto) {
        if (proto.hasFeedState()) {
            inbox.readerState().restore(record, proto.getFeedState());
            return;
        }
        Received known = new Received();
        known.number = proto.getNumber();
        known.fingerprint = proto.getFingerprint();
        known.picks = proto.getPicksList().stream()
                .map(pick -> new SharedPick(pick.getFilter(), pick.getClientId()))
                .toList();
        known.record = record;
        drop(received.put(proto.getPacketId(), known));
    }

    /** The session has been recovered after a restore. */
    public void markRestored() {
        received.values().forEach(known -> known.isRestored = true);
    }

    /** The packet identifiers. */
    public Set<Integer> packetIds() {
        return received.keySet();
    }

    /**
     * Notes a PUBLISH before any plug-in has changed it.
     *
     * @return whether its packet identifier is still held for another message. The client has then completed that exchange after the backup
     *     from which this node was restored, or has lost its own state
     */
    public boolean arrive(int packetId, String topic, byte[] payload, boolean isDup) {
        if (!inbox.isPersistent()) {
            return false;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(payload);
        arrivedPacketId = packetId;
        arrivedFingerprint = ((long) topic.hashCode() << Integer.SIZE) | checksum.getValue();
        Received known = received.get(packetId);
        if (known == null) {
            return false;
        }
        // otherwise DUP is ignored, because some clients retransmit without it
        return (known.isRestored && !isDup) || (known.fingerprint != 0 && known.fingerprint != arrivedFingerprint);
    }

    /**
     * Persists the packet identifier and the chosen members of shared groups.
     *
     * @param whenCommitted runs when the message may be routed, if this returns false
     * @return whether the message may be routed at once. That is so on a single node, whose one journal keeps the order of this
     *     record and the receivers' entries
     */
    public boolean begin(Message message, int packetId, Runnable whenCommitted) {
        if (!inbox.isPersistent()) {
            return true;
        }
        Received known = new Received();
        known.number = message.number();
        known.picks = inbox.delivery().choose(message);
        write(packetId, known);
        if (!inbox.journal().node().isReplicated()) {
            return true;
        }
        inbox.log().whenCommitted(whenCommitted);
        return false;
    }

    private void write(int packetId, Received known) {
        Received before = received.put(packetId, known);
        long replaced = before == null ? 0 : before.record;
        if (before != null) {
            known.fingerprint = before.fingerprint;
        } else if (packetId == arrivedPacketId) {
            known.fingerprint = arrivedFingerprint;
        }
        known.record = inbox.log().append(record(packetId, known.number, known.fingerprint, known.picks));
        inbox.log().drop(replaced);
    }

    private static JournalRecord record(int packetId, long number, long fingerprint, List<SharedPick> picks) {
        if (picks.isEmpty()) {
            return () -> WireEntries.received(packetId, number, fingerprint);
        }
        KeptReceivedProto.Builder proto = KeptReceivedProto.newBuilder()
                .setPacketId(packetId)
                .setNumber(number)
                .setFingerprint(fingerprint);
        picks.forEach(pick -> proto.addPicks(
                KeptPickProto.newBuilder().setFilter(pick.filter()).setClientId(pick.clientId())));
        return RawRecord.of(KeptProto.newBuilder().setReceived(proto));
    }

    /** The members of shared groups that were chosen for a message. */
    public List<SharedPick> picks(int packetId) {
        Received known = received.get(packetId);
        return known == null ? List.of() : known.picks;
    }

    /**
     * This node has routed a message.
     *
     * @param picks the members of shared groups that have got it
     * @param ticket what the acknowledgement waits for, or null
     * @return the same, with the record of the packet identifier added
     */
    public Ticket routed(int packetId, List<SharedPick> picks, Ticket ticket) {
        Received known = received.get(packetId);
        if (known == null) {
            return ticket;
        }
        if (!picks.equals(known.picks)) {
            known.picks = picks;
            write(packetId, known);
        }
        known.number = 0;
        known.isRouted = true;
        known.ticket = ticket;
        if (!inbox.journal().node().isReplicated()) {
            known.ticket = ticket == null ? new Ticket() : ticket;
            known.ticket.add();
            inbox.log().whenCommitted(known.ticket::settle);
        }
        return pending(packetId);
    }

    /** What the acknowledgement of a message that this node has routed still waits for, or null. */
    public Ticket pending(int packetId) {
        Received known = received.get(packetId);
        return known == null || known.ticket == null ? null : known.ticket.ticket();
    }

    /** The number with which a repeated message has to be routed again; 0 if it must only be acknowledged. */
    public long numberToOffer(int packetId) {
        Received known = received.get(packetId);
        return known == null ? 0 : known.number;
    }

    /** Persists a packet identifier whose message no node may route again. */
    public void complete(int packetId) {
        if (inbox.isPersistent()) {
            write(packetId, new Received());
        }
    }

    /**
     * Persists which messages all subscribers have, so that a retransmission after a restart is not routed again: a clean session has no
     * duplicate filter that would recognize it. This is deferred, because PUBREL usually drops the record first.
     */
    public void completeRouted() {
        List<Integer> done = received.entrySet().stream()
                .filter(each -> each.getValue().isRouted && pending(each.getKey()) == null)
                .map(Map.Entry::getKey)
                .toList();
        if (!done.isEmpty()) {
            done.forEach(this::complete);
            inbox.log().sync();
        }
    }

    /** PUBREL has arrived, or the message was refused. */
    public void release(int packetId) {
        drop(received.remove(packetId));
    }

    private void drop(Received known) {
        if (known != null) {
            inbox.log().drop(known.record);
        }
    }
}

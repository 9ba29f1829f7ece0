package org.rmqtt.core.session;

import java.util.HashMap;
import java.util.Map;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.Keeping;
import org.rmqtt.core.journal.Inbox;
import org.rmqtt.core.journal.Kept;
import org.rmqtt.core.journal.KeptEntry;
import org.rmqtt.core.journal.KeptMessage;
import org.rmqtt.core.journal.SessionNumbers;
import org.rmqtt.core.journal.SessionShelf;
import org.rmqtt.core.journal.StoredShelf;
import org.rmqtt.core.journal.Written;
import org.rmqtt.core.routing.Share;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptSentProto;

/**
 * What a session has in the journal of its node, so that it outlives the process: nothing if it ends with its connection.
 * Confined to the session's loop.
 */
final class NodeRecords implements SessionRecords {
    private final Session session;
    private long number = SessionNumbers.NOT_KEPT;

    /** The place of the last message that was kept. */
    private long order;

    /** Says which messages the client may have got. */
    private Written sentRecord;

    /** The QoS 2 messages that the client has sent and not released, by packet identifier; most clients have none. */
    private Map<Integer, KeptMessage> received;

    NodeRecords(Session session) {
        this.session = session;
    }

    private Keeping keeping() {
        return session.context().delivery().keeping();
    }

    /** A client is connected, or the session is brought back: whether it is kept may have changed. */
    void look() {
        number = keeping().journal().node().sessionOf(session.clientId(), session.epoch());
        if (number != SessionNumbers.NOT_KEPT) {
            keeping().journal().hasSessions();
        }
    }

    @Override
    public boolean concern(QoS qos) {
        return number != SessionNumbers.NOT_KEPT && qos != QoS.AT_MOST_ONCE;
    }

    @Override
    public void whenKept(Runnable action) {
        if (number == SessionNumbers.NOT_KEPT) {
            action.run();
        } else {
            keeping().journal().whenKept(action);
        }
    }

    @Override
    public Kept keep(
            Message message,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            Share share,
            int packetId,
            boolean isWaiting) {
        return keeping()
                .keep(
                        message,
                        tracked -> entry(tracked, qos, retain, subscriptionIds, share, packetId, ++order),
                        isWaiting);
    }

    private KeptEntry entry(
            KeptMessage tracked,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            Share share,
            int packetId,
            long itsOrder) {
        return new KeptEntry(
                keeping().journal(),
                tracked,
                number,
                qos,
                retain,
                subscriptionIds,
                share == null ? null : share.filter().text(),
                packetId,
                itsOrder);
    }

    @Override
    public Kept keepAgain(Kept before, int packetId) {
        // messages that only the journal has stay where they are among the others
        if (before instanceof KeptEntry) {
            return keepAgain(before, packetId, before.order());
        }
        order = Math.max(order + 1, before.order());
        return keepAgain(before, packetId, order);
    }

    @Override
    public Kept own(Kept kept) {
        return kept instanceof KeptEntry ? kept : keepAgain(kept, kept.packetId(), kept.order());
    }

    private KeptEntry keepAgain(Kept before, int packetId, long itsOrder) {
        KeptEntry entry = entry(
                before.tracked(),
                before.qos(),
                before.retain(),
                before.subscriptionIds(),
                before.share(),
                packetId,
                itsOrder);
        keeping().journal().addNow(entry);
        before.settle();
        return entry;
    }

    @Override
    public boolean mayLeave() {
        return concern(QoS.AT_LEAST_ONCE) && keeping().journal().node().takesShelves();
    }

    @Override
    public SessionShelf shelf() {
        return new StoredShelf(session.context().delivery().memory());
    }

    @Override
    public Kept released(int packetId) {
        return KeptEntry.released(keeping().journal(), number, packetId);
    }

    // ---- which messages the client may have got

    @Override
    public void attached(int window) {
        sent(KeptSentProto.newBuilder().setWindow(window));
    }

    @Override
    public void detached(int packetId) {
        sent(KeptSentProto.newBuilder().setPacketId(packetId));
    }

    private void sent(KeptSentProto.Builder record) {
        if (number != SessionNumbers.NOT_KEPT) {
            sentRecord = Written.replace(
                    keeping().journal().node(),
                    sentRecord,
                    KeptProto.newBuilder().setSent(record.setSession(number)).build());
        }
    }

    // ---- what the client publishes with QoS 2

    /** Brings back what the process before has kept. */
    void restore(Inbox inbox) {
        order = inbox.lastOrder();
        sentRecord = inbox.sentRecord(keeping().journal());
        inbox.unreleased().forEach((packetId, message) -> {
            session.unreleased().add(packetId);
            received(packetId, message);
        });
    }

    /**
     * Keeps the identifiers that the client has not released anew. That of a message which does not count yet stays with it: either
     * is worth nothing without the other.
     */
    void keepUnreleased() {
        Map<Integer, KeptMessage> before = received == null ? Map.of() : received;
        received = null;
        for (int packetId : session.unreleased().toList()) {
            KeptMessage message = before.get(packetId);
            if (message != null && !message.isCounted()) {
                message.from(number, packetId);
                received(packetId, message);
            } else {
                unreleased(packetId);
                if (message != null) {
                    message.release();
                }
            }
        }
    }

    @Override
    public void unreleased(int packetId) {
        if (number == SessionNumbers.NOT_KEPT) {
            return;
        }
        KeptMessage known = KeptMessage.unreleased(keeping().journal(), number, packetId);
        release(packetId);
        received(packetId, known);
    }

    @Override
    public boolean receive(Message message, int packetId, Runnable whenItMay) {
        if (number != SessionNumbers.NOT_KEPT) {
            received(packetId, keeping().receive(message, number, packetId));
        }
        return true;
    }

    /** The client has sent a message before and not released it. */
    void received(int packetId, KeptMessage message) {
        received = received == null ? new HashMap<>() : received;
        received.put(packetId, message);
    }

    @Override
    public void whenTaken(int packetId, Runnable action) {
        KeptMessage message = received == null ? null : received.get(packetId);
        if (message == null || message.isComplete(keeping().journal(), action)) {
            action.run();
        }
    }

    @Override
    public void release(int packetId) {
        KeptMessage message = received == null ? null : received.remove(packetId);
        if (message != null) {
            message.release();
        }
    }

    @Override
    public void clear() {
        if (sentRecord != null) {
            sentRecord.drop();
            sentRecord = null;
        }
        if (received != null) {
            received.values().forEach(KeptMessage::release);
            received = null;
        }
    }
}

package org.rmqtt.core.session;

import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.journal.Kept;
import org.rmqtt.core.journal.SessionShelf;
import org.rmqtt.core.routing.Share;

/**
 * What there is of a session's content so that it outlives its process, and its node: nothing if the session ends with its
 * connection. Confined to the session's loop.
 */
public interface SessionRecords {
    /** Whether a message is kept until the client has it. */
    boolean concern(QoS qos);

    /** Runs something when all that was changed before is kept; at once if the session is not. */
    void whenKept(Runnable action);

    /** Keeps a message; {@code isWaiting} if the client does not get it at once. */
    Kept keep(
            Message message,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            Share share,
            int packetId,
            boolean isWaiting);

    /**
     * Keeps a message anew that is kept elsewhere so far, or was kept for the session under another name. Its publisher, if it
     * still waits, waits for this one instead.
     */
    Kept keepAgain(Kept before, int packetId);

    /** The same message if these records have it, else {@linkplain #keepAgain kept again} in its place. */
    default Kept own(Kept kept) {
        return kept;
    }

    /** Whether messages that the journal of this node has may be there only. */
    boolean mayLeave();

    /** An empty place for those. */
    SessionShelf shelf();

    /** Keeps that the client has a QoS 2 message for which PUBCOMP is awaited. */
    Kept released(int packetId);

    /** Whether the session has had a message that somebody brings again who does not know that; {@code share} as for {@link #keep}. */
    default boolean hasTaken(Message message, Share share) {
        return false;
    }

    /** Somebody has brought a message that the session has not had: somebody else may bring it, too. */
    default void bring(Message message, Share share) {}

    /** Somebody has brought a message again that the session has had: who waits for it waits until that is kept. */
    default void awaitTaken(Message message) {}

    /** The same for a message that was held until now. */
    default void awaitTaken(Message message, Kept held) {
        held.settle();
    }

    /** Another node is to have a message that is not kept otherwise. */
    default void surrender(Message message, QoS qos, boolean retain, int[] subscriptionIds) {}

    /** Another node is to know which retained messages the client is owed. */
    default void surrender(SessionContent.Owed owed) {}

    // ---- which messages the client may have got

    /** The client is connected; at most so many messages are sent to it before it acknowledges some. */
    void attached(int window);

    /** The client has left; messages up to a packet identifier had been sent, 0 for none. */
    void detached(int packetId);

    // ---- what the client publishes with QoS 2

    /** The client has sent a message that no session here holds, and not released it; in place of what was known of the identifier. */
    void unreleased(int packetId);

    /**
     * A message is about to be routed: its packet identifier is kept with it.
     *
     * @param whenItMay called when the message may be routed, if this gives false; never if another node goes on with the session
     * @return whether it may be routed now
     */
    boolean receive(Message message, int packetId, Runnable whenItMay);

    /**
     * A client publishes a message again that it has not released. If it is not known whether everybody has it, it is to be
     * offered to everybody again, with the number that it had.
     *
     * @return the number, or 0 if everybody has the message
     */
    default long numberToOffer(int packetId) {
        return 0;
    }

    /** A message of the client has been routed, to these members of shared groups among others. */
    default void picked(int packetId, List<SharedPick> members) {}

    /** The members of shared groups that were to have a message. */
    default List<SharedPick> picked(int packetId) {
        return List.of();
    }

    /** Everybody has the message of a packet identifier. */
    default void taken(int packetId) {}

    /** Runs something when a message counts that an earlier connection may have brought: at once if it is not kept. */
    void whenTaken(int packetId, Runnable action);

    /** PUBREL has come. */
    void release(int packetId);

    /** The session has ended, or something else keeps it from now on. */
    void clear();
}

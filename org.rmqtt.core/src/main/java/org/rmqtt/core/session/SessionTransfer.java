package org.rmqtt.core.session;

import java.util.List;
import java.util.function.Predicate;

/** Moves the content of a session between the nodes of a broadcast cluster, which has no replicas. Confined to the session's loop. */
public final class SessionTransfer {
    private final Session session;

    SessionTransfer(Session session) {
        assert session.loop().isInside();
        this.session = session;
        session.completeDeferred();
    }

    /** Begins to copy the content; the client is offline. */
    public SessionExport export() {
        return new SessionExport(session);
    }

    /** Content is about to arrive, so new messages are held until {@link #complete}. */
    public void begin() {
        session.outbound().hold();
    }

    /** Queues the next messages of the other node; false if there is no room for all of them. */
    public boolean append(SessionContent page) {
        boolean hasRoom = hasRoomFor(page);
        if (hasRoom) {
            new OutboundContent(session.outbound()).append(page);
        }
        return hasRoom;
    }

    private boolean hasRoomFor(SessionContent content) {
        if (session.isEnded()) {
            return false;
        }
        return session.inbox().mayEvict()
                ? content.entries().isEmpty()
                        || !session.context().delivery().persistence().isUnwritable()
                : session.context().delivery().memory().budget().fits(content.weight());
    }

    /** Adds the rest of the content, and then the held messages that pass a test; false if there is no room. */
    public boolean complete(SessionContent rest, Predicate<SessionContent.Entry> isNewer) {
        if (!hasRoomFor(rest)) {
            return false;
        }
        for (int packetId : rest.unreleased()) {
            session.unreleased().add(packetId);
            session.inbox().received().complete(packetId);
        }
        List<Queued> held = session.outbound().takeHeld();
        held.stream().map(SessionContent.Entry::new).filter(isNewer).forEach(rest.entries()::add);
        new OutboundContent(session.outbound()).append(rest);
        // publishers may wait for these
        session.inbox().whenCommitted(() -> held.forEach(Queued::settle));
        return true;
    }

    /** The session continues on another node: empties it, and returns the messages that were held. */
    public List<SessionContent.Entry> leave() {
        // first, so that the messages of work queues return to those
        session.disconnect("the session moved to another node");
        List<Queued> held = session.outbound().takeHeld();
        held.forEach(Queued::settle);
        session.outbound().queue().discardEvicted();
        session.empty(Residence.TRANSFERRED);
        return held.stream().map(SessionContent.Entry::new).toList();
    }
}

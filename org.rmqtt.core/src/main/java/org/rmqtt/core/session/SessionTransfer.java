package org.rmqtt.core.session;

import java.util.function.Consumer;

/** Moves the content of a session between the nodes of a broadcast cluster, which has no replicas. Confined to the session's loop. */
public final class SessionTransfer {
    private final Session session;

    SessionTransfer(Session session) {
        assert session.loop().isInside();
        this.session = session;
        session.completeDeferred();
    }

    /** Copies the content; null if it does not fit into memory. */
    public void copy(Consumer<SessionContent> taker) {
        session.outbound().queue().bringBack(fits -> taker.accept(fits ? content() : null));
    }

    private SessionContent content() {
        session.completeDeferred();
        return new OutboundContent(session.outbound()).copy(session.unreleased().toList());
    }

    /** Replaces the content that {@link #copy} has just returned; no client has been connected. */
    public void replace(SessionContent content) {
        for (int packetId : content.unreleased()) {
            session.unreleased().add(packetId);
            session.inbox().received().complete(packetId);
        }
        new OutboundContent(session.outbound()).replace(content);
    }

    /** The session continues on another node: returns what is in memory, and empties the session. */
    public SessionContent leave() {
        // first, so that the messages of work queues return to those
        session.disconnect("the session moved to another node");
        SessionContent content = content();
        session.empty(Residence.TRANSFERRED);
        return content;
    }
}

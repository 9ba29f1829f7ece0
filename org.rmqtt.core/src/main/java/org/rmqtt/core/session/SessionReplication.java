package org.rmqtt.core.session;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.inbox.Followers;
import org.rmqtt.core.inbox.Inbox;
import org.rmqtt.core.inbox.InboxLoader;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.journal.LoopJournal;

/** Makes this node the primary of a session's inbox, and ends that role. Confined to the session's loop unless stated. */
public final class SessionReplication {
    private final Session session;
    private volatile @Nullable Followers followers;

    SessionReplication(Session session) {
        this.session = session;
    }

    /** Null unless this node is the primary and has the content; any thread. */
    @Nullable
    Followers followers() {
        return followers;
    }

    /** This node becomes the primary with what the session holds now; {@code log} is the session's own if it has one. */
    public void lead(InboxLog log, Followers newFollowers) {
        assert session.loop().isInside();
        session.completeDeferred();
        followers = newFollowers;
        session.outbound().inflightMessages().randomizePacketIds();
        Inbox inbox = session.inbox();
        if (!inbox.isPersistent()) {
            session.open(log);
        }
        inbox.checkpointIfDue();
    }

    /** This node becomes the primary with the records of a replica. */
    public void restore(InboxLog log, InboxLoader loader, Followers newFollowers) {
        assert session.loop().isInside();
        session.completeDeferred();
        followers = newFollowers;
        session.load(log, loader);
    }

    /** Another node is the primary: ends the session here, and returns whether its records remain as a replica. */
    public boolean surrender(String why) {
        assert session.loop().isInside();
        session.completeDeferred();
        if (session.isEnded()) {
            return false;
        }
        if (followers == null) {
            // the senders of the held messages send them to the new primary too
            session.disconnect(why);
            session.empty(Residence.SURRENDERED);
            return false;
        }
        session.disconnect(why);
        session.leave(Residence.SURRENDERED);
        new OutboundContent(session.outbound()).surrender();
        session.inbox().leave();
        return true;
    }

    /** The node has left its cluster: the inbox continues with one replica. */
    public void continueStandalone() {
        assert session.loop().isInside();
        session.completeDeferred();
        if (session.residence().isRecovering()) {
            LoopJournal journal = session.context().delivery().persistence().journal();
            session.inbox().open(InboxLog.committed(new RecordSet(journal.node()), journal));
            session.endRecovery();
        } else if (followers != null && !session.isEnded()) {
            followers = null;
            session.inbox().log().replicateTo(null);
        }
        session.persist();
    }
}

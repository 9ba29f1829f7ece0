package org.rmqtt.core.recovery;

import java.util.HashMap;
import java.util.Map;
import org.rmqtt.core.inbox.Owner;
import org.rmqtt.core.inbox.RecordKind;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.session.DropCause;
import org.rmqtt.core.session.GroupHandovers;

/**
 * The sessions of a journal that recovery does not continue, from the recovery of the clients to that of the inboxes, which know only
 * session numbers. Used by one thread at a time.
 */
public final class EndedSessions {
    private final Listener listener;
    private Map<Long, Ended> sessions = new HashMap<>();

    private record Ended(String clientId, DropCause cause) {}

    /** Is told of each such session that had messages. */
    @FunctionalInterface
    public interface Listener {
        /** Called on the thread of the recovery. */
        void dropped(String clientId, DropCause cause, int count);
    }

    /** Reports to a listener. */
    public EndedSessions(Listener listener) {
        this.listener = listener;
    }

    void add(long session, String clientId, DropCause cause) {
        sessions.put(session, new Ended(clientId, cause));
    }

    /** The records of a session have messages for other members of shared groups. */
    void handOver(Owner owner, RecordSet records, GroupHandovers handovers) {
        Ended unknown = new Ended(GroupHandovers.UNKNOWN_CLIENT, DropCause.SESSION_ENDED);
        Ended ended = owner.isEnded() ? unknown : sessions.getOrDefault(owner.session(), unknown);
        handovers.restore(owner, records, ended.clientId, ended.cause);
    }

    /** The records of a session are about to be deleted. */
    void dropping(long session, RecordSet records) {
        Ended ended = sessions.get(session);
        if (ended == null) {
            return;
        }
        int count = 0;
        for (long number = records.next(RecordKind.ENTRY, 0);
                number != RecordSet.NONE;
                number = records.next(RecordKind.ENTRY, number + 1)) {
            count++;
        }
        if (count > 0) {
            listener.dropped(ended.clientId, ended.cause, count);
        }
    }

    void clear() {
        sessions = new HashMap<>();
    }
}

package org.rmqtt.core.session;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BooleanSupplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.core.inbox.EndedInbox;
import org.rmqtt.core.inbox.Owner;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.journal.Passage;

/** The {@linkplain GroupHandover hand-overs} of this node, one for each inbox that has outlived its session. Thread-safe. */
public final class GroupHandovers {
    /** The client id in a drop record, if only the inbox of a session is left. */
    public static final String UNKNOWN_CLIENT = "$rmqtt/ended";

    /** Coordinates the nodes that have a replica of the same inbox. */
    public interface Replicas {
        /** There is no cluster. */
        Replicas NONE = new Replicas() {};

        /** The journal has an inbox of an earlier process, which another node may have passed on since. */
        default void onRestored(GroupHandover handover) {}

        /** This node is active, and other members have the entries up to a number; on the hand-over's loop. */
        default void onProgress(GroupHandover handover, long upTo) {}

        /** This node has passed on what it had. If that is not complete, the other replicas have to continue. */
        default void onFinished(GroupHandover handover, boolean isComplete) {}
    }

    /** Those of a cluster's inboxes, by id. */
    private final Map<Long, GroupHandover> replicated = new ConcurrentSkipListMap<>();

    private volatile Replicas replicas = Replicas.NONE;
    private volatile List<LoopContext> contexts = List.of();
    private volatile Passage passage = new Passage();
    private volatile BooleanSupplier isServing = () -> false;

    /**
     * Connects it to its node.
     *
     * @param newIsServing whether the node has recovered its sessions, and neither joins, leaves nor shuts down
     */
    public void start(List<LoopContext> newContexts, Passage newPassage, BooleanSupplier newIsServing) {
        contexts = List.copyOf(newContexts);
        passage = newPassage;
        isServing = newIsServing;
    }

    /** Sets who coordinates with the other nodes. */
    public void setReplicas(Replicas newReplicas) {
        replicas = newReplicas;
    }

    Replicas replicas() {
        return replicas;
    }

    Passage passage() {
        return passage;
    }

    boolean isServing() {
        return isServing.getAsBoolean();
    }

    /** The hand-over of a cluster's inbox; null if this node has none. */
    public @Nullable GroupHandover get(long inbox) {
        return replicated.get(inbox);
    }

    /** The hand-overs of a cluster's inboxes. */
    public List<GroupHandover> all() {
        return List.copyOf(replicated.values());
    }

    /** Takes the open inbox of a session that is ending; on its loop. */
    void begin(Session session, GroupHandover.Drops drops) {
        long id = session.followers() == null
                ? 0
                : session.inbox().log().records().inbox();
        EndedInbox inbox = session.inbox().log().handOver();
        GroupHandover handover =
                new GroupHandover(this, session.context(), inbox, Owner.ofEnded(id, Owner.Role.ACTIVE), drops, session);
        if (id != 0) {
            replicated.putIfAbsent(id, handover);
        }
        handover.begin();
    }

    /** Takes the records of an earlier process, whose session has ended. Those of a standalone node are passed on when it serves. */
    public void restore(Owner owner, RecordSet records, String clientId, DropCause cause) {
        GroupHandover handover = adopt(owner, records, clientId, cause);
        if (owner.inbox() == 0) {
            handover.activate();
        } else {
            replicas.onRestored(handover);
        }
    }

    /** Takes records that no session and no other thread uses. The hand-over stands by until it is activated. */
    public GroupHandover adopt(Owner owner, RecordSet records, String clientId, DropCause cause) {
        LoopContext context = contexts.get(Math.floorMod(owner.inbox() + owner.session(), contexts.size()));
        EndedInbox inbox =
                new EndedInbox(records, context.delivery().persistence().journal());
        GroupHandover handover =
                new GroupHandover(this, context, inbox, owner, new Tally(context, clientId, cause), null);
        GroupHandover earlier = owner.inbox() == 0 ? null : replicated.putIfAbsent(owner.inbox(), handover);
        if (earlier != null) {
            handover.cancel();
        }
        return earlier == null ? handover : earlier;
    }

    void remove(GroupHandover handover) {
        replicated.remove(handover.id(), handover);
    }

    /** Records the drops of a session that this process does not know. */
    private static final class Tally implements GroupHandover.Drops {
        private final LoopContext context;
        private final String clientId;
        private final DropCause cause;
        private int count;

        Tally(LoopContext context, String clientId, DropCause cause) {
            this.context = context;
            this.clientId = clientId;
            this.cause = cause;
        }

        @Override
        public void dropped(List<EndedInbox.Entry> entries, int unreadable) {
            count += entries.size() + unreadable;
        }

        @Override
        public void finished() {
            if (count > 0) {
                context.clientEvents().drops().droppedByRecovery(clientId, cause, count);
            }
        }
    }
}

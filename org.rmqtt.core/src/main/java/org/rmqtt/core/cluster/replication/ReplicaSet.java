package org.rmqtt.core.cluster.replication;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.rmqtt.core.inbox.Followers;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.RecordRef;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.inbox.StoredRecord;
import org.rmqtt.core.limits.capacity.Capacity;
import org.rmqtt.core.limits.capacity.ClusterCapacity;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.InboxPlace;

/**
 * The followers of an inbox, as its primary sees them. A position is committed when every node has synced it that the shared state
 * names as a replica, or that a command in flight may have named by now, and the state names at least {@code min_replicas}. Confined to the session's loop.
 */
public final class ReplicaSet implements Followers {
    private final String clientId;
    private final LoopReplicator replicator;
    private final InboxLog log;
    private final long term;
    private final List<Follower> followers = new ArrayList<>(1);
    private InboxPlace place;

    /** Nodes that a command in flight may name for the current configuration. */
    private Set<Long> proposed = Set.of();

    /** Nodes that are to be named when they have caught up; null if there are none. */
    private CatchUp catchUp;

    private State state = State.LEADING;
    /** Null while no replica has lacked an entry in this term. */
    private Backfill backfill;

    /** Null unless somebody waits for the state {@link State#ENDED}. */
    private Runnable whenEnded;

    private volatile boolean isBackfilling;
    private volatile boolean needsSpace;

    /** Whether the replicator is going to flush this inbox. */
    boolean isQueued;

    private enum State {
        LEADING,
        /** The session has left the cluster together with this node. */
        ALONE,
        /** The session has ended, and its absent entries are fetched to be passed on to other members of shared groups. */
        DRAINING,
        ENDED
    }

    private record CatchUp(Set<Long> nodes, LongConsumer done) {}

    ReplicaSet(String clientId, LoopReplicator replicator, InboxPlace place, InboxLog log) {
        this.clientId = clientId;
        this.replicator = replicator;
        this.place = place;
        this.term = place.term();
        this.log = log;
    }

    String clientId() {
        return clientId;
    }

    InboxLog log() {
        return log;
    }

    /** The log index at which this node became the primary. */
    public long term() {
        return term;
    }

    InboxPlace place() {
        return place;
    }

    /** Whether this node is no longer the primary, or the session has ended. */
    public boolean hasEnded() {
        return state == State.ENDED || isDraining();
    }

    List<Follower> followers() {
        return followers;
    }

    /** Adds a node that has exactly the records of the log; {@code hasSynced} if it is known to have them on disk. */
    void addInSync(long node, boolean hasSynced) {
        Follower follower = Follower.inSync(node, replicator.incarnation(node), log, mayCheckpoint(), replicator.env());
        follower.matchPosition = hasSynced ? log.position() : -1;
        followers.add(follower);
    }

    // ---- commit

    @Override
    public void changed(long dropped) {
        if (dropped != 0) {
            followers.forEach(follower -> follower.dropped(dropped));
        }
        if (!followers.isEmpty()) {
            replicator.flushSoon(this);
        }
        if (catchUp != null) {
            log.sync();
        }
    }

    @Override
    public long committed(long synced) {
        // a follower that knows of a newer primary acknowledges changes without applying them
        if (state == State.LEADING
                && (replicator.term(clientId) != term || place.copies().size() < replicator.minReplicas())) {
            return -1;
        }
        long least = Long.MAX_VALUE;
        for (long node : place.copies()) {
            least = Math.min(least, matchPosition(node));
        }
        for (long node : proposed) {
            least = Math.min(least, matchPosition(node));
        }
        return least;
    }

    /** Whether an incarnation of a follower has confirmed every change. */
    public boolean isInSync(NodeRef node) {
        Follower follower = follower(node.id());
        return follower != null
                && follower.incarnation == node.incarnation()
                && follower.matchPosition >= log.position();
    }

    private long matchPosition(long node) {
        if (node == replicator.ownNode()) {
            return log.synced();
        }
        Follower follower = follower(node);
        return follower == null ? -1 : follower.matchPosition;
    }

    @Override
    public void synced() {
        checkCaughtUp();
    }

    /**
     * A follower has synced everything up to a position.
     *
     * @param applied the log index that it had applied then. A node that is not named yet drops its replica when it applies
     *     the current configuration, so an earlier confirmation does not count
     */
    void confirm(Follower follower, long applied, long position) {
        // a new life of the node may have received what was meant for the old one, without what precedes it
        renew(follower.node);
        boolean counts = applied >= place.configuration() || place.copies().contains(follower.node);
        if (counts && followers.contains(follower) && replicator.term(clientId) == term) {
            follower.matchPosition = Math.max(follower.matchPosition, position);
            log.advance();
            checkCaughtUp();
        }
    }

    // ---- membership

    /** The shared state has changed the replicas. */
    public void placed(InboxPlace newPlace) {
        // a node that was left out may have lost its disk
        removeFollowersIf(follower -> !newPlace.copies().contains(follower.node)
                && (place.copies().contains(follower.node) || newPlace.isDroppedBy(follower.node)));
        if (newPlace.configuration() != place.configuration()) {
            proposed = Set.of();
            abortCatchUp();
            if (needsSpace) {
                needsSpace = false;
                replicator.flushSoon(this);
            }
        }
        place = newPlace;
        follow();
        log.advance();
    }

    /** The session has left the cluster with this node: no other node is waited for any more. */
    public void goOnAlone() {
        if (state == State.LEADING) {
            state = State.ALONE;
            placed(new InboxPlace(place.id(), term, place.configuration() + 1, List.of(replicator.ownNode())));
        }
    }

    /** See {@link PrimaryInboxes#fill}. */
    public void fill(long configuration, Set<Long> nodes, LongConsumer done) {
        abortCatchUp();
        if (configuration != place.configuration()) {
            done.accept(PrimaryInboxes.FAILED);
            return;
        }
        catchUp = new CatchUp(new TreeSet<>(nodes), done);
        log.sync();
        follow();
        checkCaughtUp();
    }

    private void checkCaughtUp() {
        CatchUp now = catchUp;
        long needed = Math.max(0, log.committed());
        if (now != null && now.nodes().stream().allMatch(node -> matchPosition(node) >= needed)) {
            catchUp = null;
            // they count from now on; if the command is lost, the next configuration ends the uncertainty
            proposed = new TreeSet<>(proposed);
            proposed.addAll(now.nodes());
            now.done().accept(presentBelow(now.nodes()) == RecordSet.NONE ? 0 : log.backlogUpTo());
        }
    }

    private void abortCatchUp() {
        CatchUp aborted = catchUp;
        catchUp = null;
        if (aborted != null) {
            aborted.done().accept(PrimaryInboxes.FAILED);
        }
    }

    /** Streams to every node that is a replica, may be one, or is catching up. */
    void follow() {
        if (isDraining()) {
            return;
        }
        long own = replicator.ownNode();
        Set<Long> catchingUp = catchUp == null ? Set.of() : catchUp.nodes();
        Set<Long> wanted = new TreeSet<>(place.copies());
        wanted.addAll(proposed);
        wanted.addAll(catchingUp);
        removeFollowersIf(follower -> !wanted.contains(follower.node));
        for (long node : wanted) {
            // a new primary does not fill replicas that are about to be left out
            if (node != own && follower(node) == null && (place.copies().contains(own) || catchingUp.contains(node))) {
                followers.add(Follower.fromScratch(
                        node, replicator.incarnation(node), log, mayCheckpoint(), replicator.env()));
                replicator.flushSoon(this);
            }
        }
        if (backfill == null && log.hasBacklog() && mayCheckpoint()) {
            backfill = new Backfill(this, replicator);
        }
        if (backfill != null) {
            backfill.wake();
            backfillAdvanced();
        }
    }

    private void removeFollowersIf(Predicate<Follower> isObsolete) {
        for (int i = followers.size() - 1; i >= 0; i--) {
            if (isObsolete.test(followers.get(i))) {
                replicator.unfollow(this, followers.remove(i).node);
            }
        }
    }

    /** A node that has started a new life receives everything again. */
    void renew(long node) {
        Follower follower = follower(node);
        if (follower != null && follower.incarnation != replicator.incarnation(node)) {
            resend(node);
        }
    }

    /** Sends all records to a follower again. */
    void resend(long node) {
        if (followers.remove(follower(node))) {
            follow();
        }
    }

    private Follower follower(long node) {
        for (Follower follower : followers) {
            if (follower.node == node) {
                return follower;
            }
        }
        return null;
    }

    // ---- full nodes

    /** Whether the inbox has been in use while a node is full. An idle one keeps its replicas, wherever they are. Any thread. */
    public boolean needsSpace() {
        return needsSpace;
    }

    private void requestSpace() {
        if (!needsSpace) {
            needsSpace = true;
            replicator.spaceNeeded(this);
        }
    }

    void reviewCapacity(boolean isAnyFull) {
        if (!isAnyFull) {
            needsSpace = false;
        } else if (log.hasWaiters()) {
            requestSpace();
        }
    }

    /** Whether a follower gets no records because it is full. One that commits cannot do without gets them from its reserve. */
    boolean withholds(Follower follower) {
        ClusterCapacity capacity = replicator.capacity();
        if (!capacity.of(follower.node).rejects() || !follower.hasUnsentRecords(log)) {
            return false;
        }
        if (place.copies().contains(follower.node) || proposed.contains(follower.node) || follower.hasUnsentDrops()) {
            requestSpace();
        }
        return !needsSpace || capacity.mayReplaceFullFollower(place, replicator::hears);
    }

    @Override
    public boolean isBoundToFullFollower() {
        ClusterCapacity capacity = replicator.capacity();
        return !capacity.isAvailable()
                && !capacity.rejectsSessionsOn(capacity.ownNode())
                && place.copies().stream().anyMatch(node -> capacity.of(node) == Capacity.FULL)
                && !capacity.mayReplaceFullFollower(place, replicator::hears);
    }

    // ---- backfill

    boolean isLeading() {
        return state == State.LEADING;
    }

    boolean isDraining() {
        return state == State.DRAINING;
    }

    /** Whether a backfill may run. */
    boolean mayBackfill() {
        return isLeading() || isDraining();
    }

    /** Whether this node or a named replica may lack entries of the backlog; any thread. */
    public boolean isBackfilling() {
        return isBackfilling;
    }

    @Override
    public boolean mayCheckpoint() {
        return isLeading();
    }

    @Override
    public boolean isBackfilled(long record) {
        return backfill == null
                || !isLeading()
                || record < Math.min(presentBelow(place.copies()), presentBelow(proposed));
    }

    @Override
    public boolean awaitBackfill(Runnable action) {
        boolean isRunning = backfill != null && mayBackfill();
        if (isRunning) {
            backfill.await(action);
        }
        return isRunning;
    }

    /** This node and these others have synced all entries below the returned number. */
    private long presentBelow(Collection<Long> nodes) {
        if (backfill == null) {
            return RecordSet.NONE;
        }
        long least = backfill.presentBelow();
        for (long node : nodes) {
            if (node != replicator.ownNode()) {
                Follower follower = follower(node);
                least = Math.min(least, follower == null ? 0 : follower.presentBelow);
            }
        }
        return least;
    }

    void backfillAdvanced() {
        boolean was = isBackfilling;
        isBackfilling = presentBelow(place.copies()) != RecordSet.NONE;
        if (was && !isBackfilling) {
            replicator.backfills().link.finished(clientId);
        }
        backfill.advanced();
    }

    // ---- the journal

    /** Reads evicted records for a follower; false if that is not possible now. */
    boolean read(List<RecordRef> records, Consumer<List<StoredRecord>> taker) {
        return replicator.read(this, records, found -> {
            taker.accept(found);
            replicator.flushSoon(this);
        });
    }

    @Override
    public void journalChanged() {
        followers.forEach(Follower::readAgain);
        replicator.flushSoon(this);
    }

    // ---- the end

    /** Another node is the primary: returns the records as a replica; null if the session has ended. */
    public Replica surrender() {
        RecordSet records = log.surrender();
        return records == null ? null : new Replica(clientId, place.id(), term, records);
    }

    @Override
    public void drain() {
        if (backfill == null || !isLeading()) {
            end();
        } else {
            close(State.DRAINING);
            backfill.beginDrain();
        }
    }

    /** Whether the session has ended, and left entries for other members of shared groups. */
    public boolean isHandedOver() {
        return log.isHandedOver();
    }

    /** Runs an action when the session has ended, and needs no entries of other nodes any more. */
    public void whenEnded(Runnable action) {
        whenEnded = action;
        if (state == State.ENDED) {
            end();
        }
    }

    @Override
    public void end() {
        close(State.ENDED);
        Runnable action = whenEnded;
        whenEnded = null;
        if (action != null) {
            action.run();
        }
    }

    private void close(State closed) {
        state = closed;
        followers.clear();
        abortCatchUp();
        replicator.forget(this);
    }
}

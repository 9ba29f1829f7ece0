package org.rmqtt.core.session;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.core.env.Environment;

/** What sessions ask of a cluster, if there is one. Any thread. */
public final class ClusterSide {
    /** What is asked. */
    public interface Everywhere {
        /** Without a cluster everything that is applied here is applied everywhere. */
        Everywhere HERE = (index, loop, then) -> loop.execute(then);

        /** Runs something on a loop when every node that is up has applied an index, or has had long enough. */
        void whenApplied(long index, SessionLoop loop, Runnable then);
    }

    /** Keeps clients out while the cluster may have sessions that this node does not know. */
    public interface ClientGate {
        /** Why a client is refused, or an empty string. {@code isSessionUnknown} if it resumes a session that this node lacks. */
        String refusal(boolean isSessionUnknown);
    }

    private static final long HANDOVER_MILLIS = 10_000;

    /** A node that has been without its cluster for so long is not just being updated. */
    private static final long LEFT_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Environment env;
    /** The ids of the connections whose CONNECT is admitted and not answered; bounded by the listeners' handshake limits. */
    private final Set<Long> claiming = ConcurrentHashMap.newKeySet();

    private volatile Set<String> leftBehind = Set.of();
    private volatile long leftNanos;
    private volatile boolean subscribeAckAll;
    private volatile long handoverMillis = HANDOVER_MILLIS;
    private volatile Everywhere everywhere = Everywhere.HERE;
    private volatile Inboxes inboxes = Inboxes.NONE;
    private volatile SessionFetcher fetcher;
    private volatile LongSupplier appliedIndex = () -> 0;
    private volatile LongPredicate appliedEverywhere = index -> true;
    private volatile BooleanSupplier catchUp = () -> false;
    private volatile BooleanSupplier hasAllRoutes = () -> true;
    private volatile ClientGate gate = isSessionUnknown -> "";

    /** No cluster yet. */
    public ClusterSide(Environment env) {
        this.env = env;
    }

    /**
     * Changes the settings.
     *
     * @param ackAll whether SUBACK waits until every node has applied the subscription
     * @param newHandoverMillis how long a CONNECT waits for the session of another node
     */
    public void configure(boolean ackAll, long newHandoverMillis) {
        subscribeAckAll = ackAll;
        handoverMillis = newHandoverMillis;
    }

    /** Sets who knows what other nodes have applied. */
    public void setEverywhere(Everywhere newEverywhere) {
        everywhere = newEverywhere;
    }

    /** Sets who knows which sessions have copies. */
    public void setInboxes(Inboxes newInboxes) {
        inboxes = newInboxes;
    }

    /** Who knows which sessions have copies on other nodes. */
    public Inboxes inboxes() {
        return inboxes;
    }

    /** Whether SUBACK waits until every node has applied the subscription. */
    public boolean subscribeAckAll() {
        return fetcher != null || subscribeAckAll && everywhere != Everywhere.HERE;
    }

    /** How long a CONNECT waits for the session of another node, milliseconds. */
    public long handoverMillis() {
        return handoverMillis;
    }

    /** Who knows what other nodes have applied. */
    public Everywhere everywhere() {
        SessionFetcher current = fetcher;
        return current == null ? everywhere : (index, loop, then) -> current.whenAnnounced(loop, then);
    }

    /** This node has left its cluster, which has the sessions of these clients; none when it is back. */
    public void setLeftBehind(Set<String> clientIds) {
        leftNanos = env.nanoTime();
        leftBehind = clientIds;
    }

    /** Whether the cluster that this node has just left has a client's session: a new one here would take its place. */
    public boolean isLeftBehind(String clientId) {
        return leftBehind.contains(clientId) && env.nanoTime() - leftNanos < LEFT_NANOS;
    }

    /** This node is one of a broadcast cluster; with null, not any more. */
    public void setFetcher(SessionFetcher newFetcher) {
        fetcher = newFetcher;
    }

    /** Null unless this node is one of a broadcast cluster. */
    public SessionFetcher fetcher() {
        return fetcher;
    }

    /** Sets the sources of {@link #appliedIndex}, {@link #isAppliedEverywhere} and {@link #catchUp}. */
    public void followLog(
            LongSupplier newAppliedIndex, LongPredicate newAppliedEverywhere, BooleanSupplier newCatchUp) {
        appliedEverywhere = newAppliedEverywhere;
        appliedIndex = newAppliedIndex;
        catchUp = newCatchUp;
    }

    /** Sets the source of {@link #hasAllRoutes}. */
    public void checkRoutesWith(BooleanSupplier newHasAllRoutes) {
        hasAllRoutes = newHasAllRoutes;
    }

    /** Whether this node learns of all subscribers of its cluster. If not, it must acknowledge no new message. */
    public boolean hasAllRoutes() {
        return hasAllRoutes.getAsBoolean();
    }

    public void setGate(ClientGate newGate) {
        gate = newGate;
    }

    public ClientGate gate() {
        return gate;
    }

    /** A connection is about to claim its client id. */
    public void beginClaim(long connectionId) {
        claiming.add(connectionId);
    }

    /** The connection has been attached to its session, refused or closed. */
    public void endClaim(long connectionId) {
        claiming.remove(connectionId);
    }

    /** Whether the shared state may know a connection that is not attached to its session yet. */
    public boolean isClaiming(long connectionId) {
        return claiming.contains(connectionId);
    }

    /** The log index that the routing table reflects. */
    public long appliedIndex() {
        return appliedIndex.getAsLong();
    }

    /** Whether all responsive nodes are known to have applied a log index. */
    public boolean isAppliedEverywhere(long index) {
        return appliedEverywhere.test(index);
    }

    /** Suspends reading from clients until this node has applied all committed commands; false if it is in no Raft cluster. */
    public boolean catchUp() {
        return catchUp.getAsBoolean();
    }
}

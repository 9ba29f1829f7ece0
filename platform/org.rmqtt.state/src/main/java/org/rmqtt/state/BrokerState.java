package org.rmqtt.state;

import java.io.IOException;
import java.io.InputStream;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply.Reason;
import org.rmqtt.wire.SnapshotEntryProto;

/**
 * The shared state of the broker: which nodes are up, who owns each client id, who subscribes to what, and what is still
 * to be done because of it. A pure state machine: no clock, no random number, no I/O, no configuration; the same commands
 * in the same order give the same state on every node. Not thread-safe; written by the applier only.
 *
 * <p>A client's session:
 *
 * <pre>
 * (none)   Claim                          ONLINE    epoch = index
 * ONLINE   Claim                          ONLINE    a new epoch; clean start ends the old session first
 * ONLINE   Disconnected, expiry &gt; 0       OFFLINE   expiry becomes an obligation, the will too if it is owed
 * ONLINE   Disconnected, expiry = 0       (none)
 * OFFLINE  Claim                          ONLINE    a pending will is discarded, or due now if the session ends
 * OFFLINE  Expired, Terminated            (none)    a pending will is due now
 * any      NodeDown of the owner          OFFLINE at an adopter, or (none) when expiry = 0
 * </pre>
 */
public final class BrokerState {
    /** The level of the first release, by whose rules every state begins. */
    public static final int FIRST_LEVEL = 1;

    /**
     * The highest level that this release knows; it knows all before it too. What a level adds:
     *
     * <pre>
     * 2   a command that is far ahead of the leader's clock is refused
     * 3   the state names the nodes that keep the inbox of each persistent session, see {@link InboxRules}
     * 4   the state has the cluster configuration, and the {@link Ownership} of each session
     * 5   a delayed claim, or the import of a returning node, does not override a newer claim
     * 6   a replica may be named before it has the backlog, which {@link InboxPlace#donors} hold meanwhile
     * 7   the state has the {@link Zones}, and an offline session can be given to a node that has no replica of it
     * 8   timestamps keep their offset from the system clock after a step of that clock
     * </pre>
     *
     * {@link DataFormat} lists the formats of each level.
     */
    public static final int LEVEL = 8;

    /**
     * The lowest level at which a node serves clients. An update stays there until it is finalized, so that it can be rolled back. Older
     * data is replayed by its own rules, and then raised to this level.
     */
    public static final int ROLLBACK_LEVEL = 8;

    /** The first level whose timestamps may differ from the system clock. */
    public static final int HAS_CLOCK_OFFSET = 8;

    /** The first level with {@link Zones}, and at which sessions are rebalanced. */
    static final int HAS_ZONES = 7;

    /** The first level at which a checkpoint may cover messages of shared subscriptions. */
    static final int BACKFILLS_SHARED = 7;

    /** The first level with {@link InboxPlace}s. */
    public static final int KEEPS_INBOXES = 3;

    /** The first level with a {@link SettingsBook} and with {@link Ownership}. */
    public static final int SHARES_SETTINGS = 4;

    /** Where a standalone log begins. No cluster's log gets there, so an index of one log means nothing in the other. */
    public static final long FIRST_STANDALONE_INDEX = 1L << 62;

    static final int FENCES_CLAIMS = 5;

    /** The first level at which backlogs move in the background. */
    static final int BACKFILLS = 6;

    /** A journal may be newer than the backup of the state, so a restored log skips the indexes that it may contain. */
    private static final long RESTORE_GAP = 1L << 24;

    private static final int REFUSES_AHEAD = 2;

    /** The session expiry interval that means never [MQTT5-3.1.2-23]. */
    public static final long NEVER_EXPIRES = 0xFFFF_FFFFL;

    /** How far the time of a command may be ahead of the clock of the leader that took it into the log. */
    public static final long MAX_AHEAD_MILLIS = 60_000;

    private static final long DIGEST_PRIME = 0x100000001b3L;

    private final StateData data;
    private final ClientRules clients;
    private final NodeRules nodes;
    private final InboxRules inboxes;
    private final int highest;

    /** An empty state that reports its changes to a read model. */
    public BrokerState(StateObserver observer) {
        this(observer, LEVEL);
    }

    /** The empty state of a release that knows levels up to this one. */
    public BrokerState(StateObserver observer, int highest) {
        this(new StateData(observer), highest);
    }

    private BrokerState(StateData data, int highest) {
        this.data = data;
        this.highest = highest;
        this.inboxes = new InboxRules(data);
        this.clients = new ClientRules(data, inboxes);
        this.nodes = new NodeRules(data, clients, inboxes);
    }

    /**
     * The state that {@link StateImage#writeTo} wrote.
     *
     * @throws IOException if it is not whole, or a newer release wrote it
     */
    public static BrokerState read(InputStream in, StateObserver observer) throws IOException {
        return read(in, observer, LEVEL);
    }

    /** The same for a release that knows levels up to this one. */
    static BrokerState read(InputStream in, StateObserver observer, int highest) throws IOException {
        return new BrokerState(StateReader.read(in, observer, highest), highest);
    }

    /** The same, and shows each entry to a test first. Once that fails, the clients are discarded and the rest is only shown. */
    public static BrokerState read(InputStream in, StateObserver observer, Predicate<SnapshotEntryProto> fits)
            throws IOException {
        return new BrokerState(StateReader.read(in, observer, LEVEL, fits), LEVEL);
    }

    /** Reports changes to another read model from now on. */
    public void observe(StateObserver observer) {
        data.observe(observer);
    }

    /** The state as it is now, to be written beside further commands; one at a time. */
    public StateImage capture() {
        return data.capture();
    }

    /** Applies the next command of a log of one node, which has one clock only. */
    public CommandReply apply(long index, Command command) {
        return apply(index, 0, command);
    }

    /**
     * Applies the next command of the log.
     *
     * @param index its index, larger than all before
     * @param takenMillis the leader's clock when it took the command into the log; 0 if the log does not say
     * @return the reply for the submitter; a refusal leaves the state as it was
     * @throws IllegalStateException if the state is at a level that this release does not know
     */
    public CommandReply apply(long index, long takenMillis, Command command) {
        if (index <= data.appliedIndex) {
            throw new IllegalArgumentException("index " + index + " after " + data.appliedIndex);
        }
        if (data.level > highest) {
            throw new IllegalStateException("the cluster is at level " + data.level + ", but this release supports "
                    + highest + " at most; upgrade this node");
        }
        if (data.level < firstLevelOf(command)) {
            // as a release that does not know the command
            skip(index);
            return new CommandReply.Refused(Reason.NOT_APPLICABLE);
        }
        data.observer().begin(index);
        data.appliedIndex = index;
        data.obligations.startOf(index);
        Reason refusal = refusal(takenMillis, command);
        CommandReply reply = refusal == null ? dispatch(command) : new CommandReply.Refused(refusal);
        data.digest = (data.digest ^ index ^ CommandReply.fingerprint(reply)) * DIGEST_PRIME;
        data.observer().end(index);
        return reply;
    }

    private static int firstLevelOf(Command command) {
        return switch (command) {
            case Command.Claim _,
                    Command.Subscribe _,
                    Command.Unsubscribe _,
                    Command.Disconnected _,
                    Command.Terminated _,
                    Command.Expired _,
                    Command.Import _,
                    Command.Done _,
                    Command.NodeUp _,
                    Command.NodeDown _,
                    Command.NodeLeft _,
                    Command.SetLevel _ -> FIRST_LEVEL;
            case Command.Keep _, Command.Promote _, Command.GiveUp _ -> KEEPS_INBOXES;
            case Command.Configure _ -> SHARES_SETTINGS;
            case Command.SetZone _ -> HAS_ZONES;
        };
    }

    /** Counts a command that nobody understands, so that all nodes count alike. */
    public void skip(long index) {
        data.observer().begin(index);
        data.appliedIndex = index;
        data.observer().end(index);
    }

    private Reason refusal(long takenMillis, Command command) {
        if (command instanceof Command.FromNode fromNode && !isUp(fromNode.origin())) {
            return Reason.NODE_NOT_UP;
        }
        long time = command instanceof Command.Timed timed ? timed.timeMillis() : 0;
        if (data.level >= REFUSES_AHEAD && takenMillis > 0 && time > takenMillis + MAX_AHEAD_MILLIS) {
            return Reason.CLOCK_AHEAD;
        }
        if (command instanceof Command.ForClient forClient) {
            ClientRecord client = data.clients.get(forClient.clientId());
            if (client == null) {
                return Reason.NO_SUCH_CLIENT;
            }
            if (client.epoch != forClient.epoch()) {
                return Reason.STALE_EPOCH;
            }
        }
        data.timeMillis = Math.max(data.timeMillis, time);
        return null;
    }

    private CommandReply dispatch(Command command) {
        return switch (command) {
            case Command.Claim c -> clients.claim(c);
            case Command.Subscribe c -> clients.subscribe(c);
            case Command.Unsubscribe c -> clients.unsubscribe(c);
            case Command.Disconnected c -> clients.disconnected(c);
            case Command.Terminated c -> clients.terminated(c);
            case Command.Expired c -> clients.expired(c);
            case Command.Import c -> clients.imports(c);
            case Command.Done c -> {
                data.obligations.done(c.obligationId());
                yield CommandReply.Accepted.INSTANCE;
            }
            case Command.NodeUp c -> nodes.up(c);
            case Command.NodeDown c -> nodes.down(c);
            case Command.NodeLeft c -> nodes.left(c);
            case Command.Keep c -> inboxes.keep(c);
            case Command.Promote c -> inboxes.promote(c);
            case Command.GiveUp c -> inboxes.giveUp(c, clients);
            case Command.Configure c -> data.settings.configure(c);
            case Command.SetZone c -> {
                data.setZone(c.origin().id(), c.zone());
                yield CommandReply.Accepted.INSTANCE;
            }
            case Command.SetLevel c -> nodes.setLevel(c);
        };
    }

    // ---- reading

    /** The index of the last command. */
    public long appliedIndex() {
        return data.appliedIndex;
    }

    /** The latest time that any command has said. */
    public long timeMillis() {
        return data.timeMillis;
    }

    /** The highest {@link ClientRecord#connectionNumber} so far. */
    public long lastConnectionNumber() {
        return data.lastConnectionNumber;
    }

    /** A number that is equal on nodes that have applied the same commands with the same outcome. */
    public long digest() {
        return data.digest;
    }

    /** The level whose rules apply. */
    public int level() {
        return data.level;
    }

    /** Whether this is the state of a cluster that replicates sessions. A standalone state stays at the first level. */
    public boolean isClustered() {
        return inboxes.apply();
    }

    /** The level that every node that is up knows, beyond the present one, or 0. */
    public int nextLevel() {
        return nodes.nextLevel();
    }

    /** The highest level that every node that is up knows. */
    public int commonLevel() {
        return data.nodes.values().stream().mapToInt(NodeRecord::maxLevel).min().orElse(data.level);
    }

    /** The cluster configuration. */
    public SettingsBook settings() {
        return data.settings;
    }

    /** The nodes that are up and whose release does not know a level. */
    public List<NodeRef> nodesBelow(int level) {
        return nodes.nodesBelow(level);
    }

    /** Whether this incarnation of the node is up. */
    public boolean isUp(NodeRef node) {
        return data.isUp(node);
    }

    /** The nodes that are up, by id. */
    public List<NodeRef> nodes() {
        return data.nodes.values().stream().map(NodeRecord::ref).toList();
    }

    /** The record of a client, or null. */
    public ClientRecord client(String clientId) {
        return data.clients.get(clientId);
    }

    /** The reply to a claim that has been granted and still holds, or null. */
    public CommandReply grantOf(Command.Claim claim) {
        return clients.grantOf(claim);
    }

    /** The client ids of the queues that feeds have for a single node. Call it while nothing is applied. */
    public List<String> nodeFeeds() {
        return List.copyOf(data.nodeFeeds);
    }

    /** The client ids of all queues of feeds. Call it while nothing is applied. */
    public List<String> feeds() {
        return Stream.concat(data.commonFeeds.stream(), data.nodeFeeds.stream()).toList();
    }

    /** The client ids of the sessions of accepted site links. Call it while nothing is applied. */
    public List<String> linkSessions() {
        return data.linkSessions.values().stream().flatMap(Set::stream).toList();
    }

    /** Those of one link. */
    public List<String> linkSessions(String name) {
        return List.copyOf(data.linkSessions.getOrDefault(name, Set.of()));
    }

    /** All clients, in no order. */
    public Collection<ClientRecord> clients() {
        return Collections.unmodifiableCollection(data.clients.values());
    }

    /** What a node keeps inboxes in, as it has said last; 0 if it has not. */
    public long store(long nodeId) {
        return data.stores.getOrDefault(nodeId, 0L);
    }

    /** The zones of the nodes, whether they are up or not; any thread. */
    public Zones zones() {
        return data.zones;
    }

    /** How many inboxes each set of nodes keeps; any thread. */
    public Map<Set<Long>, Integer> copies() {
        return data.copies.all();
    }

    /** How many inboxes have a replica that is still being backfilled; any thread. */
    public int backfilling() {
        return data.copies.backfilling();
    }

    /** Whether a session goes with its owner when that detaches from the cluster. */
    public boolean leavesWithOwner(ClientRecord client) {
        return data.leavesWithOwner(client);
    }

    /** How many clients hold a limited filter. */
    public int holders(String filter) {
        return data.subscriptions.holders(filter);
    }

    /** All obligations by id. */
    public Collection<Obligation> obligations() {
        return data.obligations.all();
    }

    /** The will of a client without a connection that waits for its delay, or null. */
    public Obligation pendingWill(String clientId) {
        return data.obligations.pendingWill(clientId);
    }

    /**
     * Turns a backup into the first state of a new cluster. No node is up, and the next storage that each announces counts as its
     * previous one. If the restoring node is not in the backup, it gets all sessions.
     *
     * @return the other nodes that have replicas
     */
    public SortedSet<Long> restoreOn(long nodeId) {
        boolean isKnown = data.stores.containsKey(nodeId);
        data.stores.clear();
        skip(data.appliedIndex + RESTORE_GAP);
        nodes().forEach(node -> apply(data.appliedIndex + 1, new Command.NodeDown(node, data.timeMillis)));
        if (!isKnown) {
            inboxes.placeAllOn(nodeId);
        }
        return copies().keySet().stream()
                .flatMap(Set::stream)
                .filter(node -> node != nodeId)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Sets {@link Subscription#since}, which a snapshot does not have, from the state that this one replaces. A subscription that is not
     * in that state is newer than every message that was routed by it.
     */
    public void dateSubscriptions(BrokerState replaced) {
        if (replaced.appliedIndex() > appliedIndex()) {
            return;
        }
        for (ClientRecord client : clients()) {
            ClientRecord known = replaced.client(client.clientId());
            for (Subscription subscription : client.subscriptions()) {
                Subscription same = known == null ? null : known.subscription(subscription.text());
                subscription.setSince(same == null ? replaced.appliedIndex() + 1 : same.since());
            }
        }
    }
}

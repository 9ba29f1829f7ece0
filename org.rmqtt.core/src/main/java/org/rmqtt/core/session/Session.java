package org.rmqtt.core.session;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.rmqtt.api.broker.ClientView;
import org.rmqtt.api.broker.DropView;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.core.copies.LedInbox;
import org.rmqtt.core.copies.MessageNumbers;
import org.rmqtt.core.copies.StoredRecord;
import org.rmqtt.core.journal.Inbox;
import org.rmqtt.core.journal.Kept;
import org.rmqtt.core.journal.SessionShelf;
import org.rmqtt.core.routing.LocalClient;
import org.rmqtt.core.routing.LocalSubscription;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.topic.DirectTopics;

/**
 * The session of one client on this node, MQTT 5.0 section 4.1. It belongs to one loop for its whole life; a connection
 * that is accepted on another loop moves to this one. Only {@link #clientId}, {@link #loop}, {@link #epoch} and {@link
 * #isOnline} may be used by other threads.
 */
public final class Session implements LocalClient {
    // lives as long as the session
    private final String clientId;
    private final LoopContext context;
    private final NodeRecords records = new NodeRecords(this);
    private final Outbound outbound;
    private final PacketIdSet unreleased = new PacketIdSet();
    private final SessionTransfer transfer = new SessionTransfer(this);
    private EarlierMessages earlier;
    private RewrittenFilters rewritten;
    private SessionDrops drops;
    private volatile long epoch;
    private volatile long previousEpoch = -1;
    /** Null unless the shared state names copies of the inbox. */
    private volatile CopiedRecords copied;

    private long commandNumber;
    private int subscriptions;
    private volatile Leaving leaving;
    private boolean ended;
    private boolean isSurrendered;
    private boolean hasLeft;
    private ClientInfo client;
    private final int createdSeconds = nowSeconds();
    private int connectedSeconds;
    private int disconnectedSeconds;
    private String disconnectedReason;
    private char keepAliveSeconds;
    private boolean cleanStart;
    private boolean sessionPresent;

    // lives as long as the connection
    private volatile SessionConnection connection;

    // lives for one turn of a message
    private long takenTurn = -1;
    private long mergeTurn = -1;
    private QoS mergedQos;
    private boolean mergedRetain;
    private int[] mergedIds;

    /** A session without a connection, on a loop of its own choice. */
    public Session(String clientId, LoopContext context, long epoch) {
        this.clientId = clientId;
        this.context = context;
        this.epoch = epoch;
        this.outbound = new Outbound(this);
    }

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public SessionLoop loop() {
        return context.loop();
    }

    @Override
    public boolean isOnline() {
        return connection != null;
    }

    @Override
    public boolean takes(long index, long turn) {
        if (transfer.takes(index)) {
            transfer.beginWaiting();
            takenTurn = turn;
            return true;
        }
        return false;
    }

    @Override
    public boolean isOwed(long goneAt, long routedAt) {
        return transfer.isOwed(goneAt, routedAt);
    }

    /** Whether the client was found in the routing table for a message; on the loop. */
    public boolean hasTaken(long turn) {
        return takenTurn == turn;
    }

    /** What the session needs to move between nodes. */
    public SessionTransfer transfer() {
        return transfer;
    }

    /** The epoch at which this node claimed the client. */
    public long epoch() {
        return epoch;
    }

    /** The epoch of the same claim in the log before; -1 if there was none. */
    public long previousEpoch() {
        return previousEpoch;
    }

    // ---- called by whoever exchanges logs and moves sessions

    /** The session goes on in another log, or under another owner's epoch; any thread. */
    public void rebase(long newEpoch) {
        if (newEpoch != epoch) {
            previousEpoch = epoch;
            epoch = newEpoch;
        }
    }

    /** How many subscriptions the client has, and how many messages may wait for it, as the shared state has it. */
    public void replicated(int subscriptionCount, int maxQueue) {
        assert loop().isInside();
        subscriptions = subscriptionCount;
        outbound.bound(maxQueue);
    }

    // ---- over a restart

    /**
     * Brings back what the process before has kept of this session.
     *
     * @param inbox null if that is nothing
     */
    public void restore(Inbox inbox) {
        assert loop().isInside();
        records.look();
        if (inbox != null) {
            records.restore(inbox);
            outbound.restore(inbox.content(context.delivery().keeping().journal()));
            SessionShelf shelf = inbox.shelf(context.delivery().memory());
            if (shelf != null) {
                outbound.restore(shelf, inbox.lastPacketId());
            }
        }
    }

    /** What the journal has is dropped; if the session is kept from now on, all that it holds is written anew. */
    public void keepAll() {
        assert loop().isInside();
        if (copied != null) {
            // the shared state says who keeps it
            return;
        }
        records.look();
        if (records.concern(QoS.EXACTLY_ONCE)) {
            records.keepUnreleased();
            outbound.keepAll();
        } else {
            records.clear();
            outbound.keepNothing();
        }
    }

    // ---- copies on other nodes

    /** This node is the primary of the inbox, with all that the session holds now. */
    public void lead(LedInbox inbox) {
        assert loop().isInside();
        copied = new CopiedRecords(this);
        copied.begin(inbox);
        unreleased.toList().forEach(copied::unreleased);
        outbound.forgetIds();
        outbound.keepAll();
        records.clear();
        outbound.drain();
    }

    /** The copies have what the session is to hold; until it comes, messages are only held. */
    void awaitCopy() {
        assert loop().isInside();
        outbound.forgetIds();
        copied = new CopiedRecords(this);
        records.clear();
    }

    /** What another copy has is here. */
    public void restore(LedInbox inbox, List<StoredRecord> found) {
        assert loop().isInside();
        outbound.restore(copied.restore(inbox, found));
        SessionShelf shelf = copied.takeShelf();
        if (shelf != null) {
            outbound.restore(shelf, copied.lastPacketId());
        }
        copied.takeOwed()
                .forEach(owed ->
                        outbound.replay(new RetainedReplay(context.services().retained(), owed)));
    }

    /** The inbox of which this session is the primary; null if it has none, or if its content is awaited. */
    public LedInbox inbox() {
        return copied == null ? null : copied.inbox();
    }

    /** Whether the shared state names copies of the inbox; any thread. */
    public boolean hasCopies() {
        return copied != null || transfer.expectsCopy();
    }

    /** Whether this is the session of a primary whose term began at an index; any thread. */
    public boolean isLedFrom(long term) {
        CopiedRecords records = copied;
        LedInbox inbox = records == null ? null : records.inbox();
        return inbox != null && inbox.term() == term;
    }

    /** Another node is the primary: gives what the copies need, and holds nothing any more. */
    public LedInbox surrender(String why) {
        transfer.freeze(why);
        isSurrendered = true;
        ended = true;
        if (earlier != null) {
            earlier.end(Set.of());
        }
        LedInbox inbox = inbox();
        outbound.surrender(inbox != null);
        return inbox;
    }

    /** There is no cluster any more: the session is kept as any of this node. */
    public void keepAlone() {
        assert loop().isInside();
        if (copied != null) {
            // nobody brings any more what it may still wait for
            transfer.arrived(Long.MAX_VALUE);
            CopiedRecords before = copied;
            copied = null;
            records.look();
            if (records.concern(QoS.EXACTLY_ONCE)) {
                records.keepUnreleased();
                outbound.keepAll();
            } else {
                outbound.keepNothing();
            }
            before.clear();
            // what waited for its copies waits no more
            outbound.drain();
        }
    }

    /** What the session shares with others of its loop. */
    public LoopContext context() {
        return context;
    }

    /** The way of messages to the client. */
    public Outbound outbound() {
        return outbound;
    }

    /** What the session has in the journal of this node. */
    public SessionRecords records() {
        return copied == null ? records : copied;
    }

    /** The messages of QoS 2 that the client has sent and not released. */
    public PacketIdSet unreleased() {
        return unreleased;
    }

    /** What was published before the client subscribed. */
    public EarlierMessages earlier() {
        earlier = earlier == null ? new EarlierMessages(this) : earlier;
        return earlier;
    }

    /** Its filters that interceptors have rewritten. */
    public RewrittenFilters rewritten() {
        rewritten = rewritten == null ? new RewrittenFilters(this) : rewritten;
        return rewritten;
    }

    /** How many of its {@link #subscriptions} are notes of those. */
    public int rewrites() {
        return rewritten == null ? 0 : rewritten.size();
    }

    /** The client does not have a filter in the place of another one. */
    public void forgetRewrite(String filter) {
        if (rewritten != null) {
            rewritten.remove(filter);
        }
    }

    /** A message with the topic that the client is to see. */
    Message shown(Message message) {
        return rewritten == null || DirectTopics.is(message.topic())
                ? DirectTopics.shown(message)
                : rewritten.shown(message);
    }

    /** Null while the client is offline. */
    public SessionConnection connection() {
        return connection;
    }

    /** Whether the session is over. */
    public boolean isEnded() {
        return ended;
    }

    /** The client as it connected last, or null before its first CONNACK. */
    public ClientInfo client() {
        return client;
    }

    /** The same, with a placeholder if the client has had no connection to this process. */
    public ClientInfo knownClient() {
        return client() == null ? BrokerMessages.unconnected(clientId(), false) : client();
    }

    /** The authenticators say something else of the connected client. */
    public void setClient(ClientInfo now) {
        client = now;
    }

    private static int nowSeconds() {
        return (int) (System.currentTimeMillis() / 1000);
    }

    /** What an operator sees of the session; null once it has ended or before its first CONNACK. */
    ClientView view() {
        SessionConnection current = connection;
        if (ended || client == null) {
            return null;
        }
        long expirySeconds = leaving == null ? 0 : leaving.expirySeconds();
        return new ClientView(
                client,
                current != null,
                cleanStart,
                sessionPresent,
                keepAliveSeconds,
                current == null ? expirySeconds : current.sessionExpirySeconds(),
                millis(createdSeconds),
                millis(connectedSeconds),
                current == null ? millis(disconnectedSeconds) : 0,
                current == null ? disconnectedReason : null,
                subscriptions - rewrites(),
                outbound.queued(),
                outbound.maxQueued(),
                outbound.inflight(),
                current == null ? 0 : client.connection().policy().delivery().maxInflight());
    }

    /** Made with the first message that is dropped. */
    SessionDrops drops() {
        if (drops == null) {
            drops = new SessionDrops();
        }
        return drops;
    }

    Optional<DropView> dropView() {
        return drops == null || ended ? Optional.empty() : Optional.of(drops.view(clientId));
    }

    private static long millis(int seconds) {
        return Integer.toUnsignedLong(seconds) * 1000;
    }

    /** How many subscriptions the client has. */
    public int subscriptions() {
        return subscriptions;
    }

    /** How many subscriptions the client has after a change of them. */
    public void setSubscriptions(int count) {
        assert loop().isInside();
        subscriptions = count;
    }

    /** The number of the next Subscribe or Unsubscribe. */
    public long nextCommandNumber() {
        assert loop().isInside();
        return ++commandNumber;
    }

    /**
     * How the last connection ended.
     *
     * @param expirySeconds the session expiry interval
     * @param sendWill whether its will is owed
     */
    public record Leaving(long expirySeconds, boolean sendWill) {}

    /** Keeps how the last connection ended; null while there is one. */
    public void setLeaving(Leaving newLeaving) {
        leaving = newLeaving;
    }

    /** How the last connection ended, or null; any thread. */
    public Leaving leaving() {
        return leaving;
    }

    // ---- delivery

    @Override
    public void deliver(Message message, LocalSubscription subscription, SharedFrames shared) {
        assert loop().isInside();
        SubscriptionOptions options = subscription.options();
        if (hasLeft && DirectTopics.is(message.topic())) {
            context.loop().execute(() -> context.delivery().route(message));
        }
        if (ended || options.noLocal() && clientId.equals(message.origin().clientId()) || isRepeated(message, null)) {
            return;
        }
        outbound.accept(
                message,
                options.qos().min(message.qos()),
                options.retainAsPublished() && message.retain(),
                ids(options.subscriptionId()),
                shared,
                null);
    }

    @Override
    public void deliverShared(Message message, LocalSubscription subscription, Share share) {
        assert loop().isInside();
        transfer.beginWaiting();
        SubscriptionOptions options = subscription.options();
        QoS qos = options.qos().min(message.qos());
        boolean retain = options.retainAsPublished() && message.retain();
        int[] ids = ids(options.subscriptionId());
        if (ended) {
            if (isSurrendered && share.kept() == 0) {
                // whoever has picked the member lets the message follow it
                return;
            }
            // the member was picked before everybody knew that it is gone
            Kept held = !isSurrendered || copied == null || qos == QoS.AT_MOST_ONCE
                    ? null
                    : copied.hold(message, qos, retain, ids, share);
            context.loop().execute(() -> outbound.passOn(message, held, share));
        } else if (isRepeated(message, share)) {
            SharedCopies.settled(this, share);
        } else {
            outbound.accept(message, qos, retain, ids, null, share);
        }
    }

    @Override
    public void deliverRetained(Message message, LocalSubscription subscription) {
        assert loop().isInside();
        SubscriptionOptions options = subscription.options();
        if (!ended && options.retainHandling() != 2) {
            outbound.accept(message, options.qos().min(message.qos()), true, ids(options.subscriptionId()), null, null);
        }
    }

    private static int[] ids(int subscriptionId) {
        return subscriptionId == 0 ? null : new int[] {subscriptionId};
    }

    @Override
    public boolean gather(long turn, Message message, LocalSubscription subscription) {
        SubscriptionOptions options = subscription.options();
        if (ended || options.noLocal() && clientId.equals(message.origin().clientId())) {
            return false;
        }
        boolean first = mergeTurn != turn;
        if (first) {
            mergeTurn = turn;
            mergedQos = options.qos();
            mergedRetain = options.retainAsPublished();
            mergedIds = ids(options.subscriptionId());
        } else {
            mergedQos = mergedQos.max(options.qos());
            mergedRetain |= options.retainAsPublished();
            if (options.subscriptionId() != 0) {
                mergedIds = append(mergedIds, options.subscriptionId());
            }
        }
        return first;
    }

    private static int[] append(int[] ids, int id) {
        if (ids == null) {
            return ids(id);
        }
        int[] grown = Arrays.copyOf(ids, ids.length + 1);
        grown[ids.length] = id;
        return grown;
    }

    /**
     * A node that dies, leaves or is cut off may have sent a will that another one sends, too. And a publisher may have brought a QoS 2
     * message to another node while the one before stood still.
     */
    private boolean isRepeated(Message message, Share share) {
        boolean isRepeated = MessageNumbers.isOnce(message) && records().hasTaken(message, share);
        if (isRepeated) {
            records().awaitTaken(message);
        }
        return isRepeated;
    }

    @Override
    public void deliverMerged(Message message, SharedFrames shared) {
        assert loop().isInside();
        int[] ids = mergedIds;
        mergedIds = null;
        if (isRepeated(message, null)) {
            return;
        }
        outbound.accept(
                message,
                mergedQos.min(message.qos()),
                mergedRetain && message.retain(),
                ids,
                ids == null ? shared : null,
                null);
    }

    @Override
    public void deliverOwed(Message message) {
        assert loop().isInside();
        int[] ids = mergedIds;
        mergedIds = null;
        // what is offered to everybody is for a session with copies only if that can tell a repeat: the rest follows it
        // by name
        if (!hasCopies() || MessageNumbers.isOnce(message)) {
            deliverOwed(message, mergedQos.min(message.qos()), mergedRetain && message.retain(), ids, null);
        }
    }

    /**
     * A message that the client's node before has not acknowledged.
     *
     * @param share the shared subscription by which it has come there, or null
     */
    public void deliverOwed(Message message, QoS qos, boolean retain, int[] ids, Share share) {
        assert loop().isInside();
        transfer.beginWaiting();
        if (ended || !transfer.isNew(message)) {
            return;
        }
        if (records().hasTaken(message, share)) {
            records().awaitTaken(message);
        } else {
            if (!transfer.isAwaited()) {
                records().bring(message, share);
            }
            outbound.acceptOwed(message, qos, retain, ids, share, transfer.adoptedFrom());
        }
    }

    // ---- the connection comes and goes

    /** A claim of this client has been granted: whatever connection there was loses it [MQTT-3.1.4-2]. */
    public void takeOver(long newEpoch) {
        assert loop().isInside();
        if (connection != null) {
            letGo().loseSession(ReasonCode.SESSION_TAKEN_OVER, "another connection uses the client id");
        }
        epoch = newEpoch;
        commandNumber = 0;
    }

    /** A client is connected to the session; what its CONNECT says is kept for operators. */
    public void attach(
            SessionConnection newConnection, ClientInfo newClient, Connect connect, boolean present, int keepAlive) {
        assert loop().isInside();
        if (copied == null && !context.services().cluster().inboxes().begin(this)) {
            records.look();
        }
        connection = newConnection;
        client = newClient;
        cleanStart = connect.cleanStart();
        sessionPresent = present;
        keepAliveSeconds = (char) keepAlive;
        connectedSeconds = nowSeconds();
    }

    /** The connection, which is not the session's any more, or null. */
    SessionConnection letGo() {
        SessionConnection old = connection;
        connection = null;
        outbound.detach();
        return old;
    }

    /** What the session held is somewhere else now. */
    void empty() {
        assert loop().isInside();
        ended = true;
        if (earlier != null) {
            earlier.end(Set.of());
        }
        outbound.clear();
        unreleased.clear();
        records().clear();
    }

    void leave() {
        assert loop().isInside();
        hasLeft = true;
        empty();
        context.services().registry().remove(this);
    }

    /** The connection is gone and the session goes on without. */
    public void detach(String why) {
        assert loop().isInside();
        connection = null;
        outbound.detach();
        disconnectedSeconds = nowSeconds();
        disconnectedReason = why;
    }

    /** The session is over; a connection that it has is closed with a reason. */
    public void end(ReasonCode reason, String why) {
        assert loop().isInside();
        if (ended) {
            return;
        }
        ended = true;
        SessionConnection old = connection;
        connection = null;
        outbound.end(earlier == null ? null : earlier::end);
        unreleased.clear();
        records().clear();
        if (old != null) {
            old.loseSession(reason, why);
        }
        context.services().registry().remove(this);
        context.clientEvents().terminated(this, why);
    }
}

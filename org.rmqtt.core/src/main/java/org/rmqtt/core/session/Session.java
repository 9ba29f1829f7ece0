package org.rmqtt.core.session;

import java.util.Map;
import java.util.Set;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.inbox.Followers;
import org.rmqtt.core.inbox.Inbox;
import org.rmqtt.core.inbox.InboxLoader;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.Owner;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.inbox.RecoveredContent;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.journal.SessionNumbers;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.routing.LinkRepairs;
import org.rmqtt.core.routing.LocalClient;
import org.rmqtt.core.routing.LocalSubscription;
import org.rmqtt.core.routing.MergingRecipient;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.LastConnect;
import org.rmqtt.state.Subscription;

/**
 * The session of one client on this node, MQTT 5.0 section 4.1. It belongs to one loop for its whole life; a connection
 * that is accepted on another loop moves to this one. Only {@link #clientId}, {@link #loop}, {@link #epoch} and {@link
 * #isOnline} may be used by other threads.
 */
public final class Session extends MergingRecipient implements LocalClient {
    // lives as long as the session
    private final String clientId;
    private final SessionKind kind;
    /** Null outside the tenants. It follows from the client id, so it needs no storage and no plug-in. */
    private final Tenant tenant;

    private final LoopContext context;
    private final Inbox inbox;
    private final Outbound outbound;
    private final PacketIdSet unreleased = new PacketIdSet();
    private final SessionResidence residence;
    private final ConnectionHistory history;
    private EarlierMessages earlier;
    private RewrittenFilters rewritten;
    private volatile SessionDrops drops;
    private DropCause endCause = DropCause.SESSION_ENDED;
    private DelayedInbox delayed;
    private volatile long epoch;
    private volatile long previousEpoch = -1;
    /** Null until a cluster needs it. */
    private volatile SessionReplication replication;

    private long commandNumber;
    private int subscriptions;

    private ClientInfo client;
    private ClientInfo localClient;

    /** Guarded by the entry of this session in the {@link SessionRegistry}. */
    int identityBytes;

    /** Guarded by the entry of this client id in {@link Presence}. */
    boolean isEndReported;

    // lives as long as the connection
    private volatile SessionConnection connection;

    /** A session without a connection, on a loop of its own choice. */
    public Session(String clientId, LoopContext context, long epoch) {
        this(clientId, context, epoch, new SessionResidence(Residence.RESIDENT, 0));
    }

    private Session(String clientId, LoopContext context, long epoch, SessionResidence residence) {
        this.clientId = clientId;
        this.kind = SessionKind.of(clientId);
        this.tenant = Tenant.of(clientId);
        this.context = context;
        this.epoch = epoch;
        this.residence = residence;
        this.history = new ConnectionHistory(context.env().currentTimeMillis());
        this.inbox = new Inbox(context.inboxes(), residence.isRecovering());
        this.outbound = new Outbound(this);
    }

    /** A session whose content is to come from a replica, for a term that begins at a log index. */
    public static Session recovering(String clientId, LoopContext context, long epoch, long term) {
        return new Session(clientId, context, epoch, new SessionResidence(Residence.RECOVERING, term));
    }

    @Override
    public String clientId() {
        return clientId;
    }

    /** What the session is for; any thread. */
    public SessionKind kind() {
        return kind;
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
    public boolean isFull() {
        return outbound.capacity().isFull();
    }

    @Override
    public boolean takes(long index) {
        return residence.takes(index);
    }

    /** Where the session is. */
    public SessionResidence residence() {
        return residence;
    }

    /** How its connections began and ended; any thread. */
    public ConnectionHistory history() {
        return history;
    }

    /** Moves the content between the nodes of a broadcast cluster; on the loop. */
    public SessionTransfer transfer() {
        return new SessionTransfer(this);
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

    // ---- the inbox

    /** Persists the session to the node's current journal, if there is one and the session outlives its connection. */
    public void persist() {
        assert loop().isInside();
        LoopJournal journal = context.delivery().persistence().journal();
        if (isEnded() || residence.isRecovering()) {
            return;
        }
        long number = journal.node().sessionOf(clientId, epoch);
        Followers followers = followers();
        if (followers != null) {
            inbox.log().records().attachAsSource();
            followers.journalChanged();
        } else if (number != SessionNumbers.NOT_KEPT && inbox.isPersistent()) {
            inbox.log().records().assign(Owner.ofSession(number));
        } else if (number != SessionNumbers.NOT_KEPT) {
            open(InboxLog.committed(RecordSet.empty(journal.node(), Owner.ofSession(number)), journal));
        } else if (inbox.isPersistent() && journal.node().isOn()) {
            inbox.log().records().disown();
        }
        if (outbound.queue().hasUnread()) {
            // a connected client may be waiting for what only the journal has
            outbound.drain();
        }
    }

    /** Opens an empty log, and writes the content of the session to it. */
    void open(InboxLog log) {
        inbox.open(log);
        unreleased.toList().forEach(packetId -> inbox.received().complete(packetId));
        new OutboundContent(outbound).persistAll();
    }

    /** Continues with the records of an earlier process, on a single node. */
    public void restore(InboxLog log, InboxLoader loader) {
        assert loop().isInside();
        completeDeferred();
        replication = null;
        load(log, loader);
    }

    /** Opens a log that has records, and adds their content to the session. */
    void load(InboxLog log, InboxLoader loader) {
        RecoveredContent content = inbox.open(log, loader);
        inbox.received().packetIds().forEach(unreleased::add);
        new OutboundContent(outbound).restore(content);
        if (!content.delayed().isEmpty()) {
            delayed().restore(content.delayed());
        }
        inbox.checkpointIfDue();
        if (residence.isRecovering()) {
            outbound.inflightMessages().randomizePacketIds();
            endRecovery();
        }
    }

    /** Releases the messages that were held during the recovery. */
    void endRecovery() {
        residence.moveTo(Residence.RESIDENT, loop());
        outbound.release();
    }

    /** Runs an action when the session is no longer recovering; its recovery is moved to the front of the queue. */
    public void whenRecovered(Runnable action) {
        assert loop().isInside() && residence.isRecovering();
        residence.whenRecovered(action);
        context.services().cluster().inboxes().hurry(this);
    }

    /** The followers; null unless this node is the primary and has the content. Any thread. */
    public Followers followers() {
        SessionReplication current = replication;
        return current == null ? null : current.followers();
    }

    /** Changes the role of this node for the inbox; on the loop. */
    public SessionReplication replication() {
        assert loop().isInside();
        if (replication == null) {
            replication = new SessionReplication(this);
        }
        return replication;
    }

    /** Whether the shared state names replicas of the inbox; any thread. */
    public boolean isReplicated() {
        return residence.isRecovering() || followers() != null;
    }

    /** What the session shares with others of its loop. */
    public LoopContext context() {
        return context;
    }

    /** The way of messages to the client. */
    public Outbound outbound() {
        return outbound;
    }

    /** What the session persists. */
    public Inbox inbox() {
        return inbox;
    }

    /** The messages of QoS 2 that the client has sent and not released. */
    public PacketIdSet unreleased() {
        return unreleased;
    }

    /** Ends all those exchanges, as if the client had sent PUBREL for each. */
    public void releaseAll() {
        unreleased.toList().forEach(inbox.received()::release);
        unreleased.clear();
    }

    /** What was published before the client subscribed. */
    public EarlierMessages earlier() {
        earlier = earlier == null ? new EarlierMessages(this) : earlier;
        return earlier;
    }

    boolean hasGotFromStore(Message message) {
        return earlier != null && earlier.hasGiven(message);
    }

    /** The messages that it stores for later; only an inner session has any. */
    public DelayedInbox delayed() {
        delayed = delayed == null ? new DelayedInbox(this) : delayed;
        return delayed;
    }

    /** Its filters that interceptors have rewritten. */
    public RewrittenFilters rewritten() {
        rewritten = rewritten == null ? new RewrittenFilters(this) : rewritten;
        return rewritten;
    }

    /** How many of its {@link #subscriptions} are notes. */
    public int rewrites() {
        return (rewritten == null ? 0 : rewritten.size())
                + (rejectsPublishers() ? 1 : 0)
                + (slowsLinks() ? 1 : 0)
                + outbound.revokedNotes()
                + (hasDeniedWillNote() ? 1 : 0);
    }

    /** Whether the shared state has the note {@link Subscription#DENIED_WILL}; any thread. */
    public boolean hasDeniedWillNote() {
        ClientRecord record = record();
        return record != null && record.options(Subscription.DENIED_WILL) != null;
    }

    /** Sets whether the node to which this session forwards its messages is full. */
    public void setReceiverFull(boolean isFull) {
        outbound.capacity().setReceiverFull(isFull);
    }

    /** Whether all nodes reject the publishers of its topics; any thread. */
    public boolean rejectsPublishers() {
        return context.delivery().routing().full().contains(clientId);
    }

    /** Whether the shared state says that links wait for it; any thread. */
    boolean slowsLinks() {
        return context.delivery().routing().slow().contains(clientId);
    }

    /** The client does not have a filter in the place of another one. */
    public void forgetRewrite(String filter) {
        if (rewritten != null) {
            rewritten.remove(filter);
        }
    }

    /**
     * A message with the topic that the connected client is to see. Null if it would cross the boundary of a tenant, by whatever
     * subscription it has come.
     */
    Message shown(Message message) {
        Message routed = DirectTopics.shown(message);
        Message seen = rewritten == null || routed != message ? routed : rewritten.shown(message);
        if (tenant != null) {
            return tenant.local(seen);
        }
        return Tenant.isMounted(routed.topic()) && !client.superuser() ? null : seen;
    }

    /** The tenant of the session, or null; any thread. */
    public Tenant tenant() {
        return tenant;
    }

    /** The client as the hooks that decide see it, or null before its first CONNACK. */
    public ClientInfo localClient() {
        return localClient;
    }

    /** Null while the client is offline. */
    public SessionConnection connection() {
        return connection;
    }

    /** Whether the session is over. */
    public boolean isEnded() {
        return residence.state().isFinal();
    }

    /** The client as it connected last, or null before its first CONNACK. */
    public ClientInfo client() {
        return client;
    }

    /** The same, from the shared state if the client has not connected to this session object. */
    public ClientInfo knownClient() {
        if (client != null) {
            return client;
        }
        ClientRecord record = record();
        return LastConnects.client(clientId, (record == null ? LastConnect.NONE : record.lastConnect()).proto());
    }

    /** The client in the shared state, or null. */
    ClientRecord record() {
        return context.delivery().routing().client(clientId);
    }

    /** The authenticators say something else of the connected client. */
    public void setClient(ClientInfo now) {
        client = now;
        localClient = Tenant.localView(now);
    }

    /** Made with the first message that is dropped. */
    SessionDrops drops() {
        if (drops == null) {
            drops = new SessionDrops();
        }
        return drops;
    }

    /** Empty once the session has ended, when the {@link DropHistory} has them; any thread. */
    Map<DropCause, DropTally> currentDrops() {
        return drops == null || isEnded() ? Map.of() : drops.tallies();
    }

    /** Why the messages of this session are dropped once it has ended. */
    DropCause endCause() {
        return endCause;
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

    /** The number of the last Subscribe or Unsubscribe of this epoch, or 0. */
    public long commandNumber() {
        return commandNumber;
    }

    /** The number of the next Subscribe or Unsubscribe. */
    public long nextCommandNumber() {
        assert loop().isInside();
        return ++commandNumber;
    }

    // ---- delivery

    @Override
    public void deliver(Message message, LocalSubscription subscription, SharedFrames shared) {
        assert loop().isInside();
        completeDeferred();
        SubscriptionOptions options = subscription.options();
        if (residence.state() == Residence.TRANSFERRED && DirectTopics.is(message.topic())) {
            context.loop().execute(() -> context.delivery().route(message));
        }
        if (!wants(message, options) || !isNew(message, null, false)) {
            return;
        }
        outbound.accept(
                message,
                options.qos().min(message.qos()),
                LinkRepairs.retainFlag(message, options.retainAsPublished()),
                ids(options.subscriptionId()),
                shared,
                null);
    }

    @Override
    public void deliverShared(Message message, LocalSubscription subscription, Share share) {
        assert loop().isInside();
        completeDeferred();

        SubscriptionOptions options = subscription.options();
        QoS qos = options.qos().min(message.qos());
        boolean retain = options.retainAsPublished() && message.retain();
        int[] ids = ids(options.subscriptionId());
        if (isEnded()) {
            // the sender lets the message follow a surrendered session; any other was picked before everybody knew of
            // its end
            if (residence.state() != Residence.SURRENDERED || share.kept() != 0) {
                SharedCopies.passOnLate(this, message, share);
            }
        } else if (!isNew(message, share, false)) {
            SharedCopies.settled(this, share);
        } else {
            outbound.accept(message, qos, retain, ids, null, share);
        }
    }

    @Override
    public void deliverRetained(Message message, LocalSubscription subscription) {
        assert loop().isInside();
        completeDeferred();
        SubscriptionOptions options = subscription.options();
        if (!isEnded() && options.retainHandling() != 2) {
            outbound.accept(message, options.qos().min(message.qos()), true, ids(options.subscriptionId()), null, null);
        }
    }

    private static int[] ids(int subscriptionId) {
        return subscriptionId == 0 ? null : new int[] {subscriptionId};
    }

    @Override
    protected boolean wants(Message message, SubscriptionOptions options) {
        return !isEnded()
                && !(options.noLocal() && clientId.equals(message.origin().clientId()))
                && (!LinkRepairs.isDeclined(message, options) || kind() instanceof SessionKind.PeerQueue);
    }

    @Override
    protected void deliverCopy(Message message, QoS qos, boolean retain, int[] ids, SharedFrames shared) {
        assert loop().isInside();
        if (isNew(message, null, false)) {
            outbound.accept(message, qos, retain, ids, shared, null);
        }
    }

    /** A message that follows the client, because its previous node has not acknowledged it; {@code share} may be null. */
    public void deliverFollowing(Message message, QoS qos, boolean retain, int[] ids, Share share) {
        assert loop().isInside();
        completeDeferred();
        // a sender that lags behind the log has matched the subscriptions as of the move [MQTT-3.10.4-2]
        boolean isUnsubscribed = share == null
                && residence.mayLackSubscriptions()
                && !context.delivery().isRouted(message.topic(), this);
        if (share != null && residence.state() == Residence.ENDED) {
            SharedCopies.passOnLate(this, message, share);
        } else if (!isEnded() && !isUnsubscribed && isNew(message, share, true)) {
            outbound.accept(message, qos, retain, ids, null, share);
        }
    }

    /** Applies the duplicate filter; a recovering session does that when it releases the messages that it holds. */
    private boolean isNew(Message message, Share share, boolean mayRepeat) {
        if (residence.isRecovering() || inbox.admit(message, share, mayRepeat)) {
            return true;
        }
        if (inbox.stores(message.qos())) {
            inbox.settleDuplicate(inbox.hold(message, message.qos(), false, null, null));
        }
        return false;
    }

    // ---- the connection comes and goes

    /** A claim of this client has been granted: whatever connection there was loses it [MQTT-3.1.4-2]. */
    public void takeOver(long newEpoch) {
        assert loop().isInside();
        if (connection != null) {
            letGo().loseSession(ReasonCode.SESSION_TAKEN_OVER, "another connection uses the client id");
        }
        history.takenOver(epoch, newEpoch, context.services().wills().isOwed(clientId, newEpoch));
        epoch = newEpoch;
        commandNumber = 0;
    }

    /** A client is connected to the session; what its CONNECT says is kept for operators. */
    public void attach(
            SessionConnection newConnection, ClientInfo newClient, Connect connect, boolean present, int keepAlive) {
        assert loop().isInside();
        if (followers() == null && !context.services().cluster().inboxes().begin(this)) {
            persist();
        }
        connection = newConnection;
        setClient(newClient);
        history.connected(
                connect.cleanStart(), present, keepAlive, context.env().currentTimeMillis());
    }

    /** The connection, which is not the session's any more, or null. */
    private SessionConnection letGo() {
        SessionConnection old = connection;
        connection = null;
        outbound.detach();
        return old;
    }

    /** Another node or connection has the client: closes the connection, if there is one. */
    void disconnect(String why) {
        SessionConnection old = letGo();
        if (old != null) {
            old.loseSession(ReasonCode.SESSION_TAKEN_OVER, why);
        }
    }

    private void finish(Residence last) {
        currentDrops()
                .forEach((cause, tally) -> context.services().registry().drops().add(clientId, cause, tally));
        residence.moveTo(last, loop());
        if (delayed != null) {
            delayed.withdraw();
        }
    }

    /** Moves to a final residence; the caller disposes of the content. */
    void leave(Residence next) {
        finish(next);
        if (earlier != null) {
            earlier.end(Set.of());
        }
    }

    /** The content is elsewhere now: drops it here, without any event. */
    void empty(Residence next) {
        assert loop().isInside();
        completeDeferred();
        if (!isEnded()) {
            leave(next);
            new OutboundContent(outbound).clear();
            unreleased.clear();
            inbox.end();
            context.services().registry().remove(this);
        }
    }

    /** The cluster has continued with a newer session of this client. */
    public void discard() {
        empty(Residence.ENDED);
    }

    /** The connection is gone and the session goes on without. */
    public void detach(String why) {
        assert loop().isInside();
        connection = null;
        outbound.detach();
        history.disconnected(why, context.env().currentTimeMillis());
    }

    /** The session is over; a connection that it has is closed with a reason. */
    public void end(ReasonCode reason, String why) {
        end(reason, why, DropCause.ofEnd(reason));
    }

    /** The same, with the cause under which its messages are recorded. */
    public void end(ReasonCode reason, String why, DropCause cause) {
        assert loop().isInside();
        completeDeferred();
        if (isEnded()) {
            return;
        }
        endCause = cause;
        boolean isPersistent = inbox.isPersistent() || (connection == null && cause != DropCause.SESSION_ENDED);
        if (residence.isRecovering()) {
            // only its replicas know how many messages it has
            context.clientEvents().drops().addUnlogged(this, cause, 0, null);
        }
        finish(Residence.ENDED);
        SessionConnection old = connection;
        connection = null;
        new OutboundContent(outbound).end(earlier == null ? null : earlier::end, () -> {
            if (cause == DropCause.SESSION_EVICTED && !drops().tallies().containsKey(cause)) {
                // an eviction is recorded even without messages
                context.clientEvents().drops().addUnlogged(this, cause, 0, null);
            }
            if (isPersistent && drops != null) {
                context.clientEvents().drops().logEnd(this);
            }
        });
        unreleased.clear();
        inbox.end();
        if (old != null) {
            old.loseSession(reason, why);
        }
        // first: once the session is out of the registry, another loop may report its successor
        context.clientEvents().terminated(this, why);
        context.services().registry().remove(this);
    }
}

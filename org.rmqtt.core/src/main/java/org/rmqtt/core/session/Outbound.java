package org.rmqtt.core.session;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.inbox.Inbox;
import org.rmqtt.core.inbox.InboxEntry;
import org.rmqtt.core.journal.PendingMessage;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.limits.budget.WorkAccount;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.plugin.Ranked;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.topic.DirectTopics;

/**
 * Sends messages to one client: at once while the connection, the receive window and the rate limit allow it, and otherwise through a
 * bounded queue. {@link InflightMessages} has what was sent, {@link QueueCapacity} the limits, and {@link QueuePolicy} what
 * differs for a feed. Confined to the session's loop.
 */
public final class Outbound {
    /** A connected client is likely to acknowledge a message before it would be written if no more than these wait before it. */
    private static final int SOON = 64;

    /** So many queued messages are dropped in one turn, instead of being sent. */
    private static final int MAX_DROPS_PER_TURN = 1024;

    private final Session session;

    // lives as long as the session
    private final SessionMemory memory;
    private final InflightMessages inflight = new InflightMessages(this);
    private final ClientQueue queue = new ClientQueue(this, true);
    private final QueuePolicy queuePolicy;
    private final QueueCapacity capacity;

    /** A mailbox queues nothing. */
    private final boolean isMailbox;

    private RetainedDebt debt;

    /** Null until the first replay. It outlives each one, so that a series of short replays yields too. */
    private WorkAccount replayAccount;

    /** Null unless new messages wait for older ones. */
    private HeldMessages held;

    private Revoked revoked;

    /** The entries that stay in the inbox until another member of their group has committed them; null if there are none. */
    private Set<InboxEntry> passing;

    /** The topics that the client may receive; null for all. It stays while the client is offline. */
    private Predicate<String> readable;

    /** Direct messages up to this time were for another identity. */
    private long inheritedMillis;

    /** Whether the last message that is kept was left for the client to be quicker than the journal. */
    private boolean isDeferring;

    /** Whether dropping queued messages continues in a later turn. */
    private boolean hasYielded;

    /** Whether a timer will check for a missing delivery interceptor. */
    private boolean isPolling;

    /** Whether the client is about to be disconnected for a dropped message. */
    private boolean hasGap;

    // lives as long as the connection
    private Connection connection;
    private ConnectionPolicy policy;

    private TokenBucket tokens;

    private long attachedMillis;

    /** Null unless the client reads a work queue. */
    private QueueDeliveries queueDeliveries;

    Outbound(Session session) {
        this.session = session;
        this.memory = new SessionMemory(session);
        this.queuePolicy = isFeed() || session.kind() == SessionKind.Client.LINK_SESSION
                ? new FeedQueue(this, session.kind())
                : new ClientQueuePolicy(session);
        this.isMailbox = session.kind() == SessionKind.Service.MAILBOX;
        this.capacity = new QueueCapacity(session);
        this.held = session.residence().isRecovering() ? new HeldMessages(this, true) : null;
    }

    /** Whether a plug-in or another node reads the session, and not an MQTT client. */
    public boolean isFeed() {
        return session.kind() instanceof SessionKind.Feed;
    }

    /** Only for the session of a feed or of an accepted link. */
    public FeedQueue feed() {
        return (FeedQueue) queuePolicy;
    }

    QueuePolicy queuePolicy() {
        return queuePolicy;
    }

    QueueCapacity capacity() {
        return capacity;
    }

    /** Sets how many messages may wait; 0 leaves the limit unchanged. */
    void bound(int messages) {
        if (messages > 0) {
            capacity.setMaxMessages(messages);
        }
    }

    private Counters.Page counters() {
        return session.context().counters();
    }

    private ClientEvents clientEvents() {
        return session.context().clientEvents();
    }

    SessionMemory memory() {
        return memory;
    }

    /** How many messages wait. */
    public int queued() {
        return queue.size();
    }

    int maxQueued() {
        return capacity.maxMessages();
    }

    /** Whether a QoS 1 message would be sent now, and no rate limit applies. */
    boolean maySendAtOnce() {
        return connection != null && tokens == null && mayWrite(QoS.AT_LEAST_ONCE);
    }

    /** The messages in flight. */
    public InflightMessages inflightMessages() {
        return inflight;
    }

    /** Null while the client is offline. */
    Connection connection() {
        return connection;
    }

    ClientQueue queue() {
        return queue;
    }

    /** Whether anything waits for room in the window. */
    boolean hasBacklog() {
        return !queue.isEmpty() || debt != null || queueDeliveries != null && queueDeliveries.hasUnsent();
    }

    /** Only while the client is connected. */
    QueueDeliveries queueDeliveries() {
        queueDeliveries = queueDeliveries == null ? new QueueDeliveries(this) : queueDeliveries;
        return queueDeliveries;
    }

    /** The subscriptions to work queues that have messages in flight. */
    Set<TopicFilter> queuesInFlight() {
        return queueDeliveries == null ? Set.of() : queueDeliveries.filtersInFlight();
    }

    /** For a full session, whose client may be offline: drops the expired messages. */
    void reviewLimit() {
        long now = session.context().env().currentTimeMillis();
        for (Queued head = queue.peek(); head != null && isExpired(head.message(), now); head = queue.peek()) {
            drop(queue.take(), DropReason.EXPIRED);
        }
        if (queue.peek() == null) {
            queue.readAhead();
        }
        queue.sweepExpired();
        drain();
    }

    /** How many are under way. */
    public int inflight() {
        return inflight.window().size();
    }

    /** A message has been routed to this session; {@code share} is the shared subscription by which it came, or null. */
    void accept(Message message, QoS granted, boolean retain, int[] subscriptionIds, SharedFrames frames, Share share) {
        if (!isWanted(message, share)) {
            return;
        }
        if (debt == null) {
            send(message, granted, retain, subscriptionIds, frames, share);
        } else {
            debt.acceptLive(new Queued(message, granted, retain, subscriptionIds, share));
        }
    }

    /** A retained message of a replay. */
    void acceptRetained(Message message, QoS granted, int[] subscriptionIds) {
        if (isWanted(message, null)) {
            send(message, granted, true, subscriptionIds, null, null);
        }
    }

    private boolean isWanted(Message message, Share share) {
        if (!queuePolicy.wants(message, share) || share == null && session.hasGotFromStore(message)) {
            return false;
        }
        if (isUnreadable(message)) {
            // not passed on in a shared group, whose other members might pass it back
            SharedCopies.settled(session, share);
            return false;
        }
        return true;
    }

    /** Whether an MQTT client is connected, and no stored messages have to go first. */
    boolean isLive() {
        return connection != null && held == null && !connection.info().isInner();
    }

    private void releaseLive() {
        if (debt != null) {
            debt.releaseLive();
        }
    }

    /** Sends or queues a message whose turn has come. */
    void send(Message message, QoS granted, boolean retain, int[] subscriptionIds, SharedFrames frames, Share share) {
        QoS qos = granted == QoS.AT_MOST_ONCE && queuePolicy.persistsQos0() ? QoS.AT_LEAST_ONCE : granted;
        boolean isStored = session.inbox().stores(qos);
        boolean atOnce = held == null
                && connection != null
                && queue.isEmpty()
                && !inflight.isResending()
                && mayWrite(qos)
                && !(isStored && InboxEntry.needsCommit(message, qos))
                && memory.admitsAtOnce(message, qos)
                && !hasExpiredOnTheWay(message)
                && takeToken();
        InboxEntry kept = isStored ? store(message, qos, retain, subscriptionIds, share) : null;
        if (atOnce) {
            if (write(message, qos, retain, subscriptionIds, frames, share, kept, 0)) {
                counters().delivered(message.createdMillis());
            }
        } else if (isMailbox) {
            if (connection instanceof MessageSink sink) {
                sink.accept(message);
            }
        } else {
            if (qos != QoS.AT_MOST_ONCE) {
                capacity.arriving(message);
            }
            enqueue(
                    held == null ? queue : held.live,
                    new Queued(message, qos, retain, subscriptionIds, share, kept, nextPosition(qos)));
            if (queue.size() == 1) {
                // there may be memory for it by now
                drain();
            } else {
                queuePolicy.grown();
            }
            capacity.routed(message, isStored);
        }
    }

    /** A message may have waited for a commit or for another node; the queue then drops it [MQTT5-3.3.2-5]. */
    private boolean hasExpiredOnTheWay(Message message) {
        return message.properties().expirySeconds() > 0
                && message.isExpired(session.context().env().currentTimeMillis());
    }

    /** No message is written before an older one: what a crash leaves would come before what is sent again. */
    private InboxEntry store(Message message, QoS qos, boolean retain, int[] subscriptionIds, Share share) {
        Inbox inbox = session.inbox();
        InboxEntry entry = inbox.hold(message, qos, retain, subscriptionIds, share);
        if (!inbox.isPersistent()) {
            session.context().services().cluster().inboxes().prioritize(session);
            return entry;
        }
        boolean defers = connection != null
                && !inflight.isFinishing()
                && held == null
                && !InboxEntry.needsCommit(message, qos)
                && queue.size() < SOON;
        if (isDeferring && !defers) {
            session.context().delivery().persistence().journal().hasten();
        }
        if (!defers) {
            inbox.setQueueSize(queue.size(), queue.bytes());
        }
        isDeferring = defers;
        inbox.append(entry, inflight.nextPacketId(), !defers);
        return entry;
    }

    /** The numbers of the held messages of one shared subscription, or of all others if {@code share} is null. */
    Set<Long> heldNumbers(Share share) {
        return held == null ? new HashSet<>() : held.numbers(share);
    }

    /** A message of before the client subscribed, which goes before those that are held back. */
    void acceptEarlier(Message message, QoS qos, int[] subscriptionIds, Share share) {
        if (queuePolicy.wants(message, null)) {
            InboxEntry entry = session.inbox().stores(qos) ? store(message, qos, false, subscriptionIds, share) : null;
            enqueue(
                    held == null ? queue : held.earlier,
                    new Queued(message, qos, false, subscriptionIds, share, entry, nextPosition(qos)));
            drain();
        }
    }

    boolean mayWrite(QoS qos) {
        return connection.isWritable() && (qos == QoS.AT_MOST_ONCE || inflight.hasRoom()) && !awaitsInterceptor();
    }

    /** Messages stay queued while a delivery interceptor is missing. It polls, so that a long outage holds no ended session. */
    private boolean awaitsInterceptor() {
        Ranked<?> interceptors = session.context().services().hooks().deliveryInterceptors();
        if (!interceptors.hasMissing() || connection.info().isInner()) {
            return false;
        }
        if (!isPolling) {
            isPolling = true;
            Runnable retry = () -> {
                isPolling = false;
                if (connection != null) {
                    drain();
                }
            };
            session.loop().schedule(retry, interceptors.waiting() == null ? 1000 : 100, TimeUnit.MILLISECONDS);
        }
        return true;
    }

    boolean takeToken() {
        return tokens == null
                || tokens.take(session.loop(), session.context().env().nanoTime(), this::onTokenAvailable);
    }

    private void onTokenAvailable() {
        session.context().services().throttled().report(session.client(), ThrottleReason.DELIVERY_RATE_LIMIT);
        drain();
    }

    /** A message as the client is to see it, with its remaining lifetime; null if it is withheld. */
    Message shown(Message message) {
        return queuePolicy.shown(message);
    }

    /** Sends a message; false if it is too large for the client, or withheld. */
    boolean write(
            Message message,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            SharedFrames frames,
            Share share,
            InboxEntry kept,
            int queuePosition) {
        if (isWithheld(message)) {
            if (share != null && kept != null && qos != QoS.AT_MOST_ONCE) {
                passOnWithheld(kept);
                return false;
            }
            if (share != null || !isUnreadable(message)) {
                SharedCopies.withheld(session, message, qos, share);
            } else {
                clientEvents().drops().add(session, DropCause.REFUSED, 1, message);
                queuePolicy.dropped(1);
            }
            settle(kept);
            return false;
        }
        int packetId = qos == QoS.AT_MOST_ONCE ? 0 : kept == null ? inflight.nextPacketId() : kept.packetId();
        Message shown = shown(message);
        if (shown == null
                || !connection.publish(
                        shown, shown == message ? frames : null, qos, retain, false, packetId, subscriptionIds)) {
            clientEvents().dropped(session, message, shown == null ? DropReason.REFUSED : DropReason.TOO_LARGE);
            queuePolicy.dropped(1);
            SharedCopies.settled(session, share);
            settle(kept);
            return false;
        }
        if (packetId != 0) {
            Inflight sent = new Inflight(packetId, message, qos, retain, subscriptionIds, share);
            sent.stored = kept;
            sent.queuePosition = queuePosition;
            inflight.add(sent);
        } else {
            settle(kept);
            EarlierMessages.received(session, message, share);
            if (!connection.isWritable()) {
                memory.fills(message);
            }
        }
        clientEvents().delivered(session, message, qos, retain, packetId);
        if (qos != QoS.AT_LEAST_ONCE) {
            // with QoS 2 nobody else may have it from now on [MQTT5-4.8.2-5]
            SharedCopies.settled(session, share);
        }
        return true;
    }

    /** The entry stays until another member has it, and so does the note that withholds it after a restart. */
    void passOnWithheld(InboxEntry entry) {
        Runnable release = revoked == null ? () -> {} : revoked.hold();
        Runnable drop = keepUntilPassedOn(entry);
        SharedCopies.withheld(session, entry, () -> {
            release.run();
            drop.run();
        });
    }

    /** An entry is being redirected. Returns what to run when the other member has committed it. */
    Runnable redirecting(InboxEntry entry) {
        PendingMessage publisher = entry.takePublisher();
        if (publisher == null) {
            Runnable drop = keepUntilPassedOn(entry);
            return () -> session.loop().execute(drop);
        }
        // its publisher waits for the other member instead
        settle(entry);
        return () -> publisher.done(session.context().delivery().persistence().journal());
    }

    private Runnable keepUntilPassedOn(InboxEntry entry) {
        passing = passing == null ? new LinkedHashSet<>() : passing;
        passing.add(entry);
        return () -> {
            passing.remove(entry);
            passing = passing.isEmpty() ? null : passing;
            inflight.entriesDropped(1);
            entry.passedOn();
            if (!session.isEnded()) {
                drain();
            }
        };
    }

    /** The stored entries that are on their way to other members of their groups. */
    Set<InboxEntry> passing() {
        return passing == null ? Set.of() : passing;
    }

    /** Recovery takes the oldest entries for in flight, so no QoS 2 message is sent while older ones are being passed on. */
    private boolean awaitsPassing(InboxEntry entry) {
        return passing != null && !isWithheld(entry.message());
    }

    private void settle(InboxEntry entry) {
        if (entry != null) {
            inflight.entriesDropped(1);
            entry.settle();
        }
    }

    int nextPosition(QoS qos) {
        return session.inbox().positions().next(qos);
    }

    /** Queues a message that has waited elsewhere. */
    void enqueue(Queued entry) {
        enqueue(queue, entry.at(nextPosition(entry.qos())));
    }

    private void enqueue(ClientQueue line, Queued entry) {
        clientEvents().queued(session, entry.message(), entry.qos());
        if (entry.qos() == QoS.AT_MOST_ONCE) {
            queuePolicy.makeRoomForQos0();
        }
        if (entry.qos() == QoS.AT_MOST_ONCE && skipsQos0()) {
            counters().add(Counter.QOS0_SKIPPED);
            missed(entry);
        } else if (!capacity.admits(entry)) {
            drop(entry, queuePolicy.admits(entry) ? DropCause.TENANT_QUOTA : DropCause.QUEUE_FULL);
        } else if (line.add(entry) && line == queue) {
            counters().queued(line.size());
            queuePolicy.queued(entry.message());
            capacity.queued(entry);
        }
    }

    /** Sends a message that does not fit to another member of its shared group; false if that is not possible. */
    boolean redirect(Queued entry) {
        return capacity.redirect(entry);
    }

    private boolean skipsQos0() {
        return connection == null && held == null && !queuePolicy.queuesQos0Offline();
    }

    Session session() {
        return session;
    }

    /** Whether somebody has to know which message is dropped. */
    boolean asksForDropped() {
        return debt != null || clientEvents().wantsDropped();
    }

    /** Others need the memory that this session has beyond its part. */
    void shed() {
        assert session.loop().isInside();
        releaseLive();
        queue.shed();
        capacity.updateLimit();
    }

    /** There is no memory for a message. */
    void dropForMemory(Queued entry) {
        if (!redirect(entry)) {
            discardForMemory(entry);
        }
    }

    /** The same if no other member of a shared group can get it. */
    void discardForMemory(Queued entry) {
        clientEvents().droppedForMemory(session, entry.message());
        missed(entry);
        if (!entry.isBestEffort() && connection != null && MemoryOverflow.of(session) == MemoryOverflow.DISCONNECT) {
            disconnectAfterGap();
        }
    }

    /** No QoS 1 or 2 message follows a gap. The client is disconnected later, because that changes the routing table. */
    private void disconnectAfterGap() {
        if (hasGap) {
            return;
        }
        hasGap = true;
        inflight.finish();
        session.loop().execute(() -> {
            hasGap = false;
            if (session.connection() != null) {
                session.connection()
                        .expel(
                                ReasonCode.QUOTA_EXCEEDED,
                                "it reads too slowly, and the queue of its clean session has exceeded its share of the memory");
            }
        });
    }

    /** A message does not reach the client. */
    void drop(Queued entry, DropReason reason) {
        drop(entry, DropCause.of(reason, session));
    }

    private void drop(Queued entry, DropCause cause) {
        if (cause.reason == DropReason.QUEUE_FULL && redirect(entry)) {
            return;
        }
        clientEvents().dropped(session, entry.message(), cause);
        missed(entry);
    }

    /** Messages that only the journal had do not reach the client. */
    void droppedUnread(int count) {
        droppedUnread(count, DropReason.QUEUE_FULL);
    }

    void droppedUnread(int count, DropReason reason) {
        clientEvents().droppedUnread(session, reason, count);
        inflight.entriesDropped(count);
        queuePolicy.dropped(count);
    }

    /** Discards a message without reporting a drop to the metrics and listeners. */
    void missed(Queued entry) {
        queuePolicy.dropped(1);
        SharedCopies.settled(session, entry.share());
        if (entry.stored() != null) {
            session.inbox().dropping(entry.stored());
        }
        settle(entry.stored());
        if (debt != null) {
            debt.missed(entry);
        }
    }

    /** Whether a message that is kept may leave now; if not, this goes on once it may. */
    private boolean mayLeave(InboxEntry kept) {
        return kept == null
                || kept.packetId() == 0
                || inflight.window().makePlace(kept.packetId())
                        && (kept.qos() != QoS.EXACTLY_ONCE
                                || !awaitsPassing(kept)
                                        && inflight.isReleased(kept.packetId())
                                        && inflight.mayStartQos2())
                        && kept.maySend(this::drain);
    }

    /** Writes what waits, in order, as far as the client takes it. */
    public void drain() {
        assert session.loop().isInside();
        if (queuePolicy.prepareHead()) {
            write();
        }
        if (queueDeliveries != null && !inflight.isResending()) {
            queueDeliveries.write();
        }
        if (connection != null) {
            queue.readAhead();
        }
        capacity.drained();
    }

    private void write() {
        if (connection != null && connection.isWritable()) {
            memory.taken();
        }
        if (connection == null || hasYielded || inflight.isResending() && !inflight.resend()) {
            return;
        }
        int drops = 0;
        long now = queue.isEmpty() ? 0 : session.context().env().currentTimeMillis();
        for (Queued next = queue.peek(); next != null; next = queue.peek()) {
            if (isExpired(next.message(), now)) {
                drop(queue.take(), DropReason.EXPIRED);
            } else if (mayWrite(next.qos()) && mayLeave(next.stored()) && takeToken()) {
                queue.take();
                capacity.sent();
                if (write(
                        next.message(),
                        next.qos(),
                        next.retain(),
                        next.subscriptionIds(),
                        null,
                        next.share(),
                        next.stored(),
                        next.position())) {
                    counters().delivered(next.message().createdMillis(), attachedMillis);
                } else if (++drops == MAX_DROPS_PER_TURN) {
                    yieldTurn();
                    return;
                }
            } else {
                reserveIfStarved(next);
                return;
            }
        }
        if (debt != null && queue.isEmpty() && debt.send()) {
            debt = null;
        }
        if (revoked != null && revoked.mayEnd() && !mayHaveRevokedMessages()) {
            revoked.end(() -> revoked = null);
        }
    }

    private boolean mayHaveRevokedMessages() {
        return !queue.isEmpty()
                || debt != null
                || held != null
                || inflight.window().anyMatch(sent -> sent.message != null && revoked.withholds(sent.message));
    }

    private void yieldTurn() {
        hasYielded = true;
        session.loop().afterInput(() -> {
            hasYielded = false;
            if (!session.isEnded()) {
                drain();
            }
        });
    }

    /** The delivery of the first queued message begins now, although it is sent only after a commit. */
    private void reserveIfStarved(Queued next) {
        InboxEntry entry = next.stored();
        if (next.qos() == QoS.EXACTLY_ONCE
                && entry != null
                && inflight.isStarved()
                && !awaitsPassing(entry)
                && mayWrite(next.qos())
                && inflight.window().makePlace(entry.packetId())
                && inflight.isReleased(entry.packetId())
                && takeToken()) {
            queue.take();
            Inflight reserved = OutboundContent.inflightOf(entry);
            reserved.queuePosition = next.position();
            inflight.reserve(reserved);
            clientEvents().delivered(session, next.message(), next.qos(), next.retain(), entry.packetId());
            counters().delivered(next.message().createdMillis(), attachedMillis);
            SharedCopies.settled(session, next.share());
        }
    }

    /** The listener's default lifetime does not apply to the retained message of a topic. */
    boolean isExpired(Message message, long now) {
        if (message.properties().hasExpiry()) {
            return message.isExpired(now);
        }
        Duration lifetime = defaultLifetime();
        return !lifetime.isZero() && now - message.createdMillis() >= lifetime.toMillis() && !isRetained(message);
    }

    private Duration defaultLifetime() {
        return policy == null || !queuePolicy.hasClientLimits()
                ? Duration.ZERO
                : policy.expiry().message();
    }

    /** The age at which {@link #isExpired} holds for a message; -1 for never. */
    long lifetimeMillis(Message message) {
        if (message.properties().hasExpiry()) {
            return Duration.ofSeconds(message.properties().expirySeconds()).toMillis();
        }
        Duration lifetime = defaultLifetime();
        return lifetime.isZero() || isRetained(message) ? -1 : lifetime.toMillis();
    }

    /** Whether a message is the one that its topic retains now. */
    boolean isRetained(Message message) {
        return session.context().services().retained().isCurrent(message);
    }

    /** Retained messages for a new subscription; they go out as the client takes them, after those before them. */
    public void replay(RetainedReplay next) {
        assert session.loop().isInside();
        session.completeDeferred();
        if (next.isDone()) {
            return;
        }
        if (debt == null) {
            replayAccount = replayAccount == null
                    ? new WorkAccount(session.context().delivery().budget())
                    : replayAccount;
            debt = new RetainedDebt(session, replayAccount);
        }
        debt.add(next);
        drain();
    }

    // ---- subscriptions that are not allowed any more

    /** What a subscription has brought is not sent; gives what to run on the loop when it has ended. */
    public Runnable withhold(String filter) {
        Revoked now = revoked();
        now.add(filter);
        return () -> {
            now.unsubscribed(filter);
            drain();
        };
    }

    /** Takes in a note of the session, if it is that of a revoked subscription. */
    public void readNote(String note) {
        if (Revoked.isNote(note)) {
            revoked().restore(note);
        }
    }

    /** Of the messages that were queued for another identity, only those of an allowed subscription are sent. */
    public void withholdInherited() {
        if (inheritedMillis != 0) {
            revoked().setInheritedMillis(inheritedMillis);
        }
    }

    private Revoked revoked() {
        revoked = revoked == null ? new Revoked(session) : revoked;
        return revoked;
    }

    int revokedNotes() {
        return revoked == null ? 0 : revoked.noteCount();
    }

    /** What a filter matches is not withheld. */
    public void allow(String filter) {
        if (revoked != null) {
            revoked.allow(filter);
        }
    }

    /** A filter is no reason any more to send what is withheld. */
    public void unsubscribed(String filter) {
        session.completeDeferred();
        if (debt != null) {
            debt.unsubscribed(filter);
        }
        if (revoked != null) {
            revoked.forget(filter);
        }
    }

    /** The client may have all subscriptions that it still has. */
    public void allowAll() {
        if (revoked != null) {
            revoked.allowRouted();
        }
    }

    /** Sets the topics that the client may receive; null for all. */
    public void restrict(Predicate<String> topics) {
        readable = topics;
    }

    /** The same for a client that connects, with the time at which its identity has inherited the session, or 0. */
    public void restrict(Predicate<String> topics, long newInheritedMillis) {
        readable = topics;
        inheritedMillis = newInheritedMillis;
    }

    /** The topics that the client may receive. */
    public Predicate<String> readable() {
        return readable == null ? topic -> true : readable;
    }

    /** How many messages that can wait may be queued now: they fill at most half of the queue, or an empty one with one message. */
    public int spareRoom() {
        return queued() > 0 && Math.max(queuePolicy.usage(), memory.usage()) >= 0.5
                ? 0
                : Math.max(queued() == 0 ? 1 : 0, maxQueued() / 2 - queued());
    }

    private boolean isUnreadable(Message message) {
        return readable != null && !readable.test(DirectTopics.shown(message).topic());
    }

    boolean isWithheld(Message message) {
        return revoked != null && revoked.withholds(message)
                || inheritedMillis != 0
                        && message.createdMillis() <= inheritedMillis
                        && DirectTopics.is(message.topic())
                || isUnreadable(message);
    }

    // ---- the connection comes and goes

    /** A connection takes what is queued and what was in flight. */
    public void attach(Connection newConnection, ConnectionPolicy newPolicy, boolean isV5, int receiveMaximum) {
        connection = newConnection;
        policy = newPolicy;
        capacity.setMaxMessages(policy.delivery().maxQueueMessages());
        Environment env = session.context().env();
        int burst = policy.delivery().rateBurst();
        tokens = burst == 0
                ? null
                : new TokenBucket(burst, policy.delivery().ratePeriod().toNanos(), env.nanoTime());
        attachedMillis = env.currentTimeMillis();
        inflight.attach(policy.delivery(), isV5, receiveMaximum);
        inflight.persistSent();
        drain();
    }

    void detach() {
        if (queueDeliveries != null) {
            queueDeliveries.close();
            queueDeliveries = null;
        }
        queuePolicy.detached();
        if (connection != null) {
            connection = null;
            inflight.persistSent();
        }
        if (replayAccount != null) {
            replayAccount.cancel();
        }
        inflight.detach();
        tokens = null;
        memory.taken();
        releaseLive();
    }

    /** The node has another journal: what only the previous one had is lost. */
    public void forgetUnread() {
        queue.forgetUnread();
    }

    // ---- held and retained messages

    /** Holds new messages until {@link #release}. */
    void hold() {
        assert session.loop().isInside();
        releaseLive();
        held = held == null ? new HeldMessages(this, false) : held;
    }

    /** Queues the held messages. */
    void release() {
        assert session.loop().isInside();
        HeldMessages released = held;
        held = null;
        if (released != null) {
            released.release(this::enqueue);
            drain();
        }
    }

    /** Ends the hold, and returns its messages instead of queueing them. */
    List<Queued> takeHeld() {
        List<Queued> taken = new ArrayList<>();
        HeldMessages released = held;
        held = null;
        if (released != null) {
            released.release(taken::add);
        }
        return taken;
    }

    void dropHeld() {
        if (held != null) {
            held.clear();
            held = null;
        }
    }

    /** The retained messages that have not been sent since the client subscribed. */
    List<SessionContent.Owed> pendingRetained() {
        return debt == null ? List.of() : debt.left();
    }

    /** The same; they are no longer sent from here. */
    List<SessionContent.Owed> takePendingRetained() {
        List<SessionContent.Owed> pending = pendingRetained();
        dropPendingRetained();
        return pending;
    }

    void dropPendingRetained() {
        debt = null;
    }
}

package org.rmqtt.core.session;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.rmqtt.api.connection.Connection;
import org.rmqtt.api.connection.ConnectionPolicy;
import org.rmqtt.api.connection.SharedFrames;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.core.copies.CopiedEntry;
import org.rmqtt.core.journal.Kept;
import org.rmqtt.core.journal.KeptEntry;
import org.rmqtt.core.journal.SessionShelf;
import org.rmqtt.core.journal.StoredContent;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.state.InnerIds;

/**
 * The way of messages to one client: written at once while the connection, the receive window and the rate limit allow
 * it; otherwise they wait in a bounded queue. Confined to the session's loop.
 */
public final class Outbound {
    /** The bound of the queue of a session whose own is not known yet. */
    private static final int DEFAULT_QUEUE = 1000;

    /** A connected client is likely to acknowledge a message before it would be written if no more than these wait before it. */
    private static final int SOON = 64;

    private final Session session;

    // lives as long as the session
    private final SessionMemory memory;
    private final OutboundWindow window = new OutboundWindow();
    private final ClientQueue queue = new ClientQueue(this, true);
    /** Null for a client. */
    private final FeedQueue feed;

    private RetainedDebt debt;

    /** A retained message may pass through the queue, which is then written amid the payment. */
    private boolean isPaying;

    private ClientQueue held;
    private ClientQueue owed;
    private Revoked revoked;
    private boolean ownIds;

    /** Whether the last message that is kept was left for the client to be quicker than the journal. */
    private boolean isDeferring;

    private int maxQueue = DEFAULT_QUEUE;

    // lives as long as the connection
    private Connection connection;
    private ConnectionPolicy policy;
    private boolean v5;
    private int quota;
    private boolean isFinishing;
    private TokenBucket tokens;
    private ArrayDeque<Inflight> resend;
    private long retryNanos;
    private long attachedMillis;

    Outbound(Session session) {
        this.session = session;
        this.memory = new SessionMemory(session);
        long node = InnerIds.nodeOfFeed(session.clientId());
        this.feed = node < 0 ? null : new FeedQueue(this, node);
    }

    /** Null unless the session is that of a feed. */
    public FeedQueue feed() {
        return feed;
    }

    /** Sets how many messages may wait. */
    void bound(int messages) {
        maxQueue = messages > 0 ? messages : maxQueue;
    }

    private Counters.Page counters() {
        return session.context().counters();
    }

    private SessionRecords records() {
        return session.records();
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
        return maxQueue;
    }

    /** How many could be under way now, and so wait only until they are kept. */
    int unusedWindow() {
        return connection != null && tokens == null && mayWrite(QoS.AT_LEAST_ONCE) ? quota : 0;
    }

    /** How many are under way. */
    public int inflight() {
        return window.size();
    }

    /** A message has been routed to this session; {@code share} is the shared subscription by which it came, or null. */
    void accept(Message message, QoS qos, boolean retain, int[] subscriptionIds, SharedFrames frames, Share share) {
        if (feed != null && !feed.wants(message, share)) {
            return;
        }
        boolean isKept = records().concern(qos);
        boolean atOnce = held == null
                && connection != null
                && queue.isEmpty()
                && resend == null
                && mayWrite(qos)
                && !(isKept && CopiedEntry.waitsForCopies(message, qos))
                && memory.admitsAtOnce(message, qos)
                && takeToken();
        Kept kept = isKept ? keep(message, qos, retain, subscriptionIds, share) : null;
        if (atOnce) {
            if (write(message, qos, retain, subscriptionIds, frames, share, kept)) {
                counters().delivered(message.createdMillis());
            }
        } else {
            enqueue(held == null ? queue : held, new Queued(message, qos, retain, subscriptionIds, 0, share, kept));
            if (queue.size() == 1) {
                // there may be memory for it by now
                drain();
            } else if (feed != null) {
                feed.grown();
            }
        }
    }

    /** No message is written before an older one: what a crash leaves would come before what is sent again. */
    private Kept keep(Message message, QoS qos, boolean retain, int[] subscriptionIds, Share share) {
        boolean defers = connection != null
                && !isFinishing
                && held == null
                && !CopiedEntry.waitsForCopies(message, qos)
                && queue.size() < SOON;
        if (isDeferring && !defers) {
            session.context().delivery().keeping().journal().hasten();
        }
        isDeferring = defers;
        return records().keep(message, qos, retain, subscriptionIds, share, window.nextId(), !defers);
    }

    /** A message that comes before those that are held back, but after what the old owner is going to send. */
    void acceptOwed(Message message, QoS qos, boolean retain, int[] subscriptionIds, Share share, long owedBy) {
        // what follows a session with copies comes on the lanes of all its messages, and is in order with them
        acceptInto(session.hasCopies() ? held : owed, message, qos, retain, subscriptionIds, share, owedBy);
    }

    private void acceptInto(
            ClientQueue whileHeld,
            Message message,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            Share share,
            long owedBy) {
        if (feed != null && !feed.wants(message, share)) {
            return;
        }
        Kept kept = records().concern(qos) ? keep(message, qos, retain, subscriptionIds, share) : null;
        enqueue(
                held == null ? queue : whileHeld,
                new Queued(message, qos, retain, subscriptionIds, owedBy, share, kept));
        drain();
    }

    /** The numbers of the messages that the client has not acknowledged; others get those that came by a shared subscription. */
    Set<Long> missed() {
        Set<Long> numbers = heldBack();
        queue.forEach(entry -> {
            if (entry.share() == null) {
                numbers.add(entry.message().number());
            }
        });
        for (Inflight inflight : window.inOrder()) {
            if (inflight.share == null && inflight.message != null) {
                numbers.add(inflight.message.number());
            }
        }
        return numbers;
    }

    /** The numbers of the messages that are held back. */
    Set<Long> heldBack() {
        Set<Long> numbers = new HashSet<>();
        if (held != null) {
            held.forEach(entry -> numbers.add(entry.message().number()));
        }
        return numbers;
    }

    /** A message of before the client subscribed, which goes before those that are held back. */
    void acceptEarlier(Message message, QoS qos, int[] subscriptionIds) {
        acceptInto(owed, message, qos, false, subscriptionIds, null, 0);
    }

    private boolean mayWrite(QoS qos) {
        return connection.isWritable() && (qos == QoS.AT_MOST_ONCE || quota > 0 && !isFinishing);
    }

    private boolean takeToken() {
        return tokens == null || tokens.take(session.loop(), this::drain);
    }

    /** Sends a message; false if it is too large for the client, or withheld. */
    private boolean write(
            Message message,
            QoS qos,
            boolean retain,
            int[] subscriptionIds,
            SharedFrames frames,
            Share share,
            Kept kept) {
        if (isWithheld(message)) {
            SharedCopies.withheld(session, message, qos, share);
            settle(kept);
            return false;
        }
        int packetId = qos == QoS.AT_MOST_ONCE ? 0 : kept == null ? window.nextId() : kept.packetId();
        Message shown = feed == null ? session.shown(message) : message;
        if (!connection.publish(
                shown, shown == message ? frames : null, qos, retain, false, packetId, subscriptionIds)) {
            clientEvents().dropped(session, message, DropReason.TOO_LARGE);
            SharedCopies.settled(session, share);
            settle(kept);
            return false;
        }
        if (packetId != 0) {
            Inflight inflight = new Inflight(packetId, message, qos, retain, subscriptionIds, share);
            inflight.kept = kept;
            if (retryNanos > 0) {
                inflight.sentNanos = System.nanoTime();
            }
            window.add(inflight);
            memory.sent(inflight);
            charge(inflight);
        } else {
            settle(kept);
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

    private void enqueue(ClientQueue line, Queued entry) {
        clientEvents().queued(session, entry.message(), entry.qos());
        if (feed != null && !feed.admits(entry)) {
            drop(entry, DropReason.QUEUE_FULL);
        } else if (entry.qos() == QoS.AT_MOST_ONCE && skipsQos0()) {
            counters().add(Counter.QOS0_SKIPPED);
            missed(entry);
        } else if (line.add(entry) && line == queue) {
            counters().queued(line.size());
        }
    }

    private boolean skipsQos0() {
        return connection == null
                && feed == null
                && held == null
                && !session.context().services().registry().storesQos0();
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
        queue.shed();
    }

    /** There is no memory for a message. */
    void dropForMemory(Queued entry) {
        clientEvents().droppedForMemory(session, entry.message());
        missed(entry);
    }

    /** A message does not reach the client. */
    void drop(Queued entry, DropReason reason) {
        clientEvents().dropped(session, entry.message(), reason);
        missed(entry);
    }

    /** Messages that only the journal had do not reach the client. */
    void droppedUnread(int count) {
        clientEvents().droppedUnread(session, DropReason.QUEUE_FULL, count);
        if (feed != null) {
            feed.dropped(count);
        }
    }

    private void missed(Queued entry) {
        if (feed != null) {
            feed.dropped(1);
        }
        SharedCopies.settled(session, entry.share());
        settle(entry.kept());
        if (debt != null) {
            debt.missed(entry);
        }
    }

    /** The client has a message, or is not going to get it. */
    private static void settle(Kept kept) {
        if (kept != null) {
            kept.settle();
        }
    }

    /** Whether a message that is kept may leave now; if not, this goes on once it may. */
    private boolean mayLeave(Kept kept) {
        return kept == null || kept.packetId() == 0 || window.makePlace(kept.packetId()) && kept.maySend(this::drain);
    }

    /** Writes what waits, in order, as far as the client takes it. */
    public void drain() {
        assert session.loop().isInside();
        if (feed == null || feed.prune()) {
            write();
        }
        if (connection != null) {
            queue.readAhead();
        }
    }

    private void write() {
        if (connection != null && connection.isWritable()) {
            memory.taken();
        }
        if (connection == null || resend != null && !drainResend()) {
            return;
        }
        long now = queue.isEmpty() ? 0 : System.currentTimeMillis();
        for (Queued next = queue.peek(); next != null; next = queue.peek()) {
            if (isExpired(next, now)) {
                drop(queue.take(), DropReason.EXPIRED);
            } else if (mayWrite(next.qos()) && mayLeave(next.kept()) && takeToken()) {
                queue.take();
                if (write(
                        next.message(),
                        next.qos(),
                        next.retain(),
                        next.subscriptionIds(),
                        null,
                        next.share(),
                        next.kept())) {
                    counters().delivered(next.message().createdMillis(), attachedMillis);
                }
            } else {
                return;
            }
        }
        if (debt != null && queue.isEmpty() && !isPaying) {
            isPaying = true;
            try {
                payDebt();
            } finally {
                isPaying = false;
            }
        }
        if (revoked != null && !revoked.isRouted() && queue.isEmpty() && debt == null && held == null) {
            revoked = null;
        }
    }

    /** The listener's default lifetime does not apply to the retained message of a topic. */
    private boolean isExpired(Queued entry, long now) {
        return entry.isExpired(now, policy.expiry().message())
                && (entry.message().isExpired(now) || !isRetained(entry.message()));
    }

    /** Whether a message is the one that its topic retains now. */
    boolean isRetained(Message message) {
        Message current =
                message.retain() ? session.context().services().retained().current(message.topic()) : null;
        return current != null && current.number() == message.number();
    }

    private void payDebt() {
        for (Queued next = debt.peek(); next != null; next = debt.peek()) {
            if (!mayWrite(next.qos()) || !takeToken()) {
                return;
            }
            debt.sent();
            counters().add(Counter.DELIVERED_RETAINED);
            if (records().concern(next.qos())) {
                accept(next.message(), next.qos(), true, next.subscriptionIds(), null, null);
                if (!queue.isEmpty()) {
                    return;
                }
            } else {
                write(next.message(), next.qos(), true, next.subscriptionIds(), null, null, null);
            }
        }
        if (debt.isSettled()) {
            debt = null;
        }
    }

    /** Retained messages for a new subscription; they go out as the client takes them, after those before them. */
    public void replay(List<Message> found, SubscriptionOptions options) {
        assert session.loop().isInside();
        replay(new RetainedReplay(session.context().services().retained(), found, options));
    }

    void replay(RetainedReplay next) {
        assert session.loop().isInside();
        if (debt == null) {
            debt = new RetainedDebt(session);
        }
        debt.add(next);
        drain();
    }

    // ---- subscriptions that are not allowed any more

    /** What a subscription has brought is not sent; gives what to run on the loop when it has ended. */
    public Runnable withhold(String filter) {
        Revoked now = revoked == null ? new Revoked() : revoked;
        revoked = now;
        now.add(filter);
        return () -> {
            now.unsubscribed(filter);
            drain();
        };
    }

    /** What a filter matches is not withheld. */
    public void allow(String filter) {
        if (revoked != null) {
            revoked.allow(filter);
        }
    }

    /** A filter is no reason any more to send what is withheld. */
    public void unsubscribed(String filter) {
        if (revoked != null) {
            revoked.forget(filter);
        }
    }

    /** Nothing is withheld. */
    public void allowAll() {
        revoked = null;
    }

    private boolean isWithheld(Message message) {
        return revoked != null && revoked.withholds(message.topic());
    }

    // ---- the connection comes and goes

    /** A connection takes what waits and what was under way. */
    public void attach(Connection newConnection, ConnectionPolicy newPolicy, boolean isV5, int receiveMaximum) {
        connection = newConnection;
        policy = newPolicy;
        v5 = isV5;
        isFinishing = false;
        maxQueue = policy.delivery().maxQueueMessages();
        quota = Math.min(receiveMaximum, policy.delivery().maxInflight());
        retryNanos = v5 ? 0 : policy.delivery().retryInterval().toNanos();
        int burst = policy.delivery().rateBurst();
        tokens = burst == 0
                ? null
                : new TokenBucket(burst, policy.delivery().ratePeriod().toNanos(), System.nanoTime());
        attachedMillis = System.currentTimeMillis();
        resend = window.size() == 0 ? null : new ArrayDeque<>(window.inOrder());
        if (resend != null) {
            resend.forEach(inflight -> inflight.counts = false);
        }
        noteSent();
        drain();
    }

    /** The connection is about to end: nothing more is sent that needs an answer. Tells whether all answers have come. */
    public boolean finish() {
        isFinishing = true;
        return window.size() == 0;
    }

    void detach() {
        if (connection != null) {
            connection = null;
            noteSent();
        }
        connection = null;
        resend = null;
        tokens = null;
        memory.taken();
    }

    /** Sends again what was under way when the last connection ended; true when nothing is left to send again. */
    private boolean drainResend() {
        for (Inflight next = resend.peek(); next != null; next = resend.peek()) {
            if (window.get(next.packetId) != next) {
                resend.poll();
            } else if (next.state == InflightState.RELEASED) {
                resend.poll();
                charge(next);
                sendPubRel(next);
            } else if (mayWrite(next.qos) && (next.kept == null || next.kept.maySend(this::drain))) {
                resend.poll();
                resend(next);
            } else {
                return false;
            }
        }
        resend = null;
        return true;
    }

    /** A message counts until it is acknowledged to the end, also one of which only PUBREL is sent [MQTT5-3.3.4-9]. */
    private void charge(Inflight inflight) {
        inflight.counts = true;
        quota--;
    }

    private void resend(Inflight inflight) {
        boolean isWithheld = isWithheld(inflight.message);
        if (!isWithheld && repeat(inflight)) {
            inflight.sentNanos = System.nanoTime();
            charge(inflight);
            return;
        }
        window.remove(inflight);
        memory.settled(inflight);
        settle(inflight.kept);
        if (isWithheld && inflight.qos == QoS.AT_LEAST_ONCE) {
            SharedCopies.withheld(session, inflight.message, inflight.qos, inflight.share);
        } else {
            SharedCopies.settled(session, inflight.share);
            clientEvents().dropped(session, inflight.message, isWithheld ? DropReason.REFUSED : DropReason.TOO_LARGE);
        }
    }

    /** MQTT 3 only: sends again what has not been acknowledged for long, as RMQTT does. */
    public void retry(long nowNanos) {
        assert session.loop().isInside();
        if (retryNanos == 0 || window.size() == 0 || connection == null || resend != null) {
            return;
        }
        for (Inflight inflight : window.inOrder()) {
            if (nowNanos - inflight.sentNanos < retryNanos || !connection.isWritable()) {
                return;
            }
            inflight.sentNanos = nowNanos;
            if (inflight.state == InflightState.RELEASED) {
                sendPubRel(inflight);
            } else {
                repeat(inflight);
            }
        }
    }

    private boolean repeat(Inflight inflight) {
        return connection.publish(
                feed == null ? session.shown(inflight.message) : inflight.message,
                null,
                inflight.qos,
                inflight.retain,
                true,
                inflight.packetId,
                inflight.subscriptionIds);
    }

    // ---- acknowledgements of the client; false if the message of that identifier awaits another kind

    /** The client has a message of QoS 1. */
    public boolean onPubAck(PubAck packet) {
        Inflight inflight = window.get(packet.packetId());
        if (inflight == null || inflight.qos != QoS.AT_LEAST_ONCE) {
            return inflight == null;
        }
        complete(inflight, true);
        return true;
    }

    /** The client has a message of QoS 2, or refuses it. */
    public boolean onPubRec(PubRec packet) {
        Inflight inflight = window.get(packet.packetId());
        if (inflight == null) {
            // an error ends the flow, whatever it was [MQTT5-4.3.3-4]
            if (!packet.reason().isError()) {
                connection.send(new PubRel(
                        packet.packetId(), v5 ? ReasonCode.PACKET_IDENTIFIER_NOT_FOUND : ReasonCode.SUCCESS));
            }
        } else if (inflight.qos != QoS.EXACTLY_ONCE) {
            return false;
        } else if (packet.reason().isError()) {
            complete(inflight, true);
        } else {
            if (inflight.state == InflightState.SENT) {
                inflight.state = InflightState.RELEASED;
                clientEvents().acked(session, inflight);
                memory.settled(inflight);
                inflight.message = null;
                if (inflight.kept != null) {
                    inflight.isReleasing = true;
                    inflight.kept.received(() -> released(inflight));
                }
            }
            sendPubRel(inflight);
        }
        return true;
    }

    /** PUBREL makes the client forget the packet identifier: it leaves only when PUBREC is sure to be remembered here. */
    private void sendPubRel(Inflight inflight) {
        if (!inflight.isReleasing) {
            connection.send(new PubRel(inflight.packetId));
        }
    }

    private void released(Inflight inflight) {
        inflight.isReleasing = false;
        if (connection != null && window.get(inflight.packetId) == inflight) {
            sendPubRel(inflight);
        }
    }

    /** The client has released a message of QoS 2. */
    public boolean onPubComp(PubComp packet) {
        Inflight inflight = window.get(packet.packetId());
        if (inflight == null || inflight.state != InflightState.RELEASED) {
            return inflight == null;
        }
        complete(inflight, false);
        return true;
    }

    /** Nobody wants any more what is under way; tells how many messages that are. */
    int forgetSent() {
        List<Inflight> sent = window.inOrder();
        sent.forEach(inflight -> complete(inflight, false));
        return sent.size();
    }

    private void complete(Inflight inflight, boolean acknowledged) {
        window.remove(inflight);
        memory.settled(inflight);
        settle(inflight.kept);
        if (inflight.qos == QoS.AT_LEAST_ONCE) {
            SharedCopies.settled(session, inflight.share);
        }
        if (inflight.counts) {
            quota++;
        }
        if (acknowledged) {
            clientEvents().acked(session, inflight);
        }
        if (!queue.isEmpty() || resend != null || debt != null) {
            drain();
        }
    }

    // ---- over a restart

    /** Keeps which messages the client may have got. */
    private void noteSent() {
        List<Inflight> sent = window.inOrder();
        if (connection != null) {
            records().attached(sent.size() + quota);
        } else {
            records().detached(sent.isEmpty() ? 0 : sent.get(sent.size() - 1).packetId);
        }
    }

    /** Brings back what was kept of the session; before the first connection. */
    void restore(StoredContent content) {
        assert session.loop().isInside();
        List<Inflight> underWay = new ArrayList<>();
        int lastId = 0;
        for (Kept released : content.released()) {
            Inflight inflight = new Inflight(released.packetId(), null, QoS.EXACTLY_ONCE, false, null, null);
            inflight.state = InflightState.RELEASED;
            inflight.kept = released;
            // what this node alone keeps is on its disk
            inflight.isReleasing = released instanceof CopiedEntry entry && !entry.maySend(() -> released(inflight));
            underWay.add(inflight);
            lastId = released.packetId();
        }
        int sent = content.sent();
        Set<Integer> withClient = new HashSet<>();
        underWay.forEach(each -> withClient.add(each.packetId));
        for (Kept entry : content.entries()) {
            if (sent > 0
                    && entry instanceof KeptEntry
                    && entry.qos() == QoS.EXACTLY_ONCE
                    && withClient.contains(entry.packetId())) {
                // a crash has come between the record that says so and the end of this one
                sent--;
                entry.settle();
            } else if (sent > 0 && entry.packetId() != 0) {
                sent--;
                Inflight inflight = new Inflight(
                        entry.packetId(),
                        entry.message(),
                        entry.qos(),
                        entry.retain(),
                        entry.subscriptionIds(),
                        entry.share());
                inflight.kept = entry;
                underWay.add(inflight);
            } else {

                restore(Queued.of(entry));
            }
            lastId = entry.packetId() == 0 ? lastId : entry.packetId();
        }
        window.restore(underWay, lastId);
        underWay.forEach(memory::sent);
    }

    private void restore(Queued entry) {
        if (records().mayLeave()) {
            // who has read the journal has seen to it that there is room; others may follow this one
            queue.put(entry);
            queue.trim();
            counters().queued(queue.size());
            clientEvents().queued(session, entry.message(), entry.qos());
        } else {
            enqueue(queue, entry);
        }
    }

    /** The same for newer messages, which only the journal has; the last of them has this packet identifier. */
    void restore(SessionShelf shelf, int lastPacketId) {
        assert session.loop().isInside();
        queue.put(shelf);
        window.restore(List.of(), lastPacketId);
        queue.trim();
    }

    /** There is another journal: what only the one before had is lost. */
    public void forgetUnread() {
        queue.forgetUnread();
    }

    /** What waits for the client. */
    ClientQueue queue() {
        return queue;
    }

    /** Nothing that the session holds is kept any more. */
    void keepNothing() {
        settleAll();
        window.inOrder().forEach(inflight -> inflight.kept = null);
        queue.replaceAll(each -> with(each, null));
    }

    private static Queued with(Queued each, Kept kept) {
        return new Queued(
                each.message(), each.qos(), each.retain(), each.subscriptionIds(), each.owedBy(), each.share(), kept);
    }

    /** The session is kept from now on, with all that it holds. */
    void keepAll() {
        noteSent();
        window.inOrder().forEach(inflight -> inflight.kept = keep(inflight));
        queue.replaceAll(each -> records().concern(each.qos()) ? keep(each) : each);
        queue.moveUnread();
    }

    private Kept keep(Inflight sent) {
        if (sent.state == InflightState.RELEASED) {
            settle(sent.kept);
            return records().released(sent.packetId);
        }
        return sent.kept != null
                ? records().keepAgain(sent.kept, sent.packetId)
                : records()
                        .keep(
                                sent.message,
                                sent.qos,
                                sent.retain,
                                sent.subscriptionIds,
                                sent.share,
                                sent.packetId,
                                true);
    }

    private Queued keep(Queued each) {
        return with(
                each,
                each.kept() != null
                        ? records().keepAgain(each.kept(), each.kept().packetId())
                        : records()
                                .keep(
                                        each.message(),
                                        each.qos(),
                                        each.retain(),
                                        each.subscriptionIds(),
                                        each.share(),
                                        window.nextId(),
                                        true));
    }

    // ---- moving between nodes

    /** Nobody knows any more which packet identifiers the client still holds. */
    void forgetIds() {
        window.beginAnywhere();
    }

    /** What comes from now on waits behind what the old owner is going to send. */
    void hold() {
        assert session.loop().isInside();
        if (held == null) {
            held = new ClientQueue(this, false);
            owed = new ClientQueue(this, false);
            ownIds = connection != null || window.size() > 0;
        }
    }

    /** Nothing more comes from the old owner. */
    void release() {
        assert session.loop().isInside();
        if (held != null) {
            List<ClientQueue> lines = List.of(owed, held);
            held = null;
            owed = null;
            for (ClientQueue line : lines) {
                while (!line.isEmpty()) {
                    Queued next = line.take();
                    if (next.kept() != null && records().hasTaken(next.message(), next.share())) {
                        records().awaitTaken(next.message(), next.kept());
                        SharedCopies.settled(session, next.share());
                        continue;
                    }
                    records().bring(next.message(), next.share());
                    // a copy may have brought what is before it only now: then it has no packet identifier yet
                    enqueue(
                            queue,
                            next.kept() == null || next.kept().packetId() != 0
                                    ? next
                                    : with(next, records().keepAgain(next.kept(), window.nextId())));
                }
            }
            drain();
        }
    }

    SessionContent content(List<Integer> unreleased) {
        return SessionContent.of(window, queue, unreleased, maxQueue, debt == null ? List.of() : debt.left());
    }

    /** Takes in what another node had; packet identifiers are kept only if this session has none of its own. */
    void absorb(SessionContent content, boolean arriving) {
        assert session.loop().isInside();
        boolean keepIds = arriving && !ownIds;
        maxQueue = Math.max(maxQueue, content.maxQueue());
        content.waiting(!keepIds).forEach(entry -> enqueue(queue, entry));
        if (keepIds) {
            List<Inflight> underWay = content.underWay();
            window.restore(underWay, content.lastPacketId());
            underWay.forEach(memory::sent);
        }
        RetainedMessages store = session.context().services().retained();
        content.retained().forEach(owed -> replay(new RetainedReplay(store, owed)));
        drain();
    }

    /** Holds this in the place of what it has, and keeps it; no client has been here. */
    void replace(SessionContent content) {
        assert session.loop().isInside();
        List<Kept> before = new ArrayList<>();
        queue.forEach(each -> before.add(each.kept()));
        queue.clear();
        absorb(content, true);
        session.keepAll();
        session.context().delivery().keeping().journal().appendAll();
        // publishers may wait for these
        records().whenKept(() -> before.forEach(Outbound::settle));
    }

    /** What there was is at another node now, or nowhere. */
    void clear() {
        assert session.loop().isInside();
        detach();
        SharedCopies.settled(session, window.inOrder(), queue);
        settleAll();
        queue.clear();
        clearWindow();
        if (held != null) {
            held.clear();
            owed.clear();
            held = null;
        }
        debt = null;
    }

    /**
     * Another node is the primary: what the copies have, or are to have, stays there.
     *
     * @param hasContent false if the session still waits for it: whoever sent what came meanwhile sends it to that node, too
     */
    void surrender(boolean hasContent) {
        assert session.loop().isInside();
        if (held != null) {
            for (ClientQueue line : List.of(owed, held)) {
                line.forEach(each -> {
                    if (!isLeftToThisNode(each.share()) || each.kept() == null) {
                        settle(each.kept());
                    } else {
                        follow(each.kept(), each.share(), () -> settle(each.kept()));
                    }
                });
                line.clear();
            }
            held = null;
            owed = null;
        }
        if (!hasContent) {
            clear();
            return;
        }
        for (Inflight inflight : window.inOrder()) {
            surrender(inflight.kept, inflight.share);
            memory.settled(inflight);
        }
        for (Queued each : queue) {
            if (each.kept() == null) {
                records().surrender(each.message(), each.qos(), each.retain(), each.subscriptionIds());
            }
            surrender(each.kept(), each.share());
        }
        if (debt != null) {
            debt.left().forEach(records()::surrender);
        }
        queue.letGo();
        window.clear();
        debt = null;
    }

    /** Whether the sender of a message does not let it follow its member: an older release, or one that knew of no copies. */
    private static boolean isLeftToThisNode(Share share) {
        return share != null && share.kept() != 0;
    }

    private void surrender(Kept kept, Share share) {
        if (kept instanceof CopiedEntry entry) {
            entry.write(null);
            if (entry.isKept() || !isLeftToThisNode(share) || entry.message() == null) {
                return;
            }
            // a copy may have it or not
            follow(entry, share, () -> {});
        }
    }

    /**
     * A message has come by a shared subscription when the session had ended here.
     *
     * @param held null if the session had no copies
     */
    void passOn(Message message, Kept held, Share share) {
        assert session.loop().isInside();
        if (held == null) {
            SharedCopies.passOn(session, message, message.qos(), share);
        } else {
            follow(held, share, held::settle);
        }
    }

    /** A message that came by a shared subscription follows its client, or two members might get it. */
    private void follow(Kept message, Share share, Runnable whenTaken) {
        Inboxes inboxes = session.context().services().cluster().inboxes();
        boolean follows = inboxes.follow(session, message, () -> {
            whenTaken.run();
            SharedCopies.settled(session, share);
        });
        if (!follows) {
            SharedCopies.passOn(session, message.message(), message.qos(), share);
            whenTaken.run();
        }
    }

    /**
     * The session ends.
     *
     * @param told gets the numbers of the messages that the client has not acknowledged, as {@link #missed}; null if nobody asks
     */
    void end(Consumer<Set<Long>> told) {
        Set<Long> numbers = told == null ? Set.of() : missed();
        detach();
        release();
        SharedCopies.passOn(session, window.inOrder(), queue);
        settleAll();
        clearWindow();
        debt = null;
        queue.end(
                told != null || clientEvents().wantsDropped(),
                unread -> {
                    SharedCopies.passOn(session, List.of(), List.of(unread));
                    if (told != null && unread.share() == null) {
                        numbers.add(unread.message().number());
                    }
                    settle(unread.kept());
                },
                () -> {
                    if (told != null) {
                        told.accept(numbers);
                    }
                });
    }

    /** What the session holds is settled but for what only the journal has. */
    private void settleAll() {
        window.inOrder().forEach(inflight -> settle(inflight.kept));
        queue.forEach(queued -> settle(queued.kept()));
    }

    private void clearWindow() {
        if (window.size() > 0) {
            window.inOrder().forEach(memory::settled);
            window.clear();
        }
    }
}

package org.rmqtt.core.session;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.kind.SessionKind;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.topic.DirectTopics;

/**
 * What the queue of a feed or of an accepted link has beyond that of a client: bounds in bytes and age, and a count of its own of what it drops.
 * Confined to the session's loop.
 */
public final class FeedQueue implements QueuePolicy {
    private static final int DROPS_IN_A_TURN = 4096;
    /** The rest of a longer queue is left to the journal: the collector would stop all clients to copy it. */
    private static final int SHORT = 8192;
    /** QoS 0 messages are dropped while so many messages are in memory. */
    private static final int MOST_IN_MEMORY = 65_536;

    private final Outbound outbound;
    private final SessionKind kind;

    /** Null unless it is the queue of an accepted link. */
    private final GrantedQueue granted;

    /** Null unless it is a work queue. */
    private final LeaseWindow leases;

    /** Null until a plug-in opens the feed on this node. */
    private WhenFull whenFull;

    private int maxMessages = Integer.MAX_VALUE;
    private long maxBytes = Long.MAX_VALUE;
    private long maxAgeMillis = Long.MAX_VALUE;
    private long dropped;
    private boolean isPruningLater;

    /** The message that was queued last; it may have left the queue. */
    private Message newest;

    FeedQueue(Outbound outbound, SessionKind kind) {
        this.outbound = outbound;
        this.kind = kind;
        this.leases = kind instanceof SessionKind.WorkQueue ? new LeaseWindow(outbound) : null;
        this.granted = kind == SessionKind.Client.LINK_SESSION ? new GrantedQueue(outbound.session(), this) : null;
        if (granted != null) {
            granted.readGrant();
        }
    }

    /** Null unless it is the queue of an accepted link. */
    public GrantedQueue granted() {
        return granted;
    }

    /** What a message counts for. */
    public static int bytesOf(Message message) {
        return message.topic().length() + message.payload().length;
    }

    /** Sets the bounds, which hold as long as the session is on this node. */
    public void bound(long bytes, Duration age) {
        maxBytes = bytes;
        maxAgeMillis = age.toMillis();
    }

    /** The same with a policy for a full queue. */
    public void bound(FeedSettings settings) {
        setLimits(settings);
        if (leases == null) {
            trim();
        }
    }

    /** Applies a lowered limit to the backlog. One that is known only by its numbers may have QoS 0 messages, which do not count. */
    void trim() {
        if (!outbound.session().inbox().isPersistent()
                || !outbound.session().inbox().log().hasBacklog()) {
            outbound.queue().trim();
        }
    }

    void setLimits(FeedSettings settings) {
        bound(settings.maxBytes(), settings.maxAge());
        maxMessages = settings.maxMessages();
        whenFull = settings.whenFull();
    }

    /** The bound in messages that the session of a feed gets. It holds without the plug-in too, so one that must not drop has none. */
    public static int sessionBound(FeedSettings settings) {
        return settings.whenFull() == WhenFull.REJECT ? Integer.MAX_VALUE : settings.maxMessages();
    }

    /** A link's last connection has had the limit of its time, which an edit during an outage may have raised. */
    @Override
    public int maxMessages(int ofConnection) {
        if (granted == null) {
            return ofConnection;
        }
        return whenFull == null || whenFull() == WhenFull.REJECT ? Integer.MAX_VALUE : maxMessages;
    }

    @Override
    public boolean hasClientLimits() {
        return false;
    }

    @Override
    public boolean mayTrim() {
        return granted == null || whenFull != null;
    }

    @Override
    public WhenFull whenFull() {
        return granted == null ? whenFull : granted.whenFull();
    }

    /** Null unless it is a work queue. */
    public LeaseWindow leases() {
        return leases;
    }

    @Override
    public boolean countsRecovered() {
        return leases != null || outbound.maxQueued() == Integer.MAX_VALUE || !mayTrim();
    }

    @Override
    public double usage() {
        long messages = (long) outbound.queued() + (leases == null ? 0 : leases.size());
        long bytes = outbound.queue().estimatedBytes() + (leases == null ? 0 : leases.bytes());
        int limit = granted != null && whenFull == null ? outbound.maxQueued() : maxMessages;
        double own = Math.max((double) messages / limit, (double) bytes / maxBytes);
        return messages == 0 ? 0 : Math.max(own, outbound.capacity().quotaUsage());
    }

    /** A feed gets whole topics, and no delivery interceptor applies. */
    @Override
    public Message shown(Message message) {
        return granted != null ? granted.shown(message) : message;
    }

    @Override
    public boolean queuesQos0Offline() {
        return true;
    }

    @Override
    public boolean redirectsWhenFull() {
        return false;
    }

    @Override
    public boolean prepareHead() {
        if (leases == null) {
            return prune();
        }
        lease();
        return false;
    }

    @Override
    public void detached() {
        if (leases != null) {
            leases.close();
        }
    }

    /** Leases what the window of a work queue has room for. */
    private void lease() {
        boolean goesOn = true;
        while (goesOn) {
            // leased messages are never dropped, so they have limits of their own
            boolean hasRoom = whenFull() == WhenFull.REJECT || leases.size() < maxMessages && leases.bytes() < maxBytes;
            goesOn = prune() && hasRoom && leases.leaseNext();
        }
    }

    /** In a cluster, the queue of one node is for what is published there. */
    @Override
    public boolean wants(Message message, Share share) {
        if (!(kind instanceof SessionKind.Feed feed)) {
            return granted.wants(message, share);
        }
        if (kind instanceof SessionKind.LinkFeed && LinkIds.hasCrossed(message.origin())) {
            return false;
        }
        long node = feed.node();
        if (kind instanceof SessionKind.PeerQueue
                || outbound.session().context().services().cluster().fetcher() != null) {
            long from = message.origin().nodeId();
            // what is for one receiver goes on to where that is
            return from == node || from == 0 || share != null || DirectTopics.is(message.topic());
        }
        return node == 0
                || node == message.origin().nodeId()
                || !outbound.session().isReplicated();
    }

    /** No publisher waits for such a message, so it stays in memory while the journal has no room. */
    @Override
    public boolean persistsQos0() {
        return leases != null
                && outbound.session().inbox().stores(QoS.AT_LEAST_ONCE)
                && outbound.session().context().delivery().persistence().hasRoom();
    }

    @Override
    public void makeRoomForQos0() {
        ClientQueue queue = outbound.queue();
        Queued oldest = queue.inMemory() < MOST_IN_MEMORY ? null : queue.takeQos0();
        if (oldest != null) {
            outbound.drop(oldest, DropReason.QUEUE_FULL);
        }
    }

    /** A message of QoS 0 pushes none of QoS 1 or 2 out. */
    @Override
    public boolean admits(Queued entry) {
        return !entry.isBestEffort()
                || outbound.queue().inMemory() < MOST_IN_MEMORY
                        && (whenFull() != WhenFull.REJECT || usage() < 1)
                        && (entry.stored() == null || !outbound.session().rejectsPublishers())
                        && outbound.queue().bytes() + bytesOf(entry.message()) <= maxBytes;
    }

    /** The message that was queued last; null if the queue is empty, or has not grown on this node. */
    public Message newest() {
        newest = outbound.queue().isEmpty() ? null : newest;
        return newest == null ? null : shown(newest);
    }

    @Override
    public void queued(Message message) {
        newest = message;
    }

    @Override
    public void grown() {
        ClientQueue queue = outbound.queue();
        if (queue.size() > SHORT) {
            queue.leaveLate(queue.inMemory() > MOST_IN_MEMORY);
        }
        if (isTooLarge()) {
            outbound.drain();
        }
    }

    @Override
    public void dropped(int count) {
        dropped += count;
    }

    private boolean isTooLarge() {
        return outbound.queue().bytes() > maxBytes && whenFull() != WhenFull.REJECT;
    }

    /** Drops from the head what is too much or too old; tells whether the head is to be sent. */
    private boolean prune() {
        ClientQueue queue = outbound.queue();
        long now = queue.isEmpty() ? 0 : outbound.session().context().env().currentTimeMillis();
        for (int i = 0; i < DROPS_IN_A_TURN; i++) {
            Queued head = queue.peek();
            if (head == null) {
                queue.readAhead();
                return true;
            }
            boolean isOld = head.message().isExpired(now)
                    || now - head.message().createdMillis() > maxAgeMillis && !outbound.isRetained(head.message());
            if (!isOld && !isTooLarge()) {
                return true;
            }
            Queued qos0 = isOld ? null : queue.takeQos0();
            outbound.drop(qos0 == null ? queue.take() : qos0, isOld ? DropReason.EXPIRED : DropReason.QUEUE_FULL);
        }
        if (!isPruningLater) {
            isPruningLater = true;
            outbound.session().loop().afterInput(() -> {
                isPruningLater = false;
                outbound.drain();
            });
        }
        return false;
    }

    /**
     * Deletes all queued messages. An operator has asked for it, so it raises no alarm.
     *
     * @param underWay how many more the caller drops, which the reader has got
     * @return completes with their number when every replica has persisted the purge
     */
    public CompletionStage<Long> clear(int underWay) {
        if (leases != null) {
            leases.withdraw();
        }
        int queued = outbound.queued();
        outbound.queue().purge();
        int sent = underWay
                + (granted == null
                        ? outbound.inflightMessages().forgetAll()
                        : outbound.inflightMessages().purge());
        long count = (long) queued + sent;
        dropped += sent;
        Session session = outbound.session();
        if (count > 0) {
            session.context().clientEvents().drops().add(session, DropCause.DELETED, queued + sent, null);
        }
        outbound.drain();
        CompletableFuture<Long> done = new CompletableFuture<>();
        InboxLog log = session.inbox().log();
        session.inbox().whenCommitted(() -> {
            if (log != null && log.isSurrendered()) {
                done.completeExceptionally(new IllegalStateException("the queue is moving between nodes; try again"));
            } else {
                done.complete(count);
            }
        });
        return done;
    }

    /** The queue with the size and the age of some in-flight messages. */
    private Feed.Queue with(List<Inflight> inflight, int inflightCount, long oldestQueued) {
        List<Message> sent = inflight.stream()
                .map(each -> each.message)
                .filter(Objects::nonNull)
                .toList();
        return new Feed.Queue(
                (long) outbound.queued() + inflightCount,
                outbound.queue().estimatedBytes()
                        + sent.stream().mapToLong(FeedQueue::bytesOf).sum(),
                sent.isEmpty() ? oldestQueued : sent.get(0).createdMillis(),
                dropped);
    }

    /** What waits, and how many messages are under way. */
    public Feed.Queue view() {
        if (leases != null) {
            outbound.queue().sweepExpired();
        }
        outbound.drain();
        Queued head = outbound.queue().peek();
        long oldest = head == null ? 0 : head.message().createdMillis();
        if (granted != null) {
            List<Inflight> sent = outbound.inflightMessages().window().inOrder().stream()
                    .filter(each -> each.message != null)
                    .toList();
            return with(sent, sent.size(), oldest);
        }
        // the reader of a feed adds the size of the messages that it has got
        return leases == null || leases.size() == 0
                ? with(outbound.inflightMessages().awaitingResend(), outbound.inflight(), oldest)
                : new Feed.Queue(
                        (long) outbound.queued() + leases.size(),
                        outbound.queue().bytes() + leases.bytes(),
                        leases.oldestMillis(),
                        dropped);
    }
}

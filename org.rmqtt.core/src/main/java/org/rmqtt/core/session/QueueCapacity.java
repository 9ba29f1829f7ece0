package org.rmqtt.core.session;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.inbox.Followers;
import org.rmqtt.core.routing.DrainReserve;

/**
 * How much one session may queue, and who learns that it is full. {@link Outbound} calls it only for messages that cannot be sent at once.
 * Confined to the session's loop, unless a method says otherwise.
 */
final class QueueCapacity {
    private final Session session;

    /** Null outside the tenants. */
    private final @Nullable QueueQuota quota;

    /** Null until the session rejects publishers when it is full. */
    private @Nullable QueueLimit limit;

    /** Null until a message of a shared group has filled the queue. */
    private volatile @Nullable SharedOverflow overflow;

    /** Null until a link's messages have nearly filled the queue. */
    private @Nullable LinkPacer pacer;

    /** A session whose own limit is not known yet has none. */
    private int maxMessages = Integer.MAX_VALUE;

    private boolean isReceiverFull;

    QueueCapacity(Session session) {
        this.session = session;
        this.quota = session.tenant() == null ? null : new QueueQuota(session, session.tenant());
    }

    private QueuePolicy policy() {
        return session.outbound().queuePolicy();
    }

    int maxMessages() {
        return policy().maxMessages(maxMessages);
    }

    /** 0 for no limit. A feed applies its own. */
    long maxBytes() {
        return policy().hasClientLimits()
                ? session.context().services().registry().maxQueueBytes()
                : 0;
    }

    void setMaxMessages(int messages) {
        maxMessages = messages;
    }

    boolean rejectsWhenFull() {
        return policy().whenFull() == WhenFull.REJECT;
    }

    /** Whether shared groups should skip this session; any thread. */
    boolean isFull() {
        SharedOverflow current = overflow;
        return current != null && current.isFull();
    }

    /** Whether the limits in bytes leave room for a message. */
    boolean admits(Queued entry) {
        return policy().admits(entry)
                && (quota == null
                        || (!entry.isBestEffort() && rejectsWhenFull())
                        || quota.admits(entry, quotaExcess(entry)));
    }

    /** A link is paused only once its messages have nearly used up the quota, so the last one and those in flight may exceed it. */
    private long quotaExcess(Queued entry) {
        if (entry.isBestEffort()) {
            return 0;
        }
        if (mayExceedLimit(entry.message())) {
            return DrainReserve.MAX_BYTES;
        }
        return LinkIds.hasCrossed(entry.message().origin()) ? FeedQueue.bytesOf(entry.message()) : 0;
    }

    /** A message that is being routed is about to be queued. */
    void arriving(Message message) {
        if (LinkPacer.isNeededFor(session, message)) {
            pacer().onLinkMessage(message);
        }
    }

    /** Whether a message is queued at the limit without a drop, because links are being paused. */
    boolean mayExceedLimit(Message message) {
        return pacer != null && pacer.mayExceedLimit(message);
    }

    /** A queued message has been sent. */
    void sent() {
        if (pacer != null) {
            pacer.onSent();
        }
    }

    private LinkPacer pacer() {
        if (pacer == null) {
            pacer = new LinkPacer(session);
        }
        return pacer;
    }

    /** A message has been added to the queue. */
    void queued(Queued entry) {
        updateQuota();
        if (entry.share() != null
                && (session.outbound().queued() >= maxMessages()
                        || session.outbound().queue().isAtByteLimit()
                        || isNearDisconnect())
                && policy().redirectsWhenFull()) {
            overflow().markFull(entry.share().filter());
        }
    }

    /** Whether a clean session has used half of its share of the memory. The other half is for the messages in flight to it. */
    boolean isNearDisconnect() {
        ClientQueue queue = session.outbound().queue();
        return !queue.isEmpty() && MemoryOverflow.of(session) == MemoryOverflow.DISCONNECT && queue.memoryUsage() >= 1;
    }

    /** A message that is being routed could not be sent at once. If it has filled the queue, its publisher waits until all nodes know. */
    void routed(Message message, boolean isStored) {
        updateLimit();
        if (limit != null && isStored) {
            limit.delayPublisher(message);
        }
    }

    /** Messages may have left the queue. */
    void drained() {
        SharedOverflow current = overflow;
        if (current != null) {
            current.drained();
        }
        updateQuota();
        updateLimit();
        if (pacer != null || session.slowsLinks()) {
            pacer().update();
        }
    }

    /** Sends a message that does not fit to another member of its shared group; false if that is not possible. */
    boolean redirect(Queued entry) {
        // a recovering session has no duplicate filter until its inbox is open, and the message follows one that has
        // moved
        return entry.share() != null
                && policy().redirectsWhenFull()
                && (!session.residence().isRecovering() || session.inbox().isPersistent())
                && !session.residence().isDisowned()
                && overflow().redirect(entry);
    }

    private SharedOverflow overflow() {
        SharedOverflow current = overflow;
        if (current == null) {
            current = new SharedOverflow(session);
            overflow = current;
        }
        return current;
    }

    /** The queue in relation to the memory at which it rejects publishers; 0 if it does not, or has a journal. */
    double memoryUsage() {
        ClientQueue queue = session.outbound().queue();
        return queue.acknowledgedSize() == 0
                        || session.inbox().mayEvict()
                        || MemoryOverflow.of(session) != MemoryOverflow.REJECT
                ? 0
                : queue.memoryUsage();
    }

    void updateLimit() {
        if (limit == null
                && ((rejectsWhenFull() && policy().usage() > 0)
                        || session.rejectsPublishers()
                        || feedsFullNode()
                        || memoryUsage() >= 1
                        || SessionSpace.isQueueTooLarge(session))) {
            limit = new QueueLimit(session.outbound());
        }
        if (limit != null) {
            limit.update();
        }
    }

    void setReceiverFull(boolean isFull) {
        isReceiverFull = isFull;
        updateLimit();
    }

    /** Whether its messages would pile up on another node that is full: a follower, or the peer in a broadcast cluster. */
    boolean feedsFullNode() {
        Followers followers = session.followers();
        return (isReceiverFull && session.isOnline())
                || (followers != null
                        && followers.isBoundToFullFollower()
                        && session.outbound().queued() > 0);
    }

    /** Charges the present size of the queue to the session's tenant. */
    void updateQuota() {
        if (quota != null) {
            quota.update();
        }
    }

    /** See {@link QueueQuota#usage}. */
    double quotaUsage() {
        return quota == null ? 0 : quota.usage();
    }

    /** The session no longer counts for its tenant; any thread. */
    void close() {
        if (quota != null) {
            quota.close();
        }
    }
}

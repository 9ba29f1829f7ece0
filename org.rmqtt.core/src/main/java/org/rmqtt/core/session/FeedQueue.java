package org.rmqtt.core.session;

import java.time.Duration;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.routing.Share;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.state.InnerIds;

/**
 * What the queue of a feed has beyond that of a client: bounds in bytes and age, and a count of its own of what it drops.
 * Confined to the session's loop.
 */
public final class FeedQueue {
    private static final int DROPS_IN_A_TURN = 4096;
    /** The rest of a longer queue is left to the journal: the collector would stop all clients to copy it. */
    private static final int SHORT = 8192;
    /** Messages of QoS 0 are only in memory. */
    private static final int MOST_IN_MEMORY = 65_536;

    private final Outbound outbound;
    private final long node;
    private final boolean isLink;
    private long maxBytes = Long.MAX_VALUE;
    private long maxAgeMillis = Long.MAX_VALUE;
    private long dropped;
    /** So many of the oldest are still to be cleared away. */
    private int unwanted;

    private boolean isPruningLater;

    /** The message that was queued last; it may have left the queue. */
    private Message newest;

    FeedQueue(Outbound outbound, long node) {
        this.outbound = outbound;
        this.node = node;
        this.isLink = InnerIds.peerOfLink(outbound.session().clientId()) > 0;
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

    /** In a cluster, the queue of one node is for what is published there. */
    boolean wants(Message message, Share share) {
        if (isLink || outbound.session().context().services().cluster().fetcher() != null) {
            long from = message.origin().nodeId();
            // what is for one receiver goes on to where that is
            return from == node || from == 0 || share != null || DirectTopics.is(message.topic());
        }
        return node == 0
                || node == message.origin().nodeId()
                || !outbound.session().isReplicated();
    }

    /** A message of QoS 0 pushes no other one out. */
    boolean admits(Queued entry) {
        return entry.qos() != QoS.AT_MOST_ONCE
                || outbound.queue().inMemory() < MOST_IN_MEMORY
                        && outbound.queue().bytes() + bytesOf(entry.message()) <= maxBytes;
    }

    /** The message that was queued last; null if the queue is empty, or has not grown on this node. */
    public Message newest() {
        newest = outbound.queue().isEmpty() ? null : newest;
        return newest == null ? null : outbound.shown(newest);
    }

    /** A message is being queued. */
    void queued(Message message) {
        newest = message;
    }

    /** A message has been put into the queue. */
    void grown() {
        ClientQueue queue = outbound.queue();
        if (queue.size() > SHORT) {
            queue.leaveLate(queue.inMemory() > MOST_IN_MEMORY);
        }
        if (isTooLarge()) {
            outbound.drain();
        }
    }

    /** Messages do not reach the reader. */
    void dropped(int count) {
        dropped += count;
    }

    /** The queue has pushed its oldest message out. */
    void pushedOut() {
        unwanted = Math.max(0, unwanted - 1);
    }

    private boolean isTooLarge() {
        return outbound.queue().bytes() > maxBytes;
    }

    /** Drops from the head what is too much or too old; tells whether the head is to be sent. */
    boolean prune() {
        ClientQueue queue = outbound.queue();
        unwanted = Math.min(unwanted, queue.size());
        long now = queue.isEmpty() ? 0 : outbound.session().context().env().currentTimeMillis();
        for (int i = 0; i < DROPS_IN_A_TURN; i++) {
            Queued head = queue.peek();
            if (head == null) {
                queue.readAhead();
                return true;
            }
            boolean isOld = head.message().isExpired(now)
                    || now - head.message().createdMillis() > maxAgeMillis && !outbound.isRetained(head.message());
            if (!isOld && unwanted == 0 && !isTooLarge()) {
                return true;
            }
            Queued qos0 = isOld || unwanted > 0 ? null : queue.takeQos0();
            pushedOut();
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
     * Drops all that waits, and tells how many that are.
     *
     * @param underWay how many more the caller drops, which the reader has got
     */
    public long clear(int underWay) {
        unwanted = outbound.queued();
        int sent = underWay + outbound.inflightMessages().forgetAll();
        long count = (long) unwanted + sent;
        dropped += sent;
        outbound.drain();
        return count;
    }

    /** What waits, and how many messages are under way. */
    public Feed.Queue view() {
        outbound.drain();
        Queued head = outbound.queue().peek();
        return new Feed.Queue(
                (long) outbound.queued() + outbound.inflight(),
                outbound.queue().bytes(),
                head == null ? 0 : head.message().createdMillis(),
                dropped);
    }
}

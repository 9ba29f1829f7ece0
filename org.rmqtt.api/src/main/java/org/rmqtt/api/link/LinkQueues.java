package org.rmqtt.api.link;

import java.util.Collection;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.tenant.Tenant;

/**
 * The queues of site links. On the accepting side a queue is the session {@code $link/NAME}, which the first connection of the link creates.
 * It has the limits of a {@link Feed}, does not expire, and ends only after its grant was removed. Thread-safe; nothing blocks.
 */
@ProviderType
public interface LinkQueues {

    /**
     * What a grant says of its queue.
     *
     * @param queue the link's name and limits. Its filters are the topics that may be queued, with the prefix and without a tenant. With none,
     *     the queue accepts nothing, but keeps its messages and its interest
     * @param prefix what the link's topics begin with on this side; the interest follows a change of it
     * @param followsBroker whether the broker's policy for full queues applies instead of that of {@code queue}
     * @param tenant the name of the link's tenant, or an empty string for none; absent if it may have any
     */
    record Grant(FeedSettings queue, String prefix, boolean followsBroker, Optional<String> tenant) {
        /** Whether a session of this link is in the right tenant. Any other has the queue of a removed grant. */
        public boolean covers(String clientId) {
            Tenant actual = Tenant.of(clientId);
            return tenant.isEmpty() || tenant.get().equals(actual == null ? "" : actual.name());
        }
    }

    /**
     * The queue of an accepted link.
     *
     * @param clientId mounted
     * @param node the node that owns it
     * @param isConnected whether the link is connected, to whatever node
     * @param queue present only on that node, unless the queue is being recovered. It includes the messages in flight
     */
    record Status(String clientId, long node, boolean isConnected, Optional<Feed.Queue> queue) {}

    /**
     * Replaces what this node knows of the configuration; it stays in effect while the plug-in is stopped. The queue of any other grant accepts
     * no more messages, and ends when it is empty.
     *
     * @param disabledLinks the dialed links that are configured but do not run. Their feeds keep their interest when they are retired
     */
    void configure(Collection<Grant> grants, Set<String> disabledLinks);

    /** Completes when the queues that this node owns follow its grants, and all nodes know their new routes. Fails after about 4 s. */
    CompletionStage<Void> whenApplied();

    /** The queue of a grant, on whatever node; empty if its link has never connected. Of several tenants, that which connected last. */
    CompletionStage<Optional<Status>> status(String name);

    /**
     * Deletes the messages of a grant's queue if this node owns it, except those in flight on an open connection.
     *
     * @return completes with their number; fails with an {@link IllegalStateException} while the queue is being recovered
     */
    CompletionStage<Long> purge(String name);

    /**
     * Whether the session with a mounted client id has messages of a removed grant. No site may connect to it until they are purged or
     * {@linkplain #release released}.
     */
    boolean isHeld(String clientId);

    /** Lets a grant have the messages of a removed one with its name, if this node owns them. */
    CompletionStage<Void> release(String name);

    /** The part that this node owns of the queue of a disabled link or grant. */
    CompletionStage<Feed.Queue> disabledQueue(String name, boolean isGrant);

    /** As {@link #purge}, for a disabled link or grant. */
    CompletionStage<Long> purgeDisabled(String name, boolean isGrant);
}

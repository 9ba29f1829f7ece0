package org.rmqtt.api.broker;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.osgi.annotation.versioning.ProviderType;
import org.rmqtt.api.feed.DynamicFeed;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.Publisher;
import org.rmqtt.api.feed.RemovedFeed;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.link.LinkQueues;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Will;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.throttle.ThrottleReporter;
import org.rmqtt.api.throttle.ThrottledClient;

/** The running broker of this node. Thread-safe; nothing blocks. */
@ProviderType
public interface BrokerRuntime {
    /** The id of this node, at least 1. */
    long nodeId();

    /**
     * Publishes a message as if a client had, without asking authorisers. Interceptors see it only if its origin is an operator or its
     * topic is below {@code $SYS}. An operator's message may have a {@code $delayed} topic.
     *
     * @return completes with whether anybody subscribes to it, once it is on its way to all of them in order. An operator's
     *     message with QoS 1 or 2 or with RETAIN completes when it is durable. Fails with an {@link IllegalStateException} if an
     *     interceptor rejects it, or if it cannot be delayed or persisted
     */
    CompletionStage<Boolean> publish(Message message);

    /**
     * Opens a way to publish with acknowledgements and back-pressure.
     *
     * @param name what operators see among the clients; begin it with the name of the plug-in
     */
    Publisher publisher(String name);

    /**
     * Opens a feed. One that is opened while the node starts is subscribed before the listeners open.
     *
     * @param reader called on a loop, one call at a time; it must not block
     * @throws IllegalStateException if a feed of that name is open on this node
     */
    Feed feed(FeedSettings settings, Consumer<Feed.Batch> reader);

    /** As {@link #feed}, for a feed whose filters can change. Those of the settings are ignored, except that they restrict the filters of a site link. */
    DynamicFeed dynamicFeed(FeedSettings settings, Consumer<Feed.Batch> reader);

    /** Reports all subscriptions, and then their changes, until the result is closed. */
    RouteListener.Registration watchRoutes(RouteListener listener);

    /**
     * Sends a message to one client, on whatever node, without a subscription. No other client and no interceptor sees it. The client
     * id and the topic are mounted. Calls of one thread stay in order.
     */
    void send(String clientId, Message message);

    /**
     * The feeds whose names begin so, and which no node has open, take no more messages. What they have waits for a reader
     * until it is too old.
     */
    void retireFeeds(String prefix);

    /**
     * The same, and records as removed those that are not configured. Their backlog is {@linkplain #removedFeeds listed}, and a later feed with
     * the same name gets it as {@linkplain Feed.Batch#isInherited inherited}.
     *
     * @param configured the names without the prefix, including those of disabled feeds. The dead letters of a feed count as that feed
     */
    void retireFeeds(String prefix, Set<String> configured);

    /** The backlogs of removed feeds that this node owns. That of a removed grant has the name of its link's feed. */
    CompletionStage<List<RemovedFeed>> removedFeeds();

    /**
     * Deletes the queues that this node owns of a feed or a removed grant, unless the feed is open here.
     *
     * @return completes with the number of deleted messages; fails like {@link #kick}
     */
    CompletionStage<Long> deleteFeed(String name);

    /**
     * Completes when this node routes messages as the open feeds with this prefix say, and none to the retired ones. Fails after about 4 s.
     *
     * @param retired the names of the feeds that this node has just closed and {@linkplain #retireFeeds retired}
     * @param isOnAllNodes whether all nodes make the same change, so that no other node is going to open the retired feeds
     */
    CompletionStage<Void> whenFeedsApplied(String prefix, Set<String> retired, boolean isOnAllNodes);

    /** The queues of site links. */
    LinkQueues linkQueues();

    /** The retained messages, as links between sites compare them. */
    RetainedState retainedState();

    /** What a queue plug-in builds on. */
    WorkQueues workQueues();

    /**
     * Sessions of this node for which a test holds, in no order.
     *
     * @param wanted the test; it runs on session loops, so it must be quick
     * @param limit how many at most
     */
    CompletionStage<List<ClientView>> clients(Predicate<ClientView> wanted, int limit);

    /** One session of this node. */
    CompletionStage<Optional<ClientView>> client(String clientId);

    /**
     * Lists the messages of a session of this node, or of the queue of a feed, without consuming them. Paging lists each message that stays in the
     * session exactly once, whatever is delivered meanwhile. The cost of a page does not depend on its place in the queue.
     *
     * @param cursor empty for the first page, or {@link MessagePage#next}
     * @param limit how many messages at most, from 1 to {@link MessagePage#MAX_ITEMS}
     * @return completes on a loop; empty if this node has no such session. Fails with an {@link IllegalArgumentException} for a malformed cursor.
     *     Fails with an {@link IllegalStateException} if the cursor is from before a restart or move of the session, or if the messages cannot be
     *     read now. A storage that stops during the call may never complete it, so use a timeout
     */
    default CompletionStage<Optional<MessagePage>> browse(String clientId, String cursor, int limit) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException());
    }

    /**
     * Closes a client's connection with Administrative action (0x98) and ends its session, on whatever node of the cluster.
     *
     * @return completes with whether there was such a session, once this node knows that it has ended; fails if the log of
     *     commands does not take it now, and with an {@link UnsupportedOperationException} for the queue of a configured link
     */
    CompletionStage<Boolean> kick(String clientId);

    /** The node that owns the session of a client, on whatever node of the cluster it is; 0 if there is no session. */
    CompletionStage<Long> owner(String clientId);

    /**
     * Subscribes a session of this node on behalf of its client. Interceptors are asked, and so are authorisers: at once if the client
     * is connected, and else when it resumes its session.
     *
     * @param filter as the client would write it
     * @return completes with what a SUBACK would say; Topic Filter invalid (0x8F) if it is none, and No subscription existed
     *     (0x11) if this node has no such session
     */
    CompletionStage<ReasonCode> subscribe(String clientId, String filter, QoS qos);

    /** Ends a subscription of a session of this node; completes with whether there was one. */
    CompletionStage<Boolean> unsubscribe(String clientId, String filter);

    /**
     * Retained messages of this node whose topics match a filter, by topic, from an offset on, at most so many. Looks at all
     * that match and remembers as many as the offset and the limit together, so ask on a thread that has the time. Blocks
     * while it reads messages that are only on disk; {@link #scanRetained} does not.
     *
     * @throws IllegalStateException if messages must be read, and the storage is unavailable, they do not fit in memory, or the caller
     *     is an event loop
     */
    List<Message> retained(String filter, int offset, int limit);

    /**
     * Streams the same messages to a sink, with few of them in memory at a time.
     *
     * @param sink returns whether it wants more; it may run on a thread of the storage, and must not block
     * @return completes with whether further messages match; fails if messages must be read and the storage is unavailable
     */
    default CompletionStage<Boolean> scanRetained(String filter, int offset, int limit, Predicate<Message> sink) {
        List<Message> found = retained(filter, offset, limit == Integer.MAX_VALUE ? limit : limit + 1);
        int passed = 0;
        boolean wantsMore = true;
        while (wantsMore && passed < Math.min(limit, found.size())) {
            wantsMore = sink.test(found.get(passed++));
        }
        return CompletableFuture.completedFuture(passed < found.size());
    }

    /** Counts the largest owners of each shared store of this node. It scans all sessions and retained topics in the background. */
    default CompletionStage<List<SpaceView>> space() {
        return CompletableFuture.completedFuture(List.of());
    }

    /**
     * Deletes the sessions or delayed messages that an owner has on this node, or its retained messages on all nodes. Internal sessions stay.
     *
     * @param offlineOnly whether the sessions of connected clients stay
     * @param progress gets the number of deleted items after each batch; it must not block
     */
    default CompletionStage<Void> deleteOwned(SpaceOwner owner, boolean offlineOnly, IntConsumer progress) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException());
    }

    /** The tenants that have a session or a retained message on this node, by name. */
    default List<TenantView> tenants() {
        return List.of();
    }

    /** Removes a retained message, on all nodes of the cluster, without telling subscribers; whether there was one. */
    boolean removeRetained(String topic);

    /** As {@link #removeRetained}, but completes when the deletion is durable. It fails as an operator's {@link #publish} does. */
    default CompletionStage<Boolean> deleteRetained(String topic) {
        return CompletableFuture.completedFuture(removeRetained(topic));
    }

    /**
     * Subscriptions of all nodes for which a test holds, as this node knows them, by filter and client. They are looked at
     * some thousands at a time, so that commands are applied in between.
     *
     * @param wanted the test; one thread at a time calls it, and nothing is applied meanwhile, so it must be quick; it may
     *     remember what it has seen
     * @param limit how many at most; which ones is not said if there are more
     */
    CompletionStage<List<RouteView>> routes(Predicate<RouteView> wanted, int limit);

    /** The subscriptions of one client, on whatever node it is, by filter. */
    CompletionStage<List<RouteView>> subscriptions(String clientId);

    /** The wills of those clients that have one, on whatever node of the cluster they are. */
    CompletionStage<Map<String, Will>> wills(Collection<String> clientIds);

    /** The cluster as this node sees it. */
    CompletionStage<ClusterView> cluster();

    /** Which zones the cluster could lose now. */
    default CompletionStage<ZoneReport> zones() {
        return CompletableFuture.completedFuture(ZoneReport.NONE);
    }

    /** Whether the update to this release is finalized. */
    default CompletionStage<UpdateView> update() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException());
    }

    /**
     * Finalizes the update to this release, for the whole cluster. It cannot be rolled back afterwards.
     *
     * @return completes when the decision is persisted; fails with an {@link IllegalStateException} that names the obstacle
     */
    default CompletionStage<UpdateView> finalizeUpdate() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException());
    }

    /**
     * Ends the persistent sessions of which only these nodes have copies. Whoever says so knows that they never come back.
     *
     * @return completes with how many sessions there were; fails with an {@link IllegalArgumentException} if sessions have no
     *     copies or one of the nodes is up, and with an {@link IllegalStateException} if the log does not take it now
     */
    CompletionStage<Integer> giveUp(Collection<Long> nodes);

    /** The streams between this node and each other one that is up, by id; empty without a cluster. */
    CompletionStage<List<StreamView>> streams();

    /** The counters of this node by RMQTT's names, such as {@code messages.publish}; in their order. */
    Map<String, Long> counters();

    /**
     * The statistics of this node by RMQTT's names, such as {@code sessions.count} and {@code sessions.max}, in their order.
     * A maximum is the highest value that was seen, every five seconds or when somebody asked.
     */
    Map<String, Long> gauges();

    /**
     * How long things took on this node, in seconds and from samples: {@code delivery_latency} from the arrival of a message
     * at a node of the cluster to the first sending to a client, by the clocks of both; {@code delivery_after_absence} the same
     * of messages that have waited for a client without a connection, each one; {@code commit_latency} from a command
     * to its reply; {@code forward_latency} from a frame to another node to its acknowledgement. And how many messages a
     * session's queue held, in {@code session_queue_length}: looked at whenever a message had to wait for its client, with
     * that message.
     */
    Map<String, HistogramView> histograms();

    /** Of the clients that have lost a message on this node since some time, those that have lost most, in that order. */
    CompletionStage<List<DropView>> drops(long sinceMillis, int limit);

    /** What one client has lost on this node, also in recent sessions that have ended; empty if nothing. */
    CompletionStage<Optional<DropView>> drops(String clientId);

    /** The delayed messages of this node, in no order. It completes on a loop: sort them elsewhere. */
    CompletionStage<List<DelayedView>> delayed();

    /** Where a message of a client would go, as far as plug-ins can tell from its topic. Nothing is published. */
    CompletionStage<Destination> destination(ClientInfo client, String topic);

    /** The errors and slow calls of plug-ins on this node, and its event loops that are stuck. */
    PluginMonitor pluginMonitor();

    /** Where a plug-in reports the clients that it slows down. */
    default ThrottleReporter throttleReporter() {
        return ThrottleReporter.NONE;
    }

    /** The clients that this node has slowed down repeatedly in the last ten minutes, worst first; at most 256 per reason. */
    default List<ThrottledClient> throttledClients() {
        return List.of();
    }
}

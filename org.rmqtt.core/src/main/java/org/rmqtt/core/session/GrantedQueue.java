package org.rmqtt.core.session;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.LinkQueues;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.routing.Share;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.Subscription;

/**
 * Makes the session of an accepted link follow its grant, whether the link is connected or not. Its {@link FeedQueue} applies the limits.
 * Confined to the session's loop.
 */
public final class GrantedQueue {

    private static final int FILTERS_PER_COMMAND = 256;
    private static final SubscriptionOptions NOTE_OPTIONS = SubscriptionOptions.of(QoS.AT_MOST_ONCE);

    /** What the subscriptions were last adjusted to. */
    private record Adjusted(List<String> topics, String prefix, long epoch, boolean isOnline, boolean isHeld) {}

    private final Session session;
    private final FeedQueue queue;
    private final ClientQueuePolicy client;

    /** The last one that this node has seen; it stays after its removal. */
    private LinkQueues.@Nullable Grant grant;

    private boolean isRetired;

    /** Whether no grant has its name. One that has moved to another tenant still does. */
    private boolean isRemoved;

    /** Whether an operator has given the messages of a removed grant to its successor. */
    private boolean isReleased;

    private @Nullable Adjusted adjusted;
    private boolean isAdjusting;

    /** How many of its Subscribe commands some node has yet to apply. */
    private int unconfirmedCommands;

    GrantedQueue(Session session, FeedQueue queue) {
        this.session = session;
        this.queue = queue;
        this.client = new ClientQueuePolicy(session);
    }

    /** The grant of a link's session among those by name; null if it has none. */
    public static LinkQueues.@Nullable Grant grantOf(String clientId, Map<String, LinkQueues.Grant> grants) {
        LinkQueues.Grant named = grants.get(LinkIds.nameOfSession(clientId));
        return named != null && named.covers(clientId) ? named : null;
    }

    /** Takes the limits from this node's grants; returns whether they have changed. */
    boolean readGrant() {
        Map<String, LinkQueues.Grant> grants = services().registry().linkGrants();
        LinkQueues.Grant next = grants == null ? null : grantOf(session.clientId(), grants);
        isRetired = grants != null && next == null;
        isRemoved = grants != null && !grants.containsKey(LinkIds.nameOfSession(session.clientId()));
        isReleased &= !isRemoved;
        if (next == null || next.equals(grant)) {
            return false;
        }
        grant = next;
        queue.setLimits(next.queue());
        return true;
    }

    /** Applies the grant, and drops what is too old. Call it after each change of the grants, and once a second. */
    public void review() {
        assert session.loop().isInside();
        if (readGrant()) {
            queue.trim();
        }
        ClientRecord record = isRetired && grant == null ? session.record() : null;
        if (record != null) {
            // the session expiry is what a restart leaves of queue.max_age
            queue.bound(Long.MAX_VALUE, Duration.ofSeconds(record.expirySeconds()));
        }
        session.outbound().drain();
    }

    /** See {@link LinkQueues#isHeld}. */
    public static boolean isHeld(@Nullable ClientRecord client) {
        return client != null && client.options(LinkInterest.REMOVED_GRANT) != null;
    }

    /** See {@link LinkQueues#release}. */
    public void release() {
        isReleased = !isRemoved;
    }

    private boolean shouldBeHeld() {
        boolean staysHeld = !isReleased && !session.isOnline() && isHeld(session.record());
        return (isRemoved || staysHeld) && queue.view().messages() > 0;
    }

    /** Whether its grant was removed, and it has nothing left to deliver. */
    public boolean isFinished() {
        return isRetired && !session.isOnline() && queue.view().messages() == 0;
    }

    /** Whether it gets the messages that the last reviewed grant names, from all nodes. Refusing all messages needs no quorum. */
    public boolean isApplied() {
        Adjusted target = target();
        return target == null || !accepts() || (!isAdjusting && unconfirmedCommands == 0 && target.equals(adjusted));
    }

    /** Null if the grant is not known, unless the broker rejects publishers: then nothing is dropped meanwhile. */
    @Nullable
    WhenFull whenFull() {
        WhenFull ofBroker = client.whenFull();
        if (grant == null) {
            return ofBroker == WhenFull.REJECT ? ofBroker : null;
        }
        return grant.followsBroker() ? ofBroker : grant.queue().whenFull();
    }

    private boolean accepts() {
        return !isRetired && (grant == null || !grant.queue().filters().isEmpty());
    }

    boolean wants(Message message, @Nullable Share share) {
        return accepts() && client.wants(message, share);
    }

    @Nullable
    Message shown(Message message) {
        return client.shown(message);
    }

    /** Null while this node knows no grants. */
    private @Nullable Adjusted target() {
        if (grant == null && !isRetired) {
            return null;
        }
        List<String> topics = grant == null || isRetired
                ? List.of()
                : grant.queue().filters().stream()
                        .map(this::mount)
                        .filter(Objects::nonNull)
                        .sorted()
                        .toList();
        return new Adjusted(
                topics, grant == null ? "" : grant.prefix(), session.epoch(), session.isOnline(), shouldBeHeld());
    }

    private @Nullable String mount(String topic) {
        Tenant tenant = session.tenant();
        return tenant == null ? topic : tenant.mount(topic);
    }

    /**
     * Adjusts the subscriptions if the grant or the connection has changed. After a refused command, the next call tries again.
     *
     * @param reader passes the session's subscriptions to its argument, on the session's loop; null if they cannot be read
     */
    public void adjustInterest(Consumer<Consumer<@Nullable Map<String, SubscriptionOptions>>> reader) {
        Adjusted target = target();
        if (isAdjusting || target == null || target.equals(adjusted)) {
            return;
        }
        isAdjusting = true;
        reader.accept(present -> {
            if (present == null || session.isEnded() || !target.equals(target())) {
                isAdjusting = false;
                return;
            }
            Map<String, SubscriptionOptions> wanted = wanted(present, target);
            submit(
                    target,
                    wanted.entrySet().stream()
                            .filter(each -> !present.containsKey(each.getKey()))
                            .flatMap(each -> TopicFilter.parse(each.getKey()).stream()
                                    .map(filter -> new Command.Filter(filter, each.getValue())))
                            .toList(),
                    present.keySet().stream()
                            .filter(text -> !wanted.containsKey(text))
                            .toList());
        });
    }

    private Map<String, SubscriptionOptions> wanted(Map<String, SubscriptionOptions> present, Adjusted target) {
        Map<String, SubscriptionOptions> interest = new LinkedHashMap<>(present);
        // an interceptor may have moved a filter out of the link's topics
        Map<String, SubscriptionOptions> rewritten = new HashMap<>();
        if (!target.topics().isEmpty()) {
            present.keySet().stream()
                    .filter(text -> text.startsWith(Subscription.NOTE))
                    .flatMap(note -> RewrittenFilters.filterOfNote(note).stream())
                    .filter(present::containsKey)
                    .forEach(filter -> rewritten.put(filter, present.get(filter)));
            interest.keySet().removeAll(rewritten.keySet());
        }
        String root = mount("");
        String prefix = mount(target.prefix());
        if (grant != null && root != null && prefix != null) {
            interest = LinkInterest.move(interest, root, prefix, NOTE_OPTIONS);
        }
        if (target.isOnline() && !target.topics().isEmpty()) {
            // a connected site maintains its subscriptions itself
            if (adjusted != null && !adjusted.topics().equals(target.topics())) {
                // but the edit has to apply before the site has subscribed again
                Map<String, SubscriptionOptions> suspended = new LinkedHashMap<>(interest);
                suspended.keySet().removeIf(text -> !LinkInterest.isSuspended(text));
                LinkInterest.restrict(suspended, target.topics()).forEach(interest::putIfAbsent);
            }
            interest.keySet().removeIf(LinkInterest::isSuspended);
        } else {
            interest = LinkInterest.restrict(interest, target.topics());
        }
        interest.putAll(rewritten);
        if (target.isHeld()) {
            interest.put(LinkInterest.REMOVED_GRANT, NOTE_OPTIONS);
        } else {
            interest.remove(LinkInterest.REMOVED_GRANT);
        }
        return interest;
    }

    /** Subscribes first, so that there is no gap. */
    private void submit(Adjusted target, List<Command.Filter> added, List<String> removed) {
        boolean isDone = added.isEmpty() && removed.isEmpty();
        if (isDone || session.isEnded() || session.epoch() != target.epoch()) {
            adjusted = isDone ? target : null;
            isAdjusting = false;
            return;
        }
        int adds = Math.min(FILTERS_PER_COMMAND, added.size());
        int removes = adds > 0 ? 0 : Math.min(FILTERS_PER_COMMAND, removed.size());
        Command.NodeRef node = services().node();
        long number = session.nextCommandNumber();
        Command command = adds > 0
                ? new Command.Subscribe(node, session.clientId(), target.epoch(), number, added.subList(0, adds), false)
                : new Command.Unsubscribe(
                        node, session.clientId(), target.epoch(), number, removed.subList(0, removes));
        services()
                .log()
                .submit(
                        command,
                        reply -> session.loop().execute(() -> {
                            switch (reply) {
                                case CommandReply.Subscribed subscribed -> {
                                    session.setSubscriptions(subscribed.total());
                                    unconfirmedCommands++;
                                    services()
                                            .cluster()
                                            .everywhere()
                                            .whenApplied(
                                                    subscribed.index(), session.loop(), () -> unconfirmedCommands--);
                                }
                                case CommandReply.Unsubscribed unsubscribed ->
                                    session.setSubscriptions(unsubscribed.total());
                                default -> {
                                    adjusted = null;
                                    isAdjusting = false;
                                    return;
                                }
                            }
                            submit(target, added.subList(adds, added.size()), removed.subList(removes, removed.size()));
                        }));
    }

    private SessionServices services() {
        return session.context().services();
    }
}

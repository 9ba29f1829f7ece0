package org.rmqtt.bridge.mqtt;

import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Site;

/**
 * Keeps the retained messages of two-way topics equal on both brokers. After a connect the server sends its retained messages while the
 * bridge sends its queue, which would swap the values. So a local change that is still queued wins, and otherwise the server's value
 * does. The other local values are sent once the server's have arrived. Thread-safe.
 */
final class TwoWayRetained {
    /** The server's retained messages have all arrived when no new topic has come for this long. */
    private static final long QUIET_MILLIS = 1000;

    private static final long MAX_PHASE_MILLIS = 60_000;
    private static final int MAX_DELETIONS = 65_536;
    private static final int TOPIC_BITS = 1 << 20;

    private final Site site;
    private final String clientId;
    private final List<String> filters;
    private final Set<String> deleted = new HashSet<>();
    private final BitSet seen = new BitSet();

    private boolean hasSentRetained;
    private boolean isSyncing;
    private long queuedSinceMillis;
    private long startMillis;
    private long quietMillis;
    private long lastNewMillis;
    private long endMillis;

    TwoWayRetained(Site site, String clientId) {
        this.site = site;
        this.clientId = clientId;
        filters = OutRule.of(site.settings(), site.isEgress()).stream()
                .filter(OutRule::isTwoWay)
                .map(rule -> rule.route().filter())
                .toList();
        hasSentRetained = !site.settings().flag("sync_retained");
    }

    /** Call it before each connect, while the queue is paused. */
    synchronized void begin() {
        Feed.Queue queue = site.queue();
        startMillis = System.currentTimeMillis();
        // the view of the queue lags
        queuedSinceMillis = queue.messages() == 0 ? startMillis - QUIET_MILLIS : queue.oldestMillis();
        isSyncing = !filters.isEmpty();
        endMillis = Long.MAX_VALUE;
        deleted.clear();
        seen.clear();
    }

    /** The subscriptions are acknowledged. */
    synchronized void connected() {
        lastNewMillis = System.currentTimeMillis();
        quietMillis = QUIET_MILLIS + lastNewMillis - startMillis;
    }

    /**
     * Decides about a retained message that the server has sent for a local topic.
     *
     * @param taker is told whether a queued local change supersedes it, and publishes it before any deletion can be sent
     */
    synchronized void received(String topic, Consumer<Boolean> taker) {
        taker.accept(isSuperseded(topic));
    }

    private static int bit(String topic) {
        return topic.hashCode() & TOPIC_BITS - 1;
    }

    private boolean isSuperseded(String topic) {
        if (!isSyncing || filters.stream().noneMatch(filter -> Topics.matches(filter, topic))) {
            return false;
        }
        if (!seen.get(bit(topic))) {
            seen.set(bit(topic));
            lastNewMillis = System.currentTimeMillis();
        }
        return deleted.contains(topic)
                || site.retained(topic)
                        .filter(local -> !isFetched(local))
                        .filter(local -> local.createdMillis() >= queuedSinceMillis)
                        .isPresent();
    }

    private boolean isFetched(Message message) {
        return message.origin().kind() == Origin.Kind.BRIDGE
                && clientId.equals(message.origin().clientId());
    }

    /** A queued deletion leaves no local value to compare with, so the server's old value is deleted again if it came first. */
    synchronized void sent(Message message) {
        if (filters.isEmpty() || message.payload().length > 0) {
            return;
        }
        if (isSyncing && deleted.size() < MAX_DELETIONS) {
            deleted.add(message.topic());
        }
        // the server's value may have been published without being in the store yet
        boolean isRestored = message.createdMillis() <= startMillis
                && seen.get(bit(message.topic()))
                && site.retained(message.topic())
                        .map(local -> isFetched(local)
                                && local.createdMillis() >= startMillis
                                && local.createdMillis() <= endMillis)
                        .orElse(true);
        if (isRestored) {
            Inlet inlet = site.inlet();
            inlet.take(inlet.arrival(message.topic(), null, clientId), message.topic(), QoS.AT_LEAST_ONCE, true);
        }
    }

    /** Call it a few times a second while connected. */
    synchronized void check() {
        long now = System.currentTimeMillis();
        lastNewMillis = site.inlet().isBusy() ? now : lastNewMillis;
        if (isSyncing && (now - lastNewMillis > quietMillis || now - startMillis > MAX_PHASE_MILLIS)) {
            isSyncing = false;
            endMillis = now;
            deleted.clear();
            if (!hasSentRetained) {
                hasSentRetained = true;
                site.addRetained(Set.copyOf(filters));
            }
        }
    }
}

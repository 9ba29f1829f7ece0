package org.rmqtt.bridge.mqtt;

import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.rmqtt.api.feed.Feed;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.time.BrokerTime;
import org.rmqtt.bridge.Inlet;
import org.rmqtt.bridge.Parcel;
import org.rmqtt.bridge.Site;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the retained messages of two-way topics equal on both brokers. After a connect the server sends its retained messages while the
 * bridge sends its queue, which would swap the values. So a local change that is still queued wins, and otherwise the server's value
 * does. A superseded message may also be a newer one, which {@link RetainedConflicts} finds out. The other local values are sent once the
 * server's have arrived. Thread-safe.
 */
final class TwoWayRetained {
    private static final Logger LOG = LoggerFactory.getLogger(TwoWayRetained.class);

    /** The server's retained messages have all arrived when no new topic has come for this long. */
    private static final long QUIET_MILLIS = 1000;

    /** Twice the time that the view of the queue may lag. */
    private static final long QUEUE_LAG_MILLIS = 500;

    private static final long MAX_PHASE_MILLIS = 60_000;
    private static final int MAX_CHANGES = 65_536;
    private static final int TOPIC_BITS = 1 << 20;

    private final Site site;
    private final String clientId;
    private final List<String> filters;
    private final BitSet seen = new BitSet();
    private final RetainedConflicts conflicts = new RetainedConflicts();

    /** When each sent deletion was published. */
    private final Map<String, Long> deleted = new HashMap<>();

    /** The ids of the changes that this connection has sent before the other local values. */
    private final Set<String> sentChanges = new HashSet<>();

    private boolean hasSentRetained;
    private boolean isSyncing;
    private long queuedSinceMillis;
    private long startMillis;
    private long quietMillis;
    private long lastNewMillis;
    private long downloadMillis;
    private long fetchMillis;
    private long endMillis;
    private long untrackedConflicts;

    TwoWayRetained(Site site, String clientId) {
        this.site = site;
        this.clientId = clientId;
        filters = OutRule.of(site.settings(), site.isEgress()).stream()
                .filter(rule -> rule.isTwoWay() && site.options().synchronizesRetained())
                .map(rule -> rule.route().filter())
                .toList();
        hasSentRetained = !site.settings().flag("sync_retained");
    }

    /** Call it before each connect, while the queue is paused. */
    synchronized void begin() {
        Feed.Queue queue = site.queue();
        startMillis = BrokerTime.millis();
        // the view of the queue lags
        queuedSinceMillis = queue.messages() == 0 ? startMillis - QUIET_MILLIS : queue.oldestMillis();
        isSyncing = !filters.isEmpty();
        endMillis = Long.MAX_VALUE;
        deleted.clear();
        seen.clear();
        sentChanges.clear();
        conflicts.reconnected();
    }

    /** The subscriptions are acknowledged. */
    synchronized void connected() {
        lastNewMillis = BrokerTime.millis();
        downloadMillis = lastNewMillis;
        quietMillis = QUIET_MILLIS + lastNewMillis - startMillis;
    }

    /**
     * Decides about a retained message that the server has sent for a local topic.
     *
     * @param fetch asks the server for the topic's current value, or returns false if it cannot yet
     * @param taker is told whether a local change supersedes it, and publishes it before any deletion can be sent
     */
    synchronized void received(String topic, byte[] payload, BooleanSupplier fetch, Consumer<Boolean> taker) {
        if ((!isSyncing && !conflicts.isOpen(topic)) || !isTwoWay(topic)) {
            taker.accept(false);
            return;
        }
        if (!seen.get(bit(topic))) {
            seen.set(bit(topic));
            lastNewMillis = BrokerTime.millis();
        }
        Optional<Message> local = site.retained(topic);
        long changeMillis = Math.max(
                deleted.getOrDefault(topic, 0L),
                local.filter(message -> !isFetched(message))
                        .map(Message::createdMillis)
                        .filter(millis -> millis >= queuedSinceMillis)
                        .orElse(0L));
        RetainedConflicts.Verdict verdict = conflicts.received(topic, changeMillis);
        if (verdict == RetainedConflicts.Verdict.UNDECIDED && changeMillis > 0) {
            untrackedConflicts += conflicts.add(topic, changeMillis, payload.length == 0, fetch) ? 0 : 1;
            taker.accept(true);
        } else if (verdict != RetainedConflicts.Verdict.ANSWER
                || local.filter(message -> Arrays.equals(message.payload(), payload))
                        .isEmpty()) {
            taker.accept(false);
        }
    }

    private boolean isTwoWay(String topic) {
        return filters.stream().anyMatch(filter -> Topics.matches(filter, topic));
    }

    private static int bit(String topic) {
        return topic.hashCode() & TOPIC_BITS - 1;
    }

    private boolean isFetched(Message message) {
        return message.origin().kind() == Origin.Kind.BRIDGE
                && clientId.equals(message.origin().clientId());
    }

    /** Whether this is the copy of a local value that was just sent as a change. It would replace what the server has got since. */
    synchronized boolean isRepeat(Parcel parcel) {
        if (hasSentRetained) {
            return !sentChanges.isEmpty() && sentChanges.remove(parcel.id());
        }
        if (sentChanges.size() < MAX_CHANGES && isTwoWay(parcel.message().topic())) {
            sentChanges.add(parcel.id());
        }
        return false;
    }

    /** Whether a value from the server has replaced this one while it was queued. The server then must not retain it either. */
    synchronized boolean isOvertaken(Message message) {
        return message.createdMillis() <= endMillis
                && message.payload().length > 0
                && isTwoWay(message.topic())
                && site.retained(message.topic())
                        .filter(local -> isFetched(local) && local.createdMillis() > message.createdMillis())
                        .isPresent();
    }

    /** A queued deletion leaves no local value to compare with, so the server's old value is deleted again if it came first. */
    synchronized void sent(Message message) {
        conflicts.sent(message.topic(), message.createdMillis());
        if (filters.isEmpty() || message.payload().length > 0) {
            return;
        }
        if (isSyncing && deleted.size() < MAX_CHANGES) {
            deleted.put(message.topic(), message.createdMillis());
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
            delete(message.topic());
        }
    }

    private void delete(String topic) {
        Inlet inlet = site.inlet();
        inlet.take(inlet.arrival(topic, null, clientId), topic, QoS.AT_LEAST_ONCE, true);
    }

    /**
     * Call it a few times a second while connected.
     *
     * @param isDownloading whether the retained messages of the subscriptions are still in transit
     * @param isFetching whether the server has yet to acknowledge a fetch
     */
    synchronized void check(boolean isDownloading, boolean isFetching) {
        if (endMillis != Long.MAX_VALUE || filters.isEmpty()) {
            return;
        }
        long now = BrokerTime.millis();
        downloadMillis = isDownloading ? now : downloadMillis;
        fetchMillis = isFetching ? now : fetchMillis;
        lastNewMillis = isDownloading || site.inlet().isBusy() ? now : lastNewMillis;
        isSyncing &= now - lastNewMillis <= quietMillis && now - downloadMillis <= MAX_PHASE_MILLIS;
        // a rejected message can wait for as long as its entry has no other
        long pendingMillis = site.oldestPendingMillis();
        boolean isSettled = conflicts.advance(
                now,
                site.inlet().isBusy() || now - fetchMillis <= QUIET_MILLIS ? Long.MAX_VALUE : quietMillis,
                millis -> now - millis > QUEUE_LAG_MILLIS && pendingMillis > millis,
                this::delete);
        if (!isSyncing && isSettled) {
            finish(now);
        }
    }

    private void finish(long now) {
        endMillis = now;
        deleted.clear();
        conflicts.clear();
        if (untrackedConflicts > 0) {
            LOG.warn(
                    "Bridge {} kept the local value for {} retained messages without asking the server: too many topics changed on both sides",
                    site.name(),
                    untrackedConflicts);
            untrackedConflicts = 0;
        }
        if (!hasSentRetained) {
            hasSentRetained = true;
            site.addRetained(Set.copyOf(filters));
        }
    }
}

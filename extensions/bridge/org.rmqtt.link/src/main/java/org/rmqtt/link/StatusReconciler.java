package org.rmqtt.link;

import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.bridge.BridgeControl;
import org.rmqtt.api.link.LinkIds;
import org.rmqtt.api.link.LinkStatus;
import org.rmqtt.api.mqtt.Message;

/**
 * Decides which status topics this node publishes. The node that runs a link reports each change at once. Any other difference
 * between the retained message and this node's view must last a while, because either may lag, and is left to the node that wrote
 * the message unless that one is down. Not thread-safe.
 */
final class StatusReconciler {
    private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A link as this node sees it. */
    record Observed(LinkStatus status, boolean runsHere) {
        static final Observed ABSENT = new Observed(LinkStatus.DOWN, false);
        private static final Observed REMOVED = new Observed(LinkStatus.REMOVED, false);

        static Observed of(BridgeControl.View view) {
            return switch (view.state()) {
                case CONNECTED -> new Observed(LinkStatus.CONNECTED, true);
                case DOWN -> new Observed(LinkStatus.DOWN, true);
                // every node says this of a grant whose queue does not exist yet
                case CONNECTING -> new Observed(LinkStatus.DOWN, view.pauseKey().startsWith("links."));
                case PAUSED -> new Observed(LinkStatus.PAUSED, false);
                case STANDBY, DISABLED -> ABSENT;
            };
        }
    }

    private static final class Tracked {
        @Nullable
        Observed observed;

        /** What this node has published, and not yet found among the retained messages. */
        @Nullable
        LinkStatus unconfirmed;

        /** When the retained message last needed no correction, or got one. */
        long settledNanos;

        Tracked(long now) {
            settledNanos = now;
        }
    }

    private final long self;
    private final Map<String, Tracked> links = new HashMap<>();

    StatusReconciler(long self) {
        this.self = self;
    }

    /**
     * What to publish now, by link.
     *
     * @param configured each link and grant of this node
     * @param retained the messages on the status topics
     * @param nodes the nodes that are up; empty without a cluster
     */
    Map<String, LinkStatus> reconcile(
            Map<String, Observed> configured, List<Message> retained, Collection<Long> nodes, long now) {
        Map<String, Message> current = new HashMap<>();
        retained.forEach(message -> current.put(LinkStatus.nameOf(message), message));
        current.entrySet()
                .removeIf(each -> !configured.containsKey(each.getKey())
                        && !LinkIds.PLUGIN.equals(each.getValue().origin().clientId()));
        Set<String> names = new HashSet<>(configured.keySet());
        names.addAll(current.keySet());
        links.keySet().retainAll(names);
        Map<String, LinkStatus> due = new TreeMap<>();
        for (String name : names) {
            Tracked link = links.computeIfAbsent(name, any -> new Tracked(now));
            Observed observed = configured.getOrDefault(name, Observed.REMOVED);
            if (isDue(link, observed, current.get(name), nodes, now)) {
                link.unconfirmed = observed.status;
                link.settledNanos = now;
                due.put(name, observed.status);
            }
            link.observed = observed;
        }
        return due;
    }

    private boolean isDue(
            Tracked link, Observed observed, @Nullable Message current, Collection<Long> nodes, long now) {
        boolean isAlone = nodes.size() < 2;
        boolean isNews = !observed.equals(link.observed) && (observed.runsHere || isAlone);
        boolean isOwn = current != null && current.origin().nodeId() == self;
        if (current != null && observed.status.isIn(current)) {
            boolean isOvertaken = link.unconfirmed != null && link.unconfirmed != observed.status;
            link.unconfirmed = null;
            link.settledNanos = now;
            // "connected" must name the node whose failure ends it
            return isNews && (isOvertaken || (observed.status == LinkStatus.CONNECTED && !isOwn));
        }
        if (link.unconfirmed == observed.status && (current == null || isNews)) {
            // a broker that retains nothing must not repeat it
            return false;
        }
        if (isNews) {
            return true;
        }
        boolean isOfLiveNode =
                current != null && !isOwn && nodes.contains(current.origin().nodeId());
        if (isOfLiveNode && !observed.runsHere) {
            link.settledNanos = now;
            return false;
        }
        // the nodes take turns by id, so that one corrects it; a missing status is first left to the link's node
        boolean isFirst = isOwn || isAlone || observed.runsHere || (current != null && Collections.min(nodes) == self);
        long delay = isFirst
                ? SETTLE_NANOS
                : SETTLE_NANOS * (2 + nodes.stream().filter(node -> node < self).count());
        return now - link.settledNanos >= delay;
    }

    /** The links that this node has reported as connected, and must report as down before it stops. */
    List<String> reportedConnected(List<Message> retained) {
        Set<String> names = new TreeSet<>();
        retained.stream()
                .filter(message ->
                        LinkStatus.CONNECTED.isIn(message) && message.origin().nodeId() == self)
                .forEach(message -> names.add(LinkStatus.nameOf(message)));
        links.forEach((name, link) -> {
            if (link.unconfirmed == LinkStatus.CONNECTED) {
                names.add(name);
            }
        });
        return List.copyOf(names);
    }
}

package org.rmqtt.link;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.link.LinkQueues;
import org.rmqtt.bridge.settings.QueueLimits;

/** Tells the core which links are configured. A disabled one is: it keeps its queue and its interest. */
final class QueueSettings {

    private QueueSettings() {}

    static void apply(Table settings, LinkQueues queues) {
        Map<String, LinkQueues.Grant> grants = new HashMap<>();
        for (Table grant : settings.tables("grants")) {
            String name = grant.text("name");
            if (!name.isEmpty() && (grant.flag("enable") || !grants.containsKey(name))) {
                grants.put(name, of(grant));
            }
        }
        queues.configure(
                grants.values(),
                settings.tables("links").stream()
                        .filter(link -> !link.flag("enable"))
                        .map(link -> link.text("name"))
                        .collect(Collectors.toSet()));
    }

    private static LinkQueues.Grant of(Table grant) {
        TopicMapping mapping = new TopicMapping(null, grant.text("prefix"));
        Set<String> topics = grant.flag("enable")
                ? grant.texts("out").stream()
                        .map(mapping::siteToLocal)
                        .filter(Objects::nonNull)
                        .collect(Collectors.toSet())
                : Set.of();
        QueueLimits limits = QueueLimits.of(grant, "queue");
        return new LinkQueues.Grant(
                new FeedSettings(
                        grant.text("name"),
                        topics,
                        Set.of(),
                        grant.number("max_inflight"),
                        limits.maxMessages(),
                        limits.maxBytes(),
                        limits.maxAge(),
                        false,
                        grant.text("queue.when_full").equalsIgnoreCase("reject")
                                ? WhenFull.REJECT
                                : WhenFull.DROP_OLDEST),
                mapping.prefix(),
                !grant.has("queue.when_full"),
                ActiveGrant.tenantOf(grant));
    }
}

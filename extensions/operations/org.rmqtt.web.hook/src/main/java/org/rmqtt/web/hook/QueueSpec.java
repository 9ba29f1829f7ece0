package org.rmqtt.web.hook;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.rmqtt.api.feed.FeedSettings;
import org.rmqtt.api.mqtt.Topics;

/**
 * The durable queue of the {@code message_publish} rules that have the same action and URL.
 *
 * @param rule the first of them
 * @param target where the URL's events go
 */
record QueueSpec(HookRule rule, String url, Target target, FeedSettings feed) {
    /** What the name of each feed begins with. */
    static final String PREFIX = WebHook.NAME + "/";

    private static final int WINDOW = 4096;
    private static final int MAX_ACTION_CHARS = 64;

    /** {@code #} matches no topic that begins with {@code $}. */
    private static final List<String> ALL_TOPICS = List.of("#", "$tenant/#");

    /** All queues by name. */
    static Map<String, QueueSpec> of(HookSettings settings, Map<String, Target> targets) {
        Map<String, QueueSpec> specs = new LinkedHashMap<>();
        int maxMessages = settings.limits().maxMessages();
        targets.forEach((url, target) -> settings.rules().stream()
                .filter(rule ->
                        rule.event() == HookEvent.MESSAGE_PUBLISH && rule.urls().contains(url))
                .forEach(rule -> {
                    String name = name(rule.action(), url);
                    QueueSpec earlier = specs.get(name);
                    Set<String> filters = new HashSet<>(rule.topics().isEmpty() ? ALL_TOPICS : rule.topics());
                    filters.addAll(earlier == null ? Set.of() : earlier.feed.filters());
                    filters.removeIf(filter -> filter.startsWith("$share/"));
                    FeedSettings feed = new FeedSettings(
                            PREFIX + name,
                            filters,
                            Set.of(),
                            Math.min(maxMessages, Math.max(WINDOW, settings.batchSize())),
                            maxMessages,
                            Long.MAX_VALUE,
                            FeedSettings.FOREVER,
                            true);
                    specs.put(name, new QueueSpec(earlier == null ? rule : earlier.rule, url, target, feed));
                }));
        return specs;
    }

    /** It is stored. A URL may have secrets, so only its hash is part of it. */
    static String name(String action, String url) {
        String readable = action.replaceAll("[^A-Za-z0-9_-]", "_");
        return readable.substring(0, Math.min(readable.length(), MAX_ACTION_CHARS)) + "-"
                + UUID.nameUUIDFromBytes((action + " " + url).getBytes(UTF_8))
                        .toString()
                        .substring(24);
    }

    String name() {
        return feed.name().substring(PREFIX.length());
    }

    boolean collects(String topic) {
        return feed.filters().stream().anyMatch(filter -> Topics.matches(filter, topic));
    }
}

package org.rmqtt.queue;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.rmqtt.api.config.Finding;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.lease.WorkQueue;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.tenant.Tenant;

/**
 * One table of {@code [[queues]]}.
 *
 * @param topicFilter as its clients write it
 */
record QueueDefinition(
        String name,
        String topicFilter,
        Optional<Tenant> tenant,
        Optional<String> sharedGroup,
        Duration ackTimeout,
        Duration retryDelay,
        int maxDeliveries,
        int maxInflight,
        OrderBy orderBy,
        Duration blockedTimeout,
        int maxMessages,
        long maxBytes,
        WhenFull whenFull) {

    /** What consumers put before the name. */
    static final String PREFIX = "$queue/";

    enum OrderBy {
        NONE,
        TOPIC,
        CLIENTID
    }

    /**
     * Reads the plug-in's properties. It skips an unusable table, which the broker reports, so that the other queues run.
     *
     * @throws IllegalArgumentException if any is invalid
     */
    static List<QueueDefinition> read(Map<String, ?> properties) {
        KeySchema.Reading reading = KeySchema.of(QueueConfig.class).read(properties);
        return reading.usable().tables("queues").stream()
                .filter(table -> reading.findings().stream()
                        .noneMatch(finding -> finding.kind() == Finding.Kind.UNUSABLE
                                && finding.path().startsWith(table.path())))
                .map(QueueDefinition::of)
                .toList();
    }

    /** Whether {@link #read} skips a table. */
    static boolean hasUnusable(Map<String, ?> properties) {
        return KeySchema.of(QueueConfig.class).read(properties).findings().stream()
                .anyMatch(finding -> finding.kind() == Finding.Kind.UNUSABLE);
    }

    private static QueueDefinition of(Table table) {
        return new QueueDefinition(
                table.text("name"),
                table.text("topic_filter"),
                optional(table, "tenant").map(Tenant::new),
                optional(table, "shared_group"),
                table.duration("ack_timeout"),
                table.duration("retry_delay"),
                table.number("max_deliveries"),
                table.number("max_inflight"),
                OrderBy.valueOf(table.text("order_by").toUpperCase(Locale.ROOT)),
                table.duration("blocked_timeout"),
                table.number("max_messages"),
                table.size("max_size"),
                WhenFull.valueOf(table.text("when_full").toUpperCase(Locale.ROOT)));
    }

    private static Optional<String> optional(Table table, String key) {
        return Optional.of(table.text(key)).filter(text -> !text.isEmpty());
    }

    boolean isOrdered() {
        return orderBy != OrderBy.NONE;
    }

    /** What a message is ordered by. */
    String keyOf(Message message) {
        return orderBy == OrderBy.CLIENTID ? String.valueOf(message.origin().clientId()) : message.topic();
    }

    private String mountedFilter() {
        return tenant.map(owner -> owner.mount(topicFilter)).orElse(topicFilter);
    }

    WorkQueue.Settings settings() {
        return new WorkQueue.Settings(
                name, Optional.of(mountedFilter()), sharedGroup, maxMessages, maxBytes, whenFull, Long.MAX_VALUE);
    }

    /** What {@code $queue/NAME} is rewritten to. Rules and tenants thus apply to the queue's topics. */
    String rewrittenFilter() {
        return "$share/" + WorkQueues.GROUP_PREFIX + name + "/" + topicFilter;
    }

    /** The same as the routing table has it. */
    TopicFilter consumerGroup() {
        return group(WorkQueues.GROUP_PREFIX + name);
    }

    /** All groups whose members are consumers. */
    List<TopicFilter> groups() {
        return Stream.concat(Stream.of(consumerGroup()), sharedGroup.map(this::group).stream())
                .toList();
    }

    private TopicFilter group(String group) {
        return TopicFilter.parse("$share/" + group + "/" + mountedFilter()).orElseThrow();
    }
}

package org.rmqtt.queue;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.RouteView;
import org.rmqtt.api.lease.WorkQueues;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.api.tenant.Tenant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns subscriptions to {@code $share/$queue:NAME/#} and {@code $queue/NAME} into memberships of the queue's shared group. Thread-safe. */
final class Subscriptions {
    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);

    /** The core refuses it with 0x8F. */
    private static final String INVALID = "#/";

    private static final String GROUP = "$share/" + WorkQueues.GROUP_PREFIX;
    private static final int MAX_RENEWED = 10_000;
    private static final int MAX_LOGGED_CHARS = 200;
    private static final long LOG_INTERVAL_MILLIS = 10_000;

    private final Host host;
    private final Function<String, Optional<QueueDefinition>> queues;
    private final AtomicLong loggedMillis = new AtomicLong();

    Subscriptions(Host host, Function<String, Optional<QueueDefinition>> queues) {
        this.host = host;
        this.queues = queues;
    }

    /** Any filter of a client, as the core is to treat it. */
    String rewrite(ClientInfo client, String filter) {
        if (filter.startsWith(QueueDefinition.PREFIX)) {
            return orInvalid(find(tenantOf(client), filter), client, filter);
        }
        int slash = filter.startsWith(GROUP) ? filter.indexOf('/', GROUP.length()) : -1;
        if (slash < 0) {
            return filter;
        }
        String topics = filter.substring(slash + 1);
        Optional<QueueDefinition> queue =
                find(tenantOf(client), QueueDefinition.PREFIX + filter.substring(GROUP.length(), slash));
        if (queue.isEmpty() && !topics.equals("#")) {
            // the stored form of a subscription, which waits for its queue
            return filter;
        }
        return orInvalid(queue.filter(found -> matchesAll(topics, found)), client, filter);
    }

    /** Client libraries acknowledge and discard a message whose topic does not match the filter of their callback. */
    private static boolean matchesAll(String topics, QueueDefinition queue) {
        return topics.equals(queue.topicFilter())
                || (topics.equals("#") && !queue.topicFilter().startsWith("$"));
    }

    private static Optional<String> tenantOf(ClientInfo client) {
        return Optional.ofNullable(client.grant().attributes().get(Tenant.ATTRIBUTE));
    }

    private String orInvalid(Optional<QueueDefinition> queue, ClientInfo client, String filter) {
        long now = host.clock().getAsLong();
        if (queue.isEmpty() && Math.abs(now - loggedMillis.get()) >= LOG_INTERVAL_MILLIS) {
            loggedMillis.set(now);
            LOG.info(
                    "Client {} named an unknown queue, or a filter other than its topic_filter: {}",
                    client.clientId(),
                    filter.substring(0, Math.min(filter.length(), MAX_LOGGED_CHARS)));
        }
        return queue.map(QueueDefinition::rewrittenFilter).orElse(INVALID);
    }

    private Optional<QueueDefinition> find(Optional<String> tenant, String filter) {
        String[] parts = filter.substring(QueueDefinition.PREFIX.length()).split("/", 2);
        return queues.apply(parts[0])
                .filter(queue -> queue.tenant().map(Tenant::name).equals(tenant))
                .filter(queue -> parts.length == 1 || parts[1].equals(queue.topicFilter()));
    }

    /** Subscribes this node's clients again whose subscription is from a time when the plug-in was stopped, or the queue had another filter. */
    void renew() {
        BrokerRuntime runtime = host.runtime();
        long self = runtime.nodeId();
        runtime.routes(route -> route.nodeId() == self && outdated(route).isPresent(), MAX_RENEWED)
                .thenAccept(routes -> routes.forEach(route -> outdated(route).ifPresent(queue -> renew(route, queue))));
    }

    private void renew(RouteView route, QueueDefinition queue) {
        BrokerRuntime runtime = host.runtime();
        // not as $queue/NAME, since the interceptor is not registered while the plug-in starts or stops
        runtime.subscribe(route.clientId(), queue.rewrittenFilter(), QoS.AT_LEAST_ONCE)
                .thenAccept(code -> {
                    if (!code.isError() || code == ReasonCode.NOT_AUTHORIZED) {
                        runtime.unsubscribe(route.clientId(), route.text());
                    }
                });
    }

    /** The queue that a subscription is meant for, unless it reads that already. */
    private Optional<QueueDefinition> outdated(RouteView route) {
        String text = route.text();
        if (route.options().qos() == QoS.AT_MOST_ONCE || !text.contains("$queue")) {
            return Optional.empty();
        }
        Optional<Tenant> tenant = Optional.ofNullable(Tenant.of(route.clientId()));
        if (text.startsWith(GROUP)) {
            return find(
                            tenant.map(Tenant::name),
                            QueueDefinition.PREFIX + text.substring(GROUP.length(), text.indexOf('/', GROUP.length())))
                    .filter(queue -> !queue.consumerGroup().text().equals(text));
        }
        return (tenant.isEmpty() ? Optional.of(text) : tenant.map(owner -> owner.local(text)))
                .filter(local -> local.startsWith(QueueDefinition.PREFIX))
                .flatMap(local -> find(tenant.map(Tenant::name), local));
    }
}

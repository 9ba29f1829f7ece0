package org.rmqtt.core.broker;

import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.osgi.service.metatype.annotations.Option;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.Takes;
import org.rmqtt.core.delivery.SharedStrategy;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** How shared groups choose; RMQTT's plug-in {@code rmqtt-shared-subscription}. All keys are live. */
@Component(
        name = "org.rmqtt.shared.subscription",
        service = {},
        immediate = true)
@Designate(ocd = SharedSubscriptionComponent.Config.class)
public final class SharedSubscriptionComponent {
    private static final Logger LOG = LoggerFactory.getLogger(SharedSubscriptionComponent.class);

    /** RMQTT's keys of {@code rmqtt-shared-subscription.toml}. */
    @ObjectClassDefinition(
            name = "RMQTT shared subscriptions",
            description = "Load balancing in shared subscription groups. Changes take effect immediately.")
    @interface Config {
        /** The strategy. */
        @AttributeDefinition(
                name = "Strategy",
                description =
                        "How a shared subscription group selects the member that receives a message."
                                + " Connected members are preferred. The random, round-robin and local strategies skip members whose queues are full.",
                options = {
                    @Option(label = "random", value = "random"),
                    @Option(label = "round_robin", value = "round_robin"),
                    @Option(label = "round_robin_per_group", value = "round_robin_per_group"),
                    @Option(label = "sticky", value = "sticky"),
                    @Option(label = "local", value = "local"),
                    @Option(label = "hash_clientid", value = "hash_clientid"),
                    @Option(label = "hash_topic", value = "hash_topic")
                })
        @Takes(
                words = {
                    "random",
                    "round_robin",
                    "round_robin_per_group",
                    "sticky",
                    "local",
                    "hash_clientid",
                    "hash_topic"
                })
        String strategy() default "round_robin";

        /** How much sticky remembers. */
        @AttributeDefinition(
                name = "Sticky cache size",
                description = "How many pairs of group and publisher the `sticky` strategy caches. When the cache"
                        + " is full, it is cleared.")
        @Takes(from = "1")
        int sticky__cache__size() default SharedStrategy.STICKY_CACHE_DEFAULT;
    }

    private final Broker broker;

    /** Applies the settings to the running broker. */
    @Activate
    public SharedSubscriptionComponent(@Reference BrokerHolder holder, Map<String, Object> properties) {
        broker = holder.broker();
        modified(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            Config config = new Settings("org.rmqtt.shared.subscription").as(Config.class, properties);
            broker.nodeDelivery()
                    .setPicker(new SharedStrategy(
                            broker.env(), SharedStrategy.Kind.of(config.strategy()), config.sticky__cache__size()));
        } catch (IllegalArgumentException e) {
            LOG.error(
                    "Invalid shared subscription settings; the previous settings remain in effect: {}", e.getMessage());
        }
    }
}

package org.rmqtt.core.broker;

import java.util.Locale;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.core.delivery.DelayedMessages;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.limits.memory.StateBudget;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Limits of the whole node; RMQTT's section {@code mqtt}. All keys are live. */
@Component(
        name = "org.rmqtt.mqtt",
        service = {},
        immediate = true)
@Designate(ocd = MqttComponent.Config.class)
public final class MqttComponent {
    private static final Logger LOG = LoggerFactory.getLogger(MqttComponent.class);

    /** RMQTT's keys of the section {@code mqtt}. */
    @ObjectClassDefinition(
            name = "RMQTT MQTT limits",
            description = "Node-wide limits. Changes take effect immediately.")
    @interface Config {
        /** How many delayed messages. */
        @AttributeDefinition(
                name = "Maximum delayed messages",
                description = "The maximum number of pending `$delayed` messages. By default, only memory and the"
                        + " journal limit them.")
        @Takes(from = "0")
        int delayed__publish__max() default DelayedMessages.MAX_DEFAULT;

        /** What happens to more. */
        @AttributeDefinition(
                name = "Publish excess delayed messages immediately",
                description = "If true, a delayed message over the limit is published immediately. If false, it is"
                        + " refused with 0x97 (Quota exceeded), or an MQTT 3 publisher is paused.")
        @Takes
        boolean delayed__publish__immediate() default false;

        /** How many sessions. */
        @AttributeDefinition(
                name = "Maximum sessions",
                description = "The maximum number of sessions on this node. A further CONNECT is refused with 0x97"
                        + " (Quota exceeded). 0 means no limit.")
        @Takes(from = "0")
        int max__sessions() default 0;

        /** Whether offline sessions get QoS 0. */
        @AttributeDefinition(
                name = "Queue QoS 0 messages",
                description = "Whether QoS 0 messages are queued for offline clients.")
        @Takes
        boolean mqueue__store__qos0() default true;

        /** How many bytes a session may queue. */
        @AttributeDefinition(
                name = "Maximum size of a session's queue",
                description =
                        "A client's queue is full when its topics and payloads reach this size, in memory or on disk."
                                + " Messages in flight do not count. 0 means no limit.")
        @Takes(value = Takes.Form.SIZE, from = "0", to = "1000000GB")
        String max__mqueue__bytes() default "0";

        /** What a full session does. */
        @AttributeDefinition(
                name = "When a session's queue is full",
                description =
                        "What happens to a QoS 1 or 2 message for a session that has reached `max_mqueue_len` or `max_mqueue_bytes`."
                                + " `drop_oldest` drops the oldest message. `reject` refuses the publisher with 0x97 (Quota exceeded),"
                                + " or pauses an MQTT 3 publisher.")
        @Takes(words = {"drop_oldest", "reject"})
        String mqueue__when__full() default "drop_oldest";

        /** Which sessions a full store evicts. */
        @AttributeDefinition(
                name = "Session expiry in a full store",
                description =
                        "While the journal or the memory for client state is more than 85 % full, the sessions that have"
                                + " been offline longest expire early, but none that has been offline for less than this."
                                + " 0 turns this off.")
        @Takes(value = Takes.Form.DURATION, from = "0s", to = "3650d")
        String store__full_session__expiry__interval() default "0";

        /** How large a will. */
        @AttributeDefinition(
                name = "Maximum will size",
                description = "The maximum size of a will message, including its topic and properties. Every node"
                        + " of a cluster stores the will, and it is part of a Raft log command. A CONNECT with a"
                        + " larger will is refused with 0x95 (Packet too large; 3 in MQTT 3).")
        @Takes(value = Takes.Form.SIZE, from = "64", to = "3MB")
        String max__will__size() default "128KB";

        /** How much memory. */
        @AttributeDefinition(
                name = "Memory limit for messages",
                description = "The percentage of the maximum heap, less 32 MB for the broker itself, that messages"
                        + " may use. It covers queued, retained, delayed and in-flight messages. Messages over"
                        + " the limit are dropped or rejected.")
        @Takes(from = "1", to = "90")
        int max__memory__percent() default MemoryBudget.DEFAULT_PERCENT;

        /** How much memory for client state. */
        @AttributeDefinition(
                name = "Memory limit for client state",
                description = "The percentage of the maximum heap, less 32 MB for the broker itself, that sessions,"
                        + " subscriptions, connections and the index of persisted messages may use. At the limit,"
                        + " new sessions and subscriptions are refused with 0x97 (Quota exceeded). Above 50, a node"
                        + " may be unable to restart with the same heap.")
        @Takes(from = "1", to = "85")
        int max__state__percent() default StateBudget.DEFAULT_PERCENT;
    }

    private final Broker broker;

    /** Applies the settings to the running broker. */
    @Activate
    public MqttComponent(@Reference BrokerHolder holder, Map<String, Object> properties) {
        broker = holder.broker();
        modified(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            Config config = new Settings("org.rmqtt.mqtt").as(Config.class, properties);
            broker.delayed().configure(config.delayed__publish__max(), config.delayed__publish__immediate());
            broker.memory().setLimit(MemoryBudget.heapShare(broker.env(), config.max__memory__percent()));
            broker.memory().state().setPercent(config.max__state__percent());
            broker.limits().setMaxSessions(config.max__sessions());
            broker.registry().setMaxQueueBytes(ConfigValues.parseSize(config.max__mqueue__bytes()));
            broker.registry().setStoresQos0(config.mqueue__store__qos0());
            broker.registry()
                    .setWhenFull(WhenFull.valueOf(config.mqueue__when__full().toUpperCase(Locale.ROOT)));
            broker.eviction().setMinOffline(ConfigValues.parseDuration(config.store__full_session__expiry__interval()));
            broker.limits().setMaxWillBytes((int) ConfigValues.parseSize(config.max__will__size()));
        } catch (IllegalArgumentException e) {
            LOG.error("Invalid MQTT limits; the previous settings remain in effect: {}", e.getMessage());
        }
    }
}

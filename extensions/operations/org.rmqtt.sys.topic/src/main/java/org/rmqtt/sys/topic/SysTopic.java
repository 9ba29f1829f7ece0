package org.rmqtt.sys.topic;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.event.BrokerEvent;
import org.rmqtt.api.event.BrokerListener;
import org.rmqtt.api.event.EventFields;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.time.BrokerTime;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * RMQTT's plug-in {@code rmqtt-sys-topic}: publishes the figures of this node every now and then, and what happens to clients
 * and sessions when it happens, to topics below {@code $SYS/brokers/<node>/}. They are routed as any message, so they are
 * seen on every node of a cluster.
 */
@Component(
        name = "org.rmqtt.sys.topic",
        immediate = true,
        service = {BrokerListener.class, PluginFigures.class},
        property = {
            BrokerListener.TYPES + "=ClientConnected",
            BrokerListener.TYPES + "=ClientDisconnected",
            BrokerListener.TYPES + "=SessionCreated",
            BrokerListener.TYPES + "=SessionTerminated",
            BrokerListener.TYPES + "=SessionSubscribed",
            BrokerListener.TYPES + "=SessionUnsubscribed",
            // a shutdown or a failover reports all clients of a node at once
            BrokerListener.QUEUE_MAX_EVENTS + ":Integer=100000"
        })
@Designate(ocd = SysTopic.Config.class)
public final class SysTopic implements BrokerListener, PluginFigures {
    private static final Logger LOG = LoggerFactory.getLogger(SysTopic.class);

    /** RMQTT's keys of {@code rmqtt-sys-topic.toml}. */
    @ObjectClassDefinition(
            name = "RMQTT $SYS topics",
            description = "Publishes metrics and events to $SYS topics. Changes take effect immediately.")
    public @interface Config {
        /** At which QoS. */
        @AttributeDefinition(name = "QoS", description = "The QoS of `$SYS` messages.")
        @Takes(from = "0", to = "2")
        int publish__qos() default 1;

        /** How often. */
        @AttributeDefinition(name = "Metrics interval", description = "How often metrics are published.")
        @Takes(value = Takes.Form.DURATION, from = "1s", to = "1d")
        String publish__interval() default "1m";

        /** How long they live. */
        @AttributeDefinition(
                name = "Message expiry",
                description = "How long a `$SYS` message stays queued for an offline client. 0 means that it never"
                        + " expires.")
        @Takes(value = Takes.Form.DURATION, from = "0", to = "49640d")
        String message__expiry__interval() default "0";

        /** Whose topics. */
        @AttributeDefinition(
                name = "Topic names",
                description = "`rmqtt` publishes metrics and events below `$SYS/brokers/<node>/`. `mosquitto` publishes"
                        + " retained metrics below `$SYS/broker/`, and is meant for a standalone node.")
        @Takes(words = {"rmqtt", "mosquitto", "both"})
        String topic__names() default "rmqtt";
    }

    private final BrokerRuntime runtime;
    private final Gson gson = new GsonBuilder().disableHtmlEscaping().create();
    private final LongAdder published = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "rmqtt-sys-topic");
        thread.setDaemon(true);
        return thread;
    });
    private final long startNanos = System.nanoTime();

    /** Confined to the timer, as is the next field. */
    private final MosquittoMetrics mosquitto;

    /** The last payload of each of Mosquitto's topics. */
    private final Map<String, String> retained = new HashMap<>();

    private ScheduledFuture<?> figures;
    private volatile Wanted wanted;

    private record Wanted(QoS qos, Duration interval, long expirySeconds, String names) {}

    /** Publishes from now on. */
    @Activate
    public SysTopic(BundleContext context, @Reference BrokerRuntime runtime, Map<String, Object> properties) {
        this(Host.version(context), runtime, properties);
    }

    SysTopic(String version, BrokerRuntime runtime, Map<String, Object> properties) {
        this.mosquitto = new MosquittoMetrics(version);
        this.runtime = runtime;
        apply(wanted(properties));
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            apply(wanted(properties));
        } catch (IllegalArgumentException e) {
            LOG.error("{}; the previous settings remain in effect", e.getMessage());
        }
    }

    private static Wanted wanted(Map<String, Object> properties) {
        Config config = new Settings("org.rmqtt.sys.topic").as(Config.class, properties);
        long expiry =
                ConfigValues.parseDuration(config.message__expiry__interval()).toSeconds();
        return new Wanted(
                QoS.of(config.publish__qos()),
                ConfigValues.parseDuration(config.publish__interval()),
                expiry == 0 ? MessageProperties.NO_EXPIRY : expiry,
                config.topic__names());
    }

    private synchronized void apply(Wanted now) {
        wanted = now;
        if (figures != null) {
            figures.cancel(false);
        }
        long nanos = now.interval().toNanos();
        // health checks expect Mosquitto's topics as soon as the listeners are open
        timer.execute(this::publishMosquittoMetrics);
        figures = timer.scheduleAtFixedRate(this::publishFigures, nanos, nanos, TimeUnit.NANOSECONDS);
        LOG.info(
                "Publishing metrics to $SYS topics every {} s, QoS {}",
                now.interval().toSeconds(),
                now.qos().value());
    }

    @Deactivate
    void deactivate() {
        timer.shutdownNow();
        LOG.info("Stopped publishing to $SYS topics after {} messages", published.sum());
    }

    private void publishFigures() {
        publish("stats", runtime.gauges());
        publish("metrics", runtime.counters());
        publishMosquittoMetrics();
    }

    /** Publishes the values that have changed, or deletes them all once they are switched off. */
    private void publishMosquittoMetrics() {
        if (wanted.names().equals("rmqtt")) {
            retained.keySet().removeIf(topic -> send("$SYS/broker/" + topic, "", true));
            return;
        }
        Runtime jvm = Runtime.getRuntime();
        long uptimeMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
        mosquitto
                .sample(runtime.counters(), runtime.gauges(), uptimeMillis, jvm.totalMemory() - jvm.freeMemory())
                .forEach((topic, value) -> {
                    if (!value.equals(retained.get(topic)) && send("$SYS/broker/" + topic, value, true)) {
                        retained.put(topic, value);
                    }
                });
    }

    @Override
    public void onEvent(BrokerEvent event) {
        Map<String, Object> fields = EventFields.of(runtime.nodeId(), event);
        fields.put("time", EventFields.time(event));
        publish(place(event) + named(event.clientId()) + what(event), fields);
    }

    private static String place(BrokerEvent event) {
        boolean ofConnection =
                event instanceof BrokerEvent.ClientConnected || event instanceof BrokerEvent.ClientDisconnected;
        return ofConnection ? "clients/" : "session/";
    }

    private static String what(BrokerEvent event) {
        return switch (event) {
            case BrokerEvent.ClientConnected _ -> "/connected";
            case BrokerEvent.ClientDisconnected _ -> "/disconnected";
            case BrokerEvent.SessionCreated _ -> "/created";
            case BrokerEvent.SessionTerminated _ -> "/terminated";
            case BrokerEvent.SessionSubscribed _ -> "/subscribed";
            case BrokerEvent.SessionUnsubscribed _ -> "/unsubscribed";
            default ->
                throw new IllegalArgumentException(
                        "no $SYS topic for " + event.getClass().getSimpleName());
        };
    }

    /** A client identifier may have characters that a topic name must not have [MQTT5-3.3.2-2], or that make subscribers disconnect. */
    private static String named(String clientId) {
        return Topics.replaceControl(clientId, '_').replace('+', '_').replace('#', '_');
    }

    private void publish(String topic, Map<String, ?> payload) {
        if (!wanted.names().equals("mosquitto")) {
            send("$SYS/brokers/" + runtime.nodeId() + "/" + topic, gson.toJson(payload), false);
        }
    }

    /** Waits until the message is on its way, so that events do not come faster than they can be routed. */
    private boolean send(String topic, String payload, boolean retain) {
        Wanted now = wanted;
        try {
            // a long client identifier may make the topic longer than MQTT allows
            Message message = new Message(
                    topic,
                    payload.getBytes(StandardCharsets.UTF_8),
                    now.qos(),
                    retain,
                    retain ? MessageProperties.NONE : MessageProperties.NONE.withExpiry(now.expirySeconds()),
                    new Origin(Origin.Kind.SYSTEM, runtime.nodeId(), "system", null, null),
                    BrokerTime.millis());
            runtime.publish(message).toCompletableFuture().join();
            published.increment();
            return true;
        } catch (CompletionException | RejectedExecutionException | IllegalArgumentException e) {
            failed.increment();
            LOG.debug("Failed to publish to {}", topic, e);
            return false;
        }
    }

    @Override
    public String plugin() {
        return "rmqtt-sys-topic";
    }

    @Override
    public Map<String, Long> counters() {
        return Map.of("systopic.published", published.sum(), "systopic.failed", failed.sum());
    }
}

package org.rmqtt.sparkplug;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.LongAdder;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.Designate;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.plugin.Readiness;
import org.rmqtt.api.security.ClientInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code rmqtt-sparkplug}. Its interceptor has the lowest ranking, so that it sees topics after they are rewritten. */
@Component(
        name = Sparkplug.PID,
        immediate = true,
        service = {PublishInterceptor.class, PluginFigures.class, Readiness.class},
        property = "service.ranking:Integer=" + Integer.MIN_VALUE)
@Designate(ocd = SparkplugConfig.class)
public final class Sparkplug implements PublishInterceptor, PluginFigures, Readiness {
    static final String PID = "org.rmqtt.sparkplug";
    static final String NAME = "rmqtt-sparkplug";

    private static final Logger LOG = LoggerFactory.getLogger(Sparkplug.class);
    private static final String NODE_DEATHS = "spBv1.0/+/NDEATH/+";
    private static final Interception READ_ONLY =
            Interception.refuse(ReasonCode.NOT_AUTHORIZED, "only the broker publishes Sparkplug certificates");

    private final BirthCertificates births;
    private final LongAdder deathsTimestamped = new LongAdder();
    private volatile boolean replacesDeathTimestamp = true;

    /** Subscribes to births. */
    @Activate
    public Sparkplug(@Reference BrokerRuntime runtime, Map<String, Object> properties) {
        modified(properties);
        births = new BirthCertificates(runtime);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            replacesDeathTimestamp =
                    new Settings(PID).as(SparkplugConfig.class, properties).replace__death__timestamp();
            LOG.info("Applied the settings of {}: replace_death_timestamp = {}", NAME, replacesDeathTimestamp);
        } catch (IllegalArgumentException e) {
            LOG.error("Invalid settings for {}; the previous settings remain in effect: {}", NAME, e.getMessage());
        }
    }

    @Deactivate
    void deactivate() {
        births.close();
    }

    @Override
    public boolean concerns(String topic) {
        return topic.startsWith(BirthCertificates.PREFIX) || isNodeDeath(topic);
    }

    private static boolean isNodeDeath(String topic) {
        return topic.contains("/NDEATH/") && Topics.matches(NODE_DEATHS, topic);
    }

    @Override
    public Interception onPublish(ClientInfo client, Message message) {
        Origin.Kind source = message.origin().kind();
        if (message.topic().startsWith(BirthCertificates.PREFIX)) {
            boolean isFromClient = source == Origin.Kind.CUSTOM || source == Origin.Kind.LASTWILL;
            return isFromClient && !client.superuser() ? READ_ONLY : Interception.PROCEED;
        }
        // a will was encoded at CONNECT, whereas an NDEATH in a PUBLISH has the right time already
        return source == Origin.Kind.LASTWILL && replacesDeathTimestamp && isNodeDeath(message.topic())
                ? timestamped(message)
                : Interception.PROCEED;
    }

    /** [tck-id-conformance-mqtt-aware-ndeath-timestamp] */
    private Interception timestamped(Message death) {
        return PayloadTimestamp.replace(death.payload(), System.currentTimeMillis())
                .map(payload -> {
                    deathsTimestamped.increment();
                    return Interception.replace(death.withPayload(payload));
                })
                .orElse(Interception.PROCEED);
    }

    @Override
    public String plugin() {
        return NAME;
    }

    /** The feed is open, and the broker subscribes it before the listeners open. */
    @Override
    public CompletionStage<Void> ready() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public Map<String, Long> counters() {
        return new TreeMap<>(Map.of(
                "sparkplug.births.published", births.published(),
                "sparkplug.births.dropped", births.dropped(),
                "sparkplug.deaths.timestamped", deathsTimestamped.sum()));
    }
}

package org.rmqtt.session.storage.redis;

import java.io.IOException;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.condition.Condition;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.host.Host;
import org.rmqtt.api.journal.Journal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Offers the broker a place in Redis, as the settings of {@code rmqtt-session-storage} say, which starts this bundle then. */
@Component(
        name = "org.rmqtt.session.storage.redis",
        configurationPid = "org.rmqtt.session.storage",
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        immediate = true,
        service = {},
        // rmqttd starts this bundle on request, but a container does so whatever the type is
        reference =
                @Reference(
                        name = "type",
                        service = Condition.class,
                        target = "(|(osgi.condition.id=rmqtt.launcher)(&(osgi.condition.id=" + Journal.TYPE_CONDITION
                                + ")(redis=true)))"))
public final class RedisStorage {
    private static final Logger LOG = LoggerFactory.getLogger(RedisStorage.class);
    private static final Settings SETTINGS = new Settings("org.rmqtt.session.storage");

    private final String node;
    private final RedisPlace place;
    private final int minReplicas;
    private final Offer offer;

    /** Begins; listeners wait until the broker has taken everything back. */
    @Activate
    public RedisStorage(
            BundleContext context, Map<String, Object> properties, @Reference ConfigurationAdmin configurations)
            throws IOException {
        // not from the broker: what it has left to say when it goes is said to this component
        Dictionary<String, Object> ofNode =
                configurations.getConfiguration("org.rmqtt.node", "?").getProperties();
        node = ofNode == null ? "1" : Objects.toString(ofNode.get("id"), "1").strip();
        place = place(properties);
        minReplicas = minReplicas(properties);
        RedisStore.User user = RedisPlace.user(Host.dataDirectory(context), node);
        offer = new Offer(context, place, user, minReplicas);
    }

    private RedisPlace place(Map<String, Object> properties) {
        RedisConfig config = SETTINGS.as(RedisConfig.class, properties);
        boolean isCluster = config.storage_type().equals("redis-cluster");
        return RedisPlace.of(
                SETTINGS,
                isCluster ? "storage.redis-cluster." : "storage.redis.",
                isCluster ? List.of(config.storage_redis$_$cluster_urls()) : List.of(config.storage_redis_url()),
                isCluster ? config.storage_redis$_$cluster_prefix() : config.storage_redis_prefix(),
                ConfigValues.parseDuration(config.backend__timeout()).toMillis(),
                node);
    }

    private static int minReplicas(Map<String, Object> properties) {
        String text = SETTINGS.as(RedisConfig.class, properties).min__replicas();
        return text.equals("auto") ? Replicas.AUTO : Integer.parseInt(text);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        try {
            if (!place(properties).equals(place) || minReplicas(properties) != minReplicas) {
                LOG.warn(
                        "A new Redis server, prefix or min_replicas takes effect after rmqtt-session-storage is restarted");
            }
        } catch (IllegalArgumentException e) {
            LOG.error("{}; the previous settings remain in effect", e.getMessage());
        }
    }

    @Deactivate
    void deactivate() {
        offer.end();
    }
}

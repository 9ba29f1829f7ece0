package org.rmqtt.core.broker;

import java.util.Map;
import java.util.concurrent.ExecutorService;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.ConfigValues;
import org.rmqtt.api.config.MoreKeys;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.Takes;
import org.rmqtt.core.retain.RetainSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The limits of retained messages; RMQTT's plug-in {@code rmqtt-retainer}. All keys are live. */
@Component(
        name = "org.rmqtt.retainer",
        service = {},
        immediate = true)
@Designate(ocd = RetainerComponent.Config.class)
public final class RetainerComponent {
    private static final Logger LOG = LoggerFactory.getLogger(RetainerComponent.class);

    private static final Settings SETTINGS = new Settings("org.rmqtt.retainer");

    /** RMQTT's keys of {@code rmqtt-retainer.toml}. */
    @ObjectClassDefinition(
            name = "RMQTT retained messages",
            description = "Limits and storage of retained messages. Changes take effect immediately.")
    @MoreKeys(
            withoutEffect = {
                @MoreKeys.NoEffect(
                        names = {"batch_messages_limit"},
                        why = "messages are sent as fast as the client accepts them"),
                @MoreKeys.NoEffect(
                        names = {"backend_timeout", "storage.sled.*", "storage.redis.*"},
                        why = "retained messages are persisted in the store of rmqtt-session-storage")
            })
    @interface Config {
        /** How many. */
        @AttributeDefinition(
                name = "Maximum retained messages",
                description = "The maximum number of retained messages. At the limit, only topics that already have"
                        + " a retained message can be updated. 0 means no limit.")
        @Takes(from = "0")
        int max__retained__messages() default 0;

        /** How large. */
        @AttributeDefinition(
                name = "Maximum payload size",
                description = "The maximum payload size of a retained message. A larger message is delivered but"
                        + " not retained. No packet exceeds the default.")
        @Takes(value = Takes.Form.SIZE, from = "0", to = "256MB")
        String max__payload__size() default "256MB";

        /** How long. */
        @AttributeDefinition(
                name = "Retained message TTL",
                description = "The TTL of a retained message that has no Message Expiry Interval of its own. 0"
                        + " means that it never expires.")
        @Takes(value = Takes.Form.DURATION, from = "0", to = "49640d")
        String retained__message__ttl() default "0";

        /** Where. */
        @AttributeDefinition(
                name = "Storage type",
                description = "Whether retained messages are persisted across restarts. `disk` persists them"
                        + " wherever `rmqtt-session-storage` persists sessions; `sled` and `redis` are aliases"
                        + " of `disk`. `ram` does not persist them.")
        @Takes(words = {"disk", "sled", "ram", "redis"})
        String storage_type() default "disk";
    }

    private final Broker broker;

    /** A change of the storage type writes or reads all retained messages. */
    private final ExecutorService migration;

    private volatile boolean isPersistent;

    /** Applies the settings to the running broker. */
    @Activate
    public RetainerComponent(@Reference BrokerHolder holder, Map<String, Object> properties) {
        broker = holder.broker();
        migration = broker.env().newExecutor("rmqtt-retain-migrate", 1);
        if (configure(properties)) {
            initStorageType();
        }
    }

    /** The recovery must find it set. There are no messages to move yet. */
    private void initStorageType() {
        broker.keptRetained().setWanted(isPersistent);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        boolean wasPersistent = isPersistent;
        if (configure(properties) && isPersistent != wasPersistent) {
            migration.execute(() -> broker.keptRetained().setWanted(isPersistent));
        }
    }

    /** Returns whether the settings are valid. */
    private boolean configure(Map<String, Object> properties) {
        try {
            Config config = SETTINGS.as(Config.class, properties);
            broker.retained()
                    .configure(new RetainSettings(
                            config.max__retained__messages(),
                            ConfigValues.parseSize(config.max__payload__size()),
                            ConfigValues.parseDuration(config.retained__message__ttl())
                                    .toSeconds()));
            isPersistent = !config.storage_type().equals("ram");
            return true;
        } catch (IllegalArgumentException e) {
            LOG.error("Invalid retained message settings; the previous settings remain in effect: {}", e.getMessage());
            return false;
        }
    }

    @Deactivate
    void deactivate() {
        migration.shutdown();
    }
}

package org.rmqtt.embedded.plugins;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.rmqtt.api.config.KeyCatalog;

/** The plug-ins in this jar, in the order in which they start. The session storage is first, because feeds are sessions. */
enum ShippedPlugin {
    SESSION_STORAGE("org.rmqtt.session.storage.StorageConfig"),
    MESSAGE_STORAGE("org.rmqtt.message.storage.StoreConfig"),
    ACL("org.rmqtt.acl.AclConfig"),
    BAN("org.rmqtt.ban.BanConfig"),
    AUTH_FILE("org.rmqtt.auth.file.FileConfig"),
    AUTH_HTTP("org.rmqtt.auth.http.HttpConfig"),
    AUTH_JWT("org.rmqtt.auth.jwt.JwtConfig"),
    TOPIC_REWRITE("org.rmqtt.topic.TopicRewrite$Config"),
    AUTO_SUBSCRIPTION("org.rmqtt.topic.AutoSubscription$Config"),
    P2P_MESSAGING("org.rmqtt.topic.P2pMessaging$Config"),
    QUEUE("org.rmqtt.queue.QueueConfig"),
    SPARKPLUG("org.rmqtt.sparkplug.SparkplugConfig"),
    SYS_TOPIC("org.rmqtt.sys.topic.SysTopic$Config"),
    WEB_HOOK("org.rmqtt.web.hook.WebHook$Config"),
    BRIDGE_EGRESS_MQTT("org.rmqtt.bridge.mqtt.MqttKeys$Egress"),
    BRIDGE_EGRESS_NATS("org.rmqtt.bridge.nats.NatsKeys$Egress"),
    BRIDGE_EGRESS_REDUCTSTORE("org.rmqtt.bridge.reductstore.ReductKeys$Egress"),
    BRIDGE_INGRESS_MQTT("org.rmqtt.bridge.mqtt.MqttKeys$Ingress"),
    BRIDGE_INGRESS_NATS("org.rmqtt.bridge.nats.NatsKeys$Ingress");

    private final String settingsInterface;

    ShippedPlugin(String settingsInterface) {
        this.settingsInterface = settingsInterface;
    }

    static ShippedPlugin named(String name) {
        return Arrays.stream(values())
                .filter(plugin -> plugin.pluginName().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("the embedded broker has no plug-in " + name
                        + "; available: "
                        + Arrays.stream(values()).map(ShippedPlugin::pluginName).collect(Collectors.joining(", "))));
    }

    String pluginName() {
        return "rmqtt-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** The PID is also the name of the plug-in's component. */
    String pid() {
        return KeyCatalog.pid(pluginName());
    }

    Class<?> settingsInterface() {
        return ComponentDescription.load(settingsInterface);
    }
}

package org.rmqtt.topic;

import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.condition.Condition;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.plugin.Addressing;
import org.rmqtt.api.plugin.PluginFigures;
import org.rmqtt.api.plugin.Readiness;

/** The plug-in by which a topic names the one client that gets its messages. */
@Component(
        name = "org.rmqtt.p2p.messaging",
        service = {Addressing.class, Readiness.class, PluginFigures.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
@Designate(ocd = P2pMessaging.Config.class)
public final class P2pMessaging extends TopicPlugin implements Addressing {
    private static final String NAME = "rmqtt-p2p-messaging";
    private static final String PREFIX = "p2p/";
    private static final String INFIX = "/p2p/";

    /** RMQTT's key. */
    @ObjectClassDefinition(
            name = "RMQTT point-to-point messaging",
            description = "Topics that address a single client. Changes take effect immediately.")
    public @interface Config {
        /** Where the receiver stands. */
        @AttributeDefinition(
                name = "Mode",
                description = "Which topics address a single client: `prefix` for `p2p/{client}/{topic}`, `suffix`"
                        + " for `{topic}/p2p/{client}`, or `both`.")
        @Takes(words = {"prefix", "suffix", "both"})
        String mode() default "prefix";
    }

    private volatile boolean takesPrefix = true;
    private volatile boolean takesSuffix;

    /** Begins in the mode of the file. */
    @Activate
    public P2pMessaging(Map<String, Object> properties, @Reference(target = STARTED + NAME + ")") Condition started) {
        super(NAME);
        modified(properties);
    }

    @Modified
    void modified(Map<String, Object> properties) {
        configure(settings -> {
            String mode = settings.as(Config.class, properties).mode();
            takesPrefix = !mode.equals("suffix");
            takesSuffix = !mode.equals("prefix");
        });
    }

    @Override
    public Address of(String topic) {
        if (takesPrefix && topic.startsWith(PREFIX)) {
            int slash = topic.indexOf('/', PREFIX.length());
            return slash < 0
                    ? address(topic, "", "")
                    : address(topic, topic.substring(PREFIX.length(), slash), topic.substring(slash + 1));
        }
        int last = takesSuffix ? topic.lastIndexOf('/') + 1 : 0;
        return topic.startsWith(INFIX, last - INFIX.length())
                ? address(topic, topic.substring(last), topic.substring(0, last - INFIX.length()))
                : null;
    }

    private Address address(String whole, String clientId, String topic) {
        if (clientId.isEmpty() || topic.isEmpty()) {
            skip("Treating {} as an ordinary topic: the client id or the topic is missing", whole);
            return null;
        }
        return new Address(clientId, topic);
    }
}

package @package@;

import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.metatype.annotations.AttributeDefinition;
import org.osgi.service.metatype.annotations.Designate;
import org.osgi.service.metatype.annotations.ObjectClassDefinition;
import org.rmqtt.api.config.Settings;
import org.rmqtt.api.config.Takes;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.ClientInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rejects messages whose payload is too large. */
@Component(name = PayloadLimit.PID, immediate = true)
@Designate(ocd = PayloadLimit.Config.class)
public final class PayloadLimit implements PublishInterceptor {
    /** The broker passes the keys of @name@.toml to the component with this name. */
    static final String PID = "@pid@";

    private static final Logger LOG = LoggerFactory.getLogger(PayloadLimit.class);

    /** The settings. Two underscores in a method's name are one in the key. */
    @ObjectClassDefinition(name = "@name@")
    public @interface Config {
        @AttributeDefinition(description = "A message with a larger payload is rejected.")
        @Takes(from = "1", to = "268435455")
        int max__payload__bytes() default 1024;
    }

    private volatile int maxPayloadBytes;

    @Activate
    public PayloadLimit(Map<String, Object> properties) {
        configure(properties);
    }

    /** Called when the settings change. If it throws, the previous limit stays in effect. */
    @Modified
    void configure(Map<String, Object> properties) {
        maxPayloadBytes = new Settings(PID).as(Config.class, properties).max__payload__bytes();
        LOG.info("Payloads are limited to {} bytes", maxPayloadBytes);
    }

    /** Called on the publisher's event loop, so it must not block. */
    @Override
    public Interception onPublish(ClientInfo client, Message message) {
        return message.payload().length > maxPayloadBytes && !message.topic().startsWith("$SYS/")
                ? Interception.refuse(ReasonCode.QUOTA_EXCEEDED, "the payload is too large")
                : Interception.PROCEED;
    }
}

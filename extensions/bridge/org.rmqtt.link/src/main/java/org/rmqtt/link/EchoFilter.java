package org.rmqtt.link;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.bridge.Trail;

/** Refuses a message that a bridge or a republish rule has brought back to a topic that it had on the accepting side. The dialing side counts it. */
final class EchoFilter implements LinkStage {

    private static final Interception ECHO = Interception.refuse(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, Trail.ECHO);

    @Override
    public Interception onPublish(Message message) {
        return Trail.isEcho(message) ? ECHO : Interception.PROCEED;
    }
}

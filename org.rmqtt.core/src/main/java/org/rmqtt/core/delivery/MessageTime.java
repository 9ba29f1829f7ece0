package org.rmqtt.core.delivery;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;

/** Translates the creation time of a message between the cluster's clock, which the core uses, and the machine's. */
public final class MessageTime {
    private MessageTime() {}

    /** A message that a plug-in has stamped. */
    public static Message fromMachine(Message message, Environment env) {
        return shifted(message, env.clockCorrectionMillis());
    }

    /** A message whose age a plug-in or a transport is going to compute. */
    public static Message toMachine(Message message, Environment env) {
        return shifted(message, -env.clockCorrectionMillis());
    }

    private static Message shifted(Message message, long millis) {
        return millis == 0
                ? message
                : new Message(
                        message.topic(),
                        message.payload(),
                        message.qos(),
                        message.retain(),
                        message.properties(),
                        message.origin(),
                        message.createdMillis() + millis,
                        message.number());
    }
}

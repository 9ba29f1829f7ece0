package org.rmqtt.core.delivery;

import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.env.Environment;

/** Accepts messages of plug-ins that stamp them with the system clock instead of the broker's time. */
public final class MessageTime {
    private static final long RECENT_MILLIS = 60_000;

    private MessageTime() {}

    /** Translates a creation time that is recent by the system clock, and closer to it than to the broker's time. */
    public static Message fromPlugin(Message message, Environment env) {
        long offset = env.clockCorrectionMillis();
        if (offset == 0) {
            return message;
        }
        long now = env.currentTimeMillis();
        long translated = message.createdMillis() + offset;
        if (Math.abs(now - translated) >= Math.min(RECENT_MILLIS, Math.abs(now - message.createdMillis()))) {
            return message;
        }
        return new Message(
                message.topic(),
                message.payload(),
                message.qos(),
                message.retain(),
                message.properties(),
                message.origin(),
                Math.min(now, translated),
                message.number());
    }
}

package org.rmqtt.core.session;

import org.rmqtt.api.mqtt.Message;

/** An inner connection that is never writable. It gets each message in place of the session's queue, without events or acknowledgements. */
public interface MessageSink {
    /** Called amid routing, on the session's loop. */
    void accept(Message message);
}

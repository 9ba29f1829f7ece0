package org.rmqtt.core.journal;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;

/**
 * Names a journal record that holds one message for all the inbox entries that refer to it.
 *
 * @param number the number of the record in the journal
 */
public record Payload(PayloadStore store, long number) {

    /** The message if any session still has it in memory, or null. */
    public @Nullable Message cached() {
        return store.cached(number);
    }

    /** Lets other sessions share this instance of the message. */
    public void cache(Message message) {
        store.cache(number, message);
    }
}

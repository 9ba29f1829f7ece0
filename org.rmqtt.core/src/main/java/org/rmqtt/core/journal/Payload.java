package org.rmqtt.core.journal;

import java.lang.ref.WeakReference;
import org.rmqtt.api.mqtt.Message;

/** A journal record that holds one message for all the inbox entries that refer to it. */
public final class Payload {
    final MessageHeader header;
    private final long number;

    private final PayloadStore store;
    // written under the store's lock for this header
    int references;

    private volatile WeakReference<Message> decoded;

    Payload(MessageHeader header, long number, PayloadStore store) {
        this.header = header;
        this.number = number;
        this.store = store;
    }

    /** Identifies the message. */
    public MessageHeader header() {
        return header;
    }

    /** The number of the record in the journal. */
    public long number() {
        return number;
    }

    /** The message if any session still has it in memory, or null. */
    public Message cached() {
        WeakReference<Message> known = decoded;
        return known == null ? null : known.get();
    }

    /** Lets other sessions share this instance of the message. */
    public void cache(Message message) {
        decoded = store.env.weakReference(message);
    }
}

package org.rmqtt.message.storage;

import java.util.List;
import org.rmqtt.api.mqtt.Message;

/** A message that is kept, in the row of those of its topic. Confined to the thread of the store. */
final class Stored {
    /** What a message costs in memory beside its topic and payload. */
    private static final int OBJECTS = 400;

    /** What remains of that while only the archive has the message. */
    private static final int INDEX = 200;

    final String topic;

    /** The {@link Message#number}. */
    final long messageNumber;

    private final long bytes;

    /** Null while only the archive has it. */
    Message message;

    final long moment;
    final long createdMillis;

    /** The shared groups to which it was routed, by their filters. */
    List<String> groups = List.of();

    /** Its place among all that have come. */
    final long number;

    /** When its lifetime ends, in milliseconds since the epoch. */
    final long endMillis;

    /** The number of its record in the archive; 0 if there is none. */
    long record;

    Stored older;
    Stored newer;

    Stored(Message message, long moment, long number, long endMillis) {
        this.topic = message.topic();
        this.messageNumber = message.number();
        this.bytes = bytes(message);
        this.message = message;
        this.moment = moment;
        this.createdMillis = message.createdMillis();
        this.number = number;
        this.endMillis = endMillis;
    }

    long bytes() {
        return bytes;
    }

    /** What it takes of the heap. */
    long memoryBytes() {
        return message == null ? INDEX + topic.length() : bytes;
    }

    static long bytes(Message message) {
        return OBJECTS + message.topic().length() + (long) message.payload().length;
    }
}

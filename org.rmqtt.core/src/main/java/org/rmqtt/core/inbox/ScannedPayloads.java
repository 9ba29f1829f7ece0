package org.rmqtt.core.inbox;

import java.util.HashMap;
import java.util.Map;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.journal.LongList;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.core.journal.Payload;
import org.rmqtt.core.journal.PayloadStore;

/** The payloads that a scan has found, in a few bytes each. Each holds one reference until {@link #releaseAll}. Not thread-safe. */
final class ScannedPayloads {
    private final PayloadStore store;
    private final LongList locations = new LongList();
    private final LongList sizes = new LongList();

    /** The numbers of the messages that are delivered once. They do not compress, so the others are left out. */
    private final LongList onceNumbers = new LongList();

    /** For each payload, how many of {@link #onceNumbers} there are up to it. */
    private final LongList onceCounts = new LongList();

    /** The messages of the first payloads by location, as far as there is memory. */
    private final Map<Long, Message> messages = new HashMap<>();

    /** The row that was found last; the entries of a set refer to payloads in their order. */
    private int recent;

    /**
     * What the scan knows of a payload.
     *
     * @param onceNumber the number of the message if that is delivered once, otherwise 0
     * @param size of the topic and the payload
     * @param message null unless it is in memory
     */
    record Found(
            Payload payload,
            long onceNumber,
            int size,
            @Nullable Message message) {}

    ScannedPayloads(PayloadStore store) {
        this.store = store;
    }

    /** Adds a payload with a location above all others. */
    void add(long location, MessageHeader header, @Nullable Message message) {
        store.add(header, location);
        locations.add(location);
        sizes.add(header.size());
        if (header.isOnce()) {
            onceNumbers.add(header.number());
        }
        onceCounts.add(onceNumbers.size());
        if (message != null) {
            messages.put(location, message);
        }
    }

    /** Null if there is none, as for location 0. */
    @Nullable
    Found at(long location) {
        if (location == 0) {
            return null;
        }
        int row = isAt(recent + 1, location) ? recent + 1 : locations.ceiling(location);
        if (!isAt(row, location)) {
            return null;
        }

        recent = row;
        int once = (int) onceCounts.get(row);
        boolean isOnce = once > (row == 0 ? 0 : onceCounts.get(row - 1));
        return new Found(
                new Payload(store, location),
                isOnce ? onceNumbers.get(once - 1) : 0,
                (int) sizes.get(row),
                messages.get(location));
    }

    private boolean isAt(int row, long location) {
        return row < locations.size() && locations.get(row) == location;
    }

    /** Drops the payloads that no entry refers to. */
    void releaseAll() {
        locations.stream().forEach(location -> store.release(new Payload(store, location)));
    }
}

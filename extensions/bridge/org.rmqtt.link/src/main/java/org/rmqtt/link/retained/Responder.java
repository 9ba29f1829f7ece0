package org.rmqtt.link.retained;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.rmqtt.api.link.FilterSet;
import org.rmqtt.api.link.RetainedState;
import org.rmqtt.api.link.RetainedState.Entry;

/** Answers one query. It reveals only the copies that the other side has sent, within this side's {@code in}, and changes nothing. */
final class Responder {
    /** A listing ends at this size. The other side then sends some values that it need not. */
    static final int MAX_LISTING_BYTES = 4 << 20;

    /** What an entry counts for beside its topic. */
    static final int ENTRY_BYTES = 64;

    private final Frame.Query query;
    private final Consumer<Frame> sender;

    private Map<String, Long> hashes = new LinkedHashMap<>();
    private int frameBytes;
    private int listingBytes;

    Responder(Frame.Query query, Consumer<Frame> sender) {
        this.query = query;
        this.sender = sender;
    }

    /** Blocks. */
    void answer(RetainedState state, Side side) {
        if (!state.isAvailable()) {
            sender.accept(new Frame.Summary(query.id(), -1, List.of()));
            return;
        }
        FilterSet filters = query.filters().isEmpty() ? side.in() : side.allFromWire(query.filters());
        Scan copies = new Scan(state, side, side.link(), filters, side.allFromWire(query.twoWay()), side.in()::covers);
        if (query.listed().isEmpty()) {
            Digests digests = copies.digests();
            sender.accept(new Frame.Summary(query.id(), digests.count(), digests.fold(query.buckets())));
        } else {
            copies.forEach(this::list);
            flush(true);
        }
    }

    private void list(String wireTopic, Entry entry) {
        if (listingBytes < MAX_LISTING_BYTES && query.listed().get(Digests.bucketOf(wireTopic, query.buckets()))) {
            hashes.put(wireTopic, Digests.hashOf(entry));
            listingBytes += ENTRY_BYTES + wireTopic.length();
            frameBytes += Short.BYTES + wireTopic.length() + Long.BYTES;
            if (frameBytes >= Frame.TARGET_BYTES) {
                flush(false);
            }
        }
    }

    private void flush(boolean isLast) {
        sender.accept(new Frame.Entries(query.id(), isLast, hashes));
        hashes = new LinkedHashMap<>();
        frameBytes = 0;
    }
}

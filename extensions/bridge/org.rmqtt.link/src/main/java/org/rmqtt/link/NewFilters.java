package org.rmqtt.link;

import java.util.ArrayList;
import java.util.List;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Topics;

/**
 * The latest filters that have got their first subscriber, each with the log index of that subscription. All nodes of a cluster list the
 * same ones. Thread-safe.
 */
final class NewFilters {

    /** No log index. */
    static final long NONE = -1;

    private static final int CAPACITY = 1024;
    private static final int MAX_FILTER_CHARS = 1024;

    /** The filter is null if it may be any. */
    private record Entry(@Nullable String filter, long index) {}

    private final Entry[] ring = new Entry[CAPACITY];

    /** Those of the command that is being applied. */
    private final List<@Nullable String> pending = new ArrayList<>();

    private volatile long count;

    /** Null stands for any filter. */
    synchronized void add(@Nullable String filter) {
        if (pending.size() < CAPACITY) {
            pending.add(filter == null || filter.length() > MAX_FILTER_CHARS ? null : filter);
        } else {
            pending.set(0, null);
        }
    }

    /** The filters that were added belong to the command with this index. */
    synchronized void applied(long index) {
        long next = count;
        for (String filter : pending) {
            ring[(int) (next++ % CAPACITY)] = new Entry(filter, index);
        }
        pending.clear();
        count = next;
    }

    /** Follows the filters that overlap some topics. */
    Cursor cursor(List<String> topics) {
        return new Cursor(topics);
    }

    /** Confined to one thread at a time. */
    final class Cursor {
        private final List<String> topics;
        private long position = Long.MIN_VALUE;

        private Cursor(List<String> topics) {
            this.topics = topics;
        }

        /**
         * The log index that the interest must reflect because of the filters since the last call, or {@link #NONE}. The first call always
         * returns one. It takes no lock if there are no such filters.
         */
        long poll() {
            if (position == count) {
                return NONE;
            }
            List<Entry> entries = take();
            for (int i = entries.size() - 1; i >= 0; i--) {
                if (concerns(entries.get(i).filter)) {
                    return entries.get(i).index;
                }
            }
            return NONE;
        }

        private List<Entry> take() {
            List<Entry> entries = new ArrayList<>();
            synchronized (NewFilters.this) {
                if (position < count - CAPACITY) {
                    entries.add(new Entry(null, count == 0 ? 0 : ring[(int) ((count - 1) % CAPACITY)].index));
                    position = count;
                }
                for (; position < count; position++) {
                    entries.add(ring[(int) (position % CAPACITY)]);
                }
            }
            return entries;
        }

        private boolean concerns(@Nullable String filter) {
            return filter == null
                    || topics.stream()
                            .anyMatch(topic -> Topics.common(filter, topic).isPresent());
        }
    }
}

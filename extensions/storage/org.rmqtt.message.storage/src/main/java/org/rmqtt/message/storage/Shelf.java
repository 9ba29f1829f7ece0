package org.rmqtt.message.storage;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Predicate;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.topic.TopicIndex;

/**
 * The messages that are kept, by topic. When there is no room for more, those go first whose lifetime ends first. Confined to one
 * thread.
 */
final class Shelf {
    /** The newest message of each topic. */
    private TopicIndex<Stored> topics;

    private final PriorityQueue<Stored> byEnd = new PriorityQueue<>(
            Comparator.<Stored>comparingLong(each -> each.endMillis).thenComparingLong(each -> each.number));

    /** The messages that are in memory and in the archive, the oldest first. */
    private final Set<Stored> cache = new LinkedHashSet<>();

    private long last;
    private long bytes;
    private long memoryBytes;

    /** Sets the index, before any message is added; or moves the messages to another one. */
    void use(TopicIndex<Stored> next) {
        if (topics != null) {
            topics.forEach(newest -> next.put(newest.topic, newest));
        }
        topics = next;
    }

    /** The number of the last message. */
    long last() {
        return last;
    }

    int count() {
        return byEnd.size();
    }

    long bytes() {
        return bytes;
    }

    long memoryBytes() {
        return memoryBytes;
    }

    /** Evicts archived messages from memory until no more than some bytes are used; false if that is not enough. */
    boolean evictDownTo(long limit) {
        for (Iterator<Stored> oldest = cache.iterator(); memoryBytes > limit && oldest.hasNext(); oldest.remove()) {
            Stored evicted = oldest.next();
            memoryBytes -= evicted.memoryBytes();
            evicted.message = null;
            memoryBytes += evicted.memoryBytes();
        }
        return memoryBytes <= limit;
    }

    /** Adds a message with the number of its record in the archive, or 0. */
    Stored add(Message message, long record, long moment, long endMillis) {
        Stored stored = new Stored(message, moment, ++last, endMillis);
        stored.older = topics.get(message.topic());
        if (stored.older != null) {
            stored.older.newer = stored;
        }
        topics.put(message.topic(), stored);
        byEnd.add(stored);
        bytes += stored.bytes();
        memoryBytes += stored.memoryBytes();
        stored.record = record;
        if (record != 0) {
            cache.add(stored);
        }
        return stored;
    }

    /** The message whose lifetime ends first; null if there is none. */
    Stored first() {
        return byEnd.peek();
    }

    /** The least number of a message; that of the next one if there is none. */
    long oldest() {
        return byEnd.stream().mapToLong(each -> each.number).min().orElse(last + 1);
    }

    /** Takes that message away. */
    Stored removeFirst() {
        return unlink(byEnd.remove());
    }

    /** All messages, in the order of their numbers. */
    List<Stored> inOrder() {
        return byEnd.stream()
                .sorted(Comparator.comparingLong(each -> each.number))
                .toList();
    }

    /** Removes the messages up to a number, and returns them. */
    List<Stored> removeUpTo(long number) {
        List<Stored> removed =
                byEnd.stream().filter(each -> each.number <= number).toList();
        byEnd.removeIf(each -> each.number <= number);
        removed.forEach(this::unlink);
        return removed;
    }

    private Stored unlink(Stored gone) {
        bytes -= gone.bytes();
        memoryBytes -= gone.memoryBytes();
        cache.remove(gone);
        if (gone.older != null) {
            gone.older.newer = gone.newer;
        }
        if (gone.newer != null) {
            gone.newer.older = gone.older;
        } else if (gone.older != null) {
            topics.put(gone.topic, gone.older);
        } else {
            topics.remove(gone.topic);
        }
        return gone;
    }

    /** The newest messages that a filter matches and a test wants, the oldest first. */
    List<Stored> find(String filter, Predicate<Stored> wanted, int most) {
        PriorityQueue<Stored> found = new PriorityQueue<>(Comparator.comparingLong(each -> each.number));
        if (most > 0) {
            topics.select(filter, newest -> {
                for (Stored each = newest; each != null && isAmong(found, each, most); each = each.older) {
                    if (wanted.test(each)) {
                        if (found.size() == most) {
                            found.remove();
                        }
                        found.add(each);
                    }
                }
                return true;
            });
        }
        List<Stored> messages = new ArrayList<>(found.size());
        for (Stored next = found.poll(); next != null; next = found.poll()) {
            messages.add(next);
        }
        return messages;
    }

    private static boolean isAmong(PriorityQueue<Stored> found, Stored each, int most) {
        return found.size() < most || each.number > found.element().number;
    }
}

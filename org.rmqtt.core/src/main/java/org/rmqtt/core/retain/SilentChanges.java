package org.rmqtt.core.retain;

import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Predicate;
import org.rmqtt.api.link.RetainedState.Change;

/** The latest changes of retained messages that links are not sent as messages, and must find by a comparison. Thread-safe. */
final class SilentChanges {
    private static final int MAX_CHANGES = 64;

    private final ArrayDeque<Change> latest = new ArrayDeque<>();
    private long count;

    synchronized void add(String topic, String link) {
        if (latest.size() == MAX_CHANGES) {
            latest.remove();
        }
        latest.add(new Change(topic, link));
        count++;
    }

    synchronized long count() {
        return count;
    }

    boolean anyAfter(long sinceCount, Predicate<Change> concerns) {
        List<Change> recent;
        synchronized (this) {
            if (count - sinceCount > latest.size()) {
                return true;
            }
            recent = latest.stream().skip(latest.size() - (count - sinceCount)).toList();
        }
        return recent.stream().anyMatch(concerns);
    }
}

package org.rmqtt.core.retain;

import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/** Some of the retained messages that a filter matches, by topic. */
public final class RetainedPage {
    private static final Comparator<RetainedSlot> ORDER = Comparator.comparing(RetainedSlot::topic);

    private RetainedPage() {}

    /** From an offset on, at most so many; no more than both together are ever gathered. Any thread. */
    public static List<RetainedSlot> of(
            RetainedMessages messages, String filter, long nowMillis, int offset, long limit) {
        long most = offset + limit;
        PriorityQueue<RetainedSlot> first = new PriorityQueue<>(ORDER.reversed());
        messages.select(filter, nowMillis, slot -> {
            first.add(slot);
            if (first.size() > most) {
                first.poll();
            }
        });
        return first.stream().sorted(ORDER).skip(offset).toList();
    }
}

package org.rmqtt.core.cluster.handover;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Sessions whose content is to be brought here: some at a time, since there may be very many when a node is lost, and whose client is
 * there at once. Thread-safe.
 */
final class LoadingLine {
    private static final int AT_ONCE = 16;

    // guarded by this
    private final Map<Long, InboxLoading> waiting = new LinkedHashMap<>();
    private final Set<Long> underWay = new HashSet<>();

    /** One more; it begins when it is its turn. */
    void add(InboxLoading loading) {
        synchronized (this) {
            waiting.put(loading.inbox(), loading);
        }
        begin();
    }

    /** The client of a session waits. */
    void hurry(String clientId, long inbox) {
        InboxLoading urgent;
        synchronized (this) {
            urgent = waiting.get(inbox);
            if (urgent == null || !urgent.session().clientId().equals(clientId)) {
                return;
            }
            waiting.remove(inbox);
        }
        urgent.begin();
    }

    /** One is done, or waits for somebody who does not answer: the next one may begin. */
    void next(InboxLoading loading) {
        synchronized (this) {
            underWay.remove(loading.inbox());
        }
        begin();
    }

    /** Nobody needs any of them. */
    synchronized void clear() {
        waiting.clear();
        underWay.clear();
    }

    private void begin() {
        List<InboxLoading> begun = new ArrayList<>(1);
        synchronized (this) {
            var each = waiting.entrySet().iterator();
            while (underWay.size() < AT_ONCE && each.hasNext()) {
                Map.Entry<Long, InboxLoading> next = each.next();
                each.remove();
                underWay.add(next.getKey());
                begun.add(next.getValue());
            }
        }
        begun.forEach(InboxLoading::begin);
    }
}

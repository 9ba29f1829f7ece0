package org.rmqtt.core.cluster.failover;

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
final class RecoveryQueue {
    private static final int AT_ONCE = 16;

    // guarded by this
    private final Map<Long, InboxRecovery> waiting = new LinkedHashMap<>();
    private final Set<Long> underWay = new HashSet<>();

    /** One more; it begins when it is its turn. */
    void add(InboxRecovery loading) {
        synchronized (this) {
            waiting.put(loading.inbox(), loading);
        }
        begin();
    }

    /** The client of a session waits. */
    void hurry(String clientId, long inbox) {
        InboxRecovery urgent;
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
    void next(InboxRecovery loading) {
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
        List<InboxRecovery> begun = new ArrayList<>(1);
        synchronized (this) {
            var each = waiting.entrySet().iterator();
            while (underWay.size() < AT_ONCE && each.hasNext()) {
                Map.Entry<Long, InboxRecovery> next = each.next();
                each.remove();
                underWay.add(next.getKey());
                begun.add(next.getValue());
            }
        }
        begun.forEach(InboxRecovery::begin);
    }
}

package org.rmqtt.core.client;

import java.util.BitSet;
import java.util.List;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.limits.memory.StateWeight;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionSpace;
import org.rmqtt.state.Command;

/** The memory for the filters of one command, while that is in flight. Confined to the session's loop. */
final class SubscriptionReservation {

    private final MemoryBudget memory;
    private final BitSet refused = new BitSet(0);
    private long bytes;

    /** Reserves memory for as many filters as fit. A filter that the session has already needs none. */
    SubscriptionReservation(Session session, List<Command.Filter> wanted) {
        memory = session.context().delivery().memory().budget();
        if (session.kind().isInternal()) {
            return;
        }
        long all = 0;
        for (Command.Filter each : wanted) {
            all += StateWeight.newSubscription(each.filter().text());
        }
        int allowed = SessionSpace.allowedSubscriptions(session);
        if (allowed >= wanted.size() && reserve(all)) {
            return;
        }
        for (int i = 0; i < wanted.size(); i++) {
            Command.Filter each = wanted.get(i);
            if (!session.context().delivery().has(session, each.filter())
                    && (allowed-- <= 0
                            || !reserve(
                                    StateWeight.newSubscription(each.filter().text())))) {
                refused.set(i);
                session.context().counters().add(Counter.SUBSCRIBE_ERROR);
                memory.notices().stateRefused(Counter.SUBSCRIBE_REFUSED_MEMORY, session.clientId());
            }
        }
    }

    private boolean reserve(long more) {
        boolean fits = memory.state().reserve(more);
        bytes += fits ? more : 0;
        return fits;
    }

    /** Whether the filter at an index does not fit. */
    boolean isRefused(int index) {
        return refused.get(index);
    }

    void release() {
        memory.state().release(bytes);
        bytes = 0;
    }
}

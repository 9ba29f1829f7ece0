package org.rmqtt.core.session;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/** What one session has lost, and why. Confined to its loop, so that a drop takes no lock. */
final class SessionDrops {
    private final Map<DropCause, DropTally> tallies = new EnumMap<>(DropCause.class);
    private final Set<DropCause> logged = EnumSet.noneOf(DropCause.class);

    boolean isLogged(DropCause cause) {
        return logged.contains(cause);
    }

    void setLogged(DropCause cause) {
        logged.add(cause);
    }

    void add(DropCause cause, DropTally more) {
        tallies.merge(cause, more, DropTally::plus);
    }

    Map<DropCause, DropTally> tallies() {
        return tallies;
    }
}

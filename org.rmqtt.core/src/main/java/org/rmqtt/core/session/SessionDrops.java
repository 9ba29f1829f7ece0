package org.rmqtt.core.session;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/** What one session has lost, and why. Written on its loop; {@link #tallies} may be read on any thread. */
final class SessionDrops {
    private final Map<DropCause, DropTally> tallies = new EnumMap<>(DropCause.class);
    private final Set<DropCause> logged = EnumSet.noneOf(DropCause.class);

    boolean isLogged(DropCause cause) {
        return logged.contains(cause);
    }

    void setLogged(DropCause cause) {
        logged.add(cause);
    }

    synchronized void add(DropCause cause, DropTally more) {
        tallies.merge(cause, more, DropTally::plus);
    }

    /** A copy. */
    synchronized Map<DropCause, DropTally> tallies() {
        return new EnumMap<>(tallies);
    }
}

package org.rmqtt.simulator.party;

import java.util.function.Consumer;

/** The uses of a broker that are generated. Each is a script of ordinary steps; all checks are in the {@link Testbed}. */
public enum PartyKind {
    /** A publisher and a subscriber that stays connected. */
    STREAM(Subscribers::stream),
    /** A subscriber goes offline, and returns to any node for its backlog. */
    RECONNECTING(Subscribers::reconnecting),
    /** A publisher stores retained messages, and a subscriber adds subscriptions to them under live traffic. */
    RETAINED(Subscribers::retained),
    /** A publisher schedules delayed messages. */
    DELAYED(Subscribers::delayed),
    /** Workers drain a work queue, and one of them may leave or lose its connection. */
    WORKERS(Workers::draining),
    /** Workers publish follow-up jobs to their own queue. */
    SELF_FEEDING(Workers::selfFeeding);

    @SuppressWarnings("ImmutableEnumChecker") // references to static methods
    private final Consumer<Testbed> script;

    PartyKind(Consumer<Testbed> script) {
        this.script = script;
    }

    /** The kinds take turns, so that a short run has all of them. */
    public static PartyKind of(long seed) {
        return values()[Math.floorMod(seed, values().length)];
    }

    /** Runs the party until its work is finished, and throws an {@link AssertionError} if a check fails. */
    public void run(Testbed testbed) {
        script.accept(testbed);
        testbed.finish();
    }
}

package org.rmqtt.expression;

import org.jetbrains.annotations.Nullable;

/** Charges the traversal of a message's lists and maps to the evaluation that is running. For one thread. */
final class Meter {
    private @Nullable Budget budget;

    /** Null stops charging. */
    void chargeTo(@Nullable Budget running) {
        budget = running;
    }

    void charge(long units) {
        if (budget != null) {
            budget.spend(units);
        }
    }
}

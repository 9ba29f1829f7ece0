package org.rmqtt.core.limits.budget;

import java.util.List;
import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.overload.FairQueue;
import org.rmqtt.api.security.ClientInfo;

/** What one connection or job has used of the {@link WorkBudget} of its loop. Confined to the loop. */
public final class WorkAccount {
    private static final int GREEDY_STREAK = 4;

    /** A connection that resumes may have to read its socket before it can use its allowance. */
    private static final int STREAK_GAP_ROUNDS = 2;

    private record Suspension(FairQueue.Ticket ticket, Runnable continuation) {}

    private final WorkBudget budget;
    private int round;
    private long used;
    private int resumedRound;
    private int streak;
    private @Nullable Suspension suspension;

    /** An account that has used nothing. */
    public WorkAccount(WorkBudget budget) {
        this.budget = budget;
    }

    /** The source for {@link #suspend}: addresses take turns, then their users, then their clients. */
    public static List<?> sourceOf(ClientInfo client) {
        return List.of(
                Objects.requireNonNullElse(client.connection().remote().getAddress(), ""),
                Objects.requireNonNullElse(client.username(), ""),
                client.clientId());
    }

    /** Records work in {@link Steps}. */
    public void charge(long steps) {
        if (round != budget.round()) {
            round = budget.round();
            used = 0;
        }
        used += steps;
        // the acknowledgements of a fleet must not use up the round of its publisher
        if (used >= budget.quantum()) {
            budget.spend(steps);
        }
    }

    /** Whether the owner must {@link #suspend}, because it has used its steps or the round has used its time. */
    public boolean isExhausted() {
        return hasUsed(budget.isOverdue() ? budget.quantum() : budget.allowance(this));
    }

    /** The same without the time limit, for work whose cost is known. */
    public boolean isOutOfSteps() {
        return hasUsed(budget.allowance(this));
    }

    private boolean hasUsed(int steps) {
        return (used >= steps && round == budget.round()) || suspension != null;
    }

    /**
     * Runs a continuation in a later round. Does nothing if the account is suspended already.
     *
     * @return whether the owner is a cause of the load, rather than having had one burst in a busy round
     */
    public boolean suspend(List<?> source, Runnable continuation) {
        if (suspension != null) {
            return false;
        }
        streak = budget.round() - resumedRound > STREAK_GAP_ROUNDS ? 1 : Math.min(streak + 1, GREEDY_STREAK);
        suspension = new Suspension(budget.suspend(source, this), continuation);
        return streak == GREEDY_STREAK || used >= budget.roundSteps();
    }

    /** Discards the continuation, if there is one. */
    public void cancel() {
        if (suspension != null) {
            suspension.ticket().cancel();
            suspension = null;
        }
    }

    long used() {
        return used;
    }

    void resume() {
        Suspension resumed = suspension;
        if (resumed != null && !resumed.ticket().isQueued()) {
            suspension = null;
            resumedRound = budget.round();
            resumed.continuation().run();
        }
    }
}

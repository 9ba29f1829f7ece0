package org.rmqtt.core.limits.budget;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.rmqtt.api.connection.SessionLoop;
import org.rmqtt.api.overload.FairQueue;
import org.rmqtt.core.env.Environment;

/**
 * The work that one loop does in a <em>round</em>, before it polls for input again. Confined to the loop.
 *
 * <p>An account may use the whole round while no other one waits, and a small quantum even when the round is spent. Suspended accounts
 * take turns in the following rounds. A round lasts until other loops have caught up with what this loop has handed to them.
 */
public final class WorkBudget {
    /** A round has twice the square of this many {@link Steps}, which lets the simulator shrink it to a single delivery. */
    private static final int ROUND_SCALE = 256;

    private static final int QUANTA_PER_ROUND = 64;

    private static final int OVERDRAFT_ROUNDS = 4;

    /** Steps do not cover plug-ins, cold code and a busy machine, so a round also has a time limit. */
    private static final long ROUND_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    /** Bounds the wait for a loop that is stuck. */
    private static final long MAX_ROUND_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Environment env;
    private final SessionLoop loop;
    private final BooleanSupplier isOtherLoopBehind;
    private final int roundSteps;
    private final int quantum;

    /** Bounded by the number of accounts. */
    private final FairQueue<WorkAccount> suspended =
            new FairQueue<>(Integer.MAX_VALUE, Long.MAX_VALUE, WorkAccount::resume);

    private final WorkAccount overdraft = new WorkAccount(this);

    private int round;
    private int share;
    private long spent;
    private long nextClockCheck;
    private long startNanos;
    private boolean isEndScheduled;
    private boolean isOverdue;

    /** The budget of a loop, with an unspent round. */
    public WorkBudget(Environment env, SessionLoop loop, BooleanSupplier isOtherLoopBehind) {
        this.env = env;
        this.loop = loop;
        this.isOtherLoopBehind = isOtherLoopBehind;
        int scale = env.batchLimit(ROUND_SCALE);
        roundSteps = 2 * scale * scale;
        quantum = Math.max(1, roundSteps / QUANTA_PER_ROUND);
        share = roundSteps;
        nextClockCheck = quantum;
    }

    /** The steps of one round. */
    public int roundSteps() {
        return roundSteps;
    }

    /** The steps that every account may use in every round. */
    public int quantum() {
        return quantum;
    }

    /** The account for work that cannot be resumed later. It has four times the steps of a round, for all clients together. */
    public WorkAccount overdraft() {
        return overdraft;
    }

    int round() {
        return round;
    }

    /** The steps that one account may use in this round. */
    int allowance(WorkAccount account) {
        if (account == overdraft) {
            return OVERDRAFT_ROUNDS * roundSteps;
        }
        return spent >= roundSteps ? quantum : share;
    }

    boolean isOverdue() {
        return isOverdue;
    }

    /** A loop with little work neither reads the clock nor schedules a task. */
    void spend(long steps) {
        spent += steps;
        if (spent >= nextClockCheck) {
            nextClockCheck = spent + quantum;
            isOverdue =
                    (isEndScheduled && env.nanoTime() - startNanos >= ROUND_NANOS) || isOtherLoopBehind.getAsBoolean();
            scheduleEnd();
        }
    }

    FairQueue.Ticket suspend(List<?> source, WorkAccount account) {
        scheduleEnd();
        int quanta = (int) Math.min(FairQueue.MAX_COST, Math.max(1, account.used() / quantum));
        return suspended.offer(source, account, 0, quanta);
    }

    private void scheduleEnd() {
        if (!isEndScheduled) {
            isEndScheduled = true;
            startNanos = env.nanoTime();
            loop.afterInput(this::endRound);
        }
    }

    private void endRound() {
        if (isOtherLoopBehind.getAsBoolean() && env.nanoTime() - startNanos < MAX_ROUND_NANOS) {
            loop.schedule(this::endRound, 1, TimeUnit.MILLISECONDS);
            return;
        }
        round++;
        spent = 0;
        nextClockCheck = quantum;
        isEndScheduled = false;
        isOverdue = false;
        share = Math.max(quantum, roundSteps / Math.max(1, suspended.size()));
        resumeAccounts();
    }

    /** A connection spends its steps only when it is read again, so the last round of each account serves as its estimate. */
    private void resumeAccounts() {
        long expected = 0;
        while (expected < roundSteps) {
            WorkAccount next = suspended.poll();
            if (next == null) {
                return;
            }
            expected += Math.max(quantum, next.used());
            loop.execute(next::resume);
        }
        if (!suspended.isEmpty()) {
            scheduleEnd();
        }
    }
}

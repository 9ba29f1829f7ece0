package org.rmqtt.core.delivery;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.overload.FairQueue;
import org.rmqtt.api.security.ClientInfo;
import org.rmqtt.core.limits.budget.Steps;
import org.rmqtt.core.limits.budget.WorkAccount;

/**
 * Runs work that has no connection to pause within the work budget: lost connections, wills and delayed messages. A task runs at once if
 * the budget allows it, and routes at most one message. The callers bound the number of tasks. Confined to its loop.
 */
public final class PacedTasks implements Executor {
    private static final List<String> BROKER = List.of("broker");

    private final LoopDelivery delivery;
    private final WorkAccount account;
    private final FairQueue<Runnable> tasks = new FairQueue<>(Integer.MAX_VALUE, Long.MAX_VALUE, Runnable::run);
    private boolean isRunning;

    PacedTasks(LoopDelivery delivery) {
        this.delivery = delivery;
        this.account = new WorkAccount(delivery.budget());
    }

    @Override
    public void execute(Runnable task) {
        execute(null, task);
    }

    /** The addresses of clients take turns. The tasks of one address, and those without a client, run in order. */
    public void execute(@Nullable ClientInfo client, Runnable task) {
        assert delivery.loop().isInside();
        tasks.offer(client == null ? BROKER : WorkAccount.sourceOf(client).subList(0, 1), task, 0);
        if (!isRunning) {
            proceed();
        }
    }

    private void proceed() {
        isRunning = true;
        try {
            while (!tasks.isEmpty() && !account.isExhausted()) {
                Objects.requireNonNull(tasks.poll()).run();
                account.charge(Steps.STATE_CHANGE + delivery.takeWork());
            }
        } finally {
            isRunning = false;
            if (!tasks.isEmpty()) {
                account.suspend(BROKER, this::proceed);
            }
        }
    }
}

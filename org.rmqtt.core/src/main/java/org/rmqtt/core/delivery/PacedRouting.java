package org.rmqtt.core.delivery;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.rmqtt.core.budget.Steps;
import org.rmqtt.core.budget.WorkAccount;

/**
 * Routes wills and delayed messages within the work budget, since they have no connection that could be paused. Each task routes at most
 * one message, and runs at once if the budget allows it. The callers bound the number of tasks. Confined to its loop.
 */
final class PacedRouting implements Executor {
    private static final List<String> SOURCE = List.of("broker");

    private final LoopDelivery delivery;
    private final WorkAccount account;
    private final Queue<Runnable> tasks = new ArrayDeque<>(0);
    private boolean isRunning;

    PacedRouting(LoopDelivery delivery) {
        this.delivery = delivery;
        this.account = new WorkAccount(delivery.budget());
    }

    @Override
    public void execute(Runnable task) {
        assert delivery.loop().isInside();
        tasks.add(task);
        if (!isRunning) {
            proceed();
        }
    }

    private void proceed() {
        isRunning = true;
        try {
            while (!tasks.isEmpty() && !account.isExhausted()) {
                tasks.remove().run();
                account.charge(Steps.PACKET + delivery.takeWork());
            }
        } finally {
            isRunning = false;
            if (!tasks.isEmpty()) {
                account.suspend(SOURCE, this::proceed);
            }
        }
    }
}

package org.rmqtt.simulator.scenario;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.core.cluster.Countdown;
import org.rmqtt.core.cluster.LevelStore;

/** The level of a node's data, which outlives the node's processes. */
final class MemoryLevelStore implements LevelStore {
    int level;
    Countdown countdown = Countdown.NOT_STARTED;
    boolean isFull;

    MemoryLevelStore(int level) {
        this.level = level;
    }

    @Override
    public int level() {
        return level;
    }

    @Override
    public Countdown countdown() {
        return countdown;
    }

    @Override
    public CompletionStage<Void> persist(Countdown newCountdown) {
        countdown = newCountdown;
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> persist(int newLevel) {
        if (isFull) {
            return CompletableFuture.failedFuture(new IllegalStateException("the disk is full"));
        }
        level = newLevel;
        return CompletableFuture.completedFuture(null);
    }
}

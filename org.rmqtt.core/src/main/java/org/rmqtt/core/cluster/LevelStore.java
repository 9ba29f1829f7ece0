package org.rmqtt.core.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.rmqtt.state.BrokerState;

/** Persists the level of this node's data. In a cluster it follows the level of the shared state. Thread-safe. */
public interface LevelStore {
    /** Of a broker without a data directory, which has no earlier release to return to. */
    LevelStore NONE = new LevelStore() {
        @Override
        public int level() {
            return BrokerState.LEVEL;
        }

        @Override
        public Countdown countdown() {
            return Countdown.NOT_STARTED;
        }

        @Override
        public CompletionStage<Void> persist(Countdown countdown) {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletionStage<Void> persist(int level) {
            return CompletableFuture.completedFuture(null);
        }
    };

    /** The level that was persisted last. */
    int level();

    /** The countdown that the current build has persisted last. */
    Countdown countdown();

    /** Completes when the countdown is durable. It does not block. */
    CompletionStage<Void> persist(Countdown countdown);

    /** Completes when the level is durable. It does not block. */
    CompletionStage<Void> persist(int level);
}

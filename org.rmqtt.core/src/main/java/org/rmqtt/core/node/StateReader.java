package org.rmqtt.core.node;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.rmqtt.state.BrokerState;

/** Reads the current shared state, whether that is the standalone one or a cluster's. */
public interface StateReader {
    /** Calls {@code reader} while nothing is applied; any thread. */
    <T> CompletionStage<T> read(Function<BrokerState, T> reader);
}

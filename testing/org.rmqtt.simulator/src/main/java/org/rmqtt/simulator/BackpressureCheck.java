package org.rmqtt.simulator;

import java.util.Optional;
import org.rmqtt.simulator.world.SimCluster;

/** Checks that backpressure keeps no acknowledgement, ping or close unread. No client sends more than a broker can hold. */
final class BackpressureCheck {
    private BackpressureCheck() {}

    static Optional<String> violation(SimCluster cluster, Timeline timeline) {
        return cluster.unreadInputs().stream()
                .filter(input -> timeline.isSteady(input.fromMillis(), input.untilMillis()))
                .findFirst()
                .map(input -> "blocked by backpressure: %s of %s was not read from %d to %d ms"
                        .formatted(input.what(), input.clientId(), input.fromMillis(), input.untilMillis()));
    }
}

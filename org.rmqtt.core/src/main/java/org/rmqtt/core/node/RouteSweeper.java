package org.rmqtt.core.node;

import java.util.concurrent.Executor;
import org.rmqtt.core.env.Environment;
import org.rmqtt.core.routing.Routing;
import org.rmqtt.core.routing.RoutingTable;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.StateObserver;

/** Removes the routes of large sessions that have ended, in slices between commands. Runs while nothing else is applied. */
public final class RouteSweeper implements StateObserver {
    private static final int SLICE_COST = 4096;

    private final Routing routing;
    private final Executor applier;
    private final int sliceCost;

    private boolean isScheduled;

    /** {@code applier} runs a task later, while nothing is applied. */
    public RouteSweeper(Routing routing, Executor applier, Environment env) {
        this.routing = routing;
        this.applier = applier;
        this.sliceCost = env.batchLimit(SLICE_COST);
    }

    /** Takes over the removals of the current table; this must observe the state after that table. */
    public void attach() {
        routing.current().deferRemovalsAbove(sliceCost);
    }

    @Override
    public void removed(ClientRecord client, Removal why) {
        if (!isScheduled) {
            schedule(routing.current());
        }
    }

    private void schedule(RoutingTable table) {
        isScheduled = table.hasStaleRoutes();
        if (isScheduled) {
            applier.execute(() -> {
                table.sweep(sliceCost);
                schedule(table);
            });
        }
    }
}

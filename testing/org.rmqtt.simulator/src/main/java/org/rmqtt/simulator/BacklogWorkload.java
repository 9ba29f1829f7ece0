package org.rmqtt.simulator;

import java.util.Optional;
import org.rmqtt.simulator.world.SimNode;

/**
 * Runs beside the {@link Workload}, with clients and topics of its own. It builds a long queue, and then takes one step after which
 * the broker has work left to do. A fault is aimed at that work.
 */
interface BacklogWorkload {
    /** Builds the queue on the healthy cluster, and continues to publish. The step is due after about so long. */
    void start(long stepMillis);

    /** The node that has the queue now. */
    Optional<SimNode> holder();

    /** Ends the member, or purges the queue. */
    void step();

    /** The faults are over: nothing more is published, and the consumers connect. */
    void stop();

    /** What has still to happen. It is polled, and may retry what a fault has interrupted. */
    Optional<String> unfinished();

    /** What must never happen. */
    Optional<String> violation();
}

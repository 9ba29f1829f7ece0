package org.rmqtt.simulator;

import java.util.function.Consumer;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.party.PartyKind;
import org.rmqtt.simulator.party.Testbed;
import org.rmqtt.simulator.world.SimCluster;

/** One run of a well-behaved party that has healthy brokers to itself. A seed decides the party and all its parameters. */
final class PartySimulation {
    private final PartyKind kind;
    private final Testbed testbed;

    PartySimulation(long seed) {
        Dice dice = new Dice(seed);
        this.kind = PartyKind.of(seed);
        this.testbed = new Testbed(dice);
    }

    /** Sends a line for everything that happens to a reader. */
    PartySimulation narrateTo(Consumer<String> reader) {
        testbed.cluster().narrateTo(reader);
        return this;
    }

    /** Runs it, once. */
    Simulation.Result run() {
        SimCluster cluster = testbed.cluster();
        cluster.coverage().add("[party: " + kind + "]");
        Throwable failure = null;
        try {
            kind.run(testbed);
        } catch (Scheduler.Failure e) {
            failure = withParameters(e.getCause() == null ? e : e.getCause());
        } catch (AssertionError e) {
            failure = withParameters(e);
        }
        return new Simulation.Result(
                failure,
                cluster.scheduler().traceHash(),
                0,
                testbed.deliveries(),
                cluster.coverage().reached());
    }

    private AssertionError withParameters(Throwable cause) {
        String problem = cause instanceof AssertionError ? String.valueOf(cause.getMessage()) : cause.toString();
        return new AssertionError(
                problem + "\n  party: " + kind + "\n  " + String.join("\n  ", testbed.parameters()), cause);
    }
}

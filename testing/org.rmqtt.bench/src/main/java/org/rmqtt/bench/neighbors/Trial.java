package org.rmqtt.bench.neighbors;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.rmqtt.bench.load.Fleet;

/** Runs one troublemaker beside the well-behaved clients. */
final class Trial {
    private static final int READINESS_PERIOD_MILLIS = 250;

    /** The extra time for a troublemaker that has not done its minimum of work. */
    private static final int OVERTIME_SECONDS = 20;

    /** The probes continue for this long, while the broker cleans up after the troublemaker. */
    private static final int AFTERMATH_SECONDS = 1;

    private final Testbed testbed;
    private final Troublemaker troublemaker;
    private long failedReadinessProbes;
    private long work;

    Trial(Testbed testbed, Troublemaker troublemaker) {
        this.testbed = testbed;
        this.troublemaker = troublemaker;
    }

    Measurement run(int seconds) throws IOException, InterruptedException {
        Waits waits = new Waits(() -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        List<String> errors = new ArrayList<>();
        Probes probes = new Probes(testbed, troublemaker.logins(), waits);
        try (probes) {
            probes.connect();
            makeTrouble(probes, seconds).discardSessions();
            probeReadiness(AFTERMATH_SECONDS, () -> true);
            probes.stop();
        } catch (IOException e) {
            errors.add("set-up or clean-up " + e.getMessage());
        }
        if (failedReadinessProbes > 0) {
            errors.add(failedReadinessProbes + " readiness probes failed");
        }
        if (testbed.exitedNodes() > 0) {
            errors.add("a broker process exited");
        }
        return new Measurement(troublemaker, waits, work, errors, testbed.readLogs(), probes.longestLagMillis());
    }

    private Scenario makeTrouble(Probes probes, int seconds) throws IOException, InterruptedException {
        try (Fleet fleet = new Fleet(troublemaker.address())) {
            Scenario scenario = new Scenario(troublemaker.name(), testbed, fleet);
            Runnable trouble = troublemaker.script().prepare(scenario);
            // Collects the garbage of the set-up now, so that no long pause delays the probes.
            System.gc();
            probes.start();
            fleet.execute(trouble);
            probeReadiness(Math.max(seconds, troublemaker.minimumSeconds()), () -> true);
            probeReadiness(OVERTIME_SECONDS, () -> scenario.work() < troublemaker.minimumWork());
            work = scenario.work();
            return scenario;
        }
    }

    private void probeReadiness(int seconds, BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() - deadline < 0 && condition.getAsBoolean()) {
            Thread.sleep(READINESS_PERIOD_MILLIS);
            failedReadinessProbes += testbed.unreadyNodes();
        }
    }
}

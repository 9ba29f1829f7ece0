package org.rmqtt.bench.neighbors;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * What the well-behaved clients experienced beside one troublemaker.
 *
 * @param work what the troublemaker got done
 * @param errors failed readiness probes, brokers that exited, and a failed set-up
 * @param log what the brokers logged meanwhile
 * @param lagMillis the longest delay of the probes' own thread
 */
record Measurement(Troublemaker troublemaker, Waits waits, long work, List<String> errors, String log, long lagMillis) {
    private static final Pattern NODE_DOWN = Pattern.compile("Node \\d+ is declared down");
    private static final Pattern GC_PAUSE = Pattern.compile("GC\\(\\d+\\) Pause .* (\\d+)[.,]\\d+ms");

    boolean leavesBrokersHealthy() {
        return errors.isEmpty()
                && !NODE_DOWN.matcher(log).find()
                && waits.percentile(100) < TimeUnit.SECONDS.toMillis(Probes.TIMEOUT_SECONDS);
    }

    /**
     * The reasons for which it fails; empty if it passes. The longest wait of each operation is compared with its quiet median, so an
     * outlier in the baseline excuses nothing.
     */
    List<String> violations(Waits quiet, Topology topology) {
        List<String> violations = new ArrayList<>();
        for (Operation operation : Operation.values()) {
            long extra = waits.percentile(100, Set.of(operation)) - quiet.percentile(50, Set.of(operation));
            if (extra > topology.allowanceMillis()) {
                violations.add(operation + " +" + extra + " ms");
            }
        }
        if (troublemaker.equals(Troublemaker.QUIET) && !topology.isQuiet(waits)) {
            violations.add("the baseline is too slow to compare with; use an idle machine");
        }
        violations.addAll(waits.failures());
        violations.addAll(errors);
        NODE_DOWN.matcher(log).results().map(MatchResult::group).distinct().forEach(violations::add);
        if (work < troublemaker.minimumWork()) {
            violations.add("the troublemaker got " + work + " " + troublemaker.unit() + ", expected at least "
                    + troublemaker.minimumWork());
        }
        return violations;
    }

    long longestGcPauseMillis() {
        return GC_PAUSE.matcher(log)
                .results()
                .mapToLong(pause -> Long.parseLong(pause.group(1)))
                .max()
                .orElse(0);
    }
}

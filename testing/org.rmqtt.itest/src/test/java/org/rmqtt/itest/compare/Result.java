package org.rmqtt.itest.compare;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The outcomes of one workload. The first broker is judged, and the others are its references. */
record Result(Workload workload, List<String> brokers, List<Outcome> outcomes) {
    /** Any defect fails, so that the verdict does not depend on how much a reference happens to lose. */
    boolean hasFailed() {
        return !outcomes.get(0).isFlawless();
    }

    /** One line for each reference that has done better in a count. */
    private List<String> regressions() {
        List<String> lines = new ArrayList<>();
        for (int i = 1; i < outcomes.size(); i++) {
            List<Outcome.Defect> defects = outcomes.get(0).worseThan(outcomes.get(i));
            if (!defects.isEmpty()) {
                lines.add("  WORSE than " + brokers.get(i) + ": " + defects);
            }
        }
        return lines;
    }

    /** {@code options} select the same builds in a replay. */
    String report(String options) {
        List<String> lines = new ArrayList<>(List.of(workload.toString(), table(brokers, outcomes)));
        lines.addAll(regressions());
        if (hasFailed()) {
            lines.add("  FAILED. Replay: run/compare --seed " + workload.seed() + " --workloads 1" + options);
        }
        return String.join("\n", lines);
    }

    /** The table of the sums of at least one result. */
    static String total(List<Result> results) {
        List<String> brokers = results.get(0).brokers();
        List<Outcome> sums = Stream.generate(Outcome::new).limit(brokers.size()).toList();
        for (Result result : results) {
            for (int i = 0; i < sums.size(); i++) {
                sums.get(i).include(result.outcomes().get(i));
            }
        }
        return table(brokers, sums);
    }

    private static String table(List<String> brokers, List<Outcome> outcomes) {
        return IntStream.range(0, brokers.size())
                .mapToObj(i -> outcomes.get(i).row(brokers.get(i)))
                .collect(Collectors.joining("\n", Outcome.HEADER + "\n", ""));
    }
}

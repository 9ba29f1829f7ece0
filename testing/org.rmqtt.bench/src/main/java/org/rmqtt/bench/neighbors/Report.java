package org.rmqtt.bench.neighbors;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Formats the measurements, and gives the verdict. Mosquitto is there for comparison, and cannot fail the run. */
final class Report {
    private static final String LINE = "%-9s  %-19s %6s %7s %5s %5s  %-23s %s";

    private final Set<Topology> columns = new LinkedHashSet<>();
    private final Map<String, Map<Topology, String>> rows = new LinkedHashMap<>();
    private final List<String> failed = new ArrayList<>();

    static String header() {
        return LINE.formatted(
                "broker", "troublemaker", "p99", "longest", "GC", "lag", "its work", "verdict (times in ms)");
    }

    /** Records a measurement, and returns its line. */
    String add(Topology topology, Measurement measurement, Waits quiet) {
        Troublemaker troublemaker = measurement.troublemaker();
        List<String> violations = measurement.violations(quiet, topology);
        boolean fails = !violations.isEmpty() && !topology.isMosquitto();
        if (fails) {
            failed.add(troublemaker.name() + " on " + topology.label());
        }
        long p99 = measurement.waits().percentile(99);
        long longest = measurement.waits().percentile(100);
        columns.add(topology);
        rows.computeIfAbsent(troublemaker.name(), name -> new HashMap<>())
                .put(
                        topology,
                        String.format(
                                Locale.ROOT, "%,d / %,d%s", p99, longest, violations.isEmpty() ? "" : " (missed)"));
        String work = troublemaker.unit().isEmpty()
                ? ""
                : String.format(Locale.ROOT, "%,d %s", measurement.work(), troublemaker.unit());
        String verdict =
                violations.isEmpty() ? "ok" : (fails ? "FAILED: " : "missed: ") + String.join("; ", violations);
        return LINE.formatted(
                topology.label(),
                troublemaker.name(),
                p99,
                longest,
                measurement.longestGcPauseMillis(),
                measurement.lagMillis(),
                work,
                verdict);
    }

    boolean hasPassed() {
        return failed.isEmpty();
    }

    /** A Markdown table with the brokers side by side, and the verdict. */
    String summary() {
        StringBuilder out = new StringBuilder(row("p99 / longest wait, ms", Topology::label));
        out.append("|---".repeat(columns.size() + 1)).append("|\n");
        rows.forEach((name, cells) -> out.append(row("`" + name + "`", topology -> cells.getOrDefault(topology, "-"))));
        return out + "\n" + (hasPassed() ? "PASSED" : "FAILED: " + String.join(", ", failed));
    }

    private String row(String title, Function<Topology, String> cell) {
        return columns.stream().map(cell).collect(Collectors.joining(" | ", "| " + title + " | ", " |\n"));
    }
}

package org.rmqtt.bench.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The figures of the last quick run that was kept, as ratios to mosquitto, which hold on other machines better than the figures do.
 *
 * @param file lines of workload, figure and ratio, with tabs between them
 */
record RecordedFigures(Path file) {
    /** Prints those of this run beside them, and writes a file that can take their place. */
    void compare(List<FigureTable> tables, Path fresh) throws IOException {
        Map<String, Double> recorded = new HashMap<>();
        for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
            int tab = line.lastIndexOf('\t');
            if (tab > 0) {
                recorded.put(line.substring(0, tab), Double.parseDouble(line.substring(tab + 1)));
            }
        }
        System.out.println("\n| times mosquitto | figure | now | recorded | now / recorded |\n|---|---|---|---|---|");
        List<String> lines = new ArrayList<>();
        tables.forEach(table -> table.ratios().forEach((name, now) -> {
            Double then = recorded.get(name);
            if (then != null) {
                System.out.printf(
                        Locale.ROOT, "| %s | %.2f | %.2f | %.2f |%n", name.replace("\t", " | "), now, then, now / then);
            }
            lines.add(String.format(Locale.ROOT, "%s\t%.2f", name, now));
        }));
        Files.write(fresh, lines);
        System.out.println("\nTo record this run, copy " + fresh + " to " + file);
    }
}

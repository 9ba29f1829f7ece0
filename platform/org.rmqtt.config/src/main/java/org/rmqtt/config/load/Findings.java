package org.rmqtt.config.load;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.rmqtt.config.load.Problem.Severity;
import org.rmqtt.support.toml.TomlFile;

/** What is found while a configuration is put together, in the order in which people read its sources. */
final class Findings {
    /**
     * Where a value stands.
     *
     * @param text for people: file and line, or the name of a variable
     * @param source the number of its source
     * @param line its line, or 0
     */
    record Where(String text, int source, int line) {}

    private record Found(Where where, Problem problem) {}

    private final List<Found> all = new ArrayList<>();
    private int sources;

    /** Begins another source; what is found there comes after what was found before. */
    void nextSource() {
        sources++;
    }

    /** A place in a file. */
    Where at(TomlFile file, String path) {
        return new Where(file.at(path), sources, file.places().lineOf(path));
    }

    /** A place without lines. */
    Where at(String name) {
        return new Where(name, sources, 0);
    }

    void add(Severity severity, Where where, String text) {
        all.add(new Found(where, new Problem(severity, where.text() + ": " + text)));
    }

    /** Warns of a key that is ignored because it is unknown. */
    void addUnknownKey(Where where, String text) {
        all.add(new Found(where, new Problem(Severity.WARNING, where.text() + ": " + text, true, "")));
    }

    /** Warns of a file that is named after a plug-in that is not known. */
    void addUnclaimedFile(Where where, String plugin, String text) {
        all.add(new Found(where, new Problem(Severity.WARNING, where.text() + ": " + text, true, plugin)));
    }

    List<Problem> inOrder() {
        return all.stream()
                .sorted(Comparator.comparingInt((Found found) -> found.where().source())
                        .thenComparingInt(found -> found.where().line()))
                .map(Found::problem)
                .toList();
    }
}

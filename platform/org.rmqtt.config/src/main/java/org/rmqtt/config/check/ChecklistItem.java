package org.rmqtt.config.check;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The result of one item of the production checklist.
 *
 * @param findings what is open
 */
record ChecklistItem(String title, Status status, List<String> findings) {
    enum Status {
        OK,
        OPEN,
        /** Only a check that is new in this release has findings. That does not change the exit code. */
        WARNING,
        /** The configuration does not show whether it is done. */
        MANUAL,
        /** It concerns a cluster, and the node is in none. */
        SKIPPED
    }

    static ChecklistItem checked(String title, List<String> findings) {
        return new ChecklistItem(title, findings.isEmpty() ? Status.OK : Status.OPEN, findings);
    }

    static ChecklistItem manual(String title) {
        return new ChecklistItem(title, Status.MANUAL, List.of());
    }

    /** An item of which the configuration shows only a part. */
    static ChecklistItem partlyChecked(String title, List<String> findings) {
        return findings.isEmpty() ? manual(title) : checked(title, findings);
    }

    /** Adds the findings of a check that is new in this release. A configuration that passed before an upgrade thus still passes. */
    ChecklistItem withWarnings(List<String> warnings) {
        return warnings.isEmpty()
                ? this
                : new ChecklistItem(
                        title,
                        status == Status.OPEN ? Status.OPEN : Status.WARNING,
                        Stream.concat(findings.stream(), warnings.stream()).toList());
    }

    ChecklistItem skipped() {
        return new ChecklistItem(title, Status.SKIPPED, List.of());
    }

    Stream<String> lines() {
        return Stream.concat(
                Stream.of("  %-9s%s".formatted(status.name().toLowerCase(Locale.ROOT), title)),
                findings.stream().map(finding -> "             " + finding));
    }
}

package org.rmqtt.config.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.support.toml.Canonical;

/**
 * The removal of a key that grants access, or a change that only takes access away from a named table of settings, until the log has it.
 *
 * @param path the key, which begins with its scope; for a table, its plug-in and name in place of the key
 * @param id the same on all nodes, so that the log accepts it once
 * @param version the log's version when it was requested, or {@link #UNKNOWN_VERSION}
 * @param before the value that it removes; empty if that is unknown
 * @param table the changes of a table, with their {@linkplain Companion companions}; empty for a key
 */
record Revocation(String path, long id, long version, String author, String before, List<Change> table) {
    /** It was requested on a node that was not a member. */
    static final long UNKNOWN_VERSION = Long.MAX_VALUE;

    private static final int FIXED_FIELDS = 5;

    static Revocation decode(String encoded) {
        List<String> fields = ((List<?>) Canonical.parse(encoded))
                .stream().map(String::valueOf).toList();
        List<Change> table = new ArrayList<>();
        for (int i = FIXED_FIELDS; i < fields.size(); i += 3) {
            table.add(new Change(fields.get(i), nullIfEmpty(fields.get(i + 1)), nullIfEmpty(fields.get(i + 2))));
        }
        return new Revocation(
                fields.get(0),
                Long.parseLong(fields.get(1)),
                Long.parseLong(fields.get(2)),
                fields.get(3),
                fields.get(4),
                table);
    }

    /** As it is persisted and sent to other nodes. */
    String encode() {
        List<Object> fields = new ArrayList<>(List.of(path, id, version, author, before));
        for (Change change : table) {
            fields.add(change.key());
            fields.add(Objects.requireNonNullElse(change.before(), ""));
            fields.add(Objects.requireNonNullElse(change.after(), ""));
        }
        return Canonical.of(fields);
    }

    private static @Nullable String nullIfEmpty(String value) {
        return value.isEmpty() ? null : value;
    }

    /** For a node that is ahead of the one on which it was requested. */
    Revocation notBefore(long later) {
        return new Revocation(path, id, Math.max(version, later), author, before, table);
    }

    /** Of two revocations of one path, the one that stays pending: a table that is to be removed must not merely be disabled. */
    Revocation followedBy(Revocation next) {
        return next.disables() && !disables() ? this : next;
    }

    private boolean disables() {
        return table.stream().anyMatch(change -> !Companion.isCompanion(change.key()) && change.after() != null);
    }

    /** What the log gets. */
    List<Change> changes() {
        return table.isEmpty() ? List.of(new Change(path, nullIfEmpty(before), null)) : table;
    }

    long chars() {
        return changes().stream().mapToLong(Change::size).sum() + author.length();
    }
}

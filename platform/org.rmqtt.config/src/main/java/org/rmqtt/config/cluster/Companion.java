package org.rmqtt.config.cluster;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.support.toml.Canonical;

/**
 * A second entry in the Raft log for a key in a table, which says which table is meant. Its key depends on the table's names, so a
 * change of another table at the same index does not replace it.
 *
 * @param key the key with the index that the table had on the committing node
 * @param value null if the key was removed
 * @param names the table's names, the newest first
 */
record Companion(String key, @Nullable String value, List<String> names) {
    /** Earlier releases ignore the keys of cluster plug-ins, which are node-local. */
    private static final String PREFIX = ClusterConfig.SETTINGS + "/rmqtt-cluster-tables/";

    /** Earlier releases mask the value of such a key in their history. */
    private static final String SUFFIX = ".secret";

    static boolean isCompanion(String logKey) {
        return logKey.startsWith(PREFIX);
    }

    static Companion decode(String logKey, String logValue) {
        List<String> items = ((List<?>) Canonical.parse(logValue))
                .stream().map(String::valueOf).toList();
        return new Companion(
                logKey.substring(PREFIX.length(), logKey.lastIndexOf('/')),
                items.get(0).isEmpty() ? null : items.get(0),
                items.subList(1, items.size()));
    }

    String logKey() {
        return PREFIX + key + "/" + Long.toHexString(Canonical.digest(Canonical.of(names))) + SUFFIX;
    }

    Change encode() {
        Stream<String> items = Stream.concat(Stream.of(Objects.requireNonNullElse(value, "")), names.stream());
        return new Change(logKey(), null, Canonical.of(items.toList()));
    }
}

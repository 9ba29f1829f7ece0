package org.rmqtt.config.cluster;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.support.toml.Canonical;

/**
 * The scope that records which entries of the log were edited by hand on a majority of the nodes. A record names the version that it
 * supersedes, so it cannot undo a parallel change, as a write to the key itself could. Earlier releases ignore the scope.
 */
final class AgreedEdits implements ConfigScope {
    private static final String NAME = "edited";
    private static final String PREFIX = NAME + "/";

    /** The record for an entry that those nodes have replaced with the same value, or removed for null. */
    static Change replacement(String path, Entry entry, @Nullable String value) {
        return new Change(PREFIX + path, null, Canonical.of(List.of(Applier.stamp(entry), value == null ? "" : value)));
    }

    /** The record for an entry that the nodes have replaced with different values. Each keeps its own. */
    static Change release(String path, Entry entry) {
        return new Change(PREFIX + path, null, Canonical.of(List.of(Applier.stamp(entry))));
    }

    /** Whether a record supersedes the log's entry of a key. {@code resolved} is a result of {@link #resolve}. */
    static boolean isEdited(Map<String, Entry> resolved, String path) {
        return resolved.containsKey(PREFIX + path);
    }

    /**
     * The entries of the log with the records applied, and without the outdated records. The entries keep their versions, or an earlier
     * release would apply the old value again.
     */
    static Map<String, Entry> resolve(Map<String, Entry> inLog) {
        Map<String, Entry> resolved = new HashMap<>(inLog);
        inLog.forEach((key, edit) -> {
            if (key.startsWith(PREFIX)) {
                String path = key.substring(PREFIX.length());
                Entry entry = inLog.get(path);
                List<?> fields = (List<?>) Canonical.parse(edit.value());
                if (entry == null || !fields.get(0).equals(Applier.stamp(entry))) {
                    resolved.remove(key);
                } else if (fields.size() == 1) {
                    resolved.remove(path);
                } else {
                    String value = String.valueOf(fields.get(1));
                    resolved.put(path, new Entry(value.isEmpty() ? null : value, entry.version(), entry.timeMillis()));
                }
            }
        });
        return resolved;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Map<String, String> values() {
        return Map.of();
    }

    @Override
    public void apply(Map<String, String> changes) {
        throw new UnsupportedOperationException("the records apply through the scopes that they name");
    }

    @Override
    public String shown(String key, String value) {
        List<?> fields = (List<?>) Canonical.parse(value);
        return fields.size() > 1 && fields.get(1).equals("") ? "removed" : "replaced";
    }

    @Override
    public boolean isReversible() {
        return false;
    }
}

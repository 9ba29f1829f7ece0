package org.rmqtt.config.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.support.toml.Canonical;
import org.rmqtt.support.toml.StateFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the cluster's values on this node, each once: a later edit by hand wins. The exception is a key that has its value from before
 * the cluster's changes again when the node starts, as in a container whose files are reset. Confined to one thread.
 */
final class Applier {
    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);
    private static final int MAX_NAMED = 10;

    /** The {@link #stamp} of no entry. */
    private static final String NO_VERSION = "0@0";

    private final StateFile file;

    /** Null until it is read. */
    private Map<String, Receipt> receipts;

    private final Map<String, Seen> seen = new HashMap<>();
    /** The values of each scope when the node started. */
    private final Map<String, Map<String, String>> initial = new HashMap<>();

    private final Map<String, String> failures = new ConcurrentSkipListMap<>();
    /** By their keys; see {@link #lostChanges}. */
    private final Map<String, Change> lost = new TreeMap<>();

    private boolean isUnsaved;

    /**
     * What was applied of a key.
     *
     * @param version the version and its time, since another cluster counts from 1 again
     * @param applied the digest of the cluster's value
     * @param original the digest of the value that the cluster has replaced; equal to {@code applied} after an edit by hand
     */
    private record Receipt(String version, long applied, long original) {
        static Receipt parse(String line) {
            String[] parts = line.split(" ");
            return new Receipt(parts[0], Long.parseLong(parts[1]), Long.parseLong(parts[2]));
        }

        /** Whether it is later than an entry, by both version and time. */
        boolean isAfter(Entry entry) {
            int at = version.indexOf('@');
            return Long.parseLong(version.substring(0, at)) > entry.version()
                    && Long.parseLong(version.substring(at + 1)) >= entry.timeMillis();
        }

        String line() {
            return version + " " + applied + " " + original;
        }
    }

    private record Seen(long version, Map<String, String> values) {}

    Applier(Path dataDirectory) {
        file = new StateFile(dataDirectory.resolve("cluster-config"));
    }

    /** Whether neither the cluster's version nor the node's values have changed since the last call of {@link #apply}. */
    boolean isCurrent(ConfigScope scope, long version) {
        Seen last = seen.get(scope.name());
        return last != null && last.version == version && last.values == scope.values();
    }

    /**
     * Applies what is due of a scope's entries; gives whether there was anything.
     *
     * @param entries by the keys of the scope in the cluster configuration
     * @param here gives the key on this node for each of those
     */
    boolean apply(ConfigScope scope, long version, Map<String, Entry> entries, UnaryOperator<String> here) {
        boolean isStart = !seen.containsKey(scope.name());
        Map<String, String> local = scope.values();
        initial.computeIfAbsent(scope.name(), name -> new HashMap<>(local));
        Map<String, Entry> due = new TreeMap<>();
        Set<String> reset = new TreeSet<>();
        lost.keySet().removeIf(path -> path.startsWith(scope.name() + "/"));
        latest(scope, entries, here).forEach((key, entry) -> {
            String path = scope.name() + "/" + key;
            Receipt receipt = receipts().get(path);
            String own = local.get(here.apply(key));
            if (isOutdatedCredential(scope, entry, receipt, own)) {
                if (Canonical.digest(own) == receipt.applied) {
                    lost.put(path, new Change(path, entry.value(), own));
                }
            } else if (!hasReceipt(path, entry)) {
                due.put(key, entry);
            } else if (receipt.original != receipt.applied) {
                long digest = Canonical.digest(own);
                if (digest == receipt.original && (isStart || failures.containsKey(path))) {
                    if (isStart) {
                        reset.add(key);
                    }
                    due.put(key, entry);
                } else if (digest != receipt.applied) {
                    remember(path, new Receipt(receipt.version, receipt.applied, receipt.applied));
                }
            }
        });
        if (!reset.isEmpty()) {
            LOG.info(
                    "Applying {} keys of {} again, which have their values from before the cluster changed them: {}",
                    reset.size(),
                    scope.name(),
                    reset.stream().limit(MAX_NAMED).toList());
        }
        failures.keySet()
                .removeIf(path -> path.startsWith(scope.name() + "/")
                        && !due.containsKey(path.substring(scope.name().length() + 1)));
        if (!due.isEmpty() && !attempt(scope, due, local, here)) {
            // one change that does not fit this node must not hold the others back
            Map<Long, Map<String, Entry>> byVersion = new TreeMap<>();
            due.forEach((key, entry) -> byVersion
                    .computeIfAbsent(entry.version(), any -> new TreeMap<>())
                    .put(key, entry));
            if (byVersion.size() > 1) {
                byVersion.values().forEach(some -> attempt(scope, some, local, here));
            }
        }
        // such a scope may ignore a withdrawn value, which the next call records as an edit by hand
        boolean isSettled = reset.isEmpty() || !scope.sharesWithdrawals();
        seen.put(scope.name(), new Seen(isSettled ? version : -1, local));
        save();
        return !due.isEmpty();
    }

    /** Whether the log was restored or recovered to a credential that this node has seen removed or replaced since. */
    private static boolean isOutdatedCredential(ConfigScope scope, Entry entry, Receipt receipt, String own) {
        return receipt != null
                && entry.value() != null
                && !entry.value().equals(own)
                && receipt.isAfter(entry)
                && scope.sharesWithdrawals();
    }

    /** The removals and replacements of credentials that this node has applied, and that the log has lost. */
    List<Change> lostChanges() {
        return List.copyOf(lost.values());
    }

    /**
     * The latest entries for each key on this node. A key in a table has one entry for its index and one for its companion, and more
     * after the table has moved. They share the receipt of the latest one that was applied.
     */
    private Map<String, Entry> latest(ConfigScope scope, Map<String, Entry> entries, UnaryOperator<String> here) {
        Map<String, Entry> latest = new HashMap<>();
        for (List<String> keys :
                entries.keySet().stream().collect(Collectors.groupingBy(here)).values()) {
            long version = keys.stream()
                    .mapToLong(key -> entries.get(key).version())
                    .max()
                    .orElseThrow();
            Optional<Receipt> applied = keys.stream()
                    .filter(key -> hasReceipt(scope.name() + "/" + key, entries.get(key)))
                    .max(Comparator.comparingLong(key -> entries.get(key).version()))
                    .map(key -> receipts().get(scope.name() + "/" + key));
            keys.stream().filter(key -> entries.get(key).version() == version).forEach(key -> {
                latest.put(key, entries.get(key));
                applied.ifPresent(receipt -> remember(scope.name() + "/" + key, receipt));
            });
        }
        return latest;
    }

    private boolean hasReceipt(String path, Entry entry) {
        Receipt receipt = receipts().get(path);
        return receipt != null && receipt.version.equals(stamp(entry));
    }

    /** Whether this node has applied and persisted an entry. */
    boolean isApplied(String path, Entry entry) {
        return hasReceipt(path, entry) && !failures.containsKey(path);
    }

    /** As {@link #apply}, for the whole cluster configuration. */
    boolean applyAll(ConfigScope scope, long version, Map<String, Entry> entries, LocalKeys localKeys) {
        String prefix = scope.name() + "/";
        Map<String, Entry> shared = new HashMap<>(entries);
        shared.keySet().removeIf(path -> !path.startsWith(prefix));
        if (scope.sharesWithdrawals()) {
            shared.forEach((path, entry) -> {
                if (AgreedEdits.isEdited(entries, path)) {
                    followAgreedEdit(path, entry, scope.values().get(path.substring(prefix.length())));
                }
            });
        }
        Map<String, Entry> own = new HashMap<>();
        Map<String, String> here = new HashMap<>();
        Set<String> applied = receipts().values().stream().map(Receipt::version).collect(Collectors.toSet());
        TableNames tables = new TableNames(shared, scope.values());
        tables.locate(entry -> applied.contains(stamp(entry))).forEach((path, located) -> {
            if (!localKeys.containsInAllReleases(located)) {
                own.put(path.substring(prefix.length()), tables.entry(path));
                here.put(path.substring(prefix.length()), located.substring(prefix.length()));
            }
        });
        return apply(scope, version, own, here::get);
    }

    /** Such an edit changes an entry's value but not its version. It makes the entry due again, unless this node has an edit of its own. */
    private void followAgreedEdit(String path, Entry entry, String own) {
        Receipt receipt = receipts().get(path);
        long agreed = Canonical.digest(entry.value());
        if (hasReceipt(path, entry) && receipt.applied != agreed) {
            remember(
                    path,
                    Canonical.digest(own) == receipt.applied
                            ? new Receipt(NO_VERSION, receipt.applied, receipt.original)
                            : new Receipt(receipt.version, agreed, agreed));
        }
    }

    private boolean attempt(
            ConfigScope scope, Map<String, Entry> due, Map<String, String> local, UnaryOperator<String> here) {
        Map<String, String> changes = new TreeMap<>();
        due.forEach((key, entry) -> changes.put(here.apply(key), entry.value()));
        try {
            scope.apply(changes);
        } catch (IOException | RuntimeException e) {
            String why = String.valueOf(e.getMessage());
            if (due.keySet().stream().anyMatch(key -> !failures.containsKey(scope.name() + "/" + key))) {
                LOG.error("Failed to apply the cluster configuration of {}; retrying: {}", scope.name(), why);
            }
            due.keySet().forEach(key -> failures.put(scope.name() + "/" + key, why));
            return false;
        }
        due.forEach((key, entry) -> {
            String path = scope.name() + "/" + key;
            Receipt before = receipts.get(path);
            long replaced = Canonical.digest(local.get(here.apply(key)));
            long applied = Canonical.digest(entry.value());
            // a change in this node's web console is in force here before the cluster commits it
            long original = replaced == applied
                    ? Canonical.digest(initial.get(scope.name()).get(here.apply(key)))
                    : replaced;
            // after a failed write, the value may be in effect in memory already
            boolean isFollowUp = before != null
                    && (before.applied == replaced || (replaced == applied && failures.containsKey(path)));
            remember(path, new Receipt(stamp(entry), applied, isFollowUp ? before.original : original));
            failures.remove(path);
        });
        LOG.info(
                "Applied the cluster configuration of {}: version {}, {} keys",
                scope.name(),
                due.values().stream().mapToLong(Entry::version).max().orElseThrow(),
                changes.size());
        return true;
    }

    /** Identifies an entry, also among those of another cluster. */
    static String stamp(Entry entry) {
        return entry.version() + "@" + entry.timeMillis();
    }

    private void remember(String path, Receipt receipt) {
        isUnsaved |= !receipt.equals(receipts.put(path, receipt));
    }

    private Map<String, Receipt> receipts() {
        if (receipts == null) {
            receipts = new HashMap<>();
            try {
                file.read().forEach((path, line) -> receipts.put(path, Receipt.parse(line)));
            } catch (IOException | RuntimeException e) {
                LOG.warn(
                        "Failed to read {}; applying the whole cluster configuration again: {}",
                        file.path(),
                        e.toString());
                receipts.clear();
            }
        }
        return receipts;
    }

    /** The version of the last entry of a key that this node has applied, or 0. */
    long appliedVersion(String path) {
        Receipt receipt = receipts().get(path);
        return receipt == null ? 0 : Long.parseLong(receipt.version.replaceFirst("@.*", ""));
    }

    /** Forgets the keys that the cluster no longer has. */
    void retain(Set<String> paths) {
        isUnsaved |= receipts().keySet().retainAll(paths);
    }

    private void save() {
        if (isUnsaved) {
            isUnsaved = false;
            try {
                file.write(receipts.entrySet().stream()
                        .collect(Collectors.toMap(
                                Map.Entry::getKey, each -> each.getValue().line())));
            } catch (IOException e) {
                LOG.warn(
                        "Failed to write {}; the next start will apply the latest changes again: {}",
                        file.path(),
                        e.toString());
            }
        }
    }

    /** Why keys are not applied; any thread. */
    Map<String, String> failures() {
        return Collections.unmodifiableMap(failures);
    }
}

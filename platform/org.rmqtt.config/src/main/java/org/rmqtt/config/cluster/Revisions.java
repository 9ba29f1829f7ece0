package org.rmqtt.config.cluster;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.rmqtt.api.config.ClusterConfig;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.api.config.SettingsLog.Revision;
import org.rmqtt.support.toml.Canonical;

/** Validates changes against this node's values, and commits them. Confined to one thread, except for {@link #history}. */
record Revisions(SettingsLog log, Supplier<List<ConfigScope>> scopes, Supplier<LocalKeys> local) {
    static final long CONFLICT = -1;

    private Optional<ConfigScope> scopeOf(String path) {
        return scopes.get().stream()
                .filter(scope -> path.startsWith(scope.name() + "/"))
                .findAny();
    }

    private static String keyOf(String path) {
        return path.substring(path.indexOf('/') + 1);
    }

    /** The scope of a key, or of a scope's name and a slash. */
    ConfigScope running(String path) {
        return scopeOf(path)
                .orElseThrow(() ->
                        new IllegalArgumentException("the plug-in that owns " + path + " is not running on this node"));
    }

    /** Sets keys, which begin with their scopes. */
    CompletionStage<Long> commit(String author, Map<String, String> values) {
        return append(author, validate(values));
    }

    /**
     * Sets keys of a scope, unless one of them is set: then it completes with 0. The log accepts only the first command with an id, and this
     * one's is derived from the scope's version. So it completes with {@link #CONFLICT} if a parallel call came first.
     *
     * @param whenReceived completes when this node has a version
     */
    CompletionStage<Long> create(
            String author, String scope, Map<String, String> values, LongFunction<CompletionStage<?>> whenReceived) {
        List<Change> changes = validate(values);
        Map<String, Entry> inLog = log.entries();
        Map<String, Entry> entries = AgreedEdits.resolve(inLog);
        if (changes.stream()
                .anyMatch(change -> change.before() != null
                        || (entries.containsKey(change.key())
                                && entries.get(change.key()).value() != null))) {
            return CompletableFuture.completedFuture(0L);
        }
        long scopeVersion = inLog.entrySet().stream()
                .filter(each -> each.getKey().startsWith(scope + "/"))
                .mapToLong(each -> each.getValue().version())
                .max()
                .orElse(0);
        return log.append(Canonical.digest("create " + scope + " " + scopeVersion), author, changes)
                .thenCompose(version -> whenReceived
                        .apply(version)
                        .thenApply(received -> log.history().stream()
                                        .anyMatch(revision -> revision.version() == version
                                                && revision.changes().equals(changes))
                                ? version
                                : CONFLICT));
    }

    private List<Change> validate(Map<String, String> values) {
        if (!log.isAvailable()) {
            throw new IllegalArgumentException("this node is not a member of a Raft cluster");
        }
        Map<ConfigScope, Map<String, String>> byScope = new IdentityHashMap<>();
        List<Change> changes = new ArrayList<>();
        new TreeMap<>(values).forEach((path, value) -> {
            if (local.get().contains(path)) {
                throw new IllegalArgumentException(path + " is node-local: change it on each node");
            }
            ConfigScope scope = running(path);
            byScope.computeIfAbsent(scope, any -> new HashMap<>()).put(keyOf(path), value);
            changes.add(new Change(path, scope.values().get(keyOf(path)), value));
        });
        byScope.forEach(ConfigScope::check);
        return changes;
    }

    private TableNames tables() {
        return new TableNames(
                log.entries(), running(ClusterConfig.SETTINGS + "/").values());
    }

    private CompletionStage<Long> append(String author, List<Change> changes) {
        boolean hasTables = changes.stream()
                .anyMatch(change -> TableNames.table(change.key()).isPresent());
        return log.append(author, hasTables ? tables().withCompanions(changes) : changes);
    }

    CompletionStage<Long> rollBack(String author, long version) {
        Revision revision = revisions().stream()
                .filter(each -> each.version() == version)
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("version " + version + " is not in the history"));
        TableNames tables = tables();
        Map<String, String> located = tables.locate(any -> true);
        Map<String, Entry> latest = tables.latest(located);
        Map<String, String> logKeys = new HashMap<>();
        revision.changes().stream()
                .filter(change -> Companion.isCompanion(change.key()))
                .forEach(change -> logKeys.put(
                        Companion.decode(change.key(), change.after()).key(), change.key()));
        Map<String, Entry> resolved = AgreedEdits.resolve(log.entries());
        Map<String, String> restored = new HashMap<>();
        for (Change change : revision.changes()) {
            if (Companion.isCompanion(change.key())) {
                continue;
            } else if (!running(change.key()).isReversible()) {
                throw new IllegalArgumentException(change.key() + " cannot be rolled back");
            }
            String logKey = logKeys.getOrDefault(change.key(), change.key());
            String here = located.getOrDefault(logKey, change.key());
            for (Entry now : Arrays.asList(tables.entry(logKey), latest.get(here))) {
                if (now != null && !Objects.equals(now.value(), change.after())) {
                    throw new IllegalArgumentException("version " + now.version() + " has changed " + change.key()
                            + " again; roll that back first");
                }
            }
            if (isEditedCredential(change, resolved)) {
                throw new IllegalArgumentException(
                        change.key() + " has been edited by hand since version " + version + "; set it instead");
            }
            if (!tables.canRestore(logKey, located, revision)) {
                throw new IllegalArgumentException("the table of " + change.key() + " has been deleted or replaced");
            }
            restored.put(here, change.before());
        }
        return commit(author, restored);
    }

    /** Whether a credential was removed or replaced outside the log after a change, on this node or on a majority. */
    private boolean isEditedCredential(Change change, Map<String, Entry> resolved) {
        ConfigScope scope = running(change.key());
        return AgreedEdits.isEdited(resolved, change.key())
                || (scope.sharesWithdrawals()
                        && !Objects.equals(scope.values().get(keyOf(change.key())), change.after()));
    }

    /** Commits what has changed in some scopes since their values were taken, unless it has come from the cluster. */
    CompletionStage<Long> share(String author, Map<ConfigScope, Map<String, String>> earlier) {
        TableNames tables = tables();
        Map<String, Entry> entries = tables.latest(tables.locate(any -> true));
        List<Change> changes = new ArrayList<>();
        earlier.forEach((scope, before) -> {
            Map<String, String> after = scope.values();
            Map<String, String> own = new HashMap<>();
            Stream.concat(before.keySet().stream(), after.keySet().stream())
                    .distinct()
                    .sorted()
                    .forEach(key -> {
                        String path = scope.name() + "/" + key;
                        String value = after.get(key);
                        boolean isOfCluster = entries.containsKey(path)
                                && Objects.equals(entries.get(path).value(), value);
                        if (!Objects.equals(before.get(key), value)
                                && !isOfCluster
                                && !local.get().contains(path)) {
                            changes.add(new Change(path, before.get(key), value));
                            own.put(key, value);
                        }
                    });

            scope.check(own);
        });
        return changes.isEmpty() ? CompletableFuture.completedFuture(0L) : append(author, changes);
    }

    private List<Revision> revisions() {
        return log.isAvailable() ? log.history() : List.of();
    }

    List<Revision> history() {
        List<Revision> shown = new ArrayList<>();
        for (Revision each : revisions()) {
            shown.add(
                    0,
                    new Revision(
                            each.version(),
                            each.timeMillis(),
                            each.author(),
                            each.changes().stream()
                                    .filter(change -> !Companion.isCompanion(change.key()))
                                    .map(change -> new Change(
                                            change.key(),
                                            shown(change.key(), change.before()),
                                            shown(change.key(), change.after())))
                                    .toList()));
        }
        return shown;
    }

    private String shown(String path, String value) {
        return value == null
                ? null
                : scopeOf(path).map(scope -> scope.shown(keyOf(path), value)).orElse("***");
    }
}

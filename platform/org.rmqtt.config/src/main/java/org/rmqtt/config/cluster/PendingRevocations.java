package org.rmqtt.config.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.rmqtt.api.config.ClusterConfig.SETTINGS;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ClusterConfig.Revoked;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.NoQuorumException;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.api.operation.AlarmKind;
import org.rmqtt.api.operation.AlarmSource.Condition;
import org.rmqtt.config.key.RevocationFile;
import org.rmqtt.support.toml.StateFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The revocations that are in effect on this node, and not yet in the log. Each node that has one tries to commit it, so it outlives the
 * node on which it was requested. Confined to one thread, except for {@link #conditions}, {@link #revoke}, {@link #revokeTable},
 * {@link #revokeTableHere} and {@link #answer}.
 */
final class PendingRevocations {
    static final String SUBJECT = "rmqtt-config.revoke";
    static final String NOT_JOINED =
            "this node has not joined its Raft cluster; the change needs a quorum, so send it to a member or try again later";

    private static final Logger LOG = LoggerFactory.getLogger(PendingRevocations.class);
    private static final int MAX_PENDING = 10_000;
    private static final int MAX_CHARS = 4 << 20;
    private static final long PEER_TIMEOUT_SECONDS = 3;
    private static final long PERSIST_TIMEOUT_SECONDS = 2;
    private static final String NOT_PERSISTED =
            "the revocation is in effect but not persisted yet; check the node's disks";

    /** A command that has timed out may still be queued, so a long outage must not produce many. */
    private static final int MAX_BACKOFF_TICKS = 30;

    private final StateFile file;
    private final SettingsLog log;
    private final Supplier<List<ConfigScope>> scopes;
    private final ToLongFunction<String> appliedVersion;
    private final Executor thread;
    private final NavigableMap<String, Revocation> pending = new ConcurrentSkipListMap<>();

    /** The versions of those that are committed, by id. They stay pending while this node's replica has the older value. */
    private final Map<Long, Long> committed = new HashMap<>();

    /** The revocations of tables that do not go through the log, by path, until this node has persisted them. */
    private final Map<String, Revocation> nodeLocal = new HashMap<>();

    /** The latest revocation of each suspended table, by path. */
    private final Map<String, Revocation> suspended = new HashMap<>();

    /** The alarm texts of the suspended tables whose revocation could not be persisted, by path. */
    private final NavigableMap<String, String> unpersisted = new ConcurrentSkipListMap<>();

    private boolean isLoaded;
    private boolean isUnsaved;
    private boolean hasReleasedKeys;
    private boolean isCommitting;
    private long seenVersion = -1;
    private int backoffTicks = 1;
    private int ticksLeft = 1;

    /** Whether a pending revocation has met a cluster without a quorum. */
    private volatile boolean isOverdue;

    /** {@code appliedVersion} gives the version of the last entry of a key that this node has applied, or 0. */
    PendingRevocations(
            Path dataDirectory,
            SettingsLog log,
            Supplier<List<ConfigScope>> scopes,
            ToLongFunction<String> appliedVersion,
            Executor thread) {
        this.appliedVersion = appliedVersion;
        file = RevocationFile.in(dataDirectory);
        this.log = log;
        this.scopes = scopes;
        this.thread = thread;
    }

    /** Applies a removal here and on each reachable node, and tries to commit it. Any thread; only persisting it waits for the disk. */
    CompletionStage<Revoked> revoke(String author, String path, @Nullable PeerNetwork network) {
        Optional<ConfigScope> scope = scopeOf(path);
        scope.ifPresent(running -> running.check(removal(path)));
        String before = scope.map(running -> running.values().get(keyOf(path))).orElse("");
        return revoke(author, path, before, List.of(), network);
    }

    /** The same for a named table. The keys of {@code values} begin with the plug-in, and have this node's index. */
    CompletionStage<Revoked> revokeTable(
            String author, String path, Map<String, String> values, @Nullable PeerNetwork network) {
        return revoke(author, path, "", tableChanges(path, values), network);
    }

    /** The same on this node only, for keys that do not go through the log. It is pending until it is persisted. */
    CompletionStage<Revoked> revokeTableHere(String author, String path, Map<String, String> values) {
        Revocation revocation =
                new Revocation(path, 0, Revocation.UNKNOWN_VERSION, author, "", tableChanges(path, values));
        return suspendThen(revocation, () -> enforce(nodeLocal.merge(path, revocation, Revocation::followedBy)))
                .thenApply(failure -> new Revoked(0, failure, Map.of()));
    }

    private List<Change> tableChanges(String path, Map<String, String> values) {
        Map<String, String> local = scopeOf(path).orElseThrow().values();
        List<Change> changes = new ArrayList<>();
        new TreeMap<>(values)
                .forEach((key, value) -> changes.add(new Change(SETTINGS + "/" + key, local.get(key), value)));
        return new TableNames(log.isAvailable() ? log.entries() : Map.of(), local).withCompanions(changes);
    }

    private CompletionStage<Revoked> revoke(
            String author, String path, String before, List<Change> table, @Nullable PeerNetwork network) {
        long seen = log.isAvailable() ? log.version() : Revocation.UNKNOWN_VERSION;
        Revocation revocation =
                new Revocation(path, ThreadLocalRandom.current().nextLong(), seen, author, before, table);
        Map<Long, CompletableFuture<String>> answers = network == null ? Map.of() : broadcast(revocation, network);
        CompletableFuture<String> local = acceptLater(revocation);
        CompletableFuture<Long> appended = append(revocation);
        var unused = track(revocation, appended);
        return CompletableFuture.allOf(answers.values().toArray(CompletableFuture<?>[]::new))
                .thenCompose(answered -> local)
                .thenCombine(appended.exceptionally(noQuorum -> 0L), (localFailure, version) -> {
                    Map<Long, String> peerFailures = new TreeMap<>();
                    answers.forEach((node, answer) -> peerFailures.put(node, answer.join()));
                    return new Revoked(version, localFailure, peerFailures);
                });
    }

    private static Map<Long, CompletableFuture<String>> broadcast(Revocation revocation, PeerNetwork network) {
        byte[] request = revocation.encode().getBytes(UTF_8);
        Map<Long, CompletableFuture<String>> answers = new HashMap<>();
        for (long node : network.peers()) {
            answers.put(
                    node,
                    network.ask(node, SUBJECT, request)
                            .toCompletableFuture()
                            .thenApply(failure -> new String(failure, UTF_8))
                            .orTimeout(PEER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            .exceptionally(unreachable ->
                                    "the node is unreachable; it applies the revocation when that is committed"));
        }
        return answers;
    }

    /** Accepts the revocation of another node; the response is the failure, or empty. Any thread. */
    CompletableFuture<byte[]> answer(byte[] request) {
        return acceptLater(Revocation.decode(new String(request, UTF_8))).thenApply(failure -> failure.getBytes(UTF_8));
    }

    private CompletableFuture<String> acceptLater(Revocation revocation) {
        // a late request must not remove a key that has been set again
        if (isInHistory(revocation)) {
            return CompletableFuture.completedFuture("");
        }
        return suspendThen(revocation, () -> isInHistory(revocation) ? "" : accept(revocation));
    }

    /** Takes the access away at once, and then runs a task that may wait for the disk. */
    private CompletableFuture<String> suspendThen(Revocation revocation, Supplier<String> task) {
        suspend(revocation.path());
        return CompletableFuture.supplyAsync(
                        () -> {
                            if (!revocation.table().isEmpty()) {
                                suspended.put(revocation.path(), revocation);
                            }
                            return task.get();
                        },
                        thread)
                .applyToEither(
                        new CompletableFuture<String>()
                                .completeOnTimeout(NOT_PERSISTED, PERSIST_TIMEOUT_SECONDS, TimeUnit.SECONDS),
                        failure -> failure);
    }

    private void suspend(String path) {
        scopeOf(path).ifPresent(scope -> scope.suspend(keyOf(path)));
    }

    private String accept(Revocation revocation) {
        load();
        String failure = enforce(revocation);
        long chars = pending.values().stream().mapToLong(Revocation::chars).sum() + revocation.chars();
        if (pending.size() >= MAX_PENDING || chars > MAX_CHARS) {
            return "too many revocations await a quorum; repeat this one when the cluster has a quorum";
        }
        pending.merge(
                revocation.path(),
                revocation.notBefore(appliedVersion.applyAsLong(revocation.path())),
                Revocation::followedBy);
        isUnsaved = true;
        save();
        return failure;
    }

    /** Gives the failure, or an empty string. */
    private String enforce(Revocation revocation) {
        if (!revocation.table().isEmpty()) {
            return enforceTable(revocation);
        }
        String path = revocation.path();
        try {
            Optional<ConfigScope> scope = scopeOf(path);
            if (scope.isPresent() && scope.get().values().containsKey(keyOf(path))) {
                scope.get().apply(removal(path));
            }
            return "";
        } catch (IOException | RuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private String enforceTable(Revocation revocation) {
        String path = revocation.path();
        try {
            ConfigScope scope = scopeOf(path).orElseThrow();
            scope.apply(TableNames.onNode(revocation.table(), scope.values()));
            nodeLocal.remove(path, revocation);
            unpersisted.remove(path);
            return "";
        } catch (IOException | RuntimeException e) {
            suspend(path);
            suspended.put(path, revocation);
            String failure = "The revocation of " + path
                    + " is in effect but not persisted, so a restart may undo it; retrying: " + e.getMessage();
            unpersisted.put(path, failure);
            return failure;
        }
    }

    /** Tries again to persist the revocations of tables; called periodically. */
    void retryTables() {
        Stream.concat(pending.values().stream(), nodeLocal.values().stream())
                .filter(each -> unpersisted.containsKey(each.path()))
                .toList()
                .forEach(this::enforce);
    }

    /**
     * The keys of the suspended tables whose settings on this node have the revocation, or a later version from the log.
     *
     * @param isBehind whether this node has failed to apply settings from the log
     */
    List<String> resumable(boolean isBehind) {
        return suspended.values().stream()
                .filter(each -> !pending.containsKey(each.path()) && !nodeLocal.containsKey(each.path()))
                .filter(each -> !isBehind || isApplied(each))
                .map(each -> keyOf(each.path()))
                .toList();
    }

    private boolean isApplied(Revocation revocation) {
        Map<String, String> local = scopeOf(revocation.path()).orElseThrow().values();
        return TableNames.onNode(revocation.table(), local).entrySet().stream()
                .allMatch(change -> Objects.equals(change.getValue(), local.get(change.getKey())));
    }

    /** Forgets a table that was {@link #resumable}. */
    void resumed(String key) {
        suspended.remove(SETTINGS + "/" + key);
        unpersisted.remove(SETTINGS + "/" + key);
    }

    /**
     * Forgets what the log has, and enforces the rest, also in a plug-in that has just started.
     *
     * @return whether the log's entries apply to more keys than after the previous call
     */
    boolean reconcile() {
        load();
        long version = log.isAvailable() ? log.version() : -1;
        boolean hasProgressed = version > seenVersion;
        seenVersion = version;
        if (hasProgressed && !pending.isEmpty()) {
            Map<String, Entry> entries = log.entries();
            forget(pending.values().stream()
                    .filter(each -> isReplicated(each)
                            || (each.table().isEmpty()
                                    ? isRemovedSince(entries.get(each.path()), each.version())
                                    : isInHistory(each)))
                    .toList());
            commitNext();
        }
        pending.values().stream()
                .filter(each -> !unpersisted.containsKey(each.path()))
                .forEach(this::enforce);
        boolean hasReleased = hasReleasedKeys;
        hasReleasedKeys = false;
        return hasReleased;
    }

    private boolean isReplicated(Revocation revocation) {
        return log.version() >= committed.getOrDefault(revocation.id(), Long.MAX_VALUE);
    }

    private static boolean isRemovedSince(@Nullable Entry entry, long version) {
        return entry != null && entry.value() == null && entry.version() > version;
    }

    private boolean isInHistory(Revocation revocation) {
        return log.isAvailable()
                && log.history().stream()
                        .anyMatch(revision -> revision.version() > revocation.version()
                                && revision.changes().containsAll(revocation.changes()));
    }

    /** The entries that this node may apply: those of revoked keys would give access back. */
    Map<String, Entry> withoutRevoked(Map<String, Entry> entries) {
        Map<String, Entry> rest = new HashMap<>(entries);
        rest.keySet().removeAll(pending.keySet());
        return rest;
    }

    /** Commits the revocations of keys that are about to be set again, which would otherwise be removed afterwards. */
    CompletableFuture<Void> commitAll(Collection<String> paths) {
        List<CompletableFuture<Long>> commits = new ArrayList<>();
        for (String path : paths) {
            Revocation revocation = pending.get(path);
            if (revocation != null) {
                commits.add(commit(revocation));
            }
        }
        return CompletableFuture.allOf(commits.toArray(CompletableFuture<?>[]::new));
    }

    /** Retries what has failed; called periodically. */
    void tick() {
        retryTables();
        save();
        if (!pending.isEmpty() && --ticksLeft <= 0) {
            backoffTicks = Math.min(2 * backoffTicks, MAX_BACKOFF_TICKS);
            ticksLeft = backoffTicks;
            commitNext();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the next tick retries
    private void commitNext() {
        Optional<Revocation> next = pending.values().stream()
                .filter(each -> !committed.containsKey(each.id()))
                .findFirst();
        if (!isCommitting && next.isPresent()) {
            isCommitting = true;
            commit(next.get())
                    .whenCompleteAsync(
                            (version, failure) -> {
                                isCommitting = false;
                                if (failure == null) {
                                    commitNext();
                                }
                            },
                            thread);
        }
    }

    private CompletableFuture<Long> commit(Revocation revocation) {
        return track(revocation, append(revocation));
    }

    private CompletableFuture<Long> append(Revocation revocation) {
        return log.isAvailable()
                ? log.append(revocation.id(), revocation.author(), revocation.changes())
                        .toCompletableFuture()
                : CompletableFuture.failedFuture(new NoQuorumException(NOT_JOINED));
    }

    private CompletableFuture<Long> track(Revocation revocation, CompletableFuture<Long> appended) {
        return appended.whenCompleteAsync(
                (version, failure) -> {
                    if (failure == null) {
                        committed.put(revocation.id(), version);
                        forget(isReplicated(revocation) ? List.of(revocation) : List.of());
                    } else if (pending.containsKey(revocation.path())) {
                        isOverdue = true;
                    }
                },
                thread);
    }

    private void forget(List<Revocation> replicated) {
        for (Revocation revocation : replicated) {
            Revocation current = pending.get(revocation.path());
            if (current != null && current.id() == revocation.id()) {
                pending.remove(revocation.path());
                isUnsaved = true;
                hasReleasedKeys = true;
            }
        }
        committed
                .keySet()
                .retainAll(pending.values().stream().map(Revocation::id).collect(Collectors.toSet()));
        if (committed.size() == pending.size()) {
            isOverdue = false;
            backoffTicks = 1;
            ticksLeft = 1;
        }
        save();
    }

    private void load() {
        if (!isLoaded) {
            isLoaded = true;
            try {
                file.read().forEach((path, encoded) -> pending.put(path, Revocation.decode(encoded)));
                isUnsaved |= pending.values().removeIf(this::isSuperseded);
            } catch (IOException | RuntimeException e) {
                LOG.error(
                        "Failed to read {}; repeat the revocations that were made without a quorum: {}",
                        file.path(),
                        e.toString());
            }
        }
    }

    /** This release applies no entry of a key whose removal is pending. An earlier one does, after a rollback. */
    private boolean isSuperseded(Revocation revocation) {
        boolean isSuperseded = appliedVersion.applyAsLong(revocation.path()) > revocation.version();
        if (isSuperseded) {
            LOG.warn(
                    "Discarding the pending removal of {}: the key was changed again, as after a rollback to an earlier release",
                    revocation.path());
        }
        return isSuperseded;
    }

    private void save() {
        if (!isUnsaved) {
            return;
        }
        try {
            if (pending.isEmpty()) {
                Files.deleteIfExists(file.path());
            } else {
                file.write(pending.values().stream().collect(Collectors.toMap(Revocation::path, Revocation::encode)));
            }
            isUnsaved = false;
        } catch (IOException e) {
            LOG.debug("Failed to write {}; retrying", file.path(), e);
        }
    }

    List<Condition> conditions() {
        List<Condition> all = new ArrayList<>();
        Map.Entry<String, Revocation> first = pending.firstEntry();
        if (first != null && isOverdue) {
            all.add(new Condition(
                    AlarmKind.CONFIGURATION,
                    "revocations",
                    "The revocation of " + first.getKey() + (pending.size() > 1 ? " and other keys" : "")
                            + " is in effect on this node, but not committed; check that the cluster has a quorum"));
        }
        Map.Entry<String, String> failure = unpersisted.firstEntry();
        if (failure != null) {
            all.add(new Condition(AlarmKind.CONFIGURATION, "unpersisted revocations", failure.getValue()));
        }
        return all;
    }

    private Optional<ConfigScope> scopeOf(String path) {
        return scopes.get().stream()
                .filter(scope -> path.startsWith(scope.name() + "/"))
                .findAny();
    }

    private static String keyOf(String path) {
        return path.substring(path.indexOf('/') + 1);
    }

    private static Map<String, String> removal(String path) {
        return Collections.singletonMap(keyOf(path), null);
    }
}

package org.rmqtt.config.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.api.config.SettingsLog.Entry;
import org.rmqtt.support.toml.Canonical;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the credentials of the log that were removed or replaced by hand on a majority of the nodes, and commits that as {@link
 * AgreedEdits}. A node with an empty data directory would otherwise get them from the log again. It also commits the withdrawals that a
 * restored log has lost. Confined to one thread.
 *
 * <p>A request lists the digests of entries, one per line. The response has a line for each: the digest of the node's own value if it has
 * edited that entry too, and otherwise a dash.
 */
final class WithdrawalWatch {
    static final String SUBJECT = "rmqtt-config.edited";

    private static final Logger LOG = LoggerFactory.getLogger(WithdrawalWatch.class);
    private static final String AUTHOR = "(files of most nodes)";
    private static final String NOT_EDITED = "-";
    private static final long PEER_TIMEOUT_SECONDS = 3;
    /** With the longest user names, this many fit into one revision. */
    private static final int MAX_KEYS = 500;

    private static final int MAX_NAMED = 10;

    private final SettingsLog log;
    private final Supplier<List<ConfigScope>> scopes;
    private final Applier applier;
    private final Executor thread;

    /** What {@link #edits} was computed from. */
    private List<Object> inputs = List.of();

    private Map<String, Edit> edits = Map.of();
    private Map<String, Edit> previous = Map.of();
    private boolean isInFlight;
    /** Where the next request begins, so that the edits of this node alone do not hold up the others. */
    private int offset;

    /** An entry, and the value that this node has instead. */
    private record Edit(String path, Entry entry, @Nullable String value) {
        String id() {
            return Long.toString(Canonical.digest(path + " " + Applier.stamp(entry) + " " + entry.value()));
        }

        String digest() {
            return Long.toString(Canonical.digest(value));
        }
    }

    WithdrawalWatch(SettingsLog log, Supplier<List<ConfigScope>> scopes, Applier applier, Executor thread) {
        this.log = log;
        this.scopes = scopes;
        this.applier = applier;
        this.thread = thread;
    }

    /** Called periodically, after the log is applied. An edit counts when it is seen twice in a row, because a file may be half written. */
    void compare(PeerNetwork network) {
        previous = edits;
        commitLostChanges();
        refresh();
        List<Edit> lasting = edits.values().stream().filter(this::isLasting).toList();
        if (isInFlight || lasting.isEmpty()) {
            return;
        }
        int from = offset < lasting.size() ? offset : 0;
        offset = Math.min(from + MAX_KEYS, lasting.size());
        List<Edit> asked = lasting.subList(from, offset);
        byte[] request =
                String.join("\n", asked.stream().map(Edit::id).toList()).getBytes(UTF_8);
        List<CompletableFuture<List<String>>> answers = network.peers().stream()
                .map(node -> network.ask(node, SUBJECT, request)
                        .toCompletableFuture()
                        .thenApply(answer -> new String(answer, UTF_8).lines().toList())
                        .orTimeout(PEER_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .exceptionally(unreachable -> Collections.nCopies(asked.size(), NOT_EDITED)))
                .toList();
        isInFlight = true;
        // after a failure, such as a lost quorum, a later call asks again
        var unused = CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenComposeAsync(
                        all -> commit(
                                asked,
                                answers.stream().map(CompletableFuture::join).toList()),
                        thread)
                .whenCompleteAsync((done, failure) -> isInFlight = false, thread);
    }

    private void commitLostChanges() {
        List<Change> lost = applier.lostChanges().stream().limit(MAX_KEYS).toList();
        if (isInFlight || lost.isEmpty() || !log.isAvailable()) {
            return;
        }
        isInFlight = true;
        var unused = log.append(Canonical.digest(log.version() + " " + lost), "(restored by a node)", lost)
                .thenAccept(version -> LOG.warn(
                        "Committed {} removals or new passwords again that the restored cluster state lacked, as version {}: {}",
                        lost.size(),
                        version,
                        lost.stream().limit(MAX_NAMED).toList()))
                .whenCompleteAsync((done, failure) -> isInFlight = false, thread);
    }

    byte[] answer(byte[] request) {
        refresh();
        List<String> lines = new String(request, UTF_8)
                .lines()
                .map(id -> {
                    Edit edit = edits.get(id);
                    return edit != null && isLasting(edit) ? edit.digest() : NOT_EDITED;
                })
                .toList();
        return String.join("\n", lines).getBytes(UTF_8);
    }

    private boolean isLasting(Edit edit) {
        return edit.equals(previous.get(edit.id()));
    }

    private CompletionStage<?> commit(List<Edit> asked, List<List<String>> answers) {
        refresh();
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < asked.size(); i++) {
            Edit edit = asked.get(i);
            int line = i;
            List<String> digests = answers.stream()
                    .map(lines -> lines.get(line))
                    .filter(digest -> !digest.equals(NOT_EDITED))
                    .toList();
            // both counts include this node
            boolean isMajority = 2 * (digests.size() + 1) > answers.size() + 1;
            if (edit.equals(edits.get(edit.id())) && isMajority) {
                changes.add(
                        digests.stream().allMatch(edit.digest()::equals)
                                ? AgreedEdits.replacement(edit.path(), edit.entry(), edit.value())
                                : AgreedEdits.release(edit.path(), edit.entry()));
            }
        }
        if (changes.isEmpty()) {
            return CompletableFuture.completedFuture(0L);
        }
        // the same on all nodes that find these edits at this version
        long id = Canonical.digest(log.version() + " " + changes);
        return log.append(id, AUTHOR, changes)
                .thenAccept(version -> LOG.info(
                        "Committed {} keys that were removed or replaced by hand on a majority of the nodes, as version {}: {}",
                        changes.size(),
                        version,
                        changes.stream().limit(MAX_NAMED).toList()));
    }

    private void refresh() {
        Map<String, Map<String, String>> local = new HashMap<>();
        if (log.isAvailable()) {
            scopes.get().stream()
                    .filter(ConfigScope::sharesWithdrawals)
                    .forEach(scope -> local.put(scope.name(), scope.values()));
        }
        List<Object> now = List.of(local.isEmpty() ? 0 : log.version(), local);
        if (now.equals(inputs)) {
            return;
        }
        inputs = now;
        Map<String, Entry> inLog = local.isEmpty() ? Map.of() : log.entries();
        Map<String, Edit> found = new TreeMap<>();
        AgreedEdits.resolve(inLog).forEach((path, entry) -> {
            int slash = path.indexOf('/');
            Map<String, String> values = slash < 0 ? null : local.get(path.substring(0, slash));
            if (values == null || entry.value() == null) {
                return;
            }
            String value = values.get(path.substring(slash + 1));
            if (entry.value().equals(value)) {
                return;
            } else if (applier.isApplied(path, entry)) {
                Edit edit = new Edit(path, entry, value);
                found.put(edit.id(), edit);
            } else {
                // applying it may change neither the version nor the values
                inputs = List.of();
            }
        });
        edits = found;
    }
}

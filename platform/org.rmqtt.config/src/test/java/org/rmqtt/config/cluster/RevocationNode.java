package org.rmqtt.config.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ClusterConfig.Revoked;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.SettingsLog;
import org.rmqtt.test.support.format.Stub;

/** A node with users, whose replica of the log follows only while it has a quorum. Everything runs on the calling thread. */
final class RevocationNode implements ConfigScope, SettingsLog {
    final Map<String, String> users = new HashMap<>();
    final List<String> suspended = new ArrayList<>();
    Executor thread = Runnable::run;
    boolean hasQuorum = true;
    boolean isMember = true;
    PendingRevocations revocations;
    WithdrawalWatch edits;

    private final Path data;
    private final Cluster cluster;
    private final Map<String, Entry> entries = new HashMap<>();
    private final List<Revision> history = new ArrayList<>();
    private Applier applier;

    /** The committed revisions. */
    static final class Cluster {
        final TestNode.Log log = new TestNode.Log();
        private final Map<Long, CompletionStage<Long>> byId = new HashMap<>();
    }

    RevocationNode(Path data, Cluster cluster) {
        this.data = data;
        this.cluster = cluster;
        restart();
    }

    void restart() {
        applier = new Applier(data);
        revocations = new PendingRevocations(
                data, this, () -> List.of(this), applier::appliedVersion, task -> thread.execute(task));
        edits = new WithdrawalWatch(this, () -> List.of(this), applier, Runnable::run);
    }

    void replicate() {
        if (hasQuorum) {
            entries.putAll(cluster.log.entries());
            history.clear();
            history.addAll(cluster.log.history());
        }
    }

    /** One round of the timers. */
    void poll() {
        replicate();
        revocations.reconcile();
        if (isMember) {
            applier.applyAll(
                    this,
                    version(),
                    revocations.withoutRevoked(AgreedEdits.resolve(entries)),
                    new LocalKeys(List.of()));
        }
        revocations.tick();
    }

    /** An earlier release knows neither pending revocations nor agreed edits. */
    void pollAfterRollback() {
        replicate();
        Map<String, Entry> known = new HashMap<>(entries);
        known.keySet().removeIf(path -> path.startsWith("edited/"));
        new Applier(data).applyAll(this, version(), known, new LocalKeys(List.of()));
    }

    void grant(String name, String hash) {
        revocations.commitAll(List.of("users/" + name)).join();
        append("ada", List.of(new Change("users/" + name, users.get(name), hash)))
                .toCompletableFuture()
                .join();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the stub returns it as an Object
    Revoked revoke(String name, List<RevocationNode> reachable) {
        List<Long> ids = new ArrayList<>();
        reachable.forEach(node -> ids.add((long) ids.size()));
        Stub.Answer ask =
                call -> reachable.get(((Long) call[0]).intValue()).revocations.answer((byte[]) call[2]);
        return revocations
                .revoke("ada", "users/" + name, Stub.of(PeerNetwork.class, Map.of("peers", ids, "ask", ask)))
                .toCompletableFuture()
                .join();
    }

    @Override
    public String name() {
        return "users";
    }

    @Override
    public Map<String, String> values() {
        return Map.copyOf(users);
    }

    @Override
    public void apply(Map<String, String> changes) throws IOException {
        changes.forEach((name, hash) -> users.compute(name, (same, old) -> hash));
    }

    @Override
    public void suspend(String key) {
        suspended.add(key);
    }

    @Override
    public boolean sharesWithdrawals() {
        return true;
    }

    @Override
    public boolean isAvailable() {
        return isMember;
    }

    @Override
    public long version() {
        return history.size();
    }

    @Override
    public Map<String, Entry> entries() {
        return Collections.unmodifiableMap(entries);
    }

    @Override
    public List<Revision> history() {
        return history;
    }

    @Override
    public CompletionStage<Long> append(String author, List<Change> changes) {
        return hasQuorum
                ? cluster.log.append(author, changes)
                : CompletableFuture.failedFuture(new IllegalStateException("no quorum"));
    }

    @Override
    public CompletionStage<Long> append(long id, String author, List<Change> changes) {
        return hasQuorum ? cluster.byId.computeIfAbsent(id, any -> append(author, changes)) : append(author, changes);
    }
}

package org.rmqtt.http.api.login;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ScopeLog;
import org.rmqtt.api.config.ScopeLog.Snapshot;
import org.rmqtt.http.api.figures.TaskFigures;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Caller;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.node.NodeQueries;
import org.rmqtt.http.api.node.ScopeCommitter;
import org.rmqtt.support.file.UnsavedChanges;
import org.rmqtt.test.support.format.Stub;

/** Three nodes' accounts and tokens, with their real files and exchange, on one thread. A model replaces the Raft log. */
final class TestCluster {
    static final Caller CALLER = new Caller("root", Scope.ADMINISTER);

    private static final List<String> FILES = List.of("accounts", "tokens");

    /** What happens to a compare-and-set. */
    enum Fate {
        CONFIRMED,
        LOST,
        UNCONFIRMED
    }

    final List<Node> nodes = new ArrayList<>();
    Map<String, Snapshot> log = Map.of();
    long now = 1_000_000;
    boolean usesLog = true;
    boolean comparesVersions = true;
    /** Runs between a node's read of the log and its compare-and-set. */
    Supplier<Fate> inFlight = () -> Fate.CONFIRMED;

    BiConsumer<Snapshot, Snapshot> onCommit = (before, after) -> {};

    TestCluster(Path directory) {
        for (long id = 1; id <= 3; id++) {
            nodes.add(new Node(id, directory.resolve("node" + id)));
        }
        nodes.forEach(Node::restart);
    }

    Node node(int id) {
        return nodes.get(id - 1);
    }

    private static Snapshot scope(Map<String, Snapshot> state, String name) {
        return state.getOrDefault(name, new Snapshot(name, 0, Map.of()));
    }

    Map<String, Account> committed() {
        return CommittedAccounts.of(scope(log, AccountScope.NAME)).accounts();
    }

    /** Sets keys unconditionally, as an earlier release does. */
    void append(String name, Map<String, String> changes) {
        Snapshot before = scope(log, name);
        Map<String, String> values = new HashMap<>(before.values());
        values.putAll(changes);
        Map<String, Snapshot> next = new HashMap<>(log);
        next.put(name, new Snapshot(name, before.version() + 1, values));
        log = next;
        onCommit.accept(before, scope(log, name));
    }

    /** Ends all faults, and lets the nodes converge. */
    void heal() {
        inFlight = () -> Fate.CONFIRMED;
        for (Node node : nodes) {
            node.side = 0;
            node.fillDisk(false);
        }
        nodes.forEach(Node::tick);
        nodes.forEach(Node::tick);
    }

    /** The HTTP status of a request. */
    static int status(Supplier<CompletionStage<?>> request) {
        try {
            request.get().toCompletableFuture().join();
            return 200;
        } catch (ApiException e) {
            return e.status();
        } catch (CompletionException e) {
            if (e.getCause() instanceof ApiException known) {
                return known.status();
            }
            throw e;
        }
    }

    final class Node implements ScopeLog {
        final long id;
        final Path data;
        /** Nodes reach each other if this is equal. */
        int side;

        long clockError;
        boolean isFull;
        String mainToken = "";
        Accounts accounts;
        AccountChanges changes;
        Tokens tokens;
        TokenChanges tokenChanges;
        private Replication replication;
        private NodeQueries queries;
        private Function<PeerNetwork.Question, CompletionStage<byte[]>> handler;
        /** Null until the node has reached the quorum. */
        private Map<String, Snapshot> applied;

        Node(long id, Path data) {
            this.id = id;
            this.data = data;
        }

        private long clock() {
            return ++now + clockError;
        }

        @SuppressWarnings("unchecked")
        void restart() {
            // a process forgets what it has not persisted
            FILES.forEach(name -> UnsavedChanges.saved(data.resolve(name)));
            applied = null;
            queries = new NodeQueries(id, (what, with) -> completedFuture(Json.of()), new TaskFigures(null, null));
            ScopeCommitter committer = new ScopeCommitter(this, () -> usesLog);
            tokens = new Tokens(data.resolve("tokens"), mainToken, this::clock);
            tokenChanges = new TokenChanges(tokens, committer, queries, Runnable::run);
            accounts = new Accounts(data.resolve("accounts"), this::clock);
            LoginStore logins = new LoginStore(data.resolve("logins"), this::clock);
            replication = new Replication(queries, accounts, logins, committer::usesLog, Runnable::run);
            changes = new AccountChanges(accounts, committer, replication, id, () -> 0);
            Stub.Answer peers = call -> reachable().stream()
                    .map(node -> node.id)
                    .filter(other -> other != id)
                    .toList();
            Stub.Answer ask = call ->
                    node(Math.toIntExact((Long) call[0])).handler.apply(new PeerNetwork.Question(id, (byte[]) call[2]));
            Stub.Answer register = call -> {
                handler = (Function<PeerNetwork.Question, CompletionStage<byte[]>>) call[1];
                return true;
            };
            queries.use(Stub.of(PeerNetwork.class, Map.of("peers", peers, "ask", ask, "answerLater", register)));
        }

        List<Node> reachable() {
            return nodes.stream().filter(node -> node.side == side).toList();
        }

        /** A node with a full disk cannot append to its log. */
        boolean hasQuorum() {
            return !isFull && reachable().stream().filter(node -> !node.isFull).count() >= 2;
        }

        /** The node's periodic work. */
        void tick() {
            if (hasQuorum()) {
                applied = log;
            }
            replication.pull();
            tokenChanges.pull();
            queries.gather("tokens", Json.of("tokens", tokens.all()))
                    .toCompletableFuture()
                    .join();
            changes.reconcile();
            tokenChanges.reconcile();
        }

        int set(String name, Scope scope, String hash) {
            return status(() -> changes.set(CALLER, name, scope, hash));
        }

        /** An administrator who is signed in on this node. */
        Caller signedIn(String name) {
            return new Caller(name, Scope.ADMINISTER, Caller.Kind.ACCOUNT, () -> {
                changes.refresh();
                if (accounts.find(name)
                        .filter(account -> account.scope() == Scope.ADMINISTER)
                        .isEmpty()) {
                    throw new ApiException(401, "authentication required");
                }
            });
        }

        int remove(String name) {
            return status(() -> changes.remove(CALLER, name));
        }

        int changeOwnPassword(String name, String hash) {
            return status(() -> completedFuture(
                    changes.changeOwnPassword(accounts.find(name).orElseThrow(), hash)));
        }

        /** The hash and the scope with which a name signs in, or an empty string. */
        String access(String name) {
            return accounts.find(name)
                    .map(account -> account.hash() + " " + account.scope().word())
                    .orElse("");
        }

        /** The secret, unless the request fails. */
        Optional<String> createToken(String name) {
            Tokens.Issued issued = tokens.issue(name, Scope.READ, 0);
            return status(() -> tokenChanges.create(CALLER, issued.token())) == 200
                    ? Optional.of(issued.secret())
                    : Optional.empty();
        }

        int revokeToken(String name) {
            return status(() -> tokenChanges.revoke(CALLER, name));
        }

        List<String> tokenHashes() {
            return tokens.named().map(Tokens.Token::hash).toList();
        }

        /** A directory in the place of the temporary file makes each write fail. */
        void fillDisk(boolean full) {
            if (full == isFull) {
                return;
            }
            isFull = full;
            try {
                for (String name : FILES) {
                    Path obstacle = data.resolve(name + ".new/obstacle");
                    if (full) {
                        Files.createDirectories(obstacle);
                    } else {
                        Files.delete(obstacle);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        Map<String, String> backUp() {
            Map<String, String> files = new HashMap<>();
            try {
                for (String name : FILES) {
                    if (Files.exists(data.resolve(name))) {
                        files.put(name, Files.readString(data.resolve(name)));
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return files;
        }

        void restore(Map<String, String> files) {
            try {
                Files.createDirectories(data);
                for (String name : FILES) {
                    Files.deleteIfExists(data.resolve(name));
                    if (files.containsKey(name)) {
                        Files.writeString(data.resolve(name), files.get(name));
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            restart();
        }

        @Override
        public boolean isAvailable() {
            return usesLog && applied != null;
        }

        @Override
        public Snapshot read(String scope) {
            return scope(applied, scope);
        }

        @Override
        public CompletionStage<Boolean> catchUp(Duration timeout) {
            if (hasQuorum()) {
                applied = log;
            }
            return completedFuture(hasQuorum());
        }

        @Override
        public CompletionStage<Void> compareAndSet(String author, Snapshot expected, Map<String, String> values) {
            Fate fate = inFlight.get();
            boolean isCurrent = scope(log, expected.scope()).version() == expected.version();
            if (fate != Fate.LOST && (isCurrent || !comparesVersions)) {
                append(expected.scope(), values);
            }
            if (fate != Fate.CONFIRMED) {
                return CompletableFuture.failedFuture(new IllegalStateException("timeout"));
            }
            applied = log;
            return completedFuture(null);
        }
    }
}

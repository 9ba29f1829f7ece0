package org.rmqtt.http.api.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.api.config.ScopeLog.Snapshot;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.http.TokenScope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.login.TestCluster.Fate;
import org.rmqtt.http.api.login.TestCluster.Node;
import org.rmqtt.test.support.Seeds;

/** Changes accounts and tokens in random order with partitions, full disks, wrong clocks, restarts and restores. */
class AccessHistoryTest {
    private static final int STEPS = 150;
    private static final List<String> ADMINISTRATORS = List.of("ada", "bob");

    /** No step changes the last one, so that somebody can always grant access. */
    private static final List<String> AUTHORS = List.of("ada", "bob", "root");

    private static final List<String> NAMES = List.of("ada", "bob", "carol", "dave");

    @TempDir
    Path directory;

    static List<Long> seeds() {
        return Seeds.rounds("rmqtt.access.rounds", 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noNodeGrantsWhatTheLogHasWithdrawn(long seed) {
        new History(new TestCluster(directory), seed).run();
    }

    @Test
    void theChecksNoticeALogThatIgnoresTheExpectedVersion() {
        assertThatThrownBy(() -> {
                    for (long seed = 1; seed <= 100; seed++) {
                        TestCluster cluster = new TestCluster(directory.resolve("seed" + seed));
                        cluster.comparesVersions = false;
                        new History(cluster, seed).run();
                    }
                })
                .isInstanceOf(AssertionError.class);
    }

    private record Backup(Map<String, Snapshot> log, Set<String> withdrawn, List<Map<String, String>> files) {}

    /** Each password and token has a hash of its own, so a hash that was withdrawn must never work again. */
    private static final class History {
        private final TestCluster cluster;
        private final Random random;
        /** The hashes that the log has withdrawn. */
        private final Set<String> withdrawn = new HashSet<>();
        /** The hashes whose withdrawal was acknowledged, with or without a quorum. */
        private final Set<String> acknowledged = new HashSet<>();
        /** The nodes with a request in flight. */
        private final List<Node> busy = new ArrayList<>();
        /** The names and scopes that those requests set. */
        private final List<String> requested = new ArrayList<>();
        /** The passwords that those requests set, with their authors. */
        private final Map<String, String> authors = new HashMap<>();
        /** The passwords that the log has had. A file may bring them back to a restored log. */
        private final Set<String> everCommitted = new HashSet<>();

        private final Map<Node, Map<String, String>> oldCopies = new HashMap<>();
        private Backup backup;
        private int hashes;

        History(TestCluster cluster, long seed) {
            this.cluster = cluster;
            random = new Random(seed);
        }

        void run() {
            NAMES.forEach(name -> cluster.node(1)
                    .set(name, ADMINISTRATORS.contains(name) ? Scope.ADMINISTER : Scope.READ, freshHash()));
            cluster.node(1).set(AUTHORS.getLast(), Scope.ADMINISTER, freshHash());
            cluster.heal();
            cluster.committed().values().forEach(account -> everCommitted.add(account.hash()));
            cluster.onCommit = this::checkCommit;
            cluster.inFlight = this::interfere;
            backUp();
            for (int step = 0; step < STEPS; step++) {
                step(pick(cluster.nodes));
            }
            cluster.heal();
            for (Node node : cluster.nodes) {
                checkAgainstLog(node);
                assertThat(granted(node)).noneMatch(acknowledged::contains);
                assertThat(node.accounts.all())
                        .containsExactlyElementsOf(cluster.committed().values());
                assertThat(node.tokens.all()).isEqualTo(cluster.node(1).tokens.all());
                assertThat(node.changes.conditions()).isEmpty();
                assertThat(node.tokenChanges.conditions()).isEmpty();
            }
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        private String freshHash() {
            return "hash" + ++hashes;
        }

        private void step(Node node) {
            switch (random.nextInt(24)) {
                case 0, 1, 2 -> node.side = random.nextInt(3);
                case 3, 4 -> cluster.nodes.forEach(each -> each.side = 0);
                case 5 -> fillOrFreeDisk(node);
                case 6 -> node.clockError = random.nextInt(1_000_000) - 500_000L;
                case 7 -> restart(node);
                case 8 -> copyOrRestore(node);
                case 9, 10, 11, 12, 13 -> tick(node);
                default -> request(node);
            }
        }

        private void fillOrFreeDisk(Node node) {
            cluster.nodes.forEach(each -> each.fillDisk(each.id == node.id && !each.isFull));
        }

        private void restart(Node node) {
            if (node.tokens.file().failure().isPresent()
                    || node.accounts.file().failure().isPresent()) {
                acknowledged.clear();
            }
            node.restart();
        }

        private void backUp() {
            backup = new Backup(
                    cluster.log,
                    Set.copyOf(withdrawn),
                    cluster.nodes.stream().map(Node::backUp).toList());
            cluster.nodes.forEach(node -> oldCopies.putIfAbsent(node, node.backUp()));
        }

        private void copyOrRestore(Node node) {
            int choice = random.nextInt(5);
            if (choice == 0) {
                backUp();
                oldCopies.put(node, node.backUp());
                return;
            }
            acknowledged.clear();
            if (choice <= 2) {
                node.restore(oldCopies.getOrDefault(node, Map.of()));
                return;
            }
            cluster.log = backup.log();
            withdrawn.retainAll(backup.withdrawn());
            for (int i = 0; i < cluster.nodes.size(); i++) {
                cluster.nodes.get(i).restore(choice == 3 ? backup.files().get(i) : Map.of());
            }
        }

        private void tick(Node node) {
            busy.add(node);
            node.tick();
            busy.remove(node);
            if (node.hasQuorum()) {
                // a parallel request may have committed since the node has read the log
                node.catchUp(null).toCompletableFuture().join();
                node.changes.refresh();
                node.tokens.learnCommitted(
                        TokenScope.named(node.read(TokenScope.NAME).values()));
                checkAgainstLog(node);
            }
        }

        private Fate interfere() {
            Node other = pick(cluster.nodes);
            if (!busy.contains(other) && random.nextInt(3) == 0) {
                request(other);
            }
            return random.nextInt(8) > 0 ? Fate.CONFIRMED : pick(List.of(Fate.LOST, Fate.UNCONFIRMED));
        }

        private void request(Node node) {
            busy.add(node);
            String name = pick(NAMES);
            List<Scope> scopes = List.of(Scope.READ, ADMINISTRATORS.contains(name) ? Scope.ADMINISTER : Scope.OPERATE);
            List<String> password =
                    node.accounts.find(name).stream().map(Account::hash).toList();
            switch (random.nextInt(8)) {
                case 0, 1 -> set(node, name, pick(scopes), freshHash());
                case 2 -> set(node, name, pick(scopes), null);
                case 3 -> withdraw(node, password, () -> set(node, name, null, freshHash()));
                case 4 -> withdraw(node, password, () -> node.remove(name));
                case 5 -> node.accounts.find(name).ifPresent(any -> changeOwnPassword(node, name));
                case 6 -> node.createToken(name);
                default ->
                    withdraw(
                            node,
                            node.tokens.revocation(name).stream()
                                    .map(Tokens.Token::hash)
                                    .toList(),
                            () -> node.revokeToken(name));
            }
            busy.remove(node);
        }

        private int set(Node node, String name, Scope scope, String hash) {
            String author = pick(AUTHORS);
            requested.add(name + scope);
            authors.put(hash, author);
            int status = TestCluster.status(() -> node.changes.set(node.signedIn(author), name, scope, hash));
            authors.remove(hash);
            requested.remove(name + scope);
            return status;
        }

        private void changeOwnPassword(Node node, String name) {
            String hash = freshHash();
            authors.put(hash, name);
            node.changeOwnPassword(name, hash);
            authors.remove(hash);
        }

        private void withdraw(Node node, List<String> credentials, IntSupplier request) {
            if (request.getAsInt() == 200) {
                acknowledged.addAll(credentials);
                node.reachable()
                        .forEach(each -> assertThat(granted(each))
                                .as("on the reachable node %d", each.id)
                                .noneMatch(credentials::contains));
            }
        }

        private static List<String> granted(Node node) {
            List<String> granted = new ArrayList<>(node.tokenHashes());
            NAMES.forEach(name -> node.accounts.find(name).ifPresent(account -> granted.add(account.hash())));
            return granted;
        }

        private void checkAgainstLog(Node node) {
            assertThat(granted(node)).as("on node %d", node.id).noneMatch(withdrawn::contains);
            Map<String, Account> inLog = cluster.committed();
            // a file that is ahead of a restored log
            node.accounts.state().uncommitted().forEach(own -> inLog.merge(own.name(), own, Account::restrictedBy));
            for (String name : NAMES) {
                node.accounts.find(name).ifPresent(account -> {
                    assertThat(account.hash()).isEqualTo(inLog.get(name).hash());
                    assertThat(account.scope())
                            .isLessThanOrEqualTo(inLog.get(name).scope());
                });
            }
        }

        private void checkCommit(Snapshot before, Snapshot after) {
            if (after.scope().equals(TokenScope.NAME)) {
                for (Tokens.Token token : TokenScope.named(after.values())) {
                    if (token.revoked() != 0) {
                        withdrawn.add(token.hash());
                    } else {
                        assertThat(withdrawn).doesNotContain(token.hash());
                    }
                }
                return;
            }
            Map<String, Account> old = CommittedAccounts.of(before).accounts();
            Map<String, Account> next = CommittedAccounts.of(after).accounts();
            next.forEach((name, account) -> {
                Account previous = old.get(name);
                assertThat(withdrawn).doesNotContain(account.hash());
                if (!account.isRemoved() && everCommitted.add(account.hash())) {
                    assertThat(authors).as("the passwords in flight").containsKey(account.hash());
                    Account author = old.get(authors.get(account.hash()));
                    assertThat(!author.isRemoved() && (author.scope() == Scope.ADMINISTER || author.equals(previous)))
                            .as("%s may set the password of %s", author, name)
                            .isTrue();
                }
                if (!previous.isRemoved() && !previous.hash().equals(account.hash())) {
                    withdrawn.add(previous.hash());
                }
                if (!account.isRemoved()
                        && (previous.isRemoved() || account.scope().compareTo(previous.scope()) > 0)) {
                    assertThat(requested).as("the grants in flight").contains(name + account.scope());
                }
            });
        }
    }
}

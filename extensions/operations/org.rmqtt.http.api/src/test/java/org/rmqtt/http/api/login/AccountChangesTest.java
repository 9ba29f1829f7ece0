package org.rmqtt.http.api.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.config.ScopeLog.Snapshot;
import org.rmqtt.http.api.http.Caller;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.http.api.http.Scope;
import org.rmqtt.http.api.http.TokenScope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.login.TestCluster.Fate;
import org.rmqtt.http.api.login.TestCluster.Node;

class AccountChangesTest {
    private TestCluster cluster;
    private Node first;
    private Node second;
    private Node third;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new TestCluster(directory);
        first = cluster.node(1);
        second = cluster.node(2);
        third = cluster.node(3);
    }

    private void createAdministrators() {
        assertThat(List.of(first.set("ada", Scope.ADMINISTER, "a"), first.set("bob", Scope.ADMINISTER, "b")))
                .containsOnly(200);
        cluster.heal();
    }

    private void assertEverywhere(String name, String access) {
        assertThat(cluster.nodes).map(node -> node.access(name)).containsOnly(access);
    }

    private void separateAll() {
        cluster.nodes.forEach(node -> node.side = Math.toIntExact(node.id));
    }

    /** The file and the log as an earlier release writes them. */
    private static void restoreEarlier(Node node, Account... accounts) {
        node.restore(Map.of("accounts", Json.GSON.toJson(accounts)));
    }

    private void commitEarlier(Account... accounts) {
        for (Account account : accounts) {
            cluster.append(AccountScope.NAME, Map.of(account.name(), Json.GSON.toJson(account)));
        }
    }

    @Test
    void aRemovedAdministratorCannotReturnFromAnOutdatedNode() {
        createAdministrators();
        third.side = 1;
        assertThat(first.remove("bob")).isEqualTo(200);
        third.restart();

        assertThat(third.changeOwnPassword("bob", "new")).isEqualTo(503);
        third.restart();
        cluster.heal();

        assertEverywhere("bob", "");
    }

    @Test
    void aRemovedAdministratorGrantsNothingOnAnOutdatedNodeEvenIfItReachesTheQuorumMeanwhile() {
        createAdministrators();
        third.side = 1;
        first.remove("bob");
        Caller bob = third.signedIn("bob");

        assertThat(TestCluster.status(() -> third.changes.set(bob, "ada", null, "by bob")))
                .isEqualTo(503);
        third.side = 0;
        assertThat(TestCluster.status(() -> third.changes.set(bob, "ada", null, "by bob")))
                .isEqualTo(401);
        assertThat(TestCluster.status(() -> third.tokenChanges.create(
                        bob, third.tokens.issue("ci", Scope.READ, 0).token())))
                .isEqualTo(401);

        cluster.heal();
        assertEverywhere("ada", "a administer");
        assertThat(first.tokenHashes()).isEmpty();
    }

    @Test
    void withoutAQuorumAnUnknownNameMayExist() {
        createAdministrators();
        third.side = 1;

        assertThat(List.of(third.remove("carol"), third.revokeToken("ci"))).containsOnly(503);
        assertThat(List.of(first.remove("carol"), first.revokeToken("ci"))).containsOnly(404);
    }

    @Test
    void ofTwoParallelRemovalsOfAnAccountTheSecondIsRefused() {
        createAdministrators();
        cluster.inFlight = () -> {
            cluster.inFlight = () -> Fate.CONFIRMED;
            assertThat(second.remove("bob")).isEqualTo(200);
            return Fate.CONFIRMED;
        };

        assertThat(first.remove("bob")).isEqualTo(404);

        assertEverywhere("bob", "");
    }

    @Test
    void removalsOnBothSidesOfAPartitionBothApply() {
        createAdministrators();
        separateAll();
        assertThat(List.of(first.remove("ada"), third.remove("bob"))).containsOnly(200);

        cluster.heal();

        assertEverywhere("ada", "");
        assertEverywhere("bob", "");
    }

    @Test
    void withoutAQuorumOnlyWithdrawalsApplyAndTheyAreCommittedLater() {
        createAdministrators();
        first.set("carol", Scope.READ, "c");
        String secret = first.createToken("ci").orElseThrow();
        second.fillDisk(true);
        third.side = 1;

        assertThat(List.of(
                        first.set("dave", Scope.READ, "d"),
                        first.set("carol", Scope.OPERATE, null),
                        first.set("ada", null, "a2")))
                .containsOnly(503);
        assertThat(first.createToken("other")).isEmpty();
        assertThat(List.of(first.set("bob", Scope.READ, null), first.remove("carol"), first.revokeToken("ci")))
                .containsOnly(200);
        first.restart();

        for (Node node : List.of(first, second)) {
            assertThat(List.of(node.access("bob"), node.access("carol"))).containsExactly("b read", "");
            assertThat(node.tokenHashes()).doesNotContain(Tokens.hash(secret));
            assertThat(node.changes.conditions().get(0).text()).contains("waiting for a quorum", "bob, carol");
        }
        cluster.heal();
        cluster.nodes.forEach(node -> node.restore(Map.of()));
        cluster.heal();
        assertEverywhere("bob", "b read");
        assertEverywhere("carol", "");
        assertEverywhere("ada", "a administer");
        assertEverywhere("dave", "");
        assertThat(third.tokenHashes()).isEmpty();
    }

    @Test
    void aNodeThatCannotWriteItsLogLearnsOfARemovalAfterARestart() {
        createAdministrators();
        third.fillDisk(true);
        first.remove("bob");
        third.restart();

        third.tick();

        assertThat(third.access("bob")).isEmpty();
        assertThat(third.changes.conditions().get(0).text()).contains("not persisted", "accounts");
    }

    @Test
    void anOldCopyOfAPendingRemovalIsNotAppliedAgain() {
        createAdministrators();
        third.side = 1;
        third.remove("bob");
        Map<String, String> copy = third.backUp();
        cluster.heal();
        first.set("bob", Scope.READ, "later");

        third.restore(copy);
        cluster.heal();

        assertEverywhere("bob", "later read");
    }

    @Test
    void aFileThatIsAheadOfARestoredLogCountsOnlyWhereTheLogHasNotMovedOn() {
        createAdministrators();
        Map<String, Snapshot> backup = cluster.log;
        first.clockError = 500_000;
        first.set("ada", null, "newer");
        first.set("bob", Scope.ADMINISTER, null);
        Map<String, String> ahead = third.backUp();
        cluster.log = backup;
        cluster.nodes.forEach(node -> node.restore(Map.of()));
        cluster.heal();
        third.side = 1;
        first.clockError = 0;
        first.set("bob", null, "replaced");

        third.restore(ahead);
        cluster.heal();

        assertEverywhere("ada", "newer administer");
        assertEverywhere("bob", "replaced administer");
    }

    @Test
    void aPendingRemovalBeatsALaterPasswordChangeWhateverTheClocks() {
        createAdministrators();
        third.side = 1;
        third.clockError = -900_000;
        third.remove("bob");
        assertThat(first.changeOwnPassword("bob", "new")).isEqualTo(200);

        cluster.heal();

        assertEverywhere("bob", "");
    }

    @Test
    void aMainTokenIsCommittedOnceTheFilesOfAllNodesHaveIt() {
        cluster.append(TokenScope.NAME, TokenScope.ofMain("from the API"));
        cluster.nodes.forEach(node -> node.tokens.replaceMain("from the API"));

        List.of(first, second).forEach(node -> node.tokens.configure("by hand"));
        cluster.heal();
        assertThat(first.read(TokenScope.NAME).values()).isEqualTo(TokenScope.ofMain("from the API"));

        third.tokens.configure("by hand");
        cluster.heal();
        assertThat(first.read(TokenScope.NAME).values()).isEqualTo(TokenScope.ofMain("by hand"));
    }

    @Test
    void anOwnPasswordIsInTheLogButCannotFillItsHistory() {
        createAdministrators();
        for (int i = 0; i < AccountChanges.OWN_CHANGES; i++) {
            assertThat(first.changeOwnPassword("bob", "own" + i)).isEqualTo(200);
            assertThat(cluster.committed().get("bob").hash()).isEqualTo("own" + i);
        }

        assertThat(first.changeOwnPassword("bob", "more")).isEqualTo(429);
    }

    @Test
    void whereTheNodesOfAnEarlierReleaseDisagreeNothingIsGivenBack() {
        Account ada = new Account("ada", Scope.ADMINISTER, "a", 10);
        commitEarlier(
                ada,
                new Account("removed", Scope.ADMINISTER, "", 20),
                new Account("lowered", Scope.READ, "l", 20),
                new Account("uncommitted", Scope.READ, "u", 20));
        restoreEarlier(first, ada, new Account("uncommitted", Scope.READ, "", 30));
        restoreEarlier(second, new Account("ada", Scope.ADMINISTER, "own", 30), new Account("old", Scope.READ, "o", 1));
        restoreEarlier(
                third,
                new Account("removed", Scope.ADMINISTER, "back", 30),
                new Account("lowered", Scope.ADMINISTER, "l2", 30));

        cluster.heal();

        assertEverywhere("ada", "own administer");
        assertEverywhere("removed", "");
        assertEverywhere("lowered", "l2 read");
        assertEverywhere("uncommitted", "");
        assertEverywhere("old", "o read");
        // nodes of the earlier release apply the later version
        assertThat(cluster.committed().get("removed").changed()).isGreaterThan(30);
        assertThat(first.accounts.all())
                .containsExactlyElementsOf(cluster.committed().values());
    }

    @Test
    void aSingleNodesAccountsAndTokensSurviveJoiningButReplaceNoneOfTheCluster() {
        third.side = 1;
        first.set("ada", Scope.ADMINISTER, "cluster");
        cluster.usesLog = false;
        third.set("ada", Scope.ADMINISTER, "single");
        third.set("bob", Scope.READ, "b");
        String secret = third.createToken("ci").orElseThrow();
        cluster.usesLog = true;
        third.restart();

        cluster.heal();
        cluster.nodes.forEach(node -> node.restore(Map.of()));
        cluster.heal();

        assertEverywhere("ada", "cluster administer");
        assertEverywhere("bob", "b read");
        assertThat(first.tokenHashes()).containsExactly(Tokens.hash(secret));
    }

    @Test
    void aSingleNodeWithAFullDiskWithdrawsButDoesNotGrant() {
        cluster.usesLog = false;
        createAdministrators();
        first.createToken("ci");
        separateAll();
        first.fillDisk(true);

        assertThat(first.set("carol", Scope.READ, "c")).isEqualTo(500);
        assertThat(first.createToken("other")).isEmpty();
        assertThat(first.changes
                        .remove(TestCluster.CALLER, "bob")
                        .toCompletableFuture()
                        .join()
                        .errors()
                        .toString())
                .contains("not persisted");
        assertThat(first.revokeToken("ci")).isEqualTo(200);

        Consumer<Node> isWithdrawn = node -> {
            assertThat(node.accounts.existing()).map(Account::name).containsExactly("ada");
            assertThat(node.tokenHashes()).isEmpty();
        };
        isWithdrawn.accept(first);
        first.fillDisk(false);
        first.tick();
        first.restart();
        isWithdrawn.accept(first);
    }

    @Test
    void aBackupOnAFullDiskHasTheWithdrawals(@TempDir Path staging) throws IOException {
        cluster.usesLog = false;
        createAdministrators();
        first.createToken("ci");
        first.fillDisk(true);
        first.remove("bob");
        first.revokeToken("ci");

        first.accounts.file().copyIfBehind(staging);
        first.tokens.file().copyIfBehind(staging);

        first.restore(Map.of(
                "accounts",
                Files.readString(staging.resolve("accounts")),
                "tokens",
                Files.readString(staging.resolve("tokens"))));
        assertThat(first.accounts.existing()).map(Account::name).containsExactly("ada");
        assertThat(first.tokenHashes()).isEmpty();
    }

    @Test
    void withoutALogAnOwnPasswordDoesNotUndoARemoval() {
        cluster.usesLog = false;
        createAdministrators();
        third.side = 1;
        first.remove("bob");
        third.changeOwnPassword("bob", "new");

        cluster.heal();

        assertEverywhere("bob", "");
    }

    @Test
    void parallelRequestsCannotCreateTwoTokensOfOneName() {
        cluster.inFlight = () -> {
            cluster.inFlight = () -> Fate.CONFIRMED;
            assertThat(second.createToken("ci")).isPresent();
            return Fate.CONFIRMED;
        };

        assertThat(first.createToken("ci")).isEmpty();
    }

    @Test
    void aRevokedTokenStaysRevokedWhenAYearOldCopyReturns() {
        first.createToken("ci");
        Map<String, String> copy = third.backUp();
        first.revokeToken("ci");
        cluster.now += TimeUnit.DAYS.toMillis(400);
        cluster.heal();

        third.restore(copy);
        cluster.heal();

        assertThat(cluster.nodes).flatMap(Node::tokenHashes).isEmpty();
    }
}

package org.rmqtt.config.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.ConfigScope;
import org.rmqtt.api.config.SettingsLog.Change;
import org.rmqtt.test.support.format.Stub;

/** What was withdrawn by hand on a majority of the nodes does not return on a reinstalled one. */
class WithdrawalWatchTest {
    private static final Map<String, String> ADDED = Map.of("pump", "p", "valve", "v");

    @TempDir
    Path directory;

    private RevocationNode.Cluster cluster = new RevocationNode.Cluster();
    private List<RevocationNode> nodes;
    private List<RevocationNode> running;
    private int installations;

    @BeforeEach
    void addUsers() {
        nodes = Stream.generate(() -> install(Map.of())).limit(3).toList();
        running = nodes;
        ADDED.forEach(nodes.get(0)::grant);
        settle();
    }

    private RevocationNode install(Map<String, String> file) {
        RevocationNode node = new RevocationNode(directory.resolve("node" + ++installations), cluster);
        node.users.putAll(file);
        node.poll();
        return node;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the stub returns it as an Object
    private void round() {
        for (RevocationNode node : running) {
            List<RevocationNode> peers =
                    nodes.stream().filter(other -> other != node).toList();
            Stub.Answer ask = call -> {
                RevocationNode peer = peers.get(((Long) call[0]).intValue());
                return running.contains(peer)
                        ? CompletableFuture.completedFuture(peer.edits.answer((byte[]) call[2]))
                        : CompletableFuture.failedFuture(new IllegalStateException("unreachable"));
            };
            node.poll();
            node.edits.compare(Stub.of(PeerNetwork.class, Map.of("peers", List.of(0L, 1L), "ask", ask)));
        }
    }

    private void settle() {
        for (int i = 0; i < 4; i++) {
            round();
        }
    }

    @Test
    void anEditOfAllFilesIsCommittedOnce() {
        for (RevocationNode node : nodes) {
            node.users.remove("pump");
            node.users.put("valve", "v2");
        }
        settle();

        assertThat(cluster.log.version()).isEqualTo(ADDED.size() + 1);
        assertThat(install(ADDED).users).isEqualTo(Map.of("valve", "v2"));
        nodes.get(0).pollAfterRollback();
        assertThat(nodes.get(0).users).isEqualTo(Map.of("valve", "v2"));

        nodes.forEach(node -> node.users.remove("valve"));
        settle();
        assertThat(install(Map.of()).users).isEmpty();
    }

    @Test
    void nodesThatHaveSetDifferentHashesKeepThem() {
        nodes.forEach(node -> node.users.put("pump", "salt" + nodes.indexOf(node)));
        settle();

        assertThat(nodes).map(node -> node.users.get("pump")).containsExactly("salt0", "salt1", "salt2");
        assertThat(install(Map.of()).users).isEqualTo(Map.of("valve", "v"));
    }

    @Test
    void theEditOfOneNodeIsNotCommittedEvenIfTheOthersAreUnreachable() {
        nodes.get(0).users.clear();
        settle();
        running = nodes.subList(0, 1);
        settle();

        assertThat(install(Map.of()).users).isEqualTo(ADDED);
    }

    private void editTwoNodes() {
        for (RevocationNode node : nodes.subList(0, 2)) {
            node.users.remove("pump");
            node.users.put("valve", "v2");
        }
    }

    @Test
    void aNodeThatWasDownOrIsReinstalledFollowsTheEditOfTheMajority() {
        running = nodes.subList(0, 2);
        editTwoNodes();
        settle();
        RevocationNode returned = nodes.get(2);
        returned.restart();
        returned.poll();

        assertThat(returned.users).isEqualTo(Map.of("valve", "v2"));
        assertThat(install(Map.of("valve", "v2")).users).isEqualTo(Map.of("valve", "v2"));
        returned.pollAfterRollback();
        assertThat(returned.users).isEqualTo(Map.of("valve", "v2"));
    }

    @Test
    void aNodeThatWasReinstalledBeforeTheCommitFollowsToo() {
        editTwoNodes();
        nodes = List.of(nodes.get(0), nodes.get(1), install(Map.of("valve", "v2")));
        running = nodes;
        settle();

        assertThat(nodes).map(node -> node.users).containsOnly(Map.of("valve", "v2"));
        assertThat(cluster.log.version()).isEqualTo(ADDED.size() + 1);
    }

    @Test
    void anEntryThatIsPutBackByHandStays() {
        editTwoNodes();
        settle();
        nodes.forEach(node -> node.users.put("pump", "p"));
        nodes.forEach(RevocationNode::restart);
        settle();

        assertThat(nodes).map(node -> node.users.get("pump")).containsOnly("p");
    }

    private static long rollBack(RevocationNode node, long version) {
        ConfigScope settings = Stub.of(ConfigScope.class, Map.of("name", "settings", "values", Map.of()));
        return new Revisions(node, () -> List.of(node, settings), () -> new LocalKeys(List.of()))
                .rollBack("ada", version)
                .toCompletableFuture()
                .join();
    }

    @Test
    void aRollbackUndoesNoEdit() {
        RevocationNode first = nodes.get(0);
        first.grant("pump", "p2");
        long version = cluster.log.version();
        settle();

        first.users.remove("pump");
        assertThatThrownBy(() -> rollBack(first, version)).hasMessageContaining("users/pump has been edited");

        // the third node still has the version's value
        nodes.get(1).users.put("pump", "by hand");
        settle();
        assertThatThrownBy(() -> rollBack(nodes.get(2), version)).hasMessageContaining("users/pump has been edited");

        nodes.get(1).grant("pump", "p3");
        settle();
        rollBack(first, cluster.log.version());
        settle();
        assertThat(nodes).map(node -> node.users.get("pump")).containsOnly("by hand");
    }

    @Test
    void aFileThatIsBeingWrittenDoesNotCount() {
        nodes.forEach(node -> node.users.clear());
        round();
        nodes.forEach(node -> node.users.putAll(ADDED));
        settle();

        assertThat(cluster.log.version()).isEqualTo(ADDED.size());
    }

    @Test
    void aLateRecordUndoesNoLaterChange() {
        Change late =
                AgreedEdits.replacement("users/pump", cluster.log.entries().get("users/pump"), "by hand");
        nodes.get(0).revoke("pump", List.of());

        cluster.log.append("late", List.of(late)).toCompletableFuture().join();

        assertThat(install(Map.of()).users).containsOnlyKeys("valve");
    }

    @Test
    void aNodeThatIsAheadOfARecoveredLogCommitsItsWithdrawalsAgain() {
        RevocationNode.Cluster recovered = new RevocationNode.Cluster();
        cluster.log
                .history()
                .forEach(each -> recovered
                        .log
                        .append(each.author(), each.changes())
                        .toCompletableFuture()
                        .join());
        running = nodes.subList(0, 2);
        nodes.get(0).revoke("pump", List.of());
        nodes.get(0).grant("valve", "v2");
        settle();

        cluster = recovered;
        installations = 0;
        nodes = nodes.stream().map(node -> install(node.users)).toList();
        running = nodes;
        assertThat(nodes.get(0).users).isEqualTo(Map.of("valve", "v2"));
        settle();

        assertThat(nodes).map(node -> node.users).containsOnly(Map.of("valve", "v2"));
        assertThat(cluster.log.version()).isEqualTo(ADDED.size() + 1);
    }
}

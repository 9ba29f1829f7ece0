package org.rmqtt.http.api.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.TokenScope;
import org.rmqtt.http.api.http.Tokens;
import org.rmqtt.http.api.login.TestCluster.Node;

class MainTokenSyncTest {
    private TestCluster cluster;
    private Node first;
    private Node third;

    @BeforeEach
    void start(@TempDir Path directory) {
        cluster = new TestCluster(directory);
        first = cluster.node(1);
        third = cluster.node(3);
        cluster.nodes.forEach(node -> edit(node, "file"));
    }

    private static void edit(Node node, String token) {
        node.mainToken = token;
        node.tokens.configure(token);
    }

    private static TokenScope scope(Node node) {
        return new TokenScope(node.tokens, () -> node.read(TokenScope.NAME).version());
    }

    private Map<String, String> inLog() {
        return first.read(TokenScope.NAME).values();
    }

    /** As the cluster configuration does on each node that follows the log. */
    private void applyLog() {
        cluster.nodes.stream().filter(Node::hasQuorum).forEach(node -> {
            node.tick();
            scope(node).apply(node.read(TokenScope.NAME).values());
        });
    }

    private void commit(String token) {
        cluster.append(TokenScope.NAME, TokenScope.ofMain(token));
        applyLog();
    }

    private void replaceBeforeJoining(String token) {
        cluster.usesLog = false;
        first.tokens.replaceMain(token);
        first.tick();
        cluster.usesLog = true;
        first.restart();
    }

    @ParameterizedTest
    @ValueSource(strings = {"api", ""})
    void aSingleNodesTokenReachesTheClusterThatItGrowsInto(String token) {
        replaceBeforeJoining(token);

        cluster.heal();

        assertThat(inLog()).isEqualTo(TokenScope.ofMain(token));
    }

    @Test
    void aClusterWithAnotherTokenInItsFilesKeepsIt() {
        List.of(cluster.node(2), third).forEach(node -> edit(node, "cluster"));
        replaceBeforeJoining("api");

        cluster.heal();

        assertThat(inLog()).isEmpty();
    }

    @Test
    void aClusterKeepsItsCommittedToken() {
        replaceBeforeJoining("api");
        cluster.append(TokenScope.NAME, TokenScope.ofMain("cluster"));

        cluster.heal();

        assertThat(inLog()).isEqualTo(TokenScope.ofMain("cluster"));
    }

    @Test
    void aReinstalledNodeRefusesAReplacedTokenInItsFile(@TempDir Path data) {
        cluster.append(TokenScope.NAME, TokenScope.replaceMain(first.tokens, "api"));
        applyLog();
        Tokens reinstalled = new Tokens(data.resolve("tokens"), "of the installation", () -> 1);
        TokenScope scope = new TokenScope(reinstalled, () -> 1);
        scope.apply(inLog());
        assertThat(List.of(first.tokens.main(), reinstalled.main())).containsOnly(Tokens.hash("api"));

        reinstalled.configure("file");
        assertThat(reinstalled.isLocked()).isTrue();

        scope.apply(TokenScope.replaceMain(first.tokens, "file"));
        assertThat(reinstalled.main()).isEqualTo(Tokens.hash("file"));
    }

    @Test
    void aNodeThatRefusesItsConfiguredTokenTakesTheCommittedOne() {
        cluster.append(TokenScope.NAME, TokenScope.replaceMain(first.tokens, "api"));

        cluster.heal();

        assertThat(cluster.nodes).allMatch(node -> node.tokens.main().equals(Tokens.hash("api")));
    }

    @Test
    void aTokenForOneMemberStaysThere() {
        cluster.heal();
        first.tokens.replaceMain("api");
        first.restart();

        cluster.heal();

        assertThat(inLog()).isEmpty();
    }

    @Test
    void aTokenThatTheApiHasSetOnEachNodeIsCommitted() {
        commit("api");
        cluster.nodes.forEach(node -> node.tokens.replaceMain("each"));
        cluster.nodes.forEach(Node::restart);

        cluster.heal();

        assertThat(inLog()).isEqualTo(TokenScope.ofMain("each"));
    }

    @Test
    void aCommittedEditEndsWithItsLines() {
        commit("api");
        for (String token : List.of("edited", "file")) {
            cluster.nodes.forEach(node -> edit(node, token));
            cluster.heal();
            applyLog();
        }

        assertThat(cluster.nodes).allMatch(node -> node.tokens.isLocked());
        assertThat(inLog()).isEqualTo(Map.of(Tokens.MAIN, first.tokens.main()));
        assertThat(first.tokenChanges.conditions()).singleElement().asString().contains("rmqtt-http-api.toml");

        cluster.nodes.forEach(node -> edit(node, "new"));
        cluster.heal();
        assertThat(inLog()).isEqualTo(TokenScope.ofMain("new"));
        assertThat(first.tokenChanges.conditions()).isEmpty();
    }

    @Test
    void aNodeThatRestartsWithAFullDiskLearnsTheCommittedToken() {
        third.fillDisk(true);
        for (String token : List.of("api", "next")) {
            commit(token);
            third.restart();

            third.tick();

            assertThat(third.tokens.main()).isEqualTo(Tokens.hash(token));
        }
    }

    @Test
    void theRetryOfAFailedWriteDoesNotUndoALaterToken() {
        cluster.heal();
        third.fillDisk(true);
        TokenScope scope = scope(third);
        assertThatThrownBy(() -> scope.apply(TokenScope.ofMain("api"))).isInstanceOf(ApiException.class);
        commit("next");
        third.tick();

        assertThatThrownBy(() -> scope.apply(TokenScope.ofMain("api"))).isInstanceOf(ApiException.class);

        assertThat(third.tokens.main()).isEqualTo(Tokens.hash("next"));
    }

    @Test
    void anotherNodesLogUndoesNeitherAnEditNorALaterToken() {
        commit("api");
        third.side = 1;
        commit("next");
        edit(first, "edited");
        assertThat(cluster.node(2).createToken("ci")).isPresent();
        third.side = 0;
        first.restart();

        first.tokenChanges.pull();

        assertThat(first.tokens.main()).isEqualTo(Tokens.hash("edited"));
    }
}

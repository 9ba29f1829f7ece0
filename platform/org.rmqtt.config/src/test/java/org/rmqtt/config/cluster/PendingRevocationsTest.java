package org.rmqtt.config.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.config.ClusterConfig.Revoked;
import org.rmqtt.test.support.Seeds;

/** A removal applies without a quorum, and is committed once. */
class PendingRevocationsTest {
    @TempDir
    Path directory;

    private final RevocationNode.Cluster cluster = new RevocationNode.Cluster();
    private List<RevocationNode> nodes;
    private RevocationNode first;
    private RevocationNode second;
    private RevocationNode third;

    @BeforeEach
    void addAUser() {
        nodes = Stream.of("1", "2", "3")
                .map(name -> new RevocationNode(directory.resolve(name), cluster))
                .toList();
        first = nodes.get(0);
        second = nodes.get(1);
        third = nodes.get(2);
        first.grant("pump", "old");
        settle(nodes);
    }

    /** Enough rounds for the longest backoff. */
    private static void settle(List<RevocationNode> some) {
        for (int round = 0; round < 33; round++) {
            some.forEach(RevocationNode::poll);
        }
    }

    private void setQuorum(boolean exists) {
        nodes.forEach(node -> node.hasQuorum = exists);
    }

    @Test
    void anotherNodeCommitsItAfterARestartIfTheFirstIsLost() {
        setQuorum(false);
        assertThat(first.revoke("pump", List.of(second)).version()).isZero();
        assertThat(List.of(first.users, second.users)).containsOnly(Map.of());

        second.restart();
        settle(List.of(second));
        assertThat(second.users).isEmpty();
        assertThat(second.revocations.conditions()).singleElement().asString().contains("users/pump", "quorum");

        setQuorum(true);
        settle(List.of(second, third));
        assertThat(third.users).isEmpty();
        assertThat(second.revocations.conditions()).isEmpty();
        assertThat(directory.resolve("2/config/pending-revocations")).doesNotExist();
    }

    @Test
    void itAppliesAndIsCommittedWithoutAWritableDisk() throws IOException {
        Files.createDirectories(directory.resolve("2/config/pending-revocations.new/occupied"));
        setQuorum(false);
        second.revoke("pump", List.of());
        assertThat(second.users).isEmpty();

        setQuorum(true);
        settle(nodes);
        assertThat(first.users).isEmpty();
    }

    @Test
    void aNodeThatReturnsDoesNotRemoveTheUserThatWasAddedAgain() {
        setQuorum(false);
        first.revoke("pump", List.of(second));
        setQuorum(true);
        first.grant("pump", "new");

        second.restart();
        settle(nodes);

        assertThat(nodes).allSatisfy(node -> assertThat(node.users).isEqualTo(Map.of("pump", "new")));
        assertThat(cluster.log.version()).isEqualTo(3);
    }

    @Test
    void aLateRequestDoesNotRemoveTheUserThatWasAddedAgain() {
        first.revoke("pump", List.of());
        first.grant("pump", "new");
        settle(nodes);

        second.revocations
                .answer(new Revocation("users/pump", 7, 1, "ada", "old", List.of())
                        .encode()
                        .getBytes(UTF_8))
                .join();

        assertThat(second.users).containsKey("pump");
    }

    @Test
    void aRemovalOnANodeThatHasNotJoinedWinsOverWhatItMissed() {
        third.isMember = false;
        third.hasQuorum = false;
        first.grant("pump", "new");
        third.revoke("pump", List.of());

        third.isMember = true;
        third.hasQuorum = true;
        third.poll();
        assertThat(third.users).isEmpty();
        settle(nodes);
        assertThat(first.users).isEmpty();
    }

    @Test
    void noPartitionOrRestartGivesARevokedPasswordBack() {
        Random random = new Random(Seeds.first());
        Map<RevocationNode, Set<String>> revoked =
                Map.of(first, new HashSet<>(), second, new HashSet<>(), third, new HashSet<>());
        for (int step = 0; step < 300; step++) {
            RevocationNode node = nodes.get(random.nextInt(3));
            String name = "user" + random.nextInt(3);
            switch (random.nextInt(7)) {
                case 0 -> node.hasQuorum = !node.hasQuorum;
                case 1 -> node.restart();
                case 2 -> {
                    if (node.hasQuorum) {
                        node.poll();
                        node.grant(name, "hash" + step);
                    }
                }
                case 3 -> {
                    String hash = node.users.get(name);
                    List<RevocationNode> reachable = nodes.stream()
                            .filter(other -> other != node && other.hasQuorum == node.hasQuorum)
                            .toList();
                    if (hash != null) {
                        node.revoke(name, reachable);
                        revoked.get(node).add(hash);
                        reachable.forEach(other -> revoked.get(other).add(hash));
                    }
                }
                default -> node.poll();
            }
            revoked.forEach((each, hashes) -> assertThat(each.users.values()).noneMatch(hashes::contains));
        }
        setQuorum(true);
        settle(nodes);
        assertThat(nodes).allSatisfy(node -> assertThat(node.users).isEqualTo(first.users));
        revoked.values().forEach(hashes -> assertThat(first.users.values()).noneMatch(hashes::contains));
    }

    @Test
    void aUserThatWasAddedAgainAfterARollbackStays() {
        setQuorum(false);
        first.revoke("pump", List.of(second));
        setQuorum(true);
        third.grant("pump", "new");
        nodes.forEach(RevocationNode::pollAfterRollback);

        nodes.forEach(RevocationNode::restart);
        settle(nodes);

        assertThat(nodes).allSatisfy(node -> assertThat(node.users).isEqualTo(Map.of("pump", "new")));
        assertThat(directory.resolve("1/config/pending-revocations")).doesNotExist();
    }

    @Test
    void theRemovalOfAnOutdatedNodeSurvivesTheRestartOfAnother() {
        first.hasQuorum = false;
        second.grant("pump", "new");
        settle(nodes);
        setQuorum(false);
        first.revoke("pump", List.of(second));

        second.restart();
        setQuorum(true);
        settle(List.of(second, third));

        assertThat(third.users).isEmpty();
    }

    @Test
    void aHangingDiskDelaysNeitherTheEffectNorThePeersNorTheCommit() {
        List<Runnable> blocked = new ArrayList<>();
        first.thread = blocked::add;

        Revoked revoked = first.revoke("pump", List.of(second));

        assertThat(revoked.localFailure()).contains("in effect but not persisted");
        assertThat(revoked.version()).isEqualTo(2);
        assertThat(first.suspended).containsExactly("pump");
        assertThat(second.users).isEmpty();

        first.thread = Runnable::run;
        blocked.forEach(Runnable::run);
        settle(nodes);
        assertThat(first.users).isEmpty();
        assertThat(cluster.log.version()).isEqualTo(2);
    }
}

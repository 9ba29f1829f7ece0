package org.rmqtt.cluster.raft.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.test.support.Seeds;

/** Random histories: nodes start late and crash, DNS answers are partial or stale, and responses are lost or delayed. */
class BootstrapTest {
    private static final int HISTORIES_PER_SEED = 50;

    static List<Long> seeds() {
        return Seeds.rounds("rmqtt.seeds", 10);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void withFewerThanTwiceTheExpectedNodesDnsMaySayAnything(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < HISTORIES_PER_SEED; i++) {
            int expect = random.nextInt(2, 6);
            new History(random, expect, 2 * expect - 1, random.nextInt(5), false).run();
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void withCompleteDnsAnswersAnyNumberOfNodesMayStart(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < HISTORIES_PER_SEED; i++) {
            new History(random, random.nextInt(1, 4), random.nextInt(6, 10), 0, true).run();
        }
    }

    private static final class Node {
        Announcement persisted;
        final Deque<Node> unasked = new ArrayDeque<>();
        final List<Announcement> responses = new ArrayList<>();
        boolean isInRound;
        int unreachable;
        int side;
    }

    private static final class History {
        private final List<Node> nodes = new ArrayList<>();
        private final Random random;
        private final boolean isDnsComplete;

        History(Random random, int expect, int founders, int joiners, boolean isDnsComplete) {
            this.random = random;
            this.isDnsComplete = isDnsComplete;
            for (int id = 1; id <= founders + joiners; id++) {
                Node node = new Node();
                Identity identity = Identity.fresh(id);
                node.persisted = new Announcement(
                        identity, "", "", id > joiners ? expect : 0, Bootstrap.newBallot(identity), List.of());
                node.side = random.nextInt(3);
                nodes.add(node);
            }
        }

        void run() {
            for (int step = 0; step < 1500; step++) {
                Node node = nodes.get(random.nextInt(nodes.size()));
                switch (random.nextInt(50)) {
                    case 0 -> node.isInRound = false;
                    case 1, 2, 3 -> node.side = random.nextInt(2);
                    default -> step(node, true);
                }
            }
            for (int step = 0; step < 300; step++) {
                nodes.forEach(node -> step(node, false));
            }
            assertThat(nodes.stream()
                            .map(node -> node.persisted.identity().clusterText())
                            .distinct())
                    .as("the clusters")
                    .hasSize(1)
                    .doesNotContain("");
        }

        /** A round takes many steps, so that its responses are outdated when it ends. */
        private void step(Node node, boolean hasFaults) {
            Announcement own = node.persisted;
            if (own.identity().cluster() != null) {
                return;
            }
            if (!node.isInRound) {
                node.isInRound = true;
                node.unasked.clear();
                node.responses.clear();
                node.unreachable = hasFaults && random.nextInt(4) == 0 ? 1 : 0;
                nodes.stream()
                        .filter(other -> other != node)
                        .filter(other ->
                                !hasFaults || isDnsComplete || (other.side == node.side && random.nextInt(6) > 0))
                        .forEach(node.unasked::add);
            } else if (!node.unasked.isEmpty()) {
                Node other = node.unasked.remove();
                if (hasFaults && (other.side != node.side || random.nextInt(10) == 0)) {
                    node.unreachable++;
                } else {
                    node.responses.add(other.persisted);
                }
            } else {
                node.isInRound = false;
                Bootstrap.Decision decision = Bootstrap.decide(own, node.responses, node.unreachable);
                node.persisted =
                        new Announcement(decision.identity(), "", "", own.expect(), decision.ballot(), List.of());
            }
        }
    }
}

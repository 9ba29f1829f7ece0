package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.rmqtt.test.support.Ports;
import org.rmqtt.test.support.Seeds;

/**
 * Real Raft servers under restarts, damage, membership changes and partitions, in an order that a seed decides. One disk is damaged at a time.
 * After each fault every node must return without an operator, with exactly the committed commands in their order.
 */
@Tag("long")
class RandomFaultsTest {
    private enum Fault {
        RESTART_ALL,
        ISOLATE_LEADER,
        REPLACE_MEMBER,
        DAMAGE_DURING_JOIN,
        DAMAGE_WHILE_A_NODE_LAGS
    }

    @TempDir
    Path directory;

    private final List<String> committed = new ArrayList<>();
    private final List<String> trace = new ArrayList<>();
    private final Partition partition = new Partition();
    private Cluster cluster;
    private Random random;
    private long nextId = 4;

    static List<Long> seeds() {
        return Seeds.rounds("rmqtt.raft.seeds", 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
        partition.close();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noCommittedCommandIsLost(long seed) throws IOException {
        random = new Random(new SplittableRandom(seed).nextLong());
        cluster = new Cluster(directory, 3);
        cluster.extra.put("raft_snapshot__interval", random.nextBoolean() ? "1s" : "600s");
        cluster.extra.put("raft_grpc__timeout", "2s");
        try {
            cluster.startAll().awaitLogs();
            for (Fault fault : shuffled(List.of(Fault.values()))) {
                List<Long> nodes = shuffled(cluster.ports.keySet());
                trace.add(fault + " " + nodes);
                switch (fault) {
                    case RESTART_ALL -> restartAll(nodes);
                    case ISOLATE_LEADER -> isolateLeader(nodes);
                    case REPLACE_MEMBER -> replaceMember(nodes.get(0), nodes.get(1));
                    case DAMAGE_DURING_JOIN -> damageDuringJoin(nodes.get(0), nodes.get(1));
                    case DAMAGE_WHILE_A_NODE_LAGS -> damageWhileANodeLags(nodes.get(0), nodes.get(1), nodes.get(2));
                }
                verify();
            }
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError(
                    "-Drmqtt.seed=" + seed + ": " + trace + "; nodes " + cluster.members.keySet() + ": "
                            + cluster.all().stream()
                                    .map(member -> member.node.status())
                                    .toList(),
                    e);
        }
    }

    private void restartAll(List<Long> nodes) {
        commit(nodes.get(0));
        nodes.forEach(this::stopOrCrash);
        shuffled(nodes).forEach(cluster::start);
    }

    private void isolateLeader(List<Long> nodes) {
        Member leader = cluster.leader();
        isolate(leader.id);
        commit(nodes.get(nodes.get(0) == leader.id ? 1 : 0));
        assertThat(confirmed(leader)).as("the isolated node").isNotEqualTo(committed);
        if (random.nextBoolean()) {
            stopOrCrash(leader.id);
            cluster.start(leader.id);
        }
        partition.heal();
    }

    /** A leader appends the command, and has to truncate it later. */
    private void isolate(long node) {
        partition.isolate(node);
        cluster.get(node).log.submit(HashList.attempt("unconfirmed " + trace.size(), 1), failure -> {});
    }

    private void replaceMember(long leaving, long restarting) {
        add();
        stopOrCrash(restarting);
        cluster.start(restarting);
        verify();
        remove(leaving);
    }

    private void damageDuringJoin(long victim, long leaving) throws IOException {
        takeImage(victim);
        commit(victim);
        stopOrCrash(victim);
        damage(victim);
        add();
        cluster.start(victim);
        verify();
        remove(leaving);
    }

    private void damageWhileANodeLags(long victim, long lagging, long intact) throws IOException {
        takeImage(victim);
        isolate(lagging);
        commit(victim);
        cluster.crash(victim);
        stopOrCrash(intact);
        damage(victim);
        partition.heal();
        Member member = cluster.start(victim);
        until("the damaged node decides", () -> member.log != null || member.isDamaged());
        if (member.log != null) {
            commit(victim);
        }
        cluster.start(intact);
    }

    private void takeImage(long node) throws IOException {
        stopOrCrash(node);
        Damage.copy(cluster.disk(node), directory.resolve("image"));
        cluster.start(node);
        cluster.awaitLogs();
    }

    /** Damages any one file, and often the end of the log as well. */
    private void damage(long node) throws IOException {
        for (String names : random.nextInt(3) < 2 ? List.of("log_inprogress.*", ".*") : List.of(".*")) {
            // the files depend on timing, which must not change the later choices
            Random choices = new Random(random.nextLong());
            Damage damage = shuffled(List.of(Damage.values())).get(0);
            List<Path> files = Damage.files(cluster.disk(node), names);
            if (!files.isEmpty()) {
                Path file = files.get(choices.nextInt(files.size()));
                trace.add(damage + " " + file.getFileName());
                damage.apply(
                        cluster.disk(node).resolve(file),
                        directory.resolve("image").resolve(file),
                        choices);
            }
        }
    }

    private void add() {
        cluster.ports.put(nextId, new int[] {Ports.free(), Ports.free()});
        cluster.all().forEach(member -> member.update(cluster.keys()));
        cluster.start(nextId++);
    }

    private void remove(long node) {
        stopOrCrash(node);
        cluster.ports.remove(node);
        cluster.all().forEach(member -> member.update(cluster.keys()));
    }

    private void stopOrCrash(long node) {
        if (random.nextBoolean()) {
            cluster.stop(node);
        } else {
            cluster.crash(node);
        }
    }

    private void commit(long node) {
        for (int count = 1 + random.nextInt(4); count > 0; count--) {
            String command = "command " + committed.size();
            cluster.get(node).commit(command);
            committed.add(command);
            assertThat(confirmed(cluster.get(node))).as("node %d", node).isEqualTo(committed);
        }
    }

    private static List<String> confirmed(Member member) {
        return member.state.texts().stream()
                .filter(text -> text.startsWith("command"))
                .toList();
    }

    private void verify() {
        cluster.awaitLogs().awaitVoters(cluster.ports.size(), cluster.ports.size());
        cluster.ports.keySet().forEach(this::commit);
        until(
                "all nodes have the same state",
                () -> cluster.all().stream()
                                .map(member -> member.state.hash())
                                .distinct()
                                .count()
                        == 1);
    }

    private <T> List<T> shuffled(Collection<T> items) {
        List<T> list = new ArrayList<>(items);
        Collections.shuffle(list, random);
        return list;
    }
}

package org.rmqtt.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.cluster.CommandLog.Failure;
import org.rmqtt.cluster.raft.formation.Greeting;
import org.rmqtt.cluster.raft.server.Submitter;

/** What the log says of a command is true, also when the leader's server closes while commands are appended. */
@Tag("long")
class OutcomesTest {
    private static final int REBUILDS = 4;

    @TempDir
    Path folder;

    /** Numbered commands of one member: each that is applied brings the next, and none is submitted twice. */
    private static final class Flow {
        private final Member member;
        private final Map<String, Failure> failures = new ConcurrentHashMap<>();
        private int count;
        private boolean hasEnded;

        Flow(Member member) {
            this.member = member;
            member.state.beforeApply = this::next;
        }

        synchronized void next() {
            if (!hasEnded) {
                String command = Integer.toString(count++);
                member.log.submit(command.getBytes(), failure -> failures.put(command, failure));
            }
        }

        void await() {
            long before = member.state.applied();
            until("commands flow", () -> {
                next();
                return member.state.applied() > before;
            });
        }

        /** Gives all that were submitted. */
        synchronized List<String> end() {
            hasEnded = true;
            return IntStream.range(0, count).mapToObj(Integer::toString).toList();
        }
    }

    private static void rebuildTheLeader(Cluster cluster, int round) {
        Member leader = cluster.leader();
        long term = leader.node.status().term();
        cluster.extra.put("raft_max__inflight__msgs", 100 + round);
        leader.update(cluster.keys());
        until("it is in a later term", () -> leader.node.status().term() > term);
    }

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void aCommandIsAppliedOnceAndInOrderOrAsItsFailureSays(int size) {
        try (Cluster cluster = new Cluster(folder, size).startAll().awaitLogs()) {
            Member member = cluster.get(1);
            Flow flow = new Flow(member);
            for (int round = 0; round < REBUILDS; round++) {
                flow.await();
                rebuildTheLeader(cluster, round);
            }
            List<String> submitted = flow.end();
            until(
                    "each is applied or has failed",
                    () -> submitted.stream()
                            .allMatch(command -> member.state.has(command) || flow.failures.containsKey(command)));
            member.commit("last");

            List<String> applied = member.state.texts();
            assertThat(applied).doesNotHaveDuplicates();
            assertThat(applied.stream().map(flow.failures::get))
                    .as("failures of commands that are applied")
                    .doesNotContain(Failure.BUSY, Failure.UNAVAILABLE);
            assertThat(applied.stream()
                            .filter(command -> !command.equals("last") && !flow.failures.containsKey(command))
                            .map(Integer::valueOf))
                    .isSorted();
        }
    }

    @Test
    void aProposalOnASlowLinkIsNotGivenUpWhileTheLeaderAnswers() {
        try (Cluster cluster = new Cluster(folder, 2).withSteadyLeader()) {
            cluster.extra.put("raft_grpc__timeout", "60s");
            cluster.startAll().awaitLogs();
            Member follower = cluster.follower();
            follower.commit("first");
            AtomicInteger probes = new AtomicInteger();
            cluster.leader().network.answerLater(Submitter.SUBJECT, proposal -> new CompletableFuture<>());
            // the first probe times out
            cluster.leader()
                    .network
                    .answerLater(
                            Greeting.SUBJECT,
                            probe -> probe.bytes().length > 0 || probes.incrementAndGet() == 1
                                    ? new CompletableFuture<>()
                                    : CompletableFuture.completedFuture(new byte[1]));

            CompletableFuture<Failure> failure = new CompletableFuture<>();
            follower.log.submit(new byte[1], failure::complete);
            until("the follower keeps probing", () -> probes.get() >= 3 || failure.isDone());

            assertThat(failure).isNotDone();
        }
    }
}

package org.rmqtt.cluster.raft.component;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.cluster.NotListedException;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.api.config.Settings;
import org.rmqtt.cluster.raft.formation.Greeting;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.server.Replica;
import org.rmqtt.cluster.raft.settings.RaftConfig;
import org.rmqtt.cluster.raft.settings.RaftSettings;
import org.rmqtt.cluster.raft.settings.SettingsReader;

class StartGateTest {
    private static final String[] NODES = {"1@127.0.0.1:6003", "2@127.0.0.1:6004", "3@127.0.0.1:6005"};
    private static final RaftSettings SETTINGS = SettingsReader.read(
            new Settings("org.rmqtt.cluster.raft")
                    .as(RaftConfig.class, Map.of("raft_peer_addrs", NODES, "node_grpc_addrs", NODES)),
            1,
            Path.of("data"));

    /** The disk of a node that has been a member. */
    private final Identity member =
            Identity.fresh(1).in(UUID.randomUUID(), Map.of()).asMember();

    private final Replica replica = new Replica((StateMachine) Proxy.newProxyInstance(
            StateMachine.class.getClassLoader(),
            new Class<?>[] {StateMachine.class},
            (proxy, method, args) -> method.getReturnType() == String.class ? "" : 1));

    private static PeerNetwork network(Map<Long, IOException> failures) {
        return (PeerNetwork) Proxy.newProxyInstance(
                PeerNetwork.class.getClassLoader(),
                new Class<?>[] {PeerNetwork.class},
                (proxy, method, args) -> CompletableFuture.failedFuture(failures.get(args[0])));
    }

    private Optional<Standing> standing(Map<Long, IOException> failures) throws IOException {
        return new StartGate().standing(member, SETTINGS, network(failures), replica);
    }

    @Test
    void aNodeThatStartedWithoutAnAnswerAsksUntilItKnowsALeader() throws IOException {
        PeerNetwork silent = network(Map.of(2L, new IOException("timeout"), 3L, new IOException("timeout")));
        PeerNetwork rejecting = network(Map.of(2L, new NotListedException("no"), 3L, new NotListedException("no")));
        StartGate gate = new StartGate();

        assertThat(gate.standing(member, SETTINGS, silent, replica)).contains(Standing.UNKNOWN);
        assertThat(gate.isRemovedAfterAll(member, SETTINGS, silent, false)).isFalse();
        assertThat(gate.isRemovedAfterAll(member, SETTINGS, rejecting, false)).isTrue();

        assertThat(gate.standing(member, SETTINGS, silent, replica)).contains(Standing.UNKNOWN);
        assertThat(gate.isRemovedAfterAll(member, SETTINGS, rejecting, true)).isFalse();
        assertThat(gate.isRemovedAfterAll(member, SETTINGS, rejecting, false))
                .as("a leader has confirmed it")
                .isFalse();
    }

    @Test
    void aNodeThatNobodyListsHasBeenRemoved() throws IOException {
        assertThat(standing(Map.of(2L, new NotListedException("no"), 3L, new NotListedException("no"))))
                .contains(Standing.REMOVED);
    }

    @Test
    void aNodeThatMeetsSilenceIsNotSureOfIt() throws IOException {
        assertThat(standing(Map.of(2L, new NotListedException("no"), 3L, new IOException("connection refused"))))
                .contains(Standing.UNKNOWN);
    }

    private long seconds;
    private final StartGate timedGate = new StartGate(() -> seconds * 1_000_000_000L);
    private final List<CompletableFuture<byte[]>> requests = new ArrayList<>();

    private Optional<Standing> standingAt(long time) throws IOException {
        seconds = time;
        PeerNetwork network = (PeerNetwork) Proxy.newProxyInstance(
                PeerNetwork.class.getClassLoader(), new Class<?>[] {PeerNetwork.class}, (proxy, method, args) -> {
                    requests.add(new CompletableFuture<>());
                    return requests.get(requests.size() - 1);
                });
        return timedGate.standing(member, SETTINGS, network, replica);
    }

    private void answerWithCommit(long index) {
        Identity other = Identity.fresh(3).in(member.cluster(), Map.of());
        requests.get(requests.size() - 1)
                .complete(new Greeting(other, "", 1, List.of(), OptionalLong.of(index)).toBytes());
    }

    @Test
    void aBusyMachineWaitsForTheAnswerThatRevealsAnOutdatedLog() throws IOException {
        assertThat(standingAt(0)).isEmpty();
        assertThat(standingAt(2)).isEmpty();
        requests.forEach(request -> request.completeExceptionally(new IOException("timeout")));
        assertThat(standingAt(3)).isEmpty();
        answerWithCommit(77);
        assertThat(standingAt(6)).isPresent();
        assertThat(timedGate.reportedCommit(member)).isEqualTo(77);
    }

    @Test
    void oneSilentNodeDelaysTheStartByASecond() throws IOException {
        assertThat(standingAt(0)).isEmpty();
        answerWithCommit(77);
        assertThat(standingAt(1)).isPresent();
    }

    private static Replica replicaAt(int level) {
        Map<String, Object> results = Map.of("level", level, "lowestLevel", 8, "highestLevel", 8);
        return new Replica((StateMachine) Proxy.newProxyInstance(
                StateMachine.class.getClassLoader(),
                new Class<?>[] {StateMachine.class},
                (proxy, method, args) -> results.getOrDefault(method.getName(), "")));
    }

    /** Node 2 answers with a level, and node 3 is down. */
    private PeerNetwork reporting(int level, boolean isLeader) {
        Identity other = Identity.fresh(2).in(member.cluster(), Map.of());
        List<String> members = isLeader ? List.of(member.peerId(), other.peerId()) : List.of();
        byte[] answer = new Greeting(other, "", level, members, OptionalLong.empty()).toBytes();
        return (PeerNetwork) Proxy.newProxyInstance(
                PeerNetwork.class.getClassLoader(),
                new Class<?>[] {PeerNetwork.class},
                (proxy, method, args) -> args[0].equals(2L)
                        ? CompletableFuture.completedFuture(answer)
                        : CompletableFuture.failedFuture(new IOException("connection refused")));
    }

    /** The previous release reports level 3 until it has replayed its log, and while it founds a cluster. */
    @ParameterizedTest
    @CsvSource({"1, 3, false", "1, 7, false", "1, 8, true", "7, 8, false", "8, 3, false", "8, 7, true"})
    void theServerStartsBesideANodeThatMayReachTheLowestLevel(int own, int reported, boolean isLeader)
            throws IOException {
        assertThat(new StartGate().standing(member, SETTINGS, reporting(reported, isLeader), replicaAt(own)))
                .isPresent();
    }

    @ParameterizedTest
    @CsvSource({"1, 3, true", "1, 7, true", "7, 7, false", "7, 3, false"})
    void theServerDoesNotStartBesideANodeThatServesBelowIt(int own, int reported, boolean isLeader) {
        assertThatThrownBy(
                        () -> new StartGate().standing(member, SETTINGS, reporting(reported, isLeader), replicaAt(own)))
                .hasMessageContainingAll(
                        "node 2 runs an older release at state level " + reported, "Stop all", "finalize");
    }

    private boolean mayUseLog(int own, PeerNetwork network) throws IOException {
        return timedGate.mayUseLog(member, SETTINGS, network, replicaAt(own), List.of(1L, 2L, 3L));
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "1, 8", "2, 3", "7, 8", "8, 3"})
    void theLogIsUsedIfNoNodeServesBelowTheLowestLevel(int own, int reported) throws IOException {
        assertThat(mayUseLog(own, reporting(reported, true))).isTrue();
    }

    @Test
    void anOldLevelIsNotRaisedBeforeAQuorumHasAnswered() throws IOException {
        PeerNetwork blocked = network(Map.of(2L, new IOException("timeout"), 3L, new IOException("timeout")));
        assertThat(mayUseLog(8, blocked)).isTrue();
        assertThat(mayUseLog(7, blocked)).isFalse();

        assertThatThrownBy(() -> mayUseLog(7, reporting(7, false)))
                .hasMessageContaining("a rolling update needs level 8");
    }

    @Test
    void theWaitEndsWithoutAnyAnswer() throws IOException {
        assertThat(standingAt(0)).isEmpty();
        assertThat(standingAt(10)).contains(Standing.UNKNOWN);
    }
}

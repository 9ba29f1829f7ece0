package org.rmqtt.cluster.raft.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.api.config.Settings;
import org.rmqtt.cluster.raft.formation.Identity;
import org.rmqtt.cluster.raft.membership.Membership;
import org.rmqtt.cluster.raft.settings.RaftConfig;
import org.rmqtt.cluster.raft.settings.RaftSettings;
import org.rmqtt.cluster.raft.settings.SettingsReader;
import org.rmqtt.test.support.Ports;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.RecordedNetwork;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.test.support.format.Stub;

/** The requests that only a running Raft server sends or answers. */
@Tag("long")
class RaftRequestFormatTest {
    @TempDir
    Path directory;

    private RaftSettings settings(long node, String... peers) {
        RaftConfig config = new Settings("org.rmqtt.cluster.raft")
                .as(RaftConfig.class, Map.of("node_grpc_addrs", peers, "raft_peer_addrs", peers));
        return SettingsReader.read(config, node, directory.resolve("node" + node));
    }

    private static RaftNode start(RaftSettings settings, Map<Long, String> founders) throws IOException {
        Identity identity = new Identity(settings.nodeId(), "disk", new UUID(1, 2), new TreeMap<>(founders));
        GroupFolder.create(settings.storage(), identity);
        Replica replica = new Replica(Stub.of(StateMachine.class));
        // The test takes no snapshot, so the executor starts no thread.
        return RatisLoader.call(
                () -> new RaftNode(settings, identity, -1, replica, () -> "none", Executors.newCachedThreadPool()));
    }

    @FormatSample(
            file = "raft-requests/forwarding.txt",
            writers = {Forwarding.class, EarlyElection.class})
    void forwarding(Sample sample) throws Exception {
        byte[] index = Forwarding.answer(300);
        sample.add("response with a log index", index);
        sample.add("response without a log index", Forwarding.answer(Forwarding.NO_PLACE));
        PeerNetwork network = new RecordedNetwork(sample).as(PeerNetwork.class, index, 1L);
        Forwarding forwarding = new Forwarding(() -> network);
        try (RaftNode node = start(settings(1, "1@127.0.0.1:" + Ports.free()), Map.of(1L, "disk"))) {
            until("the node is the leader", node::isLeader);
            assertThat(forwarding.send(node, 7, "batch".getBytes(UTF_8))).isCompletedWithValue(300L);

            for (long term : List.of(node.term(), node.term() + 1)) {
                PeerNetwork.Question probe = new PeerNetwork.Question(
                        2, ByteBuffer.allocate(8).putLong(term).array());
                sample.add(
                        "response " + Submitter.RELAY,
                        forwarding.relay(node, probe).toCompletableFuture().join());
            }
            sample.add("response " + EarlyElection.SUBJECT, EarlyElection.answer(node));
            sample.add("response " + EarlyElection.SUBJECT + " without a server", EarlyElection.answer(null));
        }
    }

    @FormatSample(file = "raft-requests/resign.txt", writers = Membership.class)
    void resignation(Sample sample) throws Exception {
        String[] peers = {"1@127.0.0.1:" + Ports.free(), "2@127.0.0.1:" + Ports.free()};
        Map<Long, String> founders = Map.of(1L, "disk", 2L, "disk");
        try (RaftNode first = start(settings(1, peers), founders);
                RaftNode second = start(settings(2, peers), founders)) {
            until(
                    "a leader is elected",
                    () -> (first.isLeader() && second.leader() == 1) || (second.isLeader() && first.leader() == 2));
            RaftNode leader = first.isLeader() ? first : second;
            RaftNode follower = first.isLeader() ? second : first;

            byte[] response = new Membership(leader::settings, () -> leader, Map::of)
                    .answerResign(new PeerNetwork.Question(follower.settings().nodeId(), new byte[0]));
            sample.add("response of the leader", response);
            new Membership(follower::settings, () -> follower, Map::of)
                    .resign(follower, new RecordedNetwork(sample).as(PeerNetwork.class, response), true);
        }
    }
}

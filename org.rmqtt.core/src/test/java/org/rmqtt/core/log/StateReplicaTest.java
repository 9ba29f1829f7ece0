package org.rmqtt.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandCodec;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.StateObserver;

class StateReplicaTest {
    private final StateReplica replica = new StateReplica(SystemEnvironment.INSTANCE);
    private final List<CommandReply> replies = new ArrayList<>();

    /** A log that loses its leader whenever it has taken a command. */
    private static final class Leaderless implements CommandLog {
        private int taken;

        @Override
        public void submit(byte[] command, Consumer<Failure> onFailure) {
            taken++;
            onFailure.accept(Failure.UNKNOWN);
        }

        @Override
        public CompletionStage<Void> barrier() {
            return new CompletableFuture<>();
        }

        @Override
        public LogStatus status() {
            return new LogStatus("", "candidate", "", 0, 1, -1, List.of(), Map.of(), Map.of());
        }

        @Override
        public void inUse() {
            // nobody asks
        }

        @Override
        public CompletionStage<Void> stepDown() {
            return CompletableFuture.completedFuture(null);
        }
    }

    private static byte[] entry(Command command) {
        return CommandCodec.encode(new CommandCodec.Entry(command, 1, 1));
    }

    @Test
    void nodesNoticeThatTheirStatesDiffer() {
        StateReplica other = new StateReplica(SystemEnvironment.INSTANCE);
        byte[] up = entry(new Command.NodeUp(1, 7, BrokerState.FIRST_LEVEL, BrokerState.LEVEL, 1000));
        replica.apply(up, 0);
        other.apply(up, 0);
        assertThat(replica.contradicts(other.position()[0], other.position()[1]))
                .isFalse();
        replica.apply(entry(new Command.NodeDown(new NodeRef(1, 1), 1000)), 0);
        other.apply(entry(new Command.NodeDown(new NodeRef(1, 9), 1000)), 0);
        assertThat(replica.contradicts(other.position()[0], other.position()[1]))
                .isTrue();
        replica.apply(up, 0);
        assertThat(replica.contradicts(other.position()[0], other.position()[1]))
                .as("a node that is ahead remembers what it had there")
                .isTrue();
        assertThat(other.contradicts(replica.position()[0], replica.position()[1]))
                .as("a node that is behind cannot tell")
                .isFalse();
    }

    private int timesSubmitted(Command command) {
        Leaderless log = new Leaderless();
        replica.use(log);
        replica.submit(command, replies::add);
        assertThat(replies).hasSize(1).allMatch(reply -> reply instanceof CommandReply.Refused);
        return log.taken;
    }

    @Test
    void aCommandWhoseOutcomeIsUnknownIsSubmittedAgain() {
        assertThat(timesSubmitted(new Command.NodeUp(1, 7, BrokerState.FIRST_LEVEL, BrokerState.LEVEL, 1000)))
                .isEqualTo(3);
    }

    @Test
    void whatALeaderHasSaidOfADeadNodeIsNotSaidAgainToTheNextLeader() {
        assertThat(timesSubmitted(new Command.NodeDown(new NodeRef(2, 5), 1000)))
                .isEqualTo(1);
    }

    @Test
    void aClaimIsOrphanedOnlyIfItIsGrantedAnewWhileNobodyWaits() {
        List<Long> orphaned = new ArrayList<>();
        replica.observe(new StateObserver() {}, new StateReplica.Watcher() {
            @Override
            public void replaced(BrokerState before, BrokerState now) {
                throw new AssertionError("no snapshot is installed");
            }

            @Override
            public void orphaned(Command.Claim claim, CommandReply.Claimed granted) {
                orphaned.add(granted.epoch());
            }
        });
        NodeRef node = new NodeRef(1, 1);
        Command.Claim claim = new Command.Claim(node, "c", 1, true, 0, null, 10, 0);
        byte[] attempt = CommandCodec.encode(new CommandCodec.Entry(claim, replica.instance(), 1));
        replica.apply(entry(new Command.NodeUp(1, 7, BrokerState.FIRST_LEVEL, BrokerState.LEVEL, 0)), 0);
        replica.use(new Leaderless());
        replica.submit(claim, replies::add);

        for (int i = 0; i < 3; i++) {
            replica.apply(attempt, 0);
            replica.entryApplied();
        }
        assertThat(replies).singleElement().isInstanceOf(CommandReply.Claimed.class);
        assertThat(orphaned).as("the client is connected, and has its will").isEmpty();

        replica.apply(entry(new Command.Disconnected(node, "c", 2, 0, false, 0)), 0);
        replica.apply(attempt, 0);
        replica.entryApplied();
        assertThat(orphaned).containsExactly(replica.applied());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 354808857})
    void aSessionOfABackupContinuesOnANodeWithAnotherDiskOrId(long node) throws IOException {
        Command.NodeUp up = new Command.NodeUp(1, 1, 1, BrokerState.LEVEL, 0, 100);
        Command.Claim claim = new Command.Claim(new Command.NodeRef(1, 1), "c", 1, false, 100, null, 10, 0);
        List.of(up, new Command.SetLevel(BrokerState.LEVEL), up, claim)
                .forEach(command -> replica.apply(entry(command), 0));
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (StateMachine.Image image = replica.capture()) {
            image.writeTo(backup);
        }
        ByteArrayOutputStream first = new ByteArrayOutputStream();

        replica.convertBackup(new ByteArrayInputStream(backup.toByteArray()), first, node);
        replica.restore(new ByteArrayInputStream(first.toByteArray()));
        replica.apply(entry(new Command.NodeUp(node, 2, 1, BrokerState.LEVEL, 0, 200)), 0);

        assertThat(replica.client("c").inbox().copies()).containsExactly(node);
        assertThat(replica.with(BrokerState::nodes)).extracting(NodeRef::id).containsExactly(node);
        assertThat(replica.client("c").owner().id()).isEqualTo(node);
    }
}

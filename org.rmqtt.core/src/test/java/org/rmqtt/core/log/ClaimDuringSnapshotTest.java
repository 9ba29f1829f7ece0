package org.rmqtt.core.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.cluster.CommandLog;
import org.rmqtt.api.cluster.LogStatus;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.CommandCodec;
import org.rmqtt.state.CommandReply;

/** A follower installs the leader's snapshot while a CONNECT waits for its claim. */
class ClaimDuringSnapshotTest {
    private static final Command.NodeRef NODE = new Command.NodeRef(1, 1);
    private static final CommandReply UNAVAILABLE = new CommandReply.Refused(CommandReply.Reason.UNAVAILABLE);

    private final List<Runnable> timers = new ArrayList<>();
    private final List<CommandReply> replies = new ArrayList<>();
    private final ManualLog log = new ManualLog();
    private final StateReplica leader = new StateReplica(new SeededEnvironment(1));
    private final StateReplica follower = new StateReplica(new SeededEnvironment(2) {
        @Override
        public Future<?> schedule(Runnable task, long delayMillis) {
            timers.add(task);
            return new CompletableFuture<>();
        }
    });

    @BeforeEach
    void submitClaim() {
        commit(new Command.NodeUp(1, 7, BrokerState.FIRST_LEVEL, BrokerState.LEVEL, 1000));
        follower.use(log);
        follower.submit(claim(1), replies::add);
    }

    @Test
    void aClaimAfterTheSnapshotIsGranted() throws IOException {
        installSnapshot();
        follower.apply(log.submitted.get(0), 0);
        follower.entryApplied();
        timers.forEach(Runnable::run);

        assertThat(replies).singleElement().isInstanceOf(CommandReply.Claimed.class);
    }

    @Test
    void aClaimInsideTheSnapshotIsGranted() throws IOException {
        leader.apply(log.submitted.get(0), 0);
        installSnapshot();

        assertThat(replies).singleElement().isInstanceOf(CommandReply.Claimed.class);
    }

    @Test
    void aClaimThatWasSupersededInsideTheSnapshotTimesOut() throws IOException {
        leader.apply(log.submitted.get(0), 0);
        commit(claim(2));
        installSnapshot();
        timers.forEach(Runnable::run);

        assertRefusedWithoutResend();
    }

    @Test
    void anUnknownOutcomeAfterTheSnapshotCausesNoResend() throws IOException {
        installSnapshot();
        log.onFailure.accept(CommandLog.Failure.UNKNOWN);
        log.barrier.complete(null);

        assertRefusedWithoutResend();
    }

    @Test
    void anUnknownOutcomeBeforeTheSnapshotCausesNoResend() throws IOException {
        log.onFailure.accept(CommandLog.Failure.UNKNOWN);
        installSnapshot();
        log.barrier.complete(null);

        assertRefusedWithoutResend();
    }

    @Test
    void aClaimOfANodeThatWasDeclaredDownIsRefusedAtOnce() throws IOException {
        commit(new Command.NodeDown(NODE, 1000));
        installSnapshot();

        assertRefusedWithoutResend();
    }

    private void assertRefusedWithoutResend() {
        assertThat(replies).containsExactly(UNAVAILABLE);
        assertThat(log.submitted).hasSize(1);
    }

    private static Command claim(long connection) {
        return new Command.Claim(NODE, "client", connection, false, 100, null, 10, 1000);
    }

    private void commit(Command command) {
        leader.apply(CommandCodec.encode(new CommandCodec.Entry(command, 1, 1)), 0);
    }

    private void installSnapshot() throws IOException {
        ByteArrayOutputStream snapshot = new ByteArrayOutputStream();
        try (StateMachine.Image image = leader.capture()) {
            image.writeTo(snapshot);
        }
        follower.restore(new ByteArrayInputStream(snapshot.toByteArray()));
    }

    private static final class ManualLog implements CommandLog {
        final List<byte[]> submitted = new ArrayList<>();
        final CompletableFuture<Void> barrier = new CompletableFuture<>();
        Consumer<Failure> onFailure;

        @Override
        public void submit(byte[] command, Consumer<Failure> onFailure) {
            submitted.add(command);
            this.onFailure = onFailure;
        }

        @Override
        public CompletionStage<Void> barrier() {
            return barrier;
        }

        @Override
        public LogStatus status() {
            throw new AssertionError("a replica only submits commands and waits for barriers");
        }

        @Override
        public void inUse() {}

        @Override
        public CompletionStage<Void> stepDown() {
            throw new AssertionError("a replica only submits commands and waits for barriers");
        }
    }
}

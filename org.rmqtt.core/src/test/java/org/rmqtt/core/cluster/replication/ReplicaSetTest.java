package org.rmqtt.core.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.cluster.flow.BulkWindow;
import org.rmqtt.core.cluster.flow.TransferRate;
import org.rmqtt.core.inbox.InboxLog;
import org.rmqtt.core.inbox.TestInboxes;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.wire.BackfillProto;
import org.rmqtt.wire.CopiesProto;
import org.rmqtt.wire.CopyChangeProto;

/** When the primary, node 1, commits a change. */
class ReplicaSetTest {
    private static final long TERM = 10;

    private final TestInboxes process = new TestInboxes();
    private final InboxLog log = process.newLog(TERM);
    private final TransferRate rate = new TransferRate(process.node.env(), () -> Long.MAX_VALUE);
    private final Link link = new Link();
    private final LoopReplicator replicator = new LoopReplicator(
            process.loop, process.node, link, new BackfillScheduler(process.node.env(), process.loop, link, rate));
    private final ReplicaSet replicas = replicator.lead("c", place(TERM, 1L, 2L), log, List.of(1L, 2L));

    private record Batch(long node, CopyChangeProto change, LongConsumer confirm) {}

    private final class Link implements ReplicaLink, BackfillLink {
        final List<Batch> inFlight = new ArrayList<>();
        long term = TERM;
        long incarnation = 1;
        int minReplicas = 1;
        long unreachable;
        int lookUps;

        @Override
        public int minReplicas() {
            return minReplicas;
        }

        @Override
        public void request(long node, String clientId, InboxPlace place, BackfillProto request, Runnable arrived) {
            throw new AssertionError("no backfill runs");
        }

        @Override
        public void onReply(long node, long requestNanos) {
            throw new AssertionError("no backfill runs");
        }

        @Override
        public long stalledNanos(long node, long sinceNanos) {
            throw new AssertionError("no backfill runs");
        }

        @Override
        public BulkWindow bulkWindow(long node) {
            return new BulkWindow(process.node.env(), rate, (task, nanos) -> process.loop.execute(task));
        }

        @Override
        public void whenArrived(long node, Runnable action) {
            action.run();
        }

        @Override
        public void finished(String clientId) {
            throw new AssertionError("no backfill runs");
        }

        @Override
        public void lost(String clientId, int messages) {
            throw new AssertionError("no backfill runs");
        }

        @Override
        public long own() {
            return 1;
        }

        @Override
        public long term(String clientId) {
            return term;
        }

        @Override
        public long life(long node) {
            return incarnation;
        }

        @Override
        public boolean hears(long node) {
            lookUps++;
            return node != unreachable;
        }

        @Override
        public void send(long node, CopiesProto copies, long index, LongConsumer taken) {
            inFlight.add(new Batch(node, copies.getChanges(0), taken));
        }
    }

    private static InboxPlace place(long configuration, Long... nodes) {
        return new InboxPlace(TERM, TERM, configuration, List.of(nodes));
    }

    /** Appends a record and sends it; completes when it is committed. */
    private CompletableFuture<Void> append() {
        CompletableFuture<Void> committed = new CompletableFuture<>();
        TestInboxes.append(log);
        log.whenCommitted(() -> committed.complete(null));
        process.loop.runTasks();
        return committed;
    }

    /** A follower that has applied a log index confirms all that it was sent; returns that. */
    private List<CopyChangeProto> confirm(long node, long applied) {
        process.loop.runTasks();
        List<Batch> batches =
                link.inFlight.stream().filter(batch -> batch.node() == node).toList();
        link.inFlight.removeAll(batches);
        batches.forEach(batch -> batch.confirm().accept(applied));
        return batches.stream().map(Batch::change).toList();
    }

    @Test
    void aChangeIsCommittedWhenThePrimaryAndTheFollowerHaveSyncedIt() {
        CompletableFuture<Void> first = append();
        process.sync();
        assertThat(first).isNotDone();
        confirm(2, TERM);
        assertThat(first).isDone();

        CompletableFuture<Void> second = append();
        confirm(2, TERM);
        assertThat(second).isNotDone();
        process.sync();
        assertThat(second).isDone();
    }

    @Test
    void aFollowerLearnsOnlyOfDropsOfRecordsThatItHas() {
        append();
        confirm(2, TERM);

        TestInboxes.drop(log, TestInboxes.append(log));
        TestInboxes.drop(log, 1);

        assertThat(confirm(2, TERM)).singleElement().satisfies(change -> {
            assertThat(change.getRecordsList()).isEmpty();
            assertThat(change.getDroppedList()).containsExactly(1L);
        });
    }

    @Test
    void aReplacedPrimaryCommitsNothing() {
        CompletableFuture<Void> committed = append();
        link.term = TERM + 1;

        process.sync();
        confirm(2, TERM + 1);

        assertThat(committed).isNotDone();
    }

    @Test
    void aRestartedFollowerMustConfirmAllRecordsAgain() {
        append();
        confirm(2, TERM);
        process.sync();
        CompletableFuture<Void> committed = append();
        process.sync();

        link.incarnation++;
        confirm(2, TERM);
        assertThat(committed).isNotDone();

        assertThat(confirm(2, TERM)).singleElement().satisfies(change -> {
            assertThat(change.getBegin()).isEqualTo(ReplicaStore.ANEW);
            assertThat(change.getRecordsCount()).isEqualTo(2);
        });
        assertThat(committed).isDone();
    }

    @Test
    void aFollowerIsAwaitedUntilTheSharedStateRemovesIt() {
        CompletableFuture<Void> committed = append();
        process.sync();
        assertThat(committed).isNotDone();

        replicas.placed(place(TERM + 1, 1L));

        assertThat(committed).isDone();
    }

    @Test
    void nothingIsCommittedUntilEnoughReplicasAreNamed() {
        link.minReplicas = 2;
        replicas.placed(place(TERM + 1, 1L));
        CompletableFuture<Void> committed = append();
        process.sync();
        replicas.fill(TERM + 1, Set.of(1L, 3L), isCaughtUp -> {});
        confirm(3, TERM + 1);
        assertThat(committed).isNotDone();

        replicas.placed(place(TERM + 2, 1L, 3L));

        assertThat(committed).isDone();
    }

    @Test
    void aLowerMinimumCommitsWhatHasWaited() {
        link.minReplicas = 2;
        replicas.placed(place(TERM + 1, 1L));
        CompletableFuture<Void> committed = append();
        process.sync();

        link.minReplicas = 1;
        replicator.policyChanged();

        assertThat(committed).isDone();
    }

    /** The command that names it may have been committed without this node knowing. */
    @Test
    void aNodeThatHasCaughtUpIsAwaitedBeforeTheSharedStateNamesIt() {
        replicas.placed(place(TERM + 1, 1L));
        List<Boolean> caughtUp = new ArrayList<>();
        replicas.fill(TERM + 1, Set.of(1L, 3L), result -> caughtUp.add(result != PrimaryInboxes.FAILED));
        assertThat(caughtUp).isEmpty();
        confirm(3, TERM + 1);
        assertThat(caughtUp).containsExactly(true);

        CompletableFuture<Void> committed = append();
        process.sync();
        assertThat(committed).isNotDone();
        confirm(3, TERM + 1);
        assertThat(committed).isDone();
    }

    /** It drops its replica when it applies that configuration. */
    @Test
    void aNewFollowerThatHasNotAppliedTheConfigurationHasNotCaughtUp() {
        replicas.placed(place(TERM + 1, 1L));
        List<Boolean> caughtUp = new ArrayList<>();
        replicas.fill(TERM + 1, Set.of(1L, 3L), result -> caughtUp.add(result != PrimaryInboxes.FAILED));

        assertThat(confirm(3, TERM)).hasSize(1);
        assertThat(caughtUp).isEmpty();

        replicas.placed(place(TERM + 2, 1L));
        assertThat(caughtUp).containsExactly(false);
    }

    @Test
    void confirmationsDoNotRetryTheInboxesOfAnUnreachableNode() {
        link.unreachable = 3;
        for (int i = 0; i < 100; i++) {
            replicator.lead("idle" + i, place(TERM, 1L, 3L), process.newLog(TERM), List.of());
        }
        append();
        link.lookUps = 0;

        confirm(2, TERM);
        process.loop.runTasks();

        assertThat(link.lookUps).isLessThan(10);
        link.unreachable = 0;
        replicator.silenceChanged();
        process.loop.runTasks();
        assertThat(link.inFlight).anyMatch(batch -> batch.node() == 3);
    }

    @Test
    void aCommitThatWaitsForAnUnreachableFollowerIsReported() {
        List<String> stalled = new ArrayList<>();
        replicator.whenStalled(stalled::add);
        append();
        assertThat(stalled).isEmpty();

        link.unreachable = 2;
        replicator.silenceChanged();
        assertThat(stalled).containsExactly("c");

        append();
        assertThat(stalled).containsExactly("c", "c");
    }
}

package org.rmqtt.core.cluster.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.core.env.SeededEnvironment;
import org.rmqtt.core.inbox.InboxScan;
import org.rmqtt.core.inbox.MemoryQuota;
import org.rmqtt.core.inbox.Owner;
import org.rmqtt.core.inbox.RecordKind;
import org.rmqtt.core.inbox.RecordSet;
import org.rmqtt.core.journal.JournalAttachment;
import org.rmqtt.core.journal.NodeJournal;
import org.rmqtt.core.journal.SessionNumbers;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command;
import org.rmqtt.state.InboxPlace;
import org.rmqtt.state.StateObserver;
import org.rmqtt.wire.CopyChangeProto;
import org.rmqtt.wire.CopyRecordProto;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;

class ReplicaStoreTest {
    private static final long INBOX = 7;

    private final ReplicaStore store = new ReplicaStore(
            3, new NodeJournal(new SeededEnvironment(1)), clientId -> null, () -> false, Runnable::run);

    /** A client has left this node, come back and left again; the second session, which has nothing yet, is the quicker one. */
    @Test
    void nobodyIsToldThatACopyIsMissingWhileASessionMayStillHaveIt() {
        List<Object> answers = new ArrayList<>();
        store.expect(INBOX);
        store.snapshot(INBOX, true, answers::add);
        store.expect(INBOX);

        store.surrendered(INBOX, null);
        store.snapshot(INBOX, true, answers::add);
        assertThat(answers).isEmpty();

        store.surrendered(INBOX, null);
        assertThat(answers).hasSize(2);
        assertThat(store.size()).isZero();
    }

    /** The session has moved from node 1 to node 2, which has only the numbers of the backlog and is quicker than node 1's loop. */
    @Test
    void aReplicaThatArrivesBeforeTheSurrenderInheritsTheBacklog() {
        BrokerState state = stateWithClientOnNode1();
        InboxPlace before = state.client("c").inbox();
        Command.NodeRef second =
                state.nodes().stream().filter(node -> node.id() == 2).findAny().orElseThrow();
        state.apply(state.appliedIndex() + 1, new Command.Claim(second, "c", 2, false, 100, null, 10, 0));
        InboxPlace place = state.client("c").inbox();
        NodeJournal journal = new NodeJournal(new SeededEnvironment(1));
        RecordSet records = RecordSet.empty(journal, Owner.ofInbox(place.id()));
        records.add(entry(1));
        ReplicaStore first = new ReplicaStore(1, journal, state::client, () -> false, Runnable::run);
        first.expect(place.id());

        boolean mayConfirm = first.take(CopyChangeProto.newBuilder()
                .setInbox(place.id())
                .setTerm(place.term())
                .setClientId("c")
                .setBegin(ReplicaStore.ANEW)
                .addRecords(listing(1))
                .setWhole(true)
                .build());
        first.surrendered(place.id(), new Replica("c", place.id(), before.term(), records));

        assertThat(mayConfirm).isFalse();
        assertThat(first.held()).singleElement().satisfies(replica -> {
            assertThat(replica.term).isEqualTo(place.term()).isGreaterThan(before.term());
            assertThat(replica.records.get(1).kind()).isEqualTo(RecordKind.ENTRY);
        });
    }

    /** A node that installs a snapshot does not see the command that has replaced it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aJoiningNodeKeepsAnUnlistedReplicaOnlyUntilTheNextConfiguration(boolean isReconfigured) {
        BrokerState state = stateWithClientOnNode1();
        ClientRecord client = state.client("c");
        InboxPlace place = client.inbox();
        ReplicaStore third = new ReplicaStore(
                3, new NodeJournal(new SeededEnvironment(1)), state::client, () -> false, Runnable::run);
        third.take(CopyChangeProto.newBuilder()
                .setInbox(place.id())
                .setTerm(place.term())
                .setClientId("c")
                .setBegin(ReplicaStore.ANEW)
                .addRecords(entry(1))
                .setWhole(true)
                .build());
        if (isReconfigured) {
            state.apply(
                    state.appliedIndex() + 1,
                    new Command.Keep(
                            client.owner(),
                            List.copyOf(state.nodes()),
                            List.of(new Command.Inbox("c", place.configuration()))));
        }

        third.follow(state.clients(), new Command.NodeRef(3, state.appliedIndex()));

        assertThat(third.held()).hasSize(isReconfigured ? 0 : 1);
    }

    /** A primary that is filling this node counts on its confirmation, and may name it at any time. */
    @ParameterizedTest
    @CsvSource({"false, 0", "true, 1"})
    void aRemovedFollowerDropsItsOutdatedReplicaUnlessItIsBeingFilledAgain(boolean isFilledAgain, int held) {
        BrokerState state = stateWithClientOnNode1();
        ClientRecord client = state.client("c");
        InboxPlace place = client.inbox();
        ReplicaStore second = new ReplicaStore(
                2, new NodeJournal(new SeededEnvironment(1)), state::client, () -> false, Runnable::run);
        CopyChangeProto all = CopyChangeProto.newBuilder()
                .setInbox(place.id())
                .setTerm(place.term())
                .setClientId("c")
                .setBegin(ReplicaStore.ANEW)
                .addRecords(entry(1))
                .setWhole(true)
                .build();
        second.take(all);
        second.dropOutdated("c", place.id());
        assertThat(second.held()).as("while it is a replica").hasSize(1);
        state.apply(
                state.appliedIndex() + 1,
                new Command.Keep(
                        client.owner(),
                        List.of(client.owner()),
                        List.of(new Command.Inbox("c", place.configuration()))));
        if (isFilledAgain) {
            second.take(all);
        }

        second.dropOutdated("c", place.id());

        assertThat(second.held()).hasSize(held);
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "3, 0"})
    void theRecordsOfALateSurrenderAreDroppedIfTheNodeIsNoReplicaAnyMore(long node, int held) {
        BrokerState state = stateWithClientOnNode1();
        InboxPlace place = state.client("c").inbox();
        NodeJournal journal = new NodeJournal(new SeededEnvironment(1));
        ReplicaStore late = new ReplicaStore(node, journal, state::client, () -> false, Runnable::run);
        late.expect(place.id());
        late.placed(state.client("c"));

        late.surrendered(
                place.id(),
                new Replica("c", place.id(), place.term() - 1, RecordSet.empty(journal, Owner.ofInbox(place.id()))));

        assertThat(late.held()).hasSize(held);
    }

    /** The cluster plug-in was restarted before the loop of a session got to surrender it. */
    @ParameterizedTest
    @CsvSource({"true, 1", "false, 0"})
    void theRecordsOfAnUnknownClientAreDroppedUnlessTheLogIsBeingReplayed(boolean isRewound, int held) {
        NodeJournal journal = new NodeJournal(new SeededEnvironment(1));
        ReplicaStore late = new ReplicaStore(1, journal, clientId -> null, () -> isRewound, Runnable::run);
        late.expect(INBOX);

        late.surrendered(INBOX, new Replica("c", INBOX, INBOX, RecordSet.empty(journal, Owner.ofInbox(INBOX))));

        assertThat(late.held()).hasSize(held);
    }

    /** Otherwise the backfill would report a delivered message as lost. */
    @Test
    void aReplacedReplicaStillKnowsWhichEntriesAnEarlierPrimaryHasDropped() {
        NodeJournal journal = new NodeJournal(new SeededEnvironment(1));
        RecordSet records = RecordSet.empty(journal, Owner.ofInbox(INBOX));
        records.add(entry(2));

        for (int replacement = 0; replacement < 2; replacement++) {
            RecordSet next = new RecordSet(journal);
            next.add(listing(3));
            next.inherit(records, Long.MAX_VALUE);
            records = next;

            assertThat(List.of(1L, 2L, 3L)).filteredOn(next::wasDroppedEarlier).containsExactly(1L);
        }
    }

    @Test
    void theEntriesThatAnEarlierPrimaryHasDroppedAreKnownAfterARestart() {
        MemoryJournal disk = new MemoryJournal();
        NodeJournal journal = new NodeJournal(new SeededEnvironment(1));
        journal.use(
                new JournalAttachment(new SeededEnvironment(1), disk), (clientId, epoch) -> SessionNumbers.NOT_KEPT);
        RecordSet old = RecordSet.empty(journal, Owner.ofInbox(INBOX));
        old.add(entry(2));
        RecordSet next = new RecordSet(journal);
        next.add(listing(3));
        next.inherit(old, Long.MAX_VALUE);
        next.assign(Owner.ofInbox(INBOX));
        old.clear();
        disk.write();

        MemoryJournal restarted = disk.crash();
        InboxScan scan = new InboxScan(
                new NodeJournal(new SeededEnvironment(2)),
                new JournalAttachment(new SeededEnvironment(1), restarted),
                new MemoryQuota(0));
        restarted.recover((number, record) -> scan.take(number, MemoryJournal.parse(record)));

        RecordSet recovered = scan.finish().iterator().next().records();
        assertThat(List.of(1L, 2L, 3L)).filteredOn(recovered::wasDroppedEarlier).containsExactly(1L);
    }

    private static CopyRecordProto entry(long number) {
        KeptProto record = KeptProto.newBuilder()
                .setEntry(KeptEntryProto.newBuilder().setPacketId(1))
                .build();
        return CopyRecordProto.newBuilder()
                .setNumber(number)
                .setRecord(record.toByteString())
                .build();
    }

    /** Lists the entries from 1 to a number. */
    private static CopyRecordProto listing(long last) {
        return CopyRecordProto.newBuilder()
                .setNumber(1)
                .addAllBacklog(List.of(1L, last))
                .build();
    }

    private static BrokerState stateWithClientOnNode1() {
        BrokerState state = new BrokerState(new StateObserver() {}, BrokerState.KEEPS_INBOXES);
        Command.NodeUp first = new Command.NodeUp(1, 1, 1, BrokerState.KEEPS_INBOXES, 0, 101);
        List.of(
                        first,
                        new Command.SetLevel(BrokerState.KEEPS_INBOXES),
                        first,
                        new Command.NodeUp(2, 2, 1, BrokerState.KEEPS_INBOXES, 0, 102),
                        new Command.Claim(new Command.NodeRef(1, 1), "c", 1, false, 100, null, 10, 0))
                .forEach(command -> state.apply(state.appliedIndex() + 1, command));
        return state;
    }

    /** Node 3 is about to replace node 2, and installs a snapshot before it is named. */
    @Test
    void aReplicaThatIsBeingFilledOutlivesASnapshot() {
        BrokerState state = stateWithClientOnNode1();
        InboxPlace place = state.client("c").inbox();
        assertThat(place.isDroppedBy(3)).isTrue();
        ReplicaStore third = new ReplicaStore(
                3, new NodeJournal(new SeededEnvironment(1)), state::client, () -> false, Runnable::run);
        third.take(CopyChangeProto.newBuilder()
                .setInbox(place.id())
                .setTerm(place.term())
                .setClientId("c")
                .setBegin(ReplicaStore.ANEW)
                .setWhole(true)
                .build());

        third.follow(state.clients(), new Command.NodeRef(3, state.appliedIndex() + 1));

        assertThat(third.size()).isEqualTo(1);
    }
}

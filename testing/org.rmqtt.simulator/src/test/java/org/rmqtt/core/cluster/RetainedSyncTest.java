package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.store.RetainStore;
import org.rmqtt.core.broker.Broker;
import org.rmqtt.core.cluster.peer.PeerHub;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedReplica;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.topic.tree.TopicTrees;
import org.rmqtt.wire.HeartbeatProto;

/** What becomes of an old message of a store when its node joins others. */
class RetainedSyncTest {
    private static final long NOTHING_RETAINED = 0;

    private final SimProcess process = new SimProcess(TestScheduler.create(), "node", 1);
    private final Broker broker = new Broker(process, 1, process, new TopicTrees());
    private final PeerHub hub = broker.cluster().hub();
    private final RetainedMessages retained = new RetainedMessages(process, broker.memory(), new TopicTrees());
    private long seconds;
    private final RetainedSync sync =
            new RetainedSync(retained, hub, process.loop(0), () -> TimeUnit.SECONDS.toNanos(seconds));

    @BeforeEach
    void join() {
        NodeRef own = new NodeRef(1, 1);
        hub.join(own, List.of(own, new NodeRef(2, 2)));
        retained.mirror().use(new Store(), failure -> {
            throw new AssertionError(failure);
        });
        retained.replica().replicate(1);
        sync.joined(false);
    }

    private static Message message(String topic) {
        return new Message(
                topic,
                new byte[1],
                QoS.AT_LEAST_ONCE,
                true,
                MessageProperties.NONE,
                new Origin(Origin.Kind.CUSTOM, 1, "c", null, null),
                1);
    }

    private static final class Store implements RetainStore {
        @Override
        public void load(Consumer<Message> sink) {
            sink.accept(message("old"));
        }

        @Override
        public void store(Message message) {
            // nothing new is retained here
        }

        @Override
        public void remove(String topic) {
            // looked at in memory
        }
    }

    private void compare(long peer, long digest, boolean isSettled) {
        sync.onHeartbeat(
                peer,
                HeartbeatProto.newBuilder()
                        .setRetainedDigest(digest)
                        .setRetainedSettled(isSettled)
                        .build());
    }

    @Test
    void aHeartbeatHasTheFlagThatThePreviousReleaseReads() {
        HeartbeatProto.Builder heartbeat = HeartbeatProto.newBuilder();
        sync.describe(heartbeat);
        assertThat(heartbeat.getRetainedRepair()).isTrue();
    }

    @Test
    void aMessageThatTheOtherNodeNeverHadIsReplicated() {
        compare(2, NOTHING_RETAINED, true);
        assertThat(sync.isReplicated()).isFalse();
        assertThat(sync.settle()).isTrue();
        assertThat(retained.replica().topics()).containsExactly("old");
        assertThat(sync.isReplicated()).isFalse();
        compare(2, retained.replica().digest(), true);
        assertThat(sync.isReplicated()).isTrue();
    }

    @Test
    void aMessageThatTheOtherNodeHasRefusedIsNotReplicated() {
        retained.replica().trustStore();
        sync.onHeartbeat(
                2,
                HeartbeatProto.newBuilder()
                        .setRetainedDigest(retained.replica().digest())
                        .setRetainedIncomplete(true)
                        .build());
        assertThat(sync.isReplicated()).isFalse();
    }

    @Test
    void nothingIsDecidedBeforeItHasWhatTheOtherOneHas() {
        compare(2, 77, true);
        seconds = 100;
        assertThat(sync.settle()).isFalse();
        assertThat(retained.count()).isEqualTo(1);
    }

    @Test
    void nodesThatStartTogetherKeepWhatTheirStoresBring() {
        compare(2, NOTHING_RETAINED, false);
        assertThat(sync.settle()).isFalse();
        seconds = 11;
        assertThat(sync.settle()).isTrue();
        compare(2, NOTHING_RETAINED, true);
        sync.settle();
        assertThat(retained.replica().topics()).hasSize(1);
    }

    @Test
    void aNodeThatHasNotBeenHeardOfIsWaitedFor() {
        seconds = 11;
        assertThat(sync.settle()).isFalse();
        assertThat(retained.count()).isEqualTo(1);
    }

    @Test
    void aNodeIsWholeWhenItHasWhatANodeHasThatWasThereBefore() {
        assertThat(sync.isWhole()).as("nobody has been heard of").isFalse();
        compare(2, 77, true);
        assertThat(sync.isWhole()).isFalse();
        compare(2, retained.replica().digest(), true);
        assertThat(sync.isWhole()).isTrue();
        assertThat(sync.wasWhole()).isTrue();
        sync.joined(false);
        assertThat(sync.wasWhole()).as("in a new life").isFalse();
    }

    @Test
    void toBeEqualToANodeThatHasJustStartedTooSaysNothingWhileAnotherOneKnowsMore() {
        NodeRef own = new NodeRef(1, 1);
        hub.join(own, List.of(own, new NodeRef(2, 2), new NodeRef(3, 3)));
        compare(2, retained.replica().digest(), false);
        assertThat(sync.isWhole()).as("node 3 has not been heard of").isFalse();
        compare(3, 77, true);
        assertThat(sync.isWhole()).isFalse();
        compare(3, retained.replica().digest(), true);
        assertThat(sync.isWhole()).isTrue();
    }

    @Test
    void nodesThatStartTogetherWaitForNobody() {
        compare(2, retained.replica().digest(), false);
        assertThat(sync.isWhole()).isTrue();
    }

    @Test
    void theWaitForRetainedMessagesEndsWhenNoFurtherOnesCome() {
        compare(2, 77, true);
        assertThat(sync.isWhole()).isFalse();
        seconds = 9;
        retained.replica().merge(new RetainedReplica.Copy("late", message("late"), 1L << 20, 2), false);
        assertThat(sync.isWhole()).isFalse();
        seconds = 18;
        assertThat(sync.isWhole()).as("one has come meanwhile").isFalse();
        seconds = 20;
        assertThat(sync.isWhole()).isTrue();
    }

    @Test
    void theFirstRepairIsAwaitedForAsLongAsItMakesProgress() {
        compare(2, 77, true);
        for (seconds = 0; seconds <= 600; seconds += 8) {
            sync.offered(false);
            assertThat(sync.isWhole()).as("after %d s", seconds).isFalse();
        }
        sync.offered(true);
        assertThat(sync.isWhole()).isTrue();
    }

    @Test
    void theWaitForRetainedMessagesHasAnEnd() {
        compare(2, 77, true);
        for (seconds = 0; seconds <= 120; seconds += 8) {
            retained.replica()
                    .merge(new RetainedReplica.Copy("t" + seconds, message("t" + seconds), 1L << 20, 2), false);
            assertThat(sync.isWhole()).as("after %d s", seconds).isFalse();
        }
        seconds = 121;
        assertThat(sync.isWhole()).isTrue();
    }
}

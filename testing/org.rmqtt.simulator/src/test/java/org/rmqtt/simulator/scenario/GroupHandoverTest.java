package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.core.cluster.replication.ReplicaPolicy;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.session.Session;
import org.rmqtt.simulator.world.Limits;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.Command;

/** The jobs of a member whose session ends reach another member, whatever happens to the node that passes them on. */
class GroupHandoverTest extends ClusterScenario {
    private static final int JOBS = 120;
    private static final int EXPIRY_SECONDS = 60;
    private static final String FILTER = "$share/group/t";
    private static final String LEAVER = "leaver";
    private static final String HEIR = "heir";

    private final List<String> jobs = new ArrayList<>();
    private SimClient leaver;
    private SimClient heir;

    enum End {
        DELETION,
        CLEAN_START,
        EXPIRY,
        EVICTION,
        UNSUBSCRIBE
    }

    enum Stop {
        SHUTDOWN,
        CRASH,
        POWER_LOSS
    }

    /** The leaver is offline on node 1 with all jobs, most of them only on disk. Batches have a few jobs. */
    private void queueJobs(int nodes, QoS qos) {
        Limits usual = Limits.STANDARD;
        Limits limits = new Limits(usual.segmentBytes(), usual.frameItems(), usual.windowFrames(), 64);
        SimCluster.Settings settings = SimCluster.Settings.of(nodes);
        create(
                        1,
                        new SimCluster.Settings(
                                nodes,
                                settings.downTimeout(),
                                256 << 10,
                                settings.journalBytes(),
                                ReplicaPolicy.DEFAULT.forMembers(nodes),
                                limits))
                .start();
        leaver = new SimClient(cluster, LEAVER, false).withMqtt5(4).withSessionExpiry(EXPIRY_SECONDS);
        leaver.acknowledgeManually(job -> {});
        connect(leaver, 1);
        subscribe(leaver, FILTER, qos);
        leaver.disconnect();
        settle();
        SimClient publisher = clean("publisher", 1);
        for (int i = 0; i < JOBS; i++) {
            jobs.add("job" + i + ".");
            publisher.publish(new SimClient.Published("t", jobs.get(i), qos, false, 3000));
        }
        until("the jobs are acknowledged", publisher::isQuiet);
        publisher.disconnect();
    }

    /** The same with an offline heir on the last node. */
    private void queueJobsAndAddHeir(int nodes, QoS qos) {
        queueJobs(nodes, qos);
        heir = persistent(HEIR, nodes);
        subscribe(heir, FILTER, qos);
        heir.disconnect();
        settle();
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void end(End end) {
        switch (end) {
            case DELETION -> runtime(1).kick(LEAVER);
            case CLEAN_START -> new SimClient(cluster, LEAVER, true).connect(cluster.node(1));
            case EXPIRY -> {}
            case EVICTION -> {
                Session session = broker(1).registry().get(LEAVER);
                LogSwitch log = session.context().services().log();
                log.submit(Command.Terminated.eviction(log.node(), LEAVER, session.epoch()), ReplyHandler.NONE);
            }
            case UNSUBSCRIBE -> {
                connect(leaver, 1);
                leaver.unsubscribe(FILTER);
                until("the member has unsubscribed", leaver::isQuiet);
                end(End.CLEAN_START);
            }
        }
    }

    private int queuedForHeir() {
        return broker(cluster.nodes().size()).registry().get(HEIR).outbound().queued();
    }

    private void awaitHalfway() {
        until("half of the jobs are passed on", () -> queuedForHeir() >= JOBS / 2);
        assertThat(queuedForHeir()).isLessThan(JOBS);
    }

    private void stop(Stop stop, SimNode node) {
        switch (stop) {
            case SHUTDOWN -> terminate(node.id());
            case CRASH -> node.kill();
            case POWER_LOSS -> node.losePower();
        }
    }

    /** Returns what a member has received when it has every job, and no late duplicate follows. */
    private List<String> receiveAll(SimClient member, long node) {
        connect(member, node);
        cluster.scheduler().runUntil(() -> jobs.stream().allMatch(member::hasReceived), 60_000);
        cluster.scheduler().runFor(30_000);
        assertThat(member.received()).containsAll(jobs);
        return member.received();
    }

    private void expectNoRecordsLeft() {
        for (SimNode node : cluster.nodes()) {
            assertThat(node.broker().nodeDelivery().journal().current().records())
                    .isLessThan(20);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "DELETION, SHUTDOWN",
        "DELETION, CRASH",
        "CLEAN_START, POWER_LOSS",
        "EXPIRY, CRASH",
        "EVICTION, SHUTDOWN",
        "UNSUBSCRIBE, CRASH"
    })
    void aSingleNodeContinuesAfterARestart(End end, Stop stop) {
        queueJobsAndAddHeir(1, QoS.AT_LEAST_ONCE);
        end(end);
        awaitHalfway();

        stop(stop, cluster.node(1));
        cluster.start();

        List<String> received = receiveAll(heir, 1);
        assertThat(received.stream().distinct()).containsExactlyElementsOf(jobs);
        assertThat(received).hasSizeLessThanOrEqualTo(stop == Stop.SHUTDOWN ? JOBS : JOBS + JOBS / 4);
        expectNoRecordsLeft();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aMemberGetsEachQoS2JobOnceAcrossAPowerLoss(int nodes) {
        queueJobsAndAddHeir(nodes, QoS.EXACTLY_ONCE);
        end(End.DELETION);
        awaitHalfway();

        cluster.nodes().forEach(SimNode::losePower);
        cluster.start();

        assertThat(receiveAll(heir, nodes)).containsExactlyElementsOf(jobs);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aSessionThatExpiresDuringARestartPassesItsJobsOn(int nodes) {
        queueJobsAndAddHeir(nodes, QoS.AT_LEAST_ONCE);

        cluster.nodes().forEach(SimNode::kill);
        cluster.scheduler().runFor(2000L * EXPIRY_SECONDS);
        cluster.start();

        assertThat(receiveAll(heir, nodes)).containsExactlyElementsOf(jobs);
        expectNoRecordsLeft();
    }

    @Test
    void aMemberWithACleanSessionMayReturnAfterTheRestart() {
        queueJobs(1, QoS.AT_LEAST_ONCE);
        cluster.node(1).kill();
        cluster.scheduler().runFor(2000L * EXPIRY_SECONDS);
        cluster.start();
        cluster.scheduler().runFor(30_000);

        SimClient worker = new SimClient(cluster, "worker", true).withLatency(100);
        worker.subscribe(FILTER, QoS.AT_LEAST_ONCE);

        assertThat(receiveAll(worker, 1)).containsExactlyElementsOf(jobs);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aHandOverWaitsForACleanMemberThatIsSlow(int nodes) {
        queueJobs(nodes, QoS.AT_LEAST_ONCE);
        SimClient worker = new SimClient(cluster, "worker", true).withMqtt5(1);
        Queue<Publish> unacknowledged = new ArrayDeque<>();
        worker.acknowledgeManually(unacknowledged::add);
        connect(worker, nodes);
        subscribe(worker, FILTER, QoS.AT_LEAST_ONCE);

        end(End.DELETION);
        cluster.scheduler().runFor(20_000);

        assertThat(worker.isConnected()).isTrue();
        for (int i = 0; i < JOBS; i++) {
            until("the next job has arrived", () -> !unacknowledged.isEmpty());
            acknowledge(worker, unacknowledged.remove());
        }
        assertThat(worker.received()).containsExactlyElementsOf(jobs);
    }

    @Test
    void aJobThatIsRedirectedStaysStoredUntilTheOtherMemberHasIt() {
        create(1, SimCluster.Settings.of(3)).start();
        SimClient full = new SimClient(cluster, "full", false).withMaxQueued(1);
        connect(full, 1);
        subscribe(full, FILTER, QoS.AT_LEAST_ONCE);
        subscribe(full, "own", QoS.AT_LEAST_ONCE);
        full.disconnect();
        settle();
        SimClient publisher = clean("publisher", 1);
        publish(publisher, "t", "job");
        SimClient other = persistent("other", 3);
        subscribe(other, FILTER, QoS.AT_LEAST_ONCE);
        other.disconnect();
        settle();

        setStalled(3, true);
        publisher.publish("own", "displaces the job", QoS.AT_LEAST_ONCE);
        cluster.scheduler().runFor(500);
        cluster.nodes().forEach(SimNode::kill);
        cluster.start();

        connect(other, 3);
        connect(full, 1);
        until("a member has the job", () -> other.hasReceived("job") || full.hasReceived("job"));
    }

    @Test
    void withoutAnotherMemberTheJobsAreDroppedAfterARestartToo() {
        queueJobs(1, QoS.AT_LEAST_ONCE);
        cluster.node(1).kill();
        cluster.scheduler().runFor(2000L * EXPIRY_SECONDS);
        cluster.start();

        cluster.scheduler().runFor(310_000);

        expectNoRecordsLeft();
    }

    @ParameterizedTest
    @CsvSource({
        "DELETION, POWER_LOSS",
        "CLEAN_START, CRASH",
        "EXPIRY, SHUTDOWN",
        "EVICTION, CRASH",
        "UNSUBSCRIBE, CRASH"
    })
    void aFollowerContinuesWhereThePrimaryHasStopped(End end, Stop stop) {
        queueJobsAndAddHeir(3, QoS.AT_LEAST_ONCE);
        end(end);
        awaitHalfway();

        stop(stop, cluster.node(1));

        int received = receiveAll(heir, 3).size();
        assertThat(received).isLessThan(JOBS + JOBS / 4);

        // the primary returns with the rest of the jobs, and learns that they are passed on
        cluster.start();
        cluster.scheduler().runFor(30_000);
        assertThat(heir.received()).hasSize(received);
        expectNoRecordsLeft();
    }

    @Test
    void aSessionThatEndsWhileItsPrimaryIsDeadPassesItsJobsOn() {
        queueJobsAndAddHeir(3, QoS.AT_LEAST_ONCE);

        cluster.node(1).losePower();
        assertThat(await(runtime(2).kick(LEAVER))).isTrue();

        assertThat(receiveAll(heir, 3)).containsExactlyElementsOf(jobs);
    }

    @Test
    void theJobsSurviveIfAllNodesLosePowerBeforeTheyHaveAppliedTheEnd() {
        queueJobsAndAddHeir(3, QoS.AT_LEAST_ONCE);
        end(End.DELETION);
        until("the end is committed", () -> cluster.log().state().client(LEAVER) == null);

        cluster.nodes().forEach(SimNode::losePower);
        cluster.start();

        receiveAll(heir, 3);
        expectNoRecordsLeft();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theJobsFollowAChainOfMembersThatEnd(int nodes) {
        queueJobsAndAddHeir(nodes, QoS.AT_LEAST_ONCE);
        SimClient last = persistent("last", 1);
        subscribe(last, FILTER, QoS.AT_LEAST_ONCE);
        last.disconnect();
        end(End.DELETION);
        until("some jobs are passed on", () -> queuedForHeir() >= JOBS / 8);

        assertThat(await(runtime(1).kick(HEIR))).isTrue();

        receiveAll(last, 1);
    }
}

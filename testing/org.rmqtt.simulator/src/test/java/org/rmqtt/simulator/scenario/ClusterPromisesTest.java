package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.rmqtt.api.cluster.StateMachine;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.plugin.Interception;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.api.security.Authorizer;
import org.rmqtt.api.security.Verdict;
import org.rmqtt.core.cluster.Cluster;
import org.rmqtt.core.journal.LoopJournal;
import org.rmqtt.core.session.Session;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.simulator.kernel.SimExecutor;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.ClientRecord;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.wire.KeptProto;

/** Cases that the random simulation meets by chance or not at all. The publisher is on node 1, the subscriber on node 2. */
class ClusterPromisesTest extends ClusterScenario {
    private SimClient publisher;
    private SimClient subscriber;

    private void begin(long seed) {
        begin(seed, SimCluster.Settings.of(3));
    }

    private void begin(long seed, SimCluster.Settings settings) {
        create(seed, settings).start();
        publisher = persistent("publisher", 1);
        subscriber = persistent("subscriber", 2);
        subscribe(subscriber, "t", QoS.EXACTLY_ONCE);
        until(
                "both sessions have two replicas",
                () -> replicas(publisher).size() == 2 && replicas(subscriber).size() == 2);
        settle();
    }

    private static SimCluster.Settings withDownTimeout(Duration timeout) {
        SimCluster.Settings usual = SimCluster.Settings.of(3);
        return new SimCluster.Settings(usual.nodes(), timeout, usual.memoryBytes(), usual.journalBytes());
    }

    private ClientRecord committed(SimClient client) {
        return cluster.log().state().client(client.id());
    }

    private List<Long> replicas(SimClient client) {
        return committed(client).inbox().copies();
    }

    private long follower(SimClient client) {
        long primary = committed(client).owner().id();
        return replicas(client).stream()
                .filter(node -> node != primary)
                .findFirst()
                .orElseThrow();
    }

    private long nodeWithoutReplica(SimClient client) {
        return cluster.nodes().stream()
                .map(SimNode::id)
                .filter(node -> !replicas(client).contains(node))
                .findFirst()
                .orElseThrow();
    }

    private Session session(SimClient client) {
        return broker(committed(client).owner().id()).registry().get(client.id());
    }

    /** The services of the node that has the session of a client. */
    private SessionServices servicesAt(SimClient client) {
        return session(client).context().services();
    }

    private void queueWhileOffline(String text) {
        subscriber.drop(true);
        until("the subscriber is offline", () -> !committed(subscriber).isOnline());
        publish(publisher, "t", text);
    }

    /** Waits until a node has synced such an inbox record. */
    private void awaitDurable(long node, Predicate<KeptProto> kind) {
        for (int attempt = 0;
                cluster.node(node).disk().durableRecords().stream()
                        .map(bytes -> parse(parse(bytes).getCopy().getRecord().toByteArray()))
                        .noneMatch(kind);
                attempt++) {
            assertThat(attempt)
                    .as("attempts to find the record on node %d", node)
                    .isLessThan(100);
            cluster.scheduler().runFor(20);
        }
    }

    private static KeptProto parse(byte[] bytes) {
        try {
            return KeptProto.parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }

    /** Fills the disk of a client's node, and lets the journal find that out. */
    private void fillDiskAt(SimClient client) {
        Session session = session(client);
        long node = committed(client).owner().id();
        cluster.node(node).disk().setFull(true);

        LoopJournal journal = session.context().delivery().persistence().journal();
        session.loop().execute(() -> {
            journal.node().current().append(KeptProto.getDefaultInstance()::toByteArray);
            journal.whenKept(() -> {});
        });
        until("the journal is full", () -> !journal.node().hasRoom());
    }

    @Seeded
    void onlyMessagesForCleanSessionsAreAcknowledgedWhileTheirNodeIsSilent(long seed) {
        begin(seed);
        subscribe(clean("clean", 2), "c", QoS.AT_LEAST_ONCE);
        SimClient other = persistent("other", 1);
        settle();
        // whichever of the two leads must not declare the other one down
        cluster.log().setHeld(1, true);
        cluster.log().setHeld(2, true);
        cluster.network().cut(1, 2);
        // nor may there be a detour
        Runnable healDetour = cluster.network().cutLanes(1, 3);

        publisher.publish("t", "persisted", QoS.AT_LEAST_ONCE);
        other.publish("c", "not persisted", QoS.AT_LEAST_ONCE);
        until("the node is suspected", other::isQuiet);
        settle();
        assertThat(publisher.acknowledged()).isEmpty();

        cluster.network().heal(1, 2);
        healDetour.run();
        expect(subscriber, "persisted");
        until("it is acknowledged", publisher::isQuiet);
    }

    @Seeded
    void theLastNodeToShutDownPersistsWhatOnlyItHas(long seed) {
        begin(seed);
        queueWhileOffline("queued");
        List.of(1L, 2L, 3L).forEach(this::terminate);
        List.of(3L, 2L, 1L).forEach(node -> cluster.node(node).start());
        cluster.start();

        assertThat(connect(subscriber, 1)).isTrue();
        expect(subscriber, "queued");
    }

    @Seeded
    void aNodeThatHasJustLeftBeginsNoSecondSession(long seed) {
        begin(seed);
        queueWhileOffline("queued");
        settle();
        cluster.node(3).stopPlugin();
        until("node 3 has left", cluster.node(3)::isReady);

        assertThat(attempt(subscriber, 3).reason()).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
        assertThat(connect(new SimClient(cluster, "newcomer", false), 3)).isFalse();

        join(3);
        assertThat(connect(subscriber, 3)).isTrue();
        expect(subscriber, "queued");
    }

    @Seeded
    void aDelayedMessageArrivesOnceHoweverManyHaveOvertakenIt(long seed) {
        begin(seed);
        addDelayed("second", 5000);
        addDelayed("first", 1);
        // as by the next process of a node that has crashed before it dropped the record
        addDelayed("first", 1);
        addDelayed("third", 5001);

        expect(subscriber, "second", "first", "third");
    }

    private void addDelayed(String text, long number) {
        Message message = message(Origin.Kind.CUSTOM, 1, text, QoS.EXACTLY_ONCE).withNumber(number);
        servicesAt(publisher).delayed().add(message, 0, null, () -> {});
    }

    @Seeded
    void aDelayedMessageThatItsNodeHasNotSyncedIsAcceptedByTheNextNode(long seed) {
        begin(seed);
        long follower = follower(publisher);
        cluster.node(1).disk().setSlow(1_000_000_000);
        publisher.publish("$delayed/1/t", "late", QoS.EXACTLY_ONCE);
        awaitDurable(follower, KeptProto::hasReceived);
        assertThat(publisher.acknowledged()).isEmpty();
        cluster.node(1).losePower();
        until("node 1 is declared down", () -> incarnation(1) == null);

        connect(publisher, follower);
        expect(subscriber, "late");
    }

    @Seeded
    void aDelayedMessageThatIsRepeatedToItsNodeIsQueuedOnce(long seed) {
        repeatDelayedMessage(seed, 1);
    }

    @Seeded
    void aDelayedMessageThatIsRepeatedToAnotherNodeIsQueuedOnce(long seed) {
        repeatDelayedMessage(seed, 3);
    }

    private void repeatDelayedMessage(long seed, long node) {
        begin(seed);
        publisher.turnDeaf();
        publisher.publish("$delayed/3600/t", "late", QoS.EXACTLY_ONCE);
        awaitDurable(
                follower(publisher),
                record -> record.hasReceived() && record.getReceived().getNumber() == 0);
        publisher.drop(true);

        connect(publisher, node);
        until("it is acknowledged", publisher::isQuiet);
        assertThat(List.of(1L, 2L, 3L))
                .map(each -> await(runtime(each).delayed()).size())
                .containsExactly(1, 0, 0);
    }

    @Seeded
    void delayedMessagesThatAPlugInHasReplacedAreToldApart(long seed) {
        begin(seed);
        PublishInterceptor replacer = (client, message) -> new Interception.Replace(message.withNumber(0));
        servicesAt(publisher).hooks().append(replacer);
        publisher.publish("$delayed/0/t", "one", QoS.EXACTLY_ONCE);
        publisher.publish("$delayed/0/t", "two", QoS.EXACTLY_ONCE);

        expect(subscriber, "one", "two");
    }

    @Seeded
    void aWillArrivesOnceAtAClientThatPassesANodeWithAFullDisk(long seed) {
        begin(seed);
        long full = nodeWithoutReplica(subscriber);
        fillDiskAt(clean("bystander", full));
        connect(subscriber, full);
        publishWill(2);
        awaitWillAt(full);
        connect(subscriber, 2);
        cluster.node(full).disk().setFull(false);
        expectWillOnce();
    }

    @Seeded
    void aWillArrivesOnceAtAClientWhoseNodeIsDeclaredDownWithoutKnowingIt(long seed) {
        begin(seed);
        // a lane cannot be opened once the replies are lost
        SimClient witness = clean("witness", 2);
        subscribe(witness, "lane", QoS.AT_LEAST_ONCE);
        publish(publisher, "lane", "open");
        expect(witness, "open");

        cluster.network().cut(2, 1);
        cluster.network().cut(2, 3);
        publishWill(1);
        awaitWillAt(2);
        until("node 2 is declared down", () -> incarnation(2) == null);
        cluster.network().heal(2, 1);
        cluster.network().heal(2, 3);
        connect(subscriber, 1);
        expectWillOnce();
    }

    private void publishWill(long node) {
        runtime(node).publish(message(Origin.Kind.LASTWILL, node, "will", QoS.AT_LEAST_ONCE));
    }

    private void awaitWillAt(long node) {
        settle();
        long queued = await(runtime(node).client(subscriber.id())).orElseThrow().queueMessages();
        assertThat(queued + subscriber.deliveries().size())
                .as("the will is queued or delivered")
                .isPositive();
    }

    private void expectWillOnce() {
        settle();
        publisher.publish("t", "later", QoS.EXACTLY_ONCE);
        until("both have arrived", () -> subscriber.received().containsAll(List.of("will", "later")));
        cluster.scheduler().runFor(2 * cluster.settings().downTimeout().toMillis());
        assertThat(subscriber.received()).containsExactlyInAnyOrder("will", "later");
    }

    @Seeded
    void aReplicaIsFilledByALoopThatSeesTheNewIncarnationOfItsNodeBeforeTheEndOfTheOldOne(long seed) {
        begin(seed, withDownTimeout(Duration.ofMinutes(1)));
        long follower = follower(subscriber);
        NodeRef old = incarnation(follower);
        Session session = session(subscriber);
        SimExecutor loop =
                cluster.node(2).process().loop(session.loop().index()).thread();
        CompletableFuture<Void> committed = new CompletableFuture<>();
        await(CompletableFuture.runAsync(
                () -> {
                    session.inbox().received().complete(1);
                    session.inbox().whenCommitted(() -> committed.complete(null));
                    loop.setStalled(true);
                },
                loop));
        // otherwise node 2 would remove the follower from the replica set
        cluster.log().setHeld(2, true);

        cluster.node(follower).kill();
        cluster.node(follower).start();
        until("node 2 knows the new incarnation", () -> {
            NodeRef known = incarnation(broker(2).cluster().stateMachine(), follower);
            return known != null && !known.equals(old);
        });
        until("the follower is ready", cluster.node(follower)::isReady);
        assertThat(committed).isNotDone();
        loop.setStalled(false);

        until("both replicas have the record", committed::isDone);
        assertThat(replicas(subscriber)).containsExactlyInAnyOrder(2L, follower);
        awaitDurable(follower, KeptProto::hasReceived);
    }

    @Seeded
    void aRepeatIsNotAcknowledgedWhileTheMessageWaitsForAFullDisk(long seed) {
        begin(seed);
        SimClient witness = clean("witness", 2);
        subscribe(witness, "#", QoS.AT_MOST_ONCE);
        fillDiskAt(subscriber);

        publisher.publish("t", "first", QoS.EXACTLY_ONCE);
        until("it is on the node of the subscriber", () -> witness.received().contains("first"));
        connect(publisher, 3);
        for (String text : List.of("behind the repeat", "behind its answer")) {
            publisher.publish("other", text, QoS.EXACTLY_ONCE);
            until(text, () -> witness.received().contains(text));
        }
        settle();
        assertThat(publisher.acknowledged()).isEmpty();

        cluster.node(2).disk().setFull(false);
        expect(subscriber, "first");
        until("it is acknowledged", publisher::isQuiet);
    }

    @Seeded
    void nothingIsLostWhenAnUpdatedPlugInAppliesTheLogFromItsBeginning(long seed) {
        begin(seed);
        queueWhileOffline("queued");
        NodeRef old = incarnation(2);
        cluster.node(2).suspendPlugin();
        until("the plug-in has stopped", cluster.node(2)::isReady);
        publisher.publish("t", "meanwhile", QoS.EXACTLY_ONCE);
        settle();

        StateMachine machine = broker(2).cluster().stateMachine();
        machine.leaveBookmark("not read");
        cluster.node(2).startPlugin();
        until("the plug-in has started", cluster.node(2)::isReady);
        assertThat(machine.takeBookmark()).isEmpty();

        until(
                "it has another incarnation",
                () -> broker(2).cluster().isMember()
                        && incarnation(2) != null
                        && !incarnation(2).equals(old));
        assertThat(connect(subscriber, 2)).isTrue();
        expect(subscriber, "queued", "meanwhile");
    }

    @Seeded
    void aRepeatIsAuthorizedLikeAnyMessage(long seed) {
        begin(seed);
        publisher.turnDeaf();
        SimClient witness = persistent("witness", 1);
        subscribe(witness, "allowed", QoS.AT_LEAST_ONCE);
        publisher.publish("allowed", "smuggled", QoS.EXACTLY_ONCE);
        expect(witness, "smuggled");
        Authorizer rule = (client, action, topic, qos, retain) -> topic.equals("t") ? Verdict.DENY : Verdict.ABSTAIN;
        servicesAt(clean("bystander", 3)).hooks().append(rule);

        publisher.changeInFlightTopics("t");
        connect(publisher, 3);
        until("it is answered", publisher::isQuiet);
        witness.publish("t", "honest", QoS.EXACTLY_ONCE);

        expect(subscriber, "honest");
    }

    @Seeded
    void publishersContinueWhenASessionIsGivenUp(long seed) {
        // the three other nodes are a quorum
        begin(seed, SimCluster.Settings.of(5));
        queueWhileOffline("queued");
        List<Long> lost = replicas(subscriber);
        long survivor = nodeWithoutReplica(subscriber);
        lost.forEach(node -> cluster.node(node).kill());
        until("both are declared down", () -> lost.stream().allMatch(node -> incarnation(node) == null));
        SimClient late = clean("late", survivor);
        late.publish("t", "held", QoS.AT_LEAST_ONCE);
        settle();
        assertThat(late.acknowledged()).isEmpty();

        await(runtime(survivor).giveUp(lost));

        until("it is acknowledged", late::isQuiet);
    }

    @Seeded
    void operatorsSeeForHowLongSessionsHaveHadOneReplica(long seed) {
        begin(seed);
        Cluster survivor = broker(2).cluster();
        assertThat(survivor.gauges()).containsEntry("cluster.copies.one.seconds", 0L);
        terminate(1);
        terminate(3);

        until("the gauge grows", () -> survivor.gauges().get("cluster.copies.one.seconds") > 0);
        assertThat(await(survivor.view()).figures().get("sessions_with_one_copy_for_seconds"))
                .isPositive();
    }

    @Seeded
    void aDelayedMessageThatWasOverTheLimitArrivesOnceIfItsRepeatWaits(long seed) {
        begin(seed);
        servicesAt(publisher).delayed().configure(0, true);
        publisher.turnDeaf();
        publisher.publish("$delayed/1/t", "late", QoS.EXACTLY_ONCE);
        expect(subscriber, "late");
        publisher.drop(true);

        connect(publisher, 3);
        until("it is acknowledged", publisher::isQuiet);
        cluster.scheduler().runFor(2000);

        expect(subscriber, "late");
    }
}

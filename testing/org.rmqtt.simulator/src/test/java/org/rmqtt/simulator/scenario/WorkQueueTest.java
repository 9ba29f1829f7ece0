package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.bridge.BridgeControl.DeadLetter;
import org.rmqtt.api.event.DropReason;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.queue.QueueControl;
import org.rmqtt.queue.Queues;
import org.rmqtt.simulator.world.Pace;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.simulator.world.SimQueues;

/** The policies of {@code rmqtt-queue}, one at a time. {@code QueueSimulation} combines them with faults. */
class WorkQueueTest extends ClusterScenario {
    private static final String QUEUE = "$share/$queue:jobs/q/#";
    private static final String SHARED = "$share/g/q/#";

    private SimQueues queues;
    private SimClient publisher;
    private int clients;

    private final class Worker {
        final SimClient client;
        final List<Publish> received = new ArrayList<>();

        /** It acknowledges at once what passes the test, and holds the rest. */
        Worker(long node, String filter, int window, Predicate<String> acknowledges) {
            client = new SimClient(cluster, "worker" + ++clients, true).withMqtt5(window);
            client.acknowledgeManually(packet -> {
                received.add(packet);
                if (acknowledges.test(SimClient.text(packet.payload()))) {
                    answer(packet, ReasonCode.SUCCESS);
                }
            });
            connect(client, node);
            subscribe(client, filter, QoS.AT_LEAST_ONCE);
        }

        void answer(Publish packet, ReasonCode reason) {
            client.acknowledge(client.visits().get(client.visits().size() - 1), packet.packetId(), reason);
        }

        Publish await(int count) {
            until(client.id() + " has " + count + " messages", () -> received.size() >= count);
            return received.get(count - 1);
        }

        /** Each as its text, a # and its delivery count. */
        List<String> history() {
            return received.stream()
                    .map(each -> SimClient.text(each.payload()) + "#"
                            + each.properties().userProperties().get(0).value())
                    .toList();
        }
    }

    private static Map<String, Object> properties(Object... keysAndValues) {
        Map<String, Object> properties = new TreeMap<>(Map.of("queues.0.name", "jobs", "queues.0.topic_filter", "q/#"));
        for (int i = 0; i < keysAndValues.length; i += 2) {
            properties.put("queues.0." + keysAndValues[i], keysAndValues[i + 1]);
        }
        return properties;
    }

    private void start(int nodes, Map<String, Object> properties) {
        start(SimCluster.Settings.of(nodes), properties);
    }

    private void start(SimCluster.Settings settings, Map<String, Object> properties) {
        queues = new SimQueues(create(1, settings), properties);
        cluster.start();
        settle();
        publisher = new SimClient(cluster, "publisher", false).withMqtt5(16);
        connect(publisher, queues.dispatcher().isPresent() ? otherNode() : 1);
    }

    private long otherNode() {
        return queues.dispatcher().orElseThrow().id() % cluster.nodes().size() + 1;
    }

    private void publish(String topic, int from, int to) {
        IntStream.range(from, to).forEach(i -> publisher.publish(topic, "m" + i, QoS.AT_LEAST_ONCE));
        until("all are acknowledged", publisher::isQuiet);
    }

    private List<DeadLetter> deadLetters() {
        settle();
        return queues.all().stream()
                .flatMap(each -> await(each.deadLetters("jobs", 1000)).stream())
                .toList();
    }

    private List<String> deadTexts() {
        return deadLetters().stream()
                .map(letter -> SimClient.text(letter.message().payload()))
                .toList();
    }

    private Queues plugin() {
        return queues.all().get(0);
    }

    @Test
    void aHungWorkerHoldsOnlyItsWindowUntilTheTimeout() {
        start(3, properties());
        Worker hung = new Worker(1, QUEUE, 4, text -> false);
        Worker fast = new Worker(2, QUEUE, 4, text -> true);
        settle();

        publish("q/a", 0, 100);
        fast.await(96);
        settle();

        assertThat(hung.received).hasSize(4);
        assertThat(fast.received).hasSize(96);
        fast.await(100);
        assertThat(fast.history().subList(96, 100))
                .isEqualTo(hung.history().stream()
                        .map(each -> each.replace("#1", "#2"))
                        .toList());
        settle();
        assertThat(List.of(queues.sum("messages"), queues.sum("redelivered"), queues.sum("consumers")))
                .containsExactly(0L, 4L, 2L);
    }

    @Test
    void aMessageBecomesADeadLetterAfterItsLastDeliveryAndCanBeRetried() {
        start(1, properties("max_deliveries", 3, "ack_timeout", "2s"));
        Worker worker = new Worker(1, QUEUE, 16, "m1"::equals);
        publish("q/a", 0, 2);

        worker.answer(worker.await(1), ReasonCode.UNSPECIFIED_ERROR);
        worker.answer(worker.await(4), ReasonCode.UNSPECIFIED_ERROR);

        assertThat(deadLetters()).singleElement().satisfies(letter -> {
            assertThat(letter.reason()).isEqualTo("rejected by the consumer (delivery 3)");
            assertThat(letter.rejectedMillis() - letter.message().createdMillis())
                    .isBetween(3000L, 10_000L);
            assertThat(await(plugin().retryDeadLetters("jobs", letter.id()))).isOne();
        });
        assertThat(worker.await(5).topic()).isEqualTo("q/a");
        assertThat(worker.history()).containsExactly("m0#1", "m1#1", "m0#2", "m0#3", "m0#1");
        assertThat(deadLetters()).isEmpty();
    }

    @Test
    void aMessageThatIsNeverAcknowledgedDoesNotCountTowardsMaxInflight() {
        start(1, properties("max_inflight", 1, "ack_timeout", "1s"));
        IntStream.range(0, 3).forEach(i -> new Worker(1, QUEUE, 16, text -> !text.equals("m0")));
        publish("q/a", 0, 1);
        until("every worker holds it", () -> queues.sum("timeouts") == 3);

        publish("q/a", 1, 101);

        until("the queue has drained", () -> queues.sum("acknowledged") == 100 && queues.sum("messages") == 0);
        assertThat(deadTexts()).containsExactly("m0");
    }

    @Test
    void aWorkerWhoseWholeWindowHasTimedOutIsDisconnected() {
        start(1, properties("ack_timeout", "2s"));
        Worker worker = new Worker(1, QUEUE, 1, text -> false);
        publish("q/a", 0, 1);
        until("it has timed out", () -> queues.sum("timeouts") == 1);
        cluster.scheduler().runFor(1000);
        assertThat(worker.client.isConnected()).isTrue();

        until("it is disconnected", () -> !worker.client.isConnected());
    }

    @ParameterizedTest
    @ValueSource(strings = {QUEUE, SHARED})
    void theTimeoutDoublesUntilALongJobCanFinish(String filter) {
        start(3, properties("ack_timeout", "2s", "shared_group", "g"));
        publish("q/a", 0, 1);

        for (int run = 0; run < (filter.equals(SHARED) ? 3 : 2); run++) {
            Worker worker = new Worker(otherNode(), filter, 1, text -> false);
            Publish job = worker.await(1);
            cluster.scheduler().runFor(6000);
            worker.answer(job, ReasonCode.SUCCESS);
        }

        assertThat(deadTexts()).isEmpty();
        assertThat(queues.sum("messages")).isZero();
    }

    @Test
    void aDisconnectIsNoFailureAndALostConnectionIsOneOfItsOldestMessage() {
        start(3, properties("max_deliveries", 1));
        publish("q/a", 0, 40);
        for (int restarts = 0; restarts < 2; restarts++) {
            Worker batching = new Worker(otherNode(), QUEUE, 16, text -> false);
            batching.await(16);
            batching.client.disconnect();
            assertThat(deadTexts()).isEmpty();
        }

        Worker crashing = new Worker(otherNode(), QUEUE, 16, text -> false);
        crashing.await(16);
        crashing.client.drop(true);

        assertThat(deadTexts()).containsExactly("m0");
        new Worker(otherNode(), QUEUE, 16, text -> false).await(16);
        assertThat(queues.sum("timeouts")).isZero();
    }

    @Test
    void aPlaceInTheWindowOfAHungWorkerIsNoFailure() {
        start(3, properties("max_deliveries", 1, "ack_timeout", "2s"));
        Worker hung = new Worker(otherNode(), QUEUE, 4, text -> false);
        publish("q/a", 0, 4);
        hung.await(4);

        expect(new Worker(1, QUEUE, 4, text -> true).client, "m1", "m2", "m3");
    }

    @Test
    void anOutageOfAnOrderedQueueCostsOneMessageAfterTheBlockedTimeout() {
        start(1, properties("order_by", "topic", "ack_timeout", "1s", "max_deliveries", 2, "blocked_timeout", "60s"));
        Worker worker = new Worker(1, QUEUE, 16, text -> false);
        worker.client.acknowledgeManually(packet -> worker.answer(packet, ReasonCode.UNSPECIFIED_ERROR));
        publish("q/a", 0, 5);

        cluster.scheduler().runFor(59_000);
        assertThat(queues.sum("dead_lettered")).isZero();
        cluster.scheduler().runFor(55_000);
        assertThat(deadTexts()).containsExactly("m0");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void qos0MessagesSurviveAPowerLoss(int nodes) {
        start(nodes, properties("max_messages", 100));
        IntStream.range(0, 120).forEach(i -> publisher.publish("q/a", "m" + i, QoS.AT_MOST_ONCE));
        settle();
        assertThat(queues.sum("dropped")).isEqualTo(20);

        cluster.nodes().forEach(SimNode::losePower);
        cluster.start();

        expect(
                new Worker(1, QUEUE, 16, text -> true).client,
                IntStream.range(0, 100).mapToObj(i -> "m" + i).toArray(String[]::new));
    }

    @Test
    void aQos0MessageSurvivesAGracefulRestartRightAfterIt() {
        start(1, properties());
        SimClient observer = clean("observer", 1);
        subscribe(observer, "q/a", QoS.AT_MOST_ONCE);
        publisher.publish("q/a", "last", QoS.AT_MOST_ONCE);
        until("it is routed", () -> observer.hasReceived("last"));

        terminate(1);
        cluster.start();

        expect(new Worker(1, QUEUE, 16, text -> true).client, "last");
    }

    @ParameterizedTest
    @ValueSource(strings = {"memory", "journal", "restart", "failover", "leased"})
    void expiredMessagesBehindLastingOnesMakeRoom(String where) {
        SimCluster.Settings usual = SimCluster.Settings.of(where.equals("failover") ? 3 : 1);
        boolean fits = where.equals("memory") || where.equals("leased");
        start(
                fits
                        ? usual
                        : new SimCluster.Settings(
                                usual.nodes(), usual.downTimeout(), 200_000, usual.journalBytes(), usual.policy()),
                properties("max_messages", 300, "order_by", "topic", "ack_timeout", "1h"));
        for (int i = 0; i < 300; i++) {
            publisher.publish(new SimClient.Published(
                    "q/a", "m" + i, QoS.AT_LEAST_ONCE, false, 2000, i % 100 == 0 ? 3600 : i % 2 == 0 ? 20 : 30));
        }
        until("the queue is full", () -> queues.sum("messages") == 300 && publisher.isQuiet());
        long node = otherNode();
        if (where.equals("restart") || where.equals("failover")) {
            queues.dispatcher().orElseThrow().kill();
            cluster.node(node).start();
        }
        List<Worker> holders = where.equals("leased") ? List.of(new Worker(1, QUEUE, 1, text -> false)) : List.of();

        until("the others have expired", () -> queues.sum("messages") == 3);

        settle();
        assertThat(queues.sum("dropped")).isEqualTo(297);
        holders.forEach(holder -> holder.client.disconnect());
        publish(clean("late", node), "q/a", "new");
        expect(new Worker(node, QUEUE, 16, text -> true).client, "m0", "m100", "m200", "new");
    }

    @Test
    void aSlowWorkerHasNoTimeoutBehindMessagesOfAnySubscription() {
        start(1, properties("ack_timeout", "2s"));
        Worker slow = new Worker(1, QUEUE, 16, text -> true);
        subscribe(slow.client, "plain", QoS.AT_LEAST_ONCE);
        slow.client.setPace(new Pace(1_000_000, 1000));
        publish("plain", 0, 8);
        publish("q/a", 8, 28);

        slow.await(28);
        assertThat(slow.client.received()).doesNotHaveDuplicates();
        assertThat(queues.sum("timeouts")).isZero();
        assertThat(queues.sum("delivered")).isEqualTo(20);
    }

    @Test
    void aSkippedMessageTimesOutWhileItsWorkerMakesProgress() {
        start(1, properties("ack_timeout", "2s"));
        Worker worker = new Worker(1, QUEUE, 16, text -> !text.equals("m1"));
        worker.client.setPace(new Pace(1_000_000, 500));
        publish("q/a", 0, 16);

        worker.await(7);
        assertThat(queues.sum("timeouts")).isOne();
        worker.await(17);
        assertThat(worker.history()).endsWith("m15#1", "m1#2");
    }

    @Test
    void aMessageInTransitTimesOutOnlyWhenItsLinkStalls() {
        start(1, properties("ack_timeout", "2s"));
        Worker distant = new Worker(1, QUEUE, 1, text -> true);
        distant.client.setPace(new Pace(1000, 0));
        publisher.publish(new SimClient.Published("q/a", "large", QoS.AT_LEAST_ONCE, false, 20_000));
        cluster.scheduler().runFor(10_000);
        assertThat(queues.sum("timeouts")).isZero();

        distant.client.setPace(Pace.STALLED);
        expect(new Worker(1, QUEUE, 1, text -> true).client, "large");
    }

    @Test
    void aMessageThatFindsNoRoomInTheWindowGoesToAnotherWorkerUncounted() {
        start(1, properties("ack_timeout", "2s"));
        Worker blocked = new Worker(1, QUEUE, 1, text -> false);
        subscribe(blocked.client, "plain", QoS.AT_LEAST_ONCE);
        publish("plain", 0, 1);
        publish("q/a", 1, 2);
        until("it is assigned", () -> queues.sum("in_flight") == 1);

        Worker other = new Worker(1, QUEUE, 1, text -> true);
        other.await(1);
        assertThat(other.history()).containsExactly("m1#1");
    }

    @Test
    void aRestartedOrderedQueueWaitsForASlowWorker() {
        start(1, properties("order_by", "topic", "ack_timeout", "2s"));
        Worker slow = new Worker(1, QUEUE, 16, text -> true);
        slow.client.setPace(new Pace(1_000_000, 1000));
        IntStream.range(0, 10).forEach(i -> publish("q/" + i, i, i + 1));
        slow.await(1);
        Worker other = new Worker(1, QUEUE, 16, text -> true);
        queues.configure(properties("order_by", "topic", "ack_timeout", "3s"));

        other.await(1);
        assertThat(slow.received).hasSize(10);
    }

    @Test
    void aLateAcknowledgementCounts() {
        start(1, properties("ack_timeout", "2s", "max_inflight", 1));
        Worker slow = new Worker(1, QUEUE, 16, text -> false);
        publish("q/a", 0, 2);
        until("the first has timed out", () -> queues.sum("timeouts") == 1);

        slow.answer(slow.await(1), ReasonCode.SUCCESS);

        slow.await(2);
        assertThat(slow.history()).containsExactly("m0#1", "m1#1");
    }

    @Test
    void aMessageThatCrashesWorkersTakesNoOthersWithIt() {
        start(1, properties());
        publish("q/a", 0, 5);

        for (int crashes = 0; crashes < 5; crashes++) {
            Worker worker = new Worker(1, QUEUE, 16, text -> false);
            for (int next = 1; !SimClient.text(worker.await(next).payload()).equals("m0"); next++) {
                worker.answer(worker.await(next), ReasonCode.SUCCESS);
            }
            worker.client.drop(true);
        }

        assertThat(deadTexts()).containsExactly("m0");
    }

    @Test
    void anExistingSharedGroupReadsTheQueueWithinTheSpecification() {
        start(3, Map.of());
        Worker first = new Worker(1, SHARED, 16, text -> false);
        queues.configure(properties("shared_group", "g"));
        settle();
        publish("q/a", 0, 2);
        Publish rejected = first.await(1);
        Worker second = new Worker(2, SHARED, 16, text -> true);

        first.answer(rejected, ReasonCode.UNSPECIFIED_ERROR);

        second.await(1);
        assertThat(first.history()).containsExactly("m0#1", "m1#1");
        assertThat(second.history()).containsExactly("m1#2");
        assertThat(first.client.visits().get(0).brokerEndMillis())
                .isLessThan(second.client.deliveries().get(0).millis());
        assertThat(deadTexts()).containsExactly("m0");
    }

    @Test
    void aClientThatSubscribedBeforeTheQueueExistedBecomesItsConsumer() {
        start(1, Map.of());
        Worker early = new Worker(1, "$queue/jobs", 16, text -> true);

        queues.configure(properties());
        settle();
        publish("q/a", 0, 1);

        expect(early.client, "m0");
    }

    @Test
    void aKeyThatIsHeldDelaysNoOtherKey() {
        start(1, properties("order_by", "topic"));
        publish("q/held", 0, 500);
        publish("q/other", 500, 503);

        Worker worker = new Worker(1, QUEUE, 16, text -> !text.equals("m0"));
        settle();

        assertThat(worker.history()).containsExactly("m0#1", "m500#1", "m501#1", "m502#1");
        worker.answer(worker.received.get(0), ReasonCode.SUCCESS);
        worker.await(503);
        assertThat(worker.history().subList(4, 503))
                .isEqualTo(IntStream.range(1, 500).mapToObj(i -> "m" + i + "#1").toList());
    }

    @Test
    void aKeyStaysWithItsWorkerWhileTheQueueFailsOver() {
        start(3, properties("order_by", "clientid"));
        Worker holder = new Worker(otherNode(), QUEUE, 16, text -> false);
        publish("q/a", 0, 2);
        Publish held = holder.await(1);
        Worker other = new Worker(otherNode(), QUEUE, 16, text -> true);

        queues.dispatcher().orElseThrow().kill();
        until("another node dispatches", () -> queues.dispatcher().isPresent());
        settle();
        settle();

        assertThat(other.received).isEmpty();
        assertThat(holder.received).hasSize(1);
        holder.answer(held, ReasonCode.SUCCESS);
        holder.client.disconnect();
        other.await(2);
        assertThat(other.history()).containsExactly("m0#1", "m1#1");
    }

    @Test
    void aDispatcherThatWasDeclaredDownDeliversNothingToOtherNodes() {
        start(3, properties("order_by", "topic", "ack_timeout", "20s"));
        SimNode stale = queues.dispatcher().orElseThrow();
        Worker worker = new Worker(otherNode(), QUEUE, 16, text -> false);
        publish("q/a", 0, 2);
        Publish first = worker.await(1);

        // its lanes still work, and it never learns of the failover
        for (SimNode other : cluster.nodes()) {
            cluster.network().cutLog(stale.id(), other.id());
            cluster.network().cutLog(other.id(), stale.id());
        }
        until("it is declared down", () -> incarnation(stale.id()) == null);
        settle();
        worker.answer(first, ReasonCode.SUCCESS);
        worker.await(2);
        settle();

        assertThat(worker.history()).containsExactly("m0#1", "m0#1");
    }

    @Test
    void whatANodeHasQueuedAloneReachesWorkersOfOtherNodesAfterItJoins() {
        queues = new SimQueues(create(1, SimCluster.Settings.of(3)), properties("order_by", "topic"));
        cluster.node(1).startStandalone();
        found(2L, 3L);
        until("all are ready", () -> cluster.nodes().stream().allMatch(SimNode::isReady));
        publisher = persistent("publisher", 1);
        publish("q/a", 0, 3);
        Worker worker = new Worker(2, QUEUE, 16, text -> true);

        join(1);

        expect(worker.client, "m0", "m1", "m2");
        publish("q/a", 3, 4);
        expect(worker.client, "m0", "m1", "m2", "m3");
    }

    @Test
    void aFullQueueRefusesMqtt5AndPausesMqtt3OnEveryNode() {
        start(3, properties("max_messages", 3));
        IntStream.range(0, 4).forEach(i -> publish("q/a", i, i + 1));
        SimClient old = persistent("old", otherNode());
        old.publish("q/a", "paused", QoS.EXACTLY_ONCE);
        publish("elsewhere", 4, 5);
        settle();

        assertThat(publisher.publications())
                .extracting(Publication::isRefused)
                .containsExactly(false, false, false, true, false);
        assertThat(old.acknowledged()).isEmpty();
        Worker worker = new Worker(1, QUEUE, 16, text -> true);
        worker.await(4);
        assertThat(worker.history()).containsExactly("m0#1", "m1#1", "m2#1", "paused#1");
    }

    @Test
    void workersGetWholeBatchesOfLargeJobs() {
        start(new SimCluster.Settings(3, Duration.ofSeconds(5), 256 << 20, 1 << 30), properties());
        List<Worker> workers = List.of(
                new Worker(otherNode(), QUEUE, 12, text -> false), new Worker(otherNode(), QUEUE, 12, text -> false));
        settle();
        IntStream.range(0, 24)
                .forEach(i -> publisher.publish(
                        new SimClient.Published("q/a", "m" + i, QoS.AT_LEAST_ONCE, false, 512 << 10)));
        cluster.scheduler().runFor(10_000);

        assertThat(workers).allSatisfy(worker -> assertThat(worker.history()).hasSize(12));
    }

    @Test
    void anMqtt3WorkerThatPublishesToItsFullQueueDrainsIt() {
        start(3, properties("max_messages", 40));
        publish("q/a", 0, 60);
        SimClient worker = clean("worker", otherNode());
        worker.acknowledgeManually(job -> {
            if (worker.publications().isEmpty()) {
                worker.publish("q/b", "follow-up", QoS.AT_LEAST_ONCE);
            }
            acknowledge(worker, job);
        });
        worker.subscribe(QUEUE, QoS.AT_LEAST_ONCE);

        until("the follow-up job arrives", () -> worker.hasReceived("follow-up"));
        assertThat(worker.received())
                .hasSize(publisher.acknowledged().size() + 1)
                .doesNotHaveDuplicates();
    }

    @Test
    void aPausedPublisherThatDisconnectsAndMovesToAnotherNodeLeavesNoWill() {
        start(3, properties("max_messages", 3));
        publish("q/a", 0, 4);
        subscribe(publisher, "will/#", QoS.AT_LEAST_ONCE);
        SimClient device = new SimClient(cluster, "device", false).withWill(QoS.AT_LEAST_ONCE);
        connect(device, 1);
        device.publish("q/a", "held", QoS.AT_LEAST_ONCE);
        device.disconnect();
        cluster.scheduler().runFor(200);
        connect(device, 2);
        settle();
        assertThat(publisher.received()).isEmpty();

        device.close();
        expect(publisher, device.willText(1));
    }

    @Test
    void aFullQueueRejectsAfterARestartWithoutThePlugin() {
        start(1, properties("max_messages", 2));
        publish("q/a", 0, 2);
        cluster.node(1).onBoot(() -> {});
        terminate(1);
        cluster.start();
        connect(publisher, 1);

        publish("q/a", 2, 3);

        assertThat(publisher.publications().get(2).isRefused()).isTrue();
        queues.start(cluster.node(1));
        expect(new Worker(1, QUEUE, 16, text -> true).client, "m0", "m1");
    }

    @Test
    void fullDeadLettersDropNothingIfTheQueueRejects() {
        start(1, properties("max_deliveries", 1, "max_size", "1KB"));
        Worker broken = new Worker(1, QUEUE, 16, text -> false);
        broken.client.acknowledgeManually(packet -> broken.answer(packet, ReasonCode.UNSPECIFIED_ERROR));
        for (int i = 0; i < 6; i++) {
            publisher.publish(new SimClient.Published("q/a", "m" + i, QoS.AT_LEAST_ONCE, false, 600));
            settle();
        }
        broken.client.disconnect();

        assertThat(publisher.acknowledged()).hasSize(4);
        assertThat(deadTexts()).containsExactly("m0", "m1");
        Worker worker = new Worker(1, QUEUE, 16, text -> true);
        for (int retries = 0; retries < 2; retries++) {
            await(plugin().retryDeadLetters("jobs", ""));
            settle();
        }
        assertThat(worker.client.received()).containsExactly("m0", "m1", "m2", "m3");
    }

    /** A backlog that is mostly in the journal, where a purge needs several turns of the loop. */
    private void startWithBacklog(int nodes, long expirySeconds) {
        SimCluster.Settings usual = SimCluster.Settings.of(nodes);
        start(new SimCluster.Settings(nodes, usual.downTimeout(), 200_000, usual.journalBytes()), properties());
        for (int i = 0; i < 600; i++) {
            publisher.publish(new SimClient.Published(
                    "q/a", "old", QoS.AT_LEAST_ONCE, false, 4000, i < 300 ? 3600 : expirySeconds));
        }
        until("all are queued", () -> queues.sum("messages") == 600 && publisher.isQuiet());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void purgedMessagesDoNotReturnAfterACrash(int nodes) {
        startWithBacklog(nodes, 3600);
        long survivor = otherNode();
        SimNode dispatcher = queues.dispatcher().orElseThrow();

        assertThat(await(queues.all().get((int) dispatcher.id() - 1).purge("jobs")))
                .isEqualTo(600);
        dispatcher.losePower();

        cluster.node(survivor).start();
        until("the queue has a dispatcher", () -> queues.dispatcher().isPresent());
        settle();
        publish(clean("late", survivor), "q/a", "new");
        expect(new Worker(survivor, QUEUE, 16, text -> true).client, "new");
    }

    @Test
    void aPurgeDeletesNoLaterMessageWhileOlderOnesExpire() {
        startWithBacklog(1, 20);
        until("some have expired", () -> queues.sum("messages") < 600);

        await(plugin().purge("jobs"));
        publish("q/a", 0, 3);

        expect(new Worker(1, QUEUE, 16, text -> true).client, "m0", "m1", "m2");
    }

    @Test
    void dropOldestCountsItsDropsButNotAPurge() {
        start(1, properties("max_messages", 3, "when_full", "drop_oldest"));
        publish("q/a", 0, 5);
        settle();

        assertThat(await(plugin().purge("jobs"))).isEqualTo(3);

        publish("q/a", 5, 9);
        expect(new Worker(1, QUEUE, 16, text -> true).client, "m6", "m7", "m8");
        assertThat(queues.sum("dropped")).isEqualTo(3);
    }

    @Test
    void onlyAQueueThatIsNotConfiguredCanBeDeleted() {
        start(3, properties());
        publish("q/a", 0, 1);
        assertThat(plugin().delete("jobs").toCompletableFuture()).isCompletedExceptionally();
        queues.configure(Map.of());
        settle();
        assertThat(plugin().queues()).singleElement().returns(false, QueueControl.View::isConfigured);

        assertThat(await(plugin().delete("jobs"))).isTrue();

        assertThat(plugin().queues()).isEmpty();
        queues.configure(properties());
        settle();
        publish("q/a", 1, 2);
        expect(new Worker(1, QUEUE, 16, text -> true).client, "m1");
    }

    @Test
    void aMessageThatExpiresDuringItsLeaseLeavesADropRecord() {
        start(1, properties("retry_delay", "3s"));
        Worker worker = new Worker(1, QUEUE, 1, text -> false);
        publisher.publish(new SimClient.Published("q/a", "late", QoS.AT_LEAST_ONCE, false, 0, 2));
        worker.answer(worker.await(1), ReasonCode.UNSPECIFIED_ERROR);
        cluster.scheduler().runFor(10_000);
        assertThat(await(runtime(1).drops(0, 10))).singleElement().satisfies(view -> {
            assertThat(view.clientId()).endsWith("jobs");
            assertThat(view.counts()).isEqualTo(Map.of(DropReason.EXPIRED, 1L));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void aRemovedQueueCollectsNothingAndItsSuccessorGetsItsMessagesOnlyOnRequest(int nodes) {
        start(nodes, properties("max_messages", 2));
        publish("q/a", 0, 2);
        queues.configure(Map.of());
        cluster.scheduler().runFor(30_000);
        publish("q/a", 2, 9);

        queues.configure(properties());
        settle();
        publish("q/a", 9, 10);
        Worker worker = new Worker(1, QUEUE, 16, text -> true);
        expect(worker.client, "m9");
        assertThat(deadTexts()).containsExactly("m0", "m1");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void theBacklogOfARemovedQueueBecomesDeadLettersWithoutAConsumer(int nodes) {
        start(nodes, properties());
        publish("q/a", 0, 300);
        queues.configure(Map.of());
        cluster.scheduler().runFor(30_000);

        queues.configure(properties());
        settle();
        publish("q/a", 300, 301);
        cluster.scheduler().runFor(5_000);
        assertThat(deadTexts()).hasSize(300);
        expect(new Worker(1, QUEUE, 16, text -> true).client, "m300");
    }

    @Test
    void aQueueWhoseTableIsUnusableGoesOnCollecting() {
        start(1, properties());
        queues.configure(properties("name", ""));
        cluster.scheduler().runFor(30_000);
        publish("q/a", 0, 1);
        queues.configure(properties());
        settle();
        expect(new Worker(1, QUEUE, 16, text -> true).client, "m0");
    }
}

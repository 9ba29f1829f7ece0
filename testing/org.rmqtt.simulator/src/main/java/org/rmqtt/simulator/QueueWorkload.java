package org.rmqtt.simulator;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.Pace;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.simulator.world.SimQueues;

/** One work queue, its publishers, workers that crash, hang, reject and are replaced, and an operator who restarts and reconfigures the plug-in. */
final class QueueWorkload {
    static final String QUEUE = "jobs";

    /** Workers reject the messages whose text ends so, until they are {@linkplain #cure cured}. */
    static final String POISON = "!";

    private static final int CONNECT_TIMEOUT_MILLIS = 12_000;

    private final SimCluster cluster;
    private final Scheduler scheduler;
    private final Dice dice;
    private final Policy policy;
    private final SimQueues queues;
    private final List<SimClient> publishers = new ArrayList<>();
    private final List<Worker> workers = new ArrayList<>();
    private final List<Receipt> receipts = new ArrayList<>();
    private int workerIds;
    private int published;
    private int changes;
    private boolean isActive;
    private boolean isCured;

    /** The settings of the queue. */
    record Policy(String orderBy, int ackTimeoutMillis, int maxDeliveries, int maxMessages) {}

    /** A message at a worker. */
    static final class Receipt {
        final SimClient worker;
        final SimClient.Visit visit;
        final Publish packet;
        final String text;
        final long millis;
        long answeredMillis = Scheduler.NEVER;
        boolean isProcessed;

        Receipt(SimClient worker, Publish packet, long millis) {
            this.worker = worker;
            this.visit = worker.visits().get(worker.visits().size() - 1);
            this.packet = packet;
            this.text = SimClient.text(packet.payload());
            this.millis = millis;
        }
    }

    private final class Worker {
        final SimClient client = new SimClient(cluster, "worker" + ++workerIds, dice.oneIn(2));
        final int workMillis = dice.pick(List.of(1, 20, 300));

        /** The connection on which it answers nothing; null if there is none. */
        SimClient.@Nullable Visit hung;

        Worker() {
            if (!dice.oneIn(4)) {
                client.withMqtt5(dice.pick(List.of(1, 4, 16)));
            }
            client.subscribe(dice.oneIn(4) ? "$share/g/q/#" : "$share/$queue:" + QUEUE + "/q/#", QoS.AT_LEAST_ONCE);
            client.acknowledgeManually(packet -> {
                Receipt receipt = new Receipt(client, packet, scheduler.millis());
                receipts.add(receipt);
                boolean isLate = isActive && dice.oneIn(100);
                scheduler.afterMillis(
                        isLate ? dice.below(2 * policy.ackTimeoutMillis) : dice.below(workMillis),
                        () -> answer(receipt));
            });
        }

        private void answer(Receipt receipt) {
            boolean fails = (receipt.text.endsWith(POISON) && !isCured) || (isActive && dice.oneIn(40));
            if (receipt.visit == hung) {
                return;
            }
            if (fails && !client.isMqtt5()) {
                if (receipt.visit.endMillis() == Scheduler.NEVER) {
                    client.close();
                }
            } else if (client.acknowledge(
                    receipt.visit,
                    receipt.packet.packetId(),
                    fails ? ReasonCode.UNSPECIFIED_ERROR : ReasonCode.SUCCESS)) {
                receipt.answeredMillis = scheduler.millis();
                receipt.isProcessed = !fails;
            }
        }
    }

    QueueWorkload(SimCluster cluster, Dice dice) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.dice = dice;
        this.policy = new Policy(
                dice.pick(List.of("none", "topic", "clientid")),
                dice.pick(List.of(1000, 3000, 10_000)),
                dice.between(1, 5),
                dice.pick(List.of(20, 100, 100_000)));
        this.queues = new SimQueues(cluster, properties());
        for (int i = dice.between(1, 3); i > 0; i--) {
            SimClient publisher = new SimClient(cluster, "publisher" + i, false);
            publishers.add(dice.oneIn(2) ? publisher.withMqtt5(16) : publisher);
        }
        for (int i = dice.between(1, 4); i > 0; i--) {
            workers.add(new Worker());
        }
    }

    private Map<String, Object> properties() {
        Map<String, Object> properties = new TreeMap<>();
        Map.of(
                        "name",
                        QUEUE,
                        "topic_filter",
                        "q/#",
                        "shared_group",
                        "g",
                        "order_by",
                        policy.orderBy,
                        "ack_timeout",
                        policy.ackTimeoutMillis + "ms",
                        "retry_delay",
                        100 * (changes % 3) + "ms",
                        "max_deliveries",
                        policy.maxDeliveries,
                        "blocked_timeout",
                        "3s",
                        "max_messages",
                        policy.maxMessages)
                .forEach((key, value) -> properties.put("queues.0." + key, value));
        return properties;
    }

    Policy policy() {
        return policy;
    }

    SimQueues queues() {
        return queues;
    }

    List<SimClient> publishers() {
        return publishers;
    }

    List<Receipt> receipts() {
        return receipts;
    }

    /** From now on, every client connects again when its connection is gone. */
    void connect() {
        publishers.forEach(this::keepConnected);
        workers.forEach(worker -> keepConnected(worker.client));
        scheduler.afterMillis(dice.between(50, 600), this::connect);
    }

    private void keepConnected(SimClient client) {
        boolean isStuck = client.hasSocket()
                && !client.isConnected()
                && scheduler.millis()
                                - client.visits()
                                        .get(client.visits().size() - 1)
                                        .startMillis()
                        > CONNECT_TIMEOUT_MILLIS;
        if (isStuck || (client.isBrokerSilent() && dice.oneIn(3))) {
            client.drop(true);
        }
        if (!client.hasSocket()) {
            client.connect(dice.pick(cluster.nodes()));
        }
    }

    /** Without any fault, slow workers get more than they can process within {@code ack_timeout}. */
    void runSlowly() {
        cluster.await("all workers are consumers", () -> queues.sum("consumers") == workers.size());
        workers.forEach(worker -> worker.client.setPace(Pace.draw(dice, policy.ackTimeoutMillis)));
        SimClient publisher = dice.pick(publishers);
        for (int i = 0; i < 12 * workers.size(); i++) {
            publisher.publish(new SimClient.Published(
                    "q/" + publisher.id() + "/" + i, "m" + ++published, QoS.AT_LEAST_ONCE, false, dice.below(4000)));
        }
        scheduler.runFor(policy.ackTimeoutMillis * 3L / 2);
        workers.forEach(worker -> worker.client.setPace(Pace.UNLIMITED));
        scheduler.runFor(1000);
    }

    void start() {
        // the checks of order assume that a message arrives soon after it was sent
        if (policy.orderBy.equals("none")) {
            dice.pick(workers).client.setPace(Pace.draw(dice, policy.ackTimeoutMillis));
        }
        isActive = true;
        publish();
        disturb();
    }

    /** Nothing is published or disturbed any more. */
    void stop() {
        isActive = false;
        workers.forEach(worker -> worker.client.setPace(Pace.UNLIMITED));
        workers.stream().filter(worker -> worker.hung != null).forEach(worker -> worker.client.drop(true));
    }

    void cure() {
        isCured = true;
    }

    private void publish() {
        if (isActive) {
            publish(dice.oneIn(10) ? dice.between(5, 30) : 1);
            scheduler.afterMillis(dice.between(1, 400), this::publish);
        }
    }

    /** Each topic has one publisher, so that its order is known. */
    void publish(int count) {
        SimClient publisher = dice.pick(publishers);
        for (int i = 0; i < count; i++) {
            publisher.publish(new SimClient.Published(
                    "q/" + publisher.id() + "/" + dice.below(3),
                    "m" + ++published + (dice.oneIn(60) ? POISON : ""),
                    dice.oneIn(5) ? QoS.EXACTLY_ONCE : QoS.AT_LEAST_ONCE,
                    false,
                    dice.oneIn(10) ? dice.between(1000, 10_000) : 0));
        }
    }

    /** Good messages behind and between bad ones, which fit in any queue. */
    void publishMixed() {
        SimClient publisher = dice.pick(publishers);
        for (int i = 0; i < 18; i++) {
            String text = "m" + ++published + (i % 10 == 0 ? POISON : "");
            publisher.publish("q/" + publisher.id() + "/" + i % 3, text, QoS.AT_LEAST_ONCE);
        }
    }

    /** Whether no worker closes its connection at a bad message. */
    boolean canAllReject() {
        return workers.stream().allMatch(worker -> worker.client.isMqtt5());
    }

    private void disturb() {
        if (!isActive) {
            return;
        }
        scheduler.afterMillis(dice.between(1, 3000), this::disturb);
        int index = dice.below(workers.size());
        Worker worker = workers.get(index);
        SimNode node =
                dice.oneIn(2) ? dice.pick(cluster.nodes()) : queues.dispatcher().orElse(cluster.node(1));
        switch (dice.below(8)) {
            case 0 -> worker.client.drop(true);
            case 1 -> worker.client.connect(node);
            case 2 ->
                worker.hung = worker.client.isConnected()
                        ? worker.client.visits().get(worker.client.visits().size() - 1)
                        : worker.hung;
            case 3 -> {
                worker.client.drop(!dice.oneIn(3));
                workers.set(index, new Worker());
            }
            case 4 -> dice.pick(publishers).connect(node);
            case 5 -> {
                cluster.note("the queue is reconfigured");
                changes++;
                queues.configure(properties());
            }
            case 6 -> {
                cluster.note("rmqtt-queue is stopped on node" + node.id());
                queues.stop(node);
                scheduler.afterMillis(dice.below(dice.pick(List.of(10, 500, 5000))), () -> queues.start(node));
            }
            default -> worker.client.disconnect();
        }
    }

    /** After a power loss, which no client notices by itself. */
    void dropSilent() {
        publishers.stream().filter(SimClient::isBrokerSilent).forEach(client -> client.drop(false));
        workers.stream()
                .map(worker -> worker.client)
                .filter(SimClient::isBrokerSilent)
                .forEach(client -> client.drop(false));
    }
}

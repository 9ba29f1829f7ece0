package org.rmqtt.simulator.party;

import static org.rmqtt.simulator.kernel.Scheduler.NEVER;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.session.SessionServices;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.simulator.world.SimQueues;

/**
 * The brokers and clients of one party: a publisher, and equal consumers that together must receive each message once. It offers the steps
 * of the scripts, and runs the checks between them. Each node also has an idle client with a will.
 */
public final class Testbed {
    private static final int POLL_MILLIS = 250;

    /** Covers the broker's timers, some of which tick once a second. */
    private static final long TIMER_MILLIS = 1200;

    /** The work is stuck when nothing has happened for so long, beyond the waits that the party explains. */
    private static final long STUCK_MILLIS = 120_000;

    /** Late duplicates and wills get this long to arrive. */
    private static final long GRACE_MILLIS = 3000;

    final Dice dice;
    final Deployment deployment;
    final ClientProfile consumerProfile;
    final Ledger ledger;
    final GuardCheck guards;

    private final SimCluster cluster;
    private final Scheduler scheduler;
    private final ClientProfile publisherProfile;
    private final WaitCheck deliveryWaits = new WaitCheck("delivery");
    private final List<String> parameters = new ArrayList<>();
    private final List<SimClient> clients = new ArrayList<>();
    private final List<SimClient> consumers = new ArrayList<>();
    private final List<SimClient> bystanders = new ArrayList<>();
    private final SimClient publisher;
    private final SimClient willMonitor;
    private @Nullable SimQueues queues;
    private int unsubmitted;
    private int deliveryWindow;
    private int orderedKeys;
    private boolean isOrdered = true;

    /** Draws the deployment and the clients. No node runs yet. */
    public Testbed(Dice dice) {
        this.dice = dice;
        this.deployment = Deployment.draw(dice);
        this.publisherProfile = ClientProfile.publisher(dice, deployment);
        this.consumerProfile = ClientProfile.consumer(dice, deployment);
        this.deliveryWindow = consumerProfile.receiveWindow();
        this.cluster = deployment.createCluster(dice.next());
        this.scheduler = cluster.scheduler();
        this.ledger = new Ledger(scheduler);
        this.guards = new GuardCheck(cluster);
        this.willMonitor = new SimClient(cluster, "will-monitor", true).withLatency(100);
        this.publisher = client("publisher", dice.oneIn(2), publisherProfile);
        parameters.addAll(
                List.of(deployment.toString(), "publisher: " + publisherProfile, "consumers: " + consumerProfile));
    }

    /** The brokers. */
    public SimCluster cluster() {
        return cluster;
    }

    /** What the seed has decided so far, one line each. */
    public List<String> parameters() {
        return parameters;
    }

    /** How many messages the consumers have received. */
    public int deliveries() {
        return ledger.deliveries();
    }

    // ---- the steps of a script

    /** Records a decision for the report of a failure. */
    void describe(String line) {
        parameters.add(line);
        cluster.note(line);
    }

    /** The consumers read a work queue. Call it before {@link #start}. */
    void useQueue(SimQueues plugin, boolean hasOrder, int keys) {
        queues = plugin;
        isOrdered = hasOrder;
        orderedKeys = hasOrder ? keys : 0;
        // with few keys, each message waits for the acknowledgement of its predecessor
        deliveryWindow = hasOrder ? 1 : deliveryWindow;
    }

    /** Starts the nodes, and connects the publisher. */
    void start() {
        parameters.forEach(cluster::note);
        cluster.start();
        deployment.limitDisks(cluster);
        for (SimNode node : cluster.nodes()) {
            SimClient bystander = new SimClient(cluster, "bystander" + node.id(), true)
                    .withWill(QoS.AT_LEAST_ONCE)
                    .withKeepAlive(10);
            bystanders.add(bystander);
            bystander.connect(node);
        }
        clients.addAll(bystanders);
        willMonitor.subscribe("will/#", QoS.AT_LEAST_ONCE);
        willMonitor.connect(cluster.node(1));
        connect(publisher);
        cluster.await("the first clients are connected", () -> willMonitor.isQuiet() && publisher.isQuiet());
        bystanders.forEach(this::awaitQuiet);
    }

    /** The services of all nodes, which hold the settings that a listener does not have. */
    List<SessionServices> services() {
        return bystanders.stream()
                .map(client -> cluster.node(client.visits().get(0).node())
                        .broker()
                        .registry()
                        .get(client.id())
                        .context()
                        .services())
                .toList();
    }

    /** A new consumer, which is not connected yet. */
    SimClient consumer(boolean isClean, String filter, QoS qos) {
        SimClient consumer = client("consumer" + (consumers.size() + 1), isClean, consumerProfile);
        consumers.add(consumer);
        consumer.subscribe(filter, qos);
        return consumer;
    }

    private SimClient client(String id, boolean isClean, ClientProfile profile) {
        SimClient client = new SimClient(cluster, id, isClean).withWill(QoS.AT_LEAST_ONCE);
        profile.applyTo(client, deployment);
        clients.add(client);
        return client;
    }

    /** Connects to any node, as through a load balancer. */
    void connect(SimClient client) {
        SimNode node = dice.pick(cluster.nodes());
        describe("%d ms: %s connects to node %d".formatted(now(), client.id(), node.id()));
        client.connect(node);
    }

    void awaitQuiet(SimClient client) {
        cluster.await(client.id() + " is connected and subscribed", client::isQuiet);
    }

    /** A client sends DISCONNECT, or its connection is reset. */
    void disconnect(SimClient client, boolean isGraceful) {
        long deadline = now() + allowanceMillis() + STUCK_MILLIS;
        while (!client.isConnected()) {
            if (now() > deadline) {
                throw new AssertionError("stuck: " + client.id() + " gets no CONNACK");
            }
            runFor(POLL_MILLIS);
        }
        describe("%d ms: %s %s".formatted(now(), client.id(), isGraceful ? "disconnects" : "loses its connection"));
        guards.expectEnd(client, !isGraceful);
        if (isGraceful) {
            client.disconnect();
        } else {
            client.drop(true);
        }
    }

    /** No delivery is expected in this interval. */
    void pauseDeliveries(long fromMillis, long toMillis) {
        deliveryWaits.addPause(fromMillis, toMillis);
    }

    /** The publisher sends a series in the background. */
    void publish(Traffic traffic, IntFunction<String> topics, boolean retain) {
        describe("%d ms: %s on %s%s".formatted(now(), traffic, topics.apply(0), retain ? ", retained" : ""));
        unsubmitted += traffic.count();
        publishFrom(0, traffic, topics, retain);
    }

    private void publishFrom(int first, Traffic traffic, IntFunction<String> topics, boolean retain) {
        int end = Math.min(traffic.count(), first + traffic.burst());
        for (int i = first; i < end; i++) {
            ledger.publish(publisher, topics.apply(i), traffic.qos(), retain, traffic.bytes());
            unsubmitted--;
        }
        if (end < traffic.count()) {
            scheduler.afterMillis(traffic.intervalMillis(), () -> publishFrom(end, traffic, topics, retain));
        }
    }

    long now() {
        return scheduler.millis();
    }

    void runFor(long millis) {
        long end = now() + millis;
        while (now() < end) {
            scheduler.runFor(Math.min(POLL_MILLIS, end - now()));
            guards.checkConnections(clients, willMonitor);
            clients.forEach(ledger::update);
        }
    }

    /** Runs until the broker has accepted all messages. */
    void awaitAccepted() {
        await("accepted", message -> message.acceptedMillis() != NEVER);
    }

    private void await(String state, Predicate<TrackedMessage> isDone) {
        long progress = -1;
        long deadline = 0;
        for (runFor(1); ; runFor(4 * POLL_MILLIS)) {
            ledger.messages().forEach(guards::checkRefusal);
            List<TrackedMessage> pending = ledger.messages().stream()
                    .filter(message -> !message.isRefused() && !isDone.test(message))
                    .toList();
            if (pending.isEmpty() && unsubmitted == 0) {
                return;
            }
            long events = 2L * ledger.messages().size() - pending.size() + ledger.deliveries();
            if (events != progress) {
                progress = events;
                deadline = now() + allowanceMillis() + STUCK_MILLIS;
            } else if (now() > deadline) {
                checkCounters();
                throw new AssertionError("stuck: %d of %d messages are not %s, the first of them %s"
                        .formatted(pending.size(), ledger.messages().size(), state, pending.get(0)));
            }
        }
    }

    // ---- the final checks

    /** Runs until all messages are delivered, and checks the history. */
    void finish() {
        await("delivered", message -> message.acceptedMillis() != NEVER && message.deliveredMillis != NEVER);
        runFor(GRACE_MILLIS);
        checkCounters();
        if (isOrdered) {
            consumers.forEach(ledger::checkOrder);
        }
        checkAcknowledgementWaits();
        checkDeliveryWaits();
    }

    private void checkCounters() {
        for (SimNode node : cluster.nodes()) {
            guards.checkCounters("node " + node.id(), node.broker().runtime().counters());
        }
        if (queues != null) {
            queues.all().stream()
                    .flatMap(plugin -> plugin.queues().stream())
                    .forEach(view -> guards.checkCounters("the queue", view.counters()));
        }
    }

    private void checkAcknowledgementWaits() {
        double exchange = 2 * (publisherProfile.roundTripMillis() + deployment.commitMillis());
        List<WaitCheck.Job> jobs = ledger.messages().stream()
                .filter(message -> Objects.equals(message.publisher, publisher) && !message.isRefused())
                .map(message -> new WaitCheck.Job(
                        message,
                        message.submittedMillis,
                        message.acceptedMillis(),
                        exchange / publisherProfile.publishWindow(),
                        false))
                .toList();
        new WaitCheck("acknowledgement").check(jobs, TIMER_MILLIS + (long) (2 * exchange) + diskMillis());
    }

    private void checkDeliveryWaits() {
        List<WaitCheck.Job> jobs = ledger.inQueueOrder().stream()
                .map(message -> new WaitCheck.Job(
                        message,
                        message.dueMillis(),
                        message.deliveredMillis,
                        consumerProfile.serviceMillis(message.content.length()) + exchangeMillis() / deliveryWindow,
                        message.content.retain()))
                .toList();
        deliveryWaits.check(jobs, allowanceMillis());
    }

    /** An upper bound for the packets and commits of one delivery with QoS 2. */
    private double exchangeMillis() {
        return 2 * (consumerProfile.roundTripMillis() + deployment.commitMillis());
    }

    /** The wait that the party explains for a message that is next: two windows, a turn of each ordered key, and the disk. */
    private long allowanceMillis() {
        int largest = ledger.messages().stream()
                .mapToInt(message -> message.content.length())
                .max()
                .orElse(0);
        int messages = ledger.messages().size();
        int others = 2 * Math.min(consumerProfile.receiveWindow(), messages) + Math.min(orderedKeys, messages);
        return TIMER_MILLIS
                + (long) (others * consumerProfile.serviceMillis(largest) + 4 * exchangeMillis())
                + diskMillis();
    }

    private long diskMillis() {
        return deployment.diskMillis(
                ledger.messages().size(),
                ledger.messages().stream()
                        .mapToLong(message -> message.content.length())
                        .sum());
    }
}

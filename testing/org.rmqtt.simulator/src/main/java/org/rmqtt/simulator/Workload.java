package org.rmqtt.simulator;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rmqtt.api.feed.WhenFull;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.Pace;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimClient.Published;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** The clients of a run: they publish in bursts, move between nodes, and reconnect when their node is gone or silent. */
final class Workload {
    /** A Message Expiry Interval that outlasts any run and any jump of a clock. */
    static final long LONG_EXPIRY_SECONDS = 3600;

    private static final long TICK_MILLIS = 200;
    private static final long CONNECT_TIMEOUT_MILLIS = 15_000;
    private static final int MAX_MESSAGES = 1000;
    private static final int SHORT_RETRY_MILLIS = 3000;

    /** Above the sizes from which the broker stores and accounts a payload separately. */
    private static final int LARGE_PAYLOAD = 20_000;

    private static final List<QoS> RELIABLE = List.of(QoS.AT_LEAST_ONCE, QoS.EXACTLY_ONCE, QoS.EXACTLY_ONCE);

    private final SimCluster cluster;
    private final Scheduler scheduler;
    private final Dice dice;
    private final List<Actor> actors = new ArrayList<>();
    private final List<Actor> publishers = new ArrayList<>();

    /** Clean clients that have connected to all nodes at once, with one identifier for each list. */
    private final List<List<SimClient>> rivals = new ArrayList<>();

    private final List<SimClient> lossyClients = new ArrayList<>();
    private final int maxPayload;
    private boolean isActive;
    private int messages;

    private final class Actor {
        final SimClient client;

        /** How long it waits for a silent broker. */
        final int patienceMillis = dice.oneIn(3) ? 20_000 : dice.between(200, 5000);

        long heardMillis;
        long offlineUntil;

        /** It stays where it is until a command concerns it. */
        final boolean isSedentary = dice.oneIn(3);

        /** It is offline most of the time, and leaves again before it has drained its backlog. */
        boolean isSleeper;

        /** A filter that it subscribes to and unsubscribes from in turn; null if it has none. */
        String toggledFilter;

        Actor(SimClient client) {
            this.client = client;
        }

        void tick(long now) {
            heardMillis = client.isBrokerSilent() ? heardMillis : now;
            boolean isLate = client.hasSocket()
                    && !client.isConnected()
                    && now - client.visits().get(client.visits().size() - 1).startMillis() > CONNECT_TIMEOUT_MILLIS;
            if (isLate || now - heardMillis > patienceMillis) {
                client.close();
            }
            if (isSleeper && isActive && client.isConnected() && dice.oneIn(client.isDurable() ? 2 : 6)) {
                client.close();
                offlineUntil = now + dice.between(2000, client.isDurable() ? 20_000 : 8000);
            }
            if (toggledFilter != null && isActive && client.isQuiet() && dice.oneIn(8)) {
                toggle();
            }
            if (!client.hasSocket() && (now >= offlineUntil || !isActive)) {
                connect();
            }
        }

        private void toggle() {
            if (client.subscriptions().isEmpty()) {
                client.subscribe(toggledFilter, QoS.EXACTLY_ONCE);
            } else {
                client.unsubscribe(toggledFilter);
            }
        }

        void connect() {
            heardMillis = scheduler.millis();
            client.connect(dice.pick(cluster.nodes()));
        }

        void move() {
            if (!isActive) {
                return;
            }
            switch (dice.below(4)) {
                case 0 -> client.disconnect();
                case 1 -> client.close();
                default -> client.drop(dice.oneIn(2));
            }
            if (dice.oneIn(4)) {
                offlineUntil = scheduler.millis() + dice.between(100, 15_000);
            } else {
                connect();
            }
        }
    }

    Workload(SimCluster cluster, Dice dice) {
        this.cluster = cluster;
        this.scheduler = cluster.scheduler();
        this.dice = dice;
        this.maxPayload = dice.pick(List.of(0, 1500, 3000, 6000, 6000));
        for (int i = dice.between(1, 4); i > 0; i--) {
            SimClient subscriber = add("sub" + i, false);
            subscriber.subscribe(dice.oneIn(4) ? "t/0" : "t/#", dice.pick(RELIABLE));
            subscriber.subscribe("will/#", dice.pick(RELIABLE));
            subscriber.subscribe("later/#", dice.pick(RELIABLE));
        }
        for (int i = dice.oneIn(6) ? 0 : dice.between(1, 2); i > 0; i--) {
            add("sleeper" + i, false).subscribe(dice.oneIn(2) ? "t/0" : "t/#", dice.pick(RELIABLE));
            newest().isSleeper = true;
        }
        for (int i = dice.between(0, 2); i > 0; i--) {
            SimClient subscriber = add("clean" + i, true);
            subscriber.subscribe("t/#", dice.pick(RELIABLE));
            subscriber.subscribe(RetainedCheck.PREFIX + "#", QoS.AT_LEAST_ONCE);
        }
        if (dice.oneIn(2)) {
            add("toggler", dice.oneIn(3)).subscribe("t/1", QoS.EXACTLY_ONCE);
            newest().toggledFilter = "t/1";
        }
        if (dice.oneIn(2)) {
            // QoS 2 state cannot be resumed if the session has expired and the CONNACK that said so was lost
            add("expiring", false)
                    .withMqtt5(16)
                    .withSessionExpiry(dice.between(1, 5))
                    .subscribe("t/1", QoS.AT_LEAST_ONCE);
            newest().isSleeper = true;
        }
        for (int i = dice.oneIn(2) ? 0 : dice.between(2, 3); i > 0; i--) {
            add("member" + i, false).subscribe("$share/g/t/#", QoS.EXACTLY_ONCE);
        }
        if (!cluster.hasDefaults() && !dice.oneIn(3)) {
            addShortQueue(dice.oneIn(3) ? WhenFull.REJECT : WhenFull.DROP_OLDEST);
        }
        if (dice.oneIn(2)) {
            SimClient slow = add("slow", dice.oneIn(4));
            if (!cluster.hasDefaults()) {
                slow.withRetryInterval(Duration.ofMillis(SHORT_RETRY_MILLIS));
            }
            slow.subscribe("t/#", dice.pick(RELIABLE));
            changePace(slow, false);
        }
        for (int i = dice.between(2, 4); i > 0; i--) {
            SimClient publisher = add("pub" + i, i > 1 && dice.oneIn(4));
            publishers.add(newest());
            if (dice.oneIn(2)) {
                publisher.withWill(dice.pick(RELIABLE));
                publisher.withWillDelay(
                        publisher.isMqtt5() && publisher.isDurable() && dice.oneIn(2) ? dice.between(1, 5) : 0);
            }
        }
    }

    /** While the workload is active, a client is slow, and in between does not read at all for a part of its retry interval. */
    private void changePace(SimClient client, boolean stalls) {
        Pace pace = stalls ? Pace.STALLED : Pace.draw(dice, SHORT_RETRY_MILLIS);
        client.setPace(isActive ? pace : Pace.UNLIMITED);
        int millis = stalls || !isActive ? dice.between(100, SHORT_RETRY_MILLIS / 4) : dice.between(2000, 10_000);
        scheduler.afterMillis(millis, () -> changePace(client, !stalls));
    }

    /** Adds a subscriber whose queue fills up, and may shorten those of the shared group. The other queues have room for everything. */
    private void addShortQueue(WhenFull policy) {
        cluster.observeBrokers(node -> node.broker().registry().setWhenFull(policy));
        SimClient subscriber = add("bounded", false).withMaxQueued(dice.pick(List.of(2, 10, 50)));
        subscriber.subscribe("t/#", dice.pick(RELIABLE));
        newest().isSleeper = dice.oneIn(2);
        List<SimClient> bounded = new ArrayList<>(List.of(subscriber));
        if (dice.oneIn(2)) {
            clients().stream()
                    .filter(client -> client.id().startsWith("member"))
                    .forEach(member -> bounded.add(member.withMaxQueued(subscriber.maxQueued())));
        }
        if (policy == WhenFull.DROP_OLDEST) {
            lossyClients.addAll(bounded);
        }
    }

    /** The subscribers whose queues may drop messages. */
    List<SimClient> lossyClients() {
        return lossyClients;
    }

    private SimClient add(String id, boolean isClean) {
        SimClient client = new SimClient(cluster, id, isClean);
        if (dice.oneIn(2)) {
            client.withMqtt5(dice.pick(List.of(4, 16, 65_535)));
        }
        if (dice.oneIn(2)) {
            client.withKeepAlive(dice.pick(List.of(1, 2, 5)));
        }
        adopt(client);
        return client;
    }

    /** Makes a client part of the workload. */
    void adopt(SimClient client) {
        actors.add(new Actor(client));
    }

    private Actor newest() {
        return actors.get(actors.size() - 1);
    }

    List<SimClient> clients() {
        return actors.stream().map(actor -> actor.client).toList();
    }

    /** Connects all clients; returns when each is subscribed. */
    void connect() {
        tick();
        cluster.await("all clients are subscribed", () -> actors.stream().allMatch(actor -> actor.client.isQuiet()));
    }

    private void tick() {
        actors.forEach(actor -> actor.tick(scheduler.millis()));
        if (isActive && dice.oneIn(3)) {
            burst();
        }
        if (isActive && dice.oneIn(8)) {
            move();
        }
        if (isActive && dice.oneIn(50)) {
            race();
        }
        if (isActive && dice.oneIn(40)) {
            connectImpatiently();
        }
        scheduler.afterMillis(TICK_MILLIS, this::tick);
    }

    /** A client gives up on a CONNECT with Clean Session, preferably at a paused node, and then starts a persistent session. */
    private void connectImpatiently() {
        SimClient first = new SimClient(cluster, "impatient" + scheduler.millis(), true);
        first.connect(cluster.nodes().stream()
                .filter(node -> node.process() != null && !node.process().isRunning())
                .findFirst()
                .orElse(dice.pick(cluster.nodes())));
        int patienceMillis = dice.between(1, 2000);
        scheduler.afterMillis(patienceMillis, first::close);
        scheduler.afterMillis(patienceMillis + TICK_MILLIS, () -> add(first.id(), false));
    }

    private void race() {
        List<SimClient> same = new ArrayList<>();
        for (SimNode node : cluster.nodes()) {
            SimClient rival = new SimClient(cluster, "rival" + rivals.size(), true);
            rival.connect(node);
            same.add(rival);
        }
        rivals.add(same);
    }

    /** A client identifier that has more than one connection. */
    Optional<String> rivalry() {
        return rivals.stream()
                .filter(same -> same.stream()
                                .filter(rival -> rival.isConnected() && !rival.isBrokerSilent())
                                .count()
                        > 1)
                .findFirst()
                .map(same -> "two connections: " + same.get(0).id() + " is connected more than once");
    }

    /** While it is not active, clients only reconnect and finish what they have begun. */
    void setActive(boolean active) {
        isActive = active;
        actors.forEach(actor -> actor.client.setPace(Pace.UNLIMITED));
    }

    /** Publishes and moves clients within the next milliseconds: races need traffic at the moment of a fault. */
    void stir(int withinMillis) {
        for (int i = dice.between(1, 4); i > 0; i--) {
            scheduler.after(1000L * dice.below(1000 * withinMillis), dice.oneIn(3) ? this::move : this::burst);
        }
    }

    /** A client goes from a node to another one, returns and leaves again, without waiting for an answer. */
    void bounce(String clientId, SimNode home) {
        SimNode away = dice.pick(cluster.nodes());
        int stepMillis = dice.between(2, 60);
        actors.stream()
                .map(actor -> actor.client)
                .filter(client -> client.id().equals(clientId))
                .forEach(client -> {
                    for (int i = 0; i < 3; i++) {
                        SimNode next = i == 1 ? home : away;
                        scheduler.afterMillis((long) i * stepMillis, () -> {
                            client.close();
                            client.connect(next);
                        });
                    }
                });
    }

    private void burst() {
        Actor actor = dice.pick(publishers);
        SimClient publisher = actor.client;
        if (isActive && !actor.isSedentary && dice.oneIn(5)) {
            // it leaves with messages in flight
            scheduler.after(1000L * dice.below(dice.pick(List.of(3000, 30_000, 300_000))), actor::move);
        }
        for (int i = dice.between(1, 8); i > 0 && isActive && messages < MAX_MESSAGES; i--) {
            publisher.publish(nextMessage(publisher));
        }
    }

    private Published nextMessage(SimClient publisher) {
        QoS qos = dice.oneIn(10) ? QoS.AT_MOST_ONCE : dice.pick(RELIABLE);
        String text = nextText(publisher, qos);
        if (dice.oneIn(10)) {
            String topic = RetainedCheck.PREFIX + dice.below(RetainedCheck.TOPICS);
            return new Published(topic, text, qos, true, dice.oneIn(6) ? Published.EMPTY : payloadSize());
        }
        if (dice.oneIn(15)) {
            String topic = "$delayed/" + dice.between(1, 8) + "/later/" + dice.below(2);
            return new Published(topic, text, qos, false, payloadSize());
        }
        long expirySeconds = publisher.isMqtt5() && dice.oneIn(4)
                ? dice.pick(List.of(2L, 5L, LONG_EXPIRY_SECONDS))
                : MessageProperties.NO_EXPIRY;
        return new Published("t/" + dice.below(2), text, qos, false, payloadSize(), expirySeconds);
    }

    private String nextText(SimClient publisher, QoS qos) {
        return publisher.id() + " q" + qos.value() + " " + ++messages + ".";
    }

    private int payloadSize() {
        return dice.below((maxPayload > 0 && dice.oneIn(40) ? LARGE_PAYLOAD : maxPayload) + 1);
    }

    /** Publishes one more message that all subscribers want, and returns its publisher. */
    SimClient publishOnce() {
        SimClient publisher = dice.pick(publishers).client;
        publishOnce(publisher, QoS.EXACTLY_ONCE);
        return publisher;
    }

    /** The same with a given client. */
    void publishOnce(SimClient publisher, QoS qos) {
        publisher.publish("t/0", nextText(publisher, qos), qos);
    }

    /** The same with each publisher; returns them. */
    List<SimClient> publishOnEach() {
        List<SimClient> all = publishers.stream().map(actor -> actor.client).toList();
        all.forEach(publisher -> publishOnce(publisher, QoS.EXACTLY_ONCE));
        return all;
    }

    private void move() {
        Actor actor = dice.pick(actors);
        // some return at once, before the first move is complete
        for (int i = dice.oneIn(4) ? 3 : 1; i > 0; i--) {
            scheduler.after((i - 1) * 1000L * dice.below(20_000), () -> {
                if (!actor.isSedentary) {
                    actor.move();
                }
            });
        }
    }
}

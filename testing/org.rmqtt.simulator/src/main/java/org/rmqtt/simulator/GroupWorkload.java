package org.rmqtt.simulator;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.log.LogSwitch;
import org.rmqtt.core.log.ReplyHandler;
import org.rmqtt.core.session.Session;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.kernel.Scheduler;
import org.rmqtt.simulator.world.Publication;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;
import org.rmqtt.state.Command;

/** A member of a shared group has a backlog when its session ends. The other members must get every job. */
final class GroupWorkload implements BacklogWorkload {
    static final String REACHED = "[a member of a shared group ended with a backlog]";
    static final String LEAVER = "leaver";

    private static final String TOPIC = "pool";
    private static final String FILTER = "$share/pool/" + TOPIC;

    /** A backlog is handed over in much less. */
    private static final long HANDOVER_MILLIS = 10_000;

    private enum End {
        EXPIRY,
        CLEAN_START,
        DELETION,
        EVICTION,
        /** The member unsubscribes, and then makes a Clean Start. */
        UNSUBSCRIBE
    }

    private final SimCluster cluster;
    private final Timeline timeline;
    private final Dice dice;
    private final End end;

    /** Whether the member is connected, and acknowledges nothing. Otherwise it is offline. */
    private final boolean hangs;

    private final SimClient leaver;
    private final List<SimClient> heirs = new ArrayList<>();
    private final List<Reconnector> reconnectors = new ArrayList<>();
    private final JobPublisher publisher;
    private long startMillis;
    private long stopMillis = Scheduler.NEVER;

    GroupWorkload(SimCluster cluster, Timeline timeline, Dice dice) {
        this.cluster = cluster;
        this.timeline = timeline;
        this.dice = dice;
        this.end = dice.pick(List.of(End.values()));
        this.hangs = end == End.UNSUBSCRIBE || (end != End.EXPIRY && end != End.EVICTION && dice.oneIn(3));
        this.leaver = new SimClient(cluster, LEAVER, false).withMqtt5(dice.pick(List.of(4, 16)));
        leaver.acknowledgeManually(job -> {});
        for (int i = dice.between(1, 2); i > 0; i--) {
            SimClient heir = new SimClient(cluster, "heir" + i, false);
            heirs.add(heir);
            reconnectors.add(new Reconnector(cluster, dice, heir));
        }
        // no other member gets a QoS 2 message that may have been sent [MQTT5-4.8.2-5]
        this.publisher = new JobPublisher(
                cluster,
                dice,
                TOPIC,
                hangs ? List.of(QoS.AT_LEAST_ONCE) : List.of(QoS.AT_LEAST_ONCE, QoS.EXACTLY_ONCE));
    }

    @Override
    public void start(long stepMillis) {
        if (end == End.EXPIRY) {
            // the backlog takes a second or two, so the session expires just before the fault or during it
            leaver.withSessionExpiry(stepMillis / 1000 + dice.between(1, 4));
        }
        for (SimClient member : Stream.concat(heirs.stream(), Stream.of(leaver)).toList()) {
            member.subscribe(FILTER, QoS.EXACTLY_ONCE);
            member.connect(dice.pick(cluster.nodes()));
            cluster.await(member.id() + " is subscribed", member::isQuiet);
        }
        heirs.forEach(SimClient::disconnect);
        if (!hangs) {
            leaver.disconnect();
        }
        cluster.scheduler().runFor(500);
        startMillis = cluster.scheduler().millis();
        publisher.fill(dice.between(20, 200));
        publisher.start();
    }

    @Override
    public Optional<SimNode> holder() {
        return cluster.nodes().stream()
                .filter(node -> sessionOn(node).isPresent())
                .findFirst();
    }

    private static Optional<Session> sessionOn(SimNode node) {
        return Optional.ofNullable(node.broker())
                .map(broker -> broker.registry().get(LEAVER));
    }

    @Override
    public void step() {
        cluster.note("the session of " + LEAVER + " ends by " + end);
        cluster.coverage().add(REACHED);
        reconnectors.stream().filter(each -> dice.oneIn(2)).forEach(Reconnector::start);
        publisher.publish(dice.below(5));
        switch (end) {
            case EXPIRY -> {}
            case CLEAN_START -> startClean();
            case DELETION -> delete();
            case EVICTION -> holder().ifPresent(GroupWorkload::evict);
            case UNSUBSCRIBE -> {
                if (leaver.isQuiet()) {
                    leaver.unsubscribe(FILTER);
                }
                cluster.scheduler().afterMillis(dice.between(1, 100), this::startClean);
            }
        }
    }

    private void startClean() {
        SimClient successor = new SimClient(cluster, LEAVER, true).withLatency(1000);
        successor.connect(dice.pick(cluster.nodes()));
        cluster.scheduler().afterMillis(1000, successor::close);
    }

    @SuppressWarnings("FutureReturnValueIgnored")
    private void delete() {
        SimNode node = dice.pick(cluster.nodes());
        if (node.isReady()) {
            node.onFramework(() -> node.broker().runtime().kick(LEAVER));
        }
    }

    private static void evict(SimNode node) {
        node.onFramework(() -> sessionOn(node).ifPresent(session -> {
            LogSwitch log = session.context().services().log();
            log.submit(Command.Terminated.eviction(log.node(), LEAVER, session.epoch()), ReplyHandler.NONE);
        }));
    }

    @Override
    public void stop() {
        stopMillis = cluster.scheduler().millis();
        publisher.stop();
        reconnectors.forEach(Reconnector::start);
    }

    @Override
    public Optional<String> unfinished() {
        if (holder().isPresent()) {
            // a fault has prevented the end
            stopMillis = cluster.scheduler().millis();
            delete();
        }
        return Stream.concat(heirs.stream(), Stream.of(publisher.client()))
                .filter(client -> !client.isQuiet())
                .findFirst()
                .map(client -> "stuck: " + client.describe())
                .or(() -> publisher
                        .acknowledged()
                        .filter(job -> heirs.stream()
                                .noneMatch(
                                        heir -> heir.hasReceived(job.message().text())))
                        .findFirst()
                        .map(job -> "lost with a member: after its " + end + ", no other member got "
                                + JobPublisher.describe(job)));
    }

    /** A hand-over that a fault has interrupted may give a job to a second member. One session still gets it once. */
    @Override
    public Optional<String> violation() {
        Set<String> sentOnce = publisher
                .acknowledged()
                .filter(job -> !job.isRetransmitted())
                .map(Publication::message)
                .map(SimClient.Published::text)
                .collect(Collectors.toSet());
        boolean isSteady = timeline.isSteady(startMillis, stopMillis + HANDOVER_MILLIS);
        Set<String> seen = new HashSet<>();
        return heirs.stream()
                .flatMap(heir -> heir.deliveries().stream()
                        .filter(job -> job.qos() == QoS.EXACTLY_ONCE && sentOnce.contains(job.text()))
                        .filter(job -> !seen.add(job.text() + (isSteady ? "" : heir.id()))))
                .findFirst()
                .map(job -> "duplicate from a member: '" + job.text() + "' was handed over twice");
    }
}

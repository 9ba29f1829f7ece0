package org.rmqtt.simulator;

import java.time.Duration;
import java.util.List;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.SimClient;
import org.rmqtt.simulator.world.SimCluster;
import org.rmqtt.simulator.world.SimNode;

/** With no key set, an MQTT 3 session and its messages outlast any absence. This ends a run, because all other sessions expire. */
final class AbsenceCheck {
    static final String REACHED = "[every key unset]";

    private static final String TOPIC = "absent";
    private static final Duration ABSENCE = Duration.ofDays(400);

    private AbsenceCheck() {}

    static void run(SimCluster cluster, RunCheck check, Dice dice) {
        cluster.coverage().add(REACHED);
        SimClient device = new SimClient(cluster, TOPIC, false);
        device.subscribe(TOPIC, QoS.AT_LEAST_ONCE);
        device.connect(dice.pick(cluster.nodes()));
        cluster.await("the device is subscribed", device::isQuiet);
        device.disconnect();
        JobPublisher publisher = new JobPublisher(cluster, dice, TOPIC, List.of(QoS.AT_LEAST_ONCE));
        publisher.fill(3);
        publisher.disconnect();

        // timers do not see the time pass, but a start does
        cluster.note("ABSENCE: all nodes are off for " + ABSENCE.toDays() + " days");
        cluster.nodes().forEach(SimNode::kill);
        cluster.nodes().forEach(node -> node.stepClock(ABSENCE.toMillis()));
        cluster.start();
        cluster.scheduler().runFor(RunCheck.POLL_MILLIS);

        new Reconnector(cluster, dice, device).start();
        cluster.await("the device has returned", device::isQuiet);
        if (!device.visits().getLast().isSessionPresent()) {
            RunCheck.fail("expired unasked: an MQTT 3 session has ended although no key is set");
        }
        check.await(() -> publisher
                .acknowledged()
                .filter(sent -> !device.hasReceived(sent.message().text()))
                .findFirst()
                .map(sent -> "expired unasked: the device never got " + JobPublisher.describe(sent)));
    }
}

package org.rmqtt.simulator.party;

import java.util.List;
import java.util.function.IntFunction;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.core.retain.RetainSettings;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.SimClient;

/** The scripts of a publisher and one subscriber. */
final class Subscribers {
    private static final String LIVE = "live/";
    private static final List<QoS> ACKNOWLEDGED = List.of(QoS.AT_LEAST_ONCE, QoS.AT_LEAST_ONCE, QoS.EXACTLY_ONCE);

    /** A DISCONNECT needs less than this to arrive, so that the next CONNECT does not take its connection over. */
    private static final int MIN_OFFLINE_MILLIS = 200;

    private Subscribers() {}

    static void stream(Testbed testbed) {
        QoS qos = QoS.of(testbed.dice.below(3));
        start(testbed, testbed.dice.oneIn(2), qos);
        testbed.publish(traffic(testbed, qos), topics(testbed.dice, LIVE), false);
    }

    static void reconnecting(Testbed testbed) {
        Dice dice = testbed.dice;
        QoS qos = dice.pick(ACKNOWLEDGED);
        SimClient subscriber = start(testbed, false, qos);
        Traffic traffic = traffic(testbed, qos);
        testbed.publish(traffic, topics(dice, LIVE), false);
        for (int i = dice.between(1, 3); i > 0; i--) {
            testbed.runFor(Magnitudes.between(dice, 1, 10_000));
            testbed.disconnect(subscriber, dice.oneIn(2));
            long offline = testbed.now();
            if (dice.oneIn(2)) {
                testbed.awaitAccepted();
            }
            testbed.runFor(Magnitudes.between(dice, MIN_OFFLINE_MILLIS, 20_000));
            testbed.pauseDeliveries(offline, testbed.now());
            testbed.connect(subscriber);
        }
    }

    static void retained(Testbed testbed) {
        Dice dice = testbed.dice;
        QoS qos = dice.pick(ACKNOWLEDGED);
        SimClient subscriber = start(testbed, dice.oneIn(2), qos);
        int subscriptions = dice.between(1, 3);
        Traffic states = traffic(testbed, qos);
        RetainSettings settings = new RetainSettings(
                dice.oneIn(2) ? 0 : (int) Magnitudes.limitAbove(dice, states.count()),
                RetainSettings.DEFAULT.maxPayloadBytes(),
                0);
        testbed.describe(settings + ", %d subscriptions".formatted(subscriptions));
        testbed.services().forEach(node -> node.retained().configure(settings));
        testbed.publish(states, i -> "state" + i % subscriptions + "/" + i, true);
        testbed.awaitAccepted();
        // a node that holds no replica may get a retained message after its PUBACK
        testbed.runFor(1000 + testbed.deployment.diskMillis(states.count(), (long) states.count() * states.bytes()));

        Traffic live = traffic(testbed, qos);
        live = live.withCount(Math.min(live.count(), Magnitudes.between(dice, 1, 1000)));
        int liveFrom = dice.below(subscriptions + 1);
        for (int i = 0; i <= subscriptions; i++) {
            if (i == liveFrom) {
                testbed.publish(live, topics(dice, LIVE), false);
            }
            if (i < subscriptions) {
                subscribe(testbed, subscriber, i + 1, "state" + i, qos);
                testbed.runFor(Magnitudes.between(dice, 1, 3000));
            }
        }
    }

    private static void subscribe(Testbed testbed, SimClient subscriber, int number, String level, QoS qos) {
        testbed.describe("%d ms: %s subscribes to %s/#".formatted(testbed.now(), subscriber.id(), level));
        testbed.ledger.messages().stream()
                .filter(message -> message.subscription().equals(level))
                .forEach(message -> message.subscribedMillis = testbed.now());
        subscriber.pipeline(new Subscribe(
                number, List.of(new Subscribe.Entry(level + "/#", SubscriptionOptions.of(qos))), PropertySet.NONE));
    }

    static void delayed(Testbed testbed) {
        Dice dice = testbed.dice;
        QoS qos = QoS.of(dice.below(3));
        start(testbed, dice.oneIn(2), qos);
        Traffic traffic = traffic(testbed, qos);
        int seconds = Magnitudes.between(dice, 1, testbed.deployment.nodes() == 1 ? 3600 : 90);
        int limit = (int) Magnitudes.limitAbove(dice, traffic.count());
        boolean isImmediate = !dice.oneIn(3);
        testbed.describe("delayed_publish_max = %d, delayed_publish_immediate = %b".formatted(limit, isImmediate));
        testbed.services().forEach(node -> node.delayed().configure(limit, isImmediate));
        testbed.publish(traffic, topics(dice, "$delayed/" + seconds + "/" + LIVE), false);
        testbed.awaitAccepted();
        testbed.runFor(1000L * seconds);
    }

    private static SimClient start(Testbed testbed, boolean isClean, QoS qos) {
        testbed.describe(isClean ? "clean session" : "persistent session");
        testbed.start();
        SimClient subscriber = testbed.consumer(isClean, LIVE + "#", qos);
        testbed.connect(subscriber);
        testbed.awaitQuiet(subscriber);
        return subscriber;
    }

    private static Traffic traffic(Testbed testbed, QoS qos) {
        return Traffic.draw(testbed.dice, testbed.deployment, testbed.consumerProfile, qos);
    }

    private static IntFunction<String> topics(Dice dice, String prefix) {
        int count = Magnitudes.between(dice, 1, 1000);
        return i -> prefix + i % count;
    }
}

package org.rmqtt.simulator.party;

import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.simulator.kernel.Dice;

/**
 * A series of equal messages.
 *
 * @param burst how many are published together
 * @param intervalMillis the time between two bursts
 */
record Traffic(int count, int bytes, QoS qos, int burst, int intervalMillis) {
    static final int HEADER_BYTES = 16;
    static final int MAX_MESSAGES = 5000;

    /** The text that identifies a message fits in this. */
    private static final int MIN_BYTES = 10;

    private static final int MAX_BYTES = 500_000;
    private static final int MIN_MESSAGES = 10;

    /** Draws a series, and shortens it to what a run with this consumer can afford. */
    static Traffic draw(Dice dice, Deployment deployment, ClientProfile consumer, QoS qos) {
        int bytes = drawBytes(dice);
        int count =
                Math.min(Magnitudes.between(dice, MIN_MESSAGES, MAX_MESSAGES), affordable(deployment, consumer, bytes));
        int burst = dice.oneIn(3) ? count : Magnitudes.between(dice, 1, count);
        int bursts = (count + burst - 1) / burst;
        return new Traffic(
                count,
                bytes,
                qos,
                burst,
                Magnitudes.between(dice, 1, Math.min(10_000, deployment.maxMillis() / bursts)));
    }

    static int drawBytes(Dice dice) {
        return Magnitudes.between(dice, MIN_BYTES, MAX_BYTES);
    }

    /** How many messages of a size fit in the budgets of a run. */
    static int affordable(Deployment deployment, ClientProfile consumer, int bytes) {
        double millis = consumer.serviceMillis(bytes)
                + (consumer.roundTripMillis() + deployment.commitMillis()) / consumer.receiveWindow()
                + 1000.0 * bytes / deployment.diskBytesPerSecond();
        return (int) Math.max(1, Math.min((double) deployment.maxBytes() / bytes, deployment.maxMillis() / millis));
    }

    Traffic withCount(int newCount) {
        return new Traffic(newCount, bytes, qos, burst, intervalMillis);
    }
}

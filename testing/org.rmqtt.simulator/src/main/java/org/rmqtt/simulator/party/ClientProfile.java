package org.rmqtt.simulator.party;

import java.time.Duration;
import java.util.List;
import org.rmqtt.simulator.kernel.Dice;
import org.rmqtt.simulator.world.Pace;
import org.rmqtt.simulator.world.SimClient;

/**
 * The settings and the speed of a client.
 *
 * @param receiveWindow how many unacknowledged messages the broker may send to it
 * @param publishWindow how many unacknowledged messages it sends
 * @param workMillis what it needs for each message that it receives
 */
record ClientProfile(
        boolean isMqtt5,
        int receiveWindow,
        int publishWindow,
        int keepAliveSeconds,
        int latencyMicros,
        int linkBytesPerSecond,
        int workMillis) {
    static final int NO_WINDOW = 65_535;

    private static final int FAST_LINK = Pace.UNLIMITED.bytesPerSecond();

    /** The default of {@code max_mqueue_len}. */
    private static final int MAX_QUEUED = Integer.MAX_VALUE;

    /** A simulated link with a limited bandwidth transmits at this interval. */
    private static final int LINK_STEP_MILLIS = 50;

    /** A client that only publishes. */
    static ClientProfile publisher(Dice dice, Deployment deployment) {
        return draw(dice, deployment, FAST_LINK, 0);
    }

    static ClientProfile consumer(Dice dice, Deployment deployment) {
        return draw(
                dice,
                deployment,
                dice.oneIn(5) ? Magnitudes.between(dice, 30_000, 10_000_000) : FAST_LINK,
                dice.oneIn(5) ? 0 : Magnitudes.between(dice, 1, 2000));
    }

    private static ClientProfile draw(Dice dice, Deployment deployment, int linkBytesPerSecond, int workMillis) {
        boolean isMqtt5 = dice.oneIn(2);
        int receiveMaximum = isMqtt5 && dice.oneIn(2) ? Magnitudes.between(dice, 1, 1000) : NO_WINDOW;
        int publishWindow = dice.oneIn(2) ? Magnitudes.between(dice, 1, 1000) : NO_WINDOW;
        return new ClientProfile(
                isMqtt5,
                Math.min(receiveMaximum, deployment.maxInflight()),
                // the broker's Receive Maximum
                Math.min(publishWindow, isMqtt5 ? deployment.maxInflight() : NO_WINDOW),
                dice.pick(List.of(0, 10, 60, 60, 600)),
                Magnitudes.between(dice, 100, 100_000),
                linkBytesPerSecond,
                workMillis);
    }

    void applyTo(SimClient client, Deployment deployment) {
        if (isMqtt5) {
            client.withMqtt5(receiveWindow);
        }
        client.withMaxInflight(deployment.maxInflight())
                .withRetryInterval(Duration.ofSeconds(deployment.retrySeconds()))
                .withMaxQueued(MAX_QUEUED)
                .withMessageExpiry(Duration.ZERO)
                .withPublishWindow(publishWindow)
                .withKeepAlive(keepAliveSeconds)
                .withLatency(latencyMicros)
                .setPace(new Pace(linkBytesPerSecond, workMillis));
    }

    double roundTripMillis() {
        return 2 * latencyMicros / 1000.0 + (linkBytesPerSecond == FAST_LINK ? 0 : LINK_STEP_MILLIS);
    }

    /** What it needs to download and process one message. */
    double serviceMillis(int bytes) {
        return workMillis + 1000.0 * (bytes + Traffic.HEADER_BYTES) / linkBytesPerSecond;
    }
}

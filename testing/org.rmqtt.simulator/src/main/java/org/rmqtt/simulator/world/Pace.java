package org.rmqtt.simulator.world;

import java.util.List;
import org.rmqtt.simulator.kernel.Dice;

/**
 * How fast a client takes what its broker sends.
 *
 * @param bytesPerSecond the bandwidth of its link; 0 while nothing gets through
 * @param workMillis how long it needs for a QoS 1 or 2 message, before it acknowledges it and reads the next packet
 */
public record Pace(int bytesPerSecond, int workMillis) {
    /** Only the latency delays packets. */
    public static final Pace UNLIMITED = new Pace(Integer.MAX_VALUE, 0);

    /** The client does not read its socket. */
    public static final Pace STALLED = new Pace(0, 0);

    /** A slow consumer or a slow link that makes progress several times within a timeout, but needs longer for a whole window. */
    public static Pace draw(Dice dice, int timeoutMillis) {
        return dice.oneIn(2)
                ? new Pace(UNLIMITED.bytesPerSecond, dice.between(timeoutMillis / 8, timeoutMillis / 4))
                : new Pace(dice.pick(List.of(1000, 4000, 16_000)), 0);
    }
}

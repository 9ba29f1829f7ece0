package org.rmqtt.simulator.world;

import java.util.List;
import org.rmqtt.core.cluster.peer.PeerSettings;
import org.rmqtt.simulator.kernel.Dice;

/**
 * The sizes at which a broker splits its work. With small ones, a short run reaches the code that otherwise needs gigabytes.
 *
 * @param segmentBytes the size at which the journal starts a new segment
 * @param frameItems the maximum number of items in a frame between nodes
 * @param windowFrames the maximum number of unacknowledged frames on a lane
 * @param batchDivisor by how much the core's batch limits are divided at most
 */
public record Limits(int segmentBytes, int frameItems, int windowFrames, int batchDivisor) {
    /** The limits of the product. */
    public static final Limits STANDARD =
            new Limits(64 << 20, PeerSettings.DEFAULT.batchSize(), PeerSettings.DEFAULT.windowFrames(), 1);

    /** Random limits, most of them far below the product's. */
    public static Limits draw(Dice dice) {
        return new Limits(
                dice.pick(List.of(16 << 10, 16 << 10, 16 << 10, 32 << 10, 64 << 10, STANDARD.segmentBytes)),
                dice.pick(List.of(2, 16, STANDARD.frameItems)),
                dice.pick(List.of(8, 32, STANDARD.windowFrames)),
                dice.pick(List.of(1, 64, 256, 256, 1024, 1024)));
    }

    /** Lowers one of the core's limits. The salt varies the ratios between them, so that each is the tightest in some runs. */
    int batchLimit(int standard, long salt) {
        int divisor = Math.max(1, batchDivisor >> (Dice.mix(salt + standard) & 3));
        return Math.max(1, standard / divisor);
    }
}

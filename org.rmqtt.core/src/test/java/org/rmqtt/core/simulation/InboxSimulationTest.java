package org.rmqtt.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.rmqtt.core.simulation.Promises.Broken;
import org.rmqtt.test.support.Seeds;

/**
 * Inboxes on two nodes, from a seed: nodes are killed, stand still, lag, lose their disk or all their power, links are cut and
 * lose what is under way, clients come back anywhere. Whatever happens, the promises of {@link Promises} hold. A failure prints
 * the seed, and the shortest history that can be made of it.
 */
class InboxSimulationTest {
    /** One history here takes as long as several of the state alone, which the property counts. */
    private static final double OF_ALL_SEEDS = 0.15;

    @Test
    void promisesHoldInEveryHistory() {
        long first = Seeds.first();
        int seeds = Math.max(1, (int) (Integer.getInteger("rmqtt.seeds", 200) * OF_ALL_SEEDS));
        for (long seed = first; seed < first + seeds; seed++) {
            History history = History.of(seed, History.STEPS, Set.of());
            Broken why = history.run();
            if (why != null) {
                fail("%s%nreplay with -Drmqtt.seed=%d -Drmqtt.simulation.seeds=1, in short:%n%s"
                        .formatted(why.getMessage(), seed, history.shrunk(why).story()));
            }
            assertThat(history.acknowledged()).as("all that was published").isEqualTo(World.MESSAGES);
        }
    }
}

package org.rmqtt.core.retain;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.core.retain.RetainedMessages.Outcome;
import org.rmqtt.core.retain.RetainedReplica.Copy;
import org.rmqtt.core.retain.RetainedReplica.Merged;
import org.rmqtt.topic.tree.TopicTrees;

/** Retained messages and the memory that they may take. */
class RetainedMemoryTest {
    private static final int PICTURE = 100_000;

    private final MemoryBudget budget = new MemoryBudget(SystemEnvironment.INSTANCE, 1 << 20);
    private final Counters counters = new Counters(SystemEnvironment.INSTANCE, 1);
    private final RetainedMessages retained =
            new RetainedMessages(SystemEnvironment.INSTANCE, budget, new TopicTrees());

    private static Message message(String topic, int bytes) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "camera", null, null);
        return new Message(
                topic,
                new byte[bytes],
                QoS.AT_LEAST_ONCE,
                true,
                MessageProperties.NONE,
                origin,
                System.currentTimeMillis());
    }

    @BeforeEach
    void count() {
        budget.notices().countIn(counters);
    }

    /** Keeps pictures on topics 0, 1 and so on until one is refused; how many were kept. */
    private int fill() {
        int kept = 0;
        while (retained.accept(message("picture/" + kept, PICTURE)) == Outcome.STORED) {
            kept++;
        }
        return kept;
    }

    @Test
    void aNewTopicIsRefusedWhenThereIsNoRoomAndAKnownOneIsReplaced() {
        int kept = fill();
        assertThat(kept).isEqualTo(7);
        assertThat(counters.sum(Counter.RETAINED_REFUSED_MEMORY)).isEqualTo(1);
        assertThat(retained.accept(message("picture/0", PICTURE))).isEqualTo(Outcome.STORED);
        assertThat(retained.accept(message("small", 100))).isEqualTo(Outcome.STORED);
        assertThat(retained.accept(message("picture/0", 0))).isEqualTo(Outcome.REMOVED);
        assertThat(retained.accept(message("picture/" + kept, PICTURE))).isEqualTo(Outcome.STORED);
    }

    @Test
    void aRefusedMessageLeavesTheOldValue() {
        fill();
        assertThat(retained.accept(message("picture/0", 3 * PICTURE))).isEqualTo(Outcome.REFUSED);
        assertThat(RetainedContent.select(retained, "picture/0", 0)).hasSize(1);
        assertThat(RetainedContent.select(retained, "picture/1", 0)).hasSize(1);
    }

    @Test
    void aCopyOfAnotherNodeIsAskedForAgainWhenThereIsRoom() {
        retained.replica().replicate(1);
        int kept = fill();
        Copy copy = new Copy("copy", message("copy", PICTURE), RetainedVersions.timeOf(System.currentTimeMillis()), 2);
        assertThat(retained.replica().merge(copy, false)).isEqualTo(Merged.REFUSED);
        retained.sweep(0);
        assertThat(retained.replica().merge(copy, false))
                .as("there is no room yet")
                .isEqualTo(Merged.KNOWN);
        for (int i = 0; i < kept; i++) {
            retained.accept(message("picture/" + i, 0));
        }
        retained.sweep(0);
        assertThat(retained.replica().merge(copy, false)).isEqualTo(Merged.TAKEN);
    }

    @Test
    void whatIsHeldIsGivenBack() {
        Random random = new Random(1);
        for (int i = 0; i < 5000; i++) {
            int size = random.nextInt(3) == 0 ? 0 : random.nextInt(PICTURE);
            retained.accept(message("topic/" + random.nextInt(50), size));
            assertThat(budget.held(Holder.RETAINED)).isBetween(0L, budget.limit());
        }
        for (int i = 0; i < 50; i++) {
            retained.accept(message("topic/" + i, 0));
        }
        assertThat(budget.used()).isZero();
    }
}

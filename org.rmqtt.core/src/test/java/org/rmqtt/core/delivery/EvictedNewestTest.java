package org.rmqtt.core.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.core.recovery.MemoryJournal;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedSlot;
import org.rmqtt.topic.tree.TopicTrees;

/** The newest retained message has to follow an older one, and is only on disk. */
class EvictedNewestTest {
    private static Message message(int number) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "p", null, null);
        return new Message(
                "r/" + number,
                new byte[10_000],
                QoS.AT_LEAST_ONCE,
                true,
                MessageProperties.NONE,
                origin,
                System.currentTimeMillis(),
                number);
    }

    @Test
    void itIsHandedOverToBeRead() {
        RetainedMessages retained = new RetainedMessages(
                SystemEnvironment.INSTANCE, new MemoryBudget(SystemEnvironment.INSTANCE, 30_000), new TopicTrees());
        retained.journal()
                .restore(new MemoryJournal(Runnable::run), retained.journal().recovery());
        List<RetainedSlot> toRead = new ArrayList<>();
        RetainedOrder order = new RetainedOrder(retained::current, toRead::add);
        Message older = message(1);
        Message newest = message(1).withNumber(2);
        retained.accept(newest);
        assertThat(retained.evicted()).isOne();

        order.delivered(newest);
        order.delivered(older);

        assertThat(order.takeNewest()).isEmpty();
        assertThat(toRead).containsExactly(retained.slot("r/1"));
    }
}

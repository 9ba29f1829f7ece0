package org.rmqtt.core.retain;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.topic.tree.TopicTrees;

class RetainedSlotTest {
    private final RetainedMessages messages = new RetainedMessages(
            SystemEnvironment.INSTANCE, new MemoryBudget(SystemEnvironment.INSTANCE, 1 << 30), new TopicTrees());

    private Message retain(String topic, int bytes) {
        Message message = new Message(
                topic,
                new byte[bytes],
                QoS.AT_MOST_ONCE,
                true,
                MessageProperties.NONE,
                new Origin(Origin.Kind.CUSTOM, 1, "c", null, null),
                0);
        messages.accept(message);
        return message;
    }

    @Test
    void aSlotFollowsItsTopic() {
        retain("a/b", 1);
        RetainedSlot slot = messages.slot("a/b");
        retain("a/b/splits/the/node", 1);
        Message replacement = retain("a/b", 2);
        assertThat(messages.currentIn(slot).cached()).isSameAs(replacement);

        retain("a/b", 0);
        assertThat(messages.currentIn(slot)).isNull();
        Message next = retain("a/b", 3);
        assertThat(messages.currentIn(slot).cached()).isSameAs(next);
    }

    @Test
    void aSlotIsEmptyWhileRetainingIsOff() {
        retain("a", 1);
        messages.setAvailable(false);
        assertThat(messages.currentIn(messages.slot("a"))).isNull();
    }
}

package org.rmqtt.core.retain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.topic.FilterIndex;
import org.rmqtt.api.topic.TopicIndex;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.loop.SystemEnvironment;
import org.rmqtt.test.support.Seeds;
import org.rmqtt.topic.tree.TopicTrees;

class RetainedReindexTest {
    private final Random random = new Random(Seeds.first());
    private final Set<String> expected = new TreeSet<>();
    private final RetainedMessages messages = new RetainedMessages(
            SystemEnvironment.INSTANCE, new MemoryBudget(SystemEnvironment.INSTANCE, 1 << 30), new TopicTrees());
    private boolean isInside;

    private void change() {
        String topic =
                random.nextInt(8) + "/" + random.nextInt(8) + (random.nextBoolean() ? "" : "/" + random.nextInt(8));
        int length = random.nextInt(3);
        messages.accept(new Message(
                topic,
                new byte[length],
                QoS.AT_MOST_ONCE,
                true,
                MessageProperties.NONE,
                new Origin(Origin.Kind.CUSTOM, 1, "c", null, null),
                0));
        if (length == 0) {
            expected.remove(topic);
        } else {
            expected.add(topic);
        }
    }

    /** Its index runs an action after each write. */
    private TopicIndexes afterEachPut(Runnable action) {
        return new TopicIndexes() {
            @Override
            public <V> FilterIndex<V> newFilterIndex() {
                throw new UnsupportedOperationException();
            }

            @Override
            @SuppressWarnings("unchecked")
            public <V> TopicIndex<V> newTopicIndex() {
                TopicIndex<V> real = new TopicTrees().newTopicIndex();
                return (TopicIndex<V>) Proxy.newProxyInstance(
                        getClass().getClassLoader(), new Class<?>[] {TopicIndex.class}, (proxy, method, arguments) -> {
                            Object result = method.invoke(real, arguments);
                            if (method.getName().equals("put") && !isInside) {
                                isInside = true;
                                action.run();
                                isInside = false;
                            }
                            return result;
                        });
            }
        };
    }

    private List<String> topics() {
        List<String> found = new ArrayList<>();
        messages.select("#", 0, slot -> found.add(slot.topic()));
        return found;
    }

    @Test
    void changesDuringARebuildReachTheNewIndex() {
        for (int i = 0; i < 500; i++) {
            change();
        }
        Set<String> before = Set.copyOf(expected);

        messages.reindex(afterEachPut(this::change));

        assertThat(expected).isNotEqualTo(before);
        assertThat(topics()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void aFailedRebuildLeavesTheOldIndexInUse() {
        for (int i = 0; i < 50; i++) {
            change();
        }

        assertThatThrownBy(() -> messages.reindex(afterEachPut(() -> {
                    throw new IllegalStateException("broken");
                })))
                .hasMessage("broken");
        change();

        assertThat(topics()).containsExactlyInAnyOrderElementsOf(expected);
    }
}

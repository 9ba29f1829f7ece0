package org.rmqtt.core.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.retain.RetainedSlot;

class RetainedOrderTest {
    private static final long NOW = 1000;

    private final Map<String, Message> retained = new HashMap<>();
    private final RetainedOrder order = new RetainedOrder(
            topic -> retained.containsKey(topic) ? new RetainedSlot(retained.get(topic)) : null, slot -> {
                throw new AssertionError("nothing is evicted");
            });
    private final List<String> delivered = new ArrayList<>();
    private long number;

    private Message message(String topic, String text, long createdMillis) {
        return new Message(
                topic,
                text.getBytes(),
                QoS.AT_LEAST_ONCE,
                true,
                MessageProperties.NONE,
                new Origin(Origin.Kind.CUSTOM, 1, "p", null, null),
                createdMillis,
                ++number);
    }

    private Message retain(String topic, String text) {
        Message message = message(topic, text, NOW);
        if (text.isEmpty()) {
            retained.remove(topic);
        } else {
            retained.put(topic, message);
        }
        return message;
    }

    private void deliver(Message message) {
        delivered.add(new String(message.payload()));
        order.delivered(message);
    }

    private void settle() {
        order.takeNewest().forEach(this::deliver);
    }

    @Test
    void theNewestFollowsAnOlderOneThatComesLater() {
        Message old = retain("t", "old");
        deliver(retain("t", "new"));
        deliver(old);
        settle();
        assertThat(delivered).containsExactly("new", "old", "new");
    }

    @Test
    void nothingFollowsWhenTheNewestIsStillToCome() {
        Message old = retain("t", "old");
        Message newest = retain("t", "new");
        deliver(old);
        settle();
        deliver(newest);
        settle();
        assertThat(delivered).containsExactly("old", "new");
    }

    @Test
    void aRemovalIsTheNewestToo() {
        Message old = retain("t", "old");
        deliver(retain("t", ""));
        deliver(old);
        settle();
        assertThat(delivered).containsExactly("", "old", "");
    }

    @Test
    void oneThatIsTooLargeToBeRetainedStaysTheLast() {
        deliver(retain("t", "kept"));
        deliver(message("t", "too large", NOW + 1));
        settle();
        assertThat(delivered).containsExactly("kept", "too large");
    }

    /** Messages of three publishers come in every order that keeps each publisher's own, with pauses anywhere. */
    @Test
    void theLastOneIsAlwaysTheOneThatIsRetained() {
        for (long seed = 0; seed < 2000; seed++) {
            Random random = new Random(seed);
            retained.clear();
            delivered.clear();
            List<Deque<Message>> ways = List.of(new ArrayDeque<>(), new ArrayDeque<>(), new ArrayDeque<>());
            for (int i = 0; i < 12; i++) {
                ways.get(random.nextInt(3)).add(retain("t", random.nextInt(6) == 0 ? "" : "v" + i));
                if (random.nextInt(3) == 0) {
                    come(ways, random);
                }
            }
            while (ways.stream().anyMatch(way -> !way.isEmpty())) {
                come(ways, random);
            }
            settle();
            Message last = retained.get("t");
            assertThat(delivered.get(delivered.size() - 1))
                    .as("seed %d: %s", seed, delivered)
                    .isEqualTo(last == null ? "" : new String(last.payload()));
        }
    }

    private void come(List<Deque<Message>> ways, Random random) {
        List<Deque<Message>> some = new ArrayList<>(ways);
        some.removeIf(Deque::isEmpty);
        Collections.shuffle(some, random);
        if (!some.isEmpty()) {
            deliver(some.get(0).poll());
        }
        if (random.nextBoolean()) {
            settle();
        }
    }
}

package org.rmqtt.core.delivery;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.retain.RetainedSlot;

/**
 * Lets the last message that clients get of a topic be the one that is retained. Messages of several publishers come to a
 * loop on several ways, so that an older one may come after the newest. It is delivered like every other one, since nothing
 * is lost and each publisher's order holds; then the newest follows it once more.
 *
 * <p>That is enough, because a message is retained before it is routed, and a copy from another node before the message
 * behind it in the same lane: when the newest of all comes to this loop, it is known to be that, and whatever comes later
 * is seen to be older. Confined to its loop; only messages with RETAIN come here.
 */
final class RetainedOrder {
    /** The newest message of so many topics is remembered, and of as many before: more than may be under way to a loop. */
    private static final int TOPICS = 16_384;

    private final Function<String, RetainedSlot> retained;
    private final Consumer<RetainedSlot> evicted;
    private final Set<String> overtaken = new LinkedHashSet<>();
    private Map<String, Newest> recent = new HashMap<>();
    private Map<String, Newest> before = new HashMap<>();

    /**
     * The newest message of a topic, which this loop has delivered.
     *
     * @param removal the message itself if it is the one that has removed what was retained, else null
     */
    private record Newest(long number, long createdMillis, Message removal) {}

    /** Asks what is retained for a topic; {@code evicted} gets a message that has to follow and must be read first. */
    RetainedOrder(Function<String, RetainedSlot> retained, Consumer<RetainedSlot> evicted) {
        this.retained = retained;
        this.evicted = evicted;
    }

    /** A message has been delivered on this loop. */
    void delivered(Message message) {
        String topic = message.topic();
        RetainedSlot current = retained.apply(topic);
        boolean removes = message.payload().length == 0;
        if (current == null ? removes : current.number() == message.number()) {
            remember(topic, new Newest(message.number(), message.createdMillis(), removes ? message : null));
            overtaken.remove(topic);
            return;
        }
        Newest newest = deliveredBefore(topic, current);
        // one that is younger was not retained, because it is too large or one too many
        if (newest != null && message.createdMillis() <= newest.createdMillis()) {
            overtaken.add(topic);
        }
    }

    /** Whether older messages were the last ones of their topics that this loop has delivered. */
    boolean isBroken() {
        return !overtaken.isEmpty();
    }

    private void remember(String topic, Newest newest) {
        if (recent.size() >= TOPICS) {
            before = recent;
            recent = new HashMap<>();
        }
        recent.put(topic, newest);
    }

    /** The newest message of a topic if this loop has delivered it; null if it is still to come. */
    private Newest deliveredBefore(String topic, RetainedSlot current) {
        Newest newest = recent.getOrDefault(topic, before.get(topic));
        if (newest == null) {
            return null;
        }
        return (current == null ? newest.removal() != null : newest.number() == current.number()) ? newest : null;
    }

    /** Takes out the messages that have to follow older ones. */
    List<Message> takeNewest() {
        List<Message> messages = new ArrayList<>();
        for (String topic : overtaken) {
            RetainedSlot current = retained.apply(topic);
            Newest newest = deliveredBefore(topic, current);
            if (newest == null) {
                continue;
            }
            Message message = current == null ? newest.removal() : current.cached();
            if (message == null) {
                evicted.accept(current);
            } else if (message.number() == newest.number()) {
                messages.add(message);
            }
        }
        overtaken.clear();
        return messages;
    }
}

package org.rmqtt.core.peer;

import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;

/**
 * The QoS 2 messages that have come to this node first as a repeat. The node where their publisher was before may only have stood still,
 * and bring them as new when it goes on; a clean session cannot tell that. Beyond the bound the oldest is forgotten. Thread-safe; every
 * QoS 2 message is looked up, without a lock.
 */
final class OfferedNumbers {
    static final int MAX = OutLane.MAX_ITEMS;

    private final Set<Long> numbers = ConcurrentHashMap.newKeySet();
    private final Queue<Long> oldestFirst = new ArrayDeque<>();
    private final Counters counters;

    OfferedNumbers(Counters counters) {
        this.counters = counters;
    }

    /** Notes a message that everybody here is about to get; false if that is so already. */
    synchronized boolean add(Message message) {
        if (message.qos() != QoS.EXACTLY_ONCE) {
            return true;
        }
        Long number = message.number();
        if (!numbers.add(number)) {
            return false;
        }
        oldestFirst.add(number);
        if (oldestFirst.size() > MAX) {
            numbers.remove(oldestFirst.poll());
            counters.add(Counter.REPEATS_FORGOTTEN);
        }
        return true;
    }

    boolean has(Message message) {
        return message.qos() == QoS.EXACTLY_ONCE && !numbers.isEmpty() && numbers.contains(message.number());
    }
}

package org.rmqtt.core.session;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.core.retain.RetainedMessages;
import org.rmqtt.core.retain.RetainedSlot;

/**
 * The retained messages of one new subscription on their way to the client. They are looked up once, and each is sent when
 * its turn comes if it is still the one that is retained. Only slots and numbers are kept. Confined to the session's loop.
 */
public final class RetainedReplay {
    private final RetainedMessages store;
    private final List<RetainedSlot> slots = new ArrayList<>();
    private long[] numbers = new long[1];
    private final QoS granted;
    private final int[] subscriptionIds;
    private int next;
    private boolean replaced;

    /** An empty replay for a subscription. */
    public RetainedReplay(RetainedMessages store, SubscriptionOptions options) {
        this(store, options.qos(), options.subscriptionId() == 0 ? null : new int[] {options.subscriptionId()});
    }

    /** What another node has not sent. */
    RetainedReplay(RetainedMessages store, SessionContent.Owed owed) {
        this(store, owed.qos(), owed.subscriptionIds());
        for (String topic : owed.topics()) {
            RetainedSlot slot = store.current(topic);
            if (slot != null) {
                add(slot);
            }
        }
    }

    private RetainedReplay(RetainedMessages store, QoS granted, int[] subscriptionIds) {
        this.store = store;
        this.granted = granted;
        this.subscriptionIds = subscriptionIds;
    }

    /** Appends the message that a slot has now. */
    public void add(RetainedSlot slot) {
        if (slots.size() == numbers.length) {
            numbers = Arrays.copyOf(numbers, 2 * numbers.length);
        }
        numbers[slots.size()] = slot.number();
        slots.add(slot);
    }

    /** The next message, which stays the next one until {@link #sent}; null when there is none. */
    RetainedDebt.Pending peek(long nowMillis) {
        for (; next < slots.size(); next++) {
            RetainedSlot slot = store.currentIn(slots.get(next));
            if (slot != null && slot.number() != numbers[next]) {
                replaced = true;
            } else if (slot != null && !slot.isExpired(nowMillis)) {
                slots.set(next, slot);
                return new RetainedDebt.Pending(slot, numbers[next], granted, subscriptionIds);
            }
        }
        return null;
    }

    /** The slots to read, beginning with that of {@link #peek}. */
    List<RetainedSlot> batch() {
        return RetainedMessages.batch(slots, next);
    }

    /** What is left of those that are still retained. */
    SessionContent.Owed left() {
        List<String> left = new ArrayList<>();
        for (int i = next; i < slots.size(); i++) {
            RetainedSlot slot = store.currentIn(slots.get(i));
            if (slot != null && slot.number() == numbers[i]) {
                left.add(slot.topic());
            }
        }
        return new SessionContent.Owed(left, granted, subscriptionIds);
    }

    /** The next message is on its way. */
    void sent() {
        next++;
    }

    /** Whether a message was left out because a newer one is retained, of which the client gets a live copy. */
    boolean hasReplaced() {
        return replaced;
    }

    /** How many messages are left. */
    public int remaining() {
        return slots.size() - next;
    }
}

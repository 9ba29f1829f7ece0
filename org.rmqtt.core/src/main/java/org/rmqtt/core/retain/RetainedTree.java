package org.rmqtt.core.retain;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.core.memory.Holder;
import org.rmqtt.core.memory.MemoryBudget;
import org.rmqtt.core.memory.Weight;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.core.topic.TopicTrie;

/** The retained messages by topic, counted and weighed. Reading never waits; writers take turns, which is up to the caller. */
final class RetainedTree {
    /** They are state and not a backlog: they may take four times as much as is free. */
    private static final int TIMES = 4;

    /** A place in the tree and what is known of the version. */
    private static final int PLACE = 200;

    private final TopicTrie<RetainedSlot> trie = new TopicTrie<>();
    private final AtomicInteger count = new AtomicInteger();
    private final Map<Tenant, Integer> tenantCounts = new ConcurrentHashMap<>();
    private final MemoryBudget budget;

    RetainedTree(MemoryBudget budget) {
        this.budget = budget;
    }

    /** The message of a topic, or null. */
    Message get(String topic) {
        RetainedSlot slot = slot(topic);
        return slot == null ? null : slot.message;
    }

    /** The slot of a topic, or null. */
    RetainedSlot slot(String topic) {
        return trie.get(topic);
    }

    int count() {
        return count.get();
    }

    int count(Tenant tenant) {
        return tenantCounts.getOrDefault(tenant, 0);
    }

    private void count(Message message, int change) {
        count.addAndGet(change);
        Tenant tenant = Tenant.of(DirectTopics.shown(message).topic());
        if (tenant != null) {
            tenantCounts.merge(tenant, change, (before, more) -> before + more == 0 ? null : before + more);
        }
    }

    /** Whether there is memory for a message; always if it is not larger than the one that it replaces. */
    boolean hasRoomFor(Message message) {
        if (budget.admits(budget.held(Holder.RETAINED), Weight.of(message) + PLACE, TIMES)) {
            return true;
        }
        Message old = get(message.topic());
        int more = Weight.of(message) - (old == null ? -PLACE : Weight.of(old));
        return more <= 0 || budget.admits(budget.held(Holder.RETAINED), more, TIMES);
    }

    /** Keeps a message in place of the one that there may be. */
    void put(Message message) {
        RetainedSlot slot = slot(message.topic());
        Message old = slot == null ? null : slot.message;
        if (slot == null) {
            trie.put(message.topic(), new RetainedSlot(message));
            count(message, 1);
        } else {
            slot.message = message;
        }
        budget.add(Holder.RETAINED, Weight.of(message) - (old == null ? -PLACE : Weight.of(old)));
    }

    /** Removes the message of a topic; false if there is none. */
    boolean remove(String topic) {
        RetainedSlot slot = slot(topic);
        if (slot == null) {
            return false;
        }
        Message old = slot.message;
        slot.message = null;
        trie.remove(topic);
        count(old, -1);
        budget.add(Holder.RETAINED, -PLACE - Weight.of(old));
        return true;
    }

    void forEach(Consumer<Message> action) {
        trie.forEach(slot -> {
            Message message = slot.message;
            if (message != null) {
                action.accept(message);
            }
        });
    }

    void select(String filter, BiConsumer<RetainedSlot, Message> visitor) {
        trie.select(filter, slot -> {
            Message message = slot.message;
            if (message != null) {
                visitor.accept(slot, message);
            }
            return true;
        });
    }
}

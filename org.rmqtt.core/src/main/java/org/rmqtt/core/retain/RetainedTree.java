package org.rmqtt.core.retain;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.tenant.Tenant;
import org.rmqtt.api.topic.TopicIndex;
import org.rmqtt.api.topic.TopicIndexes;
import org.rmqtt.core.limits.memory.Holder;
import org.rmqtt.core.limits.memory.MemoryBudget;
import org.rmqtt.core.topic.DirectTopics;

/** The index of retained messages by topic, charged to the memory budget. Reads take no lock; the caller serializes writes. */
final class RetainedTree {
    /** A slot, its topic without the characters, and its node in the trie. */
    private static final int ENTRY_BYTES = 192;

    private final Map<Tenant, RetainedUsage> tenants = new ConcurrentHashMap<>();
    private final MemoryBudget budget;
    private volatile TopicIndex<RetainedSlot> trie;

    /** The index that is being built, which gets every write too; null at other times. */
    private TopicIndex<RetainedSlot> successor;

    private volatile int count;
    private volatile long bytes;
    private volatile int expiring;

    RetainedTree(MemoryBudget budget, TopicIndexes indexes) {
        this.budget = budget;
        this.trie = indexes.newTopicIndex();
    }

    /** Copies the slots to an index of another service and swaps it in. Holds the lock of the writers for one slot at a time. */
    void reindex(TopicIndexes indexes, Object writeLock) {
        TopicIndex<RetainedSlot> next = indexes.newTopicIndex();
        synchronized (writeLock) {
            successor = next;
        }
        try {
            trie.forEach(slot -> {
                synchronized (writeLock) {
                    if (!slot.isRemoved()) {
                        next.put(slot.topic(), slot);
                    }
                }
            });
            synchronized (writeLock) {
                trie = next;
                successor = null;
            }
        } finally {
            synchronized (writeLock) {
                successor = null;
            }
        }
    }

    /** The heap that the index needs for a topic. */
    static int indexBytes(String topic) {
        return ENTRY_BYTES + topic.length();
    }

    /** The slot of a topic, or null. */
    RetainedSlot slot(String topic) {
        return trie.get(topic);
    }

    int count() {
        return count;
    }

    long bytes() {
        return bytes;
    }

    boolean hasExpiring() {
        return expiring > 0;
    }

    RetainedUsage usage(Tenant tenant) {
        return tenants.getOrDefault(tenant, RetainedUsage.NONE);
    }

    Map<Tenant, RetainedUsage> usages() {
        return Map.copyOf(tenants);
    }

    void add(RetainedSlot slot) {
        trie.put(slot.topic(), slot);
        if (successor != null) {
            successor.put(slot.topic(), slot);
        }
        budget.add(Holder.RETAINED, indexBytes(slot.topic()));
        expiring += expires(slot);
        account(slot, 1, slot.weight());
    }

    void replace(RetainedSlot slot, Message message) {
        int oldWeight = slot.weight();
        int oldExpires = expires(slot);
        slot.set(message);
        if (expires(slot) != oldExpires) {
            expiring += expires(slot) - oldExpires;
        }
        if (slot.weight() != oldWeight) {
            account(slot, 0, slot.weight() - oldWeight);
        }
    }

    void remove(RetainedSlot slot) {
        slot.remove();
        trie.remove(slot.topic());
        if (successor != null) {
            successor.remove(slot.topic());
        }
        budget.add(Holder.RETAINED, -indexBytes(slot.topic()));
        expiring -= expires(slot);
        account(slot, -1, -slot.weight());
    }

    private static int expires(RetainedSlot slot) {
        return slot.expiresMillis() == RetainedSlot.NEVER ? 0 : 1;
    }

    private void account(RetainedSlot slot, int moreMessages, long moreBytes) {
        count += moreMessages;
        bytes += moreBytes;
        Tenant tenant = Tenant.of(DirectTopics.shown(slot.topic()));
        if (tenant != null) {
            tenants.merge(tenant, new RetainedUsage(moreMessages, moreBytes), (before, more) -> {
                int messages = before.messages() + more.messages();
                return messages == 0 ? null : new RetainedUsage(messages, before.bytes() + more.bytes());
            });
        }
    }

    void forEach(Consumer<RetainedSlot> action) {
        trie.forEach(slot -> {
            if (!slot.isRemoved()) {
                action.accept(slot);
            }
        });
    }

    /** The slots that a test picks, in a list that does not change with the tree. */
    List<RetainedSlot> list(Predicate<RetainedSlot> which) {
        List<RetainedSlot> found = new ArrayList<>();
        forEach(slot -> {
            if (which.test(slot)) {
                found.add(slot);
            }
        });
        return found;
    }

    void select(String filter, Consumer<RetainedSlot> visitor) {
        trie.select(filter, slot -> {
            if (!slot.isRemoved()) {
                visitor.accept(slot);
            }
            return true;
        });
    }

    TopicIndex.Cursor<RetainedSlot> cursor(String filter) {
        return trie.cursor(filter);
    }
}

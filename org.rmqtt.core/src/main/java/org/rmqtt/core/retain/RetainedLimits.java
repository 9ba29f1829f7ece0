package org.rmqtt.core.retain;

import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.limits.memory.Weight;

/**
 * Decides whether a message fits the configured limits, the memory and the journal. Each check takes the slot that the message would
 * replace, and returns null if it fits. Guarded by the lock of {@link RetainedMessages}, except for the settings.
 */
final class RetainedLimits {
    private final RetainedTree trie;
    private final RetainedPayloads payloads;
    private volatile RetainSettings settings = RetainSettings.DEFAULT;

    RetainedLimits(RetainedTree trie, RetainedPayloads payloads) {
        this.trie = trie;
        this.payloads = payloads;
    }

    void configure(RetainSettings newSettings) {
        settings = newSettings;
    }

    long ttlSeconds() {
        return settings.ttlSeconds();
    }

    /** Checks a message that was published on this node. */
    @Nullable
    RetainRefusal refusalOf(Message message, @Nullable RetainedSlot old, boolean mayOverdraw) {
        RetainRefusal refusal = exceededSetting(message, old);
        return refusal == null ? lackOfSpace(message.topic(), Weight.of(message), old, mayOverdraw) : refusal;
    }

    /** Checks only the configured limits. */
    @Nullable
    RetainRefusal exceededSetting(Message message, @Nullable RetainedSlot old) {
        if (message.payload().length > settings.maxPayloadBytes()) {
            return RetainRefusal.PAYLOAD_SIZE;
        }
        return exceedsCount(old) ? RetainRefusal.COUNT : null;
    }

    private boolean exceedsCount(@Nullable RetainedSlot old) {
        int maxMessages = settings.maxMessages();
        return old == null && maxMessages > 0 && trie.count() >= maxMessages;
    }

    /** Checks everything but the payload size, which is left to the publisher's node. */
    @Nullable
    RetainRefusal refusalOf(String topic, int weight, @Nullable RetainedSlot old, boolean mayOverdraw) {
        return exceedsCount(old) ? RetainRefusal.COUNT : lackOfSpace(topic, weight, old, mayOverdraw);
    }

    /**
     * Checks a message of another node. One that its publisher awaits is exempt from the count: nodes with equal limits can each
     * admit a last message at the same time, and must still be replicas for each other.
     */
    @Nullable
    RetainRefusal refusalOfCopy(Message message, @Nullable RetainedSlot old, boolean isAwaited) {
        int weight = Weight.of(message);
        if (!isAwaited) {
            return refusalOf(message.topic(), weight, old, true);
        }
        RetainRefusal refusal = lackOfSpace(message.topic(), weight, old, true);
        return refusal == RetainRefusal.MEMORY && payloads.hasReserveFor(message.topic(), weight) ? null : refusal;
    }

    private @Nullable RetainRefusal lackOfSpace(
            String topic, int weight, @Nullable RetainedSlot old, boolean mayOverdraw) {
        if (!payloads.hasStorageFor(weight - (old == null ? 0 : old.weight()), mayOverdraw)) {
            return RetainRefusal.STORAGE;
        }
        return payloads.hasMemoryFor(topic, weight, old) ? null : RetainRefusal.MEMORY;
    }
}

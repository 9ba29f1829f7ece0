package org.rmqtt.core.retain;

import java.util.HashMap;
import java.util.Map;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.core.retain.RetainedVersions.Version;

/**
 * The retained messages of other nodes that this node could not store. Their versions count in its digests, so that they are not
 * sent again and again. Guarded by the lock of {@link RetainedMessages}.
 */
final class WithheldMessages {
    /** The versions of so many messages are remembered. Further ones keep the digests different. */
    private static final int MAX_MESSAGES = 20_000;

    private final RetainedVersions versions;
    private final Map<String, Long> expiryByTopic = new HashMap<>();
    private boolean lacksSpace;
    private boolean lacksStorage;

    WithheldMessages(RetainedVersions versions) {
        this.versions = versions;
    }

    void add(Message message, Version version, RetainRefusal refusal) {
        lacksSpace |= refusal != RetainRefusal.COUNT;
        lacksStorage |= refusal == RetainRefusal.STORAGE;
        if (!isFull() || contains(message.topic())) {
            versions.put(message.topic(), version);
            expiryByTopic.put(message.topic(), RetainedSlot.expiryOf(message));
        }
    }

    /** Removes a topic to which the caller gives another version. */
    void remove(String topic) {
        expiryByTopic.remove(topic);
    }

    /** Forgets the messages that are older than a hybrid time. */
    void removeBefore(long time) {
        versions.forgetIf((topic, version) -> version.time() < time && expiryByTopic.remove(topic) != null);
    }

    void removeExpired(long nowMillis) {
        expiryByTopic.entrySet().removeIf(entry -> {
            boolean isExpired = nowMillis >= entry.getValue();
            if (isExpired) {
                versions.forget(entry.getKey());
            }
            return isExpired;
        });
    }

    void clear() {
        lacksSpace = false;
        lacksStorage = false;
        expiryByTopic.keySet().forEach(versions::forget);
        expiryByTopic.clear();
    }

    boolean contains(String topic) {
        return expiryByTopic.containsKey(topic);
    }

    int size() {
        return expiryByTopic.size();
    }

    boolean isEmpty() {
        return expiryByTopic.isEmpty();
    }

    boolean isFull() {
        return size() >= MAX_MESSAGES;
    }

    /** Whether a message was refused for lack of memory or disk space since the last {@link #clear}. */
    boolean lacksSpace() {
        return lacksSpace;
    }

    /** The same for disk space alone. */
    boolean lacksStorage() {
        return lacksStorage;
    }
}

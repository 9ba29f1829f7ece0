package org.rmqtt.core.retain;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.jetbrains.annotations.Nullable;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.UserProperty;

/**
 * The hash by which two sites compare a retained message, and so part of the wire format of links. It leaves out what a link may change:
 * the topic, the QoS, the expiry and the Response Topic.
 */
final class ContentHash {
    private ContentHash() {}

    /** Never 0. */
    static long of(Message message) {
        MessageDigest digest = sha256();
        MessageProperties properties = message.properties();
        add(digest, message.payload());
        digest.update((byte) (properties.payloadIsUtf8() ? 1 : 0));
        add(digest, properties.contentType());
        add(digest, properties.correlationData());
        for (UserProperty property : properties.userProperties()) {
            add(digest, property.name());
            add(digest, property.value());
        }
        return ByteBuffer.wrap(digest.digest()).getLong() | 1;
    }

    private static void add(MessageDigest digest, @Nullable String text) {
        add(digest, text == null ? null : text.getBytes(UTF_8));
    }

    private static void add(MessageDigest digest, byte @Nullable [] bytes) {
        digest.update(ByteBuffer.allocate(Integer.BYTES)
                .putInt(bytes == null ? 0 : bytes.length)
                .array());
        if (bytes != null) {
            digest.update(bytes);
        }
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}

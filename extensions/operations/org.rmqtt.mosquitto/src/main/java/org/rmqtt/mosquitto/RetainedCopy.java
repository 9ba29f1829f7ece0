package org.rmqtt.mosquitto;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.session.storage.disk.JournalFiller;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.MessageProto;
import org.rmqtt.wire.OriginProto;
import org.rmqtt.wire.PropertiesProto;
import org.rmqtt.wire.UserPropertyProto;

/** Writes Mosquitto's retained messages into a new session journal, and compares their number with Mosquitto's own count. */
final class RetainedCopy {
    private static final String COUNT_TOPIC = "$SYS/broker/retained messages/count";

    private long copied;
    private long systemMessages;
    private long reported = -1;

    /** Leaves no journal behind if it fails, or finds no message. */
    RetainedCopy(RetainedReader reader, Path directory) throws IOException {
        try (JournalFiller journal = new JournalFiller(directory)) {
            reader.read("$SYS/#", message -> {
                systemMessages++;
                String text = message.payload().toString(UTF_8);
                if (message.variableHeader().topicName().equals(COUNT_TOPIC) && text.matches("\\d{1,18}")) {
                    reported = Long.parseLong(text);
                }
            });
            reader.read("#", message -> journal.add(++copied, record(message)));
            if (copied > 0) {
                journal.finish(copied);
            }
        }
    }

    long count() {
        return copied;
    }

    /** Mosquitto silently omits messages that the user may not read, or that overflow the queue. */
    Optional<String> doubt() {
        String advice = "; a complete copy needs a user who may read # and $SYS/#, and may need max_queued_messages 0";
        if (reported < 0) {
            return Optional.of("their number cannot be verified without " + COUNT_TOPIC + advice);
        }
        long expected = reported - systemMessages;
        return expected > copied ? Optional.of("Mosquitto last counted about " + expected + advice) : Optional.empty();
    }

    private static byte[] record(MqttPublishMessage message) {
        return KeptProto.newBuilder()
                .setRetained(MessageProto.newBuilder()
                        .setTopic(message.variableHeader().topicName())
                        .setPayload(ByteString.copyFrom(message.payload().nioBuffer()))
                        .setQos(message.fixedHeader().qosLevel().value())
                        .setRetain(true)
                        .setProperties(properties(message.variableHeader().properties()))
                        .setOrigin(OriginProto.newBuilder()
                                .setKind(Origin.Kind.ADMIN.ordinal())
                                .setNodeId(1)
                                .setClientId("rmqtt-import"))
                        .setCreatedMillis(System.currentTimeMillis())
                        .build()
                        .toByteString())
                .build()
                .toByteArray();
    }

    private static PropertiesProto properties(MqttProperties received) {
        PropertiesProto.Builder properties = PropertiesProto.newBuilder();
        for (MqttProperties.MqttProperty<?> property : received.listAll()) {
            Object value = property.value();
            switch (property.propertyId()) {
                case MqttProperties.PAYLOAD_FORMAT_INDICATOR -> properties.setPayloadIsUtf8(value.equals(1));
                case MqttProperties.PUBLICATION_EXPIRY_INTERVAL ->
                    properties.setExpiryPlusOne(Integer.toUnsignedLong((Integer) value) + 1);
                case MqttProperties.CONTENT_TYPE -> properties.setContentType((String) value);
                case MqttProperties.RESPONSE_TOPIC -> properties.setResponseTopic((String) value);
                case MqttProperties.CORRELATION_DATA ->
                    properties.setCorrelationData(ByteString.copyFrom((byte[]) value));
                case MqttProperties.USER_PROPERTY ->
                    ((MqttProperties.UserProperties) property)
                            .value()
                            .forEach(pair -> properties.addUser(UserPropertyProto.newBuilder()
                                    .setName(pair.key)
                                    .setValue(pair.value)));
                default -> {
                    // the others describe the delivery, not the message
                }
            }
        }
        return properties.build();
    }
}

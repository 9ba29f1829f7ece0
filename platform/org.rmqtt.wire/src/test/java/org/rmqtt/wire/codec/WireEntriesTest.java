package org.rmqtt.wire.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptEntryProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.KeptReceivedProto;
import org.rmqtt.wire.KeptReleasedProto;
import org.rmqtt.wire.MessageProto;

/** The generated code is the judge. */
class WireEntriesTest {
    private final Random random = new Random(1);

    /** Of any length as a varint, and often 0. */
    private long number() {
        return random.nextInt(4) == 0 ? 0 : random.nextLong() >>> random.nextInt(Long.SIZE);
    }

    private byte[] bytes() {
        byte[] bytes = new byte[random.nextInt(1 << random.nextInt(16))];
        random.nextBytes(bytes);
        return bytes;
    }

    private Message message() {
        MessageProperties properties = random.nextBoolean()
                ? MessageProperties.NONE
                : new MessageProperties(false, -1, random.nextBoolean() ? null : "text", null, null, List.of());
        Origin origin = new Origin(Origin.Kind.CUSTOM, number(), "c".repeat(random.nextInt(300)), null, null);
        return new Message(
                "ä/😀".repeat(1 + random.nextInt(40)),
                bytes(),
                QoS.of(random.nextInt(3)),
                random.nextBoolean(),
                properties,
                origin,
                number(),
                number());
    }

    private static ByteString generated(Message message) {
        MessageProto.Builder proto = MessageProto.newBuilder()
                .setTopic(message.topic())
                .setPayload(ByteString.copyFrom(message.payload()))
                .setQos(message.qos().value())
                .setRetain(message.retain())
                .setOrigin(WireMessages.encode(message.origin()))
                .setCreatedMillis(message.createdMillis())
                .setNumber(message.number());
        if (message.properties() != MessageProperties.NONE) {
            proto.setProperties(WireMessages.encode(message.properties()));
        }
        return proto.build().toByteString();
    }

    @Test
    void anEntryHasTheSameBytes() {
        for (int i = 0; i < 3000; i++) {
            Message message = random.nextInt(4) == 0 ? null : message();
            boolean hasIds = random.nextBoolean();
            String share = random.nextBoolean() ? null : "$share/g/t";
            KeptEntryProto entry = KeptEntryProto.newBuilder()
                    .setMessage(number())
                    .setFlags(random.nextInt(16))
                    .setPacketId(random.nextInt(65_536))
                    .addAllSubscriptionIds(hasIds ? List.of(1, 300) : List.of())
                    .setShare(share == null ? "" : share)
                    .setOrder(number())
                    .setContent(message == null ? ByteString.EMPTY : generated(message))
                    .build();

            assertThat(WireEntries.entry(
                            entry.getMessage(),
                            entry.getFlags(),
                            entry.getPacketId(),
                            hasIds ? new int[] {1, 300} : null,
                            share,
                            entry.getOrder(),
                            message))
                    .isEqualTo(KeptProto.newBuilder().setEntry(entry).build().toByteArray());
        }
    }

    @Test
    void aMessageIsReadAsItWasWrittenWhateverALaterReleaseAdds() throws Exception {
        ByteString later = UnknownFieldSet.newBuilder()
                .addField(15, UnknownFieldSet.Field.newBuilder().addVarint(7).build())
                .build()
                .toByteString();
        for (int i = 0; i < 3000; i++) {
            ByteString bytes = generated(message());

            assertThat(generated(WireMessages.decode(later.concat(bytes)))).isEqualTo(bytes);
        }
    }

    @Test
    void aMessageThatIsCutOffIsRefused() {
        ByteString bytes = generated(message().withNumber(1));

        assertThatThrownBy(() -> WireMessages.decode(bytes.substring(0, bytes.size() - 1)))
                .isInstanceOf(InvalidProtocolBufferException.class);
    }

    @Test
    void aRecordOfACopyHasTheSameBytes() {
        for (int i = 0; i < 3000; i++) {
            byte[] record = bytes();
            KeptCopyProto copy = KeptCopyProto.newBuilder()
                    .setInbox(number())
                    .setNumber(number())
                    .setSet(number())
                    .setRecord(ByteString.copyFrom(record))
                    .build();

            assertThat(WireEntries.copy(copy.getInbox(), copy.getNumber(), copy.getSet(), record))
                    .isEqualTo(KeptProto.newBuilder().setCopy(copy).build().toByteArray());
        }
    }

    @Test
    void aRetainedMessageHasTheSameBytes() {
        for (int i = 0; i < 1000; i++) {
            Message message = message();
            assertThat(WireEntries.retained(message, (long) i << 40, i, -i))
                    .isEqualTo(KeptProto.newBuilder()
                            .setRetained(generated(message))
                            .setRetainedVersionTime((long) i << 40)
                            .setRetainedVersionNode(i)
                            .setRetainedSeenWrite(-i)
                            .build()
                            .toByteArray());
        }
    }

    @Test
    void theRecordsOfQos2HaveTheSameBytes() {
        for (int i = 0; i < 1000; i++) {
            int packetId = 1 + random.nextInt(65_535);
            long number = number();
            long fingerprint = number();
            assertThat(WireEntries.received(packetId, number, fingerprint))
                    .isEqualTo(KeptProto.newBuilder()
                            .setReceived(KeptReceivedProto.newBuilder()
                                    .setPacketId(packetId)
                                    .setNumber(number)
                                    .setFingerprint(fingerprint))
                            .build()
                            .toByteArray());
            assertThat(WireEntries.released(packetId, number, packetId * 7L))
                    .isEqualTo(KeptProto.newBuilder()
                            .setReleased(KeptReleasedProto.newBuilder()
                                    .setPacketId(packetId)
                                    .setNumber(number)
                                    .setEntry(packetId * 7L))
                            .build()
                            .toByteArray());
        }
    }
}

package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.wire.KeptCopyProto;
import org.rmqtt.wire.KeptInheritedProto;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.codec.WireEntries;
import org.rmqtt.wire.codec.WireMessages;

class ScannedRecordTest {
    private static final byte[] ENTRY =
            WireEntries.entry(0, 1, 13, null, null, 15, TestInboxes.message(QoS.AT_LEAST_ONCE, 77));

    @ParameterizedTest
    @CsvSource({"AT_LEAST_ONCE, CUSTOM, a/b", "EXACTLY_ONCE, CUSTOM, 温度/😀", "AT_MOST_ONCE, LASTWILL, will"})
    void hasTheFieldsOfTheEntryAndTheHeaderOfItsMessage(QoS qos, Origin.Kind kind, String topic) {
        Origin origin = new Origin(kind, 1, "client", "user", "127.0.0.1:1");
        Message message = new Message(topic, new byte[300], qos, true, MessageProperties.NONE, origin, 1000, -77);
        byte[] inner = WireEntries.entry(0, 6, 65_535, new int[] {1, 300}, "$share/g/#", 1L << 40, message);

        ScannedRecord entry = ScannedRecord.parse(WireEntries.copy(21, 22, -23, inner));

        MessageHeader header = MessageHeader.of(message);
        assertThat(List.of(entry.inbox, entry.number, entry.set, entry.payloadLocation, entry.order))
                .containsExactly(21L, 22L, -23L, 0L, 1L << 40);
        assertThat(List.of(entry.flags, entry.packetId)).containsExactly(6, 65_535);
        assertThat(entry.isEntry).isTrue();
        assertThat(entry.share).isEqualTo("$share/g/#");
        assertThat(entry.contentBytes).isEqualTo(WireMessages.encode(message).size());
        assertThat(new MessageHeader(entry.messageNumber, 1000, topic.hashCode(), entry.isOnce, entry.size))
                .isEqualTo(header);
    }

    @Test
    void hasTheLocationOfASharedPayload() {
        byte[] inner = WireEntries.entry(99, 1, 13, null, null, 15, null);

        assertThat(ScannedRecord.parse(WireEntries.copy(0, 22, 23, inner)).payloadLocation)
                .isEqualTo(99);
    }

    @Test
    void hasTheOwnerOfAMarkAndTheBytesOfAnotherRecord() {
        byte[] released = WireEntries.released(1, 2, 3);

        ScannedRecord mark = ScannedRecord.parse(
                copy(KeptCopyProto.newBuilder().setSet(23).setOwnerInbox(-4).setOwnerSession(5)));
        ScannedRecord other = ScannedRecord.parse(WireEntries.copy(0, 22, 23, released));

        assertThat(List.of(mark.number, mark.set, mark.ownerInbox, mark.ownerSession))
                .containsExactly(0L, 23L, -4L, 5L);
        assertThat(other.isEntry).isFalse();
        assertThat(Arrays.copyOfRange(other.bytes, other.recordStart, other.recordEnd))
                .isEqualTo(released);
    }

    @Test
    void leavesLegacyEntriesAndListsToTheGeneratedParser() {
        assertThat(List.of(
                        ENTRY,
                        copy(KeptCopyProto.newBuilder().addAbsent(1)),
                        copy(KeptCopyProto.newBuilder().addDroppedEarlier(1)),
                        copy(KeptCopyProto.newBuilder().addInherited(KeptInheritedProto.getDefaultInstance()))))
                .allSatisfy(record -> assertThat(ScannedRecord.parse(record)).isNull());
    }

    private static byte[] copy(KeptCopyProto.Builder envelope) {
        return KeptProto.newBuilder().setCopy(envelope).build().toByteArray();
    }

    @Test
    void rejectsATruncatedRecord() {
        byte[] record = WireEntries.copy(0, 22, 23, ENTRY);

        for (int length = 0; length < record.length; length++) {
            assertThat(ScannedRecord.parse(Arrays.copyOf(record, length))).isNull();
        }
        for (int length = 1; length < ENTRY.length; length++) {
            assertThat(ScannedRecord.parse(WireEntries.copy(0, 22, 23, Arrays.copyOf(ENTRY, length))))
                    .isNull();
        }
    }
}

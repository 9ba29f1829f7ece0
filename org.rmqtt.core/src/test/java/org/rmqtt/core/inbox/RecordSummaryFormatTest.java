package org.rmqtt.core.inbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.journal.MessageHeader;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.wire.KeptProto;
import org.rmqtt.wire.codec.WireEntries;
import org.rmqtt.wire.codec.WireMessages;

class RecordSummaryFormatTest {
    @FormatSample(file = "segment-indexes/summaries.txt", writers = RecordSummary.class)
    void summaries(Sample sample) {
        Origin origin = new Origin(Origin.Kind.CUSTOM, 1, "client", null, null);
        Message message =
                new Message("a/b", new byte[300], QoS.EXACTLY_ONCE, false, MessageProperties.NONE, origin, 1000, 77);
        byte[] shared = KeptProto.newBuilder()
                .setMessage(WireMessages.encode(message))
                .build()
                .toByteArray();
        byte[] entry = WireEntries.copy(21, 22, 23, WireEntries.entry(0, 12, 13, null, null, 15, message));
        for (byte[] record : List.of(shared, entry)) {
            byte[] summary = RecordSummary.summarize(record).orElseThrow();
            sample.add("summary", summary);
            assertThat(RecordSummary.decode(summary).orElseThrow().header()).isEqualTo(MessageHeader.of(message));
        }
    }
}

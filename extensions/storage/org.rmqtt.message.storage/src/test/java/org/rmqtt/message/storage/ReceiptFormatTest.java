package org.rmqtt.message.storage;

import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.rmqtt.api.journal.Journal;
import org.rmqtt.api.journal.JournalRecord;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.test.support.format.Stub;
import org.rmqtt.wire.ReceiptProto;

class ReceiptFormatTest {
    interface CloseableJournal extends Journal, Closeable {}

    @FormatSample(
            file = "receipts/records.txt",
            writers = {Receipts.class, Archive.class})
    void records(Sample sample) throws IOException {
        Stub.Answer append = call -> {
            sample.add("journal record", ((JournalRecord) call[0]).bytes());
            return 1L;
        };
        Archive archive = new Archive(Stub.of(CloseableJournal.class, Map.of("append", append, "hasRoom", true)));
        archive.recover((record, message, groups) -> {});
        Receipts receipts = new Receipts(archive);
        for (String filter : List.of("a/#", "$share/group/b")) {
            receipts.end("client", "session", TopicFilter.parse(filter).orElseThrow(), 5);
        }
        for (ReceiptProto exported : receipts.export(number -> 1000 * number)) {
            archive.keep(exported);
        }

        Origin origin = new Origin(Origin.Kind.CUSTOM, 3, "client", null, null);
        Message message =
                new Message("b", new byte[] {9}, QoS.AT_LEAST_ONCE, false, MessageProperties.NONE, origin, 1000);
        archive.keep(message, List.of());
        archive.keep(message, List.of("$share/group/b"));
    }
}

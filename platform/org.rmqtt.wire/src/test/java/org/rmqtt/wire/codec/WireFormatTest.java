package org.rmqtt.wire.codec;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.api.packet.Will;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.wire.FilterProto;

class WireFormatTest {
    private static final MessageProperties PROPERTIES = new MessageProperties(
            true, 60, "text/plain", "reply", new byte[] {1, 2}, List.of(new UserProperty("name", "value")));
    private static final Message MESSAGE = message(Origin.Kind.CUSTOM, PROPERTIES);

    private static Message message(Origin.Kind kind, MessageProperties properties) {
        Origin origin = new Origin(kind, 3, "client", "user", "192.0.2.1:4000");
        return new Message("a/b", "payload".getBytes(UTF_8), QoS.EXACTLY_ONCE, true, properties, origin, 1000, 77);
    }

    @FormatSample(file = "commands/messages.txt", writers = WireMessages.class)
    void messages(Sample sample) throws IOException {
        sample.add("message", WireMessages.encode(MESSAGE).toByteArray());
        assertThat(WireMessages.decode(WireMessages.encode(MESSAGE)))
                .usingRecursiveComparison()
                .isEqualTo(MESSAGE);
        sample.add(
                "no properties",
                WireMessages.encode(message(Origin.Kind.CUSTOM, MessageProperties.NONE))
                        .toByteArray());
        for (Origin.Kind kind : Origin.Kind.values()) {
            Origin origin = new Origin(kind, 3, "client", null, null);
            sample.add("origin " + kind, WireMessages.encode(origin).toByteArray());
            assertThat(WireMessages.decode(WireMessages.encode(origin))).isEqualTo(origin);
        }
        Will will = new Will("will", new byte[] {9}, QoS.AT_LEAST_ONCE, true, 5, PROPERTIES);
        sample.add("will", WireMessages.encode(will).toByteArray());
        assertThat(WireMessages.decode(WireMessages.encode(will)))
                .usingRecursiveComparison()
                .isEqualTo(will);
    }

    @FormatSample(file = "commands/filters.txt", writers = WireMessages.class)
    void filters(Sample sample) {
        TopicFilter shared = TopicFilter.parse("$share/group/a/+").orElseThrow();
        addFilter(sample, "no local", shared, new SubscriptionOptions(QoS.AT_LEAST_ONCE, true, false, 1, 300));
        addFilter(sample, "retain as published", shared, new SubscriptionOptions(QoS.EXACTLY_ONCE, false, true, 2, 0));
        TopicFilter verbatim = new TopicFilter("$limit/2/a", TopicFilter.Kind.PLAIN, null, 0, "$limit/2/a");
        addFilter(sample, "verbatim", verbatim, SubscriptionOptions.of(QoS.AT_MOST_ONCE));
    }

    private static void addFilter(Sample sample, String label, TopicFilter filter, SubscriptionOptions options) {
        FilterProto proto = WireMessages.encode(filter, options);
        sample.add(label, proto.toByteArray());
        assertThat(WireMessages.filter(proto)).contains(filter);
        assertThat(WireMessages.options(proto)).isEqualTo(options);
    }

    @FormatSample(file = "journal-records/entries.txt", writers = WireEntries.class)
    void journalRecords(Sample sample) {
        byte[] entry = WireEntries.entry(11, 12, 13, new int[] {14, 300}, "$share/group/a", 15, null);
        sample.add("entry", entry);
        sample.add("entry with content", WireEntries.entry(0, 12, 0, null, null, 15, MESSAGE));
        sample.add("replica", WireEntries.copy(21, 22, 23, entry));
        sample.add("retained", WireEntries.retained(MESSAGE, 31, 32));
        sample.add("received", WireEntries.received(41, 42, 43));
        sample.add("released", WireEntries.released(51, 52, 53));
    }
}

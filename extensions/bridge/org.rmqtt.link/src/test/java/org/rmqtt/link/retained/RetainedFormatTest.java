package org.rmqtt.link.retained;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.link.WriteStamp;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.api.mqtt.UserProperty;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.Sample;

class RetainedFormatTest {
    private static final List<Frame> FRAMES = List.of(
            new Frame.Query(1, List.of("a/#", "ü"), List.of("a/b/+"), 16, BitSet.valueOf(new byte[] {5, 1})),
            new Frame.Summary(2, 3, List.of(4L, -5L)),
            new Frame.Entries(6, true, Map.of("a/b", 7L)),
            new Frame.Changed(),
            new Frame.Ping(8),
            new Frame.Pong(9, 10, "control"),
            new Frame.Causality());

    private final ModelSite site = new ModelSite(() -> 1_000_000);

    @FormatSample(file = "bridge-queues/link-retained.txt", writers = Frame.class)
    void retained(Sample sample) {
        for (Frame frame : FRAMES) {
            sample.add(frame.getClass().getSimpleName(), frame.encode());
            assertThat(Frame.decode(frame.encode())).contains(frame);
        }
        site.publish(
                "a/b",
                "value",
                new MessageProperties(true, 60, "text", "reply", new byte[] {1}, List.of(new UserProperty("k", "v"))));
        Digests digests = new Digests();
        site.listHashed("#", entry -> true, entry -> digests.add(entry.topic(), Digests.hashOf(entry)));
        digests.add("a/deleted", Digests.DELETED);
        sample.add("digests", digests.fold(4).toString());

        Message original = site.store.slot("a/b").cached();
        Message repair = Repairs.of(original, 1, 1_000_000);
        sample.add("origin of a queued repair", repair.origin().toString());
        Message gone = Repairs.empty("a/b", WriteStamp.Kind.GONE, 0, 1, 1_000_000);
        for (Message sent : List.of(
                outgoing(original, 5),
                outgoing(repair, 5),
                outgoing(gone, 0),
                Stamps.voided(repair),
                Stamps.outgoing(original, "a/b", "$link/a", site, 5, true))) {
            sample.add("properties", sent.properties().userProperties().toString());
        }
    }

    private Message outgoing(Message message, long offsetMillis) {
        return Stamps.outgoing(message, message.topic(), "$link/a", site, offsetMillis, false);
    }

    @Test
    void aStampKeepsTheIdsOfItsWrites() {
        WriteStamp stamp = new WriteStamp(WriteStamp.Kind.LIVE, QoS.EXACTLY_ONCE, -5, -1, Long.MIN_VALUE);
        assertThat(WriteStamp.parse(stamp.text())).isEqualTo(stamp);
    }

    @Test
    void aTruncatedOrUnknownFrameIsIgnored() {
        for (Frame frame : FRAMES) {
            byte[] bytes = frame.encode();
            for (int length = 0; length < bytes.length; length++) {
                assertThat(Frame.decode(Arrays.copyOf(bytes, length))).isEmpty();
            }
        }
        assertThat(Frame.decode("?".getBytes(UTF_8))).isEmpty();
        assertThat(Frame.decode(new Frame.Query(1, List.of(), List.of(), 1 << 30, new BitSet()).encode()))
                .isEmpty();
    }

    @Test
    void aClientNeitherForgesAStampNorLosesItsProperty() {
        MessageProperties own = new MessageProperties(
                false, -1, null, null, null, List.of(new UserProperty(WriteStamp.PROPERTY, "G10")));
        Message event = new Message("t", new byte[1], QoS.AT_MOST_ONCE, false, own, ModelSite.CLIENT, 5);
        assertThat(Stamps.incoming(outgoing(event, 0), 0)).isEqualTo(event);

        Message state = new Message("t", new byte[1], QoS.AT_MOST_ONCE, true, own, ModelSite.CLIENT, 5);
        Message arrived = Stamps.incoming(outgoing(state, 0), 0);
        assertThat(WriteStamp.of(arrived).orElseThrow().isRepair()).isFalse();
        assertThat(WriteStamp.removeFrom(arrived)).isEqualTo(state);
    }

    @Test
    void eachTopicIsScannedOnceHoweverTheFiltersOverlap() {
        List<String> filters = List.of("#", "a", "a/#", "a/+", "+/b", "a/b", "a/b/#", "$s/+", "$s/b", "/+", "+");
        for (int subset = 0; subset < 1 << filters.size(); subset++) {
            Set<String> chosen = Set.copyOf(BitSet.valueOf(new long[] {subset}).stream()
                    .mapToObj(filters::get)
                    .toList());
            List<String> scanned = Scan.disjoint(chosen);
            for (String topic : List.of("a", "a/b", "a/c", "a/b/c", "c/b", "$s/b", "$s", "/b")) {
                boolean isWanted = chosen.stream().anyMatch(filter -> Topics.matches(filter, topic));
                assertThat(scanned.stream()
                                .filter(filter -> Topics.matches(filter, topic))
                                .count())
                        .as("%s in %s", topic, chosen)
                        .isBetween(isWanted ? 1L : 0L, 1L);
            }
        }
    }

    @Test
    void theOffsetIsZeroWithinTheErrorAndFollowsAStepOfEitherClock() {
        long second = 1_000_000_000;
        ServerClock clock = new ServerClock();
        clock.measured(0, 5_000_300, second);
        assertThat(clock.offsetMillis(5_001_000, second)).isZero();
        assertThat(clock.offsetMillis(2000, 2 * second)).isEqualTo(4_999_800);
        clock.measured(2 * second, 9_000_000, 4 * second);
        assertThat(clock.offsetMillis(3000, 3 * second)).isEqualTo(8_997_000);
    }
}

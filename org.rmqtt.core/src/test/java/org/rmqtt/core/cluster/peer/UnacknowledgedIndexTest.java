package org.rmqtt.core.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.api.mqtt.Topics;
import org.rmqtt.core.topic.DirectTopics;
import org.rmqtt.wire.PickProto;

class UnacknowledgedIndexTest {
    private static final Origin ORIGIN = new Origin(Origin.Kind.CUSTOM, 1, "publisher", null, null);

    private static Message message(String topic) {
        return new Message(topic, new byte[0], QoS.AT_LEAST_ONCE, false, MessageProperties.NONE, ORIGIN, 0);
    }

    private static Outgoing published(String topic) {
        return new Outgoing(null, 5, message(topic), null, null, true, null, null);
    }

    /** All topics or filters of up to three levels. */
    private static List<String> paths(String... levels) {
        List<String> paths = new ArrayList<>(List.of(levels));
        for (int i = 0; i < levels.length * (levels.length + 1); i++) {
            for (String level : levels) {
                paths.add(paths.get(i) + "/" + level);
            }
        }
        paths.remove("");
        return paths;
    }

    @Test
    void everyMessageThatFollowsAClientIsACandidate() {
        List<Outgoing> items = Stream.concat(
                        paths("a", "a0", "a.", "", "$a").stream(), Stream.of(DirectTopics.of("pump", "a")))
                .map(UnacknowledgedIndexTest::published)
                .toList();
        UnacknowledgedIndex<Outgoing> index = UnacknowledgedIndex.of(items);

        for (String filter : paths("a", "a0", "", "+", "#")) {
            if (TopicFilter.parse(filter).isPresent()) {
                assertThat(index.candidates("pump", List.of("a./a", filter)))
                        .as(filter)
                        .containsSubsequence(items.stream()
                                .filter(item -> DirectTopics.is(item.message().topic())
                                        || Topics.matches(filter, item.message().topic()))
                                .toList());
            }
        }
    }

    @Test
    void theMessagesOfOtherDevicesAreNotInspected() {
        PickProto pick = PickProto.newBuilder().setClientId("pump").build();
        List<Outgoing> own = List.of(
                published("device/7/open"),
                new Outgoing(null, 5, message("jobs"), pick, null, true, null, null),
                new Outgoing(null, 5, message("earlier"), null, null, true, "pump", null),
                published("commands/7"));
        Stream<Outgoing> others = IntStream.range(10, 1000)
                .boxed()
                .flatMap(i -> Stream.of(published("device/" + i + "/open"), published("commands/" + i)));
        UnacknowledgedIndex<Outgoing> index =
                UnacknowledgedIndex.of(Stream.concat(others, own.stream()).toList());

        assertThat(index.candidates("pump", List.of("commands/7", "device/7/#")))
                .isEqualTo(own);
    }

    @ParameterizedTest
    @ValueSource(strings = {"+/+/%d", "+/commands/%d/#", "site%d/+/+"})
    void aFleetCostsAboutOneComparisonPerSessionWhereverItsWildcardsAre(String filter) {
        int devices = 1000;
        List<Outgoing> items = IntStream.range(0, devices)
                .mapToObj(i -> published("site" + i + "/commands/" + i))
                .toList();
        UnacknowledgedIndex<Outgoing> index = UnacknowledgedIndex.of(items);
        for (int i = 0; i < devices; i++) {
            assertThat(index.candidates("pump" + i, List.of(filter.formatted(i), "+/+", "+/firmware/#")))
                    .containsExactly(items.get(i));
        }
        assertThat(index.comparisons()).isEqualTo(2L * devices);
    }

    @Test
    void levelsBeyondTheIndexedOnesAreComparedToo() {
        List<Outgoing> items = List.of(published("a/".repeat(20) + "x"), published("a/".repeat(20) + "y"));
        assertThat(UnacknowledgedIndex.of(items).candidates("pump", List.of("+/".repeat(20) + "y")))
                .containsExactly(items.get(1));
    }
}

package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;

/** A session gets a QoS 2 message or a will once, although several nodes route it. */
class DuplicatesTest extends ScriptedScenario {
    @BeforeEach
    void startCluster() {
        start(3);
    }

    private Message once(String text, long number) {
        return message(text, QoS.EXACTLY_ONCE, Origin.Kind.CUSTOM, number);
    }

    private Message will(String text, long number) {
        return message(text, QoS.AT_LEAST_ONCE, Origin.Kind.LASTWILL, number);
    }

    private void repeat(long node, Message message) {
        repeat(node, message, List.of());
        propagate();
    }

    private void offlineMember(String client, long node, String filter) {
        subscribers(List.of(client), node, filter, QoS.AT_LEAST_ONCE);
        disconnect(List.of(client));
    }

    private void loseNode1() {
        isolate(1);
        declareDown(incarnation(1));
    }

    /** The publisher's first node was paused after it had read the message and before it routed it. */
    @Test
    void aQoS2MessageThatComesAfterItsRepeatIsLeftOut() {
        cluster.nodes().forEach(node -> cleanSubscriber("clean" + node.id(), node.id(), "t"));
        repeat(1, once("m", 77));
        route(3, once("m", 77));
        route(3, once("next", 78));
        cluster.nodes().forEach(node -> expectAt("clean" + node.id(), node.id(), "m", "next"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aQoS2MessageThatIsRepeatedTwiceComesOnce(long again) {
        cluster.nodes().forEach(node -> cleanSubscriber("clean" + node.id(), node.id(), "t"));
        repeat(1, once("m", 77));
        repeat(again, once("m", 77));
        cluster.nodes().forEach(node -> expectAt("clean" + node.id(), node.id(), "m"));
    }

    @Test
    void aWillThatADeadNodeHadSentIsNotDeliveredAgain() {
        cleanSubscriber("two", 2, "t");
        cleanSubscriber("three", 3, "t");
        route(1, will("will", 77));
        loseNode1();
        route(2, will("will", 77));
        expectAt("two", 2, "will");
        expectAt("three", 3, "will");
    }

    @Test
    void aWillThatADeadNodeHadSentToSomeReachesTheOthers() {
        cleanSubscriber("two", 2, "t");
        cleanSubscriber("three", 3, "t");
        mute(1, 3);
        route(1, will("will", 77));
        loseNode1();
        route(2, will("will", 77));
        route(2, will("another", 78));
        expectAt("two", 2, "will", "another");
        expectAt("three", 3, "will", "another");
    }

    @Test
    void aSharedGroupGetsAWillOnceThoughAnotherNodeSendsItAgain() {
        offlineMember("two", 2, "$share/g/t");
        offlineMember("three", 3, "$share/g/t");
        offlineMember("alone", 3, "$share/h/t");
        List<Message> wills = LongStream.range(70, 80)
                .mapToObj(number -> will("will " + number, number))
                .toList();
        wills.forEach(will -> route(1, will));
        loseNode1();
        wills.forEach(will -> route(2, will));

        List<String> two = receive("two", 2);
        List<String> three = receive("three", 3);
        assertThat(two).isNotEmpty();
        assertThat(three).isNotEmpty();
        assertThat(Stream.concat(two.stream(), three.stream())).hasSize(10).doesNotHaveDuplicates();
        assertThat(receive("alone", 3)).hasSize(10).doesNotHaveDuplicates();
        route(2, will("another", 90));
        expectAt("alone", 3, "another");
    }
}

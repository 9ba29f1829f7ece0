package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.state.Command;

/** A session gets a QoS 2 message or a will once, although several nodes route it. */
class DuplicatesTest {
    private final TestCluster nodes = new TestCluster(3);

    private static Message once(String text, long number) {
        return TestCluster.message(text, QoS.EXACTLY_ONCE, Origin.Kind.CUSTOM, number);
    }

    private static Message will(String text, long number) {
        return TestCluster.message(text, QoS.AT_LEAST_ONCE, Origin.Kind.LASTWILL, number);
    }

    private void publish(long node, Message message) {
        nodes.node(node).publish(message);
        nodes.hop();
    }

    private void repeat(long node, Message message) {
        nodes.node(node).repeat(message, List.of());
        nodes.hop();
    }

    /** All nodes must agree on who is online, and a node sees its own sessions without a connection as offline. */
    private void offlineMember(String client, long node, String filter) {
        nodes.apply(nodes.claim(client, node));
        nodes.subscribe(client, filter, QoS.AT_LEAST_ONCE);
        nodes.disconnect(client);
    }

    private void loseNode1() {
        nodes.kill(1);
        nodes.apply(new Command.NodeDown(nodes.ref(1), 2));
    }

    /** The publisher's first node was paused after it had read the message and before it routed it. */
    @Test
    void aQoS2MessageThatComesAfterItsRepeatIsLeftOut() {
        nodes.all().forEach(node -> nodes.connectClean("clean" + node.id, node.id, "t"));
        repeat(1, once("m", 77));
        publish(3, once("m", 77));
        publish(3, once("next", 78));
        nodes.all().forEach(node -> nodes.awaitHeld("clean" + node.id, node.id, "m", "next"));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2})
    void aQoS2MessageThatIsRepeatedTwiceComesOnce(long again) {
        nodes.all().forEach(node -> nodes.connectClean("clean" + node.id, node.id, "t"));
        repeat(1, once("m", 77));
        repeat(again, once("m", 77));
        nodes.all().forEach(node -> nodes.awaitHeld("clean" + node.id, node.id, "m"));
    }

    @Test
    void aWillThatADeadNodeHadSentIsNotDeliveredAgain() {
        nodes.connectClean("two", 2, "t");
        nodes.connectClean("three", 3, "t");
        publish(1, will("will", 77));
        loseNode1();
        publish(2, will("will", 77));
        nodes.awaitHeld("two", 2, "will");
        nodes.awaitHeld("three", 3, "will");
    }

    @Test
    void aWillThatADeadNodeHadSentToSomeReachesTheOthers() {
        nodes.connectClean("two", 2, "t");
        nodes.connectClean("three", 3, "t");
        nodes.net().mute(1, 3);
        publish(1, will("will", 77));
        loseNode1();
        publish(2, will("will", 77));
        publish(2, will("another", 78));
        nodes.awaitHeld("two", 2, "will", "another");
        nodes.awaitHeld("three", 3, "will", "another");
    }

    @Test
    void aSharedGroupGetsAWillOnceThoughAnotherNodeSendsItAgain() {
        offlineMember("two", 2, "$share/g/t");
        offlineMember("three", 3, "$share/g/t");
        offlineMember("alone", 3, "$share/h/t");
        List<Message> wills = LongStream.range(70, 80)
                .mapToObj(number -> will("will " + number, number))
                .toList();
        wills.forEach(will -> publish(1, will));
        loseNode1();
        wills.forEach(will -> publish(2, will));

        List<String> two = nodes.node(2).take("two");
        List<String> three = nodes.node(3).take("three");
        assertThat(two).isNotEmpty();
        assertThat(three).isNotEmpty();
        assertThat(Stream.concat(two.stream(), three.stream())).hasSize(10).doesNotHaveDuplicates();
        assertThat(nodes.node(3).take("alone")).hasSize(10).doesNotHaveDuplicates();
        publish(2, will("another", 90));
        nodes.awaitHeld("alone", 3, "another");
    }
}

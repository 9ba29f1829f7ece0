package org.rmqtt.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.state.Command;

/** What members of a shared group have not got, when they or their nodes are gone; a publisher is on node 1. */
class SharedMembersTest {
    private final TestCluster nodes = new TestCluster(3);

    private void join(String client, long node) {
        join(client, node, QoS.AT_LEAST_ONCE);
    }

    private void join(String client, long node, QoS qos) {
        nodes.apply(nodes.claim(client, node));
        nodes.subscribe(client, "$share/g/t", qos);
    }

    @Test
    void whenAnOperatorEndsASessionTheMemberAtAnotherNodeGetsThem() {
        join("first", 2);
        nodes.route("1");
        nodes.route("2");
        join("second", 3);
        nodes.node(1).terminate("first");
        nodes.awaitHeld("second", 3, "1", "2");
    }

    @Test
    void theyAreOfTheGroupThoughTheSessionHasMoved() {
        join("first", 2);
        nodes.route("1");
        nodes.route("2");
        nodes.apply(nodes.claim("first", 3));
        nodes.until("it has moved", () -> !nodes.node(3).isAwaited("first"));
        join("second", 1);
        nodes.node(1).terminate("first");
        nodes.awaitHeld("second", 1, "1", "2");
    }

    @Test
    void aRepeatOfAQoS2MessageGoesToTheSameMember() {
        List<String> members = TestCluster.CLIENTS.subList(0, 4);
        members.forEach(client -> join(client, 1 + members.indexOf(client) % 3, QoS.EXACTLY_ONCE));
        members.forEach(client -> nodes.until(client + " has its session", () -> {
            long owner = nodes.owner(client);
            return !nodes.node(owner).isAwaited(client);
        }));
        nodes.hop();
        for (int i = 1; i <= 20; i++) {
            Message message = once(i);
            List<SharedPick> picked = nodes.node(1).pick(message);
            nodes.hop();
            nodes.node(2).repeat(message, picked);
        }
        nodes.hop();
        List<String> all = new ArrayList<>();
        nodes.until("all have come", () -> {
            members.forEach(client -> all.addAll(nodes.node(nodes.owner(client)).take(client)));
            return all.size() >= 20;
        });
        assertThat(all)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, 20).mapToObj(Integer::toString).toList());
    }

    private static Message once(int number) {
        return TestCluster.message(
                "" + number, QoS.EXACTLY_ONCE, Origin.Kind.CUSTOM, 77L << MessageNumbers.ROW_BITS | number);
    }

    private void awaitSession(String client) {
        nodes.until(client + " has its session", () -> !nodes.node(nodes.owner(client))
                .isAwaited(client));
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false", "3, true"})
    void whatComesToANodeThatStandsStillFollowsItsMember(long last, boolean readsFirst) {
        join("first", 3, QoS.EXACTLY_ONCE);
        awaitSession("first");
        nodes.hop();
        nodes.net().pause(3);
        CompletableFuture<Void> early = nodes.node(1).publish(once(1));
        nodes.apply(nodes.claim("first", 2));
        awaitSession("first");
        CompletableFuture<Void> late = nodes.node(1).publish(once(2));
        nodes.until("the second message is taken", late::isDone);
        if (last != 2) {
            nodes.apply(nodes.claim("first", last));
        }
        nodes.net().resume(3, readsFirst);
        awaitSession("first");
        nodes.until("the first message is taken", early::isDone);
        nodes.hop();
        assertThat(nodes.node(last).take("first")).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void whatANodeHoldsThatHasNotGotTheSessionFollowsItsMember() {
        join("first", 3, QoS.EXACTLY_ONCE);
        awaitSession("first");
        nodes.hop();
        List<Long> copies = List.copyOf(nodes.client("first").inbox().copies());
        long other = 6 - copies.get(0) - copies.get(1);
        nodes.net().place(other).unreachable.addAll(copies);
        nodes.apply(nodes.claim("first", other));
        CompletableFuture<Void> taken = nodes.node(copies.get(0)).publish(once(1));
        nodes.hop();
        assertThat(nodes.node(other).isAwaited("first")).isTrue();
        nodes.apply(nodes.claim("first", copies.get(1)));
        nodes.net().place(other).unreachable.clear();
        awaitSession("first");
        nodes.until("the message is taken", taken::isDone);
        nodes.hop();
        assertThat(nodes.node(copies.get(1)).take("first")).containsExactly("1");
    }

    @Test
    void aMessageThatWasResentToItsMemberIsNotResentWhenTheOldNodeFails() {
        join("first", 3);
        awaitSession("first");
        nodes.hop();
        nodes.net().pause(3);
        nodes.node(1).publish(TestCluster.message("1", QoS.AT_LEAST_ONCE, Origin.Kind.CUSTOM, 1));
        nodes.hop();
        nodes.apply(nodes.claim("first", 2));
        awaitSession("first");
        nodes.hop();
        assertThat(nodes.node(2).take("first")).containsExactly("1");

        join("second", 1);
        assertThat(nodes.node(1).terminate("first")).isTrue();
        nodes.settle();
        Command.NodeDown down = new Command.NodeDown(nodes.ref(3), 2);
        nodes.kill(3);
        nodes.apply(down);
        nodes.route("2");

        nodes.awaitHeld("second", 1, "2");
    }

    @Test
    void aRepeatByTheGroupTakesNothingFromAnotherSubscription() {
        join("first", 1, QoS.EXACTLY_ONCE);
        awaitSession("first");
        List<SharedPick> picked = nodes.node(1).pick(once(1));
        nodes.node(1).repeat(once(1), picked);
        nodes.hop();
        nodes.subscribe("first", "t", QoS.EXACTLY_ONCE);
        nodes.node(1).pick(once(1));
        nodes.hop();
        assertThat(nodes.node(1).take("first")).containsExactly("1", "1");
    }

    @Test
    void whenANodeDiesAMemberAtAnotherOneGetsThem() {
        nodes.connectClean("first", 2, "$share/g/t");
        nodes.route("1");
        nodes.route("2");
        join("second", 3);
        Command.NodeDown down = new Command.NodeDown(nodes.ref(2), 2);
        nodes.kill(2);
        nodes.apply(down);
        nodes.awaitHeld("second", 3, "1", "2");
    }
}

package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.delivery.MessageNumbers;
import org.rmqtt.core.delivery.SharedPick;

/** What becomes of the messages of a shared group when a member or its node is gone. The publisher is on node 1. */
class SharedMembersTest extends ScriptedScenario {
    @BeforeEach
    void startCluster() {
        start(3);
    }

    private void member(String client, long node) {
        member(client, node, QoS.AT_LEAST_ONCE);
    }

    private void member(String client, long node, QoS qos) {
        subscribers(List.of(client), node, "$share/g/t", qos);
    }

    @Test
    void whenAnOperatorEndsASessionTheMemberAtAnotherNodeGetsThem() {
        member("first", 2);
        route("1");
        route("2");
        member("second", 3);
        await(runtime(1).kick("first"));
        expectAt("second", 3, "1", "2");
    }

    @Test
    void theyAreOfTheGroupThoughTheSessionHasMoved() {
        member("first", 2);
        route("1");
        route("2");
        move("first", 3);
        until("it has moved", () -> !isRecovering("first", 3));
        member("second", 1);
        await(runtime(1).kick("first"));
        expectAt("second", 1, "1", "2");
    }

    @Test
    void aRepeatOfAQoS2MessageGoesToTheSameMember() {
        List<String> members = CLIENTS.subList(0, 4);
        members.forEach(client -> member(client, 1 + members.indexOf(client) % 3, QoS.EXACTLY_ONCE));
        propagate();
        for (int i = 1; i <= 20; i++) {
            Message message = once(i);
            List<SharedPick> picked = pick(1, message);
            propagate();
            repeat(2, message, picked);
        }
        propagate();
        List<String> all = new ArrayList<>();
        poll("all have arrived", () -> {
            members.forEach(client -> all.addAll(receive(client, owner(client))));
            return all.size() >= 20;
        });
        assertThat(all)
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, 20).mapToObj(Integer::toString).toList());
    }

    private Message once(int number) {
        return message("" + number, QoS.EXACTLY_ONCE, Origin.Kind.CUSTOM, 77L << MessageNumbers.ROW_BITS | number);
    }

    @ParameterizedTest
    @CsvSource({"1, true", "2, false", "3, true"})
    void whatComesToANodeThatStandsStillFollowsItsMember(long last, boolean readsFirst) {
        member("first", 3, QoS.EXACTLY_ONCE);
        awaitSession("first");
        propagate();
        Runnable resume = cluster.node(3).pause();
        CompletableFuture<Void> early = submit(1, once(1));
        move("first", 2);
        awaitSession("first");
        CompletableFuture<Void> late = submit(1, once(2));
        until("the second message is accepted", late::isDone);
        if (last == 1) {
            move("first", 1);
        } else if (last == 3) {
            beginMove("first", 3);
        }
        // the node reads its sockets or applies the log first
        cluster.node(3).applier().setStalled(readsFirst);
        setStalled(3, !readsFirst);
        resume.run();
        propagate();
        cluster.node(3).applier().setStalled(false);
        setStalled(3, false);
        until("the client has moved", () -> owner("first") == last);
        awaitSession("first");
        until("the first message is accepted", early::isDone);
        propagate();
        assertThat(receive("first", last)).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void whatANodeHoldsThatHasNotGotTheSessionFollowsItsMember() {
        member("first", 3, QoS.EXACTLY_ONCE);
        awaitSession("first");
        propagate();
        List<Long> copies = List.copyOf(state("first").inbox().copies());
        long other = 6 - copies.get(0) - copies.get(1);
        copies.forEach(replica -> mute(other, replica));
        move("first", other);
        CompletableFuture<Void> taken = submit(copies.get(0), once(1));
        propagate();
        assertThat(isRecovering("first", other)).isTrue();
        move("first", copies.get(1));
        copies.forEach(replica -> unmute(other, replica));
        awaitSession("first");
        until("the message is accepted", taken::isDone);
        propagate();
        assertThat(receive("first", copies.get(1))).containsExactly("1");
    }

    @Test
    void aMessageThatWasResentToItsMemberIsNotResentWhenTheOldNodeFails() {
        member("first", 3);
        awaitSession("first");
        propagate();
        cluster.node(3).pause();
        route(1, message("1", QoS.AT_LEAST_ONCE, Origin.Kind.CUSTOM, 1));
        move("first", 2);
        awaitSession("first");
        propagate();
        assertThat(receive("first", 2)).containsExactly("1");

        member("second", 1);
        assertThat(await(runtime(1).kick("first"))).isTrue();
        propagate();
        isolate(3);
        declareDown(incarnation(3));
        route("2");

        expectAt("second", 1, "2");
    }

    @Test
    void aRepeatByTheGroupTakesNothingFromAnotherSubscription() {
        member("first", 1, QoS.EXACTLY_ONCE);
        awaitSession("first");
        List<SharedPick> picked = pick(1, once(1));
        repeat(1, once(1), picked);
        propagate();
        client("first").subscribe("t", QoS.EXACTLY_ONCE);
        until(
                "the subscription is committed",
                () -> state("first").subscriptions().size() == 2);
        propagate();
        pick(1, once(1));
        propagate();
        assertThat(receive("first", 1)).containsExactly("1", "1");
    }

    @Test
    void whenANodeDiesAMemberAtAnotherOneGetsThem() {
        cleanSubscriber("first", 2, "$share/g/t");
        route("1");
        route("2");
        member("second", 3);
        isolate(2);
        declareDown(incarnation(2));
        expectAt("second", 3, "1", "2");
    }
}

package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.state.BrokerState;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;

/** What sessions receive that are adopted by a node, and by another one when that fails too. */
class AdoptionTest extends ScriptedScenario {
    @BeforeEach
    void startCluster() {
        start(3);
    }

    /** Commits claims for all clients that a node had submitted just before it failed. */
    private void commitClaims(NodeRef node) {
        for (String client : CLIENTS) {
            cluster.log()
                    .append(new Command.Claim(
                            node, client, Long.MAX_VALUE, false, BrokerState.NEVER_EXPIRES, null, 100, now()));
        }
        propagate();
    }

    /** Node 1 routes a message right after it has applied {@code NodeDown}, before its loops are told. */
    private void routeWhenDown(NodeRef down, String text) {
        setStalled(1, true);
        var unused = submit(1, message(text));
        commitDown(down);
        awaitApplied(1);
        setStalled(1, false);
        propagate();
    }

    @Test
    void whatADeadNodeHasNotAcknowledgedKeepsItsOrderWhenItsAdopterIsDeadToo() {
        subscribers(CLIENTS, 2);
        subscriber("stays", 3);
        NodeRef adopter = incarnation(3);
        NodeRef owner = incarnation(2);
        isolate(2);
        route("1");
        isolate(3);
        route("2");
        declareDown(owner);
        List<String> adopted = ownedBy(3);
        assertThat(adopted).isNotEmpty();
        route("3");
        declareDown(adopter);
        route("4");
        // node 3 has the last replica of some
        reconnect(3);
        CLIENTS.forEach(client -> expectAt(client, 1, "1", "2", "3", "4"));
    }

    @Test
    void whatWasForOthersOnADeadNodeIsNotForASessionThatCameThereLater() {
        subscribers(CLIENTS, 1);
        subscriber("stays", 3);
        mute(1, 3);
        route("1");
        CLIENTS.forEach(client -> expectAt(client, 1, "1"));
        move(CLIENTS, 3);
        isolate(3);
        route("2");
        declareDown(incarnation(3));
        assertThat(ownedBy(1)).isNotEmpty().allSatisfy(client -> expectAt(client, 1, "2"));
        assertThat(ownedBy(2)).isNotEmpty().allSatisfy(client -> expectAt(client, 2, "2"));
    }

    @Test
    void aSessionThatItsNewOwnerDidNotLiveToGetComesBackBeforeWhatWasMeantForThat() {
        subscribers(CLIENTS, 1);
        route("1");
        NodeRef newOwner = incarnation(3);
        isolate(3);
        commitClaims(newOwner);
        route("2");
        routeWhenDown(newOwner, "3");
        assertThat(ownedBy(1)).isNotEmpty().allSatisfy(client -> expectAt(client, 1, "1", "2", "3"));
    }

    @Test
    void whatWasForTheFirstOwnerComesBeforeWhatWasForTheSecondWhenBothAreDead() {
        subscribers(CLIENTS, 2);
        NodeRef first = incarnation(2);
        NodeRef second = incarnation(3);
        isolate(2);
        route("1");
        move(CLIENTS, 3);
        isolate(3);
        route("2");
        declareDown(first);
        route("3");
        declareDown(second);
        route("4");
        // node 3 has the last replica of some
        reconnect(3);
        CLIENTS.forEach(client -> expectAt(client, 1, "1", "2", "3", "4"));
    }

    @Test
    void aSessionThatItsNewOwnerDidNotLiveToGetComesToItsAdopterBeforeWhatWasMeantForThat() {
        subscribers(CLIENTS, 1);
        route("1");
        NodeRef newOwner = incarnation(3);
        isolate(3);
        commitClaims(newOwner);
        route("2");
        routeWhenDown(newOwner, "3");
        assertThat(ownedBy(2)).isNotEmpty().allSatisfy(client -> expectAt(client, 2, "1", "2", "3"));
    }

    @Test
    void aSessionThatItsNewOwnerHasGotIsNotWaitedForWhenThatDies() {
        subscribers(CLIENTS, 1);
        move(CLIENTS, 3);
        route("1");
        CLIENTS.forEach(client -> expectAt(client, 3, "1"));
        NodeRef newOwner = incarnation(3);
        isolate(3);
        declareDown(newOwner);
        route("2");
        assertThat(ownedBy(2)).isNotEmpty().allSatisfy(client -> expectAt(client, 2, "2"));
    }

    @Test
    void anAdopterIsNotKeptWaitingByAnAnswerThatWasThereBeforeItsLoopKnewOfTheQuestion() {
        subscribers(CLIENTS, 1);
        move(CLIENTS, 3);
        route("1");
        CLIENTS.forEach(client -> expectAt(client, 3, "1"));
        NodeRef newOwner = incarnation(3);
        isolate(3);
        // node 2 applies the command after node 1 has answered, and its loops learn of it later still
        cluster.node(2).applier().setStalled(true);
        declareDown(newOwner);
        setStalled(2, true);
        cluster.node(2).applier().setStalled(false);
        awaitApplied(2);
        setStalled(2, false);
        route("2");
        assertThat(ownedBy(2)).isNotEmpty().allSatisfy(client -> expectAt(client, 2, "2"));
    }

    @Test
    void aPublisherWhoseLoopIsTheFirstToSeeADeathLosesNothing() {
        subscribers(CLIENTS, 3);
        NodeRef owner = incarnation(3);
        isolate(3);
        route("1");
        move(CLIENTS, 1);
        routeWhenDown(owner, "2");
        CLIENTS.forEach(client -> expectAt(client, 1, "1", "2"));
    }

    @Test
    void aClientThatComesBackBeforeItsFirstOwnerIsDeclaredDownIsNotWaitedForForEver() {
        subscribers(CLIENTS, 3);
        NodeRef owner = incarnation(3);
        isolate(3);
        route("1");
        for (long node : List.of(1L, 2L, 1L)) {
            move(CLIENTS, node);
        }
        declareDown(owner);
        route("2");
        CLIENTS.forEach(client -> expectAt(client, 1, "1", "2"));
    }

    @Test
    void newMessagesGetOtherPacketIdentifiersThanTheClientsMayHoldFromADeadNode() {
        subscribers(CLIENTS, 3);
        isolate(3);
        declareDown(incarnation(3));
        route("1");
        CLIENTS.forEach(client -> expectAt(client, owner(client), "1"));
        Set<Integer> first = CLIENTS.stream()
                .map(id -> client(id).deliveries().get(0).packetId())
                .collect(Collectors.toSet());
        // of 20 numbers below 65,536 more than two are equal once in millions of runs
        assertThat(first).hasSizeGreaterThan(17).doesNotContain(1);
    }
}

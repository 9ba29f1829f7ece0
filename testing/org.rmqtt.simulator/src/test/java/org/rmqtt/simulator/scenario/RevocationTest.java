package org.rmqtt.simulator.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.core.broker.BrokerAccess;
import org.rmqtt.simulator.world.SimClient;

/** New rules take a subscription or a will from a client, and its session then leaves the process that has applied them. */
class RevocationTest extends AccessScenario {
    private static final int DELAY_SECONDS = 20;

    private SimClient watcher;

    /** The only node restarts, a Raft node fails, and a broadcast node stays to hand its sessions over. */
    private void loseFirstNode(Topology topology) {
        if (topology == Topology.SINGLE) {
            restartFirstNode();
        } else if (topology == Topology.RAFT) {
            cluster.node(1).kill();
            until("node 1 is down", () -> incarnation(1) == null);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aRevokedReaderGetsOnlyItsOtherMessages(Topology topology) {
        start(topology);
        SimClient bob = client("bob", "bob", false);
        connect(bob, 1);
        subscribe(bob, "news/#", QoS.AT_LEAST_ONCE);
        subscribe(bob, "wages/#", QoS.AT_LEAST_ONCE);
        bob.disconnect();
        deny("bob", "wages/");
        SimClient sender = clean("sender", 1);
        List<String> news = IntStream.range(0, 8).mapToObj(i -> "news " + i).toList();
        for (String text : news) {
            publish(sender, "news/today", text);
            publish(sender, "wages/all", "wage");
        }
        bob.acknowledgeManually(_ -> {});
        assertThat(connect(bob, 1)).isTrue();
        settle();
        bob.disconnect();
        settle();

        loseFirstNode(topology);

        SimClient again = client("bob", "bob", false);
        assertThat(connect(again, otherNode)).isTrue();
        expect(again, news.toArray(String[]::new));
        assertThat(BrokerAccess.hasNotes(broker(otherNode), "bob")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theJobsOfARevokedMemberSurviveACrashOnTheirWayToAnotherOne(boolean isInFlight) {
        start(Topology.SINGLE);
        SimClient first = client("bob", "bob", false);
        first.acknowledgeManually(_ -> {});
        connect(first, 1);
        subscribe(first, "$share/g/wages/#", QoS.AT_LEAST_ONCE);
        if (isInFlight) {
            publish(clean("sender", 1), "wages/all", "wage");
            expect(first, "wage");
        }
        first.disconnect();
        settle();
        if (!isInFlight) {
            publish(clean("sender", 1), "wages/all", "wage");
        }
        SimClient bob = client("bob", "bob", false).withLatency(100);
        SimClient ada = client("ada", "ada", false);
        connect(ada, 1);
        subscribe(ada, "$share/g/wages/#", QoS.AT_LEAST_ONCE);
        ada.disconnect();
        deny("bob", "wages/");
        connect(bob, 1);
        cluster.scheduler().runFor(80);

        restartFirstNode();

        connect(bob, 1);
        connect(ada, 1);
        expect(ada, "wage");
        assertThat(bob.received()).isEmpty();
    }

    private void watchWills() {
        watcher = persistent("watcher", otherNode);
        subscribe(watcher, "will/#", QoS.EXACTLY_ONCE);
    }

    private SimClient connectWithWill(String user, boolean isClean, int delaySeconds) {
        SimClient client =
                client(user, user, isClean).withWill(QoS.EXACTLY_ONCE).withWillDelay(delaySeconds);
        connect(client, 1);
        return client;
    }

    private void expectOnlyTheWillOf(SimClient client) {
        if (!watcher.isConnected()) {
            connect(watcher, otherNode);
        }
        cluster.scheduler().runFor(1000L * DELAY_SECONDS);
        expect(watcher, client.willText(0));
    }

    @ParameterizedTest
    @EnumSource
    void aDeniedWillIsNotPublishedAtATakeover(Topology topology) {
        start(topology);
        watchWills();
        SimClient ada = connectWithWill("ada", false, 0);
        connectWithWill("bob", false, 0);
        deny("bob", "will/");

        connect(client("bob", "bob", false), otherNode);
        connect(client("ada", "ada", false), otherNode);

        expectOnlyTheWillOf(ada);
    }

    @ParameterizedTest
    @CsvSource({"SINGLE, true, 0", "SINGLE, false, 5", "RAFT, true, 0", "RAFT, false, 5"})
    void aDeniedWillIsNotPublishedAfterACrash(Topology topology, boolean isClean, int delaySeconds) {
        start(topology);
        watchWills();
        SimClient ada = connectWithWill("ada", isClean, delaySeconds);
        SimClient bob = connectWithWill("bob", isClean, delaySeconds);
        deny("ada", "will/");
        // this allows the first will again
        deny("bob", "will/");
        assertThat(bob.isConnected()).isTrue();

        loseFirstNode(topology);
        settle();

        expectOnlyTheWillOf(ada);
    }

    @ParameterizedTest
    @EnumSource
    void aWillThatIsDeniedDuringItsDelayIsNotPublished(Topology topology) {
        start(topology);
        watchWills();
        SimClient ada = connectWithWill("ada", false, DELAY_SECONDS);
        ada.drop(true);
        connectWithWill("bob", false, DELAY_SECONDS).drop(true);
        settle();
        deny("bob", "will/");
        settle();

        loseFirstNode(topology);
        settle();

        expectOnlyTheWillOf(ada);
    }

    @Test
    void theDenialDoesNotApplyToTheWillOfTheNextConnection() {
        start(Topology.SINGLE);
        watchWills();
        SimClient bob = connectWithWill("bob", false, 0);
        deny("bob", "will/");
        bob.drop(true);
        deny("nobody", "will/");
        connect(bob, 1);
        settle();

        bob.drop(true);

        expect(watcher, bob.willText(1));
    }
}

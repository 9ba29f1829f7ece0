package org.rmqtt.core.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.cluster.TestScheduler;
import org.rmqtt.core.delivery.SharedPick;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.core.metrics.Counters;
import org.rmqtt.simulator.kernel.SimProcess;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;

/** What becomes of messages whose member of a shared group was at a node that died, on three nodes with real lanes. */
class KeptPicksTest {
    private static final String FILTER = "$share/g/t";

    private final Map<Long, MiniNode> nodes = new TreeMap<>();
    private final List<NodeRef> refs = new ArrayList<>();
    private MiniNode one;
    private MiniNode two;
    private MiniNode three;

    @BeforeEach
    void join() {
        refs.addAll(MiniNode.start(nodes));
        one = nodes.get(1L);
        two = nodes.get(2L);
        three = nodes.get(3L);
    }

    /** A member whose session ends with its node; its epoch. */
    private long member(long node, String client) {
        NodeRef ref = refs.get((int) node - 1);
        CommandReply.Claimed claimed =
                (CommandReply.Claimed) MiniNode.apply(nodes, new Command.Claim(ref, client, 1, true, 0, null, 10, 1));
        Command.Filter filter =
                new Command.Filter(TopicFilter.parse(FILTER).orElseThrow(), SubscriptionOptions.of(QoS.AT_LEAST_ONCE));
        MiniNode.apply(nodes, new Command.Subscribe(ref, client, claimed.epoch(), 1, List.of(filter), false));
        return claimed.epoch();
    }

    private static Message message(String text, QoS qos) {
        return new Message(
                "t",
                text.getBytes(),
                qos,
                false,
                MessageProperties.NONE,
                new Origin(Origin.Kind.CUSTOM, 1, "p", null, null),
                1);
    }

    private void route(String... texts) {
        for (String text : texts) {
            one.route(message(text, QoS.AT_LEAST_ONCE));
        }
    }

    private void kill(long node) {
        nodes.get(node).kill();
        MiniNode.apply(nodes, new Command.NodeDown(refs.get((int) node - 1), 2));
    }

    private int kept() {
        return one.lanes().kept().size();
    }

    @Test
    void anotherMemberGetsWhatWasNotAcknowledged() {
        member(2, "two");
        route("1", "2", "3", "4");
        one.route(message("may be lost", QoS.AT_MOST_ONCE));
        member(3, "three");
        two.settle("2");
        assertThat(kept()).isEqualTo(3);
        kill(2);
        assertThat(three.of("three")).containsExactly("1", "3", "4");
        assertThat(kept()).as("those are kept for the next one").isEqualTo(3);
    }

    @Test
    void whatTheNodeHadNotAcceptedComesBehindThat() {
        member(2, "two");
        route("1");
        one.cut = true;
        route("2");
        member(3, "three");
        one.cut = false;
        kill(2);
        assertThat(three.of("three")).containsExactly("1", "2");
    }

    @Test
    void aNodeThatLeavesInOrderHandsItsSessionsOver() {
        member(2, "two");
        route("1");
        member(3, "three");
        MiniNode.apply(nodes, new Command.NodeLeft(refs.get(1), false, 2));
        assertThat(three.of("three")).isEmpty();
        assertThat(kept()).isZero();
    }

    @Test
    void whatANodePassesOnIsKeptThere() {
        long epoch = member(2, "two");
        // node 1 does not know yet that the member is gone
        one.cut = true;
        route("1");
        MiniNode.apply(nodes, new Command.Terminated(refs.get(0), "two", epoch, 2));
        member(3, "three");
        one.cut = false;
        one.hub.onReady(2, 0, true);
        MiniNode.run(nodes);
        two.hub.forEachLoop(LaneSet::tick);
        MiniNode.run(nodes);
        assertThat(three.of("three")).containsExactly("1");
        assertThat(kept()).isZero();
        assertThat(two.lanes().kept().size()).isEqualTo(1);
    }

    @Test
    void theOldestAreGivenUpWhenThereAreTooMany() {
        SimProcess process = new SimProcess(TestScheduler.create(), "node", 1);
        Counters counters = new Counters(process, 1);
        KeptPicks picks = new KeptPicks(process, counters.page(0));
        SharedPick member = new SharedPick(FILTER, "two");
        for (int i = 0; i < KeptPicks.MAX_MESSAGES + 10; i++) {
            picks.accepted(picks.keep(message("" + i, QoS.AT_LEAST_ONCE), member, refs.get(1)));
        }
        assertThat(counters.sum(Counter.SHARED_GIVEN_UP)).isEqualTo(10);
        List<KeptPicks.Kept> left = picks.takeOf(refs.get(1));
        assertThat(left).hasSize(KeptPicks.MAX_MESSAGES);
        assertThat(new String(left.get(0).message.payload())).isEqualTo("10");
        assertThat(picks.size()).isZero();
    }
}

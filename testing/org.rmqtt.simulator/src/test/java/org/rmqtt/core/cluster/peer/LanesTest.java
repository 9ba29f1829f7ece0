package org.rmqtt.core.cluster.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.broker.StreamView;
import org.rmqtt.api.mqtt.Message;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.Origin;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.mqtt.TopicFilter;
import org.rmqtt.core.delivery.Congestion;
import org.rmqtt.core.metrics.Counter;
import org.rmqtt.state.Command;
import org.rmqtt.state.Command.NodeRef;
import org.rmqtt.state.CommandReply;
import org.rmqtt.state.StateObserver.Gone;
import org.rmqtt.state.Subscription;
import org.rmqtt.wire.AdoptedProto;
import org.rmqtt.wire.FrameProto;
import org.rmqtt.wire.ItemProto;
import org.rmqtt.wire.PickProto;
import org.rmqtt.wire.codec.WireMessages;

/** What nodes send each other on their lanes, on three nodes with real states, routing tables and lanes. */
class LanesTest {
    private final Map<Long, MiniNode> nodes = new TreeMap<>();
    private final List<NodeRef> refs = new ArrayList<>();

    @BeforeEach
    void join() {
        refs.addAll(MiniNode.start(nodes));
    }

    /** A client with a clean session subscribes. */
    private void subscribe(long node, String client, String filter) {
        subscribe(node, client, filter, 0);
    }

    private void subscribe(long node, String client, String filter, long expirySeconds) {
        NodeRef ref = refs.get((int) node - 1);
        CommandReply.Claimed claimed = (CommandReply.Claimed)
                MiniNode.apply(nodes, new Command.Claim(ref, client, 1, true, expirySeconds, null, 10, 1));
        MiniNode.apply(
                nodes,
                new Command.Subscribe(
                        ref,
                        client,
                        claimed.epoch(),
                        1,
                        List.of(new Command.Filter(
                                TopicFilter.parse(filter).orElseThrow(), SubscriptionOptions.of(QoS.AT_LEAST_ONCE))),
                        false));
    }

    private static Message message(Origin.Kind kind, long node, String text, long number) {
        return message(QoS.AT_LEAST_ONCE, kind, node, text, number);
    }

    private static Message message(QoS qos, Origin.Kind kind, long node, String text, long number) {
        return new Message(
                "t",
                text.getBytes(),
                qos,
                false,
                MessageProperties.NONE,
                new Origin(kind, node, "p", null, null),
                1,
                number);
    }

    @Test
    void aRepeatedMessageInTheFormOfThePreviousReleaseIsDelivered() {
        subscribe(2, "two", "t");
        MiniNode sender = nodes.get(1L);
        Message message = message(QoS.EXACTLY_ONCE, Origin.Kind.CUSTOM, 1, "again", 7);
        ItemProto item = ItemProto.newBuilder()
                .setIndex(sender.hub.applied())
                .setAdopted(AdoptedProto.newBuilder().setMessage(WireMessages.encode(message)))
                .build();

        sender.run(() -> sender.lanes().send(2, item));

        assertThat(nodes.get(2L).of("two")).containsExactly("again");
    }

    @Test
    void anAcknowledgementHasTheFlagsThatThePreviousReleaseReads() {
        subscribe(2, "two", "t");
        List<byte[]> replies = new ArrayList<>();
        nodes.get(2L).watchReplies = replies::add;

        route("1");

        assertThat(replies).isNotEmpty().allSatisfy(reply -> {
            FrameProto ack = FrameProto.parseFrom(reply);
            assertThat(ack.getSettles()).isTrue();
            assertThat(ack.hasGap()).isTrue();
        });
    }

    @Test
    void aMessageCrossesOnceToEachNodeThatNeedsIt() {
        subscribe(2, "a", "t");
        subscribe(2, "b", "t");
        subscribe(3, "c", "other");
        nodes.get(1L).route(message(Origin.Kind.CUSTOM, 1, "m", 0));
        assertThat(nodes.get(2L).of("a")).containsExactly("m");
        assertThat(nodes.get(2L).of("b")).containsExactly("m");
        assertThat(nodes.get(1L).counters.sum(Counter.FORWARDED)).isEqualTo(1);
    }

    private void route(String... texts) {
        for (String text : texts) {
            nodes.get(1L).route(message(Origin.Kind.CUSTOM, 1, text, 0));
        }
    }

    /** The streams of node 1 have broken and are open again. */
    private void reopen() {
        nodes.get(1L).hub.onReady(2, 0, true);
        nodes.get(1L).hub.onReady(3, 0, true);
        MiniNode.run(nodes);
    }

    private boolean nothingWaits() {
        return nodes.get(1L).lanes().isIdle();
    }

    @Test
    void whatABrokenStreamHasLostIsSentAgainInOrder() {
        subscribe(2, "two", "t");
        route("1");
        nodes.get(1L).cut = true;
        route("2", "3");
        assertThat(nothingWaits()).isFalse();
        nodes.get(1L).cut = false;
        reopen();
        route("4");
        assertThat(nodes.get(2L).of("two")).containsExactly("1", "2", "3", "4");
        assertThat(nothingWaits()).isTrue();
    }

    @Test
    void probesBackOffAndASilentLossIsRetransmittedOnce() {
        subscribe(2, "two", "t");
        MiniNode sender = nodes.get(1L);
        List<Boolean> isMessage = new ArrayList<>();
        sender.watch = item -> isMessage.add(item.hasBrief());
        sender.cut = true;
        route("1", "2");
        sender.runFor(30_000);
        sender.cut = false;
        sender.runFor(11_000);

        assertThat(nodes.get(2L).of("two")).containsExactly("1", "2");
        assertThat(isMessage).hasSizeLessThan(30).filteredOn(is -> is).hasSize(4);
        assertThat(nothingWaits()).isTrue();
    }

    private StreamView stream(long node, long other) {
        List<StreamView> views = new ArrayList<>();
        Streams.of(nodes.get(node).hub).thenAccept(views::addAll);
        MiniNode.run(nodes);
        assertThat(views)
                .extracting(StreamView::nodeId)
                .containsExactlyElementsOf(
                        nodes.keySet().stream().filter(id -> id != node).toList());
        return views.stream().filter(view -> view.nodeId() == other).findFirst().orElseThrow();
    }

    @Test
    void streamsTellWhatIsNotAcknowledged() {
        subscribe(2, "two", "t");
        assertThat(stream(1, 2).to()).isEqualTo(new StreamView.To(0, 0, 0, 0, 0, 0, 0));
        route("1");
        assertThat(stream(1, 2).to()).isEqualTo(new StreamView.To(1, 0, 0, 0, 0, 0, 0));
        assertThat(stream(2, 1).from()).isEqualTo(new StreamView.From(1, 0, 0));
        nodes.get(2L).cut = true;
        route("2", "3");
        StreamView.To to = stream(1, 2).to();
        assertThat(to.frames()).isEqualTo(2);
        assertThat(to.messages()).isEqualTo(2);
        assertThat(to.bytes()).isPositive();
        nodes.get(1L).hub.use(null);
        route("4");
        to = stream(1, 2).to();
        assertThat(to.blocked()).isEqualTo(1);
        assertThat(to.waiting()).isEqualTo(1);
        assertThat(stream(1, 3).to().lanes()).isZero();
    }

    @Test
    void whatWasTakenButNotAcknowledgedIsNotTakenAgain() {
        subscribe(2, "two", "t");
        nodes.get(2L).cut = true;
        route("1", "2");
        assertThat(nodes.get(2L).of("two")).containsExactly("1", "2");
        assertThat(nothingWaits()).isFalse();
        reopen();
        nodes.get(2L).cut = false;
        reopen();
        route("3");
        assertThat(nodes.get(2L).of("two")).containsExactly("1", "2", "3");
        assertThat(nothingWaits()).isTrue();
    }

    @Test
    void whatComesAfterAGapWaitsUntilTheGapIsFilled() {
        subscribe(2, "two", "t");
        route("1");
        nodes.get(1L).cut = true;
        route("2");
        nodes.get(1L).cut = false;
        route("3");
        assertThat(nodes.get(2L).of("two")).containsExactly("1");
        reopen();
        assertThat(nodes.get(2L).of("two")).containsExactly("1", "2", "3");
        assertThat(nothingWaits()).isTrue();
    }

    @Test
    void aFrameWithMuchWorkIsDeliveredInSeveralTurns() {
        IntStream.range(0, 500).forEach(i -> subscribe(2, "device" + i, "t"));
        String[] texts = IntStream.range(0, 100).mapToObj(Integer::toString).toArray(String[]::new);
        nodes.get(1L).cut = true;
        route(texts);
        nodes.get(1L).cut = false;
        List<Integer> perTurn = new ArrayList<>();
        countPerTurn(nodes.get(2L), 0, texts.length, perTurn);
        reopen();
        assertThat(perTurn).isNotEmpty().allMatch(messages -> messages < 40);
        assertThat(nodes.get(2L).of("device0")).containsExactly(texts);
        assertThat(nothingWaits()).isTrue();
    }

    @Test
    void thePublisherOfARemoteFanOutWaitsBeforeTheLaneWindowIsFull() {
        IntStream.range(0, 2000).forEach(i -> subscribe(2, "device" + i, "t"));
        MiniNode one = nodes.get(1L);
        one.cut = true;
        route("first");
        assertThat(one.lanes().takeCongestion().holds(false)).isFalse();

        IntStream.range(0, LaneWindow.MIN_ITEMS / 2).forEach(i -> route("next"));
        Congestion congestion = one.lanes().takeCongestion();
        assertThat(congestion.holds(false)).isTrue();

        one.cut = false;
        reopen();
        assertThat(congestion.holds(false)).isFalse();
    }

    private static void countPerTurn(MiniNode node, int before, int total, List<Integer> counts) {
        node.lanes().loop().afterInput(() -> {
            int now = node.of("device0").size();
            counts.add(now - before);
            if (now < total) {
                countPerTurn(node, now, total, counts);
            }
        });
    }

    @Test
    void aFullLaneHoldsPublishersAndDropsWhatMayBeLost() {
        MiniNode one = nodes.get(1L);
        subscribe(2, "two", "t");
        one.cut = true;
        List<String> texts = IntStream.range(0, OutLane.MAX_ITEMS)
                .mapToObj(Integer::toString)
                .toList();
        texts.subList(1, texts.size()).forEach(this::route);
        assertThat(one.isCongested()).isFalse();
        route("last");
        assertThat(one.isCongested()).isTrue();
        Message small = message(QoS.AT_MOST_ONCE, Origin.Kind.CUSTOM, 1, "x".repeat(10_000), 0);
        int reserve = OutLane.RESERVE_BYTES / Outgoing.sizeOf(small);
        IntStream.rangeClosed(0, reserve).forEach(i -> one.route(small));
        assertThat(one.counters.sum(Counter.DROPPED_LANE_FULL)).isEqualTo(1);
        route("of a publisher that was read before");
        one.cut = false;
        reopen();
        assertThat(one.isCongested()).isFalse();
        assertThat(nothingWaits()).isTrue();
        assertThat(nodes.get(2L).of("two"))
                .hasSize(OutLane.MAX_ITEMS + reserve + 1)
                .startsWith("1", "2")
                .contains("last")
                .endsWith("of a publisher that was read before");
    }

    @Test
    void aNewLifeOfTheReceiverGetsNothingOfWhatWasSentToTheOneBefore() {
        subscribe(2, "two", "t");
        nodes.get(1L).cut = true;
        route("1");
        NodeRef anew = MiniNode.up(nodes, 2, 22, 2);
        refs.set(1, anew);
        nodes.get(2L).join(anew);
        nodes.get(1L).cut = false;
        nodes.get(2L).received.clear();
        subscribe(2, "new", "t");
        reopen();
        route("2");
        assertThat(nodes.get(2L).of("new")).containsExactly("2");
        assertThat(nothingWaits()).isTrue();
    }

    @Test
    void aNodeThatIsBackAcknowledgesNothingOfItsNewLifeByWhatItTookInTheOneBefore() {
        MiniNode two = nodes.get(2L);
        subscribe(2, "two", "t");
        two.cut = true;
        route("1", "2");
        assertThat(two.of("two")).containsExactly("1", "2");
        NodeRef anew = MiniNode.up(nodes, 2, 22, 2);
        refs.set(1, anew);
        subscribe(2, "new", "t");
        // comes before that node knows its new life
        route("3");
        two.join(anew);
        two.cut = false;
        two.hub.forEachLoop(LaneSet::tick);
        MiniNode.run(nodes);
        reopen();
        route("4");
        assertThat(two.of("new")).containsExactly("3", "4");
        assertThat(nothingWaits()).isTrue();
    }

    /** With another store the node has lost its replicas, so that its sessions go to their followers. */
    @ParameterizedTest
    @ValueSource(longs = {3, 33})
    void whatIsRoutedToAReplacedIncarnationFollowsItsSessions(long store) {
        List<String> clients = IntStream.range(0, 20).mapToObj(i -> "c" + i).toList();
        clients.forEach(client -> subscribe(3, client, "t", 100));
        MiniNode one = nodes.get(1L);
        one.cut = true;
        one.route(message(Origin.Kind.CUSTOM, 1, "before", 501));
        long routedAt = one.state.appliedIndex();
        // the loop has looked into the table before, and comes to its lanes only now
        one.duringUp = () -> one.forwardLate(message(Origin.Kind.CUSTOM, 1, "meanwhile", 502), 3, routedAt);
        nodes.get(3L).join(MiniNode.up(nodes, 3, 33, store));
        one.cut = false;
        reopen();

        Map<Long, List<String>> byOwner = clients.stream()
                .collect(Collectors.groupingBy(
                        client -> one.state.client(client).owner().id()));
        assertThat(byOwner.keySet()).isEqualTo(store == 3 ? Set.of(3L) : Set.of(1L, 2L));
        byOwner.forEach((owner, owned) -> assertThat(owned)
                .allSatisfy(client -> assertThat(nodes.get(owner).of(client)).containsExactly("before", "meanwhile")));
    }

    @Test
    void clientsThatGoToTheNextLifeOfTheirNodeGetWhatTheOneBeforeHasNotAcknowledged() {
        subscribe(3, "c", "t", 100);
        MiniNode one = nodes.get(1L);
        one.cut = true;
        one.route(message(Origin.Kind.CUSTOM, 1, "m", 501));
        NodeRef old = refs.get(2);
        NodeRef next = new NodeRef(3, old.incarnation() + 100);
        long index = one.state.appliedIndex() + 1;
        List<Subscription> subscriptions = List.copyOf(one.state.client("c").subscriptions());
        List<String> clients = IntStream.range(0, 10_000).mapToObj(i -> "c" + i).toList();
        List<String> sent = new ArrayList<>();
        one.watch = item -> {
            if (item.hasFollow()) {
                sent.add(item.getFollow().getClientId());
            }
        };
        one.lanes()
                .changed(
                        clients.stream()
                                .map(client -> new MovedClient(client, old, next, 0, index, subscriptions))
                                .toList(),
                        List.of(new LaneSet.GoneNode(old, Gone.DOWN, index)));
        MiniNode.run(nodes);
        assertThat(sent).isEqualTo(clients);
    }

    @Test
    void aPickThatFindsNobodyIsPickedAgainElsewhereButNotForEver() {
        subscribe(3, "three", "$share/g/t");
        take(pick(0));
        take(pick(3));
        assertThat(nodes.get(3L).of("three")).containsExactly("after 0", "after 3");
        take(pick(4));
        assertThat(nodes.get(3L).of("three")).hasSize(2);
        assertThat(nodes.get(2L).counters.sum(Counter.NOT_SUBSCRIBED)).isEqualTo(1);
    }

    @Test
    void theHopsOfAPickTravelOn() {
        List<Integer> hops = new ArrayList<>();
        subscribe(3, "three", "$share/g/t");
        nodes.get(2L).watch = item -> hops.add(item.getPick().getHops());
        take(pick(2));
        nodes.get(2L).route(message(Origin.Kind.CUSTOM, 2, "fresh", 0));
        assertThat(hops).containsExactly(3, 0);
    }

    @Test
    void streamsTellWhichFramesWaitForTheLog() {
        long ahead = nodes.get(2L).state.appliedIndex() + 1;
        take(pick(4).toBuilder().setIndex(ahead).build());
        assertThat(stream(2, 1).from()).isEqualTo(new StreamView.From(1, 1, 0));
        subscribe(2, "two", "t");
        assertThat(stream(2, 1).from()).isEqualTo(new StreamView.From(1, 0, 0));
    }

    @Test
    void aFrameWaitsForTheHighestIndexOfItsItems() {
        subscribe(3, "three", "$share/g/t");
        long ahead = nodes.get(2L).state.appliedIndex() + 1;
        // such as a barrier, and a question about an index before
        take(pick(0).toBuilder().setIndex(ahead).build(), pick(1));
        assertThat(nodes.get(3L).of("three")).isEmpty();
        subscribe(2, "two", "other");
        assertThat(nodes.get(3L).of("three")).containsExactly("after 0", "after 1");
    }

    private int taken;

    /** Node 2 gets a frame of node 1. */
    private void take(ItemProto... items) {
        FrameProto frame = FrameProto.newBuilder()
                .setSenderIncarnation(refs.get(0).incarnation())
                .setReceiverIncarnation(refs.get(1).incarnation())
                .setFirst(taken + 1)
                .setStream(9)
                .addAllItems(List.of(items))
                .build();
        taken += items.length;
        nodes.get(2L).hub.onFrame(1, 0, frame.toByteArray());
        MiniNode.run(nodes);
    }

    /** A message for a client that is not there, after some nodes have tried. */
    private static ItemProto pick(int hops) {
        Message message = message(Origin.Kind.CUSTOM, 1, "after " + hops, 100 + hops);
        return ItemProto.newBuilder()
                .setIndex(1)
                .setPick(PickProto.newBuilder()
                        .setMessage(WireMessages.encode(message))
                        .setClientId("gone")
                        .setFilter("$share/g/t")
                        .setHops(hops))
                .build();
    }
}

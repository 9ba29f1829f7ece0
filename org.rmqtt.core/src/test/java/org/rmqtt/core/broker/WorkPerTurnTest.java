package org.rmqtt.core.broker;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.core.broker.SteppedNode.ROUND;

import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.packet.PingReq;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.SubAck;
import org.rmqtt.api.packet.UnsubAck;
import org.rmqtt.api.packet.Unsubscribe;
import org.rmqtt.api.packet.Will;
import org.rmqtt.api.throttle.ThrottleReason;
import org.rmqtt.core.limits.budget.Steps;

/** No client can make a loop do more than a few rounds of work in one turn, and yielding changes no order. */
class WorkPerTurnTest {
    private static final int TURN = 3 * ROUND;

    /** Delivering it takes more than 100 steps. */
    private static final String LARGE = "x".repeat(4000);

    private final SteppedNode node = new SteppedNode();

    @AfterEach
    void close() {
        node.close();
    }

    private static List<String> numbered(String format, int count) {
        return IntStream.range(0, count).mapToObj(format::formatted).toList();
    }

    private SteppedClient client(String id) {
        return new SteppedClient(node, id, 0);
    }

    private List<SteppedClient> audience(int count, int loop) {
        List<SteppedClient> audience = numbered("device%d", count).stream()
                .map(id -> new SteppedClient(node, id, loop).subscribe(List.of("all", id)))
                .toList();
        node.settle();
        return audience;
    }

    private static int delivered(List<SteppedClient> audience) {
        return audience.stream().mapToInt(client -> client.messages.size()).sum();
    }

    private void retain(int count) {
        SteppedClient filler = client("filler");
        numbered("site/%d/state", count).forEach(topic -> filler.write(topic, "old", true));
        node.settle();
    }

    private int subscriptions(String clientId) {
        return node.broker
                .cluster()
                .read(state -> state.client(clientId).subscriptions().size())
                .toCompletableFuture()
                .join();
    }

    private void assertReported(String clientId, ThrottleReason reason) {
        assertThat(node.broker.runtime().throttledClients())
                .anyMatch(entry -> clientId.equals(entry.clientId()) && entry.reason() == reason);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 50})
    void aPacketFloodIsReadInRoundsHoweverManyConnectionsItHas(int connections) {
        List<SteppedClient> flood =
                numbered("flood%d", connections).stream().map(this::client).toList();
        int packets = 20_000;
        IntStream.range(0, packets).forEach(i -> flood.get(i % connections).write(PingReq.INSTANCE));

        assertThat(node.peakPerTurn(
                        () -> flood.stream()
                                .mapToInt(client -> client.replies.size())
                                .sum(),
                        packets))
                .isLessThan(TURN / Steps.PACKET);
        assertReported("flood0", ThrottleReason.PACKET_FLOOD);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aFloodIntoAFanOutWaitsForTheLoopOfItsSubscribers(int loop) {
        List<SteppedClient> audience = audience(200, loop);
        SteppedClient flood = client("flood");
        numbered("%d", 300).forEach(text -> flood.write("all", text, false));
        IntStream.range(0, 100 * loop).forEach(i -> node.turn(0));

        assertThat(node.peakPerTurn(() -> delivered(audience), 200 * 300)).isLessThan(TURN);
        assertThat(audience).extracting(client -> client.messages).containsOnly(numbered("all=%d", 300));
        assertReported("flood", ThrottleReason.FAN_OUT);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLargeFanOutTakesManyTurns(int loop) {
        List<SteppedClient> audience = audience(300, loop);
        SteppedClient publisher = client("publisher");
        publisher.write("all", LARGE, false);
        publisher.write("all", LARGE, false);

        assertThat(node.peakPerTurn(() -> delivered(audience), 600)).isLessThan(TURN / 100);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aLaterMessageNeitherWaitsForALargeFanOutNorOvertakesIt(int loop) {
        List<SteppedClient> audience = audience(300, loop);
        SteppedClient first = audience.get(0);
        SteppedClient last = audience.get(299);
        client("publisher").write("all", LARGE, false);
        node.runUntil(() -> !first.messages.isEmpty());
        first.write("device299", "reply", false);
        node.turn();

        assertThat(last.messages).containsExactly("all=" + LARGE, "device299=reply");
        assertThat(delivered(audience)).isLessThan(100);
        node.settle();
        assertThat(delivered(audience)).isEqualTo(301);
    }

    @Test
    void theLostConnectionsOfAFleetEndInRounds() {
        audience(300, 0).forEach(client -> client.close(null));
        List<String> ids = numbered("device%d", 300);
        IntSupplier ended = () -> node.broker
                .cluster()
                .read(state -> (int)
                        ids.stream().filter(id -> state.client(id) == null).count())
                .toCompletableFuture()
                .join();

        assertThat(node.peakPerTurn(ended, 300)).isLessThan(TURN / Steps.STATE_CHANGE);
    }

    @Test
    void sessionsAreListedAndDeletedInRounds() {
        audience(500, 0);
        AtomicInteger count = new AtomicInteger();
        node.broker.runtime().clients(view -> count.incrementAndGet() > 0, 1000);
        assertThat(node.peakPerTurn(count::get, 500)).isLessThan(TURN / Steps.SESSION_VISIT);

        count.set(0);
        deleteInTurn(count);
        assertThat(node.peakPerTurn(count::get, 100)).isLessThan(TURN / Steps.STATE_CHANGE);
    }

    private void deleteInTurn(AtomicInteger count) {
        node.broker.runtime().kick("device" + count).thenRun(() -> {
            if (count.incrementAndGet() < 100) {
                deleteInTurn(count);
            }
        });
    }

    @Test
    void theWillsOfAFleetArePublishedInRounds() {
        List<SteppedClient> audience = audience(200, 0);
        Will will = new Will("all", new byte[1], QoS.AT_MOST_ONCE, false, 0, MessageProperties.NONE);
        List<SteppedClient> fleet = numbered("mortal%d", 100).stream()
                .map(id -> new SteppedClient(node, id, 0, will))
                .toList();
        fleet.forEach(client -> client.close(null));

        assertThat(node.peakPerTurn(() -> delivered(audience), 200 * 100)).isLessThan(TURN);
    }

    @Test
    void delayedMessagesThatAreDueTogetherArePublishedInRounds() {
        List<SteppedClient> audience = audience(200, 0);
        SteppedClient publisher = client("publisher");
        numbered("%d", 100).forEach(text -> publisher.write("$delayed/1/all", text, false));
        node.settle();
        node.elapse(1000);

        assertThat(node.peakPerTurn(() -> delivered(audience), 200 * 100)).isLessThan(TURN);
        assertThat(audience.get(0).messages).isEqualTo(numbered("all=%d", 100));
    }

    @Test
    void filtersThatMatchNoRetainedMessageYieldWhileTheirClientIsStillRead() {
        retain(5000);
        SteppedClient backend = client("backend").subscribe(numbered("site/+/cmd%d", 20));
        node.runUntil(() -> backend.replies.size() == 1);
        backend.write(PingReq.INSTANCE);

        assertThat(node.runUntil(() -> backend.replies.size() == 2)).isLessThan(5);
        assertThat(node.settle()).isGreaterThan(20 * 5000 * Steps.ofIndexNode("") / TURN);
        assertReported("backend", ThrottleReason.RETAINED_MATCHING);
    }

    @Test
    void closingTheConnectionCancelsItsMatching() {
        retain(5000);
        SteppedClient backend = client("backend").subscribe(numbered("site/+/cmd%d", 20));
        node.runUntil(() -> backend.replies.size() == 1);
        backend.close(null);

        assertThat(node.settle()).isLessThan(10);
    }

    @Test
    void retainedMessagesAreSentInRoundsAndRepeatedSubscriptionsDoNotPileUp() {
        retain(5000);
        SteppedClient device = client("device");
        IntStream.range(0, 5).forEach(i -> device.subscribe(List.of("site/#")));

        assertThat(node.peakPerTurn(device.messages::size, 2 * 5000)).isLessThan(TURN / Steps.PACKET);
        node.settle();
        assertThat(device.messages).hasSize(2 * 5000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRetainedMessageNeverFollowsANewerMessageOfItsTopic(boolean timesOut) {
        retain(5000);
        SteppedClient publisher = client("publisher");
        SteppedClient device = client("device").subscribe(List.of("site/+/state"));
        node.runUntil(() -> !device.messages.isEmpty());
        assertThat(device.messages).startsWith("site/4999/state=old").doesNotContain("site/2/state=old");
        publisher.write("site/0/state", "new", true);
        publisher.write("site/1/state", "", true);
        publisher.write("site/2/state", "live", false);
        publisher.write("site/4999/state", "live", false);
        if (timesOut) {
            node.runUntil(() -> publisher.unread() == 0);
            node.elapse(5000);
        }
        node.settle();

        assertThat(device.messages)
                .hasSize(5002)
                .doesNotHaveDuplicates()
                .doesNotContain("site/0/state=old", "site/1/state=old")
                .containsSubsequence("site/0/state=new", "site/1/state=", "site/2/state=live")
                .containsSubsequence("site/2/state=old", "site/2/state=live");
        assertThat(device.messages.get(5001)).endsWith(timesOut ? "=old" : "=live");
    }

    @Test
    void aPacketWithManyFiltersTakesManyTurnsAndLaterPacketsWaitForIt() {
        List<String> filters = numbered("f/%d", 2000);
        SteppedClient backend = client("backend").subscribe(filters);
        backend.write("f/1999", "subscribed", false);
        assertThat(node.peakPerTurn(() -> subscriptions("backend"), 2000)).isLessThan(TURN / Steps.ofFilter(""));

        backend.write(new Unsubscribe(2, filters, PropertySet.NONE));
        backend.write("f/1999", "unsubscribed", false);
        assertThat(node.peakPerTurn(() -> 2000 - subscriptions("backend"), 2000))
                .isLessThan(TURN / Steps.ofFilter(""));
        node.settle();

        assertThat(backend.messages).containsExactly("f/1999=subscribed");
        assertThat(backend.replies)
                .containsExactly(
                        new SubAck(1, nCopies(2000, ReasonCode.granted(QoS.AT_MOST_ONCE)), PropertySet.NONE),
                        new UnsubAck(2, nCopies(2000, ReasonCode.SUCCESS), PropertySet.NONE));
        assertReported("backend", ThrottleReason.MANY_FILTERS);
    }

    @Test
    void closingTheConnectionCancelsItsRemainingFilters() {
        SteppedClient backend = client("backend").subscribe(numbered("f/%d", 2000));
        node.turn();
        backend.close(null);

        assertThat(node.settle()).isLessThan(10);
        assertThat(backend.replies).isEmpty();
    }
}

package org.rmqtt.core.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.EnumSource.Mode.EXCLUDE;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.api.mqtt.MessageProperties;
import org.rmqtt.api.mqtt.MqttVersion;
import org.rmqtt.api.mqtt.QoS;
import org.rmqtt.api.mqtt.ReasonCode;
import org.rmqtt.api.mqtt.SubscriptionOptions;
import org.rmqtt.api.packet.Connect;
import org.rmqtt.api.packet.Disconnect;
import org.rmqtt.api.packet.MqttPacket;
import org.rmqtt.api.packet.PingReq;
import org.rmqtt.api.packet.PingResp;
import org.rmqtt.api.packet.PropertySet;
import org.rmqtt.api.packet.PubAck;
import org.rmqtt.api.packet.PubComp;
import org.rmqtt.api.packet.PubRec;
import org.rmqtt.api.packet.PubRel;
import org.rmqtt.api.packet.Publish;
import org.rmqtt.api.packet.Subscribe;
import org.rmqtt.api.packet.Will;
import org.rmqtt.core.broker.SteppedClient;
import org.rmqtt.core.broker.SteppedNode;
import org.rmqtt.core.limits.budget.Steps;

/** Backpressure holds a client's packets in order, and loses none that only a budget or a rate limit has delayed. */
class InboundFlowTest {
    private static final int WINDOW = 16;
    private static final int HEAP = 64 << 20;
    private static final int BUDGET = HEAP / 32;
    private static final int LARGE = 64 << 10;
    private static final String WILL = "out=will";
    private static final Disconnect GOODBYE = new Disconnect(ReasonCode.SUCCESS);

    private final SteppedNode node = new SteppedNode(HEAP);
    private final SteppedClient watcher = subscribe(connect("watcher", 0), "out", QoS.AT_MOST_ONCE);

    @AfterEach
    void close() {
        node.close();
    }

    private SteppedClient connect(String id, int keepAlive) {
        Will will = new Will("out", "will".getBytes(UTF_8), QoS.AT_MOST_ONCE, false, 0, MessageProperties.NONE);
        return new SteppedClient(
                node, 0, new Connect(MqttVersion.V3_1_1, id, true, keepAlive, null, null, will, PropertySet.NONE));
    }

    private SteppedClient subscribe(SteppedClient client, String filter, QoS qos) {
        send(
                client,
                new Subscribe(1, List.of(new Subscribe.Entry(filter, SubscriptionOptions.of(qos))), PropertySet.NONE));
        client.replies.clear();
        return client;
    }

    /** Its window is full, and one more message is queued. */
    private SteppedClient worker(QoS qos) {
        SteppedClient worker = subscribe(connect("worker", 0), "in", qos);
        for (int id = 1; id <= WINDOW + 1; id++) {
            send(watcher, publish("in", new byte[1], qos, id));
        }
        assertThat(worker.messages).hasSize(WINDOW);
        return worker;
    }

    private static Publish publish(String topic, byte[] payload, QoS qos, int packetId) {
        return new Publish(topic, payload, qos, false, false, packetId, MessageProperties.NONE);
    }

    private static Publish message(String text) {
        return publish("out", text.getBytes(UTF_8), QoS.AT_MOST_ONCE, 0);
    }

    private void send(SteppedClient client, MqttPacket... packets) {
        List.of(packets).forEach(client::write);
        node.settle();
    }

    /** Returns how many bytes of payload the broker has read. */
    private int flood(SteppedClient client) {
        Publish packet = publish("nowhere", new byte[LARGE], QoS.AT_MOST_ONCE, 0);
        IntStream.range(0, 100).forEach(i -> client.write(packet));
        node.settle();
        return (100 - client.unread()) * LARGE;
    }

    private static SteppedClient hold(SteppedClient client, Hold reason) {
        ((ClientConnection) client.handler).hold(reason);
        return client;
    }

    private void release(SteppedClient client, Hold reason) {
        ((ClientConnection) client.handler).release(reason);
        node.settle();
    }

    private void elapse(int seconds) {
        for (int i = 0; i < seconds; i++) {
            node.elapse(1000);
            node.settle();
        }
    }

    private Long counter(String name) {
        return node.broker.runtime().counters().get("client.backpressure." + name);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EXCLUDE,
            names = {"BUDGET", "BYTE_RATE", "UNWRITABLE", "SUBACK"})
    void onlyPingsPassAHeldMessage(Hold reason) {
        SteppedClient worker = hold(worker(QoS.AT_LEAST_ONCE), reason);
        send(worker, message("1"), new PubAck(1), PingReq.INSTANCE, message("2"));
        elapse(3);

        assertThat(worker.messages).hasSize(WINDOW);
        assertThat(worker.replies).containsExactly(PingResp.INSTANCE);
        assertThat(watcher.messages).isEmpty();
        worker.write(message("3"));
        release(worker, reason);
        assertThat(watcher.messages).containsExactly("out=1", "out=2", "out=3");
        assertThat(worker.messages).hasSize(WINDOW + 1);
    }

    @Test
    void aDeliveryWithQos2CompletesDuringAHold() {
        SteppedClient worker = hold(worker(QoS.EXACTLY_ONCE), Hold.STORAGE);
        send(worker, new PubRec(1));
        send(worker, new PubComp(1));

        assertThat(worker.replies).containsExactly(new PubRel(1));
        assertThat(worker.messages).hasSize(WINDOW + 1);
    }

    @Test
    void pubRelDoesNotPassTheRetransmissionOfItsMessage() {
        SteppedClient client = connect("client", 0);
        Publish second = publish("out", new byte[] {'2'}, QoS.EXACTLY_ONCE, 2);
        send(client, publish("out", new byte[] {'1'}, QoS.EXACTLY_ONCE, 1), second);
        send(hold(client, Hold.STORAGE), new PubRel(1), second, new PubRel(2));

        assertThat(client.replies).endsWith(new PubComp(1));
        release(client, Hold.STORAGE);
        assertThat(client.replies).endsWith(new PubComp(2));
        assertThat(watcher.messages).containsExactly("out=1", "out=2");
    }

    @Test
    void aNodeThatDrainsAcceptsTheMessagesBeforeAnAcknowledgement() {
        SteppedClient worker = new SteppedClient(
                node, 0, new Connect(MqttVersion.V3_1_1, "worker", false, 0, null, null, null, PropertySet.NONE));
        subscribe(worker, "in", QoS.AT_LEAST_ONCE);
        send(watcher, publish("in", new byte[1], QoS.AT_LEAST_ONCE, 1));
        ClientConnection connection = (ClientConnection) worker.handler;
        assertThat(connection.finish()).isFalse();
        send(worker, publish("out", new byte[] {'1'}, QoS.AT_LEAST_ONCE, 1), new PubAck(worker.packetIds.get(0)));

        assertThat(connection.finish()).isTrue();
        assertThat(watcher.messages).containsExactly("out=1");
    }

    @Test
    void aPingDoesNotOvertakeAShortHold() {
        SteppedClient client = hold(connect("client", 0), Hold.ANSWER);
        send(client, publish("out", new byte[1], QoS.AT_LEAST_ONCE, 1), PingReq.INSTANCE);
        release(client, Hold.ANSWER);

        assertThat(client.replies).containsExactly(new PubAck(1), PingResp.INSTANCE);
    }

    @Test
    void keepAliveClosesOnlyASilentClient() {
        SteppedClient client = hold(connect("client", 10), Hold.FULL_QUEUE);
        for (int i = 0; i < 5; i++) {
            send(client, message("held"), PingReq.INSTANCE);
            elapse(10);
        }
        assertThat(watcher.messages).isEmpty();
        elapse(6);
        assertThat(watcher.messages).containsExactly(WILL);
    }

    @ParameterizedTest
    @ValueSource(strings = {"DISCONNECT", "close", "violation"})
    void theEndOfAConnectionFollowsItsHeldMessages(String end) {
        SteppedClient client = hold(connect("client", 0), Hold.ANSWER);
        send(client, message("last"));
        if (end.equals("DISCONNECT")) {
            send(client, GOODBYE);
        } else if (end.equals("violation")) {
            client.handler.onViolation(ReasonCode.MALFORMED_PACKET, "malformed");
        }
        client.close(null);
        elapse(10);
        release(client, Hold.ANSWER);

        assertThat(watcher.messages)
                .isEqualTo(end.equals("DISCONNECT") ? List.of("out=last") : List.of("out=last", WILL));
    }

    @ParameterizedTest
    @EnumSource(
            mode = EXCLUDE,
            names = {"UNWRITABLE", "BUDGET", "BYTE_RATE", "PUBLISH_RATE", "SUBACK"})
    void theWillOfAClosedConnectionDoesNotWaitForEver(Hold reason) {
        SteppedClient client = hold(connect("client", 0), Hold.PUBLISH_RATE);
        send(client, message("held"));
        hold(client, reason).close(null);
        elapse(reason == Hold.FULL_QUEUE || reason == Hold.STORAGE ? 6 : 31);

        assertThat(watcher.messages).containsExactly(WILL);
        assertThat(counter("discarded")).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"BUDGET", "BYTE_RATE", "PUBLISH_RATE"})
    void messagesThatAreOnlyPacedOutliveAReset(Hold reason) {
        SteppedClient client = hold(connect("client", 10), Hold.ANSWER);
        send(client, message("held"));
        release(hold(client, reason), Hold.ANSWER);
        client.handler.onClosed(new IOException("reset"));
        elapse(120);
        release(client, reason);

        assertThat(watcher.messages).containsExactly("out=held", WILL);
    }

    @Test
    void aBrokenConnectionIsReadUpToItsDisconnect() {
        SteppedClient client = connect("client", 0);
        client.setWritable(false);
        IntStream.range(0, 2000).forEach(i -> client.write(message("m")));
        send(client, GOODBYE);
        client.handler.onBroken();
        node.settle();

        assertThat(watcher.messages).hasSize(2000).containsOnly("out=m");
        assertThat(client.isClosed()).isTrue();
    }

    @Test
    void aBrokenConnectionWithMoreThanCanBeHeldEndsAtAFullQueue() {
        SteppedClient client = hold(connect("client", 0), Hold.FULL_QUEUE);
        flood(client);
        client.handler.onBroken();
        elapse(6);

        assertThat(watcher.messages).containsExactly(WILL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReconnectWaitsTwoSecondsForTheMessagesOfThePreviousConnection(boolean finishes) {
        SteppedClient previous = hold(connect("client", 0), Hold.PUBLISH_RATE);
        send(previous, message("held"), GOODBYE);
        SteppedClient next = new SteppedClient(node, 1);
        send(next, new Connect(MqttVersion.V3_1_1, "client", true, 0, null, null, null, PropertySet.NONE));
        elapse(1);
        assertThat(next.replies).isEmpty();
        if (finishes) {
            release(previous, Hold.PUBLISH_RATE);
        }
        node.elapse(finishes ? 10 : 2000);
        node.settle();

        assertThat(next.replies).hasSize(1);
        assertThat(watcher.messages).hasSize(finishes ? 1 : 0);
        assertThat(counter("discarded")).isEqualTo(finishes ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDisconnectBehindBlockedMessagesDiscardsTheWill(boolean reconnects) {
        SteppedClient client = hold(connect("client", 0), Hold.FULL_QUEUE);
        send(client, message("held"), GOODBYE);
        if (reconnects) {
            connect("client", 0);
        }
        elapse(5);

        assertThat(client.isClosed()).isTrue();
        assertThat(watcher.messages).isEmpty();
    }

    @Test
    void heldPacketsAreProcessedWithinTheWorkBudget() {
        SteppedClient client = hold(connect("client", 0), Hold.FULL_QUEUE);
        send(client, IntStream.range(0, 5000).mapToObj(i -> message("m")).toArray(MqttPacket[]::new));
        assertThat(client.unread()).isZero();
        ((ClientConnection) client.handler).release(Hold.FULL_QUEUE);

        assertThat(node.peakPerTurn(watcher.messages::size, 5000)).isLessThan(3 * SteppedNode.ROUND / Steps.PACKET);
    }

    @Test
    void onlyAStalledConnectionIsReadFarAhead() {
        SteppedClient client = hold(connect("client", 0), Hold.CONGESTION);
        assertThat(flood(client)).isEqualTo(256 << 10);
        elapse(2);
        assertThat((100 - client.unread()) * LARGE).isEqualTo(BUDGET / 2);
        release(client, Hold.CONGESTION);
        assertThat(client.unread()).isZero();
    }

    @Test
    void allConnectionsShareABudgetThatLeavesRoomForLightOnes() {
        List<SteppedClient> fleet = IntStream.range(0, 200)
                .mapToObj(i -> hold(connect("device" + i, 0), Hold.FULL_QUEUE))
                .toList();
        int heldBytes = 0;
        for (SteppedClient device : fleet) {
            int read = flood(device);
            heldBytes += device.isClosed() ? 0 : read;
        }
        assertThat(heldBytes).isBetween(BUDGET, 4 * BUDGET + LARGE);

        SteppedClient worker = hold(worker(QoS.AT_LEAST_ONCE), Hold.FULL_QUEUE);
        send(worker, message("1"), PingReq.INSTANCE);
        elapse(1);
        assertThat(worker.replies).containsExactly(PingResp.INSTANCE);

        fleet.forEach(device -> device.close(null));
        elapse(6);
        assertThat(flood(worker)).isEqualTo(BUDGET / 2);
    }

    @Test
    void aPacketThatCannotBeHeldStaysInTheSocket() {
        SteppedClient client = hold(connect("client", 0), Hold.STORAGE);
        client.handler.onLargePacket(BUDGET);
        send(client, message("large"));
        elapse(3);

        assertThat(client.unread()).isOne();
        release(client, Hold.STORAGE);
        assertThat(watcher.messages).containsExactly("out=large");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 30})
    void aSocketThatIsNotReadIsProbedUntilItsKeepAliveExpires(int keepAlive) {
        SteppedClient client = hold(connect("client", keepAlive), Hold.FULL_QUEUE);
        flood(client);
        elapse(45);
        assertThat(client.replies).hasSize(9).containsOnly(PingResp.INSTANCE);
        assertThat(client.isClosed()).isFalse();
        elapse(1);
        assertThat(client.isClosed()).isEqualTo(keepAlive > 0);
    }

    @Test
    void acknowledgementsBeyondTheBoundWaitToo() {
        SteppedClient worker = hold(worker(QoS.AT_LEAST_ONCE), Hold.FULL_QUEUE);
        flood(worker);
        send(worker, new PubAck(1), message("last"));
        elapse(60);
        assertThat(worker.messages).hasSize(WINDOW);

        release(worker, Hold.FULL_QUEUE);
        assertThat(worker.messages).hasSize(WINDOW + 1);
        assertThat(watcher.messages).containsExactly("out=last");
        assertThat(counter("discarded")).isZero();
    }

    @Test
    void aClientThatReadsSlowlyIsHeardUntilItsRepliesPileUp() {
        SteppedClient worker = worker(QoS.AT_LEAST_ONCE);
        worker.setWritable(false);
        send(worker, PingReq.INSTANCE, message("1"), new PubAck(1), new PubAck(2));
        assertThat(worker.unread()).isZero();

        send(worker, IntStream.range(0, 1000).mapToObj(i -> PingReq.INSTANCE).toArray(MqttPacket[]::new));
        assertThat(worker.replies).hasSizeLessThan(256);
        // it reads a little, and the connection fills up again
        worker.handler.onWritable();
        node.settle();
        assertThat(worker.replies).hasSizeBetween(256, 512);
        worker.setWritable(true);
        node.settle();
        assertThat(worker.replies).hasSize(1001);
    }
}

package org.rmqtt.itest.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.fixture.CommonBroker.port;
import static org.rmqtt.itest.fixture.CommonBroker.unique;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Peer.Delivery;
import org.rmqtt.itest.fixture.Props;

/**
 * What becomes of the messages of a member of a shared group whose session ends, MQTT 5.0 section 4.8.2. The listener of
 * the member lets three messages be under way and four wait.
 */
class SharedLeftoversIT {
    private static final int MESSAGES = 7;

    private final String topic = unique("leftovers/");
    private final String id = unique("worker");
    private final List<Peer> peers = new ArrayList<>();
    private Peer publisher;

    @BeforeEach
    void connect() throws IOException {
        publisher = keep(Peer.of(5, unique("publisher")).connect(port()));
    }

    @AfterEach
    void disconnect() throws IOException {
        for (Peer peer : peers) {
            peer.close();
        }
    }

    private Peer keep(Peer peer) {
        peers.add(peer);
        return peer;
    }

    /** A member that has been sent three messages and has four more in its queue. */
    private Peer busyWorker(Peer.Setup setup, int qos) throws IOException {
        Peer worker = keep(setup.connect(port("small")));
        worker.subscribe("$share/g/" + topic, qos);
        for (int i = 0; i < MESSAGES; i++) {
            publisher.publish(topic, qos, "" + i);
        }
        return worker;
    }

    private Peer heir() throws IOException {
        Peer heir = keep(Peer.of(5, unique("heir")).connect(port()));
        heir.subscribe("$share/g/" + topic, 2);
        return heir;
    }

    private static void assertGets(Peer heir, int from, int to) throws IOException {
        List<String> texts = new ArrayList<>();
        for (int i = from; i < to; i++) {
            texts.add(heir.take().text());
        }
        assertThat(texts)
                .containsExactlyElementsOf(
                        IntStream.range(from, to).mapToObj(Integer::toString).toList());
        heir.expectNothing();
    }

    /** A worker that dies: nothing of a session without expiry outlives its connection. */
    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void anotherMemberGetsThemInTheirOrder(int level) throws IOException {
        Peer worker = busyWorker(Peer.of(level, id), 1);
        Peer heir = heir();
        worker.close();
        assertGets(heir, 0, MESSAGES);
    }

    @Test
    void acknowledgedOnesStayWithTheMemberThatHasThem() throws IOException {
        Peer worker = busyWorker(Peer.of(5, id), 1);
        Peer heir = heir();
        assertThat(worker.take().text()).isEqualTo("0");
        assertThat(worker.take().text()).isEqualTo("1");
        worker.ping();
        worker.close();
        assertGets(heir, 2, MESSAGES);
    }

    /** [MQTT5-4.8.2-5]: with QoS 2 the first three may have arrived. */
    @Test
    void aFlowOfQos2ThatHasBegunIsForNobodyElse() throws IOException {
        Peer worker = busyWorker(Peer.of(5, id), 2);
        Peer heir = heir();
        worker.close();
        assertGets(heir, 3, MESSAGES);
    }

    /** [MQTT5-4.8.2-6]. */
    @Test
    void whatAMemberHasRefusedIsForNobodyElse() throws IOException {
        Peer worker = busyWorker(Peer.of(5, id), 1);
        Peer heir = heir();
        Delivery refused = worker.receive();
        worker.ack(4, refused.id(), 0x87);
        worker.ping();
        worker.close();
        assertGets(heir, 1, MESSAGES);
    }

    @Test
    void soItIsWhenTheMemberComesBackWithACleanStart() throws IOException {
        busyWorker(Peer.of(5, id).resume(), 1).close();
        Peer heir = heir();
        heir.expectNothing();
        keep(Peer.of(5, id).connect(port()));
        assertGets(heir, 0, MESSAGES);
    }

    @Test
    void soItIsWhenItsSessionExpires() throws IOException {
        Peer worker = busyWorker(
                Peer.of(5, id)
                        .props(Props.none().number(Props.SESSION_EXPIRY, 1))
                        .notClean(),
                1);
        Peer heir = heir();
        worker.close();
        assertGets(heir, 0, MESSAGES);
    }
}

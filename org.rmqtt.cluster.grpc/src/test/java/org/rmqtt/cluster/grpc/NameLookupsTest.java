package org.rmqtt.cluster.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.cluster.grpc.Node.settings;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.rmqtt.test.support.Ports;

/** A name service that does not answer for some nodes. */
class NameLookupsTest {
    private final CountDownLatch answers = new CountDownLatch(1);
    private final List<String> asked = new CopyOnWriteArrayList<>();

    private InetAddress[] find(String name) throws UnknownHostException {
        asked.add(name);
        if (name.startsWith("slow")) {
            try {
                answers.await();
            } catch (InterruptedException e) {
                throw new UnknownHostException(name);
            }
        }
        return new InetAddress[] {InetAddress.getLoopbackAddress()};
    }

    @Test
    void aNodeWhoseNameIsNotFoundHoldsUpNobodyElse() throws Exception {
        Map<Long, String> addresses = Map.of(
                1L, "127.0.0.1:" + Ports.free(),
                2L, "quick.test:" + Ports.free(),
                3L, "slow.test:" + Ports.free(),
                4L, "slower.test:" + Ports.free());
        Map<Long, String> numbers = Map.of(1L, addresses.get(1L), 2L, "127.0.0.1" + port(addresses, 2));
        try (Node one = new Node(settings(1, addresses), this::find);
                Node two = new Node(settings(2, numbers))) {
            for (int lane = 0; lane < 2; lane++) {
                one.network.send(3, lane, Node.frame(0));
                one.network.send(4, lane, Node.frame(0));
            }
            until("both names are looked up", () -> asked.containsAll(List.of("slow.test", "slower.test")));
            for (int i = 0; i < 8; i++) {
                one.network.reconnect(3);
                one.network.send(3, i % 2, Node.frame(0));
            }
            one.network.answer("how", question -> question.bytes());
            byte[] answer = two.network
                    .ask(1, "how", Node.frame(7))
                    .toCompletableFuture()
                    .get(9, TimeUnit.SECONDS);
            assertThat(answer).isEqualTo(Node.frame(7));
            one.send(2, 0, 1);
            until("a node whose name is found gets frames", () -> two.frames.equals(List.of(1)));
            assertThat(asked.stream().filter("slow.test"::equals))
                    .as("under way at a time")
                    .hasSize(1);

            try (Node three =
                    new Node(settings(3, Map.of(3L, "127.0.0.1" + port(addresses, 3), 1L, numbers.get(1L))))) {
                answers.countDown();
                one.send(3, 0, 2);
                until("the other one is found when the service answers", () -> three.frames.equals(List.of(2)));
            }
        }
    }

    private static String port(Map<Long, String> addresses, long node) {
        return addresses.get(node).substring(addresses.get(node).lastIndexOf(':'));
    }

    @Test
    void aNameThatDoesNotExistIsAskedForAgain() throws IOException {
        Map<Long, String> addresses = Map.of(1L, "127.0.0.1:" + Ports.free(), 2L, "later.test:" + Ports.free());
        Map<Long, String> numbers = Map.of(1L, addresses.get(1L), 2L, "127.0.0.1" + port(addresses, 2));
        NameLookups.Service service = name -> {
            asked.add(name);
            if (asked.size() == 1) {
                throw new UnknownHostException(name);
            }
            return new InetAddress[] {InetAddress.getLoopbackAddress()};
        };
        try (Node one = new Node(settings(1, addresses), service);
                Node two = new Node(settings(2, numbers))) {
            one.send(2, 0, 1);
            until("it has come", () -> two.frames.equals(List.of(1)));
        }
    }
}

package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.Socket;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.test.support.RawClient;

/** The numbered MQTT 5.0 clients of a {@link Fill}. They connect without TLS, whose handshakes would take most of the time. */
final class FillClients {

    static final int QUOTA_EXCEEDED = 0x97;
    static final int EXPIRY_SECONDS = 86_400;

    private static final int THREADS = 16;
    private static final int WINDOW = 32;

    /** Returns false when there is nothing more to do. */
    interface Task {
        boolean run(int number) throws Exception;
    }

    private FillClients() {}

    static String id(int number) {
        return "fill" + number;
    }

    static Peer.Setup persistent(int number) {
        return Peer.of(5, id(number))
                .props(Props.none().number(Props.SESSION_EXPIRY, EXPIRY_SECONDS))
                .resume();
    }

    /** Sends CONNECT to the node that a number selects. */
    static Peer dial(Site site, int number, Peer.Setup client) throws IOException {
        Node node = site.nodes.get(Math.floorMod(number, site.nodes.size()));
        return client.credentials(Production.user("globex"), Production.PASSWORD)
                .dial(new Socket(node.address(), 1883));
    }

    /** Reads CONNACK, which may refuse the client only with Quota exceeded. */
    static boolean isAccepted(Peer client) throws IOException {
        int code = client.await(2).at(1);
        assertThat(code).as("CONNACK").isIn(0, QUOTA_EXCEEDED);
        return code == 0;
    }

    static Peer connect(Site site, int number, Peer.Setup setup) throws IOException {
        Peer client = dial(site, number, setup);
        client.raw().expectConnAck(0);
        return client;
    }

    static Peer resume(Site site, int number) throws IOException {
        Peer client = dial(site, number, persistent(number));
        RawClient.Packet connAck = client.raw().expectConnAck(0);
        assertThat(connAck.at(0)).as("Session Present of " + id(number)).isOne();
        return client;
    }

    /** Deletes sessions with a clean start. */
    static void delete(Site site, List<Integer> sessions) throws Exception {
        untilRefused(0, index -> {
            if (index < sessions.size()) {
                try (Peer client = connect(site, sessions.get(index), Peer.of(5, id(sessions.get(index))))) {
                    client.disconnect();
                }
            }
            return index < sessions.size();
        });
    }

    /** Runs a task with rising numbers on several threads, until it returns false. */
    static void untilRefused(int first, Task task) throws Exception {
        AtomicInteger next = new AtomicInteger(first);
        AtomicBoolean isOver = new AtomicBoolean();
        Callable<Boolean> worker = () -> {
            try {
                boolean goesOn = true;
                while (goesOn && !isOver.get()) {
                    goesOn = task.run(next.getAndIncrement());
                }
                return goesOn;
            } finally {
                isOver.set(true);
            }
        };
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            for (Future<Boolean> result : threads.invokeAll(Collections.nCopies(THREADS, worker))) {
                result.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }

    /** Publishes numbered messages with QoS 1, and returns the numbers that were accepted. */
    static BitSet publish(
            Peer publisher,
            int first,
            int count,
            boolean retain,
            IntFunction<String> topic,
            IntFunction<String> payload)
            throws IOException {
        BitSet accepted = new BitSet();
        for (int from = first; from < first + count; from += WINDOW) {
            int to = Math.min(first + count, from + WINDOW);
            for (int i = from; i < to; i++) {
                publisher.sendPublish(retain ? 3 : 2, topic.apply(i), i - from + 1, Props.none(), payload.apply(i));
            }
            for (int i = from; i < to; i++) {
                int code = publisher.awaitAck(4, i - from + 1);
                assertThat(code).as("PUBACK").isIn(0, 0x10, QUOTA_EXCEEDED);
                accepted.set(i, code != QUOTA_EXCEEDED);
            }
        }
        return accepted;
    }

    /** A counter ({@code metrics}) or a gauge ({@code stats}), summed over all nodes. */
    static long sum(Site site, String kind, String name) throws Exception {
        return site.nodes
                .get(0)
                .call("GET", "/" + kind + "/sum", null)
                .object()
                .getAsJsonObject(kind)
                .get(name)
                .getAsLong();
    }

    static void awaitAlarm(Site site) {
        Model.eventually(
                "the memory alarm",
                () -> assertThat(site.nodes
                                .get(0)
                                .call("GET", "/alarms", null)
                                .object()
                                .getAsJsonArray("now")
                                .toString())
                        .contains("client state uses"));
    }
}

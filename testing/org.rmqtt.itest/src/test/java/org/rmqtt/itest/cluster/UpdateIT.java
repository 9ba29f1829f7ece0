package org.rmqtt.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.ClusterPool;
import org.rmqtt.itest.fixture.Console;
import org.rmqtt.itest.fixture.Traffic;
import org.rmqtt.test.support.load.FailureDetection;

/** The bundles of the cluster are updated in running nodes. */
@Tag("long")
@ClusterPool.Borrower
@FailureDetection
class UpdateIT {
    private static final String RAFT = "org.rmqtt.cluster.raft";
    private static final String GRPC = "org.rmqtt.cluster.grpc";
    private static final String KEEPS = "remains a cluster member";
    private static final String DRAINED = "has left the cluster, and refuses clients";

    private static ClusterNodes nodes;

    @BeforeAll
    static void start() throws Exception {
        nodes = ClusterPool.borrow(Map.of("node_down_timeout", "'3s'"));
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private static void console(int node, String bundle, String action) throws Exception {
        nodes.mark(node);
        assertThat(Console.of(nodes.node(node))
                        .post("/bundles/" + bundle, Map.of("action", action))
                        .statusCode())
                .isEqualTo(200);
    }

    /** The first half of an update. */
    private static void suspend(int node) throws Exception {
        nodes.mark(node);
        nodes.node(node).command("stop -t " + RAFT, "shell", "--data-dir", "data");
        nodes.await(node, KEEPS);
    }

    @Test
    void clientsStayAndEachMessageReachesEveryNodeOnceAndInOrder() throws Exception {
        List<Client> subscribers = new ArrayList<>();
        List<Client> publishers = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            subscribers.add(Client.durable("kept" + node, nodes.port(node)));
            subscribers.add(Client.clean("clean" + node, nodes.port(node)));
            publishers.add(Client.connect("publisher" + node, nodes.port(node), node == 1, node == 1 ? 0 : 3600));
        }
        for (Client subscriber : subscribers) {
            subscriber.subscribe("flow/#", 2);
        }
        AtomicBoolean done = new AtomicBoolean();
        List<FutureTask<Integer>> senders = IntStream.range(0, 3)
                .mapToObj(i -> beside(() -> {
                    int sent = 0;
                    while (!done.get()) {
                        publishers.get(i).publish("flow/" + i, "" + sent, 1 + sent++ % 2);
                        Traffic.pace();
                    }
                    return sent;
                }))
                .toList();

        // one of them leads
        for (int node = 1; node <= 3; node++) {
            console(node, node == 2 ? GRPC : RAFT, "update");
            nodes.await(node, KEEPS);
            nodes.awaitMember(node);
        }

        done.set(true);
        List<Integer> counts = new ArrayList<>();
        for (FutureTask<Integer> sender : senders) {
            counts.add(sender.get(1, TimeUnit.MINUTES));
        }
        for (Client subscriber : subscribers) {
            expect(subscriber, counts);
        }
        subscribers.addAll(publishers);
        assertThat(subscribers).allMatch(Client::stayedConnected);
        subscribers.forEach(Client::close);
    }

    private static void expect(Client subscriber, List<Integer> counts) throws Exception {
        List<String> got =
                subscriber.next(counts.stream().mapToInt(count -> count).sum());
        for (int i = 0; i < counts.size(); i++) {
            String start = "flow/" + i + "=";
            assertThat(got.stream().filter(text -> text.startsWith(start)).toList())
                    .isEqualTo(IntStream.range(0, counts.get(i))
                            .mapToObj(number -> start + number)
                            .toList());
        }
    }

    private static <T> FutureTask<T> beside(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    @Test
    void aNodeIsWaitedForLongerThanADeadOneAndSoAreItsNewClients() throws Exception {
        try (Client there = Client.durable("there", nodes.port(3));
                Client here = Client.clean("here", nodes.port(1));
                Client clean = Client.clean("passing", nodes.port(3));
                Client other = Client.clean("other", nodes.port(1))) {
            there.subscribe("long", 1);
            clean.subscribe("clock", 1);
            console(3, RAFT, "stop");
            nodes.await(3, KEEPS);
            FutureTask<Client> newcomer = beside(() -> Client.clean("newcomer", nodes.port(3)));
            CompletableFuture<?> sent = here.send("long", "1", 1, false);

            // acknowledged after node_down_timeout
            other.publish("clock", "1", 1);
            assertThat(sent).isNotDone();
            console(3, RAFT, "start");

            assertThat(there.next()).isEqualTo("long=1");
            assertThat(clean.next()).isEqualTo("clock=1");
            sent.get(1, TimeUnit.MINUTES);
            newcomer.get(1, TimeUnit.MINUTES).close();
            assertThat(there.stayedConnected()).isTrue();
        }
    }

    @Test
    @Tag("soak")
    void anUpdateThatDoesNotEndLosesNothing() throws Exception {
        try (Client there = Client.durable("left", nodes.port(2));
                Client here = Client.clean("stays", nodes.port(1))) {
            there.subscribe("stuck", 1);
            suspend(2);
            CompletableFuture<?> sent = here.send("stuck", "1", 1, false);
            nodes.await(2, "refusing clients until");
            sent.get(1, TimeUnit.MINUTES);

            console(2, RAFT, "start");
            nodes.awaitMember(2);
            there.awaitDisconnected();
        }
        try (Client back = Client.durable("left", nodes.port(2))) {
            assertThat(back.next()).isEqualTo("stuck=1");
        }
    }

    @Test
    void aNodeKeepsItsClientsForTheGracePeriodAndThenDrains() throws Exception {
        setGrace("1s");
        for (String bundle : List.of(RAFT, GRPC)) {
            try (Client drained = Client.clean("drained", nodes.port(1))) {
                console(1, bundle, "stop");
                drained.awaitDisconnected();
            }
            nodes.await(1, DRAINED);
            console(1, bundle, "start");
            nodes.awaitMember(1);
        }
        setGrace("1h");
        try (Client stays = Client.clean("stays", nodes.port(1));
                Client there = Client.durable("elsewhere", nodes.port(2))) {
            there.subscribe("unlisted", 1);
            nodes.stopPlugin(1);
            nodes.await(1, KEEPS);
            CompletableFuture<?> sent = stays.send("unlisted", "1", 1, false);
            nodes.startPlugin(1);
            nodes.awaitMember(1);

            sent.get(1, TimeUnit.MINUTES);
            assertThat(there.next()).isEqualTo("unlisted=1");
            assertThat(stays.stayedConnected()).isTrue();
        }
    }

    private static void setGrace(String duration) throws Exception {
        nodes.change(1, "stop_grace_period", "\"" + duration + "\"");
        nodes.await(1, "Configuration reloaded after a file change");
    }
}

package org.rmqtt.itest.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.test.support.Seeds;
import org.rmqtt.test.support.load.FailureDetection;

/** Paho workers crash, hang and are replaced under new client ids, while the node that dispatches their queue is killed. */
@Tag("soak")
@FailureDetection
class PahoWorkersIT {
    private static final int MESSAGES = 100_000;
    private static final int WORKERS = 6;
    private static final int WINDOW = 1_000;
    private static final int MAX_BACKLOG = 10_000;
    private static final String QUEUE = "/queues/jobs";
    /** These crash every worker that receives them. */
    private static final Set<Integer> POISON = Set.of(1_000, 39_900, 77_777);

    private final Random random = new Random(Seeds.first());
    private final Set<Integer> processed = ConcurrentHashMap.newKeySet();
    private final List<PahoWorker> workers = new ArrayList<>();
    private final List<Integer> ports = new ArrayList<>();
    private int published;

    @AfterEach
    void stopWorkers() throws Exception {
        for (PahoWorker worker : workers) {
            worker.kill();
        }
    }

    @Test
    void everyMessageIsProcessedOrIsADeadLetter(@TempDir Path directory) throws Exception {
        try (ClusterNodes cluster = start(directory)) {
            int dispatcher = until(
                            "a node dispatches the queue",
                            () -> new Api(cluster.node(1)).get(QUEUE).object().get("dispatching_node"),
                            node -> node != null && !node.isJsonNull())
                    .getAsInt();
            int survivor = dispatcher % 3 + 1;
            Api api = new Api(cluster.node(survivor));
            IntStream.rangeClosed(1, 3).forEach(node -> ports.add(cluster.port(node)));
            try (Peer publisher = Peer.of(4, "publisher").keepAlive(0).connect(cluster.port(survivor))) {
                runUntilProcessed(MESSAGES * 2 / 5, publisher);
                api.await("/health/replicated", answer -> answer.status() == 200);
                assertThat(api.get(QUEUE).object().get("dispatching_node").getAsInt())
                        .isEqualTo(dispatcher);
                runUntilProcessed(MESSAGES / 2, publisher);
                cluster.kill(dispatcher);
                ports.remove(Integer.valueOf(cluster.port(dispatcher)));
                runUntilProcessed(MESSAGES - MAX_BACKLOG, publisher);
                runUntil("all are published", publisher, () -> published == MESSAGES);
                // a message becomes a dead letter only while others succeed
                runUntil("the poison is gone", publisher, () -> {
                    publisher.publish("jobs/new", 1, "0");
                    return deadLetters(api).containsAll(POISON);
                });
                runUntil(
                        "the queue is empty",
                        publisher,
                        () -> isEmpty(api.get(QUEUE).object()));
            }

            Set<Integer> letters = until(
                    "each message is processed or is a dead letter",
                    () -> deadLetters(api),
                    dead -> IntStream.range(0, MESSAGES)
                            .allMatch(number -> processed.contains(number) || dead.contains(number)));
            assertThat(letters).containsAll(POISON);
            assertThat(api.get(QUEUE).object().get("timeouts").getAsLong())
                    .as("timeouts of hung workers")
                    .isPositive();
            System.out.printf(
                    "%d workers processed %d messages; %d dead letters%n",
                    workers.size(), processed.size(), letters.size());
        }
    }

    private static ClusterNodes start(Path directory) throws IOException {
        for (int node = 1; node <= 3; node++) {
            Files.writeString(
                    Files.createDirectories(directory.resolve("node" + node + "/config/plugins"))
                            .resolve("rmqtt-queue.toml"),
                    "[[queues]]\nname = 'jobs'\ntopic_filter = 'jobs/#'\nack_timeout = '2s'\n");
        }
        return new ClusterNodes(directory, 3)
                .brokerKey("plugins.default_startups", "['rmqtt-cluster-raft', 'rmqtt-http-api', 'rmqtt-queue']")
                .brokerKey("listener.tcp.external.max_inflight", "64")
                .startAll();
    }

    /** In stages, so that the timeout is for a stall rather than for the whole run. */
    private void runUntilProcessed(int count, Peer publisher) {
        while (processed.size() < count) {
            int stage = Math.min(count, processed.size() + MAX_BACKLOG);
            runUntil(stage + " messages are processed", publisher, () -> processed.size() >= stage);
            System.out.printf("%tT %d processed, %d workers%n", System.currentTimeMillis(), stage, workers.size());
        }
    }

    /** Publishes, and replaces failed workers, until the condition holds. */
    private void runUntil(String what, Peer publisher, Callable<Boolean> condition) {
        until(what, () -> {
            long running =
                    workers.stream().filter(worker -> !worker.hasFailed()).count();
            for (long i = running; i < WORKERS; i++) {
                addWorker();
            }
            for (int i = 0; i < 3 && published < Math.min(MESSAGES, processed.size() + MAX_BACKLOG); i++) {
                publishWindow(publisher);
            }
            return condition.call();
        });
    }

    private void addWorker() {
        PahoWorker worker = new PahoWorker(
                this::process,
                random.nextInt(500, 3000),
                random.nextBoolean() ? PahoWorker.Failure.CRASH : PahoWorker.Failure.HANG);
        workers.add(worker);
        worker.start(
                ports.get(workers.size() % ports.size()),
                "worker-" + workers.size(),
                random.nextBoolean(),
                random.nextBoolean(),
                "$queue/jobs");
    }

    private boolean process(String payload) {
        int number = Integer.parseInt(payload);
        if (POISON.contains(number)) {
            return false;
        }
        processed.add(number);
        return true;
    }

    private void publishWindow(Peer publisher) throws IOException {
        for (int id = 1; id <= WINDOW; id++) {
            publisher.sendPublish(2, "jobs/new", id, Props.none(), Integer.toString(published++));
        }
        for (int id = 1; id <= WINDOW; id++) {
            publisher.awaitAck(4, id);
        }
    }

    private static boolean isEmpty(JsonObject queue) {
        return !queue.get("dispatching_node").isJsonNull()
                && queue.get("messages").getAsLong() == 0;
    }

    private static Set<Integer> deadLetters(Api api) throws Exception {
        return api.get(QUEUE + "/dead-letters?limit=1000").object().getAsJsonArray("items").asList().stream()
                .map(JsonElement::getAsJsonObject)
                .map(letter -> letter.getAsJsonObject("message").get("payload").getAsString())
                .map(payload -> Integer.valueOf(new String(Base64.getDecoder().decode(payload), UTF_8)))
                .collect(Collectors.toSet());
    }
}

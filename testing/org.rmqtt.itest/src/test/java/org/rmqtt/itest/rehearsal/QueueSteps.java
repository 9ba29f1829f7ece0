package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.rmqtt.itest.fixture.Peer;

/** Changes to the work queues, their plug-in and their consumers. */
final class QueueSteps {
    private static final String JOBS = "/queues/jobs";
    private static final String STRICT = "/queues/strict";
    private static final String OUTAGE = "/queues/outage";
    private static final String PLUGIN = "/plugins/all/" + Production.QUEUE;
    private static final int CONSUMERS = 3;
    private static final int LETTERS = 200;
    private static final int OUTAGE_REJECTIONS = 20;

    private QueueSteps() {}

    static void startConsumers(Stage stage) {
        stage.model().plugins.put(Production.QUEUE, true);
        await(stage, JOBS, queue -> true);
        IntStream.range(0, CONSUMERS).forEach(i -> stage.fleet().addConsumer());
    }

    /** Waits until a node dispatches the queue, and its status is as wanted. */
    private static JsonObject await(Stage stage, String path, Predicate<JsonObject> wanted) {
        Node asked = stage.anyNode();
        return until(
                "the status of " + path,
                () -> asked.api().get(path).object(),
                queue -> queue.has("dispatching_node")
                        && !queue.get("dispatching_node").isJsonNull()
                        && wanted.test(queue));
    }

    private static Node node(Stage stage, long id) throws Exception {
        for (Node node : stage.site().nodes) {
            if (node.id() == id) {
                return node;
            }
        }
        throw new AssertionError("unknown node " + id);
    }

    /** A consumer hangs, is killed, and is replaced under a new id. Its abandoned session must hold back no message. */
    static void replaceConsumer(Stage stage) throws Exception {
        Subscriber old = stage.pick(stage.fleet().consumers);
        old.hang();
        until(old + " holds messages", old::holdsMessages);
        stage.fleet().checkDelivery();
        stage.fleet().removeConsumer(old);
        stage.fleet().addConsumer();
        stage.fleet().checkDelivery();
        stage.anyNode().login(Peer.of(4, old.id), old.tenant).close();
    }

    static void reconfigure(Stage stage) throws Exception {
        Map<String, Object> keys = Map.of(
                "queues.0.order_by", stage.pick(List.of("none", "topic", "clientid")),
                "queues.0.max_inflight", stage.random().nextInt(1, 16),
                "queues.0.max_messages", 1_000_000 + stage.freshNumber());
        SettingSteps.setOnAll(stage, Production.QUEUE, keys);
        keys.forEach(
                (key, value) -> stage.model().settings.put(new Model.Key(Production.QUEUE, key), value.toString()));
    }

    /** The queue must also collect the messages that are published while the plug-in runs nowhere. */
    static void restartPlugin(Stage stage) throws Exception {
        withBacklog(stage, () -> {
            stage.anyNode().call("PUT", PLUGIN + "/unload", null);
            until("no node lists a queue", () -> stage.anyNode().rows("/queues").isEmpty());
            stage.fleet().awaitBacklog();
            stage.anyNode().call("PUT", PLUGIN + "/load", null);
        });
    }

    static void updatePlugin(Stage stage) throws Exception {
        withBacklog(stage, () -> {
            long dispatcher =
                    await(stage, JOBS, queue -> true).get("dispatching_node").getAsLong();
            PluginSteps.update(stage, node(stage, dispatcher), "org.rmqtt.queue");
        });
    }

    private static void withBacklog(Stage stage, Bystander.Procedure procedure) throws Exception {
        stage.fleet().consumers.forEach(consumer -> consumer.setEnabled(false));
        await(
                stage,
                JOBS,
                queue -> queue.get("consumers").getAsInt() == 0
                        && queue.get("messages").getAsInt() >= 20);
        procedure.run();
        await(stage, JOBS, queue -> queue.get("messages").getAsInt() >= 20);
        stage.fleet().consumers.forEach(consumer -> consumer.setEnabled(true));
    }

    /** A consumer rejects all messages. The dead letters outlast a restart of the node that stores them, and are then retried. */
    static void retryDeadLetters(Stage stage) throws Exception {
        int run = stage.freshNumber();
        List<String> payloads = IntStream.range(0, LETTERS)
                .mapToObj(i -> "letter " + run + " " + i)
                .toList();
        try (Peer client = stage.anyNode().login(Peer.of(5, "checker"), "globex")) {
            for (String payload : payloads) {
                assertThat(client.publish("strict/a", 1, payload)).isZero();
            }
            assertThat(client.subscribe("$queue/strict", 1)).isOne();
            for (int i = 0; i < LETTERS; i++) {
                client.ack(4, client.receive().id(), 0x80);
            }
            awaitLetters(stage);
        }
        stage.anyNode()
                .api()
                .await(
                        "/alarms",
                        alarms -> alarms.object().get("now").toString().contains("queue strict has dead letters"));
        JsonObject page =
                stage.anyNode().call("GET", STRICT + "/dead-letters", null).object();
        assertThat(page.getAsJsonArray("items").asList())
                .anySatisfy(letter -> assertThat(
                                letter.getAsJsonObject().get("published_at").getAsLong())
                        .isLessThan(letter.getAsJsonObject().get("rejected_at").getAsLong()));
        NodeSteps.restart(
                stage,
                node(
                        stage,
                        page.getAsJsonArray("items")
                                .get(0)
                                .getAsJsonObject()
                                .get("node_id")
                                .getAsLong()));
        awaitLetters(stage);

        try (Peer client = stage.anyNode().login(Peer.of(5, "checker"), "globex")) {
            assertThat(client.subscribe("$share/$queue:strict/#", 1)).isOne();
            stage.anyNode().call("PUT", STRICT + "/dead-letters/retry", null);
            for (Set<String> missing = new HashSet<>(payloads); !missing.isEmpty(); ) {
                missing.remove(client.take().text());
            }
            await(stage, STRICT, queue -> queue.get("messages").getAsInt() == 0);
        }
    }

    /** A consumer rejects each message more often than max_deliveries allows, and then recovers. Only the bad message becomes a dead letter. */
    static void outage(Stage stage) throws Exception {
        Node node = stage.anyNode();
        Set<String> pending = new HashSet<>(Set.of("first", "second"));
        try (Peer publisher = node.login(Peer.of(5, "checker"), "globex");
                Peer consumer = stage.anyNode().login(Peer.of(5, Ballast.PREFIX + "-consumer"), "globex")) {
            for (String payload : List.of("bad", "first", "second")) {
                assertThat(publisher.publish("outage/a", 1, payload)).isZero();
            }
            assertThat(consumer.subscribe("$share/$queue:outage/#", 1)).isOne();
            for (int i = 0; i < OUTAGE_REJECTIONS; i++) {
                consumer.ack(4, consumer.receive().id(), 0x80);
            }
            assertThat(deadLetters(node)).as("dead letters after the outage").isEmpty();

            until("the bad message is a dead letter", () -> {
                publisher.publish("outage/a", 1, "later");
                for (pending.add("later"); !pending.isEmpty(); ) {
                    var message = consumer.receive();
                    pending.remove(message.text());
                    consumer.ack(4, message.id(), message.text().equals("bad") ? 0x80 : 0);
                }
                return deadLetters(node).size() == 1;
            });
            await(stage, OUTAGE, queue -> queue.get("messages").getAsInt() == 0);
            skip(stage, publisher, consumer);
        }
        node.call("DELETE", OUTAGE + "/dead-letters", null);
    }

    /** A bad message is alone in its queue, so its failures do not count. An operator skips it, through any node. */
    private static void skip(Stage stage, Peer publisher, Peer consumer) throws Exception {
        Node node = stage.anyNode();
        assertThat(skipped(node)).isZero();
        assertThat(publisher.publish("outage/a", 1, "blocking")).isZero();
        consumer.ack(4, consumer.receive().id(), 0x80);
        assertThat(consumer.receive().text()).isEqualTo("blocking");

        assertThat(skipped(node)).isOne();

        until("it is a dead letter", () -> deadLetters(node).toString().contains("skipped by an operator"));
        await(stage, OUTAGE, queue -> queue.get("messages").getAsInt() == 0);
    }

    private static int skipped(Node node) throws Exception {
        return node.call("PUT", OUTAGE + "/skip", null).object().get("skipped").getAsInt();
    }

    private static List<JsonElement> deadLetters(Node node) throws Exception {
        return node.call("GET", OUTAGE + "/dead-letters", null)
                .object()
                .getAsJsonArray("items")
                .asList();
    }

    private static void awaitLetters(Stage stage) {
        await(
                stage,
                STRICT,
                queue -> queue.get("dead_letters").getAsInt() == LETTERS
                        && queue.get("messages").getAsInt() == 0);
    }
}

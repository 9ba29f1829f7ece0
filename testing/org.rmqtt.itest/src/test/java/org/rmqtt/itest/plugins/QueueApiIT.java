package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonObject;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;

/** A work queue as its operator sees it in the HTTP API, from its first message to its deletion. */
@Tag("long")
class QueueApiIT {
    private static final String QUEUE = "/queues/watched";
    private static final String LETTERS = QUEUE + "/dead-letters";

    private Api api;

    @Test
    void anOperatorWatchesPurgesAndDeletesAQueue() throws Exception {
        try (BrokerProcess broker = BrokerPool.broker()
                        .plugin("rmqtt-http-api", "metrics_sample_interval = '1s'")
                        .plugin(
                                "rmqtt-queue",
                                "[[queues]]\nname = 'watched'\ntopic_filter = 'watched/#'\nmax_messages = 3\nmax_deliveries = 1\nack_timeout = '1h'")
                        .borrow();
                Peer publisher = Peer.of(5, "publisher").connect(broker.port())) {
            api = new Api(broker);
            api.await(QUEUE, answer -> answer.text().contains("\"dispatching_node\":1"));
            fillAndPurge(publisher);
            try (Peer worker = Peer.of(5, "worker").connect(broker.port())) {
                rejectRetryAndPurge(publisher, worker);
            }
            assertThat(api.call("DELETE", QUEUE, null).status()).isEqualTo(409);

            publisher.publish("watched/x", 1, "left");
            broker.plugin("rmqtt-queue", "queues = []\n");
            awaitAlarms("queue watched is not configured but still has messages; configure or delete it");
            assertThat(api.call("DELETE", QUEUE + "/messages", null).status()).isEqualTo(409);
            assertThat(api.call("DELETE", QUEUE, null).text()).isEqualTo("{\"deleted\":\"watched\"}");
            api.await(QUEUE, answer -> answer.status() == 404);
            awaitAlarms();
            assertThat(api.get("/audit").text()).contains("DELETE /api/v1/queues/watched/messages");
        }
    }

    private void fillAndPurge(Peer publisher) throws Exception {
        AtomicLong published = new AtomicLong();
        until("the queue rejects", () -> publisher.publish("watched/a", 1, "n" + published.incrementAndGet()) == 0x97);
        awaitAlarms("queue watched is full and rejects publishers");
        long depth = published.get() - 1;
        assertThat(depth).isGreaterThanOrEqualTo(3);
        // the metric is a sample, which may be older than the alarm
        awaitMetric("messages", depth);
        assertThat(api.get("/metrics/prometheus").text())
                .contains(
                        "rmqtt_queue_messages{node=\"1\",queue=\"watched\"} " + depth,
                        "rmqtt_queue_full{node=\"1\",queue=\"watched\"} 1",
                        "rmqtt_queues_messages{node=\"1\"} " + depth,
                        "rmqtt_queue_redelivered_total{")
                .doesNotContain("Metric queue");

        browse(depth);

        long dropsBefore = fullQueueDrops();
        assertThat(api.call("DELETE", QUEUE + "/messages", null).text()).isEqualTo("{\"dropped\":" + depth + "}");
        awaitMetric("messages", 0);
        awaitAlarms();
        assertThat(fullQueueDrops()).as("a purge is no overflow").isEqualTo(dropsBefore);
    }

    private void browse(long depth) throws Exception {
        JsonObject first = api.get(QUEUE + "/messages?limit=1&max_payload=1").object();
        assertThat(first.get("items").toString())
                .contains(
                        "\"topic\":\"watched/a\"",
                        "\"bytes\":2,\"truncated\":true,\"encoding\":\"plain\",\"payload\":\"n\"");
        JsonObject rest = api.get(
                        QUEUE + "/messages?cursor=" + first.get("next").getAsString())
                .object();
        assertThat(rest.getAsJsonArray("items")).hasSize((int) depth - 1);
        assertThat(rest.get("next").isJsonNull()).isTrue();
        assertThat(api.get(QUEUE + "/messages?cursor=1.x").status()).isEqualTo(400);
        assertThat(api.get(QUEUE + "/messages?cursor=1.2-0-0-0-0").status()).isEqualTo(409);
        assertThat(api.get("/queues/unknown/messages").status()).isEqualTo(404);
    }

    private long fullQueueDrops() throws Exception {
        JsonObject metrics = api.get("/metrics/1").object().getAsJsonObject("metrics");
        return metrics.get("messages.dropped.queue.full").getAsLong();
    }

    private void rejectRetryAndPurge(Peer publisher, Peer worker) throws Exception {
        assertThat(worker.subscribe("$queue/watched", 1)).isOne();
        for (String payload : List.of("first", "second")) {
            until("the queue accepts", () -> publisher.publish("watched/a", 1, payload) == 0);
            worker.ack(4, worker.receive().id(), 0x80);
        }
        awaitMetric("dead_letters", 2);
        awaitMetric("consumers", 1);
        awaitAlarms("queue watched has dead letters; retry or purge them");
        JsonObject page = api.get(LETTERS + "?limit=1").object();
        assertThat(page.get("total").getAsInt()).isEqualTo(2);
        assertThat(page.getAsJsonArray("items")).hasSize(1);
        String oldest = page.getAsJsonArray("items")
                .get(0)
                .getAsJsonObject()
                .get("letter")
                .getAsString();

        assertThat(api.call("PUT", LETTERS + "/retry?letter=unknown", null).status())
                .isEqualTo(404);
        assertThat(api.call("PUT", LETTERS + "/retry?letter=" + oldest, null).text())
                .isEqualTo("{\"retried\":1}");
        assertThat(worker.take().text()).isEqualTo("first");
        awaitMetric("dead_letters", 1);
        assertThat(api.call("DELETE", LETTERS, null).text()).isEqualTo("{\"dropped\":1}");
        awaitAlarms();
    }

    private void awaitMetric(String name, long value) {
        api.await(QUEUE, answer -> answer.object().get(name).getAsLong() == value);
    }

    private void awaitAlarms(String... texts) {
        until(
                "the alarms of queues",
                () -> api.get("/alarms").object().getAsJsonArray("now").asList().stream()
                        .map(alarm -> alarm.getAsJsonObject().get("text").getAsString())
                        .filter(text -> text.startsWith("queue "))
                        .toList(),
                List.of(texts)::equals);
    }
}

package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.rmqtt.itest.fixture.Peer;

/** A wrong remote topic makes dead letters. They outlast the node that stores them, and are retried once the topic is corrected. */
final class DeadLetterStep {
    private static final String PATH = "/bridges/" + Production.BRIDGE + "/plant/dead-letters";
    private static final int MESSAGES = 1500;

    private DeadLetterStep() {}

    static void run(Stage stage) throws Exception {
        int run = stage.freshNumber();
        configure(stage, "strict" + run, "${level.9}", "wrong" + run);
        List<String> payloads = IntStream.range(0, MESSAGES)
                .mapToObj(i -> "acme letter " + run + " " + i)
                .toList();
        try (Peer client = stage.anyNode().login(Peer.of(4, "checker"), "acme")) {
            for (String payload : payloads) {
                client.publish("strict" + run, 1, payload);
            }
        }
        JsonObject oldest =
                awaitLetters(stage, MESSAGES).getAsJsonArray("items").get(0).getAsJsonObject();
        assertThat(oldest.get("reason").getAsString()).contains("invalid remote topic");
        until(
                "the alarm",
                () -> stage.anyNode()
                        .call("GET", "/alarms", null)
                        .object()
                        .get("now")
                        .toString()
                        .contains("dead letters"));

        for (Node node : stage.site().nodes) {
            if (node.id() == oldest.get("node_id").getAsLong()) {
                NodeSteps.restart(stage, node);
            }
        }
        configure(stage, "strict" + run, "data/annex", "corrected" + run);
        awaitLetters(stage, MESSAGES);
        stage.anyNode().call("PUT", PATH + "/retry", null);

        until("the letters arrive", () -> stage.fleet().remote.received.containsAll(payloads));
        awaitLetters(stage, 0);
    }

    /** The marker is the filter of a further entry, whose subscription shows that the change is in force. */
    private static void configure(Stage stage, String topic, String remoteTopic, String marker) throws Exception {
        Map<String, String> keys = new HashMap<>();
        List<String> topics = List.of(topic, marker);
        for (int i = 0; i < topics.size(); i++) {
            String entry = "bridges.0.entries." + (i + 1) + ".";
            keys.put(entry + "local.topic_filter", "$tenant/acme/" + topics.get(i));
            keys.put(entry + "remote.topic", remoteTopic);
        }
        SettingSteps.setOnAll(stage, Production.BRIDGE, keys);
        for (Node node : stage.site().nodes) {
            until(
                    "the change is in force",
                    () -> node.call("GET", "/subscriptions?topic=$tenant/acme/" + marker, null)
                            .text()
                            .contains(marker));
        }
    }

    private static JsonObject awaitLetters(Stage stage, int count) {
        return until(
                count + " dead letters",
                () -> stage.anyNode().api().get(PATH).object(),
                page -> page.has("total")
                        && page.get("total").getAsInt() >= count
                        && page.getAsJsonArray("items").isEmpty() == (count == 0));
    }
}

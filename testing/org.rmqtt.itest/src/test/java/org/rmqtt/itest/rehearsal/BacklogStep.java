package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonElement;
import com.google.gson.JsonPrimitive;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.rmqtt.itest.fixture.Api.Answer;
import org.rmqtt.itest.fixture.Peer;

/** A client with a long queue returns to each node in turn, sooner than the queue can follow it. */
final class BacklogStep {
    private static final String NAME = Ballast.PREFIX + "-roaming";
    private static final String PADDING = "x".repeat(64 << 10);
    private static final int MESSAGES = 600;

    private BacklogStep() {}

    static void run(Stage stage) throws Exception {
        try (Peer client = resume(stage.anyNode())) {
            assertThat(client.subscribe(NAME, 1)).isOne();
            client.disconnect();
        }
        try (Peer publisher = stage.anyNode().login(Peer.of(4, NAME + "-publisher"), "globex")) {
            for (int i = 0; i < MESSAGES; i++) {
                publisher.publish(NAME, 1, i + PADDING);
            }
        }
        for (Node node : stage.site().nodes) {
            resume(node).close();
        }
        assertThat(browse(stage))
                .as("the listed backlog")
                .isEqualTo(IntStream.range(0, MESSAGES).boxed().toList());
        try (Peer client = resume(stage.anyNode())) {
            for (int i = 0; i < MESSAGES; i++) {
                assertThat(client.take().text().equals(i + PADDING))
                        .as("queued message " + i)
                        .isTrue();
            }
        }
        stage.anyNode().login(Peer.of(4, NAME), "globex").close();
    }

    /** The numbers of the messages, with each page from any node. The API answers 409 while the backlog is being copied. */
    private static List<Integer> browse(Stage stage) {
        String path = "/sessions/messages?max_payload=8&clientid=$tenant/globex/" + NAME + "&cursor=";
        List<Integer> numbers = new ArrayList<>();
        JsonElement next = new JsonPrimitive("");
        while (!next.isJsonNull()) {
            String cursor = next.getAsString();
            Answer answer = until(
                    "a page of the backlog",
                    () -> stage.anyNode().api().get(path + cursor),
                    each -> each.status() != 409);
            assertThat(answer.status()).as(answer.text()).isEqualTo(200);
            for (JsonElement item : answer.object().getAsJsonArray("items")) {
                numbers.add(Integer.valueOf(
                        item.getAsJsonObject().get("payload").getAsString().replace("x", "")));
            }
            next = answer.object().get("next");
        }
        return numbers;
    }

    private static Peer resume(Node node) throws Exception {
        return node.login(Peer.of(4, NAME).resume(), "globex");
    }
}

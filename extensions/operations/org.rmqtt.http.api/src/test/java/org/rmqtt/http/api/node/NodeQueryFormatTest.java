package org.rmqtt.http.api.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.http.api.figures.TaskFigures;
import org.rmqtt.http.api.http.ApiException;
import org.rmqtt.http.api.http.Json;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.RecordedNetwork;
import org.rmqtt.test.support.format.Sample;

class NodeQueryFormatTest {
    private final NodeQueries queries = new NodeQueries(
            1,
            (what, with) -> CompletableFuture.failedFuture(new ApiException(404, "reason")),
            new TaskFigures(null, null));

    @FormatSample(file = "operator-queries/http-api.txt", writers = NodeQueries.class)
    void envelope(Sample sample) {
        RecordedNetwork network = new RecordedNetwork(sample);
        queries.offerAtOnce("echo", with -> with);
        queries.use(network.as(PeerNetwork.class, Json.bytes(Json.of("answer", 5)), 2L));
        assertThat(queries.ask(2, "echo", Json.of("key", 1))
                        .toCompletableFuture()
                        .join()
                        .getAsInt())
                .isEqualTo(5);
        for (String what : List.of("echo", "failing")) {
            network.receive(
                    "rmqtt-http-api",
                    new PeerNetwork.Question(2, Json.bytes(Json.of("what", what, "with", Json.of("key", 1)))));
        }
    }
}

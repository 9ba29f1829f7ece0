package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.stream.IntStream;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** Fills a deployment: ten times a node's heap is queued for one session, and sessions are near their limit. */
final class Ballast {
    static final String PREFIX = "ballast";

    private static final String PADDING = "x".repeat(64 << 10);
    private static final int WINDOW = 16;
    private static final int SESSIONS = Production.MAX_SESSIONS - 100;
    /** All subscriptions fit into one response of the API. */
    private static final int FILTERS = 5;

    private final int messages;

    Ballast(int heapMegabytes) {
        messages = 10 * heapMegabytes * ((1 << 20) / PADDING.length());
    }

    private static Peer resume(Site site, int session) throws IOException {
        return site.nodes
                .get(session % site.nodes.size())
                .login(Peer.of(4, PREFIX + session).resume(), "globex");
    }

    void load(Site site) throws IOException {
        for (int session = 0; session < SESSIONS; session++) {
            String prefix = PREFIX + "/" + session + "/";
            try (Peer client = resume(site, session)) {
                assertThat(client.subscribe(
                                Props.none(),
                                1,
                                IntStream.range(0, FILTERS)
                                        .mapToObj(i -> prefix + i)
                                        .toArray(String[]::new)))
                        .containsOnly(1);
            }
        }
        try (Peer publisher = resume(site, 1)) {
            for (int i = 0; i < messages; i++) {
                publisher.sendPublish(2, PREFIX + "/0/0", i % WINDOW + 1, Props.none(), i + PADDING);
                for (int id = 1; i % WINDOW == WINDOW - 1 && id <= WINDOW; id++) {
                    publisher.awaitAck(4, id);
                }
            }
        }
    }

    void verify(Site site) throws Exception {
        assertThat(site.nodes.get(0).rows("/subscriptions?_limit=10000").stream()
                        .filter(row -> row.toString().contains(PREFIX))
                        .count())
                .isEqualTo((long) SESSIONS * FILTERS);
        try (Peer subscriber = resume(site, 0)) {
            for (int i = 0; i < messages; i++) {
                assertThat(subscriber.take().text().equals(i + PADDING))
                        .as("queued message " + i)
                        .isTrue();
            }
        }
    }
}

package org.rmqtt.itest.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.fixture.CommonBroker.port;
import static org.rmqtt.itest.fixture.CommonBroker.unique;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Peer.Delivery;
import org.rmqtt.itest.fixture.Props;

/**
 * Retained messages that are published again while a new subscriber is still being served, MQTT 5.0 section 3.3.1.3: the
 * listener lets three messages be under way and four wait.
 */
class RetainedAgainIT {
    private static final int TOPICS = 20;
    private static final int BURST = 10;

    private final String topic = unique("again/");
    private final String id = unique("reader");
    private Peer publisher;

    @BeforeEach
    void connect() throws IOException {
        publisher = Peer.of(5, unique("publisher")).connect(port());
    }

    @AfterEach
    void removeAll() throws IOException {
        retainAll("");
        publisher.close();
    }

    private void retainAll(String text) throws IOException {
        for (int i = 0; i < TOPICS; i++) {
            publisher.retain(topic + "/" + i, 1, text);
        }
    }

    private Peer reader() throws IOException {
        return Peer.of(5, id).resume().connect(port("small"));
    }

    /** What comes for each topic, until each has had a text. */
    private static Map<String, List<String>> takeUntilAllHave(Peer reader, String text) throws IOException {
        Map<String, List<String>> texts = new HashMap<>();
        int missing = TOPICS;
        while (missing > 0) {
            Delivery next = reader.take();
            texts.computeIfAbsent(next.topic(), key -> new ArrayList<>()).add(next.text());
            missing -= next.text().equals(text) ? 1 : 0;
        }
        return texts;
    }

    private static void assertNewestLastAndOnce(Map<String, List<String>> texts, String newest) {
        assertThat(texts).hasSize(TOPICS);
        assertThat(texts.values()).allSatisfy(each -> {
            assertThat(each).endsWith(newest);
            assertThat(each).doesNotHaveDuplicates();
        });
    }

    @Test
    void aDroppedLiveCopyIsMadeUpFor() throws IOException {
        retainAll("old");
        try (Peer reader = reader()) {
            reader.subscribe(topic + "/+", 1);
            retainAll("new");
            assertNewestLastAndOnce(takeUntilAllHave(reader, "new"), "new");
            reader.expectNothing();
        }
    }

    @Test
    void soItIsForAClientThatWasAwayMeanwhile() throws IOException {
        retainAll("old");
        try (Peer reader = reader()) {
            reader.subscribe(topic + "/+", 1);
        }
        retainAll("newer");
        retainAll("new");
        try (Peer reader = reader()) {
            assertNewestLastAndOnce(takeUntilAllHave(reader, "new"), "new");
            reader.expectNothing();
        }
    }

    /** Nothing has changed while it was served. */
    @Test
    void nothingComesTwice() throws IOException {
        retainAll("old");
        try (Peer reader = reader()) {
            reader.subscribe(topic + "/+", 1);
            assertNewestLastAndOnce(takeUntilAllHave(reader, "old"), "old");
            retainAll("new");
            // more than may wait, and nothing is owed any more: the newest are there
            String newest = topic + "/" + (TOPICS - 1);
            List<String> topics = new ArrayList<>();
            while (!topics.contains(newest)) {
                topics.add(reader.take().topic());
            }
            assertThat(topics).doesNotHaveDuplicates().hasSizeLessThan(TOPICS);
            reader.expectNothing();
        }
    }

    /** Clients are spread over the loops of the broker, so that messages of two publishers come on two ways. */
    @Test
    void theLastOfTwoPublishersIsTheOneThatIsRetained() throws Exception {
        String shared = topic + "/0";
        try (Peer other = Peer.of(5, unique("publisher")).connect(port());
                Peer reader = Peer.of(5, id).connect(port())) {
            reader.subscribe(shared, 1);
            reader.subscribe(topic + "/end", 1);
            for (int round = 0; round < 50; round++) {
                String name = round + ".";
                CompletableFuture<Void> beside = CompletableFuture.runAsync(() -> burst(other, shared, name + "b"));
                burst(publisher, shared, name + "a");
                beside.get(30, TimeUnit.SECONDS);
                Set<String> got = new HashSet<>();
                String last = "";
                for (int ends = 0; ends < 2; ) {
                    Delivery next = reader.take();
                    if (next.topic().equals(shared)) {
                        last = next.text();
                        got.add(last);
                    } else {
                        ends++;
                    }
                }
                reader.ping();
                for (Delivery more = reader.poll(); more != null; more = reader.poll()) {
                    last = more.text();
                }
                assertThat(got).as("nothing is lost").hasSize(2 * BURST);
                try (Peer later = Peer.of(5, unique("later")).connect(port())) {
                    later.subscribe(shared, 1);
                    assertThat(last).isEqualTo(later.take().text());
                }
            }
        }
    }

    private void burst(Peer from, String to, String name) {
        try {
            for (int i = 0; i < BURST; i++) {
                from.sendPublish(1, to, 0, Props.none(), name + i);
            }
            from.publish(topic + "/end", 1, "end");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

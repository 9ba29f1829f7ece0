package org.rmqtt.itest.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.fixture.CommonBroker.port;
import static org.rmqtt.itest.fixture.CommonBroker.unique;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Peer.Delivery;

/** A mosquitto broker that bridges to this one with its default settings. */
@Tag("long")
class MosquittoBridgeIT {
    @TempDir
    Path directory;

    private final String shop = unique("shop");

    /** Lines of its log until the one with the word; the process ends with its output. */
    private static int countUntil(BufferedReader log, String word, String counted) throws IOException {
        int count = 0;
        StringBuilder seen = new StringBuilder();
        for (String line = log.readLine(); line != null; line = log.readLine()) {
            seen.append(line).append('\n');
            count += line.contains(counted) ? 1 : 0;
            if (line.contains(word)) {
                return count;
            }
        }
        throw new AssertionError("no line with " + word + ":\n" + seen);
    }

    private static void expect(Peer peer, String text, boolean isRetained) throws IOException {
        Delivery delivery = peer.take();
        assertThat(delivery.text()).isEqualTo(text);
        assertThat(delivery.isRetained()).as("RETAIN of " + text).isEqualTo(isRetained);
    }

    private static List<String> take(Peer peer, int count) throws IOException {
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            texts.add(peer.take().text());
        }
        return texts;
    }

    @Test
    void connectsAtTheFirstTryAndCarriesEachMessageOnceWithItsRetainFlag() throws Exception {
        int there = BrokerProcess.freePort();
        Path config = Files.writeString(
                directory.resolve("bridge.conf"), """
                listener %d 127.0.0.1
                allow_anonymous true
                connection %s
                address 127.0.0.1:%d
                topic %s/# both 1
                """.formatted(there, unique("bridge"), port(), shop));
        try (Peer here = Peer.of(4, unique("here")).connect(port())) {
            here.retain(shop + "/old", 1, "kept before");
            Process mosquitto = new ProcessBuilder("mosquitto", "-v", "-c", config.toString())
                    .redirectErrorStream(true)
                    .start();
            try (BufferedReader log = mosquitto.inputReader()) {
                // the line of the retained message, which comes after SUBACK
                assertThat(countUntil(log, shop + "/old", "sending CONNECT")).isEqualTo(1);
                exchange(here, there);
            } finally {
                mosquitto.destroyForcibly().waitFor();
            }
        }
    }

    private void exchange(Peer here, int there) throws IOException {
        here.subscribe(shop + "/#", 1);
        expect(here, "kept before", true);
        try (Peer far = Peer.of(4, unique("far")).connect(there)) {
            far.subscribe(shop + "/#", 1);
            expect(far, "kept before", true);

            far.publish(shop + "/a", 1, "from there");
            here.publish(shop + "/a", 1, "from here");
            here.retain(shop + "/b", 1, "kept later");

            // an echo would come between these
            far.publish(shop + "/a", 1, "last from there");
            here.publish(shop + "/a", 1, "last from here");
            String[] all = {"from there", "from here", "kept later", "last from there", "last from here"};
            assertThat(take(here, all.length)).containsExactlyInAnyOrder(all);
            assertThat(take(far, all.length)).containsExactlyInAnyOrder(all);
        }
        try (Peer late = Peer.of(4, unique("late")).connect(there)) {
            late.subscribe(shop + "/b", 1);
            expect(late, "kept later", true);
        }
    }
}

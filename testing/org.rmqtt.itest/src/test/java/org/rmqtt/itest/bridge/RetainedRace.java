package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.test.support.Await;

/** Changes retained values on both sides of a two-way bridge while new remote topics keep its initial synchronization open. */
final class RetainedRace {
    private final Client announcer;
    private final String root;
    private int announced;

    private RetainedRace(Client announcer, String root) {
        this.announcer = announcer;
        this.root = root;
    }

    /** The bridge has just been started with the line {@code ROOT# both 1}. */
    static void newerRemoteChangesWin(int localPort, int remotePort, String root) throws Exception {
        try (Client here = Client.clean("race-here", localPort);
                Client there = Client.clean("race-there", remotePort)) {
            RetainedRace race = new RetainedRace(there, root);
            here.subscribe(root + "#", 1);
            there.subscribe(root + "+", 1);
            race.await(here, "devices/1=online");

            here.retain(root + "lamp", "old").retain(root + "gone", "old");
            race.await(there, "lamp=old", "gone=old");
            there.retain(root + "lamp", "new").retain(root + "gone", "");
            race.await(here, "lamp=new", "gone=");
        }
        for (int port : List.of(localPort, remotePort)) {
            try (Client reader = Client.clean("race-reader", port)) {
                reader.subscribe(root + "+", 1);
                assertThat(reader.rest()).containsExactly(root + "lamp=new");
            }
        }
    }

    private void await(Client client, String... messages) {
        List<String> missing = new ArrayList<>(List.of(messages));
        Await.await("the messages " + missing).until(() -> {
            announcer.retain(root + "devices/" + ++announced, "online");
            client.received().forEach(message -> missing.remove(message.substring(root.length())));
            return missing.isEmpty();
        });
    }
}

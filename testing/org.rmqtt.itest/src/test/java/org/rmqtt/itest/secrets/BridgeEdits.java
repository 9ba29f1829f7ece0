package org.rmqtt.itest.secrets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;

/**
 * Random edits of a list of bridges, in the file and through the API. Each bridge has a server of its own, and a password that is set
 * only at run time, so that nothing in the file shows which table it belongs to.
 */
final class BridgeEdits {
    static final String PLUGIN = "rmqtt-bridge-egress-http";

    private static final int MAX_BRIDGES = 5;

    private enum Edit {
        SET_ON_NODE,
        SET_IN_CLUSTER,
        SET_IN_FILE,
        ADD,
        RENAME,
        REORDER,
        DELETE
    }

    private record Bridge(String name, String server, String header) {}

    private final BrokerProcess broker;
    private final Api api;
    private final Markers markers;
    private final List<Bridge> bridges = new ArrayList<>();
    private int serial;

    BridgeEdits(BrokerProcess broker, Api api, Markers markers) {
        this.broker = broker;
        this.api = api;
        this.markers = markers;
    }

    /** Applies each kind of edit once, in random order. */
    void run(long seed) throws Exception {
        Random random = new Random(seed);
        while (bridges.size() < 3) {
            add();
            setPassword(random.nextBoolean() ? "1" : "all", bridges.size() - 1);
        }
        List<Edit> edits = new ArrayList<>(List.of(Edit.values()));
        Collections.shuffle(edits, random);
        for (Edit edit : edits) {
            apply(edit, random.nextInt(bridges.size()));
            assertThat(markers.leaks())
                    .as("seed %d, %s of %s", seed, edit, edits)
                    .isEmpty();
        }
    }

    private void apply(Edit edit, int index) throws Exception {
        Bridge bridge = bridges.get(index);
        switch (edit) {
            case SET_ON_NODE -> setPassword("1", index);
            case SET_IN_CLUSTER -> setPassword("all", index);
            case SET_IN_FILE ->
                replace(index, new Bridge(bridge.name(), bridge.server(), markers.create(bridge.server())));
            case ADD -> add();
            case RENAME -> replace(index, new Bridge("renamed" + ++serial, bridge.server(), bridge.header()));
            case REORDER -> {
                Collections.swap(bridges, index, (index + 1) % bridges.size());
                write();
            }
            case DELETE -> {
                bridges.remove(index);
                write();
            }
        }
    }

    private void add() throws Exception {
        if (bridges.size() < MAX_BRIDGES) {
            String name = "edited" + ++serial;
            bridges.add(new Bridge(name, name, markers.create(name)));
            write();
        }
    }

    private void replace(int index, Bridge bridge) throws Exception {
        bridges.set(index, bridge);
        write();
    }

    private void setPassword(String node, int index) throws Exception {
        Bridge bridge = bridges.get(index);
        String password = markers.create(bridge.server());
        Api.Answer answer = api.call(
                "PUT",
                "/plugins/" + node + "/" + PLUGIN + "/config",
                "{\"bridges." + index + ".password\": \"" + password + "\"}");
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        markers.search("the answer to an edit", answer.text());
        awaitRequest(bridge, password);
    }

    /** The path of each URL is new, so a request for it shows that the edit is in effect. */
    private void write() throws Exception {
        String path = "/ok/" + ++serial + "/";
        StringBuilder text = new StringBuilder("# " + path + "\n");
        for (Bridge bridge : bridges) {
            text.append(
                    "[[bridges]]\nenable = true\nname = '%s'\nurl = 'http://%s%s'\nusername = 'u'\nheaders.x-key = '%s'\n"
                            .formatted(
                                    bridge.name(),
                                    markers.server(bridge.server()).address(),
                                    path,
                                    bridge.header()));
            text.append("[[bridges.entries]]\nlocal.topic_filter = 'edited'\n");
        }
        broker.plugin(PLUGIN, text.toString());
        for (Bridge bridge : bridges) {
            awaitRequest(bridge, path);
        }
    }

    private void awaitRequest(Bridge bridge, String content) {
        RecordingServer server = markers.server(bridge.server());
        until(bridge.name() + " sends " + content, () -> {
            if (server.received().contains(content)) {
                return true;
            }
            api.post("/mqtt/publish", "{\"topic\": \"edited\", \"payload\": \"1\"}");
            return false;
        });
    }
}

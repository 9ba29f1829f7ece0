package org.rmqtt.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;

/** Two processes as a broadcast cluster, from RMQTT's keys to a Raft cluster on the same ports. */
@Tag("long")
class BroadcastIT {
    private static final String NAME = "rmqtt-cluster-broadcast";

    @TempDir
    Path directory;

    private final String nodes = addresses("node_grpc_addrs");
    private final String raft = addresses("raft_peer_addrs");

    BroadcastIT() throws IOException {}

    private static String addresses(String key) throws IOException {
        return "%s = ['1@127.0.0.1:%d', '2@127.0.0.1:%d']%n"
                .formatted(key, BrokerProcess.freePort(), BrokerProcess.freePort());
    }

    private BrokerProcess start(int id) throws IOException {
        return BrokerProcess.in(directory.resolve("node" + id))
                .key("node.id", Integer.toString(id))
                .key("plugins.default_startups", "['" + NAME + "', 'rmqtt-http-api', 'rmqtt-p2p-messaging']")
                .plugin(NAME, nodes + "message_type = 98\ntask_exec_queue_workers = 500")
                .plugin("rmqtt-cluster-raft", nodes + raft)
                .start();
    }

    @Test
    @Tag("soak")
    void twoNodesAreOneBrokerAndEitherGoesOnAlone() throws Exception {
        try (BrokerProcess one = start(1);
                Client here = Client.clean("here", one.port())) {
            here.retain("state/a", "1").retain("state/b", "1").subscribe("will", 1);
            try (BrokerProcess two = start(2);
                    Client there = Client.durable("there", two.port());
                    Client doomed = Client.withWill("twin", two.port(), "will", "taken over")) {
                there.subscribe("state/a", 1);
                assertThat(there.next()).isEqualTo("state/a=1");
                there.subscribe("t", 2);
                here.publish("t", "1", 0).publish("p2p/there/mail", "2", 2);
                assertThat(there.next(2)).containsExactly("t=1", "mail=2");
                Client.clean("twin", one.port()).disconnect();
                doomed.awaitDisconnected();
                assertThat(here.next()).isEqualTo("will=taken over");

                Api api = new Api(one);
                assertThat(api.get("/clients/there").object().get("node_id").getAsInt())
                        .isEqualTo(2);
                assertThat(api.get("/subscriptions/there").text()).contains("state/a");
                assertThat(api.get("/routes/t").text()).contains("\"node_id\":2");
                assertThat(api.get("/health/check").status()).isEqualTo(200);
                there.disconnect();
                here.publish("t", "3", 1);
                assertThat(two.terminate()).isZero();
            }
            here.publish("t", "4", 1).retain("state/b", "").retain("state/c", "2");
            try (BrokerProcess two = start(2);
                    Client moved = Client.durable("there", one.port());
                    Client late = Client.clean("late", two.port())) {
                assertThat(moved.sessionPresent()).isTrue();
                assertThat(moved.next(2)).containsExactly("t=3", "t=4");
                late.subscribe("state/+", 1);
                assertThat(late.rest()).containsExactlyInAnyOrder("state/a=1", "state/c=2");
                assertThat(new Api(two).call("DELETE", "/clients/there", null).status())
                        .isEqualTo(200);
                moved.awaitDisconnected();
                assertThat(one.output() + two.output()).doesNotContain("ERROR");
            }
        }
    }

    @Test
    @Tag("soak")
    void anAlarmNamesTheNodeAndTheKeyThatDiffer() throws Exception {
        try (BrokerProcess one = start(1);
                BrokerProcess two = start(2)) {
            two.secure("rmqtt-acl", "rules = [['deny', 'all', 'publish', ['valve/#']], ['allow', 'all']]");
            new Api(one).await("/alarms", answer -> answer.text().contains("node 2: settings/rmqtt-acl/rules"));
        }
    }

    @Test
    void clientsStayAndMissNothingWhileThePluginChangesStopsAndGivesWayToRaft() throws Exception {
        try (BrokerProcess one = start(1);
                BrokerProcess two = start(2);
                Client here = Client.clean("here", one.port());
                Client there = Client.durable("there", two.port())) {
            there.subscribe("t", 2);
            one.secure(NAME, nodes + "secret = 'a new one'\nnode_grpc_batch_size = 7");
            here.publish("t", "1", 2);
            two.secure(NAME, nodes + "secret = 'a new one'");
            assertThat(there.next()).isEqualTo("t=1");

            Api api = new Api(one);
            api.call("PUT", "/plugins/1/" + NAME + "/unload", null);
            here.publish("t", "2", 2);
            api.call("PUT", "/plugins/1/" + NAME + "/load", null);
            assertThat(there.next()).isEqualTo("t=2");

            int mark = one.mark();
            one.edit(NAME, "rmqtt-cluster-raft");
            one.awaitLine(mark, line -> line.contains("has left the broadcast cluster"));
            here.publish("t", "3", 2);
            two.edit(NAME, "rmqtt-cluster-raft");
            one.awaitLine(line -> line.contains("Delivered the remaining broadcast cluster backlog to node 2"));
            here.publish("t", "4", 2);
            assertThat(there.rest()).containsExactly("t=3", "t=4");
            assertThat(here.stayedConnected() && there.stayedConnected()).isTrue();
        }
    }
}

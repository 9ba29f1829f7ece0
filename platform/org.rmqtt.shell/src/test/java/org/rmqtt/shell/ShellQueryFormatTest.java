package org.rmqtt.shell;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.felix.service.command.CommandSession;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.rmqtt.api.broker.BrokerRuntime;
import org.rmqtt.api.broker.PluginRegistry;
import org.rmqtt.api.broker.PluginView;
import org.rmqtt.api.cluster.PeerNetwork;
import org.rmqtt.api.config.NodeConfig;
import org.rmqtt.test.support.format.FormatSample;
import org.rmqtt.test.support.format.RecordedNetwork;
import org.rmqtt.test.support.format.Sample;
import org.rmqtt.test.support.format.Stub;

class ShellQueryFormatTest {
    @FormatSample(file = "operator-queries/shell.txt", writers = AllNodes.class)
    void queries(Sample sample) {
        NodeConfig.Setting setting =
                new NodeConfig.Setting("plugin", "key", new NodeConfig.Value("1", "file", "a.toml:2"), List.of());
        AllNodes nodes = new AllNodes(
                Stub.of(
                        BrokerRuntime.class,
                        Map.of(
                                "nodeId", 1L,
                                "gauges", Map.of("connections", 5L),
                                "counters", Map.of("received", 6L),
                                "clients", CompletableFuture.completedFuture(List.of()))),
                Stub.of(
                        PluginRegistry.class,
                        Map.of("plugins", List.of(new PluginView("plugin", "1.0", PluginView.State.ACTIVE, "detail")))),
                Stub.of(ConfigurationAdmin.class, Map.of("getConfiguration", Stub.of(Configuration.class))),
                Stub.of(NodeConfig.class, Map.of("newSettings", List.of(setting))));
        RecordedNetwork network = new RecordedNetwork(sample);
        byte[] response = "{\"heads\":[],\"rows\":[[\"remote\",7,2]],\"troubles\":[]}".getBytes(UTF_8);
        nodes.setNetwork(network.as(PeerNetwork.class, response, 2L));
        assertThat(nodes.ask(Stub.of(CommandSession.class), "stats", "argument").toString())
                .contains("remote");

        // Only people read these messages, so they may be reworded.
        sample.mask("\"troubles\":\\[\".+\"]", "\"troubles\":[\"<message>\"]");
        for (String request : List.of(
                "clients ",
                "plugins ",
                "stats ",
                "metrics ",
                "health ",
                "new-keys ",
                "keys-since-3fb64fec ",
                "keys-since-c0602b3b ",
                "level debug",
                "add-user $6$salt$hash pump 1",
                "await-user 8")) {
            network.receive("rmqtt-shell", new PeerNetwork.Question(2, request.getBytes(UTF_8)));
        }
    }
}

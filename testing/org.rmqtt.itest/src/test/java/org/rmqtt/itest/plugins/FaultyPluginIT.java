package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.FaultyHooks;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** What an operator sees of a plug-in that throws, hangs and blocks. {@code HookFaultsTest} has the faults of each hook. */
@Tag("long")
class FaultyPluginIT {
    private static final String PLUGIN = "/plugins/1/faulty";
    private static final int PUBLISH_QOS_1 = 2;
    private static final int PUBACK = 4;

    @TempDir
    Path directory;

    @Test
    void itsFaultsAreCountedAndAStuckLoopFailsTheProbesUntilItRecovers() throws Exception {
        Path jars = Files.createDirectory(directory.resolve("jars"));
        Files.write(jars.resolve("faulty.jar"), FaultyHooks.jar("faulty"));
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("node.loops", "1")
                .key("node.hook_timeout", "\"1s\"")
                .plugin("rmqtt-http-api", "")
                .arguments("--plugins-dir", jars.toString())
                .start()) {
            Api api = new Api(broker);
            api.await("/metrics/prometheus", answer -> answer.text().contains("bundle=\"org.faulty\""));
            try (Peer client = Peer.of(4, "client").keepAlive(0).connect(broker.port())) {
                client.subscribe(FaultyHooks.THROW, 0);
                client.publish(FaultyHooks.THROW, 1, "x");
                broker.awaitLine(line -> line.contains("Plug-in org.faulty failed in DeliveryInterceptor"));
                // with QoS 1, the timeout would disconnect an MQTT 3 client
                client.publish(FaultyHooks.HANG, 0, "x");
                block(broker, api, client);
            }

            JsonObject plugin = api.get(PLUGIN).object();
            assertThat(plugin.get("errors").getAsInt()).isEqualTo(2);
            assertThat(plugin.get("slow_calls").getAsInt()).isPositive();
            assertThat(plugin.get("last_error").getAsString()).isEqualTo("PublishInterceptor: timeout");
            assertThat(api.get("/metrics/prometheus").text())
                    .contains(
                            "rmqtt_plugin_errors_total{bundle=\"org.faulty\",node=\"1\",plugin=\"faulty\"} 2.0",
                            "rmqtt_plugin_slow_calls_total{bundle=\"org.faulty\",node=\"1\",plugin=\"faulty\"}");
        }
    }

    private void block(BrokerProcess broker, Api api, Peer client) throws Exception {
        Path release = directory.resolve("release");
        try {
            client.sendPublish(PUBLISH_QOS_1, FaultyHooks.BLOCK, 99, Props.none(), release.toString());
            broker.awaitLine(line -> line.contains("Blocked thread") && line.contains("by plug-in org.faulty"));
            broker.awaitLine(line -> line.contains(FaultyHooks.class.getName() + ".onPublish("));
            assertThat(api.post("/diagnostics", null).status()).isEqualTo(200);

            api.await("/health/live", answer -> answer.status() == 503);
            assertThat(api.get("/health/ready").status()).isEqualTo(503);
            assertThat(api.get("/health/replicated").status()).isEqualTo(503);
            until("the alarm", () -> alarms(api), now -> now.contains("by plug-in org.faulty"));
        } finally {
            Files.createFile(release);
        }
        client.awaitAck(PUBACK, 99);
        api.await("/health/live", answer -> answer.status() == 200);
        api.await("/health/ready", answer -> answer.status() == 200);
        until("the alarm clears", () -> alarms(api), now -> !now.contains("org.faulty"));
    }

    private static String alarms(Api api) throws Exception {
        return api.get("/alarms").object().get("now").toString();
    }
}

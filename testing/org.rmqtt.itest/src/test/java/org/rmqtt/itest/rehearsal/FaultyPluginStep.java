package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.rmqtt.itest.fixture.FaultyHooks;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;

/** A plug-in that throws, never completes and blocks briefly is hot-deployed on one node. Only the messages that it fails on may suffer. */
final class FaultyPluginStep {
    private static final int PUBLISH_QOS_1 = 2;

    private final Stage stage;
    private final Node node;

    /** The counts of an earlier step's plug-in remain. */
    private final String plugin;

    private FaultyPluginStep(Stage stage) {
        this.stage = stage;
        node = stage.anyNode();
        plugin = "faulty" + stage.freshNumber();
    }

    static void run(Stage stage) throws Exception {
        stage.bystander().onAllNodes(new FaultyPluginStep(stage)::deployAndProvoke);
    }

    private void deployAndProvoke() throws Exception {
        stage.model().expectedErrors.add("Plug-in org." + plugin + " failed in DeliveryInterceptor");
        Path jar = node.path("/opt/rmqtt/plugins/" + plugin + ".jar");
        Path built = Files.write(node.path("/opt/rmqtt/" + plugin + ".jar"), FaultyHooks.jar(plugin));
        Files.move(built, jar, StandardCopyOption.ATOMIC_MOVE);
        until(
                "the hooks are registered",
                () -> node.call("GET", "/metrics/prometheus/" + node.id(), null)
                        .text()
                        .contains("org." + plugin));

        provoke();

        Files.delete(jar);
        until("the plug-in is removed", () -> node.api().get(path()).status() == 404);
    }

    private void provoke() throws Exception {
        try (Peer waiting = login("waiting");
                Peer victim = login("victim")) {
            waiting.sendPublish(PUBLISH_QOS_1, FaultyHooks.HANG, 1, Props.none(), "x");
            victim.subscribe(FaultyHooks.THROW, 0);
            victim.publish(FaultyHooks.THROW, 1, "x");
            until("a slow call is counted", () -> {
                victim.publish(FaultyHooks.SLOW, 1, "x");
                return view().get("slow_calls").getAsInt() > 0;
            });
            stage.fleet().checkDelivery();
            node.call("GET", "/health/live", null);
            node.call("GET", "/health/ready", null);

            until(
                    "the error and the timeout are counted",
                    this::view,
                    view -> view.get("errors").getAsInt() == 2);
            // MQTT 3 cannot refuse the message that has timed out
            waiting.closedWith();
            assertThat(victim.poll())
                    .as("the message that the interceptor failed on")
                    .isNull();
        }
    }

    private Peer login(String name) throws Exception {
        return node.login(Peer.of(4, plugin + "-" + name).keepAlive(0), "acme");
    }

    private String path() throws Exception {
        return "/plugins/" + node.id() + "/" + plugin;
    }

    /** The plug-in as any node's API shows it. */
    private JsonObject view() throws Exception {
        return stage.site().nodes.get(0).call("GET", path(), null).object();
    }
}

package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;

/** Fills a deployment until it refuses more. It must then keep serving, survive {@code kill -9}, and recover when it is emptied. */
final class FillSteps {

    private FillSteps() {}

    /** Before the nodes start: lifts the limits that would be reached before the memory limits. */
    static void configure(Production production) {
        production.general.putAll(Map.of(
                "mqtt.max_sessions", "0",
                "mqtt.delayed_publish_max", "100000000",
                "mqtt.delayed_publish_immediate", "false",
                "listener.tcp.external.delayed_publish", "true",
                "listener.tcp.external.message_expiry_interval", "'0'"));
    }

    static void run(Stage stage, Fill fill) throws Exception {
        Site site = stage.site();
        long start = System.nanoTime();
        System.out.print(", refused after " + fill.fill(site) + elapsed(start));
        checkServing(stage, fill);

        if (site.deployment.isCluster()) {
            Node victim = stage.anyNode();
            long id = victim.id();
            victim.signal("KILL");
            victim.awaitExit();
            Node survivor = stage.otherThan(victim);
            Model.eventually(
                    "node " + id + " is declared down",
                    () -> assertThat(stage.view(survivor).getAsJsonArray("nodes"))
                            .hasSize(site.nodes.size() - 1));
            site.start(victim);
            checkServing(stage, fill);
            System.out.print(", rejoined" + elapsed(start));
        }

        NodeSteps.signalAll(site, "KILL");
        for (Node node : site.nodes) {
            site.start(node);
        }
        checkServing(stage, fill);
        System.out.print(", restarted" + elapsed(start));

        fill.empty(site);
        Model.eventually("the emptied deployment accepts more", () -> fill.checkAccepted(site));
        System.out.print(", emptied" + elapsed(start));
    }

    private static void checkServing(Stage stage, Fill fill) throws Exception {
        for (Node node : stage.site().nodes) {
            Site.awaitReplicated(node);
            Model.eventually(node.name + " is ready", () -> node.call("GET", "/health/ready", null));
        }
        fill.verify(stage.site());
        if (!fill.pausesPublishers()) {
            stage.fleet().checkDelivery();
        }
    }

    private static String elapsed(long startNanos) {
        return " (" + (System.nanoTime() - startNanos) / 1_000_000_000 + " s)";
    }
}

package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Spreads the nodes over three zones, and destroys one of them. */
final class ZoneSteps {
    private static final int ZONES = 3;

    private ZoneSteps() {}

    static void growToSix(Stage stage) throws Exception {
        while (stage.site().nodes.size() < 2 * ZONES) {
            NodeSteps.add(stage, stage.anyNode());
        }
    }

    /** Labels the nodes, and waits until the cluster could lose any zone. */
    static void spread(Stage stage) throws Exception {
        List<Node> nodes = inOrder(stage.site());
        // the Helm chart passes the same zones to its pods
        for (int i = 0; i < nodes.size() && stage.site().deployment != Deployment.HELM; i++) {
            nodes.get(i).edit("rmqtt", Map.of("node.zone", Production.quote(Node.zone(i + 1))));
        }
        awaitRedundancy(stage);
    }

    private static List<Node> inOrder(Site site) {
        return site.nodes.stream()
                .sorted(Comparator.comparingInt(node -> node.ordinal))
                .toList();
    }

    /** Kills the nodes of a zone and deletes their data. Clients are served without them, and new nodes then take their places. */
    static void loseZone(Stage stage) throws Exception {
        spread(stage);
        Site site = stage.site();
        List<Node> nodes = inOrder(site);
        List<Node> lost = new ArrayList<>();
        for (int i = stage.random().nextInt(ZONES); i < nodes.size(); i += ZONES) {
            lost.add(nodes.get(i));
        }
        stage.fleet().awaitBacklog();
        for (Node node : lost) {
            node.signal("KILL");
        }
        for (Node node : lost) {
            node.awaitExit();
            node.exec("rm -r data");
            node.raftKeys.clear();
        }
        stage.fleet().checkDelivery();
        for (Node node : lost) {
            site.writeAddressLists(node);
            site.start(node);
        }
        lost.forEach(Site::awaitReplicated);
        awaitRedundancy(stage);
    }

    private static void awaitRedundancy(Stage stage) {
        Node node = stage.anyNode();
        Model.eventually("each zone can be lost", () -> {
            List<JsonElement> zones = node.call("GET", "/cluster/zones", null)
                    .object()
                    .getAsJsonArray("zones")
                    .asList();
            assertThat(zones)
                    .hasSize(ZONES)
                    .allMatch(zone -> zone.getAsJsonObject().get("can_be_lost").getAsBoolean());
        });
    }
}

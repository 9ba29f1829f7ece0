package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpClient;
import java.util.Map;
import org.rmqtt.itest.login.Visitor;

/** An operator gets an account and signs in twice. One login ends while a node is stopped, and the other with the account. */
final class LoginStep {
    private LoginStep() {}

    static void run(Stage stage) throws Exception {
        HttpClient https = HttpClient.newBuilder().sslContext(Node.TLS).build();
        String name = "operator" + stage.freshNumber();
        stage.anyNode()
                .call(
                        "POST",
                        "/accounts",
                        Map.of("name", name, "scope", "administer", "password", Production.PASSWORD));
        Visitor staying = new Visitor(https).signIn(url(stage.anyNode()), name, Production.PASSWORD);
        Visitor leaving = new Visitor(https).signIn(url(stage.anyNode()), name, Production.PASSWORD);
        requireOnAll(stage, leaving, name + ": administer");
        staying.call("GET", url(stage.anyNode()) + "/system/console/bundles.json", Map.of());

        Node restarted = stage.anyNode();
        if (stage.site().deployment.isCluster()) {
            String other = url(stage.otherThan(restarted));
            NodeSteps.restart(stage, restarted, () -> leaving.copy().call("DELETE", other + "/login", Map.of()));
        } else {
            leaving.copy().call("DELETE", url(restarted) + "/login", Map.of());
            NodeSteps.restart(stage, restarted);
        }
        requireOnAll(stage, leaving, "401");
        requireOnAll(stage, staying, name + ": administer");

        stage.anyNode().call("DELETE", "/accounts?name=" + name, null);
        requireOnAll(stage, staying, "401");
    }

    static void requireOnAll(Stage stage, Visitor visitor, String identity) throws Exception {
        for (Node node : stage.site().nodes) {
            Model.eventually(
                    node.name + " answers " + identity,
                    () -> assertThat(visitor.identity(url(node))).isEqualTo(identity));
        }
    }

    static String url(Node node) {
        return "https://" + node.address() + ":6060";
    }
}

package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpClient;
import java.util.List;
import java.util.Map;
import org.rmqtt.itest.login.Visitor;

/** A user and an account are removed on the only running node, which crashes before the quorum is back. */
final class RevocationStep {

    private RevocationStep() {}

    static void run(Stage stage) throws Exception {
        Site site = stage.site();
        Node survivor = stage.anyNode();
        List<Node> others =
                site.nodes.stream().filter(node -> !node.equals(survivor)).toList();
        String account = "leaver" + stage.freshNumber();
        String user = account + "@acme";
        survivor.call("PUT", "/users", Map.of("username", user, "password", Production.PASSWORD));
        survivor.call(
                "POST", "/accounts", Map.of("name", account, "scope", "administer", "password", Production.PASSWORD));
        stage.model().users.put(user, true);
        Visitor operator = new Visitor(
                        HttpClient.newBuilder().sslContext(Node.TLS).build())
                .signIn(LoginStep.url(survivor), account, Production.PASSWORD);
        LoginStep.requireOnAll(stage, operator, account + ": administer");

        stage.fleet().awaitBacklog();
        for (Node node : others) {
            node.signal("TERM");
        }
        others.forEach(Node::awaitExit);
        survivor.call("DELETE", "/users?username=" + user, null);
        survivor.call("DELETE", "/accounts?name=" + account, null);
        stage.model().users.put(user, false);
        assertThat(survivor.call("GET", "/users", null).text()).doesNotContain(user);
        assertThat(operator.identity(LoginStep.url(survivor))).isEqualTo("401");

        survivor.signal("KILL");
        survivor.awaitExit();
        for (Node node : others) {
            site.start(node);
        }
        site.start(survivor);
        site.nodes.forEach(Site::awaitReplicated);
        LoginStep.requireOnAll(stage, operator, "401");
    }
}

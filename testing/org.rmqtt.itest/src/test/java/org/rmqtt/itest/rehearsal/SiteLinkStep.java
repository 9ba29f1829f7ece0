package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Peer;

/** A tenant's branch site dials a node. That node restarts while the branch publishes, and then the link is removed again. */
final class SiteLinkStep {

    private static final String PLUGIN = "rmqtt-link";
    private static final int HOST = 102;
    private static final int MESSAGES = 200;

    private SiteLinkStep() {}

    static void run(Stage stage) throws Exception {
        Node node = stage.anyNode();
        String name = "branch" + stage.freshNumber();
        SettingSteps.setOnAll(
                stage,
                PLUGIN,
                Map.of(
                        "grants.0.enable",
                        true,
                        "grants.0.name",
                        name,
                        "grants.0.username",
                        Production.user("acme"),
                        "grants.0.in",
                        List.of(name + "/#")));
        node.call("PUT", "/plugins/all/" + PLUGIN + "/load", null);
        Peer.Setup reader = Peer.of(4, name).notClean();
        try (Peer client = node.login(reader, "acme")) {
            client.subscribe(name + "/#", 2);
        }
        List<String> payloads =
                IntStream.range(0, MESSAGES).mapToObj(Integer::toString).toList();
        Process branch = startBranch(stage.site(), name, node);
        try {
            String address = stage.site().containers.address(HOST);
            Model.eventually("the subscription has crossed", () -> {
                try (Peer client = Peer.of(5, "probe").connect(new Socket(address, 1883))) {
                    assertThat(client.publish(name, 1, "probe")).isZero();
                }
            });
            NodeSteps.restart(stage, node, () -> {
                try (Peer client = Peer.of(5, "publisher").connect(new Socket(address, 1883))) {
                    for (String payload : payloads) {
                        client.publish(name + "/n", 2, payload);
                    }
                }
            });
            until(
                    "the link is back",
                    () -> node.call("GET", "/bridges/" + PLUGIN + "/" + name, null)
                            .text()
                            .contains("\"connected\""));
            List<String> received = new ArrayList<>();
            try (Peer client = node.login(reader, "acme")) {
                while (received.size() < MESSAGES) {
                    Peer.Delivery next = client.take();
                    if (!next.topic().equals(name)) {
                        received.add(next.text());
                    }
                }
            }
            assertThat(received).isEqualTo(payloads);
        } finally {
            branch.destroyForcibly().waitFor();
        }
        node.call("DELETE", "/bridges/" + PLUGIN + "/" + name, null);
        // the queue of a removed grant ends when it is empty
        node.api().await("/clients/$tenant/acme/$link/" + name, answer -> answer.status() == 404);
        node.call("PUT", "/plugins/all/" + PLUGIN + "/unload", null);
        node.call("DELETE", "/clients/$tenant/acme/" + name, null);
    }

    private static Process startBranch(Site site, String name, Node node) throws Exception {
        Path directory = Files.createDirectories(site.directory.resolve(name + "/plugins"))
                .getParent();
        Files.writeString(
                directory.resolve("plugins/" + PLUGIN + ".toml"),
                "[[links]]\nname = '%s'\nserver = 'tls://%s:8883'\nroot_cert = %s\nusername = '%s'\npassword = '%s'\nout = ['#']\n"
                        .formatted(
                                name,
                                node.address(),
                                Certificates.AUTHORITY
                                        .files(directory.resolve("tls"))
                                        .get(2),
                                Production.user("acme"),
                                Production.PASSWORD));
        Path file = Files.writeString(
                directory.resolve("rmqtt.toml"),
                "listener.tcp.external = {addr = '0.0.0.0:1883', allow_anonymous = true}\nplugins.default_startups = ['"
                        + PLUGIN + "']\n");
        return site.containers.run(
                HOST,
                name,
                Map.of(),
                Jvm.rmqttd(
                        "-f",
                        file.toString(),
                        "--data-dir",
                        directory.resolve("data").toString()));
    }
}

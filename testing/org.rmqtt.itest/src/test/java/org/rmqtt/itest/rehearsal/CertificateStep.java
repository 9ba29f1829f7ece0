package org.rmqtt.itest.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import org.rmqtt.api.tls.ClientTls;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.itest.fixture.Peer;

/** Issues certificates for two devices with {@code rmqttd cert}, and revokes one while both are connected to each node. */
final class CertificateStep {
    private static final String LISTENER = "tls.devices";
    private static final int PORT = 8884;

    private CertificateStep() {}

    private static Peer connect(Node node, Path ca, String device) throws IOException {
        KeyMaterial own =
                KeyMaterial.read(ca.resolve("certs/" + device + ".pem"), ca.resolve("certs/" + device + ".key"), "");
        SSLContext tls = ClientTls.context(ca.resolve("ca.pem"), own);
        return Peer.of(5, device + "-" + node.name)
                .credentials(Production.user("acme"), Production.PASSWORD)
                .connect(tls.getSocketFactory().createSocket(node.address(), PORT));
    }

    private static void configure(Node node, Map<String, Object> keys) throws Exception {
        node.call("PUT", "/nodes/" + node.id() + "/listeners/" + LISTENER, keys);
    }

    /** All nodes read the same directory, as from a shared volume. */
    static void run(Stage stage) throws Exception {
        Node issuer = stage.anyNode();
        String directory = "/var/lib/rmqtt/ca-" + stage.freshNumber();
        issuer.exec("rmqttd init DIR; rmqttd cert issue DIR device lost; rmqttd cert issue DIR device kept"
                .replace("DIR", directory));
        Path ca = issuer.path(directory);
        List<Peer> lost = new ArrayList<>();
        List<Peer> kept = new ArrayList<>();
        for (Node node : stage.site().nodes) {
            Map<String, Object> keys =
                    new HashMap<>(Map.of("enable", true, "addr", "0.0.0.0:" + PORT, "cross_certificate", true));
            Map.of("cert", "server.pem", "key", "server.key", "client_ca_certs", "ca.pem", "client_crl", "crl.pem")
                    .forEach((key, file) -> keys.put(key, ca.resolve(file).toString()));
            configure(node, keys);
            Model.eventually("the device connects to " + node.name, () -> lost.add(connect(node, ca, "lost")));
            kept.add(connect(node, ca, "kept"));
        }

        issuer.exec("rmqttd cert revoke " + directory + " lost");

        for (Peer device : lost) {
            assertThat(device.closedWith()).isEqualTo(0x87);
        }
        for (Peer device : kept) {
            device.ping();
            device.disconnect();
        }
        for (Node node : stage.site().nodes) {
            configure(node, Map.of("enable", false));
        }
    }
}

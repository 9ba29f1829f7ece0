package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.bridge;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.ClusterNodes;
import org.rmqtt.itest.fixture.HookServer;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.process.ChildProcess;

/** Host names that resolvers accept and {@code java.net.URI} or the JDK's TLS does not, and names whose first address refuses connections, in every client of the broker. */
@SuppressWarnings("try") // the servers only have to run
@Tag("long")
class HostNamesIT {
    /** The JDK's own TLS server rejects such names too. */
    private static final String HTTPS = """
import http.server, ssl, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with open("requests", "a") as log:
            print(self.path, self.headers["Host"], file=log)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b'{"keys":[]}' if self.path == "/jwks" else b"allow")
    do_GET = do_POST
server = http.server.ThreadingHTTPServer(("127.0.0.1", int(sys.argv[1])), Handler)
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("named.pem", "named.key")
server.socket = tls.wrap_socket(server.socket, server_side=True)
print("ready", flush=True)
server.serve_forever()
""";

    @TempDir
    Path folder;

    private Path hosts() throws IOException {
        return Files.writeString(folder.resolve("hosts"), """
                127.0.0.2 two.example wrong.example two_hosts
                127.0.0.1 localhost My_Host my_host other_host dotted.example. node_1 node_2 node_3
                127.0.0.1 two.example wrong.example two_hosts
                """);
    }

    @Test
    void pluginsAndBridgesConnectAndCheckTheCertificate() throws Exception {
        X509Bundle named = Certificates.AUTHORITY.server("my_host", "dotted.example", "two.example", "two_hosts");
        Files.writeString(folder.resolve("named.pem"), named.getCertificatePathPEM());
        Files.writeString(folder.resolve("named.key"), named.getPrivateKeyPEM());
        String ca = "'" + Files.writeString(folder.resolve("ca.pem"), named.getRootCertificatePEM()) + "'";
        int https = BrokerProcess.freePort();
        int nats = BrokerProcess.freePort();
        int wss = BrokerProcess.freePort();
        try (ChildProcess web = ChildProcess.in(folder, "python3", "-c", HTTPS, "" + https)
                        .readyOnOutput("ready")
                        .start();
                ChildProcess queue = ChildProcess.in(
                                folder,
                                "nats-server",
                                "-a",
                                "127.0.0.1",
                                "-p",
                                "" + nats,
                                "--tls",
                                "--tlscert",
                                "named.pem",
                                "--tlskey",
                                "named.key")
                        .readyOnOutput("Server is ready")
                        .start();
                HookServer hook = new HookServer();
                Bridged broker =
                        new Bridged(folder.resolve("broker"), "egress-mqtt", "egress-nats", "egress-reductstore")) {
            broker.builder()
                    .jvm("-Djdk.net.hosts.file=" + hosts())
                    .key(
                            "listener.wss.l",
                            "{ addr = 'my_host:%d', cert = '%s', key = '%s', allow_anonymous = true }"
                                    .formatted(wss, folder.resolve("named.pem"), folder.resolve("named.key")))
                    .plugin(
                            "rmqtt-auth-http",
                            "tls.ca = " + ca + "\nhttp_acl_req.url = 'HTTPS://My_Host:" + https + "/acl'")
                    .plugin(
                            "rmqtt-auth-jwt",
                            "tls.ca = " + ca + "\njwks = 'https://dotted.example.:" + https
                                    + "/jwks'\nvalidate_claims.aud = 'mqtt'")
                    .plugin(
                            "rmqtt-opentelemetry",
                            "interval = '1s'\nca_certificate = " + ca + "\nendpoint = 'https://my_host:" + https
                                    + "/otlp'")
                    .plugin(
                            "rmqtt-web-hook",
                            "urls = ['" + hook.url("/").replace("127.0.0.1", "two_hosts")
                                    + "']\nrule.client_connected = [{ action = 'in' }]");
            broker.start();
            Map<String, String> servers = Map.of(
                    "egress-mqtt", "topics = ['none in']; root_cert = " + ca + "; server = 'WSS://%s:" + wss + "'",
                    "egress-nats", "root_certificates = " + ca + "; servers = 'TLS://%s:" + nats + "'",
                    "egress-reductstore", "root_cert = " + ca + "; servers = 'https://%s:" + https + "'");
            for (Map.Entry<String, String> each : servers.entrySet()) {
                String keys = each.getValue();
                broker.set(
                        each.getKey(),
                        bridge("underscore", keys.formatted("My_Host"))
                                + bridge("dot", keys.formatted("dotted.example."))
                                + bridge("second", keys.formatted("two.example"))
                                + bridge("both", keys.formatted("two_hosts"))
                                + bridge("wrong", keys.formatted("wrong.example"))
                                + bridge("other", keys.formatted("other_host")));
                broker.await(each.getKey() + "/underscore", "state", "connected");
                broker.await(each.getKey() + "/dot", "state", "connected");
                broker.await(each.getKey() + "/second", "state", "connected");
                broker.await(each.getKey() + "/both", "state", "connected");
                broker.awaitError(each.getKey() + "/wrong", "matching wrong.example");
                broker.awaitError(each.getKey() + "/other", "does not match the host name other_host");
            }
            hook.awaitEvent("in", event -> true);
            Await.await("the requests")
                    .untilAsserted(() -> assertThat(folder.resolve("requests"))
                            .content()
                            .contains(
                                    "/acl My_Host:" + https,
                                    "/jwks dotted.example.:" + https,
                                    "/otlp my_host:" + https));
        }
    }

    @Test
    @Tag("soak")
    void aClusterForms() throws Exception {
        try (ClusterNodes nodes = new ClusterNodes(folder, 2).named(hosts()).startAll();
                Client here = Client.clean("here", nodes.port(1));
                Client there = Client.clean("there", nodes.port(2))) {
            there.subscribe("t", 1);
            assertThat(here.publish("t", "across", 1).stayedConnected()).isTrue();
            assertThat(there.next()).isEqualTo("t=across");
        }
    }
}

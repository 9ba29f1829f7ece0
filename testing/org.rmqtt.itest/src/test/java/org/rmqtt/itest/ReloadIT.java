package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;

/** What service managers do to a broker: SIGHUP, and a start before the previous process has ended. */
@EnabledOnOs(OS.LINUX)
@Tag("long")
class ReloadIT {
    @TempDir
    Path directory;

    @Test
    void reopensTheLogAndRereadsCertificatesWhileClientsStayConnected() throws Exception {
        List<String> files = Certificates.AUTHORITY.files(directory);
        int tls = BrokerProcess.freePort();
        // a shell or a build server may have told its children to ignore the signal
        try (BrokerProcess broker = BrokerProcess.in(directory)
                        .by(List.of("env", "--default-signal=HUP"))
                        .key("log.to", "'both'")
                        .key(
                                "listener.tls.t",
                                "{ addr = '127.0.0.1:%d', cert = %s, key = %s }"
                                        .formatted(tls, files.get(0), files.get(1)))
                        .start();
                Client client = Client.clean("device", broker.port())) {
            broker.awaitLine(line -> line.contains("Banner RMQTT"));
            Path log = directory.resolve("data/log/rmqtt.log");
            Files.move(log, log.resolveSibling("rmqtt.log.1"));
            Tools.run(directory, "kill", "-HUP", Long.toString(broker.pid()));

            for (String text :
                    List.of("Received SIGHUP", "Configuration reloaded on request", "reloaded the certificate")) {
                broker.awaitLine(line -> line.contains(text));
            }
            Await.await("the new log file").until(() -> Files.readString(log).contains("Received SIGHUP"));
            assertThat(client.publish("a", "b", 1).stayedConnected()).isTrue();
            assertThat(broker.terminate()).isZero();
        }
    }

    @Test
    void portsThatThePreviousBrokerHeldOpenOnceTheyAreFree() throws Exception {
        int http = BrokerProcess.freePort();
        int mqtt = BrokerProcess.freePort();
        List<ServerSocket> held = List.of(
                new ServerSocket(http, 1, InetAddress.getLoopbackAddress()),
                new ServerSocket(mqtt, 1, InetAddress.getLoopbackAddress()));
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("http.laddr", "\"127.0.0.1:" + http + "\"")
                .key("listener.tcp.external.addr", "\"127.0.0.1:" + mqtt + "\"")
                .plugin("rmqtt-http-api", "")
                .launch()) {
            try {
                broker.awaitLine(line -> line.contains("Failed to start Connector"));
                broker.awaitLine(line -> line.contains("tcp.external failed to start"));
            } finally {
                for (ServerSocket socket : held) {
                    socket.close();
                }
            }
            Await.await("readiness")
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> new Api(broker).get("/health/ready").status() == 200);
            Client.onceTaken("device", mqtt).close();
        }
    }
}

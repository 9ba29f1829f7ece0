package org.rmqtt.itest.acme;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.process.ChildProcess;

/** Let's Encrypt's test CA, on loopback. */
final class Pebble implements AutoCloseable {
    /** Where it validates challenges, instead of port 80. */
    final int challengePort = BrokerProcess.freePort();

    /** The root of the certificates that it issues. */
    final Path root;

    /** The root of its own HTTPS certificate. */
    final Path serverRoot;

    private final int port = BrokerProcess.freePort();
    private final ChildProcess process;

    Pebble(Path directory, Duration validity) throws Exception {
        Files.createDirectories(directory);
        X509Bundle own = Certificates.AUTHORITY.server();
        Files.writeString(directory.resolve("own.pem"), own.getCertificatePEM() + own.getPrivateKeyPEM());
        serverRoot = Files.writeString(directory.resolve("server-root.pem"), own.getRootCertificatePEM());
        int management = BrokerProcess.freePort();
        Files.writeString(
                directory.resolve("pebble.json"), """
                {"pebble": {"listenAddress": "127.0.0.1:%d", "managementListenAddress": "127.0.0.1:%d", "httpPort": %d,
                  "certificate": "own.pem", "privateKey": "own.pem", "certificateValidityPeriod": %d}}
                """.formatted(port, management, challengePort, validity.toSeconds()));
        process = ChildProcess.in(directory, "pebble", "-config", "pebble.json")
                .environment("PEBBLE_VA_NOSLEEP", "1")
                .environment("PEBBLE_AUTHZREUSE", "0")
                .start();
        root = directory.resolve("root.pem");
        String fetch = "curl -sf --noproxy '*' --cacert server-root.pem https://127.0.0.1:";
        Await.until(
                "Pebble listens",
                () -> Tools.run(
                                directory,
                                "sh",
                                "-c",
                                fetch + management + "/roots/0 -o root.pem && " + fetch + port + "/dir || true")
                        .contains("newOrder"));
    }

    String url() {
        return "https://127.0.0.1:" + port + "/dir";
    }

    long issued() throws IOException {
        return process.output()
                .lines()
                .filter(line -> line.contains("Issued certificate serial"))
                .count();
    }

    @Override
    public void close() {
        process.close();
    }
}

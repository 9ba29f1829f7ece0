package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.deploy.AccessProbe;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.process.ChildProcess;

/** Follows what {@code rmqttd init} and {@code rmqttd cert} print, with other ports. */
@Tag("long")
class InitIT {
    @TempDir
    Path directory;

    private String rmqttd(String... arguments) throws Exception {
        return Tools.run(directory, Jvm.rmqttd(arguments).toArray(String[]::new));
    }

    @Test
    void thePrintedLinePublishesToABrokerThatPassesTheChecklist() throws Exception {
        Path config = directory.resolve("my config/rmqtt.toml");
        String printed = Tools.run(
                directory,
                Stream.concat(
                                Stream.of("env", "HOME=" + directory),
                                Jvm.rmqttd("init", "~/my config", "--cert", "none").stream())
                        .toArray(String[]::new));
        assertThat(Files.getPosixFilePermissions(config.resolveSibling("server.key")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(rmqttd("check", "--production", "-f", config.toString())).contains("warnings: 0", "open: 0");

        int port = BrokerProcess.freePort();
        int httpPort = BrokerProcess.freePort();
        String publish =
                printed.substring(printed.indexOf("mosquitto_pub")).strip().replace("-p 8883", "-d -p " + port);
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .arguments("-f", config.toString())
                .environment("RMQTT_LISTENER_TLS_EXTERNAL_ADDR", "127.0.0.1:" + port)
                .environment("RMQTT_HTTP_LADDR", "127.0.0.1:" + httpPort)
                .environment("RMQTT_PLUGINS_DISABLED_DEFAULT_STARTUPS", "")
                .start()) {
            assertThat(Tools.run(directory, "sh", "-c", publish)).contains("received PUBACK");
            assertThat(Tools.run(directory, "sh", "-c", publish.replace("-P ", "-P x") + " || true"))
                    .contains("Connection Refused");
            choosesTheCertificateByTheClientsOffer(port);
            retainsTheDeviceListOfALargeZigbeeNetwork(publish);
            assertThat(broker.output()).doesNotContain("WARN", "ERROR");
            assertThat(attempt(publish.replaceFirst("-u admin -P \\S+", ""))).contains("Connection Refused");
            AccessProbe.onLoopback(directory).assertOnlyTheOwnerAdministers(httpPort, directory.resolve("data"));
            admitsDevicesBesidePasswordUsersUntilTheyAreRevoked(broker, publish);
        }
    }

    private void choosesTheCertificateByTheClientsOffer(int port) throws Exception {
        String client =
                "openssl s_client -brief -CAfile 'my config/ca.pem' -connect 127.0.0.1:" + port + " </dev/null ";
        for (String options : List.of("-tls1_3", "-tls1_2", "-tls1_2 -maxfraglen 512")) {
            assertThat(attempt(client + options)).contains("Signature type: ECDSA", "Verification: OK");
        }
        for (String options : List.of(
                "-sigalgs rsa_pss_rsae_sha256", "-tls1_2 -cipher aRSA", "-tls1_2 -cipher aRSA -maxfraglen 512")) {
            assertThat(attempt(client + options)).contains("Signature type: RSA", "Verification: OK");
        }
    }

    private void admitsDevicesBesidePasswordUsersUntilTheyAreRevoked(BrokerProcess broker, String user)
            throws Exception {
        int port = BrokerProcess.freePort();
        rmqttd("cert", "listen", "my config", "--addr", "127.0.0.1:" + port);
        String printed = rmqttd("cert", "issue", "my config", "device", "pump");
        String device = printed.substring(printed.indexOf("mosquitto_pub")).strip() + " -d -V 5";
        Await.until("the device publishes", () -> attempt(device).contains("received PUBACK"));
        assertThat(attempt(user)).contains("received PUBACK");
        assertThat(attempt(device.replaceFirst("--cert .* -t ", "-u pump -t "))).doesNotContain("CONNACK");
        assertThat(attempt(user.replaceFirst("-u admin -P \\S+", "-u pump"))).contains("Connection Refused");

        String subscriber = device.replace("mosquitto_pub", "mosquitto_sub").replace("-m hi", "");
        assertThat(attempt(subscriber.replace("-t hello", "-u admin -E -t '$SYS/#'")))
                .as("only admin may read $SYS")
                .contains("Subscribed (mid: 1): 135");
        refusesACertificateInTheNameOfAPasswordUser(device);

        try (ChildProcess process = ChildProcess.in(directory, "sh", "-c", "exec stdbuf -oL " + subscriber)) {
            process.readyOnOutput("Subscribed").start();
            rmqttd("cert", "revoke", "my config", "pump");
            Await.until("the device is disconnected", () -> process.output().contains("DISCONNECT (135)"));
        }
        assertThat(attempt(device)).doesNotContain("PUBACK");
        broker.awaitLine(line -> line.contains("the client certificate is revoked"));
    }

    /** {@code rmqttd cert} would not issue it. */
    private void refusesACertificateInTheNameOfAPasswordUser(String device) throws Exception {
        Tools.run(
                directory.resolve("my config"),
                "sh",
                "-c",
                "openssl req -new -key certs/pump.key -subj /CN=admin"
                        + " | openssl x509 -req -CA ca.pem -CAkey ca.key -set_serial 1 -out certs/admin.pem");
        assertThat(attempt(device.replace("pump.pem", "admin.pem"))).contains("received CONNACK (134)");
    }

    private String attempt(String line) throws Exception {
        return Tools.run(directory, "sh", "-c", line + " || true");
    }

    /** Mosquitto 2.1 accepts packets of up to 2,000,000 bytes. */
    private void retainsTheDeviceListOfALargeZigbeeNetwork(String publish) throws Exception {
        Files.write(directory.resolve("devices"), new byte[2_000_000]);
        Tools.run(directory, "sh", "-c", publish.replace("-m hi", "-r -f devices"));
        String subscribe =
                publish.replace("mosquitto_pub", "exec mosquitto_sub").replace("-m hi", "-C 1 -F size=%l");
        assertThat(Tools.run(directory, "sh", "-c", subscribe)).contains("size=2000000");
    }
}

package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;

/** Follows what {@code rmqttd init} prints, with other ports. */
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
        String publish =
                printed.substring(printed.indexOf("mosquitto_pub")).strip().replace("-p 8883", "-d -p " + port);
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .arguments("-f", config.toString())
                .environment("RMQTT_LISTENER_TLS_EXTERNAL_ADDR", "127.0.0.1:" + port)
                .environment("RMQTT_HTTP_LADDR", "127.0.0.1:" + BrokerProcess.freePort())
                .start()) {
            assertThat(Tools.run(directory, "sh", "-c", publish)).contains("received PUBACK");
            assertThat(Tools.run(directory, "sh", "-c", publish.replace("-P ", "-P x") + " || true"))
                    .contains("Connection Refused");
            retainsTheDeviceListOfALargeZigbeeNetwork(publish);
            assertThat(broker.output()).doesNotContain("WARN", "ERROR");
        }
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

package org.rmqtt.itest.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import io.netty.pkitesting.X509Bundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Tools;

/** Moves from a running Mosquitto to the broker, which then serves the same clients on the same ports. */
@Tag("long")
class MosquittoImportIT {
    /** More than Mosquitto's default queue holds. */
    private static final int RETAINED = 3000;

    private final List<Process> processes = new ArrayList<>();

    @TempDir
    Path directory;

    @AfterEach
    void stop() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    private static String rmqttd() {
        return "env RMQTT_CLASS_ARCHIVE= RMQTT_HTTP_LADDR=127.0.0.1:0 '"
                + BrokerProcess.root().resolve("run/rmqttd") + "'";
    }

    private String sh(String script) throws Exception {
        return Tools.run(directory, "sh", "-ec", script);
    }

    private Process start(String command, String readyLine) throws IOException {
        Path log = directory.resolve(processes.size() + ".log");
        processes.add(new ProcessBuilder("sh", "-c", "exec " + command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start());
        until(command + " is ready", () -> Files.readString(log), text -> text.contains(readyLine));
        return processes.get(processes.size() - 1);
    }

    @Test
    void listenersUsersRulesBridgesAndRetainedMessagesAreCarriedOver() throws Exception {
        int plain = BrokerProcess.freePort();
        int tls = BrokerProcess.freePort();
        int far = BrokerProcess.freePort();
        Certificates.AUTHORITY.files(directory);
        X509Bundle device = Certificates.AUTHORITY.client("CN=device");
        Files.writeString(directory.resolve("device.pem"), device.getCertificatePEM() + device.getPrivateKeyPEM());
        Files.writeString(
                directory.resolve("acl"),
                "topic write bulk/#\npattern own/%u\nuser admin\ntopic #\ntopic read $SYS/#\n");
        Files.writeString(
                directory.resolve("mosquitto.conf"),
                "user root\nsys_interval 1\nallow_anonymous true\npassword_file passwd\nacl_file acl\ninclude_dir conf.d\n");
        Path included = Files.createDirectory(directory.resolve("conf.d"));
        Files.writeString(
                included.resolve("listeners.conf"),
                """
        listener %d 127.0.0.1
        listener %d 127.0.0.1
        certfile node.pem
        keyfile node.key
        cafile authority.pem
        require_certificate true
        use_identity_as_username true
        """
                        .formatted(plain, tls));
        sh("mosquitto_passwd -c -b passwd admin 'pass word'");
        start("mosquitto -p " + far, "running");
        Process mosquitto = start("mosquitto -c mosquitto.conf", "running");
        String admin = " -p " + plain + " -u admin -P 'pass word' ";
        String certificate = " --cafile authority.pem --cert device.pem --key device.pem ";
        try (Client client = Client.clean("filler", plain)) {
            for (int i = 0; i < RETAINED; i++) {
                client.send("bulk/" + i, "value", i % 3, true).get();
            }
        }
        sh(
                "mosquitto_pub" + admin
                        + "-V 5 -r -q 2 -t own/device -m state -D publish content-type text/plain -D publish user-property a b");
        Files.writeString(
                included.resolve("bridge.conf"),
                "connection far\naddress 127.0.0.1:" + far + "\ntopic # both 1 here/ there/\ncolour blue\n");
        until(
                "Mosquitto has counted them",
                () -> sh("mosquitto_sub" + admin + "-C 1 -t '$SYS/broker/retained messages/count'"),
                count -> Integer.parseInt(count.strip()) > RETAINED);

        String command = rmqttd() + " import mosquitto mosquitto.conf";
        assertThat(sh("echo wrong | " + command + " --username admin || echo exit $?"))
                .contains("check --username", "bridge.conf:4: colour: unknown option", "exit 1");
        assertThat(sh(command + " --data-dir partial --from tls://localhost:" + tls + certificate + "|| true"))
                .contains("Copied 1 retained", "cannot be verified");
        assertThat(sh("echo 'pass word' | " + command + " --username admin || true"))
                .contains("Copied " + (RETAINED + 1))
                .doesNotContain("retained messages:");
        assertThat(sh(command + " --force || true")).contains("already contains a journal");

        mosquitto.destroyForcibly().waitFor();
        sh(rmqttd() + " check -f imported/rmqtt.toml");
        Process broker = start(rmqttd() + " -f imported/rmqtt.toml", "Banner RMQTT");
        assertThat(sh("mosquitto_sub" + admin + "-t 'bulk/#' -q 2 -F '%t %q' -C " + RETAINED)
                        .lines()
                        .collect(Collectors.toSet()))
                .isEqualTo(IntStream.range(0, RETAINED)
                        .mapToObj(i -> "bulk/" + i + " " + i % 3)
                        .collect(Collectors.toSet()));
        assertThat(sh("mosquitto_sub -V 5 -p " + tls + certificate + "-t '#' -q 2 -C 1 -F '%t %p %q %C %P'"))
                .isEqualTo("own/device state 2 text/plain a:b\n");
        assertThat(sh("mosquitto_pub -p " + plain + " -u admin -P wrong -t t -n || true"))
                .contains("Connection Refused");
        sh("mosquitto_pub" + admin + "-r -q 1 -t here/out -m out; mosquitto_pub -p " + far
                + " -r -q 1 -t there/in -m in");
        assertThat(sh("mosquitto_sub -p " + far + " -t there/out -C 1; mosquitto_sub" + admin + "-t here/in -C 1"))
                .isEqualTo("out\nin\n");

        until("the shell is open", () -> Files.exists(directory.resolve("data/1/shell")));
        assertThat(sh(rmqttd() + " stop")).contains("The node has stopped");
        assertThat(broker.waitFor()).isZero();
    }
}

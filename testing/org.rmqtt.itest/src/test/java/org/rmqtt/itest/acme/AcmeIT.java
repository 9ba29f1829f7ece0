package org.rmqtt.itest.acme;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Tools;

/** A single node from {@code rmqttd init --acme}, and Pebble. */
@Tag("long")
class AcmeIT {
    @TempDir
    Path directory;

    @Test
    void aFailedChallengeRaisesAnAlarmAndTheCertificateThenArrivesWithoutADisconnect() throws Exception {
        int wrongPort = BrokerProcess.freePort();
        try (Pebble pebble = new Pebble(directory.resolve("pebble"), Duration.ofDays(6))) {
            String init = "init site --acme --accept-terms --host localhost --acme-url " + pebble.url();
            String printed =
                    Tools.run(directory, Jvm.rmqttd(init.split(" ", -1)).toArray(String[]::new));
            assertThat(printed).doesNotContain("--cafile");
            Path localRoot = directory.resolve("site/ca.pem");
            try (InitNode node = new InitNode(directory.resolve("site"), pebble, wrongPort)) {
                node.launch();
                node.awaitStart();
                Peer witness = node.login("witness", InitNode.password(printed), localRoot);
                node.api(localRoot)
                        .await(
                                "/alarms",
                                answer -> answer.text()
                                        .matches(
                                                "(?s).*HTTP-01 challenge on port 80 of localhost failed.*connection refused.*"));

                node.edit(InitNode.ACME, text -> text.replace(":" + wrongPort, ":" + pebble.challengePort));

                assertThat(InitNode.awaitCertificate(node.mqttPort, pebble.root))
                        .isEqualTo(InitNode.awaitCertificate(node.httpPort, pebble.root));
                witness.ping();
                Api api = node.api(pebble.root);
                api.await("/alarms", answer -> answer.status() == 200 && !hasCertificateAlarm(answer));
                assertThat(pebble.issued()).isOne();
                for (String file : List.of("acme.pem", "run/data/acme.json")) {
                    assertThat(Files.getPosixFilePermissions(node.home.resolve(file)))
                            .isEqualTo(PosixFilePermissions.fromString("rw-------"));
                }
                assertThat(node.process().output()).doesNotContain("PRIVATE KEY", "\tat ");
            }
        }
    }

    static boolean hasCertificateAlarm(Api.Answer alarms) {
        return alarms.object().get("now").toString().contains("\"certificate\"");
    }
}

package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.access.Logins.NOT_AUTHORIZED;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.process.ChildProcess;

/** Mosquitto's {@code acl_file}, beside mosquitto itself. */
@Tag("long")
class AclFileIT {
    private static final String RULES = """
        # anonymous clients
        topic read public/#

        user admin
        topic #

        user ada
        topic read plant/#
        topic deny plant/secret
        topic write orders/+
        topic readwrite with space/a b

        user bob
        topic plant/1

        pattern read inbox/%u/#
        pattern write state/%c
        pattern read end
        """;
    private static final List<String> TOPICS = List.of(
            "public/a",
            "plant",
            "plant/1",
            "plant/secret",
            "orders/1",
            "orders/1/2",
            "with space/a b",
            "inbox/ada/1",
            "inbox/bob",
            "state/id-ada",
            "state/id-null");

    @TempDir
    Path directory;

    private Path config() throws IOException, InterruptedException {
        Path config = directory.resolve("config");
        Tools.run(
                config,
                "sh",
                "-ec",
                "touch passwd; for user in admin ada bob; do mosquitto_passwd -b passwd $user pw; done");
        Files.writeString(config.resolve("acl"), RULES);
        return config;
    }

    private BrokerProcess borrow() throws IOException {
        return BrokerPool.broker()
                .plugin(
                        "rmqtt-auth-file",
                        "password_file = '%1$s/passwd'\nacl_file = '%1$s/acl'".formatted(directory.resolve("config")))
                .borrow();
    }

    private static Peer connect(int port, String user) throws IOException {
        return Peer.of(5, "id-" + user)
                .credentials(user, user == null ? null : "pw")
                .connect(port);
    }

    /** What each user receives through {@code #}, and what it may publish. */
    private static List<String> observe(int port) throws IOException {
        List<String> seen = new ArrayList<>();
        for (String user : Arrays.asList("ada", "bob", null)) {
            try (Peer admin = connect(port, "admin");
                    Peer client = connect(port, user)) {
                seen.add(user + " subscribes: " + client.subscribe("#", 1));
                for (String topic : TOPICS) {
                    admin.publish(topic, 1, "x");
                }
                admin.publish("end", 1, "x");
                for (String topic = client.take().topic();
                        !topic.equals("end");
                        topic = client.take().topic()) {
                    seen.add(user + " receives " + topic);
                }
                client.unsubscribe("#");
                for (String topic : TOPICS) {
                    if (client.publish(topic, 1, "x") != NOT_AUTHORIZED) {
                        seen.add(user + " publishes " + topic);
                    }
                }
            }
        }
        return seen;
    }

    @Test
    void theSameFileAllowsWhatItAllowsInMosquitto() throws Exception {
        Path config = config();
        int port = BrokerProcess.freePort();
        Path file = Files.writeString(
                config.resolve("mosquitto.conf"),
                "user %s\nlistener %d 127.0.0.1\nallow_anonymous true\npassword_file passwd\nacl_file acl\n"
                        .formatted(System.getProperty("user.name"), port));
        try (ChildProcess mosquitto = ChildProcess.in(config, "mosquitto", "-c", file.toString());
                BrokerProcess broker = borrow()) {
            mosquitto.readyOnOutput("running").start();
            assertThat(observe(broker.port()))
                    .isEqualTo(observe(port))
                    .contains("ada receives plant/1", "ada publishes state/id-ada")
                    .doesNotContain("ada receives plant/secret");
        }
    }

    @Test
    void retainedAndQueuedMessagesAreFilteredByTheLatestValidFile() throws Exception {
        Path file = config().resolve("acl");
        Peer.Setup ada = Peer.of(5, "id-ada").credentials("ada", "pw").resume();
        try (BrokerProcess broker = borrow();
                Peer admin = connect(broker.port(), "admin")) {
            admin.retain("plant/secret", 1, "retained");
            try (Peer first = ada.connect(broker.port())) {
                first.subscribe("#", 1);
                first.expectNothing();
                first.disconnect();
            }
            admin.publish("plant/1", 1, "denied later");
            admin.publish("plant/2", 1, "queued");
            Files.writeString(file, RULES.replace("deny plant/secret", "deny plant/1"));
            broker.awaitLine(line -> line.contains("Reloaded ACL file " + file));
            Files.writeString(file, RULES + "topics read #\n");
            new Api(broker).await("/alarms", answer -> answer.text().contains("acl:19: expected user"));
            try (Peer second = ada.connect(broker.port())) {
                assertThat(second.take().text()).isEqualTo("queued");
                second.expectNothing();
            }
        }
    }
}

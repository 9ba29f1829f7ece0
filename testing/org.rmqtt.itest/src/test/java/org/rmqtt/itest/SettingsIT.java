package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import com.hivemq.client.mqtt.mqtt5.message.connect.connack.Mqtt5ConnAck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Console;

/** Values as people write them, and what becomes of wrong ones. The tests share a broker. */
@Tag("long")
class SettingsIT {
    @TempDir
    static Path directory;

    private static BrokerProcess broker;

    @BeforeAll
    static void start() throws IOException {
        broker = BrokerProcess.in(directory)
                .key("listener.tcp.external.allow_anonymous", "\"yes\"")
                .key("listener.tcp.external.max_session_expiry_interval", "\"2H\"")
                .key("listener.tcp.external.message_expiry_interval", "\"5min\"")
                .key("listener.tcp.external.max_packet_size", "\"0M\"")
                .key("listener.tcp.external.max_mqueue_len", "1e6")
                .key("listener.tcp.external.mqueue_rate_limit", "\"4294967295,1s\"")
                .key("listener.tls.secure.addr", "\"127.0.0.1:0\"")
                .key("listener.tls.secure.cert", "\"nowhere.pem\"")
                .key("listener.tls.secure.key", "\"nowhere.key\"")
                .key("listener.tls.waiting.addr", "\"127.0.0.1:0\"")
                .key("listener.ws.off.addr", "\"127.0.0.1:0\"")
                .key("listener.ws.off.enable", "\"off\"")
                .plugin("rmqtt-http-api", "max_row_limit = \"1e3\"\n")
                .plugin("rmqtt-shared-subscription", "strategy = \"hash_client_id\"\n")
                .start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void spellingsOfRmqttHaveTheirMeaning() {
        Mqtt5BlockingClient client = Mqtt5Client.builder()
                .serverHost("127.0.0.1")
                .serverPort(broker.port())
                .buildBlocking();
        Mqtt5ConnAck answer =
                client.connectWith().sessionExpiryInterval(100_000).send();
        client.disconnectWith().sessionExpiryInterval(0).send();

        assertThat(answer.getSessionExpiryInterval()).hasValue(7200);
        assertThat(answer.getRestrictions().getMaximumPacketSize()).isGreaterThan(256_000_000);
    }

    @Test
    void aListenerThatShouldBeOpenAndIsNotIsAFailureOfHealth() throws Exception {
        Api api = new Api(broker);
        Api.Answer ready = api.get("/health/ready");
        api.await("/system/health?tags=listeners", answer -> answer.status() == 503);

        assertThat(ready.status()).isEqualTo(503);
        assertThat(api.get("/health/check").text())
                .contains("listener tls.secure: nowhere.pem cannot be read: no such file")
                .doesNotContain("tls.waiting")
                .doesNotContain("ws.off");
        assertThat(broker.output()).containsPattern("tls.secure +closed: nowhere.pem cannot be read");
    }

    @Test
    void aWrongValueOfTheConsoleDoesNotSpoilTheNextStart() throws Exception {
        assertThat(Console.of(broker)
                        .configure("org.rmqtt.transport.listener~tcp.external", "max_packet_size", "10")
                        .body())
                .contains("Not saved: max_packet_size = 10");
        assertThat(Files.readString(directory.resolve("config/rmqtt.toml")))
                .contains("listener.tcp.external.max_packet_size = \"0M\"");
    }
}

package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerPool;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.session.storage.redis.RedisServer;

/** Clients that subscribe late get what was published before. */
@Tag("long")
class MessageStorageIT {
    private static final int MESSAGES = 3000;

    private static BrokerProcess broker;

    @BeforeAll
    static void start() throws Exception {
        broker = BrokerPool.broker()
                .key("listener.tcp.external.max_mqueue_len", "100000")
                .plugin("rmqtt-message-storage", "")
                .plugin("rmqtt-http-api", "")
                .borrow();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @Test
    void aLateSubscriberGetsWhatWasPublishedBefore() throws Exception {
        try (Client publisher = Client.clean("publisher", broker.port())) {
            publisher.publish("late/1", "one", 1);
            publisher.publish("late/2", "two", 2);
            publisher.publish("late/1", "three", 0);
            publisher.retain("late/3", "retained");
            try (Client client = Client.clean("late", broker.port())) {
                client.subscribe("late/#", 1);
                assertThat(client.next(4))
                        .containsExactly("late/1=one", "late/2=two", "late/1=three", "late/3=retained");
                assertThat(client.rest()).isEmpty();
                client.disconnect();
            }
            new Api(broker)
                    .await("/stats", answer -> answer.text().matches("(?s).*\"message_storages.count\":\\s*[1-9].*"));
            publisher.publish("late/1", "while it was away", 1);
            // its session has ended, and yet it gets nothing twice
            try (Client again = Client.clean("late", broker.port())) {
                again.subscribe("late/1", 1);
                assertThat(again.next()).isEqualTo("late/1=while it was away");
                assertThat(again.rest()).isEmpty();
            }
        }
    }

    /** A persistent session has what it gets late in its queue, as everything else. */
    @Test
    void aMessageThatCameLateIsKeptForASession() throws Exception {
        try (Client publisher = Client.clean("keeper", broker.port())) {
            publisher.publish("kept", "one", 1);
        }
        try (Client client = Client.durable("durable", broker.port())) {
            client.subscribe("kept", 1);
            assertThat(client.next()).isEqualTo("kept=one");
            // the library sends PUBACK after its callback, and without it the broker would retransmit
            client.subscribe("acknowledged", 0);
            assertThat(client.publish("acknowledged", "yes", 0).next()).isEqualTo("acknowledged=yes");
        }
        try (Client again = Client.durable("durable", broker.port())) {
            assertThat(again.sessionPresent()).isTrue();
            again.subscribe("kept", 1);
            assertThat(again.rest()).isEmpty();
        }
    }

    /** Whatever moment a client subscribes at, it gets each message of the publisher once and in order. */
    @Test
    void nothingIsMissingOrTwiceOrInTheWrongOrderUnderLoad() throws Exception {
        List<String> sent =
                IntStream.range(0, MESSAGES).mapToObj(i -> "load=" + i).toList();
        List<Client> clients = new ArrayList<>();
        try (Client publisher = Client.clean("load", broker.port())) {
            CompletableFuture<?> last = null;
            for (int i = 0; i < MESSAGES; i++) {
                last = publisher.send("load", "" + i, 1, false);
                if (i % (MESSAGES / 20) == 0) {
                    Client client = Client.clean("subscriber" + i, broker.port());
                    clients.add(client);
                    client.subscribe("load", 1);
                }
            }
            last.get(1, TimeUnit.MINUTES);
            for (Client client : clients) {
                assertThat(client.next(MESSAGES)).isEqualTo(sent);
            }
        } finally {
            clients.forEach(Client::close);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"disk", "redis"})
    void messagesAreThereAgainAfterARestart(String type, @TempDir Path ofBroker, @TempDir Path ofRedis)
            throws Exception {
        try (RedisServer redis = type.equals("disk") ? null : new RedisServer(ofRedis)) {
            String url = redis == null ? "" : "storage.redis.url = \"" + redis.url() + "\"\n";
            BrokerProcess.Builder builder = BrokerProcess.in(ofBroker)
                    .plugin("rmqtt-message-storage", "storage.type = \"" + type + "\"\n" + url);
            try (BrokerProcess first = builder.start();
                    Client publisher = Client.clean("publisher", first.port())) {
                // the plug-in does not keep clients waiting
                publishUntilSomebodyGetsIt(first.port(), publisher);
                publisher.publish("stays", "one", 1);
                try (Client client = Client.clean("had", first.port())) {
                    client.subscribe("stays", 1);
                    assertThat(client.next()).isEqualTo("stays=one");
                }
                publisher.publish("stays", "two", 1);
                assertThat(first.terminate()).isZero();
            }
            try (BrokerProcess second = builder.start();
                    Client publisher = Client.clean("publisher", second.port())) {
                publishUntilSomebodyGetsIt(second.port(), publisher);
                try (Client client = Client.clean("new", second.port())) {
                    client.subscribe("stays", 1);
                    assertThat(client.next(2)).containsExactly("stays=one", "stays=two");
                }
            }
        }
    }

    private static void publishUntilSomebodyGetsIt(int port, Client publisher) throws Exception {
        for (int i = 0; ; i++) {
            publisher.publish("probe/" + i, "", 1);
            try (Client late = Client.clean("probe" + i, port)) {
                late.subscribe("probe/" + i, 1);
                if (!late.rest().isEmpty()) {
                    return;
                }
            }
        }
    }
}

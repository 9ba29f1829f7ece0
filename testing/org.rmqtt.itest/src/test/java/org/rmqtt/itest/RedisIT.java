package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.session.storage.redis.RedisServer;

/** What a node keeps in Redis is there again after a kill and after an orderly end, of the node and of Redis. */
@Tag("long")
class RedisIT extends RestartIT {
    private static final int MESSAGES = 2000;
    private static final int UNDER_WAY = 50;

    @TempDir
    Path ofRedis;

    private RedisServer redis;

    @BeforeEach
    void startRedis() throws Exception {
        redis = new RedisServer(ofRedis, "--requirepass", "unspeakable");
    }

    @AfterEach
    void endRedis() {
        redis.close();
    }

    @Override
    BrokerProcess.Builder broker() throws Exception {
        String url = redis.url().replace("://", "://:unspeakable@");
        return super.broker()
                .key("listener.tcp.external.max_mqueue_len", "100000")
                .plugin("rmqtt-session-storage", "storage.type = \"redis\"\nstorage.redis.url = \"" + url + "\"\n")
                .plugin("rmqtt-http-api", "");
    }

    @Test
    @Tag("soak")
    void losesNothingWhenRedisIsKilledUnderLoad() throws Exception {
        List<String> sent =
                IntStream.range(0, MESSAGES).mapToObj(i -> "load=" + i).toList();
        BrokerProcess broker = broker().start();
        try (BrokerProcess first = broker) {
            subscribeAndLeave(first.port(), "absent", "load");
            try (Peer publisher = patient(first)) {
                for (int i = 0; i < MESSAGES + UNDER_WAY; i++) {
                    if (i < MESSAGES) {
                        publisher.sendPublish(2, "load", i + 1, Props.none(), "" + i);
                    }
                    if (i >= UNDER_WAY && i < MESSAGES && i % (MESSAGES / 4) == 0) {
                        redis.kill();
                        redis.start();
                    }
                    if (i >= UNDER_WAY) {
                        publisher.awaitAck(4, i - UNDER_WAY + 1);
                    }
                }
            }
        }
        try (BrokerProcess second = broker().start();
                Client absent = Client.durable("absent", second.port())) {
            assertThat(absent.sessionPresent()).isTrue();
            assertThat(absent.next(MESSAGES)).isEqualTo(sent);
            assertThat(absent.rest()).isEmpty();
        }
        try (var files = Files.walk(directory)) {
            assertThat(files.filter(file -> file.toString().endsWith(".log")))
                    .allSatisfy(file -> assertThat(file).content().doesNotContain("unspeakable"));
        }
        assertThat(broker.output()).doesNotContain("unspeakable");
    }

    /** MQTT 3 waits for Redis; MQTT 5.0 would get 0x97 once the broker has noticed that it is away. */
    private static Peer patient(BrokerProcess broker) throws IOException {
        Peer publisher = Peer.of(4, "publisher").connect(broker.port());
        publisher.raw().patience(60_000);
        return publisher;
    }

    private static void subscribeAndLeave(int port, String id, String filter) throws Exception {
        try (Client client = Client.durable(id, port)) {
            assertThat(client.subscribe(filter, 1)).isEqualTo(1);
            client.disconnect();
        }
    }

    @Test
    void acknowledgesNothingWhileRedisIsAway() throws Exception {
        try (BrokerProcess broker = broker().start()) {
            subscribeAndLeave(broker.port(), "absent", "away");
            Api api = new Api(broker);
            try (Peer publisher = patient(broker);
                    Client present = Client.clean("present", broker.port())) {
                present.subscribe("here", 1);
                redis.kill();
                FutureTask<Integer> acknowledged = new FutureTask<>(() -> publisher.publish("away", 1, "1"));
                new Thread(acknowledged).start();
                api.await("/health/check", answer -> answer.text().contains("storage: Redis at 127.0.0.1:"));
                assertThat(acknowledged).isNotDone();

                redis.start();
                acknowledged.get(1, TimeUnit.MINUTES);
                api.await("/health/check", answer -> !answer.text().contains("storage:"));
                publisher.publish("here", 1, "2");
                assertThat(present.next()).isEqualTo("here=2");
            }
            assertThat(broker.terminate()).isZero();
        }
        try (BrokerProcess broker = broker().start();
                Client absent = Client.durable("absent", broker.port())) {
            assertThat(absent.next()).isEqualTo("away=1");
        }
    }

    @Test
    @Tag("soak")
    void writesAllAnewWhenRedisHasLostIt() throws Exception {
        try (BrokerProcess broker = broker().start()) {
            subscribeAndLeave(broker.port(), "absent", "lost");
            subscribeAndLeave(broker.port(), "other", "lost");
            try (Client publisher = Client.clean("publisher", broker.port())) {
                publisher.publish("lost", "1", 1).publish("lost", "2", 2);
                publisher.retain("kept", "1");
                int from = broker.mark();
                redis.call("-a", "unspeakable", "--no-auth-warning", "FLUSHALL");
                broker.awaitLine(from, line -> line.contains("Wrote the state from memory to the journal"));
                publisher.publish("lost", "3", 1);
            }
        }
        try (BrokerProcess broker = broker().start();
                Client absent = Client.durable("absent", broker.port());
                Client other = Client.durable("other", broker.port())) {
            assertThat(absent.next(3)).containsExactly("lost=1", "lost=2", "lost=3");
            assertThat(other.next(3)).containsExactly("lost=1", "lost=2", "lost=3");
            absent.subscribe("kept", 1);
            assertThat(absent.next()).isEqualTo("kept=1");
        }
    }

    /** Listeners stay closed until it is there: nobody is to find an empty broker. */
    @Test
    @Tag("soak")
    void startsWithoutRedisAndWaitsForIt() throws Exception {
        redis.kill();
        try (BrokerProcess broker =
                broker().key("plugins.boot_timeout", "\"1s\"").launch()) {
            broker.awaitLine(line -> line.contains("listeners stay closed until it is ready: Redis at 127.0.0.1:"));
            assertThat(broker.output()).doesNotContain("Banner RMQTT");
            redis.start();
            broker.awaitLine(line -> line.contains("Banner RMQTT"));
            Client.clean("first", broker.port()).close();
        }
    }
}

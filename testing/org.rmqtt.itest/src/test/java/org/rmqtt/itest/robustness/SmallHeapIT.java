package org.rmqtt.itest.robustness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Peer.Delivery;
import org.rmqtt.test.support.RawClient;

/** Large messages that nobody takes, more of them than the heap has room for. Small clients do not notice. */
@Tag("long")
class SmallHeapIT {
    private static final int HEAP_MEGABYTES = 144;
    private static final int PICTURES = 600;
    private static final String PICTURE = "p".repeat(300_000);

    @TempDir
    static Path directory;

    private static BrokerProcess broker;
    private static Api api;

    private Peer publisher;
    private Peer small;
    private int smallMessages;

    @BeforeAll
    static void start() throws IOException {
        broker = BrokerProcess.in(directory)
                .plugin("rmqtt-http-api", "")
                .jvm("-Xmx" + HEAP_MEGABYTES + "m")
                .start();
        api = new Api(broker);
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    @BeforeEach
    void connect() throws IOException {
        publisher = Peer.of(5, "publisher").connect(broker.port());
        small = Peer.of(5, "small").connect(broker.port());
        small.subscribe("small", 1);
    }

    @AfterEach
    void smallClientsHaveLostNothing() throws Exception {
        for (int i = 0; i < smallMessages; i++) {
            assertThat(small.take().text()).isEqualTo("small " + i);
        }
        small.expectNothing();
        small.close();
        publisher.close();
        assertThat(broker.isAlive()).isTrue();
    }

    /** Pictures on their topics, and a small message after each tenth. */
    private void publishPictures(Consumer<Integer> publishing) throws IOException {
        for (int i = 0; i < PICTURES; i++) {
            publishing.accept(i);
            if (i % 10 == 0) {
                publisher.publish("small", 1, "small " + smallMessages++);
            }
        }
    }

    private void publish(String topic, int qos, String payload) {
        try {
            publisher.publish(topic, qos, payload);
        } catch (IOException e) {
            throw new AssertionError("the broker was gone:\n" + broker.output(), e);
        }
    }

    private static long figure(String kind, String name) throws Exception {
        return api.get("/" + kind + "/sum")
                .object()
                .getAsJsonObject(kind)
                .get(name)
                .getAsLong();
    }

    private static void absent(String clientId, String topic) throws IOException {
        try (Peer peer = Peer.of(5, clientId).resume().connect(broker.port())) {
            peer.subscribe(topic, 1);
            peer.disconnect();
        }
    }

    @Test
    void anAbsentReaderGetsAllPictures() throws Exception {
        absent("absent", "camera");
        absent("away", "small");
        long before = figure("metrics", "messages.dropped.memory");
        publishPictures(i -> publish("camera", 1, i + PICTURE));

        assertThat(figure("metrics", "messages.dropped.memory")).isEqualTo(before);
        assertThat(figure("stats", "memory.messages.sessions"))
                .isBetween(10L << 20, figure("stats", "memory.messages.max"));
        try (Peer absent = Peer.of(5, "absent").resume().connect(broker.port())) {
            for (int i = 0; i < PICTURES; i++) {
                assertThat(absent.take().text()).startsWith(i + "p");
            }
            absent.expectNothing();
        }
        try (Peer away = Peer.of(5, "away").resume().connect(broker.port())) {
            for (int i = 0; i < smallMessages; i++) {
                assertThat(away.take().text()).isEqualTo("small " + i);
            }
        }
    }

    @Test
    void tenFrozenReadersHoldUpNobody() throws Exception {
        List<Peer> frozen = new ArrayList<>();
        try {
            for (int i = 0; i < 10; i++) {
                Peer peer = Peer.of(5, "frozen" + i).connect(broker.port());
                peer.subscribe("screen/" + i, i % 2);
                frozen.add(peer);
            }
            publishPictures(i -> publish("screen/" + i % 10, 1, i + PICTURE));
            // they thaw: what comes is whole, and those with QoS 1 have been disconnected
            for (int i = 0; i < 10; i += 2) {
                assertThat(frozen.get(i).take().text()).isEqualTo(i + PICTURE);
            }
            for (int i = 1; i < 10; i += 2) {
                api.await("/clients/frozen" + i, answer -> answer.status() == 404);
            }
        } finally {
            for (Peer peer : frozen) {
                peer.close();
            }
        }
    }

    @Test
    void retainedPicturesAreServedFromDisk() throws Exception {
        publishPictures(i -> {
            try {
                publisher.retain("album/" + i, 1, i + PICTURE);
            } catch (IOException e) {
                throw new AssertionError("the broker was gone:\n" + broker.output(), e);
            }
        });
        assertThat(figure("metrics", "retained.refused")).isZero();
        assertThat(figure("stats", "retained.evicted")).isGreaterThan(PICTURES / 2L);
        JsonObject page = api.get("/retains?limit=" + PICTURES).object();
        assertThat(page.getAsJsonArray("items").size()).isBetween(1, PICTURES / 10);
        assertThat(page.get("has_more").getAsBoolean()).isTrue();
        publisher.retain("album/0", 1, "new");
        publisher.retain("album/small", 1, "small");
        try (Peer reader = Peer.of(5, "reader").connect(broker.port())) {
            reader.subscribe("album/#", 1);
            List<String> topics = new ArrayList<>();
            for (int i = 0; i < PICTURES + 1; i++) {
                Delivery delivery = reader.take();
                topics.add(delivery.topic());
                if (delivery.topic().equals("album/0")) {
                    assertThat(delivery.text()).isEqualTo("new");
                }
            }
            assertThat(topics).contains("album/0", "album/1", "album/small").doesNotHaveDuplicates();
        }
        for (int i = 0; i < PICTURES; i++) {
            publisher.retain("album/" + i, 0, "");
        }
        publisher.retain("album/small", 1, "");
        assertThat(figure("stats", "memory.messages.retained")).isZero();
    }

    @Test
    void manyLargePacketsAtATimeTakeTurns() throws Exception {
        byte[] packet = largePublish();
        ExecutorService threads = Executors.newCachedThreadPool();
        List<RawClient> clients = new ArrayList<>();
        try {
            for (int i = 0; i < 100; i++) {
                RawClient client = RawClient.connect3(broker.port(), "sender" + i, true);
                clients.add(client);
                client.send(Arrays.copyOf(packet, 20_000));
            }
            publisher.publish("small", 1, "small " + smallMessages++);
            List<CompletableFuture<Integer>> acknowledged = new ArrayList<>();
            for (RawClient client : clients) {
                acknowledged.add(CompletableFuture.supplyAsync(() -> finish(client, packet), threads));
            }
            for (CompletableFuture<Integer> each : acknowledged) {
                assertThat(each.get(60, TimeUnit.SECONDS)).isEqualTo(1);
            }
        } finally {
            for (RawClient client : clients) {
                client.close();
            }
            threads.shutdownNow();
        }
    }

    @Test
    void largeWillsAreRefusedBeforeTheyFillTheHeap() throws Exception {
        String large = "w".repeat(60_000);
        List<Peer> mortals = new ArrayList<>();
        int refused = 0;
        for (int i = 0; i < 500; i++) {
            Peer mortal = Peer.of(5, "mortal" + i).will("will", large, 0, false).dial(broker.port());
            mortals.add(mortal);
            int reason = mortal.raw().expect(2).at(1);
            assertThat(reason).isIn(0, 0x97);
            refused += reason == 0 ? 0 : 1;
        }
        assertThat(refused).isBetween(1, 499);
        assertThat(figure("stats", "memory.messages.wills")).isGreaterThan((500L - refused) * large.length());
        for (Peer mortal : mortals) {
            mortal.close();
        }
        until("the wills are released", () -> figure("stats", "memory.messages.wills") == 0);
        try (Peer humble = Peer.of(5, "humble").will("will", "small", 0, false).connect(broker.port())) {
            humble.disconnect();
        }
    }

    /** A PUBLISH of QoS 1 with a megabyte. */
    private static byte[] largePublish() {
        byte[] packet = new byte[1 + 3 + 1_000_000];
        byte[] head = {0x32, (byte) 0xC0, (byte) 0x84, 0x3D, 0, 1, 't', 0, 1};
        System.arraycopy(head, 0, packet, 0, head.length);
        return packet;
    }

    private static int finish(RawClient client, byte[] packet) {
        try {
            client.send(Arrays.copyOfRange(packet, 20_000, packet.length));
            return client.expect(4).shortAt(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

package org.rmqtt.itest.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.itest.bridge.Bridged.bridge;
import static org.rmqtt.itest.bridge.Bridged.entry;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonObject;
import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bridges to InfluxDB and to other HTTP servers. */
@Tag("long")
class HttpBridgesIT {
    private static final String INFLUX = "egress-influxdb";
    private static final String HTTP = "egress-http";

    @TempDir
    Path directory;

    @Test
    void pointsAreEscapedAndSurviveCrashes() throws Exception {
        try (InfluxServer db = new InfluxServer(directory.resolve("db"));
                Bridged broker = new Bridged(directory, INFLUX).start()) {
            broker.set(
                    INFLUX,
                    bridge("db", db.keys() + "; dead_letter_topic = 'dead'")
                            + InfluxServer.NUMBERS
                            + entry(
                                    "local.topic_filter = 'p/+'; remote.measurement = '${level.2}'; remote.time = 'payload[0]'; remote.tags.t = 'payload[1]'; remote.fields = {s = 'payload[2]', v = 'payload[3]'}"));
            String good = """
        [1,"a b,c=d\\"e\\\\f é","x\\",v=9\\n\\\\",21]""";
            try (Probe probe = new Probe("device", broker.port(), "dead")) {
                probe.publish("p/a, b=", good)
                        .publish("p/a, b=", "[2, \"\", null, 21.5]")
                        .publish("p/a, b=", "[3, \"t\", \"s\", NaN]");
                broker.await(INFLUX + "/db", "sent", 3);
                assertThat(probe.publish("p/a, b=", "[4, \"t\", \"s\", \"warm\"]")
                                .publish("p/a, b=", good)
                                .nextReason())
                        .contains("field type conflict");
                assertThat(probe.publish("p/a, b=", "[5, \"t\\nx\", \"s\", 1]").nextReason())
                        .contains("remote.tags.t");
                assertThat(probe.publish("p/a, b=", "[6, \"t\\\\\", \"s\", 1]").nextReason())
                        .contains("remote.tags.t");
            }
            assertThat(db.query("SELECT t, s, v FROM \"a, b=\""))
                    .hasToString("[" + good + ",[2,null,null,21.5],[3,\"t\",\"s\",null]]");

            Numbers.publish(broker.port(), "n", 1, Numbers.texts(0, 10_000), db::crashAndRestart);
            broker.process.close();
            broker.start();
            db.awaitNumbers(10_000);
        }
    }

    @Test
    void batchesArePostedInOrderAndRetried() throws Exception {
        List<String> accepted = new CopyOnWriteArrayList<>();
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                if (body.contains("88")) {
                    // closes the connection
                    return;
                }
                int status = requests.incrementAndGet() == 1
                        ? 429
                        : body.contains("13") ? 502 : body.contains("77") ? 409 : 204;
                if (status == 429) {
                    exchange.getResponseHeaders().set("Retry-After", "3600");
                } else if (status == 409) {
                    exchange.getResponseHeaders().set("Retry-After", "0");
                } else if (status == 204) {
                    accepted.add(exchange.getRequestURI() + " "
                            + exchange.getRequestHeaders().getFirst("Authorization") + " " + body);
                }
                exchange.sendResponseHeaders(status, -1);
            }
        });
        server.start();
        String keys =
                "token = 'hush'; url = 'http://127.0.0.1:" + server.getAddress().getPort();
        try (Bridged broker = new Bridged(directory, HTTP, INFLUX).start()) {
            broker.set(
                    HTTP,
                    bridge("web", keys + "/in?key=hush'; batch_size = 4")
                            + entry("local.topic_filter = 'h'; remote.payload = 'payload'"));
            try (Probe probe = new Probe("device", broker.port())) {
                Numbers.texts(10, 20).forEach(number -> probe.publish("h", number));
            }
            JsonObject waiting =
                    broker.await(HTTP + "/web", row -> row.get("failures").getAsInt() > 3);
            assertThat(waiting + broker.process.output())
                    .contains("429, Retry-After 3600 s")
                    .doesNotContain("hush");
            assertThat(requests).hasValue(1);

            broker.process.close();
            broker.start().await(HTTP + "/web", "sent", 9);
            assertThat(accepted)
                    .hasSizeLessThan(9)
                    .allMatch(request -> request.matches("/in\\?key=hush Bearer hush \\[\\d+(,\\d+){0,3}]"));
            assertThat(accepted.toString().replaceAll("\\D+", " ").strip()).isEqualTo("10 11 12 14 15 16 17 18 19");
            skipBlockingMessage(broker);
            isolateMessageThatClosesTheConnection(broker);

            broker.set(
                    INFLUX,
                    bridge("v2", keys + "/'; org = 'a&b'; bucket = 'c'")
                            + entry("local.topic_filter = 'i'; remote.fields.v = 'payload'; remote.time = '1'"));
            try (Probe probe = new Probe("device", broker.port())) {
                probe.publish("i", "true");
            }
            broker.await(INFLUX + "/v2", "sent", 1);
            assertThat(accepted)
                    .endsWith("/api/v2/write?precision=ns&org=a%26b&bucket=c Token hush mqtt v=true 1000000000");
        } finally {
            server.stop(0);
        }
    }

    private static void isolateMessageThatClosesTheConnection(Bridged broker) throws Exception {
        try (Probe probe = new Probe("device", broker.port())) {
            probe.publish("h", "88").publish("h", "21");
        }
        broker.await(HTTP + "/web", "sent", 11);
        Bridged.await(
                broker.api,
                Bridged.path(HTTP + "/web") + "/dead-letters",
                answer -> answer.text().contains("without a valid response"));
    }

    /** A response with any Retry-After is retried without limit, so only an operator gets past it. */
    private static void skipBlockingMessage(Bridged broker) throws Exception {
        broker.await(HTTP + "/web", "refused", 1);
        try (Probe probe = new Probe("device", broker.port())) {
            probe.publish("h", "77");
            broker.awaitError(HTTP + "/web", "409, Retry-After 0 s");
            probe.publish("h", "20");
        }
        until(
                "the message is skipped",
                () -> broker.order(HTTP + "/web", "skip").get("skipped").getAsInt() == 1);
        broker.await(HTTP + "/web", "sent", 10);
        broker.await(HTTP + "/web", "dead_letters", 2);
    }
}

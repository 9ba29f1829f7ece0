package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.HookServer;
import org.rmqtt.itest.fixture.Peer;

/** Alarms, traces and downloads through the API. */
@Tag("long")
class OperationIT {
    @TempDir
    Path directory;

    private static String json(String text) {
        return text.replace('\'', '"');
    }

    @Test
    void theWebHookIsToldOfAlarms() throws Exception {
        X509Bundle ending = new CertificateBuilder()
                .subject("CN=localhost")
                .setIsCertificateAuthority(true)
                .notBefore(Instant.now().minus(Duration.ofDays(87)))
                .notAfter(Instant.now().plus(Duration.ofDays(3)))
                .buildSelfSigned();
        Path pem = Files.writeString(
                directory.resolve("ending.pem"), ending.getCertificatePEM() + ending.getPrivateKeyPEM());
        try (HookServer server = new HookServer();
                BrokerProcess broker = BrokerProcess.in(directory)
                        .key("listener.tls.safe.addr", "'127.0.0.1:0'")
                        .key("listener.tls.safe.cert", "'missing.pem'")
                        .key("listener.tls.safe.key", "'" + pem + "'")
                        .plugin(
                                "rmqtt-web-hook",
                                "urls = ['" + server.url("/")
                                        + "']\nrule.alarm_raised = [{action = 'raised'}]\nrule.alarm_cleared = [{action = 'cleared'}]\n")
                        .plugin("rmqtt-http-api", "metrics_sample_interval = '1s'")
                        .start()) {
            Api api = new Api(broker);
            api.await("/alarms", answer -> answer.text().contains("missing.pem"));
            broker.edit("missing.pem", pem.toString());
            server.awaitEvent(
                    "cleared", event -> event.get("text").getAsString().contains("listener tls.safe"));
            String help = "docs/guides/troubleshooting.md#certificate";
            server.awaitEvent(
                    "raised",
                    event -> event.get("text").getAsString().startsWith("the certificate of tls.safe expires at")
                            && event.get("help").getAsString().equals(help));
            assertThat(api.get("/alarms").object().get("now").toString()).contains("\"help\":\"" + help + '"');
            // the series that the shipped alert rules select
            assertThat(api.get("/metrics/prometheus").text().lines())
                    .contains("rmqtt_alarms_active{kind=\"certificate\",node=\"1\"} 1.0");
            assertThat(api.get("/alarms").object().get("past").toString()).contains("missing.pem");
        }
    }

    @Test
    void aMessageIsExplainedAndADeniedOneIsTraced() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                        .plugin("rmqtt-http-api", "")
                        .plugin("rmqtt-p2p-messaging", "")
                        .plugin("rmqtt-acl", "rules = [['deny', 'all', 'publish', ['new/shut']], ['allow', 'all']]")
                        .plugin(
                                "rmqtt-topic-rewrite",
                                "rules = [{action = 'publish', source_topic_filter = 'old/+', dest_topic = 'new/$1', regex = '^old/(.+)$'}]")
                        .start();
                Peer peer = Peer.of(5, "one").connect(broker.port())) {
            Api api = new Api(broker);
            peer.subscribe("new/a", 0);
            assertThat(api.get("/topics/explain?clientid=x&topic=old/a").text())
                    .contains(json("'topic':'new/a'"), json("'allowed':true"), json("'clientid':'one'"));
            assertThat(api.get("/topics/explain?clientid=x&topic=old/shut").text())
                    .contains(json("'allowed':false"), "rule 1");
            assertThat(api.get("/topics/explain?clientid=x&topic=p2p/one/b").text())
                    .contains(json("'clientid':'one'"));

            String here = "/traces/"
                    + api.post("/traces", json("{'ipaddr':'127.0.0.0/8'}"))
                            .object()
                            .get("trace")
                            .getAsString();
            String other = "/traces/"
                    + api.post("/traces", json("{'ipaddr':'192.0.2.1'}"))
                            .object()
                            .get("trace")
                            .getAsString();
            peer.publish("free", 1, "x");
            api.await(here, answer -> answer.text().contains("no subscribers"));
            peer.publish("old/shut", 0, "x");
            api.await(here, answer -> answer.text().contains("AccessDenied"));
            assertThat(api.get(other).object().getAsJsonArray("events")).isEmpty();
            api.await("/sessions/errors?clientid=one", answer -> answer.text().contains("PUBLISH to new/shut denied"));
            for (int running = 2; running <= 8; running++) {
                assertThat(api.post("/traces", json("{'topic':'#'}")).status()).isEqualTo(running < 8 ? 200 : 409);
            }
        }
    }

    @Test
    void refusedLoginsAreListedAndCounted() throws Exception {
        Files.writeString(
                Files.createDirectories(directory.resolve("config")).resolve("passwd"),
                "fleet:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=\n");
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("listener.tcp.external.allow_anonymous", "false")
                .plugin("rmqtt-http-api", "")
                .plugin("rmqtt-auth-file", "")
                .plugin("rmqtt-ban", "")
                .start()) {
            Api api = new Api(broker);
            api.post("/bans", json("{'kind':'clientid','value':'barred','duration':'1h'}"));
            for (Peer.Setup client : List.of(
                    Peer.of(4, "pump").credentials("fleet", "hush"),
                    Peer.of(4, "pump").credentials("fleet", "hush"),
                    Peer.of(4, "typo").credentials("flee", "hush"),
                    Peer.of(4, "anonymous"),
                    Peer.of(4, "barred").credentials("fleet", "secret"),
                    Peer.of(4, "invalid").will("a/#", "", 0, false))) {
                try (Socket socket = new Socket("127.0.0.1", broker.port())) {
                    client.dial(socket);
                    socket.getInputStream().readAllBytes();
                }
            }
            Peer.of(4, "welcome")
                    .credentials("fleet", "secret")
                    .connect(broker.port())
                    .close();

            Api.Answer all = api.get("/refusals");
            assertThat(all.text()).doesNotContain("hush", "secret");
            assertThat(all.object().getAsJsonArray("items").asList())
                    .map(JsonElement::getAsJsonObject)
                    .map(row ->
                            (row.get("count") + " " + row.get("clientid") + " " + row.get("reason")).replace("\"", ""))
                    .containsExactlyInAnyOrder(
                            "2 pump refused by org.rmqtt.auth.file: the password was rejected",
                            "1 typo refused by org.rmqtt.auth.file: no user matches these credentials",
                            "1 anonymous the client sent no user name, and allow_anonymous is false",
                            "1 barred the client is banned",
                            "1 null [MQTT5-4.7.3-1, MQTT5-4.7.1-1] the Will Topic is empty or contains a wildcard");
            assertThat(api.get("/refusals?text=FLEET&limit=1").text())
                    .contains(json("}],'total':2"))
                    .doesNotContain("},{");
            assertThat(api.get("/refusals?listener=tls.other").text()).contains(json("'total':0"));
            assertThat(api.get("/listeners").text()).contains(json("'refused':0,'refused_total':6"));
        }
    }

    private static Map<String, byte[]> unzip(BrokerProcess broker, String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + broker.httpPort() + "/api/v1" + path))
                .header("Authorization", "Bearer " + broker.adminToken())
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        Map<String, byte[]> files = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofInputStream())
                .body())) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                files.put(entry.getName(), zip.readAllBytes());
            }
        }
        return files;
    }

    @Test
    void aBackUpCanBeRestoredAndDiagnosticsHaveNoSecret() throws Exception {
        Path second = directory.resolve("second");
        try (BrokerProcess broker = BrokerProcess.in(directory)
                        .key("console.password", "'hush-1'")
                        .plugin("rmqtt-http-api", "")
                        .plugin("rmqtt-acl", "rules = [['allow', {user = 'u', password = 'hush-2'}], ['allow', 'all']]")
                        .plugin("rmqtt-web-hook", "urls = ['file://" + directory + "/hush-3']\nhttp_timeout = '7s'")
                        .start();
                Peer away = Peer.of(4, "away").notClean().connect(broker.port())) {
            away.subscribe("t", 1);
            away.publish("t", 1, "hush-4");
            assertThat(unzip(broker, "/diagnostics").values().stream()
                            .map(bytes -> new String(bytes, StandardCharsets.UTF_8))
                            .collect(Collectors.joining()))
                    .contains(json("'http_timeout': '7s'"), "RUNNABLE")
                    .doesNotContain("hush-");
            for (Map.Entry<String, byte[]> file : unzip(broker, "/backup").entrySet()) {
                Path target = second.resolve("data").resolve(file.getKey());
                Files.createDirectories(target.getParent());
                Files.write(target, file.getValue());
            }
        }
        try (BrokerProcess broker = BrokerProcess.in(second).start();
                Peer back = Peer.of(4, "away").notClean().connect(broker.port())) {
            assertThat(back.take().text()).isEqualTo("hush-4");
        }
    }
}

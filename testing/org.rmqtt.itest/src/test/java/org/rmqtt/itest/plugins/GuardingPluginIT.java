package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.plugin.PublishInterceptor;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.FaultyHooks;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.itest.fixture.TestBundle;
import org.rmqtt.itest.plugins.PluginDiagnosisIT.Idle;

/** The guards of deployed plug-ins that need the runtime and the HTTP server. {@code InterceptorReplacementTest} has the core's part. */
@Tag("long")
class GuardingPluginIT {
    private static final String TOKEN = "a-token-for-the-servlets";
    private static final String BEARER = "Bearer " + TOKEN;
    private static final int PUBLISH_QOS_1 = 2;
    private static final int PUBACK = 4;

    @TempDir
    Path directory;

    private final HttpClient http = HttpClient.newHttpClient();

    private static byte[] pages(String name, String properties) throws IOException {
        String elements = """
                <property name='osgi.http.whiteboard.resource.pattern' value='/%s/*'/>
                <property name='osgi.http.whiteboard.resource.prefix' value='/pages'/>
                %s<service><provide interface='java.lang.Object'/></service>""";
        return TestBundle.plugin(name, "1.0.0")
                .entry("pages/a.txt", "hello")
                .component(Idle.class, "immediate='true'", elements.formatted(name, properties))
                .bytes();
    }

    private int status(BrokerProcess broker, String method, String path, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + broker.httpPort() + path))
                .method(method, HttpRequest.BodyPublishers.noBody());
        if (headers.length > 0) {
            request.headers(headers);
        }
        return http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }

    @Test
    void messagesWaitForAValidatorThatFailedAtStartupAndItsPagesNeedACredential() throws Exception {
        Path jars = Files.createDirectory(directory.resolve("jars"));
        Files.write(jars.resolve("report.jar"), pages("report", ""));
        Files.write(jars.resolve("help.jar"), pages("help", "<property name='rmqtt.http.public' value='true'/>"));
        String service = "<service><provide interface='" + PublishInterceptor.class.getName() + "'/></service>";
        Files.write(
                jars.resolve("validator.jar"),
                TestBundle.plugin("validator", "1.0.0")
                        .header("Import-Package", "com.absent")
                        .component(FaultyHooks.class, "", service)
                        .bytes());
        // its imports do not make it an interceptor
        Files.write(
                jars.resolve("export.jar"),
                TestBundle.plugin("export", "1.0.0")
                        .header("Import-Package", "com.absent," + PublishInterceptor.class.getPackageName())
                        .component(Idle.class, "", "")
                        .bytes());
        Files.write(jars.resolve("working.jar"), FaultyHooks.jar("working"));
        try (http;
                BrokerProcess broker = BrokerProcess.in(directory)
                        .plugin("rmqtt-http-api", "http_bearer_token = '" + TOKEN + "'")
                        .key("plugins.disabled_default_startups", "[]")
                        .arguments("--plugins-dir", jars.toString())
                        .start();
                Peer sensor = Peer.of(5, "sensor").keepAlive(0).connect(broker.port())) {
            Api api = new Api(broker, "Authorization", BEARER);
            api.await("/plugins/1/validator", answer -> answer.text().contains("com.absent"));
            sensor.sendPublish(PUBLISH_QOS_1, "t", 1, Props.none(), "x");
            assertThat(sensor.raw().expect(PUBACK).at(2)).isEqualTo(0x83);
            Files.delete(jars.resolve("validator.jar"));
            until("messages pass", () -> {
                sensor.sendPublish(PUBLISH_QOS_1, "t", 1, Props.none(), "x");
                return sensor.raw().expect(PUBACK).at(2) == 0x10;
            });

            checkPages(broker, api);
            try (Peer _ = Peer.of(5, "testator").will("last", "x", 1, false).connect(broker.port())) {
                assertThat(broker.terminate())
                        .as("a will that waits does not hold up the shutdown")
                        .isZero();
            }
        }
    }

    private void checkPages(BrokerProcess broker, Api api) throws Exception {
        String report = "/report/a.txt";
        assertThat(status(broker, "GET", "/help/a.txt")).isEqualTo(200);
        assertThat(status(broker, "GET", "/dashboard/")).isEqualTo(200);
        assertThat(status(broker, "GET", report)).isEqualTo(401);
        assertThat(status(broker, "GET", "/%72eport/a.txt")).isEqualTo(401);
        assertThat(status(broker, "GET", report, "Authorization", BEARER)).isEqualTo(200);
        assertThat(status(broker, "POST", report, "Authorization", BEARER, "Origin", "http://other.example"))
                .isEqualTo(403);

        String reader = "Bearer "
                + api.post("/tokens", "{\"name\": \"reader\", \"scope\": \"read\", \"duration\": \"1h\"}")
                        .object()
                        .get("token")
                        .getAsString();
        assertThat(status(broker, "GET", report, "Authorization", reader)).isEqualTo(200);
        assertThat(status(broker, "POST", report, "Authorization", reader)).isEqualTo(403);

        Files.writeString(
                broker.config(),
                Files.readString(broker.config())
                        .replace("disabled_default_startups = []", "disabled_default_startups = ['rmqtt-http-api']"));
        until("the API has stopped", () -> status(broker, "GET", report, "Authorization", BEARER) == 503);
        assertThat(status(broker, "GET", "/help/a.txt")).isEqualTo(200);
    }
}

package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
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
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Props;
import org.rmqtt.itest.fixture.Scripts;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;

/** Clients that others' tools make from openapi.json are typed, and work. */
@Tag("long")
class OpenApiIT {
    private static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    @TempDir
    static Path directory;

    private static BrokerProcess broker;
    private static Peer peer;
    private static Path description;
    private static String url;

    @BeforeAll
    static void start() throws Exception {
        broker = BrokerProcess.in(directory)
                .key("listener.tcp.external.delayed_publish", "true")
                .key("listener.tcp.external.mqueue_rate_limit", "'1,10ms'")
                .plugin("rmqtt-auth-file", "")
                .plugin("rmqtt-queue", "[[queues]]\nname = 'far'\ntopic_filter = 'a/#'\n")
                .plugin("rmqtt-http-api", "http_bearer_token = 'token-of-the-test'")
                .plugin(
                        "rmqtt-bridge-egress-mqtt",
                        "[[bridges]]\nenable = true\nname = 'far'\nserver = '127.0.0.1:" + BrokerProcess.freePort()
                                + "'\n[[bridges.entries]]\nlocal.topic_filter = 'a/#'\n")
                .start();
        url = "http://127.0.0.1:" + broker.httpPort();
        description = Files.writeString(
                directory.resolve("openapi.json"),
                new Api(broker).beside("/dashboard/openapi.json").text());
        peer = Peer.of(5, "typed").keepAlive(0).will("gone", "bye", 1, false).connect(broker.port());
        peer.publish("$delayed/3600/later", 1, "x");
        try (Peer limited = Peer.of(5, "limited").connect(broker.port())) {
            limited.subscribe("echo", 0);
            Api api = new Api(broker, "Authorization", "Bearer token-of-the-test");
            Await.until("a client is throttled", () -> {
                for (int i = 0; i < 10; i++) {
                    limited.sendPublish(0, "echo", 0, Props.none(), "");
                }
                return api.get("/throttled").text().contains("delivery_rate_limit");
            });
        }
    }

    @AfterAll
    static void stop() throws IOException {
        broker.close();
        peer.close();
    }

    @Test
    @Tag("soak")
    void inTypeScript() throws Exception {
        Path work = Scripts.installed();
        Tools.run(work, "node", "node_modules/.bin/openapi-typescript", description.toString(), "-o", "api.d.mts");
        Tools.run(
                work,
                "node",
                "node_modules/.bin/tsc",
                "--strict",
                "--skipLibCheck",
                "--module",
                "nodenext",
                "typed.mts");
        assertThat(Tools.run(work, "node", "typed.mjs", url)).contains("typed on node 1");
    }

    @Test
    void everyAnswerIsAsDescribed() throws Exception {
        assertThat(Tools.run(Scripts.installed(), "node", "contract.mjs", url)).contains("all as described");
    }

    @Test
    @Tag("soak")
    void inJava() throws Exception {
        Path tools = BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/openapi");
        Path made = directory.resolve("made");
        Tools.run(
                directory,
                JAVA,
                "-XX:TieredStopAtLevel=1",
                "-jar",
                tools.resolve("openapi-generator-cli.jar").toString(),
                "generate",
                "-g",
                "java",
                "--library",
                "native",
                "-i",
                description.toString(),
                "-o",
                made.toString(),
                "--global-property",
                "apiTests=false,modelTests=false,apiDocs=false,modelDocs=false",
                "-p",
                "openApiNullable=false,useJakartaEe=true,supportUrlQuery=false");
        Files.writeString(made.resolve("Use.java"), """
                import org.openapitools.client.*;
                import org.openapitools.client.api.*;
                import org.openapitools.client.model.*;

                class Use {
                    public static void main(String[] args) throws Exception {
                        ApiClient client = new ApiClient().setRequestInterceptor(each -> each.header("Authorization", "Bearer token-of-the-test"));
                        client.updateBaseUri(args[0]);
                        DefaultApi api = new DefaultApi(client);
                        api.publish(new Publish().topic("java").payload("hi").qos(1).retain(true));
                        byte[] payload = api.getRetains("java", 0L, 1L, null).getItems().get(0).getPublish().getPayload();
                        long node = api.getNodes().get(0).getNode().getNodeId();
                        System.out.println(new String(payload) + " " + node + " " + api.getClient("typed").getLastWill().getTopic());
                    }
                }
                """);
        // the generator has Jackson inside, which its clients need too
        String path = tools + "/*" + File.pathSeparator + "classes";
        Tools.run(
                made,
                JAVA + "c",
                "-J-XX:TieredStopAtLevel=1",
                "-proc:none",
                "-cp",
                path,
                "-sourcepath",
                "src/main/java",
                "-d",
                "classes",
                "Use.java");
        assertThat(Tools.run(made, JAVA, "-cp", path, "Use", url)).contains("hi 1 gone");
    }
}

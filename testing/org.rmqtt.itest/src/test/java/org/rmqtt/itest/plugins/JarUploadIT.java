package org.rmqtt.itest.plugins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.Api.Answer;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Browser;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.TestBundle;

/** Jars are uploaded to, rolled back on and removed from both nodes of a cluster. */
@Tag("long")
class JarUploadIT {
    private static final String ALLOWED = "plugins.allow_upload = true";

    @TempDir
    static Path directory;

    private static final List<BrokerProcess> NODES = new ArrayList<>();
    private static Api first;
    private static Api second;

    @BeforeAll
    static void start() throws IOException {
        String cluster = "node_grpc_addrs = ['1@127.0.0.1:%d', '2@127.0.0.1:%d']\nnode_down_timeout = '1h'"
                .formatted(BrokerProcess.freePort(), BrokerProcess.freePort());
        for (int node = 1; node <= 2; node++) {
            NODES.add(BrokerProcess.in(directory.resolve("node" + node))
                    .key("plugins.allow_upload", "true")
                    .key("plugins.max_upload_size", "'2MB'")
                    .plugin("rmqtt-cluster-broadcast", cluster)
                    .plugin("rmqtt-http-api", "http_bearer_token = 'token-of-the-test'")
                    .arguments("--id", "" + node, "--plugins-dir", "" + Files.createDirectory(jars(node)))
                    .launch());
        }
        NODES.forEach(node -> node.awaitLine(line -> line.contains("Banner RMQTT")));
        first = new Api(NODES.get(0), "Authorization", "Bearer token-of-the-test");
        second = new Api(NODES.get(1), "Authorization", "Bearer token-of-the-test");
        for (Api api : List.of(first, second)) {
            api.await(
                    "/jars",
                    answer -> answer.text().contains("\"errors\":[]")
                            && answer.text().contains("\"node_id\":1")
                            && answer.text().contains("\"node_id\":2"));
        }
    }

    @AfterAll
    static void stop() {
        NODES.forEach(BrokerProcess::close);
    }

    private static Path jars(int node) {
        return directory.resolve("jars" + node);
    }

    private static List<Path> files() throws IOException {
        try (Stream<Path> one = Files.list(jars(1));
                Stream<Path> two = Files.list(jars(2))) {
            return Stream.concat(one, two).sorted().toList();
        }
    }

    private static byte[] jar(String plugin, String version, int kilobytes) throws IOException {
        byte[] noise = new byte[kilobytes * 1024];
        new Random(1).nextBytes(noise);
        return TestBundle.plugin(plugin, version).entry("noise", noise).bytes();
    }

    private static void awaitRunning(String plugin, String version) {
        for (int node = 1; node <= 2; node++) {
            first.await(
                    "/plugins/" + node + "/" + plugin,
                    answer -> answer.text().contains("\"version\":\"" + version + "\"")
                            && answer.text().contains("ACTIVE"));
        }
    }

    private static void assertChanged(Answer answer, int nodes) {
        assertThat(answer.text()).endsWith("\"changed\":" + nodes + ",\"errors\":[]}");
    }

    private static void assertRefused(Answer answer, int status, String reason) {
        assertThat(answer.text()).contains(reason);
        assertThat(answer.status()).isEqualTo(status);
    }

    @Test
    void aJarIsInstalledUpdatedRolledBackAndRemovedOnAllNodes() throws Exception {
        try (Client witness = Client.clean("witness", NODES.get(1).port())) {
            byte[] old = jar("rmqtt-demo", "1.0.0", 1200);
            Answer installed = first.upload("/jars", old);
            assertChanged(installed, 2);
            String sha256 = installed.object().get("sha256").getAsString();
            awaitRunning("rmqtt-demo", "1.0.0");

            byte[] update = jar("rmqtt-demo", "2.0.0", 1);
            assertChanged(second.upload("/jars", update), 2);
            awaitRunning("rmqtt-demo", "2.0.0");
            assertChanged(first.upload("/jars", update), 0);

            assertChanged(first.post("/jars/org.rmqtt.demo/rollback", null), 2);
            awaitRunning("rmqtt-demo", "1.0.0");
            assertChanged(second.post("/jars/org.rmqtt.demo/rollback?sha256=" + sha256, null), 0);
            assertThat(jars(2).resolve("org.rmqtt.demo.jar")).hasBinaryContent(old);

            assertChanged(first.call("DELETE", "/jars/org.rmqtt.demo", null), 2);
            first.await("/plugins", answer -> !answer.text().contains("rmqtt-demo"));
            assertChanged(first.post("/jars/org.rmqtt.demo/rollback", null), 2);
            awaitRunning("rmqtt-demo", "1.0.0");

            assertThat(witness.stayedConnected()).isTrue();
            assertThat(second.get("/audit").text())
                    .contains("POST /api/v1/jars\"", sha256, "DELETE /api/v1/jars/org.rmqtt.demo");
            NODES.get(1).awaitLine(line -> line.contains("org.rmqtt.demo 1.0.0 (SHA-256 " + sha256 + ")"));
        }
    }

    @Test
    void anUploadReplacesAJarThatWasCopiedUnderAnotherName() throws Exception {
        Files.move(
                Files.write(directory.resolve("fresh"), jar("rmqtt-copied", "1.0.0", 1)),
                jars(2).resolve("copied-1.0.jar"));
        byte[] update = jar("rmqtt-copied", "1.1.0", 1);

        assertChanged(first.upload("/jars", update), 2);

        awaitRunning("rmqtt-copied", "1.1.0");
        assertThat(jars(2).resolve("copied-1.0.jar")).hasBinaryContent(update);
        assertThat(jars(2).resolve("org.rmqtt.copied.jar")).doesNotExist();
    }

    @Test
    void invalidJarsChangeNothing() throws Exception {
        List<Path> before = files();

        assertRefused(first.upload("/jars", new byte[0]), 400, "not a valid jar");
        assertRefused(first.upload("/jars", new TestBundle().bytes()), 400, "no Bundle-SymbolicName");
        assertRefused(
                first.upload("/jars", TestBundle.library("../up", "1").bytes()), 400, "invalid bundle symbolic name");
        assertRefused(first.upload("/jars", TestBundle.library("a", "one").bytes()), 400, "invalid Bundle-Version");
        assertRefused(first.upload("/jars", jar("rmqtt-large", "1", 2100)), 413, "plugins.max_upload_size");
        assertRefused(
                first.upload("/jars", TestBundle.library("org.rmqtt.core", "9").bytes()), 409, "cannot replace it");
        assertRefused(
                first.upload(
                        "/jars",
                        TestBundle.library("b", "1")
                                .header("RMQTT-Plugin", "rmqtt-acl")
                                .bytes()),
                409,
                "belongs to bundle org.rmqtt.acl");
        assertRefused(first.post("/jars", "{}"), 415, "application/java-archive");
        assertRefused(first.post("/jars/unknown/rollback", null), 404, "no such previous jar");
        assertRefused(first.call("DELETE", "/jars/unknown", null), 404, "no node has a jar");

        assertThat(files()).isEqualTo(before);
    }

    @Test
    void onlyAdministratorsMayChangeJars() throws Exception {
        String token = first.post("/tokens", "{\"name\":\"op\",\"scope\":\"operate\",\"duration\":\"1h\"}")
                .object()
                .get("token")
                .getAsString();
        Api operator = new Api(NODES.get(0), "Authorization", "Bearer " + token);
        byte[] jar = jar("rmqtt-denied", "1", 1);

        assertThat(Api.anonymous(NODES.get(0)).upload("/jars", jar).status()).isEqualTo(401);
        assertThat(List.of(
                        operator.upload("/jars", jar),
                        operator.get("/jars"),
                        operator.post("/jars/a/rollback", null),
                        operator.call("DELETE", "/jars/a", null)))
                .extracting(Answer::status)
                .containsOnly(403);
    }

    @Test
    void oneNodeWithTheDefaultSettingStopsAnUploadAndTheApiCannotChangeThat() throws Exception {
        BrokerProcess node = NODES.get(1);
        String allowing = Files.readString(node.config());
        List<Path> before = files();
        node.configure(allowing.replace(ALLOWED, ""));
        try {
            for (String path : List.of("2/rmqtt-plugins", "all/rmqtt-plugins", "2/rmqtt-http-api")) {
                assertThat(second.call("PUT", "/plugins/" + path + "/config", "{\"allow_upload\":true}")
                                .status())
                        .isIn(400, 404);
            }
            byte[] jar = jar("rmqtt-refused", "1", 1);

            assertRefused(second.upload("/jars", jar), 409, "uploads are disabled");
            assertRefused(first.upload("/jars", jar), 409, "because of node 2: uploads are disabled");
            assertRefused(first.call("DELETE", "/jars/a", null), 409, "because of node 2: uploads are disabled");
            assertThat(files()).isEqualTo(before);
        } finally {
            node.configure(allowing);
        }
    }

    @Test
    @Tag("soak")
    void theDashboardExplainsABrokenUpdateAndRollsItBack() throws Exception {
        assertChanged(first.upload("/jars", jar("rmqtt-page", "1.0.0", 1)), 2);
        awaitRunning("rmqtt-page", "1.0.0");
        Path broken = Files.write(
                directory.resolve("broken.jar"),
                TestBundle.plugin("rmqtt-page", "2.0.0")
                        .header("Import-Package", "com.absent")
                        .bytes());
        try (Browser browser = new Browser(
                BrokerProcess.root().resolve("testing/org.rmqtt.itest/target/dashboard"),
                directory.resolve("chromedriver.log"))) {
            browser.open("http://127.0.0.1:" + NODES.get(0).httpPort() + "/dashboard/#plugins")
                    .type("//input[@name='token']", "token-of-the-test" + Browser.ENTER)
                    .click("//button[.='Upload a jar']")
                    .type("//dialog//input[@type='file']", broken.toString())
                    .click("//dialog//button[.='Upload']")
                    .awaitText("missing package com.absent; version 1.0.0 stays in use")
                    .size(1440, 2000)
                    .picture("jars");

            browser.click("//tr[contains(.,'org.rmqtt.page')]//button[.='Roll back']")
                    .click("//dialog//button[.='Roll back']");
            first.await("/plugins", answer -> !answer.text().contains("com.absent"));
            awaitRunning("rmqtt-page", "1.0.0");

            browser.click("//tr[contains(.,'org.rmqtt.page')]//button[.='Remove']")
                    .click("//dialog//button[.='Remove']");
            until("the jar is removed", () -> !Files.exists(jars(2).resolve("org.rmqtt.page.jar")));
        }
    }
}

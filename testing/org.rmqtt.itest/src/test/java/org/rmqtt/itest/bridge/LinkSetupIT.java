package org.rmqtt.itest.bridge;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;

/** Runs the commands of the guide on two directories from {@code rmqttd init}, with other ports. */
@Tag("long")
class LinkSetupIT {
    private static final String STATUS = "{\"name\":\"plant\",\"state\":\"%s\"}";
    private static final String OTHER_LINK =
            "# the old uplink\r\n[[links]]\r\nname = 'old'   # until May\r\nenable = false\r\nserver = 'old'\r\nin = ['a']\r\n";

    @TempDir
    Path directory;

    /** A directory from {@code rmqttd init}. */
    private final class Side {
        final String name;
        final int port = BrokerProcess.freePort();
        final int httpPort = BrokerProcess.freePort();
        final String password;

        Side(String name) throws Exception {
            this.name = name;
            password = find("-P (\\w+)", rmqttd("init", name));
            replace(
                    "rmqtt.toml",
                    "0.0.0.0:8883\"",
                    "127.0.0.1:" + port + "\"\nhttp.laddr = '127.0.0.1:" + httpPort + "'");
        }

        Path file(String path) {
            return directory.resolve(name).resolve(path);
        }

        void replace(String path, String old, String replacement) throws Exception {
            Files.writeString(file(path), Files.readString(file(path)).replace(old, replacement));
        }

        BrokerProcess start() throws Exception {
            return BrokerProcess.in(directory.resolve(name + "-process"))
                    .arguments(
                            "-f",
                            file("rmqtt.toml").toString(),
                            "--data-dir",
                            file("data/1").toString())
                    .environment(
                            "RMQTT_PLUGINS_DISABLED_DEFAULT_STARTUPS",
                            name.equals("hq") ? "rmqtt-ban" : "rmqtt-http-api")
                    .start();
        }

        String client(String program, String arguments) throws Exception {
            return Tools.run(
                    directory,
                    "sh",
                    "-c",
                    "%s -h localhost -p %d --cafile %s/ca.pem -u admin -P %s %s || true"
                            .formatted(program, port, name, password, arguments));
        }

        String read(String topic) throws Exception {
            return client("mosquitto_sub", "-C 1 -W 5 -t '" + topic + "'").strip();
        }

        void awaitStatus(String state) {
            Await.until(name + " says " + state, () -> read("$SYS/links/plant"), STATUS.formatted(state)::equals);
        }
    }

    private String rmqttd(String... arguments) throws Exception {
        return Tools.run(directory, Jvm.rmqttd(arguments).toArray(String[]::new));
    }

    private static String find(String regex, String text) {
        Matcher match = Pattern.compile(regex).matcher(text);
        assertThat(match.find()).as("%s in %s", regex, text).isTrue();
        return match.group(1);
    }

    @Test
    void twoCommandsLinkTwoBrokersFromInit() throws Exception {
        Side hq = new Side("hq");
        Side plant = new Side("plant");
        Files.writeString(plant.file("plugins/rmqtt-link.toml"), OTHER_LINK);
        Files.setPosixFilePermissions(
                plant.file("plugins/rmqtt-link.toml"), PosixFilePermissions.fromString("rw-------"));
        try (BrokerProcess hub = hq.start()) {
            Await.until("the shell listens", () -> Files.exists(hq.file("data/1/shell")));
            assertThat(rmqttd(
                            "link", "add", "plant", "-f", "hq/rmqtt.toml", "--in", "sensors/#", "--out", "commands/#"))
                    .contains("tls://localhost:" + hq.port, "rmqttd link join plant-link.toml");
            Path handedOver = directory.resolve("plant-link.toml");
            assertThat(Files.getPosixFilePermissions(handedOver))
                    .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            assertThat(handedOver).content().contains("public_roots = false", Files.readString(hq.file("ca.pem")));
            String secret = find("password = \"(\\w+)\"", Files.readString(handedOver));

            assertThat(rmqttd("link", "join", "plant-link.toml", "-f", "plant/rmqtt.toml"))
                    .hasLineCount(1);
            assertThat(plant.file("plugins/rmqtt-link.toml"))
                    .content()
                    .startsWith(OTHER_LINK)
                    .contains(secret);
            try (BrokerProcess site = plant.start()) {
                hq.awaitStatus("connected");
                plant.awaitStatus("connected");
                assertCrosses(plant, hq, "sensors/door");
                assertCrosses(hq, plant, "commands/door");
                assertThat(site.output()).doesNotContain(secret);
                ProcessHandle.of(site.pid()).orElseThrow().destroyForcibly();
                site.awaitExit();
            }
            hq.awaitStatus("down");
            reportsAKilledLinkAsDownWithoutThePlugin(plant);

            Api api = new Api(
                    "http://127.0.0.1:" + hq.httpPort,
                    "Authorization",
                    "Bearer " + find("token = \"(\\w+)\"", Files.readString(hq.file("plugins/rmqtt-http-api.toml"))));
            losesNoneOfSimultaneousGrants(hq, api);
            replacesOnlyTheSecret(hq, api, secret);
            assertThat(rmqttd("link", "add", "plant", "--replace", "-f", "hq/rmqtt.toml"))
                    .contains("rmqttd link join plant-link.toml --replace");
            assertThat(hub.output() + api.get("/audit").text())
                    .contains("add plant")
                    .doesNotContain(secret);
            try (Stream<Path> files = Files.list(hq.file("plugins"))) {
                assertThat(files).allSatisfy(file -> assertThat(file).content().doesNotContain(secret));
            }

            rmqttd("link", "remove", "plant", "-f", "hq/rmqtt.toml");
            Await.until(
                    "the status is removed", () -> !hq.read("$SYS/links/plant").contains("state"));
        }
    }

    private static void assertCrosses(Side from, Side to, String topic) throws Exception {
        from.client("mosquitto_pub", "-q 1 -r -m open -t " + topic);
        Await.until(
                topic + " crosses",
                () -> to.client("mosquitto_sub", "-C 1 -W 10 -t " + topic).strip(),
                "open"::equals);
    }

    private static void reportsAKilledLinkAsDownWithoutThePlugin(Side plant) throws Exception {
        plant.replace("rmqtt.toml", ", \"rmqtt-link\"", "");
        try (BrokerProcess site = plant.start()) {
            String first = Await.until(
                    "a status is read", () -> plant.read("$SYS/links/plant"), text -> text.contains("state"));
            assertThat(first).isEqualTo(STATUS.formatted("down"));
            assertThat(site.output()).doesNotContain("Applied the settings of rmqtt-link");
        }
    }

    private static void losesNoneOfSimultaneousGrants(Side hq, Api api) throws Exception {
        List<Callable<Integer>> requests = new ArrayList<>();
        for (String name : List.of("a", "b", "c", "c")) {
            requests.add(() -> api.post("/links", "{\"name\":\"" + name + "\",\"in\":[\"x\"]}")
                    .status());
        }
        ExecutorService threads = Executors.newFixedThreadPool(requests.size());
        List<Integer> statuses = new ArrayList<>();
        try {
            for (Future<Integer> status : threads.invokeAll(requests)) {
                statuses.add(status.get());
            }
        } finally {
            threads.shutdown();
        }
        assertThat(statuses).containsExactlyInAnyOrder(200, 200, 200, 409);
        assertThat(hq.file("plugins/rmqtt-link.toml")).content().contains("\"plant\"", "\"a\"", "\"b\"", "\"c\"");
        assertThat(api.post("/links", "{\"name\":\"d\",\"in\":[\"a/#/b\"]}").status())
                .isEqualTo(400);
        assertThat(api.post("/links", "{\"name\":\"d\"}").status()).isEqualTo(400);
    }

    private static void replacesOnlyTheSecret(Side hq, Api api, String oldSecret) throws Exception {
        String before = Files.readString(hq.file("plugins/rmqtt-link.toml"));
        Api.Answer answer = api.post("/links", "{\"name\":\"plant\",\"replace\":true,\"server\":\"hq.example.com\"}");
        assertThat(answer.object().get("file").getAsString())
                .contains("tls://hq.example.com:" + hq.port, "out = [\"sensors/#\"]", "in = [\"commands/#\"]")
                .doesNotContain(oldSecret);
        assertThat(answer.object().get("warnings").toString()).contains("hq.example.com is not among the names");
        String after = Files.readString(hq.file("plugins/rmqtt-link.toml"));
        assertThat(after).isNotEqualTo(before);
        assertThat(after.replaceFirst("sha256:\\w+", "")).isEqualTo(before.replaceFirst("sha256:\\w+", ""));
    }
}

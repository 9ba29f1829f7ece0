package org.rmqtt.itest.containers;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Terminal;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Ports;

/** The distribution's run descriptor, with the guide's bnd commands. */
@Tag("long")
class RunDescriptorIT {
    private static final int PORT = Ports.free();
    private static final int HTTP_PORT = Ports.free();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    /** Replaces the default servers of plug-ins, which are contacted if one starts by mistake. */
    private static ServerSocket sink;

    private static Map<String, String> variables;

    @BeforeAll
    static void unpackTheDistribution() throws Exception {
        Path distribution = directory.resolve("rmqtt");
        String name = "rmqtt-" + System.getProperty("rmqtt.version");
        Path archive = BrokerProcess.root().resolve("run/target/" + name + ".tar.gz");
        Tools.run(distribution, "tar", "-xf", archive.toString(), "--strip-components=1", name + "/osgi");
        sink = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        configure(distribution.resolve("config"));

        Path home = Files.createDirectories(directory.resolve("home"));
        variables = Map.of(
                "RMQTT",
                distribution.toString(),
                "PATH",
                installBnd() + ":" + Path.of(Jvm.JAVA).getParent() + ":" + System.getenv("PATH"),
                "HOME",
                home.toString(),
                "JAVA_HOME",
                System.getProperty("java.home"),
                // also reaches the JVM that bnd starts
                "JAVA_TOOL_OPTIONS",
                String.join(" ", ContainerProcess.jvmFlags()) + " -Xmx512m \"-Duser.home=" + home
                        + "\" \"-Djava.io.tmpdir=" + home + "\"");
    }

    @AfterAll
    static void closeTheSink() throws IOException {
        sink.close();
    }

    private static void configure(Path config) throws IOException {
        Path plugins = Files.createDirectories(config.resolve("plugins"));
        Files.writeString(config.resolve("rmqtt.toml"), """
                node.id = 1
                plugins.default_startups = ["rmqtt-sys-topic"]
                http.laddr = "127.0.0.1:%d"
                listener.tcp.local.addr = "127.0.0.1:%d"
                listener.tcp.local.allow_anonymous = true
                """.formatted(HTTP_PORT, PORT));
        String address = "127.0.0.1:" + sink.getLocalPort();
        Files.writeString(plugins.resolve("rmqtt-opentelemetry.toml"), "endpoint = \"http://" + address + "\"\n");
        Files.writeString(
                plugins.resolve("rmqtt-session-storage.toml"), "storage.redis.url = \"redis://" + address + "\"\n");
    }

    /** Returns the directory of the command {@code bnd}. */
    private static Path installBnd() throws IOException {
        Path bnd = Tools.server("bnd");
        Path script = Files.createDirectories(directory.resolve("bin")).resolve("bnd");
        Files.writeString(script, """
                #!/bin/sh
                exec java -jar '%s' "$@"
                """.formatted(bnd.resolve("biz.aQute.bnd.jar")));
        return Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"))
                .getParent();
    }

    @Test
    void theDescriptorRunsOnFelix() throws Exception {
        try (ContainerProcess server = launch(directory, ContainerGuide.block("bnd run \"$RMQTT"))) {
            awaitStart(server);
            try (Client client = Client.clean("client", PORT)) {
                assertThat(client.subscribe("news", 1)).isEqualTo(1);
                assertThat(client.publish("news", "today", 1).next()).isEqualTo("news=today");
            }
            assertOnlyListedPluginsRun(directory.resolve("rmqtt/osgi"));
        }
    }

    @Test
    void anApplicationIsResolvedExportedAndRunOnEquinox() throws Exception {
        Path app = directory.resolve("app");
        Path bundles = Files.createDirectories(app.resolve("bundles"));
        Files.copy(ContainerGuide.buildEcho(directory.resolve("echo")), bundles.resolve("echo.jar"));
        Files.copy(Tools.server("equinox").resolve("org.eclipse.osgi.jar"), bundles.resolve("org.eclipse.osgi.jar"));
        Files.writeString(
                app.resolve("app.bndrun"), ContainerGuide.block("# app.bndrun") + "-runfw: org.eclipse.osgi\n");

        try (Terminal terminal = new Terminal(app, Map.of(), variables)) {
            for (String command : ContainerGuide.block("bnd resolve").lines().toList()) {
                assertThat(terminal.run(command)).as(command).doesNotStartWith("exit code");
            }
        }

        try (ZipFile jar = new ZipFile(app.resolve("app.jar").toFile())) {
            assertThat(jar.stream().map(ZipEntry::getName))
                    .anyMatch(name -> name.contains("org.eclipse.osgi"))
                    .noneMatch(name -> name.contains("org.apache.felix.framework"));
        }
        try (ContainerProcess server = launch(app, "java -jar app.jar")) {
            awaitStart(server);
            ContainerGuide.awaitEcho(PORT);
            assertOnlyListedPluginsRun(app);
        }
    }

    private static ContainerProcess launch(Path workingDirectory, String command) throws IOException {
        return new ContainerProcess(workingDirectory, variables, "sh", "-c", "exec " + command);
    }

    private static void awaitStart(ContainerProcess server) {
        server.awaitOutput(
                "the broker starts",
                output -> output.contains("Banner RMQTT") && output.contains("HTTP API listening"));
    }

    private static void assertOnlyListedPluginsRun(Path installation) throws Exception {
        String token =
                Files.readString(installation.resolve("data/1/admin-token")).strip();
        Api api = new Api("http://127.0.0.1:" + HTTP_PORT, "Authorization", "Bearer " + token);
        api.await("/plugins/1", answer -> answer.status() == 200);
        List<String> running = api.get("/plugins/1").json().getAsJsonArray().asList().stream()
                .map(JsonElement::getAsJsonObject)
                .filter(plugin -> plugin.get("active").getAsBoolean())
                .map(plugin -> plugin.get("name").getAsString())
                .toList();
        // All but the first run without being listed.
        assertThat(running)
                .containsExactlyInAnyOrder(
                        "rmqtt-sys-topic",
                        "rmqtt-session-storage",
                        "rmqtt-acl",
                        "rmqtt-ban",
                        "rmqtt-http-api",
                        "rmqtt-counter",
                        "rmqtt-retainer",
                        "rmqtt-shared-subscription");
    }
}

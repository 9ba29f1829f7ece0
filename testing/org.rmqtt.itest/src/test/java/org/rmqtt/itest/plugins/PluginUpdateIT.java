package org.rmqtt.itest.plugins;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.security.Gatekeeper;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.TestBundle;
import org.rmqtt.itest.plugins.PluginDiagnosisIT.Failing;
import org.rmqtt.itest.plugins.PluginDiagnosisIT.Idle;
import org.rmqtt.itest.plugins.UpdatedPlugins.FailingActivator;
import org.rmqtt.itest.plugins.UpdatedPlugins.Guard;
import org.rmqtt.itest.plugins.UpdatedPlugins.JacksonUser;
import org.rmqtt.itest.plugins.UpdatedPlugins.Stuck;
import org.rmqtt.itest.plugins.UpdatedPlugins.VersionModule;
import org.rmqtt.itest.plugins.UpdatedPlugins.WaitingActivator;
import org.rmqtt.test.support.Await;

/** A bad update leaves the previous version running. Each kind of bad update has a plug-in of its own, and the tests build on each other. */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PluginUpdateIT {
    private static final String IMPORTS = "org.osgi.framework, org.rmqtt.api.security, org.rmqtt.api.mqtt";
    private static final String GATEKEEPER =
            "<service><provide interface='" + Gatekeeper.class.getName() + "'/></service>";
    private static final String STAYS = "; version 1.0.0 stays in use.*";
    private static final String TIMED_OUT = "the activation timed out after 1000 ms at .*";
    private static final int BANNED = 0x8A;

    private static final List<String> PLUGINS = List.of(
            "truncated",
            "empty",
            "corrupt",
            "plain",
            "beside",
            "instead",
            "import",
            "java",
            "component",
            "class",
            "service",
            "waiting",
            "stuck",
            "frozen",
            "guard",
            "user",
            "keys",
            "shell");

    /** The reason for each rejected file. */
    private static final Map<String, String> REASONS = Map.ofEntries(
            Map.entry("truncated.jar", "not a valid jar: .*" + STAYS),
            Map.entry("empty.jar", "not a valid jar: .*\\(0 bytes\\)" + STAYS),
            Map.entry("corrupt.jar", "not a valid jar: the entry component.xml is corrupt .*" + STAYS),
            Map.entry("plain.jar", "not an OSGi bundle: .*" + STAYS),
            Map.entry("beside-2.0.jar", "org.acme.beside failed: .*no server" + STAYS),
            Map.entry("instead-2.0.jar", "not a valid jar: .*" + STAYS),
            Map.entry("import.jar", "missing package com.absent" + STAYS),
            Map.entry("java.jar", "requires Java 83, but the broker runs on Java \\d+" + STAYS),
            Map.entry("component.jar", "org.acme.component failed: .*no server" + STAYS),
            Map.entry("class.jar", "org.acme.class failed: .*com.absent.Main.*" + STAYS),
            Map.entry("service.jar", "org.acme.service is waiting for service java.lang.Runnable \\(a=b\\)" + STAYS),
            Map.entry("waiting.jar", TIMED_OUT + "WaitingActivator.start.*" + STAYS),
            Map.entry("stuck.jar", TIMED_OUT + STAYS),
            Map.entry("frozen.jar", TIMED_OUT + STAYS),
            Map.entry("guard.jar", "the activator failed: .*no directory" + STAYS),
            Map.entry("library.jar", "it breaks bundle org.acme.user: missing package com.library .*" + STAYS),
            Map.entry("keys.jar", "not a valid jar: .*" + STAYS),
            Map.entry("shipped.jar", "missing package com.absent; version 0.1.0.* stays in use"));

    @TempDir
    static Path directory;

    private static Path jars;
    private static BrokerProcess broker;
    private static Api api;

    @BeforeAll
    static void deployTheFirstVersions() throws IOException {
        jars = Files.createDirectory(directory.resolve("jars"));
        for (String name : PLUGINS) {
            write(name, working(name, "1.0.0"));
        }
        write("library", library("1.0.0"));
        start();
        awaitVersions("1.0.0");
    }

    private static void start() throws IOException {
        broker = BrokerProcess.in(directory)
                .key("plugins.allow_upload", "true")
                .key("plugins.default_startups", "['rmqtt-http-api', 'acme-stuck', 'acme-import']")
                .plugin("rmqtt-http-api", "metrics_sample_interval = '1s'")
                .arguments("--plugins-dir", jars.toString())
                .start();
        api = new Api(broker);
    }

    @AfterAll
    static void stop() throws IOException {
        Files.writeString(directory.resolve("release"), "");
        Optional.ofNullable(broker).ifPresent(BrokerProcess::close);
    }

    private static TestBundle plugin(String name, String version) {
        return TestBundle.plugin("acme-" + name, version).header("Import-Package", IMPORTS);
    }

    private static TestBundle working(String name, String version) throws IOException {
        TestBundle plugin = plugin(name, version);
        return switch (name) {
            case "guard", "frozen" -> plugin.component(Guard.class, "", GATEKEEPER);
            case "user" ->
                plugin.header("Import-Package", "com.library;version=\"[%s,%<s]\"".formatted(version))
                        .component(Idle.class, "", "");
            case "keys" ->
                plugin.header("Import-Package", "org.rmqtt.api.config")
                        .header("RMQTT-Keys", "acme-keys=" + Geofence.Config.class.getName())
                        .type(Geofence.Config.class)
                        .type(Geofence.Check.class)
                        .component(Geofence.class, "activate='configure'", "");
            default -> plugin.component(Idle.class, "", "");
        };
    }

    private static TestBundle library(String version) {
        return TestBundle.library("com.library", version).header("Export-Package", "com.library;version=" + version);
    }

    private static TestBundle hanging(String name) {
        return plugin(name, "2.0.0").header("RMQTT-Start-Timeout", "1s");
    }

    private static TestBundle withActivator(TestBundle bundle, Class<?> activator) throws IOException {
        return bundle.type(activator).header("Bundle-Activator", activator.getName());
    }

    private static TestBundle failing(String name) throws IOException {
        return plugin(name, "2.0.0").component(Failing.class, "", "");
    }

    private static TestBundle unresolvable(String name) {
        return plugin(name, "2.0.0").header("Import-Package", "com.absent");
    }

    private static byte[] truncated(String name) throws IOException {
        byte[] jar = working(name, "2.0.0").bytes();
        return Arrays.copyOf(jar, jar.length / 2);
    }

    /** The index of the jar is intact. */
    private static byte[] corrupt(String name) throws IOException {
        byte[] jar = working(name, "2.0.0").bytes();
        jar[new String(jar, ISO_8859_1).indexOf("component.xml") + 40] ^= 1;
        return jar;
    }

    private static void write(String name, TestBundle bundle) throws IOException {
        write(name, bundle.bytes());
    }

    /** Overwrites the file in place. */
    private static void write(String name, byte[] jar) throws IOException {
        Files.write(jars.resolve(name + ".jar"), jar);
    }

    /** A field of the plug-ins in a state, by name. */
    private static Map<String, String> plugins(String state, String field) throws Exception {
        Api.Answer answer = api.get("/plugins/1");
        Map<String, String> found = new TreeMap<>();
        for (JsonElement row : answer.status() == 200 ? answer.json().getAsJsonArray() : List.<JsonElement>of()) {
            JsonObject plugin = row.getAsJsonObject();
            if (plugin.get("state").getAsString().equals(state)) {
                assertThat(found.put(
                                plugin.get("name").getAsString(),
                                plugin.get(field).getAsString()))
                        .as("a second row of %s", plugin)
                        .isNull();
            }
        }
        return found;
    }

    private static void awaitVersions(String version) {
        Map<String, String> expected = PLUGINS.stream().collect(Collectors.toMap("acme-"::concat, name -> version));
        Await.await("version " + version + " runs")
                .untilAsserted(() -> assertThat(plugins("ACTIVE", "version")).containsAllEntriesOf(expected));
    }

    private static void awaitRejections(Map<String, String> reasons) {
        Await.await("the rejections").untilAsserted(() -> {
            assertThat(connect("intruder")).as("the CONNACK of the intruder").isNotZero();
            Map<String, String> failed = plugins("FAILED", "descr");
            assertThat(failed.keySet()).as("%s", failed).isEqualTo(reasons.keySet());
            reasons.forEach(
                    (file, reason) -> assertThat(failed.get(file)).as(file).matches(reason));
        });
    }

    private static int connect(String clientId) throws IOException {
        try (Peer peer = Peer.of(5, clientId).dial(broker.port())) {
            int code = peer.raw().expect(2).at(1);
            if (code == 0 && clientId.equals("intruder")) {
                // not an AssertionError, which would be retried
                throw new IllegalStateException("the intruder was accepted");
            }
            return code;
        }
    }

    private static void assertTheFirstVersionsWork() throws Exception {
        awaitRejections(REASONS);
        awaitVersions("1.0.0");
        until("clients are accepted", () -> connect("client") == 0);
        assertThat(connect("intruder")).isEqualTo(BANNED);
        assertThat(api.call("PUT", "/plugins/1/acme-keys/config", "{\"max_radius\":0}")
                        .text())
                .contains("from 1 to 100");
        api.await("/alarms", answer -> answer.object().get("now").toString().contains("missing package com.absent"));
    }

    /** Runs a command of {@code rmqttd shell}; the output ends with EOT and the exit code. */
    private static String shell(String command) throws IOException {
        List<String> access = Files.readAllLines(directory.resolve("data/shell"));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), Integer.parseInt(access.get(0)))) {
            socket.setSoTimeout((int) Await.TIMEOUT.toMillis());
            socket.getOutputStream().write((access.get(1) + "\n" + command + "\n").getBytes(UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }

    private static String update(String command, byte[] jar) throws IOException {
        return shell(command + " org.acme.shell "
                + Files.write(directory.resolve("update.jar"), jar).toUri());
    }

    @Test
    @Order(1)
    void theShellAndTheWebConsoleRollBackToo() throws Exception {
        until("the shell listens", () -> Files.exists(directory.resolve("data/shell")));
        assertThat(update("update", corrupt("shell"))).contains("is corrupt").endsWith("1");
        assertThat(update("update", working("other", "2.0.0").bytes())).contains("of bundle org.acme.other");
        awaitRejections(Map.of());

        assertThat(update("update", failing("shell").bytes()))
                .contains("no server; version 1.0.0 stays in use")
                .endsWith("1");
        awaitRejections(Map.of("org.acme.shell-update", ".*no server" + STAYS));
        awaitVersions("1.0.0");

        // calls Bundle.update, as the web console does
        update("felix:update", working("shell", "1.5.0").bytes());
        awaitRejections(Map.of());
        assertThat(shell("update org.acme.shell")).endsWith("0");
        update("felix:update", unresolvable("shell").bytes());
        awaitRejections(Map.of("org.acme.shell-update", "missing package com.absent" + STAYS));
        awaitVersions("1.0.0");

        assertThat(shell("update org.acme.shell")).endsWith("0");
        awaitRejections(Map.of());
    }

    @Test
    @Order(2)
    void aRejectedUploadIsNeitherTheCurrentNorThePreviousJar() throws Exception {
        byte[] first = working("upload", "1.0.0").bytes();
        api.upload("/jars", first);
        until("the first version runs", () -> plugins("ACTIVE", "version").containsKey("acme-upload"));
        assertThat(api.upload("/jars", corrupt("upload")).status()).isEqualTo(400);

        api.upload("/jars", failing("upload").bytes());
        awaitRejections(Map.of("org.acme.upload.jar", ".*no server" + STAYS));
        api.upload("/jars", unresolvable("upload").bytes());
        awaitRejections(Map.of("org.acme.upload.jar", "missing package com.absent" + STAYS));
        assertThat(api.get("/jars").text()).doesNotContain("2.0.0");

        assertThat(api.post("/jars/org.acme.upload/rollback", null).text()).contains("\"changed\":1");
        assertThat(jars.resolve("org.acme.upload.jar")).hasBinaryContent(first);
        awaitRejections(Map.of());
    }

    /** On the class path, Jackson is part of a much larger jar. */
    private static byte[] jackson() throws Exception {
        TestBundle library = new TestBundle();
        for (Class<?> type : List.of(ObjectMapper.class, JsonFactory.class, JsonProperty.class)) {
            URL source = type.getProtectionDomain().getCodeSource().getLocation();
            String prefix = type.getPackageName().replace('.', '/');
            try (JarFile jar = new JarFile(new File(source.toURI()))) {
                for (JarEntry entry : Collections.list(jar.entries())) {
                    if (entry.getName().startsWith(prefix)) {
                        library.entry(entry.getName(), jar.getInputStream(entry).readAllBytes());
                    }
                }
            }
        }
        return library.bytes();
    }

    @Test
    @Order(3)
    void eachRevisionFindsItsOwnServiceProviders() throws Exception {
        byte[] jackson = jackson();
        for (String version : List.of("1.0.0", "2.0.0")) {
            TestBundle bundle = plugin("jackson", version)
                    .header("Import-Package", "org.osgi.framework")
                    .header("DynamicImport-Package", "javax.*, org.w3c.*")
                    .header("Bundle-ClassPath", "., jackson.jar")
                    .entry("jackson.jar", jackson)
                    .entry("META-INF/services/com.fasterxml.jackson.databind.Module", VersionModule.class.getName())
                    .type(VersionModule.class)
                    .component(JacksonUser.class, "", "");
            int mark = broker.mark();
            write("jackson", bundle);

            assertThat(broker.awaitLine(mark, line -> line.contains("Modules in activation")))
                    .endsWith("[" + version + "]");
            assertThat(broker.awaitLine(mark, line -> line.contains("Modules in thread")))
                    .endsWith("[" + version + "]");
        }
        Files.delete(jars.resolve("jackson.jar"));
    }

    @Test
    @Order(4)
    void eachKindOfBadJarLeavesTheFirstVersionRunning() throws Exception {
        try (Peer witness = Peer.of(5, "witness").keepAlive(0).connect(broker.port())) {
            write("truncated", truncated("truncated"));
            write("empty", new byte[0]);
            write("corrupt", corrupt("corrupt"));
            write("plain", new TestBundle());
            write("beside-2.0", failing("beside"));
            write("instead-2.0", truncated("instead"));
            Files.delete(jars.resolve("instead.jar"));
            write("import", unresolvable("import"));
            write("java", plugin("java", "2.0.0").entry("A.class", new byte[] {-54, -2, -70, -66, 0, 0, 0, 127}));
            write("component", failing("component"));
            write(
                    "class",
                    working("class", "2.0.0")
                            .entry(
                                    "component.xml",
                                    "<component name='org.acme.class'><implementation class='com.absent.Main'/></component>"));
            String reference = "<reference name='task' interface='java.lang.Runnable' target='(a=b)'/>";
            write(
                    "service",
                    plugin("service", "2.0.0")
                            .header("RMQTT-Start-Timeout", "5s")
                            .component(Idle.class, "", reference));
            write("waiting", withActivator(hanging("waiting"), WaitingActivator.class));
            // with the same version, it collides with the jar that is restored
            write("stuck", withActivator(hanging("stuck").header("Bundle-Version", "1.0.0"), Stuck.class));
            write("frozen", hanging("frozen").component(Stuck.class, "", GATEKEEPER));
            write("guard", withActivator(plugin("guard", "2.0.0"), FailingActivator.class));
            write("library", library("2.0.0"));
            write("keys", new byte[0]);
            write("shipped", unresolvable("shipped").header("Bundle-SymbolicName", "org.rmqtt.sparkplug"));

            assertTheFirstVersionsWork();
            assertThat(plugins("STOPPED", "version")).containsKey("rmqtt-sparkplug");

            Files.writeString(directory.resolve("release"), "");
            until(
                    "the stuck bundles are uninstalled",
                    () -> shell("lb -s org.acme").split("stuck|frozen", -1).length == 3);
            assertTheFirstVersionsWork();
            witness.ping();
        }
    }

    @Test
    @Order(5)
    void soDoesARestart() throws Exception {
        assertThat(broker.terminate()).isZero();
        Files.delete(directory.resolve("release"));

        start();

        assertTheFirstVersionsWork();
    }

    @Test
    @Order(6)
    void goodJarsClearTheAlarms() throws Exception {
        for (String name : PLUGINS) {
            write(name.equals("beside") || name.equals("instead") ? name + "-3.0" : name, working(name, "3.0.0"));
        }
        write("library", library("3.0.0"));
        Files.delete(jars.resolve("shipped.jar"));

        awaitVersions("3.0.0");
        awaitRejections(Map.of());
        api.await("/alarms", answer -> !answer.object().get("now").toString().contains("stays in use"));
    }

    @Test
    @Order(7)
    void deletingTheJarsUninstallsTheBundlesAndDeletesTheStoredCopies() throws Exception {
        assertThat(directory.resolve("data/deployed")).isNotEmptyDirectory();

        try (var files = Files.list(jars)) {
            for (Path file : files.toList()) {
                Files.delete(file);
            }
        }

        Await.await("nothing is left").untilAsserted(() -> {
            assertThat(shell("lb -s")).contains("org.rmqtt.sparkplug").doesNotContain("org.acme", "com.library");
            assertThat(directory.resolve("data/deployed")).isEmptyDirectory();
        });
    }
}

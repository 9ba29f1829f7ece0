package org.rmqtt.itest.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.await;
import static org.rmqtt.test.support.Await.until;

import com.google.gson.JsonElement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Terminal;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Ports;
import org.rmqtt.test.support.process.Commands;

/**
 * Karaf with the broker as a boot feature, as the guide sets it up, and driven through its files. It has no SSH, JMX or shutdown port and no remote Maven
 * repository, and the features' configurations name free ports.
 */
final class Karaf implements AutoCloseable {
    private static final String VERSION = System.getProperty("rmqtt.version");
    private static final String FEATURES =
            "system/org/rmqtt/rmqtt-features/%1$s/rmqtt-features-%1$s-features.xml".formatted(VERSION);
    private static final Pattern PROVISIONED = Pattern.compile("(?s)site\\.xml.*Changes to perform.*\\| Done\\.");
    private static final Pattern BROKER_THREAD =
            Pattern.compile("(?m)^\"((?:rmqtt-|grpc-|kafka-|HttpClient-|globalEventExecutor)[^\"\\n]*)\" #");

    private final Path home;
    private final int port = Ports.free();
    private final int httpPort = Ports.free();
    private ContainerProcess process;

    /** Installs Karaf into a new directory. */
    Karaf(Path home) throws Exception {
        this.home = home;
        for (String part : List.of("bin", "deploy", "etc", "lib", "system")) {
            Tools.run(home, "cp", "-r", Tools.server("karaf").resolve(part).toString(), ".");
        }
        Map<String, String> variables =
                Map.of("RMQTT", BrokerProcess.root().resolve("run/target").toString(), "KARAF", home.toString());
        try (Terminal terminal = new Terminal(home, Map.of(), variables)) {
            assertThat(terminal.run(ContainerGuide.block("featuresBoot"))).isEmpty();
        }
        edit(FEATURES, text -> Terminal.localized(text, Map.of("1883", "" + port, "6060", "" + httpPort)));
        edit("etc/org.apache.karaf.features.cfg", text -> text.replaceAll("(?m)^ +(?:ssh|management)/.*\n", ""));
        Files.writeString(home.resolve("settings.xml"), "<settings/>");
        edit(
                "etc/org.ops4j.pax.url.mvn.cfg",
                text -> text.replaceAll("(?m)^org.ops4j.pax.url.mvn.repositories *=(?:.*\\\\\n)*.*\n", "") + """

                        org.ops4j.pax.url.mvn.repositories =
                        org.ops4j.pax.url.mvn.localRepository = ${karaf.data}/repository
                        org.ops4j.pax.url.mvn.settings = ${karaf.home}/settings.xml
                        """);
        // File Install's write-back races with its own scan: it can read a truncated file, or delete a recreated one.
        Files.writeString(home.resolve("etc/custom.properties"), """

                karaf.shutdown.port = -1
                felix.fileinstall.enableConfigSave = false
                org.apache.felix.http.require.config = true
                """, StandardOpenOption.APPEND);
    }

    /** Adds a line to a configuration that a feature will create. */
    void addDefault(String pid, String line) throws IOException {
        String element = "<config name=\"" + pid + "\">\n";
        edit(FEATURES, text -> text.replace(element, element + "      " + line + "\n"));
    }

    /** Starts Karaf, and waits for the broker's listener. */
    void start() throws IOException {
        launch();
        awaitListening(port);
    }

    /** Starts Karaf with {@code clean}, and waits for its boot features. */
    void startClean() throws IOException {
        int start = log().length();
        launch("clean");
        until("the boot features are installed", () -> log().indexOf("| Done.", start) >= 0);
    }

    private void launch(String... arguments) throws IOException {
        List<String> options = ContainerProcess.jvmFlags();
        options.addAll(List.of("-Xmx384m", "-Xmn48m", "-Duser.home=."));
        Map<String, String> variables = Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "EXTRA_JAVA_OPTS",
                String.join(" ", options),
                "KARAF_EXEC",
                "exec",
                "CHECK_ROOT_INSTANCE_RUNNING",
                "false");
        Stream<String> command = Stream.of(home.resolve("bin/karaf").toString(), "server");
        process = new ContainerProcess(
                home, variables, Stream.concat(command, Stream.of(arguments)).toArray(String[]::new));
    }

    /** Lists features in the guide's {@code deploy/site.xml}, and waits until Karaf has installed and uninstalled accordingly. */
    void provision(List<String> features) throws IOException {
        int start = log().length();
        String elements =
                features.stream().map("<feature>%s</feature>"::formatted).collect(Collectors.joining());
        write("deploy/site.xml", ContainerGuide.block("<features").replace("<feature>rmqtt-http</feature>", elements));
        until("Karaf provisions " + features, () -> PROVISIONED.matcher(log()).find(start));
    }

    /** Whether the framework's cache has a bundle from a file of this name. */
    boolean hasBundle(String file) throws IOException, InterruptedException {
        return !Tools.run(home, "sh", "-c", "grep -lsF " + file + " data/cache/*/bundle.info; true")
                .isBlank();
    }

    /** Changes a file, whose path is relative to Karaf's directory. */
    void edit(String file, UnaryOperator<String> change) throws IOException {
        String text = Files.readString(home.resolve(file));
        String changed = change.apply(text);
        assertThat(changed).as("the edited %s", file).isNotEqualTo(text);
        write(file, changed);
    }

    /** Replaces a file atomically, because Karaf may read it at any time. */
    void write(String file, String text) throws IOException {
        Files.move(
                Files.writeString(home.resolve("next.tmp"), text), home.resolve(file), StandardCopyOption.ATOMIC_MOVE);
    }

    /** The TCP addresses on which the process listens, as {@code host:port}. */
    List<String> addresses() throws IOException, InterruptedException {
        return Tools.run(home.resolve("ss"), "ss", "-Hltnp")
                .lines()
                .filter(line -> line.contains("pid=" + pid() + ","))
                .map(line -> line.split(" +", -1)[3].replace("[::ffff:127.0.0.1]", "127.0.0.1"))
                .toList();
    }

    /** The threads of the broker and its libraries, after a garbage collection, which ends those of unused HTTP clients. */
    List<String> brokerThreads() throws IOException, InterruptedException {
        Commands.jcmd(pid(), "GC.run");
        return BROKER_THREAD
                .matcher(Commands.jcmd(pid(), "Thread.print"))
                .results()
                .map(thread -> thread.group(1))
                .toList();
    }

    void awaitListening(int listener) {
        until("Karaf listens on port " + listener, this::addresses, all -> all.contains("127.0.0.1:" + listener));
    }

    /** Karaf's log, across restarts. */
    String log() throws IOException {
        return new String(Files.readAllBytes(home.resolve("data/log/karaf.log")), UTF_8);
    }

    Path home() {
        return home;
    }

    /** The port of the listener {@code tcp.local}. */
    int port() {
        return port;
    }

    int httpPort() {
        return httpPort;
    }

    /** Waits for a successful response of the HTTP API. Jetty restarts when Karaf reads its new configuration file. */
    JsonElement get(String path) {
        return await("GET " + path)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> api().get(path), answer -> answer.status() == 200)
                .json();
    }

    private Api api() throws IOException {
        String token = Files.readString(data().resolve("admin-token")).strip();
        return new Api("http://127.0.0.1:" + httpPort, "Authorization", "Bearer " + token);
    }

    /** The broker's data directory. */
    Path data() {
        return home.resolve("rmqtt-data");
    }

    /** The process id of the JVM. */
    long pid() {
        return process.pid();
    }

    /** Sends SIGKILL, and waits for the exit. */
    void kill() {
        process.close();
    }

    @Override
    public void close() {
        if (process != null) {
            kill();
        }
    }
}

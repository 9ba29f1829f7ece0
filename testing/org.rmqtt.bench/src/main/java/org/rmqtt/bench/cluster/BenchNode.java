package org.rmqtt.bench.cluster;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.test.support.process.ChildProcess;

/** One broker in a process of its own, with its files in one folder. */
public final class BenchNode {
    private static final int FIRST_PORT = 20_000;
    private static final int PORTS = 12_000;
    private static final AtomicInteger NEXT_PORT =
            new AtomicInteger((int) (ProcessHandle.current().pid() * 131 % PORTS));

    private final Path jar;
    private final Path folder;
    private final List<String> flags;
    private final HttpClient http = HttpClient.newHttpClient();
    /** The name of its cluster plug-in, or null. */
    private String cluster;

    /** It is configured, because earlier releases generate theirs differently. */
    private final String password = UUID.randomUUID().toString();

    private final Map<String, String> environment = new TreeMap<>(Map.of("RMQTT_CONSOLE_PASSWORD", password));
    private String host = "127.0.0.1";

    private ChildProcess process;

    public final int id;
    public final int mqttPort = freePort();
    public final int tlsPort = freePort();
    public final int httpPort = freePort();
    final int nodePort = freePort();
    final int raftPort = freePort();

    BenchNode(Path jar, Path folder, int id, List<String> flags) throws IOException {
        this.jar = jar;
        this.folder = folder;
        this.id = id;
        this.flags = new ArrayList<>(flags);
        Files.createDirectories(folder.resolve("config/plugins"));
    }

    /** Below the ports that the system gives to outgoing connections. */
    public static int freePort() throws IOException {
        for (int tries = 0; tries < PORTS; tries++) {
            int port = FIRST_PORT + Math.floorMod(NEXT_PORT.getAndIncrement(), PORTS);
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress("127.0.0.1", port));
                return port;
            } catch (java.net.BindException e) {
                continue;
            }
        }
        throw new IOException("no free port");
    }

    /** The working directory of the process. It has {@code config}, {@code data} and the log. */
    public Path directory() {
        return folder;
    }

    /** Writes the broker's file, and those of further plug-ins. */
    void configure(int loops, String plugin, Map<String, String> others) throws IOException {
        cluster = plugin;
        for (Map.Entry<String, String> other : others.entrySet()) {
            Files.writeString(folder.resolve("config/plugins/" + other.getKey() + ".toml"), other.getValue());
        }
        String startups = Stream.concat(Stream.ofNullable(plugin), others.keySet().stream())
                .map(name -> '"' + name + '"')
                .collect(Collectors.joining(", "));
        Files.writeString(folder.resolve("config/rmqtt.toml"), """
                node.id = %d
                node.loops = %d
                listener.tcp.external.addr = "127.0.0.1:%d"
                listener.tcp.external.allow_anonymous = true
                listener.tcp.external.max_mqueue_len = 1_000_000
                listener.tcp.external.message_expiry_interval = "0"
                listener.tcp.external.max_connections = 100_000
                http.laddr = "127.0.0.1:%d"
                plugins.dir = "plugins/"
                plugins.default_startups = [%s]
                """.formatted(id, loops, mqttPort, httpPort, startups));
    }

    /** Writes the plug-in's file; in one step, since a running node looks at it at any time. */
    void plugin(String text) throws IOException {
        Path written = folder.resolve("plugin.tmp");
        Files.writeString(written, text);
        Files.move(
                written,
                folder.resolve("config/plugins/" + cluster + ".toml"),
                java.nio.file.StandardCopyOption.ATOMIC_MOVE,
                java.nio.file.StandardCopyOption.REPLACE_EXISTING);
    }

    /** The host in this node's cluster addresses. */
    String host() {
        return host;
    }

    /** Gives this node a host name, and its own hosts file to resolve all names. */
    void useHostsFile(String ownName, String hosts) throws IOException {
        host = ownName;
        flags.add("-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), hosts));
    }

    /** Sets an environment variable of the process. */
    public void setVariable(String name, String value) {
        environment.put(name, value);
    }

    /** Starts this broker with {@code config/rmqtt.toml}. */
    public void launch() throws IOException {
        // by the script, for its flags: beside the jar of a distribution, or above that of a source tree
        Path script = Files.exists(jar.resolveSibling("bin/rmqttd"))
                ? jar.resolveSibling("bin/rmqttd")
                : jar.getParent().resolveSibling("rmqttd");
        ProcessBuilder builder = new ProcessBuilder(
                script.toString(), "-f", "config/rmqtt.toml", "--id", Integer.toString(id), "--data-dir", "data");
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("RMQTT_CLASS_ARCHIVE", "");
        builder.environment().putAll(environment);
        builder.environment().merge("RMQTT_JAVA_OPTS", String.join(" ", flags), (given, own) -> own + " " + given);
        launch(builder);
    }

    /** Starts any broker in this node's directory, and appends its output to the log. */
    public void launch(ProcessBuilder command) throws IOException {
        process = new ChildProcess(command.directory(folder.toFile()), log()).start();
    }

    /** The process that was launched last. */
    public ChildProcess process() {
        return process;
    }

    /** Sends a readiness probe, with the timeout that Kubernetes uses by default. */
    public boolean isReady() {
        try (Socket socket = new Socket("127.0.0.1", httpPort)) {
            socket.setSoTimeout(1000);
            socket.getOutputStream()
                    .write("GET /api/v1/health/ready HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n"
                            .getBytes(StandardCharsets.UTF_8));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .startsWith("200", "HTTP/1.1 ".length());
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the TLS port accepts connections. */
    public boolean isTlsListening() {
        try (Socket socket = new Socket("127.0.0.1", tlsPort)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }

    private Path log() {
        return folder.resolve("rmqtt.log");
    }

    long pid() {
        return process.pid();
    }

    /** Waits for something in the log since the mark. */
    Matcher await(String pattern) throws IOException {
        Matcher matcher = Pattern.compile(pattern).matcher("");
        process.await(pattern, () -> matcher.reset(process.output()).find());
        return matcher;
    }

    /** Waits for a snapshot since the mark; the groups are its bytes and the milliseconds that it took. */
    Matcher awaitSnapshot() throws IOException {
        return await("Raft snapshot at log entry \\d+ persisted: (\\d+) bytes in (\\d+) ms");
    }

    /** The figures of the web console. */
    Map<String, Long> figures() throws IOException, InterruptedException {
        Map<String, Long> figures = new TreeMap<>();
        for (String line : status().split("\\R")) {
            Matcher matcher = Pattern.compile("(\\S+): (-?\\d+)").matcher(line);
            if (matcher.matches()) {
                figures.put(matcher.group(1), Long.parseLong(matcher.group(2)));
            }
        }
        return figures;
    }

    private String status() throws IOException, InterruptedException {
        String user = Base64.getEncoder().encodeToString(("admin:" + password).getBytes(StandardCharsets.UTF_8));
        HttpResponse<String> answer = http.send(
                HttpRequest.newBuilder(
                                URI.create("http://127.0.0.1:" + httpPort + "/system/console/status-rmqtt-cluster.txt"))
                        .header("Authorization", "Basic " + user)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new IOException("the console returned HTTP status " + answer.statusCode());
        }
        return answer.body();
    }

    /** Bytes of the heap that are in use after a collection. */
    long liveHeap() throws IOException {
        return BrokerCpu.liveHeap(pid());
    }

    /** Kills the process, if there is one, and waits until it has exited. */
    public void kill() {
        if (process != null) {
            process.kill();
        }
    }
}

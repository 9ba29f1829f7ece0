package org.rmqtt.itest.deploy;

import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;

/**
 * Hosts in network namespaces on one bridge, with dnsmasq as their DNS server. The image's directories are mapped below a directory per
 * container.
 */
public final class Containers implements AutoCloseable {
    /** The variable for {@code node_down_timeout}, which defaults to a value that a busy machine does not reach. */
    public static final String DOWN_TIMEOUT = "RMQTT_PLUGIN_RMQTT_CLUSTER_RAFT_NODE_DOWN_TIMEOUT";

    private static final long PID = ProcessHandle.current().pid();
    private static final AtomicInteger NETWORKS = new AtomicInteger();

    private final int number = NETWORKS.incrementAndGet();
    private final String hub = "rq" + PID + "-" + number;
    private final String subnet = "10." + (210 + number) + "." + PID % 250 + ".";
    private final Set<String> namespaces = new LinkedHashSet<>();
    private final List<Process> processes = new ArrayList<>();
    private final Path directory;
    private Process dns;

    public Containers(Path directory) {
        this.directory = directory;
    }

    /** Creates the network, and connects the test's own machine to it. */
    public void open() throws Exception {
        openIsolated();
        connectOwnMachine();
    }

    /** This adds a network interface, and so makes the browser of a parallel test abort its requests. */
    void connectOwnMachine() throws Exception {
        plug("", hub, 254);
    }

    /** Creates a network that only its hosts can reach. */
    void openIsolated() throws Exception {
        namespaces.add(hub);
        ip("netns add " + hub, "-n " + hub + " link add br0 type bridge", "-n " + hub + " link set br0 up");
        Files.writeString(directory.resolve("resolv.conf"), "nameserver " + address(253) + "\n");
        Path hosts = Files.writeString(directory.resolve("hosts"), "");
        dns = run(
                253,
                "dns",
                Map.of(),
                List.of(
                        "dnsmasq",
                        "--no-daemon",
                        "--conf-file=/dev/null",
                        "--no-resolv",
                        "--no-hosts",
                        "--local=/#/",
                        "--addn-hosts=" + hosts));
        awaitLog("dns", "read " + hosts);
    }

    public String address(int host) {
        return subnet + host;
    }

    /** From now on, a name resolves to exactly these hosts. */
    public void resolve(String name, int... hosts) throws Exception {
        writeHosts(
                IntStream.of(hosts).mapToObj(host -> address(host) + " " + name).toList());
    }

    /** From now on, exactly these names resolve, each to its host. */
    void resolve(Map<String, Integer> hosts) throws Exception {
        writeHosts(hosts.entrySet().stream()
                .map(host -> address(host.getValue()) + " " + host.getKey())
                .toList());
    }

    private void writeHosts(List<String> lines) throws Exception {
        Files.write(directory.resolve("hosts"), lines);
        Tools.run(directory, "kill", "-HUP", Long.toString(dns.pid()));
    }

    private void ip(String... commands) throws IOException, InterruptedException {
        for (String command : commands) {
            Tools.run(directory, ("ip " + command).split(" "));
        }
    }

    private void plug(String in, String device, int host) throws Exception {
        ip(
                in + "link add " + device + " type veth peer name port" + host + " netns " + hub,
                "-n " + hub + " link set port" + host + " master br0 up",
                in + "addr add " + address(host) + "/24 dev " + device,
                in + "link set " + device + " up");
    }

    /** Drops all packets from and to a host, or stops doing so. */
    void setIsolated(int host, boolean isIsolated) throws Exception {
        ip("-n " + hub + " link set port" + host + (isIsolated ? " nomaster" : " master br0"));
    }

    /** Limits what a host sends to and from some TCP ports, which share one FIFO queue. */
    public void limitBandwidth(int host, int megabits, int... ports) throws Exception {
        tc(host, "qdisc add dev eth0 root handle 1: htb");
        tc(
                host,
                "class add dev eth0 parent 1: classid 1:1 htb burst 64k cburst 64k quantum 65536 rate " + megabits
                        + "mbit");
        for (int port : ports) {
            for (String side : List.of("sport", "dport")) {
                tc(
                        host,
                        "filter add dev eth0 parent 1: protocol ip u32 match ip %s %d 0xffff flowid 1:1"
                                .formatted(side, port));
            }
        }
    }

    /** Lifts that limit, and returns how many bytes were sent under it. */
    public long restoreBandwidth(int host) throws Exception {
        String statistics = tc(host, "-s class show dev eth0");
        tc(host, "qdisc del dev eth0 root");
        return Long.parseLong(statistics.replaceFirst("(?s).*?Sent (\\d+) bytes.*", "$1"));
    }

    private String tc(int host, String command) throws Exception {
        return Tools.run(directory, ("tc -n " + hub + "-" + host + " " + command).split(" "));
    }

    /** The command prefix that runs a program on a host, which is created on first use. */
    private List<String> enter(int host) throws Exception {
        String namespace = hub + "-" + host;
        if (namespaces.add(namespace)) {
            ip("netns add " + namespace, "-n " + namespace + " link set lo up");
            plug("-n " + namespace + " ", "eth0", host);
        }
        return List.of("ip", "netns", "exec", namespace);
    }

    /** The clients on one host, which connect to a broker on another. */
    AccessProbe probe(int from, int to) throws Exception {
        return new AccessProbe(directory, enter(from), address(to));
    }

    /** The clients on a broker's own host. */
    AccessProbe localProbe(int host) throws Exception {
        return new AccessProbe(directory, enter(host), "127.0.0.1");
    }

    /** Runs a shell command as {@code docker exec} does, and returns its output followed by {@code exit code N}. */
    String exec(int host, String name, String command) throws Exception {
        Path output = directory.resolve("exec.log");
        String script = "exec > \"$0\" 2>&1; cd /var/lib/rmqtt; PATH=/opt/rmqtt/bin:$PATH; " + command;
        Process shell = runImage(host, name, Map.of(), List.of("sh", "-ec", script, output.toString()));
        until(command + " exits", () -> !shell.isAlive());
        return Files.readString(output) + "exit code " + shell.exitValue();
    }

    /** Runs {@code rmqttd user add} with a word of the shell, and returns the options {@code -u} and {@code -P} that it prints. */
    String addUser(int host, String name, String user) throws Exception {
        String printed = exec(host, name, "rmqttd user add " + user);
        Matcher example = Pattern.compile("mosquitto_pub -h localhost -p 1883 (-u .* -P \\w+) .*\nexit code 0")
                .matcher(printed);
        if (!example.find()) {
            throw new AssertionError("rmqttd user add printed:\n" + printed);
        }
        return example.group(1);
    }

    public Process run(int host, String name, Map<String, String> environment, List<String> command) throws Exception {
        List<String> line = new ArrayList<>(enter(host));
        line.addAll(List.of("sh", "-ec", "mount --bind resolv.conf /etc/resolv.conf; exec \"$@\"", "sh"));
        line.addAll(command);
        ProcessBuilder builder = new ProcessBuilder(line)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(name + ".log").toFile()));
        builder.environment().putAll(environment);
        processes.add(builder.start());
        return processes.get(processes.size() - 1);
    }

    /** Installs the build of a source tree in a container. An existing configuration is preserved. */
    public void install(String name, Path tree) throws Exception {
        mount(name, "/opt/rmqtt/deploy/entrypoint", Files.readString(tree.resolve("run/entrypoint")));
        Tools.run(Path.of(map(name, "/opt/rmqtt")), "sh", "-ec", """
                mkdir -p bin plugins ../../var/lib/rmqtt
                [ -e config ] || cp -r "$0/config" .
                cp "$0/run/rmqttd" bin
                cp "$0/run/healthcheck" deploy
                ln -sf "$0/run/target/rmqtt.jar" .
                """, tree.toString());
    }

    /** The environment of the services of {@code compose.yaml}, with the variables of a {@code .env} file. */
    public static Map<String, String> composeEnvironment(Map<String, String> variables) throws IOException {
        String text = Pattern.compile("\\$\\{(\\w+):(?:-([^}]*)|[^}]*)}")
                .matcher(Files.readString(BrokerProcess.root().resolve("run/compose.yaml")))
                .replaceAll(variable -> variables.getOrDefault(variable.group(1), variable.group(2)));
        return Pattern.compile("(?m)^ +([A-Z_]+): \"?([^\"\n]*)")
                .matcher(text)
                .results()
                .collect(Collectors.toMap(line -> line.group(1), line -> line.group(2)));
    }

    /** Runs a command of the image. A container of the same name has the same volumes. */
    public Process runImage(int host, String name, Map<String, String> environment, List<String> command)
            throws Exception {
        if (!Files.exists(Path.of(map(name, "/opt/rmqtt")))) {
            install(name, BrokerProcess.root());
        }
        Map<String, String> all = new HashMap<>(environment);
        all.putAll(Map.of(
                "JAVA_HOME",
                System.getProperty("java.home"),
                "RMQTT_CLASS_ARCHIVE",
                "",
                "RMQTT_MACHINE",
                "small",
                "RMQTT_JAVA_OPTS",
                (Jvm.scriptOptions() + " " + environment.getOrDefault("RMQTT_JAVA_OPTS", "")).strip()));
        all.putIfAbsent(DOWN_TIMEOUT, "15s");
        return run(
                host, name, all, command.stream().map(word -> map(name, word)).toList());
    }

    public void mount(String container, String file, String content) throws IOException {
        Path path = Path.of(map(container, file));
        Files.createDirectories(path.getParent());
        Files.writeString(path, map(container, content));
    }

    /** Replaces the paths of the image by those of a container. */
    public String map(String container, String text) {
        return text.replaceAll(
                "/(app|etc|opt|var/lib)/rmqtt",
                Matcher.quoteReplacement(directory.resolve(container).toString()) + "$0");
    }

    void awaitLog(String name, String regex) {
        until(
                name + " logs " + regex,
                () -> Files.readString(directory.resolve(name + ".log")),
                Pattern.compile(regex).asPredicate());
    }

    Api api(int host, String token) {
        return new Api("http://" + address(host) + ":6060", "Authorization", "Bearer " + token);
    }

    /** Waits for status 200, without a token. */
    void awaitProbe(int host, String path) {
        Api api = new Api("http://" + address(host) + ":6060");
        Await.await(path + " succeeds on host " + host)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> api.beside(path).status() == 200);
    }

    /** Runs {@code mosquitto_pub} or {@code mosquitto_sub} against a host. */
    String mosquitto(int host, String command) throws Exception {
        return Tools.run(directory, ("mosquitto_" + command + " -h " + address(host)).split(" "));
    }

    @Override
    public void close() throws IOException {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
        for (String namespace : namespaces) {
            new ProcessBuilder("ip", "netns", "delete", namespace)
                    .start()
                    .onExit()
                    .join();
        }
    }
}

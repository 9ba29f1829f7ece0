package org.rmqtt.bench.neighbors;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import org.rmqtt.bench.cluster.BenchNode;

/** The directory and the ports of one broker process, and the configuration that it starts with. */
record BrokerNode(int id, Path directory, int mqttPort, int tlsPort, int httpPort, int peerPort, int raftPort) {
    static final Path MOSQUITTO = Path.of("/usr/sbin/mosquitto");

    static BrokerNode create(int id, Path parent) throws IOException {
        return new BrokerNode(
                id,
                Files.createDirectories(parent.resolve("node" + id)),
                BenchNode.freePort(),
                BenchNode.freePort(),
                BenchNode.freePort(),
                BenchNode.freePort(),
                BenchNode.freePort());
    }

    Path log() {
        return directory.resolve("broker.log");
    }

    /** Uses the shipped {@code rmqtt.toml}, with other addresses and plug-ins. */
    ProcessBuilder configureRmqtt(NeighborSettings settings, List<BrokerNode> nodes, String authUrl)
            throws IOException {
        Map<String, String> plugins = new TreeMap<>();
        plugins.put("rmqtt-auth-file", "");
        plugins.put(
                "rmqtt-auth-http",
                "http_auth_req = {url = '" + authUrl + "', params = {username = '%u', password = '%P'}}\n");
        if (nodes.size() > 1) {
            plugins.put(
                    "rmqtt-cluster-raft",
                    "node_grpc_addrs = %s\nraft_peer_addrs = %s\n"
                            .formatted(addresses(nodes, BrokerNode::peerPort), addresses(nodes, BrokerNode::raftPort)));
        }
        String shipped = Files.readString(settings.home().resolve("config/rmqtt.toml"))
                .replaceAll("(?m)^(node\\.id|http\\.laddr|listener\\.ws|listener\\S+\\.addr).*", "");
        Path pluginDirectory = Files.createDirectories(directory.resolve("plugins"));
        for (Map.Entry<String, String> plugin : plugins.entrySet()) {
            Files.writeString(pluginDirectory.resolve(plugin.getKey() + ".toml"), plugin.getValue());
            shipped = shipped.replaceFirst("(?m)^plugins\\.default_startups = \\[", "$0'" + plugin.getKey() + "', ");
        }
        Files.writeString(
                directory.resolve("rmqtt.toml"),
                shipped
                        + """
                node.id = %d
                http.laddr = "127.0.0.1:%d"
                listener.tcp.external.addr = "127.0.0.1:%d"
                listener.tls.external.addr = "127.0.0.1:%d"
                listener.tls.external.cert = '%s'
                listener.tls.external.key = '%s'
                """
                                .formatted(id, httpPort, mqttPort, tlsPort, settings.certificate(), settings.key()));
        ProcessBuilder builder =
                command(settings.home().resolve("run/rmqttd").toString(), "-f", "rmqtt.toml", "--data-dir", "data");
        builder.environment()
                .putAll(Map.of(
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "RMQTT_CLASS_ARCHIVE",
                        "",
                        "RMQTT_JAVA_OPTS",
                        "-Xlog:gc:stdout:time " + settings.jvmOptions()));
        return builder;
    }

    /** Uses the queue limits that this broker ships with. */
    ProcessBuilder configureMosquitto(NeighborSettings settings) throws IOException {
        Files.writeString(
                directory.resolve("mosquitto.conf"),
                """
                user %s
                allow_anonymous true
                password_file passwd
                connection_messages false
                max_inflight_messages 64
                max_queued_messages 100000
                set_tcp_nodelay true
                listener %d 127.0.0.1
                listener %d 127.0.0.1
                certfile %s
                keyfile %s
                """
                        .formatted(
                                System.getProperty("user.name"),
                                mqttPort,
                                tlsPort,
                                settings.certificate(),
                                settings.key()));
        return command(MOSQUITTO.toString(), "-c", "mosquitto.conf");
    }

    private ProcessBuilder command(String... words) {
        return new ProcessBuilder(words)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log().toFile());
    }

    private static List<String> addresses(List<BrokerNode> nodes, ToIntFunction<BrokerNode> port) {
        return nodes.stream()
                .map(node -> "'" + node.id + "@127.0.0.1:" + port.applyAsInt(node) + "'")
                .toList();
    }

    /** Sends a readiness probe, with the timeout that Kubernetes uses by default. */
    boolean isReady() {
        try (Socket socket = new Socket(NetUtil.LOCALHOST4, httpPort)) {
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

    boolean isListening() {
        try (Socket socket = new Socket(NetUtil.LOCALHOST4, tlsPort)) {
            return socket.isConnected();
        } catch (IOException e) {
            return false;
        }
    }
}

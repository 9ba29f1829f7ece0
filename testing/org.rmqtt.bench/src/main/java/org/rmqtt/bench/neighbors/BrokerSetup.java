package org.rmqtt.bench.neighbors;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.rmqtt.bench.cluster.BenchCluster;
import org.rmqtt.bench.cluster.BenchNode;

/** Launches this broker or Mosquitto on a node, with the configuration that the troublemakers run against. */
final class BrokerSetup {
    static final Path MOSQUITTO = Path.of("/usr/sbin/mosquitto");

    private final NeighborSettings settings;
    private final List<String> passwords;

    /** Takes the lines of the password file. */
    BrokerSetup(NeighborSettings settings, List<String> passwords) {
        this.settings = settings;
        this.passwords = passwords;
    }

    /** Uses the shipped {@code rmqtt.toml}, with other addresses and plug-ins. */
    void launchRmqtt(BenchNode node, BenchCluster cluster, String authUrl) throws IOException {
        Files.write(config(node).resolve("passwd"), passwords);
        Map<String, String> plugins = new TreeMap<>();
        plugins.put("rmqtt-auth-file", "");
        plugins.put(
                "rmqtt-auth-http",
                "http_auth_req = {url = '" + authUrl + "', params = {username = '%u', password = '%P'}}\n");
        if (cluster.nodes().size() > 1) {
            plugins.put("rmqtt-cluster-raft", cluster.addressKeys());
        }
        String shipped = Files.readString(settings.home().resolve("config/rmqtt.toml"))
                .replaceAll("(?m)^(node\\.id|http\\.laddr|listener\\.ws|listener\\S+\\.addr).*", "");
        Path pluginDirectory = config(node).resolve("plugins");
        for (Map.Entry<String, String> plugin : plugins.entrySet()) {
            Files.writeString(pluginDirectory.resolve(plugin.getKey() + ".toml"), plugin.getValue());
            shipped = shipped.replaceFirst("(?m)^plugins\\.default_startups = \\[", "$0'" + plugin.getKey() + "', ");
        }
        Files.writeString(
                config(node).resolve("rmqtt.toml"),
                shipped
                        + """
                node.id = %d
                http.laddr = "127.0.0.1:%d"
                listener.tcp.external.addr = "127.0.0.1:%d"
                listener.tls.external.addr = "127.0.0.1:%d"
                listener.tls.external.cert = '%s'
                listener.tls.external.key = '%s'
                """.formatted(
                                        node.id,
                                        node.httpPort,
                                        node.mqttPort,
                                        node.tlsPort,
                                        settings.certificate(),
                                        settings.key()));
        // Only the options of the command line apply, and not those of the caller's environment.
        node.setVariable("RMQTT_JAVA_OPTS", settings.jvmOptions());
        node.launch();
    }

    /** Uses the queue limits that this broker ships with. */
    void launchMosquitto(BenchNode node) throws IOException {
        Files.write(config(node).resolve("passwd"), passwords);
        Files.writeString(config(node).resolve("mosquitto.conf"), """
                user %s
                allow_anonymous true
                password_file config/passwd
                connection_messages false
                max_inflight_messages 64
                max_queued_messages 0
                set_tcp_nodelay true
                listener %d 127.0.0.1
                listener %d 127.0.0.1
                certfile %s
                keyfile %s
                """.formatted(
                System.getProperty("user.name"), node.mqttPort, node.tlsPort, settings.certificate(), settings.key()));
        node.launch(new ProcessBuilder(MOSQUITTO.toString(), "-c", "config/mosquitto.conf"));
    }

    private static Path config(BenchNode node) {
        return node.directory().resolve("config");
    }
}

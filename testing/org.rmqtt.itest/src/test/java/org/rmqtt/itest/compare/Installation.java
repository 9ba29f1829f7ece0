package org.rmqtt.itest.compare;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.rmqtt.itest.compare.Workload.Transport;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.itest.mosquitto.Servers;
import org.rmqtt.test.support.Ports;
import org.rmqtt.test.support.SourceTree;
import org.rmqtt.test.support.process.ChildProcess;

/** The files of one broker, with a loopback listener for each transport. */
final class Installation {
    private static final String USER = "admin";
    private static final Map<Transport, String> LISTENERS = new EnumMap<>(Map.of(
            Transport.TCP,
            "listener.tcp.external.",
            Transport.TLS,
            "listener.tls.external.",
            Transport.WEBSOCKET,
            "listener.ws.external."));

    private final Path directory;
    private final Path certificate;
    private final Path key;
    private final Map<Transport, Integer> ports = new EnumMap<>(Transport.class);
    private Optional<String> password = Optional.empty();

    Installation(Path directory) throws IOException {
        this.directory = directory;
        Certificates.AUTHORITY.files(directory);
        certificate = directory.resolve("node.pem");
        key = directory.resolve("node.key");
        for (Transport transport : Transport.values()) {
            ports.put(transport, Ports.free());
        }
    }

    int port(Transport transport) {
        return ports.get(transport);
    }

    Peer.Setup withCredentials(Peer.Setup setup) {
        return password.map(text -> setup.credentials(USER, text)).orElse(setup);
    }

    ChildProcess startMosquitto() throws IOException, InterruptedException {
        writeMosquitto();
        return Servers.mosquitto(directory, "mosquitto.conf");
    }

    ChildProcess start(Build build, Configuration configuration, String extraToml)
            throws IOException, InterruptedException {
        Path file = switch (configuration) {
            case SHIPPED -> copyShipped(build);
            case INIT -> runInit(build);
            case IMPORTED -> runImport(build);
        };
        Files.writeString(file, extraToml + Files.readString(file));
        return Servers.broker(directory, List.of(build.command("-f", file.toString(), "--data-dir", "data/1")));
    }

    /** With the default queue of 1,000 messages, timing would decide how much of a burst is dropped. */
    private void writeMosquitto() throws IOException, InterruptedException {
        password = Optional.of("secret");
        Tools.run(directory, "mosquitto_passwd", "-c", "-b", "passwd", USER, password.get());
        Files.writeString(directory.resolve("mosquitto.conf"), """
                user %s
                password_file %s
                max_queued_messages 100000
                set_tcp_nodelay true
                listener %d 127.0.0.1
                listener %d 127.0.0.1
                certfile %s
                keyfile %s
                listener %d 127.0.0.1
                protocol websockets
                socket_domain ipv4
                """.formatted(
                        System.getProperty("user.name"),
                        directory.resolve("passwd"),
                        port(Transport.TCP),
                        port(Transport.TLS),
                        certificate,
                        key,
                        port(Transport.WEBSOCKET)));
    }

    private Path runImport(Build build) throws IOException, InterruptedException {
        writeMosquitto();
        Tools.run(directory, build.command("import", "mosquitto", "mosquitto.conf", "--no-retained"));
        return directory.resolve("imported/rmqtt.toml");
    }

    private Path copyShipped(Build build) throws IOException, InterruptedException {
        Tools.run(directory, "cp", "-R", build.home().resolve("config").toString(), "config");
        Path file = directory.resolve("config/rmqtt.toml");
        String tls =
                "listener.tls.external.cert = '%s'\nlistener.tls.external.key = '%s'\n".formatted(certificate, key);
        return Files.writeString(file, tls + withOwnAddresses(Files.readString(file)));
    }

    /** A build without the command gets the files of this build, with the defaults repeated for each listener. */
    private Path runInit(Build build) throws IOException, InterruptedException {
        Build author = build.hasInit() ? build : Build.at("this build", SourceTree.root());
        String printed = Tools.run(
                directory,
                author.command(
                        "init",
                        "config",
                        "--user",
                        USER,
                        "--alarm-url",
                        directory.resolve("alarms.log").toUri().toString(),
                        "--cert",
                        certificate.toString(),
                        "--key",
                        key.toString()));
        password = Optional.of(Pattern.compile(" -P (\\S+)")
                .matcher(printed)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
        Path file = directory.resolve("config/rmqtt.toml");
        String toml = withOwnAddresses(Files.readString(file));
        if (!build.hasInit()) {
            toml = toml.replaceAll("(?m)^listener\\.defaults\\.(.*\\n)", String.join("$1", LISTENERS.values()) + "$1");
        }
        return Files.writeString(file, toml);
    }

    private String withOwnAddresses(String toml) {
        StringBuilder addresses = new StringBuilder();
        LISTENERS.forEach((transport, prefix) ->
                addresses.append("%saddr = '127.0.0.1:%d'\n".formatted(prefix, port(transport))));
        return addresses + toml.replaceAll("(?m)^listener\\.(wss\\.|\\w+\\.external\\.addr ).*\\n", "");
    }
}

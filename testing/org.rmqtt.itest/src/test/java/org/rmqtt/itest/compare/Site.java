package org.rmqtt.itest.compare;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.rmqtt.api.tls.CaBundle;
import org.rmqtt.api.tls.KeyMaterial;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.itest.mosquitto.Servers;
import org.rmqtt.test.support.Ports;
import org.rmqtt.test.support.process.ChildProcess;

/** What a new user sets up for applications. Its brokers take turns, with the same ports, user, and certificates from {@code rmqttd init}. */
final class Site {
    /** Clients differ more in how they verify an address than a host name. */
    private static final String HOST = "127.0.0.1";

    private static final String USER = "home";
    private static final String PASSWORD = "secret";
    private static final int KEEP_ALIVE_SECONDS = 3600;

    private final Path directory;
    private final Path config;
    private final Build build;
    private final int tlsPort = Ports.free();
    private final int wssPort = Ports.free();
    private final SSLContext tls;

    Site(Path directory, Build build) throws IOException, InterruptedException, GeneralSecurityException {
        this.directory = directory;
        this.build = build;
        config = directory.resolve("config");
        Tools.run(directory, build.command("init", "config", "--host", HOST));
        tls = SSLContext.getInstance("TLS");
        CaBundle trusted = new CaBundle(KeyMaterial.authorities(config.resolve("ca.pem")));
        tls.init(null, new TrustManager[] {trusted.trustManager()}, null);
    }

    void addUser() throws IOException, InterruptedException {
        List<String> passwd = new ArrayList<>(List.of("sh", "-c", "echo " + PASSWORD + " | \"$@\"", "sh"));
        passwd.addAll(List.of(build.command("passwd", "config/passwd", USER)));
        Tools.run(directory, passwd.toArray(String[]::new));
    }

    /** Mosquitto's hash has far fewer iterations, which saves a cold JVM seconds of CPU time. */
    void addUserWithCheapHash() throws IOException, InterruptedException {
        Tools.run(directory, "mosquitto_passwd", "-b", "config/passwd", USER, PASSWORD);
    }

    /** What {@code init} has written, with its WSS listener enabled. */
    Callable<ChildProcess> initBroker() throws IOException {
        Path file = config.resolve("rmqtt.toml");
        Files.writeString(
                file,
                Files.readString(file)
                        .replace("#listener.wss.", "listener.wss.")
                        .replace("0.0.0.0:8883", HOST + ":" + tlsPort)
                        .replace("0.0.0.0:8443", HOST + ":" + wssPort));
        return broker(directory, "config/rmqtt.toml");
    }

    Callable<ChildProcess> importedBroker() throws IOException, InterruptedException {
        Path home = writeMosquitto("import");
        Tools.run(home, build.command("import", "mosquitto", "mosquitto.conf", "--no-retained", "--no-sessions"));
        return broker(home, "imported/rmqtt.toml");
    }

    Callable<ChildProcess> mosquitto() throws IOException, InterruptedException {
        Path home = writeMosquitto("mosquitto");
        return () -> Servers.mosquitto(home, "mosquitto.conf");
    }

    private Callable<ChildProcess> broker(Path home, String file) {
        return () -> Servers.broker(home, List.of(build.command("-f", file, "--data-dir", "data/1")));
    }

    /** It queues QoS 0, because an application may reconnect before the client that observes it. */
    private Path writeMosquitto(String name) throws IOException, InterruptedException {
        Path home = directory.resolve(name);
        Tools.run(home, "mosquitto_passwd", "-c", "-b", "passwd", USER, PASSWORD);
        Files.writeString(home.resolve("mosquitto.conf"), """
                user %1$s
                password_file %2$s/passwd
                persistence true
                persistence_location %2$s/
                queue_qos0_messages true
                listener %4$d 127.0.0.1
                certfile %3$s/server.pem
                keyfile %3$s/server.key
                listener %5$d 127.0.0.1
                protocol websockets
                socket_domain ipv4
                certfile %3$s/server.pem
                keyfile %3$s/server.key
                """.formatted(
                        System.getProperty("user.name"), home, config, tlsPort, wssPort));
        return home;
    }

    /** What a user types into an application. */
    Map<String, String> settings() {
        return Map.of(
                "MQTT_HOST",
                HOST,
                "MQTT_PORT",
                Integer.toString(tlsPort),
                "MQTT_WSS_PORT",
                Integer.toString(wssPort),
                "MQTT_USER",
                USER,
                "MQTT_PASSWORD",
                PASSWORD,
                "MQTT_CA",
                config.resolve("ca.pem").toString());
    }

    /** Connects with a persistent session. */
    Connection connect(String clientId) throws IOException {
        Socket tcp = new Socket(InetAddress.getLoopbackAddress(), tlsPort);
        return new Connection(
                tcp,
                tls.getSocketFactory().createSocket(tcp, HOST, tlsPort, true),
                Peer.of(4, clientId).resume().credentials(USER, PASSWORD),
                4,
                KEEP_ALIVE_SECONDS);
    }
}

package org.rmqtt.bench.compare;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.rmqtt.bench.load.BrokerCpu;
import org.rmqtt.bench.load.ProcessFolders;
import org.rmqtt.bench.load.SecuredLoad;
import org.rmqtt.test.support.process.ChildProcess;
import org.rmqtt.test.support.process.Commands;

/** Brokers on the files of {@code rmqttd init} and {@code rmqttd passwd --generate}, with their addresses changed to loopback. */
final class SecuredSite implements AutoCloseable {
    private static final int TLS_PORT = 21_783;
    private static final String INSTALL_DIR = "/etc/rmqtt-bench";

    private final String script;
    private final Path directory;
    private final List<String> hosts;
    private final List<SecuredLoad.Login> logins;
    private final List<ChildProcess> processes = new ArrayList<>();
    private String readyLine = "Banner RMQTT";

    /** Writes the files with the build in {@code home}, which is a source tree or an unpacked archive. */
    SecuredSite(Path home, int nodes, int devices) throws IOException {
        script = home.resolve(Files.exists(home.resolve("bin/rmqttd")) ? "bin/rmqttd" : "run/rmqttd")
                .toString();
        directory = Files.createTempDirectory("rmqtt-fleet");
        hosts = IntStream.rangeClosed(1, nodes).mapToObj(i -> "127.0.2." + i).toList();
        if (nodes == 1) {
            rmqttd("init", hosts.get(0), "--host", hosts.get(0));
        } else {
            rmqttd("init", ".", "--nodes", String.join(",", hosts), "--install-dir", INSTALL_DIR);
        }
        Files.write(
                directory.resolve("names"),
                IntStream.range(0, devices).mapToObj(i -> "device-" + i).toList());
        logins = rmqttd("passwd", file(0, "passwd").toString(), "--generate", "--names", "names")
                .lines()
                .map(line -> line.split(":", 2))
                .map(line -> new SecuredLoad.Login(line[0], line[1]))
                .toList();
    }

    private String rmqttd(String... arguments) throws IOException {
        ProcessBuilder command = new ProcessBuilder(script);
        command.command().addAll(List.of(arguments));
        File errors = directory.resolve("errors").toFile();
        try {
            return Commands.run(command.directory(directory.toFile()).redirectError(errors));
        } catch (IOException e) {
            throw new IOException("rmqttd " + arguments[0] + " failed: " + Files.readString(errors.toPath()), e);
        }
    }

    private Path file(int node, String name) {
        return directory.resolve(hosts.get(node)).resolve(name);
    }

    SecuredLoad newLoad() throws IOException {
        Path authority = file(0, "ca.pem");
        return new SecuredLoad(logins, Files.exists(authority) ? authority : directory.resolve("ca.pem"));
    }

    /** Configures the broker of one of {@link SecuredFleet#PEERS}. */
    void use(String peer, String javaOptions) throws IOException {
        switch (peer) {
            case "mosquitto" -> useMosquitto("server");
            case "mosquitto-ecdsa" -> useMosquitto("server-ecdsa");
            case "rmqtt-rsa" -> {
                Path config = file(0, "rmqtt.toml");
                Files.writeString(config, Files.readString(config).replaceAll("(?m)^listener.defaults.ecdsa_.*$", ""));
                useBuild(javaOptions);
            }
            default -> useBuild(javaOptions);
        }
    }

    /** Applies from the next start. */
    void setJavaOptions(String javaOptions) {
        processes.forEach(process -> process.environment("RMQTT_JAVA_OPTS", javaOptions));
    }

    private void useBuild(String javaOptions) throws IOException {
        for (int node = 0; node < hosts.size(); node++) {
            Path config = file(node, "rmqtt.toml");
            Files.writeString(
                    config,
                    Files.readString(config)
                                    .replace(INSTALL_DIR, file(node, "").toString())
                                    .replace("0.0.0.0:8883", hosts.get(node) + ":" + TLS_PORT)
                            + "http.laddr = '127.0.0.1:0'\n");
            Files.copy(file(0, "passwd"), file(node, "passwd"), StandardCopyOption.REPLACE_EXISTING);
            processes.add(ChildProcess.in(file(node, ""), script, "-f", config.toString(), "--data-dir", "data")
                    .environment("JAVA_HOME", System.getProperty("java.home")));
        }
        setJavaOptions(javaOptions);
    }

    /** Lets the single node be Mosquitto, with the same hashes. It cannot read the bcrypt hash of the first user. */
    private void useMosquitto(String certificate) throws IOException {
        Files.write(
                file(0, "passwd"),
                Files.readAllLines(file(0, "passwd")).stream().skip(1).toList());
        Files.write(
                file(0, "mosquitto.conf"),
                List.of(
                        "listener " + TLS_PORT + " " + hosts.get(0),
                        "certfile " + certificate + ".pem",
                        "keyfile " + certificate + ".key",
                        "password_file passwd",
                        "persistence true",
                        "max_inflight_messages 64",
                        "max_queued_messages 100000",
                        "set_tcp_nodelay true",
                        "connection_messages false",
                        "user " + System.getProperty("user.name")));
        processes.add(ChildProcess.in(file(0, ""), "/usr/sbin/mosquitto", "-c", "mosquitto.conf"));
        readyLine = " running";
    }

    /** Returns when all nodes accept clients. */
    void start() throws IOException {
        for (ChildProcess process : processes) {
            process.start();
        }
        for (ChildProcess process : processes) {
            process.await(readyLine, () -> process.output().contains(readyLine));
        }
    }

    /** Shuts the single node down gracefully. */
    void stop() throws IOException {
        processes.get(0).stop();
    }

    void killFirstNode() {
        processes.remove(0).kill();
    }

    List<InetSocketAddress> addresses() {
        return hosts.stream().map(host -> new InetSocketAddress(host, TLS_PORT)).toList();
    }

    /** Of the running nodes. */
    BrokerCpu cpu() {
        return new BrokerCpu(processes.stream().map(ChildProcess::pid).toList());
    }

    @Override
    public void close() throws IOException {
        processes.forEach(ChildProcess::close);
        ProcessFolders.delete(directory);
    }
}

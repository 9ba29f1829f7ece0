package org.rmqtt.itest.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rmqtt.itest.fixture.BrokerProcess;

/** A server of others on a loopback port, which a test can stop and start. */
final class ServerProcess implements AutoCloseable {
    private final Path log;
    private final int port;
    private final List<String> command;
    private Process process;

    ServerProcess(Path log, int port, List<String> command) {
        this.log = log;
        this.port = port;
        this.command = command;
    }

    ServerProcess start() throws IOException {
        process = new ProcessBuilder(command)
                .directory(log.getParent().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        until(command.get(0) + " listens", this::listens);
        return this;
    }

    private boolean listens() throws IOException {
        assertThat(process.isAlive()).as(Files.readString(log)).isTrue();
        try (Socket socket = new Socket("127.0.0.1", port)) {
            return socket.isConnected();
        } catch (ConnectException e) {
            return false;
        }
    }

    /** With SIGTERM for its children too: PostgreSQL would wait for its clients. */
    void stop() {
        process.destroy();
        process.descendants().forEach(ProcessHandle::destroy);
        process.onExit().join();
    }

    @Override
    public void close() {
        stop();
    }

    /** A broker that has one of the optional security plug-ins. */
    static BrokerProcess.Builder brokerWith(Path directory, String kind, String settings) throws IOException {
        Path plugins = Files.createDirectories(directory.resolve("plugins"));
        Files.copy(BrokerProcess.bundle("org.rmqtt.auth." + kind), plugins.resolve(kind + ".jar"));
        return BrokerProcess.in(directory)
                .plugin("rmqtt-auth-" + kind, settings)
                .arguments("--plugins-dir", plugins.toString());
    }
}

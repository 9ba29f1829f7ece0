package org.rmqtt.itest.mosquitto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rmqtt.itest.fixture.ClassArchive;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;

/** A process of Mosquitto or of the broker. */
public final class Server implements AutoCloseable {
    private final Process process;
    private final Path log;

    private Server(Path directory, List<String> command, String readyText) throws IOException {
        log = Files.createTempFile(directory, "server", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("RMQTT_HTTP_LADDR", "127.0.0.1:0");
        process = builder.start();
        boolean isReady = false;
        try {
            until(command + " is ready", () -> !process.isAlive() || log().contains(readyText));
            isReady = process.isAlive();
            assertThat(isReady).as(log()).isTrue();
        } finally {
            if (!isReady) {
                close();
            }
        }
    }

    /** Starts Mosquitto. */
    public static Server mosquitto(Path directory, String config) throws IOException {
        return new Server(directory, List.of("mosquitto", "-c", config), " running");
    }

    /** The broker that an import with default directories has left. */
    static Server imported(Path directory, String... jvmFlags) throws IOException {
        ClassArchive.lendBundles(directory.resolve("data/1"));
        List<String> command = Jvm.rmqttd("-f", "imported/rmqtt.toml", "--data-dir", "data/1");
        command.addAll(1, List.of(jvmFlags));
        return broker(directory, command);
    }

    /** Starts a broker whose configuration exists. */
    public static Server broker(Path directory, List<String> command) throws IOException {
        return new Server(directory, command, "Banner RMQTT");
    }

    /** Runs the import with the password {@code secret}; the last line of the result has its exit code. */
    static String runImport(Path directory, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("sh", "-c", "echo secret | \"$@\"; echo exit $?", "sh"));
        command.addAll(Jvm.rmqttd("import", "mosquitto", "mosquitto.conf"));
        command.addAll(List.of(options));
        return Tools.run(directory, command.toArray(String[]::new));
    }

    String log() throws IOException {
        return Files.readString(log);
    }

    /** Shuts it down gracefully. */
    public void stop() {
        process.destroy();
        until("the server has stopped", () -> !process.isAlive());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}

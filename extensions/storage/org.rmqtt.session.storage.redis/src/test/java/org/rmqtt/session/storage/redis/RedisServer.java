package org.rmqtt.session.storage.redis;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.rmqtt.test.support.Ports;

/** A Redis server of a test, on loopback. It may end and come back at the same port with what it has on the disk. */
public final class RedisServer implements AutoCloseable {
    private static final String PROGRAM = "redis-server";
    private static final long PATIENCE_SECONDS = 60;

    private final Path directory;
    private final List<String> options;
    private final int port = Ports.free();
    private Process process;

    /** Starts it; what it has been given is on the disk before it says so, unless an option says otherwise. */
    public RedisServer(Path directory, String... options) throws IOException {
        this.directory = directory;
        this.options = List.of(options);
        start();
    }

    /** Returns when it takes commands. */
    public void start() throws IOException {
        List<String> command = new ArrayList<>(List.of(PROGRAM, "--bind", "127.0.0.1", "--port", "" + port));
        command.addAll(List.of("--dir", directory.toString(), "--save", ""));
        command.addAll(List.of("--appendonly", "yes", "--appendfsync", "always"));
        command.addAll(options);
        process = new ProcessBuilder(command).redirectErrorStream(true).start();
        BufferedReader output =
                new BufferedReader(new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8));
        List<String> lines = new ArrayList<>();
        String line = output.readLine();
        while (line != null && !line.contains("eady to accept connections")) {
            lines.add(line);
            line = output.readLine();
        }
        if (line == null) {
            throw new IOException("Redis does not start: " + lines);
        }
        Thread reader = new Thread(() -> readOn(output), "redis-output");
        reader.setDaemon(true);
        reader.start();
    }

    private static void readOn(BufferedReader output) {
        try {
            while (output.readLine() != null) {
                // or Redis would wait for somebody who reads
            }
        } catch (IOException e) {
            // it was killed
        }
    }

    /** Its port. */
    public int port() {
        return port;
    }

    /** Its address. */
    public String url() {
        return "redis://127.0.0.1:" + port;
    }

    /** Ends it at once. */
    public void kill() {
        process.destroyForcibly();
        process.onExit().join();
    }

    /** Sends a signal. */
    public void signal(String name) throws IOException, InterruptedException {
        run("kill", "-" + name, "" + process.pid());
    }

    /** What Redis answers to a command. */
    public String call(String... command) throws IOException, InterruptedException {
        List<String> all = new ArrayList<>(List.of("redis-cli", "-p", "" + port));
        all.addAll(List.of(command));
        return run(all.toArray(String[]::new));
    }

    private static String run(String... command) throws IOException, InterruptedException {
        Process program = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(program.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!program.waitFor(PATIENCE_SECONDS, TimeUnit.SECONDS) || program.exitValue() != 0) {
            throw new IOException(String.join(" ", command) + ": " + output);
        }
        return output.strip();
    }

    @Override
    public void close() {
        kill();
    }
}

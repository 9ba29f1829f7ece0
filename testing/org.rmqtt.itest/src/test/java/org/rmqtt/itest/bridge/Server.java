package org.rmqtt.itest.bridge;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;

/** A server of somebody else in a process of its own, with its folder. */
final class Server implements AutoCloseable {
    private final ProcessBuilder builder;
    private final String readyText;
    private Process process;

    Server(Path folder, String readyText, Map<String, String> environment, List<String> command) throws IOException {
        this.readyText = readyText;
        builder = new ProcessBuilder(command)
                .directory(Files.createDirectories(folder).toFile())
                .redirectErrorStream(true);
        builder.environment().putAll(environment);
    }

    static List<String> java(String server, String arguments) {
        List<String> command = new ArrayList<>(List.of(Jvm.JAVA, "-Xmx512m", "-cp", Tools.server(server) + "/*"));
        command.addAll(Jvm.flags());
        command.addAll(List.of(arguments.strip().split("\\s+")));
        return command;
    }

    Server start() throws Exception {
        Process started = builder.start();
        process = started;
        CompletableFuture<Void> ready = new CompletableFuture<>();
        StringBuffer said = new StringBuffer();
        Thread reader = new Thread(() -> {
            try (Stream<String> lines = started.inputReader().lines()) {
                lines.filter(line -> !ready.isDone()).forEach(line -> {
                    said.append(line).append('\n');
                    if (line.contains(readyText)) {
                        ready.complete(null);
                    }
                });
            } finally {
                ready.cancel(false);
            }
        });
        reader.setDaemon(true);
        reader.start();
        try {
            ready.get(3, TimeUnit.MINUTES);
        } catch (CancellationException | TimeoutException e) {
            close();
            throw new AssertionError(
                    "the server does not start:\n" + said.substring(Math.max(0, said.length() - 4000)), e);
        }
        return this;
    }

    void signal(String name) throws Exception {
        Tools.run(builder.directory().toPath(), "kill", "-" + name, Long.toString(process.pid()));
    }

    void endBy(String signal) {
        try {
            new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid())).start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        process.onExit().join();
    }

    void terminate() throws Exception {
        process.toHandle().destroy();
        process.onExit().get(2, TimeUnit.MINUTES);
    }

    @Override
    public void close() {
        process.toHandle().destroyForcibly();
        process.onExit().join();
    }
}

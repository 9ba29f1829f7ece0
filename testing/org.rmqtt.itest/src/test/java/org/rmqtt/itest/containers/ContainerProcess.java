package org.rmqtt.itest.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.rmqtt.itest.fixture.Jvm;

/** A container's process and its descendants, with their output in a file. */
final class ContainerProcess implements AutoCloseable {
    private final Path output;
    private final Process process;

    ContainerProcess(Path directory, Map<String, String> variables, String... command) throws IOException {
        output = Files.createTempFile(directory, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().keySet().removeIf(name -> name.matches("(?:KARAF|RMQTT)_.*|JAVA_TOOL_OPTIONS"));
        builder.environment().putAll(variables);
        process = builder.start();
    }

    /** A modifiable list of flags that make a start cheap. */
    static List<String> jvmFlags() {
        List<String> flags = Jvm.flags();
        flags.add("-XX:-BytecodeVerificationRemote");
        return flags;
    }

    long pid() {
        return process.pid();
    }

    String output() throws IOException {
        return new String(Files.readAllBytes(output), UTF_8);
    }

    /** Fails at once if the process exits. */
    String awaitOutput(String what, Predicate<String> accepted) {
        String printed = until(what, this::output, text -> accepted.test(text) || !process.isAlive());
        if (!accepted.test(printed)) {
            throw new AssertionError("The process exited while the test waited for: " + what + "\n" + printed);
        }
        return printed;
    }

    /** Sends SIGKILL. */
    @Override
    public void close() {
        List<ProcessHandle> all = Stream.concat(process.descendants(), Stream.of(process.toHandle()))
                .toList();
        // The children go first, so that their parent reaps them.
        for (ProcessHandle each : all) {
            each.destroyForcibly();
            until("process " + each.pid() + " exits", () -> !each.isAlive());
        }
    }
}

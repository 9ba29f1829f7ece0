package org.rmqtt.itest.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.test.support.SourceTree;

/** A built source tree, and the command that runs its jar. */
public record Build(String name, Path home, List<String> launcher) {
    private static final String JAR = "run/target/rmqtt.jar";

    static Build at(String name, Path home) throws IOException {
        Path absolute = home.toAbsolutePath();
        if (!Files.exists(absolute.resolve(JAR))) {
            throw new IOException(home + " has no " + JAR + ": run ./mvnw package -DskipTests there");
        }
        return new Build(name, absolute, Jvm.command(absolute.resolve(JAR)));
    }

    /** A built tree, or else a commit, which is built on first use. */
    public static Build named(String name) throws IOException, InterruptedException {
        if (Files.isDirectory(Path.of(name))) {
            return at(name, Path.of(name));
        }
        Process builder = new ProcessBuilder(
                        SourceTree.root().resolve("run/build-commit").toString(), name)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        String home = new String(builder.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (builder.waitFor() != 0) {
            throw new IOException(name + " is neither a directory nor a commit that builds");
        }
        return at(name, Path.of(home));
    }

    /** The executable jar. */
    public Path jar() {
        return home.resolve(JAR);
    }

    /** Whether it has {@code rmqttd init} and {@code listener.defaults}. */
    boolean hasInit() {
        return Stream.of(
                        "platform/org.rmqtt.tools", "platform/org.rmqtt.launcher/src/main/java/org/rmqtt/launcher/init")
                .map(home::resolve)
                .anyMatch(Files::isDirectory);
    }

    String[] command(String... arguments) {
        return Stream.concat(launcher.stream(), Stream.of(arguments)).toArray(String[]::new);
    }
}

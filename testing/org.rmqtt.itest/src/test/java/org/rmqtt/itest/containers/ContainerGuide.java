package org.rmqtt.itest.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import aQute.bnd.osgi.Builder;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.osgi.service.component.annotations.Component;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;

/** The commands, files and example bundle of {@code docs/guides/containers.md}. */
final class ContainerGuide {
    static final String ECHO = "com.example.echo";

    private static final Pattern BLOCK = Pattern.compile("(?ms)^```\\w+\\n(.*?)^```");

    private ContainerGuide() {}

    /** The only code block that contains a string. */
    static String block(String containing) throws IOException {
        List<String> blocks = BLOCK.matcher(
                        Files.readString(BrokerProcess.root().resolve("docs/guides/containers.md")))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(containing))
                .toList();
        assertThat(blocks).as("the guide's blocks with %s", containing).hasSize(1);
        return blocks.get(0);
    }

    /** Compiles the example, and returns its bundle. */
    static Path buildEcho(Path directory) throws Exception {
        Path classes = Files.createDirectories(directory.resolve("classes"));
        Path source = Files.writeString(directory.resolve("Echo.java"), block("class Echo"));
        Path api = BrokerProcess.bundle("org.rmqtt.api");
        Path annotations = Path.of(Component.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String[] arguments = {
            "--release",
            "25",
            "-proc:none",
            "-cp",
            api + File.pathSeparator + annotations,
            "-d",
            classes.toString(),
            source.toString()
        };
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments))
                .as("the exit code of javac")
                .isZero();
        Path jar = directory.resolve("echo.jar");
        try (Builder builder = new Builder()) {
            builder.setBundleSymbolicName(ECHO);
            builder.setPrivatePackage(ECHO);
            builder.addClasspath(classes.toFile());
            builder.addClasspath(api.toFile());
            builder.build().write(jar.toFile());
            assertThat(builder.getErrors()).isEmpty();
        }
        return jar;
    }

    /** Waits until the example answers. It misses the messages that precede its first start. */
    static void awaitEcho(int port) throws Exception {
        try (Client client = Client.clean("ping", port)) {
            assertThat(client.subscribe("pong", 1)).isEqualTo(1);
            until(
                    "Echo answers",
                    () -> client.publish("ping/1", "hello", 1).received(),
                    answers -> answers.contains("pong=hello"));
        }
    }
}

package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Terminal;
import org.rmqtt.itest.fixture.Terminal.Step;
import org.rmqtt.test.support.load.HeavyLoad;

/**
 * Runs the {@code console} blocks of the README and of docs/getting-started/tour.md in a copy of the source tree, with free ports on
 * loopback, and compares what they print.
 */
@Tag("long")
@HeavyLoad
class TourIT {
    private static final Pattern SERVER = Pattern.compile("run/cluster|run/rmqttd( --.*)?");

    @TempDir
    Path clone;

    private final Map<String, String> ports = new HashMap<>();

    @Test
    void theCommandsPrintWhatThePagesShow() throws Exception {
        copySourceTree();
        List<Step> tour = Terminal.steps("docs/getting-started/tour.md");
        List<Step> readme = Terminal.steps("README.md");
        assertThat(Terminal.steps("README.zh-CN.md")).isEqualTo(readme);

        // the README's commands need only the broker that the tour starts first
        tour.addAll(1, readme);
        try (Terminal terminal = new Terminal(clone, ports, Map.of())) {
            for (Step step : tour) {
                if (SERVER.matcher(step.command()).matches()) {
                    terminal.stopServer();
                    terminal.startServer(step);
                } else {
                    terminal.check(step);
                }
            }
            terminal.stopServer();
        }
    }

    private void copySourceTree() throws IOException {
        for (int firstNode : List.of(1883, 6060, 5363, 6003)) {
            // run/cluster adds the id of a node to the port before the first
            int free = threeFreePorts();
            for (int i = -1; i < 3; i++) {
                ports.put(Integer.toString(firstNode + i), Integer.toString(free + i));
            }
        }
        for (String port : List.of("8080", "8443", "8883", "11883")) {
            ports.put(port, Integer.toString(BrokerProcess.freePort()));
        }
        Path root = BrokerProcess.root();
        List<Path> files = new ArrayList<>(
                List.of(root.resolve("run/rmqttd"), root.resolve("run/cluster"), root.resolve("config/rmqtt.toml")));
        try (Stream<Path> plugins = Files.list(root.resolve("config/plugins"))) {
            plugins.forEach(files::add);
        }
        for (Path file : files) {
            Path copy = Files.copy(file, inClone(file), StandardCopyOption.COPY_ATTRIBUTES);
            Files.writeString(copy, Terminal.localized(Files.readString(file), ports));
        }
        Path template = root.resolve("sdk/org.rmqtt.plugin.template/target/org.rmqtt.plugin.template-"
                + System.getProperty("rmqtt.version") + ".jar");
        for (Path jar : List.of(BrokerProcess.jar(), template)) {
            assertThat(jar).exists();
            Files.createSymbolicLink(inClone(jar), jar);
        }
    }

    private Path inClone(Path file) throws IOException {
        Path copy = clone.resolve(BrokerProcess.root().relativize(file));
        Files.createDirectories(copy.getParent());
        return copy;
    }

    private static int threeFreePorts() throws IOException {
        while (true) {
            int first = BrokerProcess.freePort();
            if (BrokerProcess.freePort() == first + 1 && BrokerProcess.freePort() == first + 2) {
                return first;
            }
        }
    }
}

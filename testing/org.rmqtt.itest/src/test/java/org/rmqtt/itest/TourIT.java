package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.deploy.AccessProbe;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Terminal;
import org.rmqtt.itest.fixture.Terminal.Step;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.load.HeavyLoad;

/**
 * Runs the {@code console} blocks of the README and of docs/getting-started/tour.md in the unpacked distribution, with free ports on
 * loopback, and compares what they print.
 */
@Tag("long")
@HeavyLoad
class TourIT {
    private static final Pattern SERVER = Pattern.compile("bin/cluster|bin/rmqttd( --.*)?");

    @TempDir
    Path home;

    private final Map<String, String> ports = new HashMap<>();

    @Test
    void theCommandsPrintWhatThePagesShow() throws Exception {
        unpack();
        assertThatLinksStayInside();
        List<Step> tour = steps("docs/getting-started/tour.md");
        List<Step> readme = steps("README.md");
        assertThat(steps("README.zh-CN.md")).isEqualTo(readme);

        // the README's commands need only the broker that the tour starts first
        tour.addAll(1, readme);
        try (Terminal terminal = new Terminal(home, ports, Map.of())) {
            for (Step step : tour) {
                if (SERVER.matcher(step.command()).matches()) {
                    terminal.stopServer();
                    terminal.startServer(step);
                } else {
                    terminal.check(step);
                }
            }
            assertThatTheClusterKeepsOtherUsersOut();
            terminal.stopServer();
        }
    }

    private void assertThatTheClusterKeepsOtherUsersOut() throws Exception {
        Path node = home.resolve("data/cluster/node1");
        AccessProbe.onLoopback(home)
                .assertOnlyTheOwnerAdministers(Integer.parseInt(ports.get("6060")), node.resolve("data"));
        Path raft = node.resolve("config/plugins/rmqtt-cluster-raft.toml");
        assertThat(raft).content().containsPattern("secret = \"\\p{XDigit}{48}\"");
        assertThat(Files.getPosixFilePermissions(raft)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    private List<Step> steps(String page) throws IOException {
        return Terminal.steps(home.resolve(page).toString());
    }

    private void assertThatLinksStayInside() throws IOException {
        Pattern link = Pattern.compile("]\\((?![a-z]+:)([^)#\\s]+)");
        try (Stream<Path> files = Files.walk(home)) {
            for (Path page :
                    files.filter(file -> file.toString().endsWith(".md")).toList()) {
                link.matcher(Files.readString(page))
                        .results()
                        .forEach(match -> assertThat(page.resolveSibling(match.group(1)))
                                .as("a link of %s", page)
                                .exists());
            }
        }
    }

    private void unpack() throws Exception {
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
        Path archive = BrokerProcess.jar().resolveSibling("rmqtt-" + System.getProperty("rmqtt.version") + ".tar.gz");
        Tools.run(home, "tar", "-xzf", archive.toString(), "--strip-components=1");
        try (Stream<Path> plugins = Files.list(home.resolve("config/plugins"))) {
            for (Path file : Stream.concat(
                            plugins,
                            Stream.of("bin/cluster", "config/rmqtt.toml").map(home::resolve))
                    .toList()) {
                Files.writeString(file, Terminal.localized(Files.readString(file), ports));
            }
        }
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

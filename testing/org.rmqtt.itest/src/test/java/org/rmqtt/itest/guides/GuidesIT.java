package org.rmqtt.itest.guides;

import static java.util.Map.entry;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Ports;

/** Follows the guides one after the other, on top of {@code rmqttd init}. */
@Tag("long")
class GuidesIT {
    /** The broker starts once for each group, because the last two replace the access rules. */
    private static final List<List<String>> FOLLOWED = List.of(
            List.of(
                    "configure",
                    "tls",
                    "topic-rewrite",
                    "commands",
                    "shared-subscriptions",
                    "queues",
                    "sparkplug",
                    "bans",
                    "backup",
                    "throttled-clients",
                    "troubleshooting"),
            List.of("access-rules"),
            List.of("tenants"));

    /** These need other servers, so their files are only checked. The groups exclude each other. */
    private static final List<List<String>> CHECKED = List.of(
            List.of(
                    "bridges",
                    "links",
                    "databases",
                    "expressions",
                    "monitoring",
                    "web-hook",
                    "remote-dashboard",
                    "deployment",
                    "cluster-setup",
                    "cluster-grow",
                    "cluster-resize",
                    "zones"),
            List.of("cluster-discovery"),
            List.of("broadcast"));

    /** {@code RecipesIT} and {@code AuthSqlIT} follow these. */
    private static final List<String> ELSEWHERE = List.of("authentication", "directories");

    /** Blocks that need a cluster, a second terminal, or a queue that was removed from its file. */
    private static final Pattern SKIPPED = Pattern.compile("rmqttd cluster |/plugins/all/|&\n|-X DELETE");

    @TempDir
    Path directory;

    private final int tlsPort = Ports.free();
    private final int httpPort = Ports.free();
    private final int quicPort = Ports.free();

    private ConfigDirectory config() {
        return new ConfigDirectory(directory.resolve("secure"));
    }

    private Guide guide(String name) throws IOException {
        return Guide.read(
                name,
                Map.ofEntries(
                        entry("/etc/rmqtt", config().path().toString()),
                        entry("/backups", directory.toString()),
                        entry("/var/log", directory.toString()),
                        entry("mqtt.example.com -p 8883", "localhost -p " + tlsPort),
                        entry("\"rmqtt.example.com", "\"localhost"),
                        entry("127.0.0.1:6060", "127.0.0.1:" + httpPort),
                        entry("0.0.0.0:9443", "127.0.0.1:" + quicPort),
                        // both sides of the link end up in one file
                        entry("[[links]]\nname = \"plant\"", "[[links]]\nname = \"other\""),
                        entry("${ENV:LINK_PASSWORD}", "change-me"),
                        entry("\"PASTE\"", "\"a-secret-of-this-test-only\""),
                        entry("${ENV:DB_PASSWORD}", "change-me")));
    }

    /** Returns the password of the first user. */
    private String init() throws Exception {
        return Tools.run(directory, Jvm.rmqttd("init", "secure").toArray(String[]::new))
                .replaceFirst("(?s).* -P (\\S+).*", "$1");
    }

    private void configure(List<String> guides) throws IOException {
        for (String name : guides) {
            Guide guide = guide(name);
            for (Guide.Block block : guide.blocks()) {
                if (block.language().equals("toml")) {
                    config().merge(block.text());
                }
            }
            for (String plugin : guide.plugins()) {
                config().addPlugin(plugin);
            }
        }
    }

    /** Runs a line in the configuration directory. */
    private String shell(String line) throws Exception {
        String rmqttd = Jvm.rmqttd().stream().map(word -> "'" + word + "'").collect(joining(" "));
        return Tools.run(config().path(), "sh", "-c", "rmqttd() { " + rmqttd + " \"$@\"; }\n" + line);
    }

    /** Adds the options that the manual's index asks for. A subscriber ends after the messages that the guide shows. */
    private void run(Guide.Command command, String password) throws Exception {
        String token = Files.readString(config().path().resolve("plugins/rmqtt-http-api.toml"))
                .replaceFirst("(?s).*http_bearer_token = \"(\\w+).*", "$1");
        String connection = " -h localhost -p " + tlsPort + " --cafile ca.pem -u admin -P " + password + " ";
        String line = command.line()
                .replace("mosquitto_pub ", "mosquitto_pub" + connection)
                .replace(
                        "mosquitto_sub ", "mosquitto_sub -C " + command.output().size() + connection)
                .replace("curl ", "curl -sS --fail-with-body -H 'Authorization: Bearer " + token + "' ");
        if (command.output().stream().anyMatch(printed -> printed.startsWith("Error"))) {
            assertThat(shell("! " + line)).as(line).startsWith("Error");
        } else if (line.startsWith("mosquitto_")) {
            assertThat(shell(line).lines()).as(line).containsExactlyInAnyOrderElementsOf(command.output());
        } else {
            shell(line);
        }
    }

    @Test
    void theGuidesWorkTogetherAndTheBrokerStaysClosed() throws Exception {
        String password = init();
        shell("echo change-me | rmqttd passwd passwd pump");
        Files.write(config().path().resolve("nbirth.bin"), new byte[] {0x08, 1, 0x18, 0});
        Files.delete(config().path().resolve("data/1"));
        Files.createSymbolicLink(config().path().resolve("data/1"), directory.resolve("data"));
        for (List<String> guides : FOLLOWED) {
            configure(guides);
            try (BrokerProcess broker = BrokerProcess.in(directory)
                    .arguments("-f", config().mainFile().toString())
                    .environment("RMQTT_PLUGINS_DISABLED_DEFAULT_STARTUPS", "")
                    .environment("RMQTT_LISTENER_TLS_EXTERNAL_ADDR", "127.0.0.1:" + tlsPort)
                    .environment("RMQTT_HTTP_LADDR", "127.0.0.1:" + httpPort)
                    .start()) {
                assertThat(broker.output()).doesNotContainPattern("(WARN|ERROR) (?!.*MacAddressUtil)");
                assertThat(broker.awaitLine(line -> line.startsWith("  plug-ins")))
                        .contains(config().configuredPlugins());
                for (Guide.Command command : commands(guides)) {
                    run(command, password);
                }
                run(new Guide.Command("mosquitto_pub -V 5 -q 1 -t plant/admin/a -m b", List.of()), password);
                String stranger = "! mosquitto_pub -h localhost -p " + tlsPort + " --cafile ca.pem -t a -m b";
                assertThat(shell(stranger)).contains("Connection Refused");
                assertThat(shell(stranger + " -u admin -P wrong")).contains("Connection Refused");
            }
        }
        assertThat(shell("rmqttd check --production")).contains("warnings: 0", "open: 0");
    }

    private List<Guide.Command> commands(List<String> guides) throws IOException {
        List<Guide.Command> commands = new ArrayList<>();
        for (String name : guides) {
            guide(name).blocks().stream()
                    .filter(block -> block.language().matches("sh|console"))
                    .filter(block -> !SKIPPED.matcher(block.text()).find())
                    .forEach(block -> commands.addAll(block.commands()));
        }
        assertThat(commands).isNotEmpty();
        return commands;
    }

    @Test
    void theFilesOfTheOtherGuidesAreValid() throws Exception {
        init();
        Tools.run(directory, "cp", "-a", "secure", "original");
        for (List<String> guides : CHECKED) {
            configure(guides);
            assertThat(shell("rmqttd check --production || true"))
                    .as("%s", guides)
                    .contains("warnings: 0")
                    .containsPattern("ok +Refuse anonymous clients");
            Tools.run(directory, "sh", "-c", "rm -r secure && cp -a original secure");
        }
    }

    @Test
    void eachGuideWithAConfigurationIsCovered() throws IOException {
        List<String> covered = Stream.of(FOLLOWED, CHECKED, List.of(ELSEWHERE))
                .flatMap(List::stream)
                .flatMap(List::stream)
                .toList();
        try (Stream<Path> files = Files.list(Guide.DIRECTORY)) {
            for (Path file : files.toList()) {
                if (Files.readString(file).contains("```toml")) {
                    assertThat(covered).contains(file.getFileName().toString().replace(".md", ""));
                }
            }
        }
    }
}

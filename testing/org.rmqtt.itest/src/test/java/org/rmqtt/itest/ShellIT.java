package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.rmqtt.test.support.Await.until;

import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Client;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Peer;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.process.Commands;

/** {@code rmqttd shell} as an operator uses it: a process of its own that talks to a broker that runs. */
@Tag("long")
class ShellIT {
    @TempDir
    static Path directory;

    private static BrokerProcess broker;

    @BeforeAll
    static void start() throws IOException {
        broker = BrokerProcess.in(directory)
                .key("log.trace_clients", "[]")
                .key("listener.tcp.external.max_mqueue_len", "1000")
                .start();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private record Answer(int code, String text) {}

    private static Answer shell(Path data, String input, String... command) throws Exception {
        List<String> line = Jvm.rmqttd("shell", "--data-dir", data.toString());
        line.addAll(List.of(command));
        Commands.Result result = Tools.execute(directory, input, line);
        return new Answer(result.exitCode(), result.output());
    }

    private static Answer shell(String... command) throws Exception {
        return shell(directory.resolve("data"), "", command);
    }

    @Test
    void oneCommandShowsAndChangesTheBroker() throws Exception {
        Client client = Client.clean("shell-client", broker.port());
        client.subscribe("shell/#", 1);
        assertThat(shell("clients", "shell").text()).contains("shell-client", "connected", "127.0.0.1:", "1 rows");
        assertThat(shell("subs", "shell-client").text()).contains("shell/#");
        assertThat(shell("routes", "shell/x").text()).contains("shell-client").contains("1 rows");
        assertThat(shell("routes", "other/x").text()).contains("0 rows");
        assertThat(shell("publish", "-q", "1", "shell/x", "hello")).isEqualTo(new Answer(0, "published\n"));
        assertThat(client.next()).isEqualTo("shell/x=hello");
        assertThat(shell("publish", "other", "hello").text()).contains("no matching subscribers");
        assertThat(shell("kick", "shell-client").text()).isEqualTo("shell-client was kicked\n");
        client.awaitDisconnected();
        Answer again = shell("kick", "shell-client");
        assertThat(again.code()).isEqualTo(1);
        assertThat(again.text()).contains("no session found for client shell-client");
        assertThat(shell("giveup", "2", "3").text()).contains("sessions are not replicated");
        assertThat(shell("giveup").text()).contains("giveup requires at least one node ID");
    }

    @Test
    void theStandardInputBringsManyCommands() throws Exception {
        Answer answer = shell(directory.resolve("data"), "cluster\nstats\nmetrics\nlb\nhelp all\n");
        assertThat(answer.code()).isZero();
        assertThat(answer.text())
                .contains("alone")
                .contains("sessions.count")
                .contains("client.connect")
                .contains("RMQTT core")
                .contains("rmqtt:kick");
        Answer wrong = shell(directory.resolve("data"), "nonsense\npublish --qos 7 a b\npublish a/# b\nclients\n");
        assertThat(wrong.code()).isEqualTo(2);
        assertThat(wrong.text())
                .contains("Command not found: nonsense")
                .contains("--qos 7: expected 0, 1 or 2")
                .contains("a/# is not a valid topic name")
                .contains("client");
    }

    @Test
    void plugInsAreStartedAndStopped() throws Exception {
        assertThat(shell("plugins").text()).contains("rmqtt-sys-topic").contains("STOPPED");
        assertThat(shell("plugins", "start", "rmqtt-sys-topic").text()).isEqualTo("rmqtt-sys-topic is ACTIVE\n");
        assertThat(shell("plugins", "stop", "rmqtt-sys-topic").text()).contains("rmqtt-sys-topic is STOPPED");
        Answer unknown = shell("plugins", "start", "rmqtt-nothing");
        assertThat(unknown.code()).isEqualTo(1);
        assertThat(unknown.text()).contains("unknown plug-in rmqtt-nothing");
        assertThat(shell("plugins", "pause", "rmqtt-sys-topic").text()).contains("expected plugins start|stop");
    }

    /** The framework stops the bundle with the highest number first. */
    @Test
    void bundlesThatAcceptMessagesStopBeforeTheStorage() throws Exception {
        List<String> names = broker.command("lb -s org.rmqtt", "shell", "--data-dir", "data")
                .lines()
                .map(line -> line.replaceFirst(".*\\|org\\.rmqtt\\.(\\S+) .*", "$1"))
                .toList();
        for (String early : List.of("cluster.raft", "cluster.broadcast", "bridge.mqtt", "http.api")) {
            assertThat(names).containsSubsequence("core", "session.storage", "session.storage.redis", early);
        }
    }

    @Test
    void aBundleIsStoppedStartedAndUpdatedByItsNameOrNumber() throws Exception {
        String name = "org.rmqtt.ban";
        String number = shell("lb", "-s", name).text().replaceFirst("(?s).*?(\\d+)\\|Active.*", "$1");
        for (String bundle : List.of(name, number)) {
            Answer answer = shell(
                    directory.resolve("data"),
                    "stop B\nlb -s N\nstart -t B\nlb -s N\nstop B\nlb -s N\nstart B\nupdate B\nrefresh\nrefresh B\nlb -s N\n"
                            .replace("B", bundle)
                            .replace("N", name));
            assertThat(answer.code()).as(answer.text()).isZero();
            assertThat(answer.text()).containsSubsequence("Resolved", "Active", "Resolved", "Active");
        }
        Answer unknown = shell("start", "org.rmqtt.nothing");
        assertThat(unknown.code()).isEqualTo(1);
        assertThat(unknown.text()).contains("org.rmqtt.nothing");
    }

    @Test
    void aClientIsTracedOnDemand() throws Exception {
        int mark = broker.mark();
        assertThat(shell("trace", "client", "traced").text()).contains("tracing client traced");
        broker.awaitLine(mark, line -> line.contains("Tracing clients [traced]"));
        Client.clean("traced", broker.port()).disconnect();
        broker.awaitLine(mark, line -> line.contains("ClientConnected {") && line.contains("clientid=traced"));
        assertThat(shell("trace", "off").text()).contains("tracing is off");
        broker.awaitLine(mark, line -> line.contains("Tracing clients []"));
        assertThat(shell("trace", "topic", "a/#/b").text()).contains("a/#/b is not a valid topic filter");
    }

    @Test
    void onlyWhoCanReadTheFileGetsIn() throws Exception {
        Path file = directory.resolve("data/shell");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        int mark = broker.mark();
        try (Socket stranger = new Socket(
                "127.0.0.1", Integer.parseInt(Files.readAllLines(file).get(0)))) {
            stranger.getOutputStream().write("guess\nkick x\n".getBytes(StandardCharsets.UTF_8));
            stranger.setSoTimeout(30_000);
            assertThat(stranger.getInputStream().readAllBytes()).isEmpty();
        }
        broker.awaitLine(mark, line -> line.contains("Shell connection closed: invalid token"));
        Answer nowhere = shell(directory.resolve("nowhere"), "", "clients");
        assertThat(nowhere.code()).isEqualTo(1);
        assertThat(nowhere.text()).contains("no node with an enabled shell is running");
    }

    @Test
    void helpNeedsNoNodeAndComesWithAWrongCommand() throws Exception {
        assertThat(shell(directory.resolve("nowhere"), "", "help").text()).contains("kick CLIENT", "Exit code");
        Process process = new ProcessBuilder(
                        Jvm.JAVA,
                        "-jar",
                        BrokerProcess.jar().toString(),
                        "shell",
                        "--data-dir",
                        directory.resolve("data").toString(),
                        "kick")
                .start();
        assertThat(process.getInputStream()).isEmpty();
        assertThat(process.getErrorStream()).asString(StandardCharsets.UTF_8).contains("usage: kick CLIENT");
        assertThat(process.waitFor()).isEqualTo(2);
        assertThat(shell("nonsense").code()).isEqualTo(2);
        assertThat(shell("log", "level", "loud").code()).isEqualTo(2);
    }

    @Test
    void wordsStayAsTheyAreAndAnswersComeAsJson() throws Exception {
        shell("publish", "-r", "kept/$x", "it's {a} $b; #c");
        assertThat(shell("--json", "retained", "#").text().strip())
                .isEqualTo(
                        "[{\"topic\":\"kept/$x\",\"qos\":0,\"bytes\":15,\"from\":\"shell\",\"payload\":\"it's {a} $b; #c\"}]");
        shell("publish", "-r", "kept/blank", "x ");
        assertThat(shell("--json", "retained", "kept/blank").text()).contains("\"payload\":\"x \"");
        assertThat(shell("log", "level", "info", "--json"))
                .isEqualTo(new Answer(0, "[{\"level\":\"info\",\"node\":1}]\n"));
    }

    @Test
    void healthFailsWhileThereIsAnAlarmAndNeedsNoHttpApi() throws Exception {
        assertThat(shell("lb", "-s", "org.rmqtt.http.api").text()).contains("|Resolved");
        try (Peer full = Peer.of(4, "full").notClean().connect(broker.port());
                Peer sender = Peer.of(4, "sender").connect(broker.port())) {
            full.subscribe("flood", 1);
            for (int i = 0; i < 1200; i++) {
                sender.publish("flood", 1, "x");
            }
            Answer answer = shell("health");
            assertThat(answer.text()).contains("queue full → full");
            assertThat(answer.code()).isEqualTo(1);
        }
    }

    @Test
    void aFailedUpdateExitsWithAnError() throws Exception {
        assertThat(shell("update", "org.rmqtt.sparkplug")).isEqualTo(new Answer(0, ""));
        Answer answer = shell(
                "update",
                "org.rmqtt.sparkplug",
                directory.resolve("missing.jar").toUri().toString());
        assertThat(answer.code()).isEqualTo(1);
        assertThat(answer.text()).contains("missing.jar");
    }

    @Test
    void aBundleThatAnUpdateLeftStoppedIsRestarted() throws Exception {
        // the state after an aborted update: a new revision that is marked as started, and has never run
        String commands = "start org.rmqtt.topic\nstop -t org.rmqtt.topic\nupdate org.rmqtt.topic\n";
        assertThat(shell(directory.resolve("data"), commands).code()).isZero();
        until(
                "the bundle is active",
                () -> shell("lb", "-s", "org.rmqtt.topic").text(),
                text -> text.contains("|Active"));
        assertThat(shell("stop", "org.rmqtt.topic").code()).isZero();
    }
}

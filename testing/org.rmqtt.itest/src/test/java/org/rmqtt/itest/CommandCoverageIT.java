package org.rmqtt.itest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Certificates;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.Await;
import org.rmqtt.test.support.Ports;
import org.rmqtt.test.support.process.Commands;

/**
 * Runs every command and option of {@code --help} against the executable jar, whose tools have other class loaders than in a unit test.
 * Each run passes as many options as it can, because it costs a JVM.
 */
@Tag("long")
class CommandCoverageIT {
    private static final Pattern OPTION = Pattern.compile("(?m)^ {2,6}(?:-\\w, )?(--?\\w[\\w-]*)");
    private static final Pattern SUBCOMMAND = Pattern.compile("(?m)^ {2}(\\w[\\w-]*)");
    private static final String NODE = " --config config/rmqtt.toml --id 1 --data-dir data";
    private static final String CERTIFICATE = " --cert node.pem --key node.key";
    private static final String ITSELF = "the command itself";

    /** By command, which is empty for the broker. */
    private final Map<String, Set<String>> notRun = new TreeMap<>();

    @TempDir
    Path directory;

    @Test
    void everyCommandAndOptionOfTheHelpRuns() throws Exception {
        URL[] jar = {BrokerProcess.jar().toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(jar, ClassLoader.getPlatformClassLoader())) {
            Method parser = loader.loadClass("org.rmqtt.launcher.CommandLineOptions")
                    .getDeclaredMethod("parse", String[].class, PrintStream.class, PrintStream.class);
            parser.setAccessible(true);
            readHelp(parser, "");
        }
        assertThat(notRun.get("cluster recover")).contains("--config", "--yes-lose-uncommitted");
        Files.createDirectory(directory.resolve("jars"));
        List<String> tls = Certificates.AUTHORITY.files(directory);
        int tlsPort = Ports.free();
        String start = NODE + " --plugins-dir jars --plugins-default-startups rmqtt-cluster-raft"
                + " --node-grpc-addrs 1@127.0.0.1:" + Ports.free() + " --raft-peer-addrs 1@127.0.0.1:" + Ports.free()
                + " --raft-leader-id 1 --bootstrap-majority";
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("node.zone", "'a'")
                .key("listener.tls.external.addr", "'127.0.0.1:" + tlsPort + "'")
                .key("listener.tls.external.cert", tls.get(0))
                .key("listener.tls.external.key", tls.get(1))
                .key("listener.tls.external.allow_anonymous", "true")
                .arguments(words(start))
                .start()) {
            markAsRun("", start);
            runWithoutANode();
            runCert();
            broker.awaitLine(line -> line.contains("is a member of the cluster"));
            Await.until("the shell listens", () -> Files.exists(directory.resolve("data/shell")));
            runImport(tlsPort);
            runOnARunningNode();
            assertThat(broker.awaitExit()).isZero();
        }
        runOnAStoppedNode(start);

        notRun.values().removeIf(Set::isEmpty);
        assertThat(notRun).as("what --help lists, and this test does not run").isEmpty();
    }

    private void runWithoutANode() throws Exception {
        run("", "--version", 0, "rmqttd ");
        run("cluster", NODE + " status", 2, "options must follow the subcommand");
        run("link", "", 2, "requires a subcommand");
        run("store", "", 2, "requires a subcommand");
        run("user", "", 2, "requires a subcommand");
        run("check", "--reference rmqtt-acl" + NODE, 0, "rules");
        run("new-plugin", "project --name limit --package org.example", 0, "Created the plug-in limit");
        run(
                "init",
                "site --host localhost --user ada --alarm-url file://alarms.log --nodes 127.0.0.1,127.0.0.2,127.0.0.3"
                        + " --when-full evict --install-dir installed" + CERTIFICATE,
                0,
                "ada");
        run("init", "public --acme --accept-terms --acme-url https://127.0.0.1:1/ --host localhost", 0, "Port 80");
        run("init", "mismatch --cert authority.pem --key node.key", 2, "node.key does not match the certificate");
        assertThat(directory.resolve("mismatch")).doesNotExist();
        run("passwd", "--delete site/127.0.0.1/passwd ada", 0, "");
        assertThat(directory.resolve("site/127.0.0.1/passwd")).content().doesNotContain("ada:");
        Files.writeString(directory.resolve("names.txt"), "pump\nvalve\n");
        run("passwd", "site/127.0.0.1/passwd --generate --replace --names names.txt", 0, "valve:");
        Files.writeString(directory.resolve("names.csv"), "Pumpe;Ort\nmeter;Nord\n");
        run("passwd", "site/127.0.0.1/passwd --generate --header --names names.csv", 0, "for 1 users");
        run("passwd", "site/127.0.0.1/passwd --generate --no-header --names names.csv", 1, "names.csv:2: user meter");
        run("passwd", "site/127.0.0.1/passwd --generate pump", 1, "user pump exists");
        run("passwd", "site/127.0.0.1/passwd --names names.txt", 2, "require --generate");
    }

    private void runCert() throws Exception {
        run("init", "pki", 0, "ca.pem");
        Files.copy(
                BrokerProcess.root().resolve("org.rmqtt.api/src/test/resources/org/rmqtt/api/tls/server.csr"),
                directory.resolve("server.csr"));
        String key = " --ca-key pki/ca.key";
        String options = " --csr server.csr --host mqtt --days 30" + key;
        run("cert", "", 2, "requires a subcommand");
        run("cert issue", "pki server edge" + options, 0, "valid for edge, mqtt");
        run("cert renew", "pki edge" + options, 0, "valid for edge, mqtt");
        run("cert renew", "pki server --new-key", 0, "Its key is");
        run("cert revoke", "pki edge" + key, 0, "Revoked edge");
        run("cert revoke", "pki 0A1B --serial" + key, 0, "Revoked");
        run("cert list", "pki", 0, "revoked");
        run("cert listen", "pki --addr 127.0.0.1:8884" + key, 0, "listener.tls.devices");
    }

    /** The broker stands in for Mosquitto. It has no count of retained messages in {@code $SYS}, which gives exit code 1. */
    private void runImport(int tlsPort) throws Exception {
        Files.writeString(
                directory.resolve("mosquitto.conf"), "listener " + tlsPort + " 127.0.0.1\nallow_anonymous true\n");
        String target = "mosquitto mosquitto.conf --out imported --data-dir imported-data";
        run(
                "import",
                target + " --no-sessions --from tls://127.0.0.1:" + tlsPort + " --username ada --cafile authority.pem"
                        + CERTIFICATE,
                1,
                "Copied 0 retained messages from tls://");
        run("import", target + " --force --no-retained --db absent.db", 1, "absent.db does not exist");
    }

    private void runOnARunningNode() throws Exception {
        run("shell", NODE + " --json --local plugins", 0, "\"rmqtt-cluster-raft\"");
        run("dashboard", NODE, 1, "rmqtt-http-api, which serves the dashboard, is not running");
        run("cluster status", NODE, 0, "finalized");
        run("cluster finalize", NODE, 0, "is finalized");
        run(
                "link add",
                "plant --in up/# --out down/# --prefix plant/ --tenant acme --server localhost --ca authority.pem --output plant.toml --replace"
                        + NODE,
                0,
                "of the cluster configuration");
        run("link remove", "plant" + NODE, 0, "Removed the link plant");
        run("user add", "pump" + NODE, 0, " -u pump -P ");
        run("cluster zones", NODE, 1, "zone");
        run("cluster backup", "state" + NODE, 0, "state");
        run("store backup", "backup" + NODE, 0, "backup");
        run("backup", "running.zip" + NODE, 0, "Backup of node 1 written to");
        run("restore", "running.zip --join" + NODE, 1, "a node is running on the data directory");
        run("cluster recover", "--yes-lose-uncommitted" + NODE, 1, "the cluster is available");
        run("stop", NODE, 0, "The node has stopped");
    }

    private void runOnAStoppedNode(String start) throws Exception {
        assertThat(run("check", "--rollback --production" + start, 1, "production checklist"))
                .doesNotContain("the previous release does not");
        run("link join", "plant.toml --replace" + NODE, 0, "Added the link plant");
        run("store export", "backup export.json", 0, "");
        run("store import", "new/sessions export.json", 0, "");
        run("store compact", "new/sessions", 0, "");
        run("store check", "new/sessions", 0, "records");
        run("cluster restore", "state" + NODE + " --data-dir new", 0, "when it starts");
        run("backup", "stopped.zip --force --plugins-dir jars" + NODE, 0, "Back up the other nodes");
        run(
                "restore",
                "stopped.zip --new-cluster --force --keep-config --plugins-dir jars" + NODE,
                0,
                "Restored node 1");
    }

    /** Calls the jar's parser in this JVM, which saves a process for each page. */
    private void readHelp(Method parser, String command) throws Exception {
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        parser.invoke(null, words(command + " --help"), new PrintStream(page, true, UTF_8), System.err);
        assertThat(page.toString(UTF_8)).startsWith("Usage: rmqttd " + command);
        String[] parts = page.toString(UTF_8).split("(?m)^Commands:", 2);
        Set<String> listed = new TreeSet<>(matches(OPTION, parts[0]));
        listed.remove("--help");
        listed.add(ITSELF);
        notRun.put(command, listed);
        for (String subcommand : matches(SUBCOMMAND, parts.length > 1 ? parts[1] : "")) {
            readHelp(parser, (command + " " + subcommand).strip());
        }
    }

    private String run(String command, String arguments, int exitCode, String expected) throws Exception {
        String output = execute(command + " " + arguments, exitCode);
        assertThat(output).as(command).contains(expected);
        markAsRun(command, arguments);
        return output;
    }

    private void markAsRun(String command, String arguments) {
        notRun.get(command).remove(ITSELF);
        notRun.get(command).removeAll(List.of(words(arguments)));
    }

    private String execute(String line, int exitCode) throws Exception {
        Commands.Result result = Tools.execute(directory, "", Jvm.rmqttd(words(line)));
        String output = result.output();
        assertThat(output).as(line).doesNotContain("\tat ");
        assertThat(result.exitCode()).as("rmqttd %s: %s", line, output).isEqualTo(exitCode);
        return output;
    }

    private static String[] words(String line) {
        return line.strip().split(" +", -1);
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}

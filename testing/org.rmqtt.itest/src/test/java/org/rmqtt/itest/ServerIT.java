package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.Api;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Jvm;
import org.rmqtt.itest.fixture.Tools;
import org.rmqtt.test.support.RawClient;

/** The program as its users meet it: start, command line, wrong configuration, end. */
@Tag("long")
class ServerIT {
    @TempDir
    Path directory;

    @Test
    void saysWhatListensWhereAndEndsWithZeroOnSigterm() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .unpacking()
                .key("http.laddr", "\"127.0.0.1:0\"")
                .start()) {
            broker.awaitLine(line ->
                    line.matches(" +tcp\\.external +127\\.0\\.0\\.1:" + broker.port() + ", anonymous clients allowed"));
            broker.awaitLine(line -> line.matches(" +console +http://127\\.0\\.0\\.1:[1-9]\\d+/system/console"));
            broker.awaitLine(line -> line.contains("data")
                    && line.contains(directory.resolve("data").toString()));
            assertThat(broker.output()).as("without the HTTP API").doesNotContain("/dashboard/");
            RawClient client = RawClient.connect5(broker.port(), "c", true);
            client.expectNothing();
            assertThat(broker.terminate()).isZero();
            assertThat(client.expectClosed()).as("server shutting down").isEqualTo(0x8B);
            broker.awaitLine(line -> line.contains("Node 1 stopped"));
        }
    }

    @Test
    void theScriptStartsItOnTheNewestJavaAndPassesSignalsOn() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory).script().start()) {
            RawClient.connect3(broker.port(), "c", true).disconnect();
            assertThat(broker.output()).doesNotContain("WARNING").doesNotContain("ERROR");
            assertThat(broker.terminate()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "small, -Dx=y, Serial",
        "large, -Xmx2g, Parallel",
        "large, -Xmx2100m, G1",
        "large, -XX:MaxRAM=8g -XX:MaxRAMPercentage=70, G1",
        "large, -Xmx8g -XX:+UseSerialGC, Serial",
        "small, -XX:+UseParallelGC, Parallel"
    })
    void theScriptChoosesACollectorUnlessOneIsNamed(String machine, String option, String collector) throws Exception {
        try (BrokerProcess version = withArchive()
                .environment("RMQTT_MACHINE", machine)
                .environment("RMQTT_JAVA_OPTS", "-Xlog:gc " + option)
                .arguments("--version")
                .launch()) {
            version.awaitLine(line -> line.endsWith("Using " + collector));
            assertThat(version.awaitExit()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({"-Xmx3g, -XX:MaxTenuringThreshold=1", "-XX:InitialTenuringThreshold=5, -XX:InitialTenuringThreshold=5"})
    void theScriptTunesTheJvmButYieldsToTheUsersTenuringThreshold(String option, String threshold) throws Exception {
        try (BrokerProcess version = withArchive()
                .environment("RMQTT_JAVA_OPTS", "-XX:+PrintCommandLineFlags " + option)
                .arguments("--version")
                .launch()) {
            assertThat(version.awaitLine(line -> line.contains("-XX:MaxHeapSize=")))
                    .contains("-XX:InlineSmallCode=1000", threshold);
            assertThat(version.awaitExit()).isZero();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "-XX:MaxRAM=2g, 1237, 309, false",
        "-XX:MaxRAM=512m, 213, 64, false",
        "-XX:MaxRAM=2g -Xms256m, 1237, 309, false",
        "-XX:MaxRAM=2g -XX:InitialRAMPercentage=10, 1237, 309, false",
        "-XX:MaxRAM=2g -XX:MaxRAMPercentage=75, 1536, 160, false",
        "-XX:MaxRAM=2g -Xms1500m -XX:MaxDirectMemorySize=100m, 1500, 100, false",
        "-XX:MaxRAM=2g -Xmx2g, 2048, 64, true"
    })
    void theScriptDividesAMemoryLimit(String options, long heap, long direct, boolean warns) throws Exception {
        try (BrokerProcess version = withArchive()
                .environment("JDK_JAVA_OPTIONS", options)
                .environment("RMQTT_JAVA_OPTS", "-XX:+PrintCommandLineFlags")
                .arguments("--version")
                .launch()) {
            assertThat(version.awaitLine(line -> line.contains("-XX:MaxHeapSize=")))
                    .contains("-XX:MaxHeapSize=" + (heap << 20), "-XX:MaxDirectMemorySize=" + (direct << 20));
            assertThat(version.awaitExit()).isZero();
            assertThat(version.output().contains("the system may kill the broker"))
                    .isEqualTo(warns);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"-agentlib:jdwp=transport=dt_socket,server=y,suspend=n,address=127.0.0.1:0", "-Xshare:off"})
    @Tag("soak")
    void theScriptStartsAJvmThatCannotWriteAClassArchive(String option) throws Exception {
        try (BrokerProcess broker =
                withArchive().environment("RMQTT_JAVA_OPTS", option).start()) {
            RawClient.connect3(broker.port(), "c", true).disconnect();
        }
    }

    @Test
    void theScriptKeepsTheClassesOfABrokerForTheNextStart() throws Exception {
        Files.writeString(directory.resolve("rmqtt.jar.1.17.0.1.jsa"), "of a jar that was here before");
        try (BrokerProcess refused =
                withArchive().key("listener.tcp.external.max_qos_allowed", "7").launch()) {
            assertThat(refused.awaitExit()).isEqualTo(1);
        }
        assertThat(directory).isDirectoryNotContaining("glob:**.jsa*");
        try (BrokerProcess first = withArchive().start()) {
            RawClient.connect3(first.port(), "c", true).disconnect();
            assertThat(first.terminate()).isZero();
        }
        try (BrokerProcess next = withArchive()
                .environment("RMQTT_JAVA_OPTS", "-Xlog:class+load:file=loaded.txt")
                .start()) {
            RawClient.connect3(next.port(), "c", true).disconnect();
            assertThat(next.terminate()).isZero();
        }
        assertThat(Files.readString(directory.resolve("loaded.txt")))
                .containsPattern("org\\.rmqtt\\.core\\.session\\.Session source: shared objects file")
                .as("what others only name")
                .containsPattern("org\\.rmqtt\\.api\\.security\\.Authenticator source: shared objects file");
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files.filter(file -> file.toString().contains(".jsa")))
                    .singleElement()
                    .extracting(file -> file.getFileName().toString())
                    .asString()
                    .matches("rmqtt\\.jar\\.\\d{7,}\\.[0-9.]+\\.jsa");
        }
    }

    @Test
    @Tag("soak")
    void aNodeThatBecameClusteredAtRunTimeWritesNoClassArchive() throws Exception {
        Path old = Files.writeString(directory.resolve("rmqtt.jar.1.17.0.1.jsa"), "of a jar that was here before");
        try (BrokerProcess node = withArchive()
                .environment("RMQTT_JAVA_OPTS", "-XX:+PrintCommandLineFlags")
                .plugin("rmqtt-cluster-broadcast", "node_grpc_addrs = ['1@127.0.0.1:" + BrokerProcess.freePort() + "']")
                .key("plugins.default_startups", "['rmqtt-http-api']")
                .start()) {
            assertThat(node.output()).contains("+RecordDynamicDumpInfo");
            Api api = new Api(node);
            api.await("/nodes", answer -> answer.status() == 200);
            assertThat(api.call("PUT", "/plugins/1/rmqtt-cluster-broadcast/load", null)
                            .status())
                    .isEqualTo(200);
            assertThat(node.terminate()).isZero();
        }
        assertThat(old).doesNotExist();
        assertThat(directory).isDirectoryNotContaining("glob:**.jsa*");
    }

    @Test
    void aLaterStartHasItsPluginsAndItsConsoleToo() throws Exception {
        try (BrokerProcess first = BrokerProcess.in(directory).unpacking().start()) {
            assertThat(first.terminate()).isZero();
        }
        assertThat(directory.resolve("data/bundles/.first"))
                .content()
                .contains("org.rmqtt.transport")
                .doesNotContain("org.rmqtt.sys.topic")
                .doesNotContain("jetty");
        assertThat(directory.resolve("data/bundles/.classes"))
                .content()
                .contains("*org.rmqtt.core", "org.rmqtt.core.broker.BrokerComponent");
        assertThat(directory.resolve("data/felix-cache")).doesNotExist();
        try (BrokerProcess later = BrokerProcess.in(directory)
                .key("plugins.default_startups", "[\"rmqtt-sys-topic\"]")
                .environment("RMQTT_PLUGINS_DISABLED_DEFAULT_STARTUPS", "")
                .start()) {
            later.awaitLine(line -> line.contains("plug-ins") && line.contains("rmqtt-sys-topic"));
            later.awaitLine(line -> line.contains("plug-ins") && line.contains("rmqtt-http-api"));
            later.awaitLine(line -> line.contains("console") && line.contains("127.0.0.1:" + later.httpPort()));
            assertThat(later.output()).doesNotContain("WARN").doesNotContain("ERROR");
            assertThat(later.terminate()).isZero();
        }
        Files.writeString(directory.resolve("data/bundles/.first"), "org.rmqtt.transport-0.jar\n");
        Files.writeString(directory.resolve("data/bundles/.classes"), "\nno.Class\n*no.jar\nno.Class\n");
        try (BrokerProcess mistaken = BrokerProcess.in(directory).start()) {
            RawClient.connect3(mistaken.port(), "c", true).disconnect();
            assertThat(mistaken.terminate()).isZero();
        }
    }

    @Test
    void aDataFolderHasOneNodeAfterTheOther() throws Exception {
        try (BrokerProcess first = BrokerProcess.in(directory).start();
                // with the same addresses, since the first one reads the file too
                BrokerProcess second = BrokerProcess.in(directory)
                        .key("listener.tcp.external.addr", "\"127.0.0.1:" + first.port() + "\"")
                        .key("http.laddr", "\"127.0.0.1:" + first.httpPort() + "\"")
                        .launch()) {
            second.awaitLine(line -> line.contains("another node has locked the data directory "
                    + directory.resolve("data") + ": process " + first.pid()));
            RawClient.connect3(first.port(), "c", true).disconnect();
            assertThat(first.terminate()).isZero();
            second.awaitLine(line -> line.contains("Banner RMQTT"));
            RawClient.connect3(first.port(), "c", true).disconnect();
            assertThat(second.terminate()).isZero();
        }
    }

    private BrokerProcess.Builder withArchive() {
        return BrokerProcess.in(directory).script().environment("RMQTT_CLASS_ARCHIVE", directory.toString());
    }

    @Test
    void saysItsVersionWithoutWritingAnything() throws Exception {
        String output =
                Tools.run(directory, Jvm.JAVA, "-jar", BrokerProcess.jar().toString(), "-V");
        assertThat(output).startsWith("rmqttd " + System.getProperty("rmqtt.version"));
        assertThat(Files.list(directory)).as("nothing is written").isEmpty();
    }

    @Test
    void refusesAWrongValueWithFileLineKeyValueAndRange() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("listener.tcp.external.max_qos_allowed", "7")
                .launch()) {
            assertThat(broker.awaitExit()).isEqualTo(1);
            assertThat(broker.output())
                    .containsPattern("rmqtt.toml:2: listener.tcp.external.max_qos_allowed = 7: it must be an integer"
                            + " from 0 to 2");
        }
    }

    @Test
    void theDistributionHasItsScriptsBesideEachOther() throws Exception {
        Path archive =
                BrokerProcess.root().resolve("run/target/rmqtt-" + System.getProperty("rmqtt.version") + ".tar.gz");
        assertThat(Tools.run(directory, "tar", "-xzf", archive.toString(), "--strip-components=1"))
                .isEmpty();
        assertThat(Tools.run(directory, "bin/rmqttd", "-V"))
                .startsWith("rmqttd " + System.getProperty("rmqtt.version"));
        assertThat(Tools.run(directory, "bin/cluster", "--help"))
                .startsWith("Starts a three-node cluster")
                .contains("127.0.0.1:6003");
    }

    @Test
    void refusesAnUnknownOptionAndAFileThatIsNotThere() throws Exception {
        assertThat(run("--nonsense")).isEqualTo(2);
        assertThat(run("-f", directory.resolve("missing.toml").toString())).isEqualTo(1);
        assertThat(run("--id", "0")).isEqualTo(2);
        assertThat(run("cluster", "recover")).as("without the consent").isEqualTo(2);
        assertThat(run("--id", "2", "cluster", "backup", "f"))
                .as("options that nobody would read")
                .isEqualTo(2);
        assertThat(run("--help")).isZero();
    }

    private int run(String... arguments) throws IOException, InterruptedException {
        return Tools.execute(directory, "", Jvm.rmqttd(arguments)).exitCode();
    }

    @Test
    void commandLineWinsOverEnvironmentAndEnvironmentOverFile() throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(directory)
                .key("node.id", "3")
                .key("listener.tcp.external.allow_anonymous", "true")
                .environment("RMQTT_NODE_ID", "4")
                .environment("RMQTT_LISTENER_TCP_EXTERNAL_ALLOW_ANONYMOUS", "false")
                .arguments("-f", "./config/rmqtt.toml", "--id", "5")
                .start()) {
            broker.awaitLine(line -> line.contains("Banner RMQTT") && line.endsWith("node 5"));
            broker.awaitLine(line -> line.contains("tcp.external") && line.endsWith(", no anonymous clients"));
        }
    }
}

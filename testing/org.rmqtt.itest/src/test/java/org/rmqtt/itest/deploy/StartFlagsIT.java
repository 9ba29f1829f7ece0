package org.rmqtt.itest.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.jar.JarFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Tools;

/** The JVM flags of the start script. Its runtime only prints its arguments; {@code .ci/platforms} runs the real AOT cache. */
@Tag("long")
class StartFlagsIT {
    @TempDir
    Path home;

    private Path write(String name, String content) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content + "\n");
    }

    @BeforeEach
    void unpack() throws IOException {
        Files.setLastModifiedTime(write("rmqtt.jar", ""), FileTime.fromMillis(1_700_000_000_000L));
        write("rmqtt.jar.1700000000.25.0.1.aot", "");
        write("bin/rmqttd", Files.readString(BrokerProcess.root().resolve("run/rmqttd")));
        write("runtime/release", "JAVA_VERSION=\"25.0.1\"");
        Path java =
                write("runtime/bin/java", "#!/bin/sh\necho \" MaxHeapSize = $((${HEAP_GB:-1} << 30))\"\necho \"$@\"");
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    private String arguments(String javaOptions, String variable) throws Exception {
        return Tools.run(
                home,
                "env",
                "RMQTT_MACHINE=large",
                "RMQTT_JAVA_OPTS=-Xmx1g " + javaOptions,
                variable,
                "sh",
                "bin/rmqttd");
    }

    @Test
    void theCacheReplacesTheClassArchiveAndSuppliesNoMachineCode() throws Exception {
        assertThat(arguments("", "HEAP_GB=29"))
                .containsPattern("-XX:AOTCache=\\S+/rmqtt.jar.1700000000.25.0.1.aot ")
                .contains("-XX:-AOTAdapterCaching")
                .doesNotContain(".jsa");
    }

    @Test
    void anOlderJavaIsRefusedInOneLine() throws Exception {
        write("runtime/release", "JAVA_VERSION=\"24.0.2\"");
        assertThat(Tools.run(home, "sh", "-c", "sh bin/rmqttd 2>&1; echo $?").lines())
                .containsExactly("rmqttd: JAVA_HOME has Java 24; Java 25 or later is required", "1");
    }

    @Test
    void anOlderJavaCanLoadTheMainClassOfTheJar() throws IOException {
        try (JarFile jar = new JarFile(BrokerProcess.jar().toFile())) {
            String main = jar.getManifest().getMainAttributes().getValue("Main-Class");
            byte[] bytes = jar.getInputStream(jar.getEntry(main.replace('.', '/') + ".class"))
                    .readAllBytes();
            assertThat(ClassFile.of().parse(bytes).majorVersion()).isEqualTo(ClassFile.JAVA_11_VERSION);
        }
    }

    @Test
    void aReplacedJarGetsAClassArchive() throws Exception {
        write("rmqtt.jar", "another build");
        assertThat(arguments("", "HEAP_GB=1")).doesNotContain(".aot").contains(".jsa");
    }

    @ParameterizedTest
    @ValueSource(strings = {"HEAP_GB=32", "RMQTT_MACHINE=small"})
    void aHugeHeapOrASmallMachineGetsAClassArchive(String variable) throws Exception {
        assertThat(arguments("", variable)).doesNotContain(".aot").contains(".jsa");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-Xshare:off",
                "-XX:SharedArchiveFile=own",
                "-XX:ArchiveClassesAtExit=own",
                "-XX:AOTCache=own",
                "-XX:AOTMode=off",
                "-XX:+UseZGC",
                "-javaagent:agent.jar"
            })
    void anOptionThatConflictsWithTheCacheWins(String option) throws Exception {
        assertThat(arguments(option, "HEAP_GB=1")).contains(option).doesNotContain(".aot");
    }

    @Test
    void onlyASmallMachineTrimsItsNativeHeap() throws Exception {
        assertThat(arguments("", "RMQTT_MACHINE=small")).contains("-XX:TrimNativeHeapInterval=");
        assertThat(arguments("", "RMQTT_MACHINE=large")).doesNotContain("TrimNativeHeap");
    }

    @Test
    void anEmptyDirectoryDisablesBoth() throws Exception {
        assertThat(arguments("", "RMQTT_CLASS_ARCHIVE=")).doesNotContain(".aot", ".jsa");
    }
}

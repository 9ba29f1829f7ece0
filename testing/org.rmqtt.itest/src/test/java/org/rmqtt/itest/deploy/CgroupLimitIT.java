package org.rmqtt.itest.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Tools;

/** The memory limit that the start script finds. Ordinary files replace those of the kernel, in a private mount namespace. */
@Tag("long")
class CgroupLimitIT {
    @TempDir
    Path directory;

    private Path write(String name, String content) throws IOException {
        Path file = directory.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content + "\n");
    }

    @ParameterizedTest
    @CsvSource({
        "0::/, memory.max, 2",
        "0::/slice/unit, slice/unit/memory.max, 2",
        "0::/slice/unit, slice/memory.max, 2",
        "0::/slice/unit, slice/other/memory.max, 4",
        "0::/slice/a:b, slice/a:b/memory.max, 2",
        "4:memory:/docker/1, memory/memory.limit_in_bytes, 2",
        "4:memory:/slice/unit, memory/slice/unit/memory.limit_in_bytes, 2",
        "'4:cpu,memory:/slice/unit', memory/slice/memory.limit_in_bytes, 2",
        "4:cpu:/slice/unit, memory/slice/unit/memory.limit_in_bytes, 64"
    })
    void theSmallestLimitOfTheGroupAndItsAncestorsApplies(String group, String limitFile, long gigabytes)
            throws Exception {
        write("proc/meminfo", "MemTotal: " + (64 << 20) + " kB");
        write("proc/self/cgroup", group);
        write("groups/slice/memory.max", "max");
        write("groups/slice/unit/memory.max", Long.toString(4L << 30));
        write("groups/memory/memory.limit_in_bytes", "9223372036854771712");
        write("groups/" + limitFile, Long.toString(2L << 30));
        write("rmqtt.jar", "");
        write("bin/rmqttd", Files.readString(BrokerProcess.root().resolve("run/rmqttd")));
        write("runtime/release", "JAVA_VERSION=\"25\"");
        assertThat(write("runtime/bin/java", "#!/bin/sh\necho \"$@\"").toFile().setExecutable(true))
                .isTrue();

        String script = "mount --bind groups /sys/fs/cgroup; mount --bind proc /proc; sh bin/rmqttd --version";
        assertThat(Tools.run(directory, "unshare", "--mount", "--propagation", "private", "sh", "-ec", script))
                .contains("-Drmqtt.memory.limit=" + (gigabytes << 30) + " ");
    }
}

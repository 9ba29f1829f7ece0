package org.rmqtt.itest;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.itest.fixture.BrokerProcess;
import org.rmqtt.itest.fixture.Tools;

/** When {@code run/rmqttd} builds the jar, with a stand-in for Maven. It needs {@code flock}. */
@Tag("long")
class FirstBuildIT {
    @TempDir
    Path home;

    private String shell(String script) throws Exception {
        return Tools.run(home, "sh", "-ec", script);
    }

    @Test
    void itBuildsAloneWhenTheJarIsMissingOrOlderThanAPull() throws Exception {
        shell("mkdir -p run/target .git/logs; touch -d 2020-01-01 pom.xml .git/logs/HEAD");
        Files.copy(BrokerProcess.root().resolve("run/rmqttd"), home.resolve("run/rmqttd"));
        Files.writeString(home.resolve("mvnw"), """
                #!/bin/sh
                if flock -n mvnw true; then echo unlocked; else echo locked; fi >> builds
                cp '%s' run/target/rmqtt.jar
                """.formatted(BrokerProcess.jar()));

        shell("chmod +x mvnw; sh run/rmqttd --version; sh run/rmqttd --version");
        assertThat(Files.readAllLines(home.resolve("builds"))).containsExactly("locked");

        shell("touch -d 2019-01-01 run/target/rmqtt.jar; sh run/rmqttd --version");
        assertThat(Files.readAllLines(home.resolve("builds"))).containsExactly("locked", "locked");
    }
}

package org.rmqtt.auth.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rmqtt.api.config.KeySchema;
import org.rmqtt.api.config.Table;
import org.rmqtt.support.hash.GeneratedSecret;

class LoginCostTest {
    private static String bcrypt(int cost) {
        return "$2y$" + cost + "$" + "a".repeat(53);
    }

    @Test
    void timesOneHashOfEachKindAndScalesItByTheCost() {
        String fast = new GeneratedSecret().hash();
        Map<String, Long> nanos = new HashMap<>(Map.of(bcrypt(10), 1000L, fast, 1L));
        assertThat(LoginCost.estimate(List.of(bcrypt(12), bcrypt(10), fast, bcrypt(10), fast), nanos::remove))
                .hasNanos(6002);
    }

    @Test
    void countsEachFileOnceAndTheUsersThatWereAddedAtRunTime(@TempDir Path directory) throws IOException {
        Files.writeString(directory.resolve("passwd"), "ada:" + bcrypt(10) + "\nbroken:x\n");
        Files.writeString(directory.resolve("other"), "bob:" + bcrypt(11));
        UserOverrides.in(directory).put(Map.of("pump", bcrypt(12)), Map.of());
        Table settings = KeySchema.of(FileConfig.class)
                .read(Map.of(
                        "listeners.0.names",
                        "tcp.a",
                        "listeners.0.password_file",
                        "passwd",
                        "listeners.1.names",
                        "tcp.b",
                        "listeners.1.password_file",
                        "other"))
                .settings();
        assertThat(LoginCost.hashes(settings, directory::resolve, directory))
                .containsExactlyInAnyOrder(bcrypt(10), bcrypt(11), bcrypt(12));
    }
}
